/** Whether a lock still does what it did when its commands are merged, or its work moves into a `try`. */
import { ancestorsOf, isLoop } from 'lockproof-engine/syntax';
import type { FileLock } from '../../../locks/index.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { recursive } from '../../../semantic/recursive.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { soleValueOf } from '../../../semantic/resolution/values.ts';
import { commandAt, fileOf, nodesOfType, spanOf } from '../../../semantic/sources.ts';
import { evaluateString, identityOf } from '../../../semantic/strings/evaluate.ts';
import { functionOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { invocationOf } from '../../../semantic/syntax/functions.ts';
import { argumentFor, inputOf } from '../../../semantic/syntax/inputs.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import type { Node, Span } from '../../../support/types.ts';
import type { OpenFile } from '../../interfaces.ts';
import { listTriesAround } from '../errors.ts';
import { descriptionOf } from '../lock.ts';
import { isAcquire } from '../sites/index.ts';
import type { Objection } from './objection.ts';
import { listUsesOfLikeKeys } from './other-keys.ts';

/** The commands of one kind that edits replace, themselves or by a call that leads to them. */
const listReplaced = (file: OpenFile, op: string, edits: readonly Span[]): Node[] =>
  file.locks().commands.flatMap(({ command: { site, callStack } }) => {
    const isEdited = (node: Node): boolean =>
      edits.some(
        ({ path, range }) =>
          path === fileOf(node).path && range[0] <= node.range[0] && node.range[1] <= range[1],
      );
    return commandAt(site)?.op === op && callStack.some(isEdited) ? site : [];
  });

/** EXPIRE takes 0 or less, and deletes the key. SET refuses such a TTL. */
export const listDoubtfulTtls = (file: OpenFile, edits: readonly Span[]): Objection[] =>
  listReplaced(file, 'expire', edits)
    .flatMap((call) => commandAt(call)?.args[0] ?? [])
    .flatMap((at) => (isPositive(at) ? [] : { at }));

/** False for a TTL that may be missing, such as one from a request. EXPIRE refuses that, but `null * 1000` deletes the key. */
export const isShownTtl: (ttl: Node) => boolean = recursive((ttl: Node) => {
  if (hasType(ttl, 'number') || isPositive(ttl)) return true;
  const input = inputOf(ttl);
  if (!input) return false;
  const { calls, passedOn, possible, unreadable } = callersOf(input.fn);
  if (passedOn.length > 0 || unreadable) return false;
  return [...calls, ...possible.map(invocationOf)].every((call) => {
    const argument = call ? argumentFor(input, call) : 'hidden';
    return typeof argument !== 'string' && isShownTtl(argument);
  });
}, true);

const MAX_DEPTH = 8;
const KEEPS_SIGN = /^(?:Math\.(?:ceil|min)|Number|String|parseInt|Number\.parseInt)$/;

/** A setting from the environment counts as positive, because no lock would ever be held otherwise. */
function isPositive(expression: Node, depth = 0): boolean {
  const node = unwrap(expression);
  if (depth > MAX_DEPTH) return false;
  const holds = (part: Node): boolean => isPositive(part, depth + 1);
  if (Number(identityOf(evaluateString(node))) > 0 || qualifiedNameOf(node)?.startsWith('process.env.'))
    return true;
  if (node.type === 'BinaryExpression')
    return /^[*+/]$/.test(node.operator) && [node.left, node.right].every(holds);
  if (node.type === 'LogicalExpression') return [node.left, node.right].every(holds);
  if (node.type === 'CallExpression') {
    const name = qualifiedNameOf(node.callee) ?? '';
    if (name === 'Math.max') return node.arguments.some(holds);
    if (KEEPS_SIGN.test(name)) return node.arguments.every(holds);
  }
  const sole = soleValueOf(node);
  if (sole) return holds(sole);
  const values = valuesOf(node);
  return values.length > 0 && values.every((one) => !!one.node && one.node !== node && holds(one.node));
}

/** The other code that may write a key whose GET is replaced by NX. That GET took an empty value for a free lock. */
export function listOtherWriters(file: OpenFile, lock: FileLock, edits: readonly Span[]): Span[] {
  if (listReplaced(file, 'get', edits).length === 0) return [];
  const { all, uses, gaps, findReaders } = descriptionOf(file, lock, PROJECT);
  const alike = all.filter(isAcquire).flatMap((site) => listUsesOfLikeKeys(site, lock, false));
  return [
    ...uses.filter(({ role, call }) => role === 'overwrite' && call !== lock.acquire?.call),
    ...gaps,
    ...findReaders().filter(({ role }) => role === 'unknown'),
    ...alike.map(({ at }) => spanOf(at)),
  ];
}

/** The `catch` clauses that a returned promise passes by, and that get its rejection once it is awaited. */
export const listBypassedHandlers = (work: Node): Objection[] =>
  listTriesAround(work).flatMap(({ handler }) =>
    handler && functionOf(handler) === functionOf(work) ? { at: handler } : [],
  );

/** The statements among the edited ones that leave with the lock held. Their author may want it to expire, as a back-off does. */
export function listKeepingExits(program: Node, edits: readonly Span[]): Objection[] {
  const offsets = edits.flatMap(({ range }) => range);
  const [start, end] = [Math.min(...offsets), Math.max(...offsets)];
  const isMoved = ({ range }: Node): boolean => start <= range[0] && range[0] < end;
  const endsWithin = (exit: Node, outer: Node): boolean =>
    outer === functionOf(exit) ||
    (exit.type === 'BreakStatement' && !exit.label && outer.type === 'SwitchStatement') ||
    ('label' in exit && !exit.label && isLoop(outer));
  return nodesOfType(program, 'ReturnStatement', 'ThrowStatement', 'BreakStatement', 'ContinueStatement')
    .filter(
      (exit) => isMoved(exit) && !ancestorsOf(exit).some((one) => isMoved(one) && endsWithin(exit, one)),
    )
    .map((at) => ({ at }));
}
