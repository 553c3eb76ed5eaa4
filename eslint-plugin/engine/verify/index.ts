/** Answers the planner's questions about a fix from the runs of the fixed program: is the race gone, and is all else as it was? */
import { listFaultyCommands } from '../checkers/result/faulty-commands.ts';
import type { Finding, LockOnPath } from '../checkers/result/findings.ts';
import { isTokenAdvice } from '../lock/token-sources.ts';
import { replayTwoRequests } from '../checkers/spares-successor/two-requests/index.ts';
import type { Trace } from '../explore/trace.ts';
import { defectsWith, hasTrait, isTokenDefect, type Defect } from '../knowledge/defects.ts';
import { commandsOn, replayExpiry } from '../lock/key-on-path.ts';
import { commandsWith, hasEffect } from '../lock/uses.ts';
import { isAcquiredElsewhere, type Command, type KeyState } from '../models/redis/server.ts';
import { contains, type Node } from '../syntax.ts';
import { followToken, sharesToken, type Arrival, type TokenRoute } from './arrival.ts';
import { countHeld, type Difference } from './compare.ts';
import { findDifferences, findSharedDelete } from './differences.ts';
import { FixedRuns } from './fixed-runs.ts';
import {
  findGap,
  findLostObligation,
  findRemainingSighting,
  idOfLock,
  isLike,
  listObjections,
  withoutKnownDefects,
  type IsOwn,
  type Objection,
} from './obligations.ts';
import { findNewOutput, followPrecaution, type Output } from './output.ts';

export type { EffectChange, Situation } from './compare.ts';

/** What the runs of a fixed program say about the fixed lock. */
export interface FixJudgement {
  /** A defect that the fix was meant to remove, or has added. */
  readonly refuted: Pick<Finding, 'defect' | 'site'> | null;
  /** The place of an obligation that the lock showed before, and that no run shows now. */
  readonly notShown: Node | null;
  /** True if the lock keeps a finding. */
  readonly isReported: boolean;
  /** The first place at which its runs could not be followed. */
  readonly gap: Node | null;
}

interface JudgeOptions {
  /** True if the fix leaves the token as it is, so that a defect of it was there before. */
  readonly mayRevealToken?: boolean;
  /** True for a finding of the fixed program that its rule would not report. */
  readonly isExcused?: (finding: Finding) => boolean;
}

/** A helper's finding stands once, under the helper's own key. The path of a caller alone shows it under the caller's. */
const isAtSameSite =
  ({ defect, site }: Finding) =>
  (other: Finding): boolean =>
    other.defect === defect && other.site.range[0] === site.range[0];

export class FixVerifier extends FixedRuns {
  private differences: Difference[] | undefined;

  /** Holds the lock of a finding to the obligations, after the fix of that finding. */
  judgeFix(finding: Finding, options: JudgeOptions = {}): FixJudgement {
    const after = this.recheck(finding);
    const isOwn: IsOwn = ({ keyState }) => keyState.pattern === finding.keyState.pattern;
    const release = this.judgeRelease(finding);
    const leak = release?.defect ? { ...release, defect: release.defect } : null;
    return {
      refuted: this.findRemainingDefect(finding, options) ?? leak,
      notShown: release?.site ?? findLostObligation(this.analysis, after, isOwn),
      isReported: after.findings.some((one) => isOwn(one) && one.confidence === 'confirmed'),
      gap: findGap(after, isOwn),
    };
  }

  /** The finding's own defect if the checkers, with their competing request, still find it, or else a new one. */
  private findRemainingDefect(
    finding: Finding,
    { mayRevealToken = false, isExcused }: JudgeOptions,
  ): Finding | null {
    const findings = this.recheck(finding).findings.filter((one) => !isExcused?.(one));
    const growth = (one: Finding): number =>
      findings.filter(isLike(one)).length - this.analysis.findings.filter(isLike(one)).length;
    const isKnown = (one: Finding): boolean =>
      one.defect !== finding.defect && this.analysis.findings.some(isAtSameSite(one));
    // The fixed paths may show more of another lock, which the fix does not touch.
    const added = findings.find(
      (one) =>
        growth(one) > 0 &&
        !isKnown(one) &&
        !(mayRevealToken && isTokenDefect(one.defect)) &&
        (one.keyState.pattern === finding.keyState.pattern ||
          (!hasTrait(one.defect, 'followUp') && this.touchesKey(one))),
    );
    if (!added && !this.analysis.findings.some(isLike(finding))) {
      const after = this.checkAgain([finding.baselineTrace]);
      return findRemainingSighting(finding, this.analysis, after, { mayRevealToken });
    }
    const isLeft =
      growth(finding) >= 0 ||
      findings.filter(isLike(finding)).some(({ site }) => site.range[0] === finding.site.range[0]);
    return added ?? (isLeft ? finding : null);
  }

  /** Null if the fixed lock is released as before. Only a run that ends with the key held refutes that; any other just fails to show it. */
  private judgeRelease(finding: Finding): Objection | null {
    const { baselineTrace, keyState, site } = finding;
    const after = this.replay(baselineTrace);
    // A condition on the token has a new name, so another path may lead to the release now.
    const isReleased = this.recheck(finding).locks.some(
      (lock) =>
        lock.keyState.pattern === keyState.pattern && lock.uses.some((use) => hasEffect(use, 'delete')),
    );
    if (!after) return { defect: null, site };
    if (isReleased || countHeld(after) <= countHeld(baselineTrace) || this.entersChangedHelper(baselineTrace))
      return null;
    return { defect: after.stopped ? null : 'leavesLocked', site };
  }

