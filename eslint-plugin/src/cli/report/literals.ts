/**
 * Decides which literals an excerpt may show. Any string or number may be a secret, even one of common words, so only those that
 * have the form of a key, a command, a script, a module or a duration stay.
 */
import type { Token } from './tokens.ts';

const SECRET_WORD = String.raw`(?:pass(?:word|wd|phrase|code)?|pwd?|pin|secret|credentials?|auth|token|(?:api|access|private|secret)_?key)`;
const SECRET_NAME = new RegExp(`${SECRET_WORD}$`, 'i');
/** An address, or a setting such as `password=…` within a string. */
const CREDENTIALS = /:\/\/|@|(?:password|passwd|pwd|secret)["']?\s*[=:]/i;
const LUA = /redis\.p?call|\b(?:KEYS|ARGV)\[|^\s*(?:if .* then|else|end|return [\d-]\w*|\s|\\n)+$/;
/** `order:lock:`, `order-lock`, `./release.lua`, and one word such as `NX`. */
const KEY_OR_COMMAND = /^\S*(?::|[Ll]ock|LOCK|mutex|lease|\.lua$)\S*$|^(?:[A-Z]?[a-z]*|[A-Z]+)$/;
const PACKAGE = /^(?:@[\w-]+\/[\w/.-]+|[\w.]+\.(?:com|in|io|org)\/[\w/.-]+)$/;

/** True if a string keeps its public words. @param text without its quotes and interpolations */
export function keepsWords(text: string, before: readonly Token[]): boolean {
  if (LUA.test(text)) return true;
  const isImport = before.slice(-2).some((token) => /^(?:from|import|require)$/.test(token.text));
  if (isImport ? !text.includes('://') : PACKAGE.test(text) && !isGivenToSecret(before)) return true;
  return KEY_OR_COMMAND.test(text) && !CREDENTIALS.test(text) && !isGivenToSecret(before);
}

const REDIS_PORT = 6379;
const SECONDS_PER_HOUR = 3_600;
const MAX_DURATION = 1e11;

/** True for a count or a duration, such as `3`, `8_000` or `604800`. Neighbouring numbers may be the bytes of a secret. */
export function keepsNumber(text: string, before: readonly Token[], after: readonly Token[] = []): boolean {
  const value = Number(text.replace(/_|[nLlFfDd]$/g, ''));
  if (/^0\w/.test(text) || !(value < MAX_DURATION)) return false;
  const digits = String(value).replace(/0+$/, '').length;
  const isNumber = (token?: Token): boolean => token?.kind === 'number';
  const isListed =
    (before.at(-1)?.text === ',' && isNumber(before.at(-2))) ||
    (after[0]?.text === ',' && isNumber(after[1]));
  if (isListed || isGivenToSecret(before)) return value < 10 || (isListed && digits === 1);
  return value < 1_000 || digits <= 2 || value % SECONDS_PER_HOUR === 0 || value === REDIS_PORT;
}

/** True for the value of a name such as `password`, and for an argument of a call such as `auth(…)`. */
function isGivenToSecret(before: readonly Token[]): boolean {
  let depth = 0;
  let isLaterArgument = false;
  for (const [index, { text, space }] of [...before.entries()].reverse()) {
    if (')]}'.includes(text)) depth++;
    else if ('([{'.includes(text) && --depth < 0) return SECRET_NAME.test(before[index - 1]?.text ?? '');
    if (depth > 0) continue;
    if (text === ';') return false;
    isLaterArgument ||= text === ',';
    const isNamed =
      SECRET_NAME.test(text.replace(/["']$/, '')) && /^[:=]$/.test(before[index + 1]?.text ?? '');
    if (isNamed && !isLaterArgument) return true;
    // A line that starts with a name starts another statement, property or argument.
    isLaterArgument ||= space.includes('\n') && before[index]?.kind === 'name';
  }
  return false;
}
