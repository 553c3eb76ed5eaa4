/** A critical section: the part of one trace between an acquire and its release. */
import {
  callsBelow,
  callStack,
  commonCall,
  enclosingHandler,
  locateEvent,
  type Located,
} from '../../explore/call-stack.ts';
import { localSite } from '../../explore/sites.ts';
import { stepIndexOf, stepOf } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Activation } from '../../interpreter/scope.ts';
import type { DefectDetails } from '../../knowledge/defects.ts';
import { AFTER_COMMIT, isBookkeepingName } from '../../knowledge/orms.ts';
import { isDetached } from '../../lock/promise-use.ts';
import { commandsWith, type KeyUse } from '../../lock/uses.ts';
import { isWrite, queriesOf, type Query } from '../../models/databases/queries.ts';
import { isSuffixOf } from '../../models/redis/keys.ts';
import type { Command, KeyState } from '../../models/redis/server.ts';
import { contains, lastName, type Node } from '../../syntax.ts';
import type { KeyContext, Report } from '../context.ts';

export interface Section extends KeyContext {
  /** Null if this request does not release the lock. */
  readonly release: Command | null;
  /** The innermost call that both acquires and releases. */
  readonly owner: Activation | null;
  /** The event indexes of the acquire, and of the release or the end of the request. */
  readonly start: number;
  readonly end: number;
}

export function openSection(key: KeyContext): Section {
  const { acquire } = key.keyState;
  const sent = findReleaseInStep(key.baselineTrace, key.keyState, key.uses);
  const release = sent && !runsAfterCommit(sent) ? sent : null;
  const end = release?.eventIndex ?? stepOf(key.baselineTrace, acquire)?.events[1] ?? Infinity;
  return { ...key, release, owner: release && commonCall(acquire, release), start: acquire.eventIndex, end };
}

/** The delete of a key by the step that has acquired it. */
export const findReleaseInStep = (
  trace: Trace,
  held: KeyState,
  uses: readonly KeyUse[],
): Command | undefined =>
  commandsWith(uses, 'delete').find((each) => stepIndexOf(trace, each) === stepIndexOf(trace, held.acquire));

/** The interpreter runs such a callback at once, so its place in the trace is not its real one. */
const runsAfterCommit = (command: Command): boolean =>
  command.callStack.some((call) => AFTER_COMMIT.test(lastName(call)));

/** The call through which a caller reaches a site, mapped into the analysed file. */
export function siteIn(caller: Activation | null, inner: Located): Node {
  const calls = callsBelow(caller, inner);
  const { site, fn } = calls.at(-1) ?? {};
  // An inline callback is part of the caller's own code.
  if (site && fn && contains(site, fn)) return siteIn(calls.at(-1) ?? null, inner);
  return localSite(site && caller?.fn ? { site, activation: caller } : inner);
}

/** The call that names the lock: the acquire itself, or the outermost wrapper call that receives its key. */
export function acquireSite({ acquire, key }: Pick<KeyState, 'acquire' | 'key'>): Node {
  const wrapper = callStack(acquire).findLast(
    ({ args, caller }) =>
      caller?.fn &&
      args.some((arg) => arg.id === key.id || (arg.kind === 'template' && isSuffixOf(arg, key))),
  );
  return siteIn(wrapper?.caller ?? null, acquire);
}

/** The call whose code puts some work under the lock: the owner or, if that is a wrapper, the caller that wrote the callback. */
export function authorOf({ owner }: Section, work: Located): Activation | null {
  if (!owner) return null;
  const running = new Set(callsBelow(owner, work).map(({ fn }) => fn));
  const wrapper = callStack({ activation: owner }).findLast(
    (call) =>
      (call === owner && call.fn?.generator === true) ||
      call.args.some((arg) => arg.kind === 'function' && running.has(arg.node)),
  );
  return wrapper?.caller ?? owner;
}

/** True if the holder runs this code itself, rather than a timer, a handler or a parallel task. */
export function isRunByHolder({ keyState: { acquire }, release, owner }: Section, inner: Located): boolean {
  if (enclosingHandler(inner) !== enclosingHandler(acquire)) return false;
  const calls = callStack(inner);
  // A library's `withLock` acquires and releases at one site.
  if (release?.site === acquire.site && acquire.library)
    return (
      inner.site === acquire.site ||
      calls.some(({ site, caller }) => site === acquire.site && caller === owner)
    );
  // The body of a `with` block runs in the caller of its generator.
  const holder = owner && callStack({ activation: owner }).find(({ fn }) => !fn?.generator);
  return !holder || calls.includes(holder);
}

export const isUnderLock = (section: Section, inner: Located, index: number): boolean =>
  section.start < index && index <= section.end && isRunByHolder(section, inner);

/** True if the holder starts a call as a task of its own, which does not hold up the release. */
export function isSideTask({ keyState, release }: Section, inner: Located): boolean {
  const calls = callsBelow(commonCall(keyState.acquire, inner), inner).filter(
    ({ fn, site }) => fn?.async && site !== keyState.acquire.site,
  );
  return calls.some((call) => isDetached(call.here) && !(release && callStack(release).includes(call)));
}

export const queriesUnderLock = (section: Section): Query[] =>
  queriesOf(section.baselineTrace.run).filter(({ event, index }) =>
    isUnderLock(section, locateEvent(event), index),
  );

/** True for a write or a commit, unless it only keeps a log or a cache. */
export const changesRecord = (query: Query): boolean =>
  (isWrite(query) || query.operation === 'commit') && !query.nouns.some(isBookkeepingName);

/** Completes a finding with the calls through which its request acquires and releases. */
export const describeOrder = (
  { keyState, release, owner }: Section,
  finding: Report,
  details: Partial<DefectDetails> = {},
): Report => ({
  related: release,
  ...finding,
  details: { acquire: acquireSite(keyState), release: release && siteIn(owner, release), ...details },
});

export function reportOrder(section: Section, finding: Report, details?: Partial<DefectDetails>): void {
  section.report(describeOrder(section, finding, details));
}
