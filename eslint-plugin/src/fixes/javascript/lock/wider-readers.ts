/** Finds code that builds a wider key or glob than the lock's, such as `${kind}:${id}:state` beside `sync:${id}:state`. */
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { escapeRegExp, matchesGlob } from '../../../support/regexp.js';
import type { Node } from '../../../support/types.js';
import { isDistinctive, MAY_SCAN } from '../../plan/readers.js';
import { evaluateString, keyPatternOf } from '../../../semantic/strings.js';
import { isConcatenation, traceValue, type Flow } from '../../../semantic/trace.js';
import { nodesIn, searchPrograms, textOf } from '../../../semantic/sources.js';
import { listPatterns } from './key-spellings.js';

/** What stands between two literals of a concatenation. */
const JOINT = /['"]\s*\+[^'"\n;]{1,80}\+\s*['"]/g;
const SEPARATOR = /(?<=[:/])|(?=[:/])/;

/** True if a key may fit both patterns, and they share a word. A hole is one segment; after a word such as `lock`, it may be more. */
function mayOverlap(own: string, other: string): boolean {
  if (hasLockWord(other) && matchesGlob(other, own)) return true;
  const [first, second] = [own.split(SEPARATOR), other.split(SEPARATOR)];
  const pairs = first.map((segment, index) => [segment, second[index] ?? ''] as const);
  return (
    first.length === second.length &&
    pairs.every(([one, two]) => matchesGlob(one, two) || matchesGlob(two, one)) &&
    pairs.some(([, two]) => wordsOf(two).some((word) => wordsOf(own).includes(word)))
  );
}

const wordsOf = (pattern: string): string[] => pattern.match(/\p{L}+/gu) ?? [];

/** The outermost templates and concatenations of a file. */
const builtStringsIn = (program: Node): Node[] =>
  nodesIn(program).filter((node) => isConcatenation(node) && !(node.parent && isConcatenation(node.parent)));

/** Rules out, without parsing, a file in which no string with this word can be a part of the key. */
function mayBuildKey(code: string, word: string, own: string): boolean {
  const quoted = new RegExp(
    `['"\`]((?:[\\w:/.-]|\\$\\{[^}]*\\}){0,80}${escapeRegExp(word)}[^'"\`\\s]{0,80})['"\`]`,
    'g',
  );
  return [...code.replaceAll(JOINT, '${}').matchAll(quoted)].some(({ 1: text = '' }) => {
    const pattern = text.replaceAll(/\$\{[^}]*\}/g, '*');
    return (
      isDistinctive(pattern) &&
      [pattern, `${pattern}*`, `*${pattern}`, `*${pattern}*`].some((one) => mayOverlap(own, one))
    );
  });
}

/** The places that consume a string which may be the key `own`. */
export function traceWiderKeys(from: Node, own: string): Flow[] {
  const programs = wordsOf(own).flatMap((word) =>
    searchPrograms(from, word, { id: `builds ${word} ${own}`, test: (code) => mayBuildKey(code, word, own) }),
  );
  const starts = [...new Set(programs)]
    .flatMap(builtStringsIn)
    .filter((node) => wordsOf(own).some((word) => textOf(node).includes(word)))
    .filter((node) => mayOverlap(own, keyPatternOf(evaluateString(node))))
    .filter((node) => listPatterns(node).some((pattern) => mayOverlap(own, pattern)));
  const globs = ['keys', 'scan', 'scanStream', 'scanIterator']
    .flatMap((method) => searchPrograms(from, method, MAY_SCAN))
    .flatMap(builtStringsIn)
    .filter((node) => /\*['"`]$/.test(textOf(node)))
    .filter((node) => listPatterns(node).some((glob) => wordsOf(glob).length > 0 && matchesGlob(glob, own)));
  // A generic wrapper may put a prefix in front.
  return traceValue(
    [...starts, ...globs],
    (built) => built.stack.length > 0 || [...starts, ...globs].includes(built.node),
  );
}
