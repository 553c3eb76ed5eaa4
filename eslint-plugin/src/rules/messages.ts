/** The data that messages are filled with: names and lines of the user's own code. */
import { keyNamesOf, type Finding } from 'lockproof-engine';
import { literalPartsOf } from 'lockproof-engine/key-patterns';
import type { FileLock, LockCall } from '../locks/index.ts';
import type { OpenFile } from '../project/interfaces.ts';
import { patternOfKey } from '../project/records/uses.ts';
import { findTtlOfCallers } from '../project/verdict/caller-ttl.ts';
import { FILE } from '../semantic/reach.ts';
import { callersOf } from '../semantic/resolution/references.ts';
import { findFile, importsReach } from '../semantic/sources.ts';
import { evaluateString, keyPatternOf } from '../semantic/strings/evaluate.ts';
import { functionOf } from '../semantic/syntax/ast.ts';
import { durationIn, type LineOfFile, type Phrase, type Text } from '../support/text.ts';
import type { Node, SourceCode } from '../support/types.ts';
import { basename } from '../workspace/files.ts';

const MAX_QUOTE_LENGTH = 60;
const MAX_NAMED_PATTERNS = 2;

/** The source text of an expression in backticks, on one line and cut to a readable length. */
export function quote(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  // Code that contains a template literal already has backticks.
  const code = /^`[^`]*`$/.test(line) ? line.slice(1, -1) : line;
  const shown = code.length > MAX_QUOTE_LENGTH ? `${code.slice(0, MAX_QUOTE_LENGTH - 1)}…` : code;
  return code.includes('`') ? shown : `\`${shown}\``;
}

/** Such as `order:lock:*`; null if the key has no literal part, or a helper serves several keys. */
export function soleKeyPatternOf(lock: FileLock): string | null {
  const [only = null, ...others] = listKeyPatterns(lock);
  return others.length === 0 ? only : null;
}

/** Names the key of some locks by its patterns; null for none or too many. An ordering defect belongs to one caller and its key. */
export function describeKey(locks: readonly FileLock[], finding: Finding | undefined): Text | null {
  const own = finding?.details && keyNamesOf(finding.keyState.acquire).pattern;
  const traced = own ? [own] : locks.flatMap(listKeyPatterns);
  const patterns = [...new Set(traced.length > 0 ? traced : locks.flatMap(listPassedPatterns))]
    .sort()
    .map(quote);
  return patterns.length > 0 && patterns.length <= MAX_NAMED_PATTERNS
    ? { en: patterns.join(' or '), zh: patterns.join(' 或 ') }
    : null;
}

/** Stands in for a pattern. The variable that holds the key would not say which lock is meant. */
export const describeUnnamedKey = (template: string): Text => ({
  en: template.startsWith('{{key}}') ? 'The key' : 'the key',
  zh: 'Redis key',
});

function listKeyPatterns({ commands }: FileLock): string[] {
  // The release may delete other keys along with the lock's.
  const acquired = commands
    .filter(({ command, effect }) => effect.keyState?.acquire === command)
    .flatMap((each) => patternOfKey(each) ?? []);
  return [...new Set(acquired.length > 0 ? acquired : commands.flatMap((each) => patternOfKey(each) ?? []))];
}

/** The keys that callers in its file pass to a lock which no run has reached through them, as from a callback. */
function listPassedPatterns({ acquire }: FileLock): string[] {
  const key = acquire?.keyNode;
  const fn = key && functionOf(key);
  if (!fn) return [];
  const { calls } = callersOf(fn, FILE);
  const patterns = calls.map((call) => keyPatternOf(evaluateString(key, [call], importsReach(key))));
  return patterns.every((pattern) => literalPartsOf(pattern).length > 0) ? patterns : [];
}

/** How request A comes to lose its lock. */
export function describeLoss(file: OpenFile, { lock, finding }: { lock: FileLock; finding: Finding }): Text {
  if (lock.acquire && !finding.keyState.expiry) return { en: 'loses the lock', zh: '丢锁' };
  const ttlMs = findTtlOfCallers(file, lock);
  if (ttlMs === null) return { en: 'outlives the TTL', zh: '的执行超过 TTL' };
  return {
    en: `outlives the ${durationIn('en', ttlMs)} TTL`,
    zh: `的执行超过 ${durationIn('zh', ttlMs)}的 TTL`,
  };
}

export const lineOf = (node: Node): LineOfFile => ({
  path: findFile(node)?.path ?? '',
  line: node.loc.start.line,
});

/** Empty if another file acquires the lock. */
export const lineOfAcquire = ({ acquire }: FileLock): LineOfFile | '' =>
  acquire ? lineOf(acquire.call) : '';

export const onLine = (line: LineOfFile): Phrase => ({
  en: 'on line {{line}}',
  zh: '第 {{line}} 行',
  data: { line },
});

/** The line of a node, with its file's name unless that is the reported file. */
export function describeSite(node: Node, reported: SourceCode): Phrase {
  const [file, line] = [findFile(node), lineOf(node)];
  if (!file || file.sourceCode.ast === reported.ast) return onLine(line);
  return {
    en: 'in `{{name}}:{{line}}`',
    zh: ' `{{name}}:{{line}}` 处',
    data: { name: basename(file.path), line },
  };
}

/** Where a lock is released or acquired. */
export const describePlace = (
  lockCall: LockCall | null | undefined,
  { elsewhere }: FileLock,
): Phrase | null => {
  if (lockCall) return onLine(lineOf(lockCall.call));
  const name = elsewhere === null ? undefined : basename(elsewhere);
  return name === undefined ? null : { en: `in ${quote(name)}`, zh: ` ${quote(name)} 中` };
};
