/**
 * Finds the commands on keys that may be a lock's, although they are spelled otherwise. Only literals that conflict rule such a key out,
 * because a hole may have several segments: `running:${name}` may be `running:video:${id}`.
 */
import type { FileLock } from '../../../locks/index.ts';
import { compareKeys } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { propertyName } from 'lockproof-engine/syntax';
import { isDistinctive, mayBeOneKey } from 'lockproof-engine/key-patterns';
import { isConcatenation, traceValue, type Flow } from '../../../semantic/flow/trace.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { libraryOf } from '../../../semantic/redis/clients.ts';
import { commandAt, nodesOfType, searchPrograms } from '../../../semantic/sources.ts';
import type { CallStack } from '../../../semantic/strings/evaluate.ts';
import { calledOn, calleeName, stringValue } from '../../../semantic/syntax/ast.ts';
import { getOrInsert } from '../../../support/groups.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { matching } from '../../../workspace/text-facts.ts';
import { traceWiderKeys } from '../../key-search/flow.ts';
import { listPatterns } from '../../key-search/spellings.ts';
import { chainOf, type Site } from '../sites/index.ts';
import { wholeKeyOf } from '../uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../uses/index.ts';
import { describeReader } from '../uses/readers.ts';
import { refineRole } from '../uses/roles.ts';
import { describeListing, LISTS_KEYS, readSink } from '../uses/sinks.ts';
import type { Objection } from './objection.ts';

/** The search for the key itself has found the uses that spell it alike. */
function isLikeKey(own: string, pattern: string): boolean {
  const { value } = compareKeys({ pattern: own }, { pattern });
  return value === 'unknown' || (value === 'different' && mayBeOneKey(own, pattern));
}

/** Drops the commands whose own operand rules out a like key. That holds for every request, and spares each a look at all others. */
const omitPlainUses = tracked((flows: readonly Flow[]) =>
  tracked((own: string) =>
    flows.filter(({ node, stack }) => {
      const isOperand = !!node.parent && commandAt(node.parent)?.keys[0] === node;
      const isPlain = isOperand && stack.length === 0 && node.type !== 'ArrayExpression';
      return !isPlain || listPatterns(node).some((pattern) => isLikeKey(own, pattern));
    }),
  ),
);

/** @param changesValue true adds the commands that depend on the value to those that overwrite it */
export function listUsesOfLikeKeys(acquire: Site, lock: FileLock, changesValue: boolean): Objection[] {
  const [key, wrappers] = wholeKeyOf(acquire.use);
  const callers = chainOf(acquire).slice(0, -1).reverse();
  const patterns = listPatterns(key, [...wrappers, ...callers.map(({ call }) => call)]);
  // The key of each caller of a helper leads to the helper's commands, whose patterns are those of all callers again.
  const byKey = new Map<Node, string[]>();
  const patternsOf = (node: Node, stack: CallStack): string[] =>
    stack.length > 0 ? listPatterns(node, stack) : getOrInsert(byKey, node, () => listPatterns(node));
  const found = [...new Set(patterns)]
    .filter((own) => /\p{L}/u.test(own))
    .flatMap((own) => {
      const isLike = (pattern: string): boolean => isLikeKey(own, pattern);
      const listed = traceListedPieces(acquire.call, own);
      const wider = omitPlainUses(traceWiderKeys(acquire.call, own, 'anything'))(own);
      return [...wider, ...listed].flatMap((flow): JavaScriptUse | Objection | [] => {
        const use = readSink({ ...flow, isDistinctive: true }, lock, []);
        if (!use) return [];
        if (typeof use !== 'string') return patternsOf(...wholeKeyOf(use)).some(isLike) ? use : [];
        const { node, stack } = flow.source;
        const isLost = listed.includes(flow) && isConcatenation(node);
        return isLost && patternsOf(node, stack).some(isLike) ? { at: node } : [];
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

const LISTS_AND_READS = /^(?=[^]*\.m?[gG]et\()[^]*(?:(?<!Object)\.keys\([^)]|\.scan\w*\()/;

/** The listings of keys whose values are parsed or compared, and whose pattern has no literal text that could rule a lock out. */
export const listOpenListings = ({ call: from }: Site): Objection[] =>
  [
    ...new Set(
      ['keys', 'scan', 'scanStream', 'scanIterator'].flatMap((name) =>
        searchPrograms(from, name, matching(LISTS_AND_READS)),
      ),
    ),
  ]
    .flatMap((program) => nodesOfType(program, 'CallExpression'))
    .filter((call) => {
      const client = LISTS_KEYS.test(calleeName(call) ?? '') && calledOn(call);
      if (!client || libraryOf(client, PROJECT) === null) return false;
      const glob = findGlob(call);
      const isOpen = !glob || listPatterns(glob).some((pattern) => !/\p{L}/u.test(pattern));
      return isOpen && describeListing(call, []) === 'readValue';
    })
    .map((at) => ({ at }));

/** The operand of KEYS, or that of a scan's MATCH. */
function findGlob(listing: CallExpression): Node | undefined {
  if (calleeName(listing) === 'keys') return listing.arguments[0];
  const isMatch = (word: string | null | undefined): boolean => word?.toUpperCase() === 'MATCH';
  const index = listing.arguments.findIndex((one) => isMatch(stringValue(one)));
  return index < 0
    ? nodesOfType(listing, 'Property').find((one) => isMatch(propertyName(one)))?.value
    : listing.arguments[index + 1];
}

/** Where the start of a key goes from a list, as in `['job:lock', kind, id].join(':')` or a list of prefixes. */
function traceListedPieces(from: Node, own: string): Flow[] {
  const head = /^[^*]*[\p{L}\d]/u.exec(own)?.[0] ?? '';
  if (!isDistinctive(head)) return [];
  const listed = new RegExp(`[[,]\\s*['"\`]${RegExp.escape(head)}\\W?['"\`]\\s*[\\],]`);
  const starts = searchPrograms(from, head, matching(listed))
    .flatMap((program) => nodesOfType(program, 'ArrayExpression'))
    .flatMap(({ elements }) => elements.filter((element) => element !== null))
    .filter((element) => stringValue(element)?.replace(/\W$/, '') === head);
  return traceValue(starts, () => true);
}
