/** Reports a refused request that reads the lock and then deletes or renews it: the holder may change in between. */
import { dependsOnReply, guardsCommand } from '../explore/control-dependence.js';
import {
  comparesToken,
  damageToCompetitor,
  entryOf,
  hasEffect,
  readsKey,
  type LockContext,
} from '../explore/key-context.js';
import { blameSite } from '../explore/sites.js';
import { flipBranch } from '../explore/trace.js';

const MAX_FLIPS = 3;

export function checkTakeover({ keyState, contended: { trace }, replay, report }: LockContext): void {
  const read = trace.commands.flatMap((command) =>
    readsKey(command, keyState) ? (command.reply ?? []) : [],
  );
  const flipped = trace.run.branches
    .filter(({ condition }) => read.some((value) => dependsOnReply(condition, value)))
    .slice(0, MAX_FLIPS)
    .map((branch) => replay(flipBranch(trace.plan, branch)));
  for (const faultTrace of [trace, ...flipped]) {
    const [use] = damageToCompetitor(faultTrace, 0, keyState);
    if (
      !use ||
      !hasEffect(use, 'delete', 'extend') ||
      comparesToken(use.command) ||
      entryOf(use.command) !== entryOf(keyState.acquire)
    )
      continue;
    const related = faultTrace.commands.find((read) => guardsCommand(read, use.command, faultTrace));
    if (related)
      report({
        defect: hasEffect(use, 'delete') ? 'compareInClient' : 'compareThenRenew',
        site: blameSite(use.command, keyState.key),
        related,
        faultTrace,
      });
  }
}
