/** Prints what `engine/lock/` answers about one path of a key. */
import { isAcquiredElsewhere, type Trace } from 'lockproof-engine';
import type { Life } from '../../eslint-plugin/engine/checkers/lifetime/index.ts';
import type { KeyOnPath } from '../../eslint-plugin/engine/lock/key-on-path.ts';
import { compareKeys, readKey } from '../../eslint-plugin/engine/lock/key.ts';
import { listWork } from '../../eslint-plugin/engine/lock/work.ts';
import { printBlock, printNode, printPlace } from './print.ts';

export function printWork(trace: Trace, { keyState }: KeyOnPath): string[] {
  const attempt = trace.commands.find(({ site }) => site === keyState.acquire.site);
  const work = attempt ? listWork(trace, attempt, keyState) : [];
  return printBlock(
    'Work, by listWork (engine/lock/work.ts):',
    work.map(({ site, kind, isRead }) => `${printNode(site)}: ${kind}${isRead ? ', only reads' : ''}`),
  );
}

/** Each command's key, compared with the lock's. */
export function printUses({ commands }: Trace, { keyState }: KeyOnPath): string[] {
  const lines = commands.flatMap(({ site, effects }) =>
    effects.map((effect) => {
      const { value, reason } = compareKeys(keyState, readKey(effect.key));
      return `${printPlace(site)} ${effect.kind}: ${value} key (${reason})`;
    }),
  );
  return printBlock('Uses, by compareKeys (engine/lock/key.ts):', [...new Set(lines)]);
}

function explainLifetime({ lifetime, isKept, keyState }: KeyOnPath & Life): string {
  if (isAcquiredElsewhere(keyState)) return 'like the acquires of its key, if there are any';
  if (lifetime === 'leadership') return 'because isLeadership holds for it or for all of its callers';
  if (!isKept) return 'because no path keeps the key for a later request';
  return `because the request keeps the key, and ${lifetime === 'hold' ? 'a' : 'no known'} later one ends it`;
}

export function printAnswers(key: KeyOnPath & Life): string[] {
  const roles = key.roles.map(
    ({ release, value, reason }) => `${printPlace(release.site)}: ${value} (${reason})`,
  );
  return [
    ...printUses(key.baselineTrace, key),
    ...printWork(key.baselineTrace, key),
    ...printBlock('Releases, by listRoles (engine/lock/releases.ts):', [...new Set(roles)]),
    `Lifetime ${key.lifetime}, ${explainLifetime(key)} (engine/checkers/lifetime/index.ts)`,
  ];
}
