/** Reports the order acquire, acquire of the same key, release: a lock that is not re-entrant refuses its own holder. */
import { callsBelow, callStack, commonCall, locateEvent } from '../../explore/call-stack.ts';
import { creationKind } from '../../explore/commands.ts';
import { localSite } from '../../explore/sites.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { derivesFrom, isParameter } from '../../interpreter/values.ts';
import { isDetached } from '../../lock/promise-use.ts';
import { hasEffect, type KeyUse } from '../../lock/uses.ts';
import { completionOf } from '../../models/databases/transactions.ts';
import { symbolicKeyOf } from '../../models/redis/keys.ts';
import type { Command } from '../../models/redis/server.ts';
import { contains } from '../../syntax.ts';
import {
  authorOf,
  describeOrder,
  isSideTask,
  isUnderLock,
  siteIn,
  type Section,
} from '../section/section.ts';
import { classOf } from '../spares-successor/two-requests/lifetimes.ts';

export function checkNestedAcquire(section: Section): void {
  // A process campaigns again and again, and a refusal only tells it that there is a leader.
  if (section.skips.has('nestedAcquire') || section.lifetime === 'leadership') return;
  const { keyState, uses, release, baselineTrace } = section;
  const inherited = findCallOfMixinBase(section);
  if (inherited) section.restOn('mixinNotFollowed', localSite(locateEvent(inherited)));
  const inner = uses.find(
    (use) => isRefusal(use, section) && isAcquiredInside(section, use.command),
  )?.command;
  if (!inner || (!release && creationKind(keyState) !== 'acquire') || mayReenter(section, inner)) return;
  // A key that stays set after a normal end is a marker, which is meant to refuse a repetition.
  const endsNormally = !baselineTrace.stopped && !baselineTrace.stepResults.some(({ threw }) => threw);
  if (!release && endsNormally && !inner.library) return;
  // A request that waits for itself never gets to its release.
  const owner = section.owner ?? commonCall(keyState.acquire, inner);
  const author = authorOf({ ...section, owner }, inner);
  const callback = callsBelow(author, inner).findLast(
    ({ fn }) => fn && author?.fn && fn !== author.fn && contains(author.fn, fn),
  );
  const finding = describeOrder(section, {
    defect: 'nestedAcquire',
    site: siteIn(callback ?? author, inner),
  });
  section.report(finding, { offence: inner.eventIndex });
}

/** A `this.method()` under the lock in `(Base) => class extends Base { … }`. The base class may call back into the mixin. */
const findCallOfMixinBase = ({ baselineTrace, start, end }: Section): TraceEvent | undefined =>
  baselineTrace.events
    .slice(start, end)
    .find(({ kind, self }) => kind === 'call' && self && isParameter(classOf(self)?.parent ?? undefined));

/** A script refuses by only reading the key. */
const isRefusal = (use: KeyUse, { keyState: { acquire, symbolicKey } }: Section): boolean =>
  symbolicKeyOf(use.effect.key) === symbolicKey &&
  use.command.effects.every(({ kind }) => kind === 'read' || kind === 'refused') &&
  (hasEffect(use, 'refused') ||
    (use.command.site === acquire.site &&
      use.command.args[0]?.id === acquire.args[0]?.id &&
      use.command.reply?.id !== acquire.reply?.id));

/** True if the holder sends another acquire. The next round of a loop and a parallel task do not count. */
export function isAcquiredInside(section: Section, inner: Command): boolean {
  const { acquire } = section.keyState;
  if (!isUnderLock(section, inner, inner.eventIndex) || isSideTask(section, inner)) return false;
  if (inner.library && isDetached(inner.site)) return false;
  const common = commonCall(acquire, inner);
  const [first, second] = [acquire, inner].map((command) => callsBelow(common, command).at(-1));
  const isCallback = !first && second?.site === acquire.site;
  const isRepetition = !isCallback && (first?.site ?? acquire.site) === (second?.site ?? inner.site);
  const isParallel = !!first && !first.fn?.generator && completionOf(first) > inner.eventIndex;
  return !isRepetition && !isParallel;
}

/** True if the wrapper looks for its own hold, in Redis or in a context that the analysis cannot evaluate. */
function mayReenter({ baselineTrace, keyState, uses, start }: Section, inner: Command): boolean {
  const outer = callStack(keyState.acquire);
  const wrappers = callStack(inner).filter(
    (call) => !outer.includes(call) && outer.some(({ fn }) => fn === call.fn),
  );
  const readsOwner = uses.some(
    ({ command }) =>
      command.name === 'get' && command.number === inner.number + 1 && wrappers.includes(command.activation),
  );
  return (
    readsOwner ||
    baselineTrace.run.branches.some(
      ({ site, eventIndex, condition }, index) =>
        eventIndex > start &&
        eventIndex <= inner.eventIndex &&
        wrappers.some(({ fn, branchCount }) => index >= branchCount && fn && site && contains(fn, site)) &&
        baselineTrace.events
          .slice(start, eventIndex)
          .some(({ result }) => result && derivesFrom(condition, result)),
    )
  );
}
