/** Groups the engine's result for a file, which is per path, into one lock per acquire. */
import {
  analyze,
  blameSite,
  fileWithPattern,
  isAcquiredElsewhere,
  localSite,
  patternOf,
  type AnalysisResult,
  type Basis,
  type Command,
  type Confidence,
  type Defect,
  type Effect,
  type Evidence,
  type Finding,
  type Host,
  type KeyState,
  type LockOnPath,
  type Sighting,
  type TimeToLive,
  type Trace,
} from 'lockproof-engine';
import { addTo } from '../support/groups.ts';
import { joinLifetimes } from 'lockproof-engine/lifetimes';
import { contains } from 'lockproof-engine/syntax';
import type { FileFacts } from '../semantic/redis/file.ts';
import type { Node } from '../support/types.ts';
import { CallDescriber, type LockCall } from './calls.ts';
import { withOmittedTokens } from './omitted-token.ts';
import { describeToken, type LockToken } from './token.ts';

export type { LockCall };

/** The paths on which one lock was seen. */
type Paths = readonly [LockOnPath, ...LockOnPath[]];

/** What one command of a trace did to one key. */
export interface TracedCommand {
  readonly command: Command;
  readonly effect: Effect;
  readonly trace: Trace;
}

export interface FileLock extends Pick<LockOnPath, 'isKept' | 'lifetime' | 'roles'> {
  readonly confidence: Confidence;
  readonly evidence: readonly Evidence[];
  /** Null if another file acquires it. */
  readonly acquire: LockCall | null;
  readonly token: LockToken;
  /** What the absence of a finding rests on. */
  readonly bases: readonly Basis[];
  /** The defects that its own runs show, also inside the helpers of other files. */
  readonly sightings: readonly Sighting[];
  /** Null unless it is a known number. */
  readonly ttl: TimeToLive | null;
  readonly isRenewed: boolean;
  /** In source order, like `renewals` and `reads`. */
  readonly releases: readonly LockCall[];
  readonly renewals: readonly LockCall[];
  readonly reads: readonly LockCall[];
  readonly commands: readonly TracedCommand[];
  /** The file with its other half. */
  readonly elsewhere: string | null;
}

interface LocatedFinding<D extends Defect = Defect> {
  readonly defect: D;
  /** The reported call. */
  readonly reportedCall: LockCall;
  readonly lock: FileLock;
  /** The related command, such as the GET before a DEL. */
  readonly relatedCall: LockCall | null;
  readonly finding: Finding;
  /** The command of another file's helper that makes this call wrong, such as the fallback for a call without a token. */
  readonly cause: Node | undefined;
}

export interface Locks extends Pick<CallDescriber, 'libraryAt'> {
  readonly analysis: AnalysisResult;
  /** Confirmed and likely locks. */
  readonly locks: readonly FileLock[];
  readonly undecided: readonly FileLock[];
  /** Keys that are only acquired or only deleted here. With another file they may be a lock. */
  readonly unpaired: {
    readonly acquires: readonly (AnalysisResult['summary']['acquiredOnly'][number] & {
      lockCall: LockCall;
    })[];
    readonly deletes: readonly (TracedCommand & { readonly lockCall: LockCall })[];
  };
  /** Every traced command, on any key. */
  readonly commands: readonly TracedCommand[];
  /** True if the call is on the stack of a traced command. */
  readonly isTraced: (call: Node) => boolean;
  /** The findings of some defects, in source order. */
  readonly findingsOf: <D extends Defect>(...defects: readonly D[]) => readonly LocatedFinding<D>[];
  /** Describes a finding that the project adds to those of the engine; null if it belongs to none of `locks`. */
  readonly locate: (finding: Finding, cause: Node | undefined) => LocatedFinding | null;
  /** The lock that a node is part of. */
  readonly at: (node: Node) => FileLock | null;
}

