/**
 * Checks code that takes a lock's key from state which the holder has written, as a shutdown hook or a shared heartbeat does. That
 * state is empty between requests, so the code is run while A works.
 */
import { tracked } from '../../caches.ts';
import { entryOf } from '../../explore/call-stack.ts';
import { namesKey } from '../../explore/commands.ts';
import { readsValue } from '../../explore/control-dependence.ts';
import { callerNames } from '../../explore/names.ts';
import { keyOfRequest } from '../../explore/overlap.ts';
import { forwardsKey } from '../../explore/pairs.ts';
import { listUnreached } from '../../explore/path.ts';
import type { Step } from '../../explore/plan.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import { isTakeoverName } from '../../knowledge/vocabulary.ts';
import { damageToCompetitor } from '../../lock/competitor.ts';
import { commandsWith, listKeyUses } from '../../lock/uses.ts';
import { dependsOnInput } from '../../models/redis/keys.ts';
import { ancestorsOf, nodesWithin, receiverName } from '../../syntax.ts';
import type { LockContext } from '../context.ts';
import { describeClientCheck, reportDamage } from './expired-lease.ts';

const MAX_OTHER_STEPS = 4;
const STEPS_PER_FILE = 15_000;

export function checkKeptKey(lock: LockContext): void {
  const { baselineTrace, keyState, traces } = lock;
  const { budget } = baselineTrace.context;
  // The holder of a library's lock keeps a handle, which compares its own token.
  const runs = (keyState.acquire.library === null ? listTakingKeyFromState(traces) : [])
    .flatMap((alone) => {
      const step = stepBeside(baselineTrace, alone);
      return step ? { step, alone } : [];
    })
    .slice(0, MAX_OTHER_STEPS)
    .flatMap(
      ({ step, alone }) =>
        budget.spend('meanwhile', STEPS_PER_FILE, () => runMeanwhile(step, alone, lock)) ?? [],
    );
  noteUnreachedReleases([...traces, ...runs], lock);
}

/** Each lock of a file asks about the same traces. */
const listTakingKeyFromState = tracked((traces: readonly Trace[]) => traces.filter(mayTakeKeyFromState));

/** True for the default path of an entry that acquires nothing, and that skips a release or reads its key from state. */
function mayTakeKeyFromState(trace: Trace): boolean {
  const { plan, server, commands, context } = trace;
  const [first] = plan.steps;
  if (plan.branchOverrides || plan.goal || server.acquired.length > 0 || !first || !('entry' in first))
    return false;
  const releases = nodesWithin(first.entry.node, scanOf(context).releaseCalls);
  return (
    (listUnreached([trace], releases).length > 0 && !forwardsKey(first, context)) ||
    commands.some(({ effects }) => effects.some(({ key }) => key.kind === 'unknown' && !dependsOnInput(key)))
  );
}

/** The last step of another path; null if it belongs to another factory than the holder's. */
function stepBeside({ plan: holder }: Trace, { plan: other }: Trace): Step | null {
  const [last, factory] = [other.steps.at(-1), other.steps.slice(0, -1)];
  if (!last || 'entry' in last) return last ?? null;
  const isShared =
    factory.length < holder.steps.length && factory.every((step, at) => step === holder.steps[at]);
  return isShared ? { ...last, by: factory.length - 1 } : null;
}

/** @param alone the step's run without a holder. Other checkers cover a key that it names there. */
function runMeanwhile(step: Step, alone: Trace, lock: LockContext): Trace {
  const { keyState, replay, report, restOn } = lock;
  const meanwhile = { acquire: keyState.acquire.number, step, from: alone.plan };
  const trace = replay({ meanwhile });
  const held = keyOfRequest(trace.server, meanwhile, 'A');
  const uses = (held ? listKeyUses(trace, held) : []).filter(
    ({ command }) => entryOf(command) !== entryOf(keyState.acquire),
  );
  const [change] = commandsWith(uses, 'delete', 'extend');
  if (!change || alone.commands.some((command) => namesKey(command, keyState))) return trace;
  if (callerNames(change).some(isTakeoverName)) {
    restOn('forcedChange', localSite(change));
    return trace;
  }
  const faultTrace = replay({ meanwhile, interleaving: { at: change.number, when: 'expiredAndTaken' } });
  const [harm] = damageToCompetitor(faultTrace, change.number, keyState);
  const read = uses.find(({ command }) => readsValue(command) && command.number < change.number)?.command;
  if (harm && read && !harm.effect.range) report(describeClientCheck(harm, read, faultTrace));
  else if (harm) reportDamage(harm, faultTrace, change.number, lock);
  return trace;
}

/** A release that iterates over a collection with the key, and that no run has reached, leaves the lock undecided. */
function noteUnreachedReleases(
  traces: readonly Trace[],
  { baselineTrace, keyState, restOn }: LockContext,
): void {
  const lists = baselineTrace.events.flatMap(({ kind, site, values: [item] }) =>
    kind === 'write' && site.type === 'CallExpression' && item?.id === keyState.key.id
      ? receiverName(site)
      : [],
  );
  if (lists.length === 0) return;
  for (const call of listUnreached(traces, scanOf(baselineTrace.context).releaseCalls)) {
    const sources = ancestorsOf(call).flatMap((node) =>
      node.type === 'ForOfStatement' ? node.right : node.type === 'CallExpression' ? node.callee : [],
    );
    if (sources.some((source) => lists.some((list) => identifiersIn(source).has(list))))
      restOn('listNotFollowed', call);
  }
}
