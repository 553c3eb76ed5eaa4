/**
 * Recognises a sweep: a request that has never asked for a key removes it, because it has found that key in a stored list or by its
 * age. It has no token to compare, and is meant to remove the key whoever holds it.
 *
 *     for (const { id } of await db.listStalled()) await redis.del(`lock:${id}`);       a sweep
 *     if (Date.now() - job.startedAt > LIMIT) await redis.del(`lock:${job.id}`);        a sweep
 *     for (const { id } of await db.listSeats(order)) await redis.del(`lock:${id}`);    the release of one order's keys
 */
import { enclosingHandler } from '../explore/call-stack.ts';
import { comparesToken } from '../explore/commands.ts';
import { followsOwnerComparison } from '../explore/roles.ts';
import { commandsOfStep, isSettled, stepOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { Branch, TraceEvent } from '../interpreter/run.ts';
import { derivesFrom, isClock, isListItem, leavesOf, somePart, type Value } from '../interpreter/values.ts';
import { dependsOnInput, patternOf } from '../models/redis/keys.ts';
import { keysWith, type Command } from '../models/redis/server.ts';
import { ancestorsInFunction, contains, isInFinally, isJump, statementsOf } from '../syntax.ts';
import { inputsOf } from './stored-value.ts';
import { listUses, triesToRelease } from './uses.ts';

export function sweepsKeys(command: Command, trace: Trace): boolean {
  const keys = listUses(command).flatMap((use) => (triesToRelease(use) ? use.effect.key : []));
  if (keys.length === 0 || trace.context.hasThreads || actsAsHolder(command, keys, trace)) return false;
  const start = stepOf(trace, command)?.events[0] ?? 0;
  const tests = trace.run.branches.filter(
    ({ eventIndex }) => start <= eventIndex && eventIndex <= command.eventIndex,
  );
  const listings = trace.events.slice(start, command.eventIndex).filter(isListing);
  return (
    tests.some((test) => findsOverdue(test) && decidesOn(command, test)) ||
    keys.every((key) => listings.some((listing) => isItemOf(key, listing)))
  );
}

/** True if the request compares an owner, cleans up after its work, or wants such a key for itself. */
function actsAsHolder(command: Command, keys: readonly Value[], trace: Trace): boolean {
  const patterns = keys.map((key) => patternOf(key));
  return (
    comparesToken(command) ||
    command.callStack.some(isInFinally) ||
    keys.some((key) => followsOwnerComparison(command, key, trace)) ||
    commandsOfStep(trace, command)
      .filter((other) => enclosingHandler(other) === enclosingHandler(command))
      .flatMap((other) => keysWith(other, 'acquire', 'refused', 'write', 'increment'))
      .some((key) => patterns.includes(patternOf(key)))
  );
}

/** A query that the request's input narrows may list that request's own keys, unless it asks for an age. */
function isListing(event: TraceEvent): boolean {
  const operands = event.values.flatMap(leavesOf);
  return isSettled(event) && (operands.some(isClock) || !operands.some((each) => dependsOnInput(each)));
}

const isItemOf = (key: Value, { result }: TraceEvent): boolean =>
  !!result && somePart(key, (part) => isListItem(part) && derivesFrom(part, result), inputsOf);

/** True if a branch has found the clock to be beyond a time that this request has not taken itself. */
function findsOverdue({ condition, value }: Pick<Branch, 'condition' | 'value'>): boolean {
  if (condition.kind !== 'unknown') return false;
  const { predicate, name, from } = condition;
  if (predicate?.kind === 'not') return findsOverdue({ condition: predicate.of, value: !value });
  const [less, more] = from;
  if (name !== '<' || !less || !more) return false;
  const growth = growthOf(more) - growthOf(less);
  return value ? growth > 0 : growth < 0;
}

/** Positive for a number that grows with the clock, such as an age, and negative for one that shrinks, such as the time that is left. */
function growthOf(value: Value, depth = 5): number {
  if (isClock(value)) return 1;
  if (value.kind !== 'unknown' || value.origin !== 'computed' || depth === 0) return 0;
  const [first = 0, ...others] = value.from.map((operand) => growthOf(operand, depth - 1));
  return others.reduce((sum, each) => (value.name === '-' ? sum - each : sum + each), first);
}

/** True if the command lies in the branch's `if`, or behind one that leaves. */
function decidesOn({ callStack }: Command, { site }: Branch): boolean {
  const statement = site && [site, ...ancestorsInFunction(site)].find((node) => node.type === 'IfStatement');
  return (
    !!statement &&
    (callStack.some((call) => contains(statement, call)) || statementsOf(statement.consequent).some(isJump))
  );
}
