/** Verifies a fix by running the fixed program: is the race gone, and is everything else as it was? */
import { checkPaths } from '../check-paths.js';
import { listFaultyCommands } from '../checkers/result/faulty-commands.js';
import type { AnalysisResult, Finding, LockOnPath } from '../checkers/result/findings.js';
import { isTokenAdvice } from '../checkers/spares-successor/token-sources.js';
import { replayTwoRequests } from '../checkers/spares-successor/two-requests/index.js';
import { isAcquiredElsewhere } from '../classify/acquired-elsewhere.js';
import { keyOnPath } from '../classify/key-on-path.js';
import type { Entry } from '../explore/entries.js';
import { replayPlans } from '../explore/index.js';
import { comparesToken, hasEffect } from '../explore/key-context.js';
import { unreachedBy } from '../explore/path.js';
import {
  createContext,
  execute,
  withoutFaults,
  type AnalysisContext,
  type Host,
  type Plan,
  type Trace,
} from '../explore/trace.js';
import { defectsWith, hasTrait, isTokenDefect, type Defect } from '../knowledge/defects.js';
import { patternOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { ancestorsOf, functionName, isFunction, type Node, type Program } from '../syntax.js';
import { followToken, type Arrival, type TokenRoute } from './arrival.js';
import { countHeld, PathComparison, type Difference } from './compare.js';
import { listEditedHandlers } from './handlers.js';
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
} from './obligations.js';
import { listEntries, pinBranches, translatePlan } from './replay.js';

interface FixedProgram {
  /** Its nodes have their offsets from before the fix; new nodes have fractional ones. */
  readonly program: Program;
  /** Accepts nodes of either version, in any file. */
  readonly isChanged: (node: Node) => boolean;
  /** True if the function around the node has an edit. */
  readonly isInEditedFunction: (node: Node) => boolean;
  /** As `isInEditedFunction`, but for the fix of one request it accepts only that request's calls. */
  readonly isBesideEdit: (node: Node) => boolean;
  /** Such a function is compared through its callers. */
  readonly hasNewSignature: (fn: Node) => boolean;
}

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

const MAX_COMPARED_PATHS = 6;

export class FixVerifier {
  private readonly analysis: AnalysisResult;
  private readonly fixed: FixedProgram;
  private readonly context: AnalysisContext;
  private readonly rechecks = new Map<string, AnalysisResult>();
  private entries: readonly Entry[] | undefined;
  private differences: Difference[] | undefined;

  constructor(analysis: AnalysisResult, fixed: FixedProgram, host: Host) {
    this.analysis = analysis;
    this.fixed = fixed;
    this.context = createContext(fixed.program, host);
    const [original] = [...analysis.traces, ...analysis.findings.map(({ baselineTrace }) => baselineTrace)];
    if (original) this.context.files.compareWith(original.context.files);
  }

  /**
   * Holds the lock of a finding to the obligations, after the fix of that finding.
   * @param options.mayRevealToken true if the fix leaves the token as it is, so that a defect of it was there before
   */
  judgeFix(finding: Finding, { mayRevealToken = false } = {}): FixJudgement {
    const after = this.recheck(finding);
    const isOwn: IsOwn = ({ keyState }) => keyState.pattern === finding.keyState.pattern;
    const release = this.judgeRelease(finding);
    return {
      refuted:
        this.findRemainingDefect(finding, mayRevealToken) ??
        (release?.defect ? { ...release, defect: release.defect } : null),
      notShown: release?.site ?? findLostObligation(this.analysis, after, isOwn),
      isReported: after.findings.some((one) => isOwn(one) && one.confidence === 'confirmed'),
      gap: findGap(after, isOwn),
    };
  }

