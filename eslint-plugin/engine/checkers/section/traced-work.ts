/** What the explored paths show of the work under a lock: its writes, the functions that it calls, and its releases. */
import { callsBelow, locateEvent, siteWithin, type Located } from '../../explore/call-stack.ts';
import { isSettled } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import { truth, UNDEFINED } from '../../interpreter/values.ts';
import { isBookkeepingName } from '../../knowledge/orms.ts';
import { mayWrite } from '../../knowledge/writes.ts';
import { runContended } from '../../lock/contended-run.ts';
import { keyOnPath } from '../../lock/key-on-path.ts';
import { commandsWith } from '../../lock/uses.ts';
import { isWrite, methodOf, type Query } from '../../models/databases/queries.ts';
import { keptLeasesOf } from '../../models/libraries/kept-lease.ts';
import { optionOf } from '../../models/libraries/lease.ts';
import type { FunctionNode, Node } from '../../syntax.ts';
import type { AnalysisResult, LockOnPath } from '../result/findings.ts';
import { isUnderLock, openSection, queriesUnderLock, siteIn, type Section } from './section.ts';

export interface TracedWork {
  /** The function that both acquires and releases. */
  readonly owner: FunctionNode;
  /** Its call that leads to the acquire. */
  readonly acquire: Node;
  /** The outermost calls that only release the lock. */
  readonly releases: ReadonlySet<Node>;
  /** For each external call, command and assignment that ran under the lock, whether it writes. */
  readonly isWrite: ReadonlyMap<Node, boolean>;
  /** The functions that each call entered. */
  readonly callees: ReadonlyMap<Node, ReadonlySet<FunctionNode>>;
  /** The calls that only a refused request reached. */
  readonly refusal: ReadonlySet<Node>;
}

export type HeldKey = Pick<LockOnPath, 'baselineTrace' | 'keyState'>;

const ignore = (): void => undefined;

/** A section to read, outside the run of the checkers. */
export const sectionOf = ({ baselineTrace, keyState }: HeldKey, traces: readonly Trace[] = []): Section =>
  openSection({
    ...keyOnPath(baselineTrace, keyState, traces),
    lifetime: 'section',
    skips: new Set(),
    report: ignore,
    clear: ignore,
    restOn: ignore,
    restOnInTable: ignore,
    submitOverlap: ignore,
  });

/** The call that leads to the acquire, in the function that also releases. Null on a path without a release. */
export function findOwnersAcquire(key: HeldKey): Node | null {
  const { owner } = sectionOf(key);
  return owner && siteIn(owner, key.keyState.acquire);
}

/** Joins all paths through the same acquire. Null unless one function of the analysed file acquires and releases. */
export function traceWork(key: HeldKey, { traces, locks }: AnalysisResult): TracedWork | null {
  const own = sectionOf(key);
  const owner = own.owner?.module.tag === '' ? own.owner.fn : null;
  if (!owner) return null;
  const acquire = siteIn(own.owner, key.keyState.acquire);
  const sections = [...new Set([...[key, ...locks].map(({ baselineTrace }) => baselineTrace), ...traces])]
    .flatMap((baselineTrace) =>
      baselineTrace.server.acquired
        .filter(
          (held) =>
            held.acquire.site === key.keyState.acquire.site && held.acquire.callStack.includes(acquire),
        )
        .map((keyState) => sectionOf({ baselineTrace, keyState })),
    )
    .filter((section) => section.owner?.fn === owner);
  const writes = sections.flatMap((section) =>
    listAllWrites(section).map((write) => ({ site: write.site, calls: callsBelow(section.owner, write) })),
  );
  const callees = new Map<Node, Set<FunctionNode>>();
  for (const { site, fn } of writes.flatMap(({ calls }) => calls))
    if (site && fn) callees.set(site, new Set(callees.get(site)).add(fn));
  const reads = sections.flatMap(queriesUnderLock).filter((query) => !isWritingQuery(query));
  const isReached = (call: Node): boolean =>
    sections.some(({ baselineTrace }) => baselineTrace.run.reachedCalls.has(call));
  return {
    owner,
    acquire,
    releases: new Set(sections.flatMap(listReleaseCalls)),
    isWrite: new Map([
      ...reads.map(({ event }) => [expressionAt(event.site), false] as const),
      ...writes.map(({ site }) => [expressionAt(site), true] as const),
    ]),
    callees,
    refusal: new Set([...runContended(own).trace.run.reachedCalls].filter((call) => !isReached(call))),
  };
}

