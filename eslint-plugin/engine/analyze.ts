/** The pipeline: prescan, explore paths, classify the keys on them, check each lock under injected faults. */
import { checkPaths } from './check-paths.ts';
import type { Observer } from './checkers/result/collector.ts';
import type { AnalysisResult } from './checkers/result/findings.ts';
import { createContext } from './explore/execute.ts';
import { findGaps } from './explore/gaps.ts';
import { explore } from './explore/index.ts';
import { isLockFree } from './explore/prescan/lock-free-files.ts';
import type { AnalysisContext, Host } from './explore/trace.ts';
import { defectsWith, type Defect } from './knowledge/defects.ts';
import { NO_NAMES } from './models/index.ts';
import type { Program } from './syntax.ts';

const EMPTY_RESULT: AnalysisResult = {
  findings: [],
  sightings: [],
  locks: [],
  bases: [],
  undecided: [],
  undecidedCalls: [],
  rejected: [],
  gaps: [],
  summary: { acquiredOnly: [], deletedOnly: [] },
  traces: [],
};

const STANDALONE_HOST: Host = { path: '', resolve: () => null, names: NO_NAMES };

/**
 * Finds the locks of a program and their defects.
 *
 * @param host the surrounding project; without one, every import is unknown
 * @param earlier a result for the same tree and imports, whose runs need not be repeated
 */
export function analyze(
  program: Program,
  host = STANDALONE_HOST,
  earlier?: AnalysisResult,
  observer?: Observer,
): AnalysisResult {
  if (isLockFree(program, host)) return EMPTY_RESULT;
  const context = createContext(program, host, earlier?.traces[0]?.context);
  const paths = explore(context);
  const skips = new Set<Defect>(defectsWith('followUp').filter((defect) => host.isUnreported?.(defect)));
  const result = checkPaths(context, paths, { known: new Set(), skips }, observer);
  const gaps = findGaps(context);
  forgetReplays(context, result);
  return { ...result, gaps };
}

/** Most runs are replays that found nothing. They would live for as long as the host keeps the result. */
function forgetReplays(
  { runs }: AnalysisContext,
  { traces, locks, undecided, findings }: AnalysisResult,
): void {
  const kept = new Set([
    ...traces,
    ...[...locks, ...undecided, ...findings].map(({ baselineTrace }) => baselineTrace),
    ...findings.map(({ faultTrace }) => faultTrace),
  ]);
  for (const [start, earlier] of runs)
    runs.set(
      start,
      earlier.filter((trace) => kept.has(trace)),
    );
}
