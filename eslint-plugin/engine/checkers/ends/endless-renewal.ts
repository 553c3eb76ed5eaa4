/** Reports a renewal timer that keeps running after the lock is released or lost. */
import { runsAtExit } from '../../classify/behaviour.js';
import {
  callStack,
  hasEffect,
  isSharedTask,
  stepIndexOf,
  type LockContext,
} from '../../explore/key-context.js';
import type { Activation } from '../../interpreter/scope.js';
import type { Command } from '../../models/redis/server.js';

export function checkEndlessRenewal({ baselineTrace, keyState, uses, replay, report }: LockContext): void {
  const release = uses.find((use) => hasEffect(use, 'delete'))?.command;
  if (!release || stepIndexOf(baselineTrace, release) !== stepIndexOf(baselineTrace, keyState.acquire))
    return;
  // The timer of a process ends with it.
  if (runsAtExit(release)) return;
  for (const use of uses) {
    const { command } = use;
    const timer = hasEffect(use, 'extend') && timerAround(command, keyState.acquire);
    if (!timer || isSharedTask(command, keyState.acquire)) continue;
    // A timer that stops on a loss also stops after the release.
    const lost = replay({ interleaving: { at: command.number, when: 'reportedLost' } });
    if (lost.run.activeIntervals.has(timer))
      report({ defect: 'endlessRenewal', site: timer, related: release, faultTrace: lost });
  }
}

/** The call that started the renewal's timer, unless that timer also acquires. */
function timerAround(renewal: Command, acquire: Command): Activation['site'] {
  const shared = new Set(callStack(acquire).map(({ site }) => site));
  const { activeIntervals } = renewal.activation.run;
  return (
    callStack(renewal).find(({ site }) => site && activeIntervals.has(site) && !shared.has(site))?.site ??
    null
  );
}
