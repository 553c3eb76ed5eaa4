/**
 * Finds the commands on keys that may be a lock's, although they are spelled otherwise. Only literals that conflict rule such a key out,
 * because a hole may have several segments: `running:${name}` may be `running:video:${id}`.
 */
import type { FileLock } from '../../../locks/index.js';
import { compareKeys } from 'lockproof-engine';
import { isDistinctive } from 'lockproof-engine/key-patterns';
import { isConcatenation, traceValue, type Flow } from '../../../semantic/flow/trace.js';
import { nodesOfType, searchPrograms } from '../../../semantic/sources.js';
import { stringValue } from '../../../semantic/syntax/ast.js';
import { escapeRegExp } from '../../../support/regexp.js';
import type { Node } from '../../../support/types.js';
import { matching } from '../../../workspace/text-facts.js';
import { traceWiderKeys } from '../../key-search/flow.js';
import { listPatterns } from '../../key-search/spellings.js';
import { chainOf, type Site } from '../sites/index.js';
import { wholeKeyOf } from '../uses/generic-wrappers.js';
import type { JavaScriptUse } from '../uses/index.js';
import { describeReader } from '../uses/readers.js';
import { refineRole } from '../uses/roles.js';
import { readSink } from '../uses/sinks.js';
import type { Objection } from './objection.js';

/** The search lets one hole have up to this many further segments. */
const FURTHER_SEGMENTS = [1, 2, 3];

const withLongerHoles = (pattern: string): string[] => [
  pattern,
  ...[...pattern.matchAll(/\*/g)].flatMap(({ index }) =>
    FURTHER_SEGMENTS.map((count) => pattern.slice(0, index) + '*:'.repeat(count) + pattern.slice(index)),
  ),
];

/** @param changesValue true adds the commands that depend on the value to those that overwrite it */
export function listUsesOfLikeKeys(acquire: Site, lock: FileLock, changesValue: boolean): Objection[] {
  const [key, wrappers] = wholeKeyOf(acquire.use);
  const callers = chainOf(acquire).slice(0, -1).reverse();
  const patterns = listPatterns(key, [...wrappers, ...callers.map(({ call }) => call)]);
  const found = [...new Set(patterns)]
    .filter((own) => /\p{L}/u.test(own))
    .flatMap((own) => {
      // The search for the key itself has found the uses that spell it alike.
      const isLike = (pattern: string): boolean =>
        compareKeys({ pattern: own }, { pattern }).value === 'unknown';
      const listed = traceListedPieces(acquire.call, own);
      const wider = withLongerHoles(own).flatMap((longer) => traceWiderKeys(acquire.call, longer));
      return [...wider, ...listed].flatMap((flow): JavaScriptUse | Objection | [] => {
        const use = readSink({ ...flow, isDistinctive: true }, lock, []);
        if (!use) return [];
        if (typeof use !== 'string') return listPatterns(...wholeKeyOf(use)).some(isLike) ? use : [];
        const { node, stack } = flow.source;
        const isLost = listed.includes(flow) && isConcatenation(node);
        return isLost && listPatterns(node, stack).some(isLike) ? { at: node } : [];
      });
    });
  const uses = found.filter((one) => 'role' in one);
  const acquiring = [acquire.use, ...uses.filter(({ role }) => role === 'acquire')].map(({ call }) => call);
  const matters = (use: JavaScriptUse): boolean =>
    use.role === 'overwrite'
      ? !acquiring.includes(use.call)
      : changesValue &&
        refineRole(use, []).role === 'readValue' &&
        describeReader(use.command, use.wrappers) === 'readValue';
  return found.flatMap((one) => ('role' in one ? (matters(one) ? { at: one.call } : []) : one));
}

/** Where the start of a key goes from a list, as in `['job:lock', kind, id].join(':')` or a list of prefixes. */
function traceListedPieces(from: Node, own: string): Flow[] {
  const head = /^[^*]*[\p{L}\d]/u.exec(own)?.[0] ?? '';
  if (!isDistinctive(head)) return [];
  const listed = new RegExp(`[[,]\\s*['"\`]${escapeRegExp(head)}\\W?['"\`]\\s*[\\],]`);
  const starts = searchPrograms(from, head, matching(listed))
    .flatMap((program) => nodesOfType(program, 'ArrayExpression'))
    .flatMap(({ elements }) => elements.flatMap((element) => element ?? []))
    .filter((element) => stringValue(element)?.replace(/\W$/, '') === head);
  return traceValue(starts, () => true);
}
