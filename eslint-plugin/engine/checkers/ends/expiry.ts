/** Reports a lock that never expires if its holder crashes: it has no TTL, or gets one in a second command. */
import { entryOf } from '../../explore/call-stack.ts';
import { flipBranch } from '../../explore/plan.ts';
import { blameSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import { hasIdentifierLike } from '../../interpreter/facts.ts';
import { isClock, leavesOf, type Value } from '../../interpreter/values.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { hasEffect } from '../../lock/uses.ts';
import { OPAQUE_WRAPPER } from '../../models/opaque-wrapper.ts';
import { causes, causesOnB, type Command } from '../../models/redis/server.ts';
import { contains, lastName, type Node } from '../../syntax.ts';
import type { KeyContext } from '../context.ts';
import { findPathWithTtl } from './optional-ttl.ts';

export function checkExpiry(lock: KeyContext): void {
  const { keyState, uses, report, restOn, restOnInTable } = lock;
  const { acquire, expiry } = keyState;
  if (acquire.library === OPAQUE_WRAPPER) return;
  if (expiry === acquire || (acquire.transaction !== null && expiry?.transaction === acquire.transaction))
    return;
  const isLate = expiry !== null && entryOf(expiry) === entryOf(acquire);
  if (!expiry && mayCarryExpiry(keyState)) restOn('optionsNotRead');
  // A key that is never released may be meant to stay.
  const isMissing = !mayCarryExpiry(keyState) && uses.some((use) => hasEffect(use, 'delete'));
  if (!(isLate || isMissing) || findPathWithTtl(lock)) return;
  const site = blameSite(acquire, keyState.key);
  if (recoversStaleLock(lock)) restOnInTable('recoveredByNext');
  else if (!isMissing || !mayBeReapedByAge(lock))
    report(isLate ? { defect: 'nonAtomicExpiry', site, related: expiry } : { defect: 'missingExpiry', site });
  // Without a sweep beside the listing, the monitor leaves the lock undecided.
  else if (lock.baselineTrace.context.program.body.some(sweepsHash)) restOn('reapedByAge');
}

/** Options that can't be read may hold a TTL. */
const mayCarryExpiry = ({ acquire }: KeyContext['keyState']): boolean =>
  acquire.args.slice(2).some((arg) => arg.kind === 'unknown' || (arg.kind === 'object' && arg.open));

/** A field that stores its time, in a hash that the file also reads as a whole. Fields had no TTL before Redis 7.4. */
const mayBeReapedByAge = ({ keyState, baselineTrace }: KeyContext): boolean =>
  lastName(keyState.acquire.site).toLowerCase() === 'hsetnx' &&
  leavesOf(keyState.value).some(isTime) &&
  hasIdentifierLike(baselineTrace.context.program, LISTS_HASH);

const LISTS_HASH = /^h(?:getall|scan\w*|vals)$/;

/** Heuristic: code that lists a hash and removes something. A status page only lists it. */
const sweepsHash = (code: Node): boolean =>
  hasIdentifierLike(code, LISTS_HASH) && hasIdentifierLike(code, /^h?del|^drop|^remove|^release|^unlock/);

/** `Date.now()`, or the `now()` of a utility library. */
const isTime = (value: Value): boolean =>
  isClock(value) || (value.kind === 'unknown' && value.name === 'now');

const MAX_FLIPS = 4;

/** True if a refused request recovers a crashed holder's lock, by adding the missing TTL or by GETSET. */
function recoversStaleLock({ baselineTrace, keyState, replay }: KeyContext): boolean {
  const at = keyState.acquire.number;
  const readsTtl = ({ name, number }: Command): boolean => number > at && commandSpec(name)?.kind === 'ttl';
  // Other checkers have made the run of a plain refusal. It differs only for a request that asks for the TTL.
  const withoutTtl = (trace: Trace): Trace =>
    trace.commands.some(readsTtl)
      ? replay({ ...trace.plan, interleaving: { at, when: 'heldWithoutTtl' } })
      : trace;
  const recovers = ({ commands }: Trace): boolean => {
    const ttlRead = commands.findIndex(readsTtl);
    return commands.some(
      (command) =>
        (command.name === 'getset' && causes(command, 'write')) ||
        (ttlRead >= 0 && command.number > ttlRead && causesOnB(command, 'extend')),
    );
  };
  const refused = withoutTtl(replay({ interleaving: { at, when: 'alreadyHeld' } }));
  const attempt = refused.commands[at]?.eventIndex ?? 0;
  const ofHolder = new Set(baselineTrace.run.branches.map(({ id }) => id));
  const acquirer = keyState.acquire.activation.fn;
  const mayReadTtl = hasIdentifierLike(baselineTrace.context.program, /^(?:p?ttl|getset)$/i);
  // In a caller that names no such command, a condition that the holder meets too belongs to its other work.
  const branches = refused.run.branches
    .filter(({ eventIndex }) => eventIndex > attempt)
    .slice(0, MAX_FLIPS)
    .filter(
      ({ id, site }) => mayReadTtl || !ofHolder.has(id) || !acquirer || !site || contains(acquirer, site),
    );
  return (
    recovers(refused) ||
    branches.some((branch) => recovers(withoutTtl(replay(flipBranch(refused.plan, branch)))))
  );
}