export function findLocks(file: FileFacts, host: Host, earlier?: Locks): Locks {
  const analysis = analyze(file.sourceCode.ast, host, earlier?.analysis);
  const commands = listCommands(analysis);
  const byCall = new Map<Node, Command[]>();
  for (const { command } of commands) for (const call of command.callStack) addTo(byCall, call, command);
  const calls = new CallDescriber(file, (call) => byCall.get(call) ?? []);
  const results = indexResults(analysis);
  const merge = (paths: Paths): FileLock => mergePaths(paths, results, calls, host);
  const lockByKey = new Map<KeyState, FileLock>();
  const locks = groupPaths(analysis.locks).map((paths) => {
    const lock = merge(paths);
    for (const { keyState } of paths) lockByKey.set(keyState, lock);
    return lock;
  });
  const locate: Locks['locate'] = (finding, cause) => {
    const { defect, site, keyState, related } = finding;
    const lock = lockByKey.get(keyState);
    if (!lock) return null;
    const relatedCall = related && calls.describeCommand(related);
    return { defect, reportedCall: calls.describeSite(site), lock, relatedCall, finding, cause };
  };
  const findings = withOmittedTokens(analysis, file.sourceCode.ast).flatMap(
    ({ finding, cause }) => locate(finding, cause) ?? [],
  );
  const byCommand = Map.groupBy(commands, ({ command }) => command);
  return {
    analysis,
    locks,
    undecided: groupPaths(analysis.undecided).map(merge),
    unpaired: {
      acquires: analysis.summary.acquiredOnly.map((acquired) => {
        const { acquire, key } = acquired.keyState;
        return { ...acquired, lockCall: calls.describeCommand(acquire, blameSite(acquire, key)) };
      }),
      deletes: analysis.summary.deletedOnly
        .flatMap((command) => byCommand.get(command)?.[0] ?? [])
        .map((traced) => ({ ...traced, lockCall: calls.describeCommand(traced.command) })),
    },
    commands,
    isTraced: (call) => byCall.has(call),
    findingsOf: <D extends Defect>(...defects: readonly D[]) =>
      findings.filter((each): each is LocatedFinding<D> =>
        (defects as readonly Defect[]).includes(each.defect),
      ),
    locate,
    libraryAt: calls.libraryAt,
    at: (node) => locks.find((lock) => isPartOf(lock, node)) ?? null,
  };
}

const listTracedCommands = (trace: Trace): TracedCommand[] =>
  trace.commands.flatMap((command) => command.effects.map((effect) => ({ command, effect, trace })));

/**
 * The traces of locks come first, because only there does each command show its full effect. A scenario that follows other files
 * adds no command of this one.
 */
function listCommands({ locks, undecided, traces, findings }: AnalysisResult): TracedCommand[] {
  const held = [...locks, ...undecided].map(({ baselineTrace }) => baselineTrace);
  const faults = findings.flatMap(({ faultTrace }) => faultTrace ?? []).filter(({ plan }) => !plan.follows);
  return [...new Set([...held, ...traces, ...faults])].flatMap(listTracedCommands);
}

/** A lock starts at its acquire or, if another file acquires it, at its first command. */
const startOf = ({ keyState, uses }: LockOnPath): Node | undefined =>
  isAcquiredElsewhere(keyState) ? uses[0]?.command.site : localSite(keyState.acquire);

/** One call of another file's function may take several locks. They differ both in their key and in the place of their acquire. */
function isSameLock({ keyState: a }: LockOnPath, { keyState: b }: LockOnPath): boolean {
  const outside = a.acquire.callStack.slice(0, a.acquire.callStack.indexOf(localSite(a.acquire)));
  return a.pattern === b.pattern || outside.every((call, depth) => call === b.acquire.callStack[depth]);
}

/** The paths of each lock. */
const groupPaths = (paths: readonly LockOnPath[]): Paths[] =>
  [...Map.groupBy(paths, startOf).values()].flatMap((started) => [
    ...Map.groupBy(started, (path) => started.find((first) => isSameLock(first, path))).values(),
  ]);

/** An acquire that takes any key, but is only released under the key that one of its callers passes, is that caller's lock. */
function findMainPath(paths: Paths): LockOnPath {
  const [first] = paths;
  const used = paths.flatMap(({ uses }) => uses.map(({ effect }) => patternOf(effect.key)));
  const isOnlyKey = ({ keyState }: LockOnPath): boolean => used.every((each) => each === keyState.pattern);
  return (first.keyState.pattern === '*' && used.length > 0 ? paths.find(isOnlyKey) : null) ?? first;
}

