/**
 * Tells a loop that only an awaited reply leads out of from one that may give up and go on. The run does not know the conditions of either.
 *
 *     while (!(await tryLock())) if (isLate()) throw new Error('busy');      what follows holds the lock
 *     while (!(await tryLock())) if (isLate()) break;                        what follows may not
 */
import {
  ancestorsInFunction,
  contains,
  functionAround,
  isLoop,
  isOfType,
  lastName,
  nodesOfType,
  type Node,
} from '../syntax.ts';
import { containsAwait, identifiersIn } from './facts.ts';

/** @param mayChange true for an expression of the loop that may have another value in a later round, although the reply stays the same */
export function waitsForReply(loop: Node, test: Node, mayChange: (code: Node) => boolean): boolean {
  const tested = identifiersIn(test);
  const writes = nodesOfType(loop, 'AssignmentExpression').filter(({ left }) => tested.has(lastName(left)));
  if (!containsAwait(test) && writes.length === 0) return false;
  const flags = writes.filter(({ right }) => !containsAwait(right));
  const exits = [...nodesOfType(loop, 'BreakStatement'), ...flags];
  // A `continue` may skip an exit.
  const jumps = exits.length > 0 ? [...exits, ...nodesOfType(loop, 'ContinueStatement')] : [];
  const causes = [...flags.map(({ right }) => right), ...jumps.flatMap((jump) => listGuards(jump, loop))];
  if (isOfType(test, 'ConditionalExpression', 'LogicalExpression')) causes.push(test);
  return !causes.some(mayChange);
}

/** The branch with a `return` or `throw` that a later round may take. */
export function findAbort(loop: Node, mayChange: (code: Node) => boolean): Node | undefined {
  const jump = nodesOfType(loop, 'ReturnStatement', 'ThrowStatement').find(
    (each) => functionAround(each) === functionAround(loop) && listGuards(each, loop).some(mayChange),
  );
  return jump?.parent.type === 'BlockStatement' ? jump.parent : jump;
}

/** The code within a loop that decides whether a node runs. */
const listGuards = (node: Node, loop: Node): Node[] =>
  ancestorsInFunction(node)
    .filter((ancestor) => ancestor !== loop && contains(loop, ancestor))
    .filter((ancestor) => isLoop(ancestor) || isOfType(ancestor, ...CHOICES))
    .map((choice) => (choice.type === 'IfStatement' ? choice.test : choice));

const CHOICES = ['ConditionalExpression', 'IfStatement', 'LogicalExpression', 'SwitchStatement'] as const;
