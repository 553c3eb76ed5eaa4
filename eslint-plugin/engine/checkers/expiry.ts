/** The process dies after any command. Is the lock free again some time? */
import { entryOf, hasEffect, type KeyContext } from '../explore/key-context.js';
import { blameSite } from '../explore/sites.js';
import type { Trace } from '../explore/trace.js';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.js';

export function checkExpiry(lock: KeyContext): void {
  const { keyState, uses, report } = lock;
  const { acquire, expiry } = keyState;
  if (acquire.library === OPAQUE_WRAPPER || expiry === acquire) return;
  if (expiry && acquire.transaction !== null && expiry.transaction === acquire.transaction) return;
  const isLate = expiry !== null && entryOf(expiry) === entryOf(acquire);
  // What nobody gives back may be meant to stay.
  const isMissing = !mayCarryExpiry(keyState) && uses.some((use) => hasEffect(use, 'delete'));
  if (!(isLate || isMissing) || isRescued(lock)) return;
  const site = blameSite(acquire, keyState.key);
  report(isLate ? { defect: 'nonAtomicExpiry', site, related: expiry } : { defect: 'missingExpiry', site });
}

/** Options that can't be read may hold a TTL. */
const mayCarryExpiry = ({ acquire }: KeyContext['keyState']): boolean =>
  acquire.args.slice(2).some((arg) => arg.kind === 'unknown' || (arg.kind === 'object' && arg.open));

const MAX_FLIPS = 4;

/**
 * Does whoever is refused look after a lock whose holder died? It sees that it has no time to live, and gives it one; or the value
 * says that it is over, and GETSET takes it.
 */
function isRescued({ baselineTrace, keyState, replay }: KeyContext): boolean {
  const interleaving = { at: keyState.acquire.number, when: 'heldWithoutTtl' } as const;
  const rescues = ({ commands }: Trace): boolean => {
    const looks = commands.findIndex(({ name, number }) => number > interleaving.at && /^p?ttl$/.test(name));
    return commands.some(
      ({ name, number, effects }) =>
        name === 'getset' ||
        (looks >= 0 &&
          number > looks &&
          effects.some(({ kind, holder }) => kind === 'extend' && holder === 'B')),
    );
  };
  const refused = replay({ interleaving });
  const asked = refused.commands[interleaving.at]?.eventIndex ?? 0;
  const turns = refused.run.branches.filter(({ eventIndex }) => eventIndex > asked).slice(0, MAX_FLIPS);
  return (
    rescues(refused) ||
    turns.some(({ id, value }) =>
      rescues(
        replay({
          interleaving,
          branchOverrides: new Map([...(baselineTrace.plan.branchOverrides ?? []), [id, !value]]),
        }),
      ),
    )
  );
}
