/**
 * Finds the run in which a switch turns an owner check off, although no caller has asked for a forced release. The command behind the
 * check compares the value that was just read, so without the check it removes the lock of any holder:
 *
 *     const current = await redis.get(key);
 *     if (process.env.STRICT && current !== token) return;
 *     await releaseLease(redis, key, current);
 */
import { entryCallOf } from '../../explore/call-stack.ts';
import { dependsOnReply, readsValue } from '../../explore/control-dependence.ts';
import { flipBranch } from '../../explore/plan.ts';
import type { Trace } from '../../explore/trace.ts';
import { isArgument } from '../../interpreter/approximations.ts';
import type { Branch } from '../../interpreter/run.ts';
import { derivesFrom, isClock, isNullish, isParameter, type Value } from '../../interpreter/values.ts';
import { someInput } from '../../models/databases/queries.ts';
import type { Command } from '../../models/redis/server.ts';
import { boundNames, lastName, nodesOfType, type FunctionNode, type Node } from '../../syntax.ts';
import type { KeyContext } from '../context.ts';

/** Each costs one run. */
const MAX_SWITCHES = 3;

/**
 * @param command the release or renewal of the baseline that is sent the value just read
 * @param checked the run in which B holds the key, and the owner check stops that command
 */
export function replayWithoutCheck(command: Command, checked: Trace, lock: KeyContext): Trace[] {
  const read = checked.commands.slice(0, command.number).findLast(readsValue);
  const reply = read?.reply;
  if (!read || !reply) return [];
  const { branches, recalled, equalityTests } = checked.run;
  const owners = equalityTests
    .filter(({ operands }) => operands.some((operand) => dependsOnReply(operand, reply)))
    .flatMap(({ operands }) => operands.filter(({ kind }) => kind !== 'constant'));
  const followsRead = ({ id }: Branch): boolean =>
    [...branches, ...recalled].some((test) => test.id === id && test.eventIndex > read.eventIndex);
  // An optional token is no switch, because the check reads it.
  const isPartOfCheck = ({ condition }: Branch): boolean =>
    dependsOnReply(condition, reply) ||
    someInput(condition, isClock) ||
    owners.some((owner) => derivesFrom(condition, owner) || derivesFrom(owner, condition));
  return branches
    .filter((branch) => followsRead(branch) && !isPartOfCheck(branch))
    .filter((branch) => !isChoiceOfCaller(branch, command, lock))
    .slice(0, MAX_SWITCHES)
    .map((branch) => lock.replay(flipBranch(checked.plan, branch)));
}

/** True for an argument that leaves the check on if it is omitted, as `force` does, and for one that each caller spells out. */
function isChoiceOfCaller({ condition, value }: Branch, command: Command, lock: KeyContext): boolean {
  const entry = entryCallOf(command)?.fn;
  if (!entry || !someInput(condition, isParameter)) return false;
  const omitted = omitArgument(condition, entry);
  if (!omitted || omitted.holds === value) return true;
  const calls = lock.baselineTrace.context.referencesTo?.(entry) ?? [];
  return calls.length > 0 && calls.every((call) => passesLiteral(call, entry, omitted.name));
}

/** The argument or option that a condition tests, and the result if a caller omits it. Null if that cannot be told. */
function omitArgument(condition: Value, entry: FunctionNode): { name: string; holds: boolean } | null {
  if (condition.kind !== 'unknown') return null;
  const { predicate } = condition;
  if (predicate?.kind === 'not') {
    const inner = omitArgument(predicate.of, entry);
    return inner && { ...inner, holds: !inner.holds };
  }
  const operands = predicate ? [predicate.left, predicate.right] : [condition];
  const [argument, other] = [operands.find(isArgument), operands.find((one) => !isArgument(one))];
  if (argument?.kind !== 'unknown' || (predicate && other?.kind !== 'constant')) return null;
  const { name } = argument;
  const fallback = nodesOfType(entry, 'AssignmentPattern', 'LogicalExpression').find(
    (node) => (node.type === 'AssignmentPattern' || node.operator === '??') && lastName(node.left) === name,
  )?.right;
  if (fallback && fallback.type !== 'Literal') return null;
  if (other?.kind !== 'constant') return { name, holds: !!fallback?.value };
  return { name, holds: fallback ? fallback.value === other.value : isNullish(other) === true };
}

/** True for `release(key, true)` and `release(key, { strict: true })`. */
function passesLiteral(reference: Node, { params }: FunctionNode, name: string): boolean {
  const call = reference.type === 'CallExpression' ? reference : reference.parent;
  if (call?.type !== 'CallExpression') return false;
  const given = call.arguments[params.findIndex((parameter) => boundNames(parameter).includes(name))];
  const option = nodesOfType(call, 'Property').find(({ key }) => lastName(key) === name);
  return (option?.value ?? given)?.type === 'Literal';
}