  /** Judges the request whose calls `isBesideEdit` names. Its helpers may go on serving other requests blindly. */
  judgeMove(): FixJudgement {
    const isMoved = ({ callStack }: Command): boolean => callStack.some(this.fixed.isBesideEdit);
    const isOwn: IsOwn = ({ keyState }) => isMoved(keyState.acquire);
    const findRelease = (locks: readonly LockOnPath[]): Command | undefined =>
      locks.filter(isOwn).flatMap(({ uses }) => commandsWith(uses, 'delete'))[0];
    const after = this.recheck(null);
    const sightings = after.sightings.filter(
      (one) => isOwn(one) && !hasTrait(one.defect, 'followUp') && !isTokenAdvice(one.defect, one.keyState),
    );
    const remaining = sightings.find(
      (one) =>
        listFaultyCommands(one).some(isMoved) ||
        !this.analysis.sightings.some((old) => isOwn(old) && old.defect === one.defect),
    );
    const lost = findRelease(after.locks) ? undefined : findRelease(this.analysis.locks);
    const endsHeld = after.traces.some(
      ({ stopped, server }) => !stopped && server.keyStates.some((keyState) => isOwn({ keyState })),
    );
    const unseen = lost?.site ?? (after.locks.some(isOwn) ? null : this.fixed.program);
    return {
      refuted: remaining ?? (lost && endsHeld ? { defect: 'leavesLocked', site: lost.site } : null),
      notShown: unseen ?? findLostObligation(this.analysis, after, isOwn),
      isReported: sightings.length > 0,
      gap: findGap(after, isOwn),
    };
  }

  /** The defect or gap that the fix gives a lock which had neither, and whose commands go through an edited function. */
  findWorsenedLock(): Objection | null {
    const objected = listObjections(this.analysis, this.analysis);
    const isEdited = ({ callStack }: Command): boolean => callStack.some(this.fixed.isInEditedFunction);
    const sound = this.analysis.locks.filter(
      (lock) => !objected.has(idOfLock(lock.keyState)) && commandsOn(lock).some(isEdited),
    );
    if (sound.length === 0) return null;
    const paths = [...new Set(sound.map(({ baselineTrace }) => baselineTrace))];
    const checked = this.checkAgain(paths);
    const after = listObjections(withoutKnownDefects(checked, this.analysis), this.analysis);
    return sound.map(({ keyState }) => after.get(idOfLock(keyState))).find(Boolean) ?? null;
  }

  findDifferences(): Difference[] {
    return (this.differences ??= findDifferences(this));
  }

  findSharedDelete(): Node | null {
    return findSharedDelete(this);
  }

  followToken(route: TokenRoute): Arrival {
    return followToken(route, this);
  }

  sharesToken(acquire: Node): boolean {
    return sharesToken(acquire, this);
  }

  findNewOutput(): Node | null {
    return findNewOutput(this);
  }

  followPrecaution(call: Node): Output {
    return followPrecaution(call, this);
  }

  /** The findings that the changed code gets and did not have, apart from the advice that most right locks get. */
  listAddedFindings(): Finding[] {
    const isSkipped = (defect: Defect): boolean =>
      defect === 'handWritten' || hasTrait(defect, 'ofSection') || !!this.context.isUnreported?.(defect);
    const skips = new Set<Defect>(defectsWith('followUp').filter(isSkipped));
    const paths = this.selectPaths(null);
    const after = this.checkAgain(paths, skips);
    const inHelpers = after.sightings.filter(({ site }) => !contains(this.fixed.program, site));
    const added = [...after.findings, ...inHelpers].filter(
      (one) =>
        one.confidence === 'confirmed' &&
        !isSkipped(one.defect) &&
        this.touchesKey(one) &&
        !this.analysis.sightings.some(isLike(one)),
    );
    const [first] = paths;
    if (!first || added.length === 0) return [];
    // A few paths by themselves may show a defect that the whole analysis rules out. They show it before the fix too.
    const { sightings } = this.checkAgain(paths, skips, first.context);
    return added.filter((one) => !sightings.some(isLike(one)));
  }

  /** True if the fixed lock still gets a finding for its token. */
  reportsToken(finding: Finding): boolean {
    return this.recheck(finding).findings.some(
      ({ defect, keyState }) => isTokenDefect(defect) && keyState.pattern === finding.keyState.pattern,
    );
  }

  /** How many defects of a token the locks of the changed code have, before and after the fix. */
  countTokenDefects(): { readonly before: number; readonly after: number } {
    const after = this.recheck(null).findings.filter(
      (one) => isTokenDefect(one.defect) && this.touchesKey(one),
    );
    const before = this.analysis.findings.filter(
      (one) => isTokenDefect(one.defect) && (this.touchesKey(one) || after.some(isAtSameSite(one))),
    );
    return { before: before.length, after: after.length };
  }

  /** The fixed program, when the lease expires and another request acquires the lock: B runs it too if it can, and is modelled otherwise. */
  replayRace(finding: Finding): { readonly trace: Trace; readonly keyState: KeyState } | null {
    const { locks } = this.recheck(finding);
    // Another request for the same key may keep its defect.
    const rank = ({ baselineTrace }: LockOnPath): number => (this.isTouched(baselineTrace) ? 0 : 1);
    for (const lock of locks.toSorted((a, b) => rank(a) - rank(b))) {
      const { keyState, uses } = lock;
      const [late] = commandsWith(uses, 'delete', 'extend');
      if (!late || keyState.pattern !== finding.keyState.pattern) continue;
      const isRunnable = keyState.acquire.library === null && !isAcquiredElsewhere(keyState);
      const trace = (isRunnable ? replayTwoRequests(lock) : null) ?? replayExpiry(lock, late.number);
      return { trace, keyState };
    }
    return null;
  }
}
