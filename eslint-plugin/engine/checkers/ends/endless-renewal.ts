/** Reports a renewal timer that keeps running after the lock is released or lost. */
import { callStack, isSharedTask, runsAtExit } from '../../explore/call-stack.ts';
import { commandsWith } from '../../lock/uses.ts';
import type { Command } from '../../models/redis/server.ts';
import type { Node } from '../../syntax.ts';
import type { LockContext } from '../context.ts';
import { findReleaseInStep } from '../section/section.ts';

export function checkEndlessRenewal({ baselineTrace, keyState, uses, replay, report }: LockContext): void {
  const release = findReleaseInStep(baselineTrace, keyState, uses);
  // The timer of a process ends with it.
  if (!release || runsAtExit(release)) return;
  for (const command of commandsWith(uses, 'extend')) {
    const timer = timerAround(command, keyState.acquire);
    if (!timer || isSharedTask(command, keyState.acquire)) continue;
    // A timer that stops on a loss also stops after the release.
    const lost = replay({ interleaving: { at: command.number, when: 'reportedLost' } });
    if (lost.run.activeIntervals.has(timer))
      report({ defect: 'endlessRenewal', site: timer, related: release, faultTrace: lost });
  }
}

/** The call that started the renewal's timer, unless that timer also acquires. */
function timerAround(renewal: Command, acquire: Command): Node | null | undefined {
  const shared = new Set(callStack(acquire).map(({ site }) => site));
  const { activeIntervals } = renewal.activation.run;
  return callStack(renewal).find(({ site }) => site && activeIntervals.has(site) && !shared.has(site))?.site;
}
