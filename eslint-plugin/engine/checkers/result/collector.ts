/** Collects the findings of one file, without duplicates. */
import type { Verdict } from '../../classify/evidence.ts';
import type { ClassifiedKey } from '../../classify/index.ts';
import { callStack } from '../../explore/call-stack.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Basis, BasisName } from '../../knowledge/basis.ts';
import type { Defect } from '../../knowledge/defects.ts';
import { ONLY_OF_SECTIONS } from '../../knowledge/lifetimes.ts';
import type { KeyOnPath } from '../../lock/key-on-path.ts';
import type { KeyState } from '../../models/redis/server.ts';
import { contains, type Node, type Program } from '../../syntax.ts';
import type { KeyContext, Report } from '../context.ts';
import { findGuess } from '../guesses/index.ts';
import type { LifeOf } from '../lifetime/index.ts';
import { isTokenAdvice } from '../../lock/token-sources.ts';
import { findUnknownOption } from '../unknown-options.ts';
import type { AnalysisResult, Finding, LockOnPath, Sighting } from './findings.ts';
import { findHandWrittenLocks } from './hand-written.ts';

/** A defect is dropped where the same site has one of these more specific ones. */
const SUBSUMED_BY: Partial<Record<Defect, readonly Defect[]>> = {
  blindDelete: ['compareInClient', 'deleteAfterLost', 'neverSent'],
  blindRenew: ['compareThenRenew'],
  businessValue: ['sharedToken'],
  compareThenRenew: ['checkThenSet'],
  droppedRenewal: ['uncheckedAcquire'],
  failedRelease: ['otherKeyReleased', 'otherValueCompared'],
  failingRelease: ['blindDelete', 'compareInClient', 'deleteAfterLost', 'uncheckedRelease'],
  missingExpiry: ['nonAtomicExpiry'],
  releaseWithoutAcquire: ['compareInClient'],
  returnedWork: ['unawaitedWork'],
  setWithoutNx: ['blindRenew', 'checkThenSet'],
  weakToken: ['lostRelease', 'sharedSlot', 'sharedToken'],
};

const NO_DETAILS = { part: null, range: null, related: null, faultTrace: null };

function toFinding(report: Report, { keyState, baselineTrace }: KeyOnPath, verdict: Verdict): Finding {
  const isCertain = verdict === 'confirmed' && !isTokenAdvice(report.defect, keyState) && !report.isLikely;
  return { ...NO_DETAILS, ...report, confidence: isCertain ? verdict : 'likely', keyState, baselineTrace };
}

/** The defects that a hold or a leadership may have. The reply of a release that it shares with a section still matters. */
function listExcused({ uses, baselineTrace: { context } }: KeyOnPath): Defect[] {
  const isShared = uses.some(({ command }) =>
    command.callStack.some((call) => context.uncheckedInSections?.has(call)),
  );
  return ONLY_OF_SECTIONS.filter((defect) => !isShared || defect !== 'uncheckedRelease');
}

/** Learns of each decision as it is made. `explain-lock` prints them. */
export interface Observer {
  readonly onKeys: (keys: readonly ClassifiedKey[], lifeOf: LifeOf) => void;
  readonly onReport: (keyState: KeyState, report: Report, guess: Basis | null) => void;
  readonly onBasis: (keyState: KeyState, basis: Basis) => void;
}

export class FindingCollector {
  readonly bases: AnalysisResult['bases'][number][] = [];
  readonly sightings: Sighting[] = [];
  readonly overlaps = new Map<KeyState, Trace>();
  private readonly program: Program;
  private readonly skips: KeyContext['skips'];
  private readonly lifeOf: LifeOf;
  private readonly observer: Observer | undefined;
  private readonly reported = new Map<string, Finding>();
  private readonly cleared = new Set<string>();

  constructor(program: Program, skips: KeyContext['skips'], lifeOf: LifeOf, observer?: Observer) {
    this.program = program;
    this.skips = skips;
    this.lifeOf = lifeOf;
    this.observer = observer;
  }

  contextFor(key: ClassifiedKey): KeyContext {
    const restOn: KeyContext['restOn'] = (name, site) => {
      this.addBasis(name, key.keyState, site);
    };
    const { lifetime } = this.lifeOf(key);
    return {
      ...key,
      lifetime,
      skips: lifetime === 'section' ? this.skips : new Set([...this.skips, ...listExcused(key)]),
      report: (report, witness) => {
        const { defect, faultTrace } = report;
        const guess =
          findUnknownOption(report, key) ??
          findGuess(defect, key, { ...(faultTrace && { faulted: faultTrace }), ...witness });
        this.observer?.onReport(key.keyState, report, guess);
        if (guess) restOn(guess.name, guess.site);
        else this.add(toFinding(report, key, key.verdict));
      },
      clear: (report) => this.cleared.add(idOf(report)),
      restOn,
      submitOverlap: (trace) => this.overlaps.set(key.keyState, trace),
      restOnInTable: key.baselineTrace.context.hasThreads ? () => undefined : restOn,
    };
  }

  addBasis(name: BasisName, keyState: KeyState, site: Node = localSite(keyState.acquire)): void {
    this.observer?.onBasis(keyState, { name, site });
    this.bases.push({ name, site, keyState });
  }

  /** Returns the findings in source order. */
  findings(locks: readonly LockOnPath[]): Finding[] {
    const { reported, cleared } = this;
    const isSubsumed = ({ defect, site, confidence }: Finding): boolean =>
      SUBSUMED_BY[defect]?.some((other) => this.has({ defect: other, site }, confidence)) ?? false;
    const handWritten = findHandWrittenLocks(locks, [...reported.values()]).map((lock) =>
      toFinding({ defect: 'handWritten', site: lock.keyState.acquire.site }, lock, lock.confidence),
    );
    return [...reported.values(), ...handWritten]
      .filter(
        (finding) => !isSubsumed(finding) && !this.repeatsCallee(finding) && !cleared.has(idOf(finding)),
      )
      .sort((a, b) => a.site.range[0] - b.site.range[0]);
  }

  /** True at a caller that passes an id to a function which is itself reported for storing that parameter in the same key. */
  private repeatsCallee({ defect, site, confidence, keyState: { acquire, pattern } }: Finding): boolean {
    if (defect !== 'businessValue') return false;
    const calls = [acquire.site, ...callStack(acquire).map((call) => call.site)];
    return calls.slice(0, Math.max(calls.indexOf(site), 0)).some((call) => {
      const inner = call && this.reported.get(idOf({ defect, site: call }));
      return inner?.site === call && inner.keyState.pattern === pattern && this.has(inner, confidence);
    });
  }

  private add(finding: Finding): void {
    this.sightings.push(finding);
    // A defect in another file is reported when that file is analysed.
    if (!this.has(finding, finding.confidence) && contains(this.program, finding.site))
      this.reported.set(idOf(finding), finding);
  }

  /** True if the defect is already reported with at least this confidence. */
  private has(report: Report, confidence: Finding['confidence']): boolean {
    const known = this.reported.get(idOf(report))?.confidence;
    return known === 'confirmed' || known === confidence;
  }
}

const idOf = ({ defect, site, range }: Report): string => `${defect}@${site.range[0]}${range?.join() ?? ''}`;
