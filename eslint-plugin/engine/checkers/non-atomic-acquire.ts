/** A sees that the key is free, and then sets it. What if B has looked in between? */
import { callStack, readsBeforeAcquire, type LockContext } from '../explore/key-context.js';
import { callerNames } from '../explore/names.js';
import { blameSite } from '../explore/sites.js';
import type { Trace } from '../explore/trace.js';
import { derivesFrom, leavesOf, type Value } from '../interpreter/values.js';
import { isTakeoverName } from '../knowledge/vocabulary.js';
import type { Command } from '../models/redis/server.js';
import { calledName } from '../syntax.js';

export function checkNonAtomicAcquire({
  baselineTrace,
  keyState,
  contended,
  report,
}: Pick<LockContext, 'baselineTrace' | 'keyState' | 'contended' | 'report'>): void {
  const { acquire } = keyState;
  const write = acquire.effects.find((effect) => effect.keyState === keyState);
  // A script does both in one step, and so does a transaction that watches the key.
  const isWatched =
    acquire.transaction !== null && baselineTrace.commands.some(({ name }) => name === 'watch');
  if (write?.kind !== 'write' || write.range || isWatched || isUnderLock(acquire)) return;
  const looks = readsBeforeAcquire(baselineTrace, keyState);
  // Whoever takes a key over has seen that somebody holds it.
  const read = looks.find((one) => findsFree(one, baselineTrace, contended.overwrites));
  if (read && !callerNames(acquire).some(isTakeoverName))
    report({ defect: 'checkThenSet', site: blameSite(acquire, keyState.key), related: read });
}

/** `withLock(key, async () => { … })`: nobody comes between the two. */
const isUnderLock = (acquire: Command): boolean =>
  callStack(acquire).some(
    ({ fn }) =>
      fn?.parent.type === 'CallExpression' && /^(?:(?:run)?with\w*lock|using)$/i.test(calledName(fn.parent)),
  );

/** `if (stored === userId) …`: on this way the key is there already, and its owner comes again. */
export function isReentry({
  baselineTrace,
  keyState,
}: Pick<LockContext, 'baselineTrace' | 'keyState'>): boolean {
  const replies = readsBeforeAcquire(baselineTrace, keyState).flatMap(({ reply }) => reply ?? []);
  const holdsSame = (condition: Value, holds: boolean): boolean => {
    const means = condition.kind === 'unknown' ? condition.predicate : undefined;
    if (means?.kind === 'not') return holdsSame(means.of, !holds);
    return !!means && holds && [means.left, means.right].every(({ kind }) => kind !== 'constant');
  };
  return baselineTrace.run.branches.some(
    ({ condition, value }) =>
      holdsSame(condition, value) && replies.some((reply) => derivesFrom(condition, reply)),
  );
}

/** `if (stored) return`, `if (stored === 'running') return`; whoever compares with an owner expects the key to be there. */
function findsFree({ name, reply }: Command, { run }: Trace, overwrites: boolean): boolean {
  if (!reply) return false;
  const isThere = name === 'mget' ? null : run.truthOf(reply);
  if (isThere !== null) return !isThere;
  const asksForOwner = run.branches.some(
    ({ condition }) =>
      derivesFrom(condition, reply) &&
      leavesOf(condition).some((part) => part.kind === 'unknown' && !derivesFrom(part, reply)),
  );
  return !overwrites && !asksForOwner;
}
