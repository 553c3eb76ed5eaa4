/** The locks and the defects that have been found in one file so far. */
import { usesOf, type KeyContext, type Report } from '../explore/key-context.js';
import { execute, type AnalysisContext, type Trace } from '../explore/trace.js';
import type { Defect } from '../knowledge/defects.js';
import type { KeyState } from '../models/redis/server.js';
import { isWithin, type Node } from '../syntax.js';
import type { AnalysisResult, Finding, LockOnPath } from './findings.js';
import { findHandWrittenLocks } from './hand-written.js';
import { describeLock, summarizeFile } from './summary.js';

/** One report for one mistake: where a place has one of the others too, that one says more. */
const SUBSUMED_BY: Partial<Record<Defect, readonly Defect[]>> = {
  blindDelete: ['compareInClient', 'deleteAfterLost', 'neverSent'],
  blindRenew: ['compareThenRenew'],
  compareThenRenew: ['checkThenSet'],
  missingExpiry: ['nonAtomicExpiry'],
  releaseWithoutAcquire: ['compareInClient'],
  setWithoutNx: ['blindRenew', 'checkThenSet'],
};

const NO_DETAILS = { part: null, range: null, related: null, compared: null, faultTrace: null };

export class FindingCollector {
  readonly locks: LockOnPath[] = [];
  readonly context: AnalysisContext;
  readonly traces: readonly Trace[];
  private readonly skips: KeyContext['skips'];
  private readonly findings = new Map<string, Finding>();
  private readonly cleared = new Set<string>();

  /** @param traces the ways through each entry of the file */
  constructor(context: AnalysisContext, traces: readonly Trace[], skips: KeyContext['skips']) {
    this.skips = skips;
    this.context = context;
    this.traces = traces;
  }

  /** One key on one way, with the means to run that way again and to report on it. */
  contextFor(baselineTrace: Trace, keyState: KeyState): KeyContext {
    const { context, traces, skips } = this;
    return {
      traces,
      skips,
      baselineTrace,
      keyState,
      uses: usesOf(baselineTrace, keyState),
      replay: (change) => execute(context, { ...baselineTrace.plan, ...change }),
      report: (reported) => {
        const id = idOf(reported);
        // What goes wrong in another file is told there.
        if (!this.findings.has(id) && isWithin(context.program, reported.site))
          this.findings.set(id, { ...NO_DETAILS, ...reported, keyState, baselineTrace });
      },
      clear: (reported) => this.cleared.add(idOf(reported)),
    };
  }

  addLock({ baselineTrace, keyState, uses }: KeyContext): void {
    this.locks.push(describeLock(baselineTrace, keyState, uses));
  }

  /** The patterns of the keys that are locks. */
  patterns(): ReadonlySet<string> {
    return new Set(this.locks.map(({ keyState }) => keyState.pattern));
  }

  result(): AnalysisResult {
    const { findings, cleared, locks, traces } = this;
    const isSaidBetter = ({ defect, site }: Finding): boolean =>
      SUBSUMED_BY[defect]?.some((other) => findings.has(idOf({ defect: other, site }))) ?? false;
    const renewed = new Set<Node>(
      locks.flatMap((lock) => (lock.renewed ? [lock.keyState.acquire.site] : [])),
    );
    return {
      findings: [...findings.values(), ...findHandWrittenLocks(locks, findings.values())]
        .filter((finding) => !isSaidBetter(finding) && !cleared.has(idOf(finding)))
        .sort((a, b) => a.site.range[0] - b.site.range[0]),
      locks: locks.map((lock) => ({ ...lock, renewed: renewed.has(lock.keyState.acquire.site) })),
      summary: summarizeFile(traces, locks),
      traces,
    };
  }
}

const idOf = ({ defect, site, range }: Report): string => `${defect}@${site.range[0]}${range?.join() ?? ''}`;
