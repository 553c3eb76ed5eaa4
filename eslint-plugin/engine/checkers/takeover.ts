/** B had the lock first, and A reads it, finds it too old and deletes it. A third request may have done so a moment before. */
import { dependsOnReply, guardsCommand } from '../explore/control-dependence.js';
import {
  damageToCompetitor,
  entryOf,
  hasEffect,
  readsKey,
  type LockContext,
} from '../explore/key-context.js';
import { blameSite } from '../explore/sites.js';

const MAX_FLIPS = 3;

export function checkTakeover({ keyState, contended: { trace }, replay, report }: LockContext): void {
  const read = trace.commands.flatMap((command) =>
    readsKey(command, keyState) ? (command.reply ?? []) : [],
  );
  const turned = trace.run.branches
    .filter(({ condition }) => read.some((value) => dependsOnReply(condition, value)))
    .slice(0, MAX_FLIPS)
    .map(({ id, value }) =>
      replay({
        ...trace.plan,
        branchOverrides: new Map([...(trace.plan.branchOverrides ?? []), [id, !value]]),
      }),
    );
  for (const faultTrace of [trace, ...turned]) {
    const [use] = damageToCompetitor(faultTrace, 0, keyState);
    if (
      !use ||
      !hasEffect(use, 'delete') ||
      use.effect.range ||
      entryOf(use.command) !== entryOf(keyState.acquire)
    )
      continue;
    const related = faultTrace.commands.find((read) => guardsCommand(read, use.command, faultTrace));
    if (related)
      report({ defect: 'compareInClient', site: blameSite(use.command, keyState.key), related, faultTrace });
  }
}