/** The call that has the runtime renew a lease which the program has to check itself. `withLock` and a fence do that for it. */
export function findRenewingCall(key: HeldKey): Node | null {
  const { acquire } = key.keyState;
  const kept = keptLeasesOf(key.baselineTrace.run).started.find(({ keyState }) => keyState === key.keyState);
  if (kept) return siteIn(sectionOf(key).owner, kept);
  const renews = truth(optionOf('renew', acquire.written) ?? UNDEFINED);
  if (acquire.library !== 'lockproof' || !renews || optionOf('fence', acquire.written)) return null;
  const isScoped = sectionOf(key).release?.site === acquire.site;
  return isScoped ? null : siteIn(sectionOf(key).owner, acquire);
}

/** The site of a tagged template is its tag, and that of an assignment its target. */
export const expressionAt = (site: Node): Node => {
  const { parent } = site;
  const isPart =
    parent?.type === 'TaggedTemplateExpression' ||
    parent?.type === 'UpdateExpression' ||
    (parent?.type === 'AssignmentExpression' && parent.left === site);
  return isPart ? parent : site;
};

/** A function that writes and then releases is part of the work, so its own release is listed in its place. */
function listReleaseCalls(section: Section): Node[] {
  const { uses, owner } = section;
  const working = queriesUnderLock(section)
    .filter((query) => isWrite(query) && isWritingQuery(query) && isSettled(query.event))
    .flatMap(({ event }) => callsBelow(owner, locateEvent(event)));
  return commandsWith(uses, 'delete', 'miss').map((command) => {
    const worker = callsBelow(owner, command).find((call) => working.includes(call));
    // `siteIn` would map another file's release back to the worker's call.
    return worker && worker.module.tag !== ''
      ? siteWithin(worker, command)
      : siteIn(worker ?? owner, command);
  });
}

/** Includes the database writes that the work does not await, such as those with a callback. */
const listAllWrites = (section: Section): Located[] => [
  ...listWrites(section),
  ...queriesUnderLock(section)
    .filter((query) => query.isCertain && isWrite(query) && isWritingQuery(query))
    .map(({ event }) => locateEvent(event)),
];

type Write = Located & { readonly eventIndex: number };

/** In the order in which they run. */
export function listWrites(section: Section): Write[] {
  const { baselineTrace, keyState } = section;
  const { run, events, commands } = baselineTrace;
  const awaited = queriesUnderLock(section).filter(({ event }) => isSettled(event));
  const waits = [...awaited.map(({ index }) => index), ...run.delays.map(({ eventIndex }) => eventIndex)];
  const writes: Write[] = [
    ...awaited
      .filter(isWritingQuery)
      .map(({ event, index }) => ({ ...locateEvent(event), eventIndex: index })),
    ...commands.filter(({ effects }) =>
      effects.some(
        (effect) => effect.keyState !== keyState && effect.kind !== 'read' && effect.kind !== 'refused',
      ),
    ),
    ...events.flatMap((event, eventIndex) =>
      event.kind === 'write' && waits.some((wait) => section.start < wait && wait <= eventIndex)
        ? { ...locateEvent(event), eventIndex }
        : [],
    ),
  ];
  return writes
    .filter((write) => write.eventIndex < section.end && isUnderLock(section, write, write.eventIndex))
    .filter((write) => !isPartOfLocking(section, write))
    .sort((a, b) => a.eventIndex - b.eventIndex);
}

export const isWritingQuery = ({ calls, sql, nouns, operation }: Query): boolean =>
  !nouns.some(isBookkeepingName) &&
  (operation === 'read' && calls.length > 1 ? false : calls.some((call) => mayWrite(methodOf(call), sql)));

/** True for what the helpers that acquire and release do themselves, such as connecting. */
function isPartOfLocking({ owner, keyState, release }: Section, write: Write): boolean {
  const site = siteIn(owner, write);
  return [keyState.acquire, release].some(
    (command) => command && !command.library && siteIn(owner, command) === site,
  );
}
