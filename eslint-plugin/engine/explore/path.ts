/** A path through an entry, the calls that it reaches, and the budget for exploring from it. */
import { canonicalName } from '../knowledge/command-aliases.ts';
import { hasLockWord } from '../knowledge/vocabulary.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { nodesWithin, type Node } from '../syntax.ts';
import { creationKind } from './commands.ts';
import type { Entry } from './entries.ts';
import { scanOf } from './prescan/scanned-files.ts';
import { localSite } from './sites.ts';
import type { AnalysisContext, Trace } from './trace.ts';

export interface Path {
  readonly entry: Entry;
  readonly trace: Trace;
}

export const lastSegment = (name: string): string => name.split('.').at(-1) ?? '';

/** True if the entry only forwards the command that it is named after. Such adapters are analysed through their callers. */
export function forwardsCommand(path: Path, acquireCalls: readonly Node[]): boolean {
  const { name, parameters } = path.entry;
  const command = canonicalName(lastSegment(name));
  const isPassed = ({ name: sent, effects }: Command): boolean =>
    effects.length === 0 ||
    (sent === command && effects.every(({ key }) => key.kind === 'unknown' && parameters.includes(key.name)));
  return (
    path.trace.commands.every(isPassed) && unreachedBy([path], acquireCalls).length < acquireCalls.length
  );
}

/** The calls that a run made. `client.call(...words)` counts, although only its callers can name the command. */
export const reachedBy = ({ commands, events }: Trace): Node[] => [
  ...commands.flatMap(({ callStack }) => callStack),
  ...events.filter(({ kind }) => kind === 'call').map(({ site }) => site),
];

export function unreachedBy(paths: readonly Pick<Path, 'trace'>[], calls: readonly Node[]): Node[] {
  const reached = new Set(paths.flatMap(({ trace }) => reachedBy(trace)));
  return calls.filter((call) => !reached.has(call));
}

const STEPS_PER_ENTRY = 12_000;
const STEPS_FOR_OTHER_ENTRIES = 4_000;

/**
 * Runs optional exploration of an entry. An entry that visibly acquires a lock has its own budget for each phase; all other entries
 * of the file, which mostly fill caches, share one.
 */
export function withEntryBudget<Result>(
  { entry, trace }: Path,
  phase: 'flips' | 'goals' | 'exits',
  work: () => Result,
): Result | undefined {
  const { budget } = trace.context;
  const acquires =
    nodesWithin(entry.node, scanOf(trace.context).lockCalls).length > 0 ||
    trace.server.acquired.some(isLockCandidate);
  return acquires
    ? budget.spend(`${phase} ${entry.node.range.join()}`, STEPS_PER_ENTRY, work)
    : budget.spend(phase, STEPS_FOR_OTHER_ENTRIES, work);
}

/** True if a key was written conditionally, or is named as a lock. */
export const isLockCandidate = (keyState: KeyState): boolean =>
  creationKind(keyState) === 'acquire' || hasLockWord(keyState.pattern);

const STEPS_PER_LOCK = 60_000;

/** Runs `work` at the expense of one lock. If that lock's budget is spent, records a gap instead. */
export function withLockBudget<Result>(
  { budget }: AnalysisContext,
  keyState: KeyState,
  work: () => Result,
): Result | undefined {
  const account = `${localSite(keyState.acquire).range[0]} ${keyState.pattern}`;
  const done = budget.spend(account, STEPS_PER_LOCK, () => ({ result: work() }));
  if (!done) budget.exhausted.push(keyState);
  return done?.result;
}

export function listUnreached(traces: readonly Trace[], calls: readonly Node[]): Node[] {
  const paths = traces.map((trace) => ({ trace }));
  return unreachedBy(paths, calls);
}
