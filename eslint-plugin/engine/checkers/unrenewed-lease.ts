/** Reports a lease that nothing renews or checks while awaited work writes under it. The work may outlast the TTL. */
import { hasEffect, isPartOfAcquire, type LockContext } from '../explore/key-context.js';
import { mayWrite } from '../knowledge/writes.js';
import { isBookkeepingName } from '../knowledge/orms.js';
import { methodOf, type Query } from '../models/databases/queries.js';
import { optionOf } from '../models/libraries/lease.js';
import { isRenewed } from './ordering/long-wait.js';
import {
  isUnderLock,
  locate,
  openSection,
  queriesUnderLock,
  reportOrder,
  siteIn,
  type Located,
  type Section,
} from './ordering/section.js';

export function checkUnrenewedLease(lock: LockContext): void {
  const { keyState, uses, skips, baselineTrace } = lock;
  const { acquire, expiry, renews, lossChecked } = keyState;
  if (!expiry || renews || lossChecked || skips.has('unrenewedLease') || baselineTrace.plan.failingCall)
    return;
  const section = openSection(lock);
  const { owner } = section;
  // A wrapper in another file is reported there, not at each of its callers.
  if (!owner?.fn || owner.module.tag !== '' || isOptedOut(section)) return;
  const write = findLastWrite(section);
  if (!write) return;
  const isChecked = uses.some(
    (use) =>
      hasEffect(use, 'read') && !isPartOfAcquire(use, keyState) && use.command.eventIndex < write.eventIndex,
  );
  if (isChecked || isRenewed(section)) return;
  reportOrder(
    section,
    { defect: 'unrenewedLease', site: siteIn(owner, acquire) },
    { counterpart: siteIn(owner, write) },
  );
}

/** With the runtime, `renew: false` is a decision, and a fencing token lets the database refuse a late write. */
const isOptedOut = ({ keyState: { acquire } }: Section): boolean =>
  acquire.library === 'lockproof' && ['renew', 'fence'].some((name) => optionOf(name, acquire.written));

type Write = Located & { readonly eventIndex: number };

function findLastWrite(section: Section): Write | undefined {
  const { baselineTrace, keyState } = section;
  const { run, events, commands } = baselineTrace;
  const awaited = queriesUnderLock(section).filter(({ event }) => run.settledAt.has(event.result?.id ?? ''));
  const waits = [...awaited.map(({ index }) => index), ...run.delays.map(({ eventIndex }) => eventIndex)];
  const writes: Write[] = [
    ...awaited.filter(isWritingQuery).map(({ event, index }) => ({ ...locate(event), eventIndex: index })),
    ...commands.filter(({ effects }) =>
      effects.some(
        (effect) => effect.keyState !== keyState && effect.kind !== 'read' && effect.kind !== 'refused',
      ),
    ),
    ...events.flatMap((event, eventIndex) =>
      event.kind === 'write' && waits.some((wait) => section.start < wait && wait <= eventIndex)
        ? { ...locate(event), eventIndex }
        : [],
    ),
  ];
  return writes
    .filter((write) => write.eventIndex < section.end && isUnderLock(section, write, write.eventIndex))
    .filter((write) => !isPartOfLocking(section, write))
    .sort((a, b) => a.eventIndex - b.eventIndex)
    .at(-1);
}

const isWritingQuery = ({ calls, sql, nouns, operation }: Query): boolean =>
  !nouns.some(isBookkeepingName) &&
  (operation === 'read' && calls.length > 1 ? false : calls.some((call) => mayWrite(methodOf(call), sql)));

/** True for what the helpers that acquire and release do themselves, such as connecting. */
function isPartOfLocking({ owner, keyState, release }: Section, write: Write): boolean {
  const site = siteIn(owner, write);
  return [keyState.acquire, release].some(
    (command) => command && !command.library && siteIn(owner, command) === site,
  );
}