const indexResults = ({ findings, sightings, bases }: AnalysisResult) => ({
  findings: Map.groupBy(findings, ({ keyState }) => keyState),
  sightings: Map.groupBy(sightings, ({ keyState }) => keyState),
  bases: Map.groupBy(bases, ({ keyState }) => localSite(keyState.acquire)),
});

type Results = ReturnType<typeof indexResults>;

function mergePaths(paths: Paths, results: Results, calls: CallDescriber, { crossFile }: Host): FileLock {
  const findings = paths.flatMap(({ keyState }) => results.findings.get(keyState) ?? []);
  const sightings = paths.flatMap(({ keyState }) => results.sightings.get(keyState) ?? []);
  const bases = [
    ...new Set(paths.flatMap(({ keyState }) => results.bases.get(localSite(keyState.acquire)) ?? [])),
  ];
  const { keyState, ttl } = findMainPath(paths);
  const { confidence, evidence } = paths.find((path) => path.confidence === 'confirmed') ?? paths[0];
  const acquire = isAcquiredElsewhere(keyState) ? null : calls.describeCommand(keyState.acquire);
  const later = [
    ...paths.flatMap(({ uses, baselineTrace: trace }) => uses.map((use) => ({ ...use, trace }))),
    ...findings.flatMap(findReleaseAfterFailure),
    ...sightings.flatMap(findImportedFallback),
  ];
  const expiries = new Set(paths.map((path) => path.keyState.expiry));
  const select = (test: (effect: Effect) => boolean): LockCall[] => {
    const selected = later.filter(({ command, effect }) => !expiries.has(command) && test(effect));
    const distinct = new Set(
      selected.map(({ command, effect }) => calls.describeCommand(command, localSite(command), [effect])),
    );
    return [...distinct].sort((a, b) => a.call.range[0] - b.call.range[0]);
  };
  return {
    confidence,
    evidence,
    acquire,
    lifetime: joinLifetimes(
      paths.map(({ lifetime, keyState }) => ({ lifetime, depth: keyState.acquire.callStack.length })),
    ),
    isKept: paths.some(({ isKept }) => isKept),
    roles: [...new Set(paths.flatMap(({ roles }) => roles))],
    token: describeToken(keyState, findings, bases),
    sightings,
    bases,
    ttl,
    isRenewed: paths.some(({ renewed }) => renewed),
    reads: select(({ kind, range }) => kind === 'read' && !range),
    renewals: select(({ kind }) => kind === 'extend'),
    releases: select(isRelease),
    commands: [...(acquire ? paths.flatMap(listAcquireEffects) : []), ...later],
    elsewhere: fileWithPattern(acquire ? crossFile?.released : crossFile?.taken, keyState.pattern),
  };
}

const isRelease = ({ kind }: Effect): boolean => kind === 'delete' || kind === 'miss';

const listAcquireEffects = ({ keyState, baselineTrace: trace }: LockOnPath): TracedCommand[] =>
  keyState.acquire.effects.flatMap((effect) =>
    effect.keyState === keyState ? { command: keyState.acquire, effect, trace } : [],
  );

/** A release in a `catch` block, or after a refusal, is on no baseline path; only its finding shows it. */
const findReleaseAfterFailure = ({ defect, site, baselineTrace, faultTrace }: Finding): TracedCommand[] =>
  (defect === 'blindDelete' || defect === 'releaseWithoutAcquire'
    ? [baselineTrace, faultTrace ?? baselineTrace]
    : []
  )
    .flatMap(listTracedCommands)
    .filter(({ command, effect }) => localSite(command) === site && isRelease(effect))
    .slice(0, 1);

/** The DEL that another file's helper sends after its script has failed. */
const findImportedFallback = ({ site, faultTrace }: Sighting): TracedCommand[] =>
  (faultTrace?.plan.outage ? listTracedCommands(faultTrace) : [])
    .filter(({ command, effect }) => isRelease(effect) && command.callStack.includes(site))
    .filter(({ command }) => localSite(command) !== command.site)
    .slice(0, 1);

/** The calls that acquire, release or renew a lock, in that order. */
export const listActs = ({ acquire, releases, renewals }: FileLock): LockCall[] => [
  ...(acquire ? [acquire] : []),
  ...releases,
  ...renewals,
];

const isPartOf = (lock: FileLock, node: Node): boolean =>
  listActs(lock).some(({ call }) => contains(call, node) || contains(node, call));