  /** The finding's own defect if the checkers, with their competing request, still find it, or else a new one. */
  private findRemainingDefect(finding: Finding, mayRevealToken: boolean): Finding | null {
    const { findings } = this.recheck(finding);
    const growth = (one: Finding): number =>
      findings.filter(isLike(one)).length - this.analysis.findings.filter(isLike(one)).length;
    // The fixed paths may show more of another lock, which the fix does not touch.
    const added = findings.find(
      (one) =>
        growth(one) > 0 &&
        !(mayRevealToken && isTokenDefect(one.defect)) &&
        (one.keyState.pattern === finding.keyState.pattern ||
          (!hasTrait(one.defect, 'followUp') && this.touchesKey(one))),
    );
    if (!added && !this.analysis.findings.some(isLike(finding))) {
      const after = this.checkAgain([finding.baselineTrace], new Set(defectsWith('followUp')));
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
      locks
        .filter(isOwn)
        .flatMap(({ uses }) => uses)
        .find((use) => hasEffect(use, 'delete'))?.command;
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
    const sound = this.analysis.locks.filter(
      ({ keyState, uses }) =>
        !objected.has(idOfLock(keyState)) &&
        [keyState.acquire, ...uses.map(({ command }) => command)].some(({ callStack }) =>
          callStack.some(this.fixed.isInEditedFunction),
        ),
    );
    if (sound.length === 0) return null;
    const paths = [...new Set(sound.map(({ baselineTrace }) => baselineTrace))];
    const checked = this.checkAgain(paths, new Set(defectsWith('followUp')));
    const after = listObjections(withoutKnownDefects(checked, this.analysis), this.analysis);
    return sound.map(({ keyState }) => after.get(idOfLock(keyState))).find(Boolean) ?? null;
  }

  followToken(route: TokenRoute): Arrival {
    return followToken(route, this.analysis, (trace) => this.replay(trace));
  }

  /** True if an owner that acquires again was served as usual before the fix, and no longer is. */
  refusesOwner({ baselineTrace }: Finding): boolean {
    const before = pinBranches(baselineTrace);
    const after = this.replay(before);
    return !!after && new PathComparison(before, after, null, this.fixed.isChanged).refusesOwner();
  }

  /** The findings that the changed code gets and did not have, apart from the advice that most right locks get. */
  listAddedFindings(): Finding[] {
    const isSkipped = (defect: Defect): boolean =>
      defect === 'handWritten' || hasTrait(defect, 'ofSection') || !!this.context.isUnreported?.(defect);
    const skips = new Set<Defect>(defectsWith('followUp').filter(isSkipped));
    const paths = this.selectPaths(null);
    const added = this.checkAgain(paths, skips).findings.filter(
      (one) =>
        one.confidence === 'confirmed' &&
        !isSkipped(one.defect) &&
        this.touchesKey(one) &&
        !this.analysis.sightings.some(isLike(one)),
    );
    const [first] = paths;
    if (!first || added.length === 0) return [];
    // A few paths by themselves may show a defect that the whole analysis rules out. They show it before the fix too.
    const { sightings } = this.checkPlans(first.context, listPlans(paths), skips);
    return added.filter((one) => !sightings.some(isLike(one)));
  }

  /** True if two requests were run on the fixed lock, so that no caller can make them share a token. */
  separatesTokens(finding: Finding): boolean {
    const bases = this.recheck(finding).bases.filter(
      ({ keyState }) => keyState.pattern === finding.keyState.pattern,
    );
    return bases.length > 0 && bases.every(({ name }) => name === 'twoRequests');
  }

  /** True if the fixed lock still gets a finding for its token. */
  reportsToken(finding: Finding): boolean {
    return this.recheck(finding).findings.some(
      ({ defect, keyState }) => isTokenDefect(defect) && keyState.pattern === finding.keyState.pattern,
    );
  }

  /** How many defects of a token the locks of the changed code have, before and after the fix. */
  countTokenDefects(): { readonly before: number; readonly after: number } {
    const count = (findings: readonly Finding[]): number =>
      findings.filter((one) => isTokenDefect(one.defect) && this.touchesKey(one)).length;
    return { before: count(this.analysis.findings), after: count(this.recheck(null).findings) };
  }

  /** A changed call that releases the lock and also deletes a key that is no lock, if the fixed code would keep that key. */
  findSharedDelete(): Node | null {
    const { findings, locks, traces } = this.analysis;
    const shared: { call: Node; pattern: string }[] = [];
    // A run that starts at the release misses a DEL that the fix puts above it, so any run may show that one.
    const stillDeleted: string[] = [];
    for (const trace of new Set([
      ...[...findings, ...locks].map(({ baselineTrace }) => baselineTrace),
      ...traces,
    ])) {
      const acquired = new Set(trace.server.acquired.map(({ pattern }) => pattern));
      const deletes = trace.commands.flatMap((command) => {
        const call = command.callStack.find(this.fixed.isChanged);
        return call ? listDeletedKeys(command).map((pattern) => ({ call, pattern })) : [];
      });
      const others = deletes.filter(
        ({ call, pattern }) =>
          !acquired.has(pattern) &&
          deletes.some((other) => other.call === call && acquired.has(other.pattern)),
      );
      const after = (others.length > 0 ? this.replay(trace)?.commands : null) ?? [];
      // A call that the fix leaves alone may still get its DEL from the fallback of a changed helper.
      const isEdited = (call: Node): boolean => this.fixed.isBesideEdit(call) || this.fixed.isChanged(call);
      const blind = after.filter((one) => !comparesToken(one) && one.callStack.some(isEdited));
      stillDeleted.push(...blind.flatMap(listDeletedKeys));
      shared.push(...others);
    }
    return shared.find(({ pattern }) => !stillDeleted.includes(pattern))?.call ?? null;
  }

  findDifferences(): Difference[] {
    const { findings, locks, traces } = this.analysis;
    const paths = [
      ...new Set([...[...findings, ...locks].map(({ baselineTrace }) => baselineTrace), ...traces]),
    ];
    return (this.differences ??= paths
      .filter(
        (trace) =>
          trace.stopped === null &&
          this.isTouched(trace) &&
          !this.entersChangedHelper(trace) &&
          !this.assumesLostLease(trace),
      )
      .slice(0, MAX_COMPARED_PATHS)
      .map(pinBranches)
      .flatMap((before) => {
        const after = this.replay(before);
        if (!after) return [];
        const { isBesideEdit, isChanged } = this.fixed;
        const handlers = listEditedHandlers(before, isBesideEdit, isChanged).slice(0, MAX_COMPARED_PATHS);
        return (handlers.length > 0 ? handlers : [null]).flatMap(
          (handler) => new PathComparison(before, after, handler, isChanged).findDifference() ?? [],
        );
      }));
  }

  /** The fixed program, when the lease expires and another request acquires the lock: B runs it too if it can, and is modelled otherwise. */
  replayRace(finding: Finding): { readonly trace: Trace; readonly keyState: KeyState } | null {
    const { locks, traces } = this.recheck(finding);
    // Another request for the same key may keep its defect.
    const rank = ({ baselineTrace }: LockOnPath): number => (this.isTouched(baselineTrace) ? 0 : 1);
    for (const { keyState, uses, baselineTrace } of locks.toSorted((a, b) => rank(a) - rank(b))) {
      const late = uses.find((use) => hasEffect(use, 'delete', 'extend'));
      if (!late || keyState.pattern !== finding.keyState.pattern) continue;
      const key = keyOnPath(baselineTrace, keyState, traces);
      const isRunnable = keyState.acquire.library === null && !isAcquiredElsewhere(keyState);
      const trace =
        (isRunnable ? replayTwoRequests(key) : null) ??
        key.replay({ interleaving: { at: late.command.number, when: 'expiredAndTaken' } });
      return { trace, keyState };
    }
    return null;
  }

  /** The same path in the fixed program; null if its entry is gone. */
  replay({ plan }: Trace): Trace | null {
    const translated = this.translate(plan);
    return translated && execute(this.context, translated);
  }

  /** The entries are listed on first use, because most callers of an edited helper need no run. */
  private translate(plan: Plan): Plan | null {
    this.entries ??= listEntries(this.context, this.listTouchedEntries());
    return translatePlan(plan, this.entries, this.fixed.program);
  }

  private listTouchedEntries(): Set<Node> {
    const steps = [...this.analysis.locks, ...this.analysis.findings]
      .filter(({ baselineTrace }) => this.isTouched(baselineTrace))
      .flatMap(({ baselineTrace }) => baselineTrace.plan.steps);
    return new Set(steps.flatMap((step) => ('entry' in step ? step.entry.node : [])));
  }

  private isTouched({ commands }: Trace): boolean {
    return commands.some(({ callStack }) => callStack.some(this.fixed.isBesideEdit));
  }

  /** True if a function with an edit sends a command on the finding's key, or leads to one. */
  private touchesKey({ baselineTrace, keyState }: Finding): boolean {
    return baselineTrace.commands.some(
      ({ callStack, effects }) =>
        effects.some((effect) => effect.keyState?.pattern === keyState.pattern) &&
        callStack.some(this.fixed.isBesideEdit),
    );
  }

  /** True if the path releases or renews a key that it does not hold, or guesses that its own check fails. The fix is meant to differ there. */
  private assumesLostLease({ commands }: Trace): boolean {
    const { isChanged, isBesideEdit } = this.fixed;
    const near = commands.filter(({ callStack }) => callStack.some(isBesideEdit));
    const effects = near.flatMap((command) => command.effects);
    const hasOwn = (...kinds: string[]): boolean =>
      effects.some(({ kind, keyState }) => keyState && kinds.includes(kind));
    if (hasOwn('delete', 'extend')) return false;
    return (
      !hasOwn('acquire', 'write', 'increment') ||
      near.some(({ site, effects: [first] }) => isChanged(site) && first?.kind === 'read' && first.keyState)
    );
  }

  private entersChangedHelper({ plan, commands }: Trace): boolean {
    const { hasNewSignature } = this.fixed;
    const helpers = commands.flatMap(({ callStack }) => callStack.flatMap(ancestorsOf)).filter(isFunction);
    return plan.steps.some((step) =>
      'entry' in step
        ? hasNewSignature(step.entry.node)
        : helpers.some((fn) => hasNewSignature(fn) && functionName(fn) === step.returned),
    );
  }

  /** Checks the fixed program on the paths through the changed code, and on those of the finding's lock. */
  private recheck(finding: Finding | null): AnalysisResult {
    const pattern = finding?.keyState.pattern ?? null;
    const skips = new Set<Defect>(defectsWith('followUp').filter((other) => other !== finding?.defect));
    const id = [pattern, ...skips].join();
    let result = this.rechecks.get(id);
    if (!result) {
      const checked = this.checkAgain(this.selectPaths(pattern), skips);
      result = { ...checked, findings: checked.findings.filter((one) => !skips.has(one.defect)) };
      this.rechecks.set(id, result);
    }
    return result;
  }

  private checkAgain(paths: readonly Trace[], skips: ReadonlySet<Defect>): AnalysisResult {
    const plans = listPlans(paths).flatMap((plan) => this.translate(plan) ?? []);
    return this.checkPlans(this.context, plans, skips);
  }

  private checkPlans(
    context: AnalysisContext,
    plans: readonly Plan[],
    skips: ReadonlySet<Defect>,
  ): AnalysisResult {
    const known = new Set(this.analysis.locks.map(({ keyState }) => keyState.pattern));
    return checkPaths(context, replayPlans(context, plans), { known, skips });
  }

  /** The paths with a finding on the lock or on changed code, and the shortest others that reach each of its remaining commands. */
  private selectPaths(pattern: string | null): Trace[] {
    const { locks, findings, traces } = this.analysis;
    const isRelevant = ({ keyState, baselineTrace }: LockOnPath | Finding): boolean =>
      keyState.pattern === pattern || this.isTouched(baselineTrace);
    const paths = new Set(findings.filter(isRelevant).map(({ baselineTrace }) => baselineTrace));
    const others = findings.filter(isRelevant).map(({ faultTrace }) => faultTrace?.plan.meanwhile?.from);
    for (const trace of traces) if (others.includes(trace.plan)) paths.add(trace);
    for (const { keyState, faultTrace } of findings)
      if (
        faultTrace &&
        keyState.pattern === pattern &&
        !faultTrace.plan.interleaving &&
        !faultTrace.plan.overlap &&
        !faultTrace.plan.follows &&
        faultTrace.plan.failingCall === undefined
      )
        paths.add(faultTrace);
    for (const { baselineTrace, keyState, uses } of locks
      .filter(isRelevant)
      .sort((a, b) => a.baselineTrace.run.steps - b.baselineTrace.run.steps)) {
      const writes = uses.flatMap((use) => (hasEffect(use, 'read') ? [] : use.command));
      const calls = [...(isAcquiredElsewhere(keyState) ? [] : [keyState.acquire]), ...writes].flatMap(
        ({ callStack }) => callStack,
      );
      // A release on its own does not show whether it gets the stored token.
      const covered = [...paths]
        .filter(({ plan }) => !plan.preheld || baselineTrace.plan.preheld)
        .map((trace) => ({ trace }));
      if (unreachedBy(covered, calls).length > 0) paths.add(baselineTrace);
    }
    return [...paths];
  }
}

/** A lock that another file acquires is searched for anew. */
const listPlans = (paths: readonly Trace[]): Plan[] =>
  paths.map(({ plan }) => (plan.preheld ? withoutFaults(plan) : plan));

const listDeletedKeys = ({ effects }: Command): string[] =>
  effects.flatMap(({ kind, key }) => (kind === 'delete' || kind === 'miss' ? patternOf(key) : []));
