/** Replaces the words and literals that could identify a project, or be a secret. Each gets one replacement throughout, so the code keeps its meaning. */
import type { LanguageId } from '../../api/index.ts';
import { getOrInsert } from '../../support/groups.ts';
import { keepsNumber, keepsWords } from './literals.ts';
import { tokenize, type Token } from './tokens.ts';

/** Keywords, standard libraries and Redis clients of the supported languages. */
const PUBLIC_WORDS = `
  abstract accessor and any assert asserts async await bool boolean break byte case catch chan char class const continue debugger
  declare def default defer del delete double elif else elseif end enum except export extends fallthrough false final finally float
  for from func function global goto implements import infer instanceof int interface keyof lambda let local long namespace native
  never new nil none nonlocal not null override package pass private protected public raise range readonly record repeat return
  satisfies select self short static struct super switch synchronized then this throw throws transient true try type typeof uint
  unique unknown until var void volatile while with yield
  append args asyncio autowired background classmethod cls com concurrent contextlib contextmanager duration enter equals err errorf
  exception exit fmt github hex init isinstance java kwargs lang len make millis millisecond minute nano org panic recover resource
  script setup sprintf staticmethod str strconv sync thread threading ticker unix util uuid aenter aexit
  absent aioredis bucket cache conn core ctx django gomodule jedis lettuce ops params pool redigo redisson redsync rueidis setnx
  springframework strict template val cooldown define duplicate evalsha hostname min pid`;

const ESCAPE = String.raw`\\(?:u\{?[\da-fA-F]+\}?|x[\da-fA-F]{2}|.)`;
/** Splits `orderLock` and `ORDER_LOCK` into words. */
const WORD = String.raw`\p{Lu}+(?!\p{Ll})|\p{Lu}?\p{Ll}+|\p{Lo}+`;
/** Secrets mix letters and digits. Groups of digits, as in a card number or an IP address, are one number. */
const SECRET = String.raw`\p{L}+\p{N}[\p{L}\p{N}]*|\p{N}+\p{L}[\p{L}\p{N}]*|\d+(?:[ .-]\d+)*`;
const PATTERNS = {
  name: new RegExp(String.raw`${WORD}|\d{3,}`, 'gu'),
  string: new RegExp(`${ESCAPE}|${SECRET}|${WORD}`, 'gu'),
};
const QUOTES = /^("""|'''|\[=*\[|.)([^]*?)(\1|\]=*\])$/;
/** Splits a string at its interpolations and at the verbs of a format, which get the odd indexes. */
const HOLES = { template: /(\$\{[^{}]*\})/, formatted: /(\{[^{}]*\})/, plain: /(%[sdv]|\{\})/ };

/** The tokens before a literal that may say what it is for. */
const MAX_CONTEXT = 40;

/** Reads descriptors, because some of Node's globals are getters that load a module or print a warning. */
const listBuiltIns = (): string[] =>
  Object.entries(Object.getOwnPropertyDescriptors(globalThis)).flatMap(([name, descriptor]) => {
    const value = descriptor.value as { prototype?: object } | undefined;
    return [name, ...[value, value?.prototype].flatMap((owner) => Object.getOwnPropertyNames(owner ?? {}))];
  });

/** @param publicTexts their words are kept too */
export function anonymizeTokens(
  excerpt: readonly Token[],
  language: LanguageId,
  publicTexts: readonly string[],
): string {
  const words =
    [PUBLIC_WORDS, ...listBuiltIns(), ...publicTexts].join(' ').match(new RegExp(WORD, 'gu')) ?? [];
  const vocabulary = new Set(words.map((word) => word.toLowerCase()));
  const indexes = new Map<string, number>();
  const indexOf = (text: string): number => getOrInsert(indexes, text, () => indexes.size + 1);
  // The size stays, because it tells a TTL from a timestamp.
  const replaceNumber = (text: string): string =>
    `1${String(indexOf(text)).padStart(text.replace(/\D/g, '').length - 1, '0')}`;
  const rename = (word: string): string => {
    if (/^[\d .-]+$/.test(word))
      return keepsNumber(word, []) && /^\d+$/.test(word) ? word : replaceNumber(word);
    const lower = word.toLowerCase();
    if (/^\\.$|^\w{1,2}$/.test(word) || vocabulary.has(lower)) return word;
    const name = `name${indexOf(lower)}`;
    if (word === lower) return name;
    return word === word.toUpperCase() ? name.toUpperCase() : `N${name.slice(1)}`;
  };
  const writeString = (text: string, before: readonly Token[]): string => {
    const [, opening = '', content = '', closing = ''] = QUOTES.exec(text) ?? [];
    const isFormatted = language === 'python' && /^r?fr?$/i.test(before.at(-1)?.text ?? '');
    const parts = content.split(
      opening === '`' ? HOLES.template : isFormatted ? HOLES.formatted : HOLES.plain,
    );
    const own = parts.filter((_, index) => index % 2 === 0).join('');
    // The lexer cuts a template at a nested one.
    const isKept =
      keepsWords(own, before) || (opening === '`' && /\$\{|\}/.test(own) && !own.includes('://'));
    const written = parts.map((part, index) => {
      if (index % 2 === 1) return write(tokenize(part, language)).trimStart();
      if (isKept || /^\W?$/.test(part)) return part.replace(PATTERNS.string, rename);
      if (/^\d+$/.test(part)) return keepsNumber(part, before) ? part : replaceNumber(part);
      return `${/^[a-z]+:\/\//.exec(part)?.[0].replace(PATTERNS.name, rename) ?? ''}name${indexOf(part)}`;
    });
    return opening + written.join('') + closing;
  };
  const write = (tokens: readonly Token[]): string =>
    tokens
      .map(({ kind, space, text }, index) => {
        if (kind === 'other') return space + text;
        if (kind === 'name') return space + text.replace(PATTERNS.name, rename);
        const before = tokens.slice(Math.max(0, index - MAX_CONTEXT), index);
        if (kind === 'string') return space + writeString(text, before);
        return (
          space + (keepsNumber(text, before, tokens.slice(index + 1, index + 3)) ? text : replaceNumber(text))
        );
      })
      .join('');
  return write(excerpt);
}
