/** Selects the paths that a fix concerns, and runs and checks them in the fixed program. */
import { checkPaths } from '../check-paths.ts';
import type { AnalysisResult, Finding, LockOnPath } from '../checkers/result/findings.ts';
import type { Entry } from '../explore/entries.ts';
import { createContext, execute } from '../explore/execute.ts';
import { replayPlans } from '../explore/index.ts';
import { listUnreached } from '../explore/path.ts';
import { withoutFaults, type Plan } from '../explore/plan.ts';
import type { AnalysisContext, Host, Trace } from '../explore/trace.ts';
import { getOrInsert } from '../groups.ts';
import { defectsWith, type Defect } from '../knowledge/defects.ts';
import { hasEffect } from '../lock/uses.ts';
import { isAcquiredElsewhere } from '../models/redis/server.ts';
import { ancestorsOf, functionName, isFunction, type Node, type Program } from '../syntax.ts';
import { listEntries, translatePlan } from './replay.ts';

export interface FixedProgram {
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

const FOLLOW_UPS: ReadonlySet<Defect> = new Set(defectsWith('followUp'));

const hasLaterRequest = ({ plan }: Trace): boolean => !!plan.preheld || plan.steps.length > 1;

export class FixedRuns {
  readonly analysis: AnalysisResult;
  readonly fixed: FixedProgram;
  readonly context: AnalysisContext;
  private readonly rechecks = new Map<string, AnalysisResult>();
  private entries: readonly Entry[] | undefined;

  constructor(analysis: AnalysisResult, fixed: FixedProgram, host: Host) {
    this.analysis = analysis;
    this.fixed = fixed;
    this.context = createContext(fixed.program, host);
    const [original] = [...analysis.traces, ...analysis.findings.map(({ baselineTrace }) => baselineTrace)];
    if (original) this.context.files.compareWith(original.context.files);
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

  isTouched({ commands }: Trace): boolean {
    return commands.some(({ callStack }) => callStack.some(this.fixed.isBesideEdit));
  }

  /** True if a function with an edit sends a command on the finding's key, or leads to one. */
  touchesKey({ baselineTrace, keyState }: Finding): boolean {
    return baselineTrace.commands.some(
      ({ callStack, effects }) =>
        effects.some((effect) => effect.keyState?.pattern === keyState.pattern) &&
        callStack.some(this.fixed.isBesideEdit),
    );
  }

  entersChangedHelper({ plan, commands }: Trace): boolean {
    const { hasNewSignature } = this.fixed;
    const helpers = commands.flatMap(({ callStack }) => callStack.flatMap(ancestorsOf)).filter(isFunction);
    return plan.steps.some((step) =>
      'entry' in step
        ? hasNewSignature(step.entry.node)
        : helpers.some((fn) => hasNewSignature(fn) && functionName(fn) === step.returned),
    );
  }

  /** Checks the fixed program on the paths through the changed code, and on those of the finding's lock. */
  recheck(finding: Finding | null): AnalysisResult {
    const pattern = finding?.keyState.pattern ?? null;
    const skips = new Set<Defect>(defectsWith('followUp').filter((other) => other !== finding?.defect));
    const id = [pattern, ...skips].join();
    return getOrInsert(this.rechecks, id, () => {
      const checked = this.checkAgain(this.selectPaths(pattern), skips);
      return { ...checked, findings: checked.findings.filter((one) => !skips.has(one.defect)) };
    });
  }

  /** @param context that of the original program checks the paths as they were before the fix */
  checkAgain(paths: readonly Trace[], skips = FOLLOW_UPS, context = this.context): AnalysisResult {
    // A lock that another file acquires is searched for anew.
    const plans = paths
      .map(({ plan }) => (plan.preheld ? withoutFaults(plan) : plan))
      .flatMap((plan) => (context === this.context ? (this.translate(plan) ?? []) : plan));
    const known = new Set(this.analysis.locks.map(({ keyState }) => keyState.pattern));
    return checkPaths(context, replayPlans(context, plans), { known, skips });
  }

  /** The paths with a finding on the lock or on changed code, and the shortest others that reach each of its remaining commands. */
  selectPaths(pattern: string | null): Trace[] {
    const { locks, findings, traces } = this.analysis;
    const isRelevant = ({ keyState, baselineTrace }: LockOnPath | Finding): boolean =>
      keyState.pattern === pattern || this.isTouched(baselineTrace);
    const paths = new Set(findings.filter(isRelevant).map(({ baselineTrace }) => baselineTrace));
    const others = findings.filter(isRelevant).map(({ faultTrace }) => faultTrace?.plan.meanwhile?.from);
    for (const trace of traces) if (others.includes(trace.plan)) paths.add(trace);
    const isPlainPath = ({ plan }: Trace): boolean =>
      !plan.interleaving && !plan.overlap && !plan.follows && plan.failingCall === undefined;
    for (const { keyState, faultTrace } of findings)
      if (faultTrace && keyState.pattern === pattern && isPlainPath(faultTrace)) paths.add(faultTrace);
    for (const { baselineTrace, keyState, lifetime, uses } of locks
      .filter(isRelevant)
      .sort((a, b) => a.baselineTrace.run.steps - b.baselineTrace.run.steps)) {
      const writes = uses.flatMap((use) => (hasEffect(use, 'read') ? [] : use.command));
      const calls = [...(isAcquiredElsewhere(keyState) ? [] : [keyState.acquire]), ...writes].flatMap(
        ({ callStack }) => callStack,
      );
      // A release on its own does not show whether it gets the stored token.
      const covered = [...paths].filter(({ plan }) => !plan.preheld || baselineTrace.plan.preheld);
      // Nor does a rollback show that a later request ends a hold.
      const needsLater = lifetime === 'hold' && hasLaterRequest(baselineTrace);
      const unreached = listUnreached(needsLater ? covered.filter(hasLaterRequest) : covered, calls);
      // A leader that now steps down takes another way through its ticks, so no old path stands for the others.
      if (unreached.length > 0 || lifetime === 'leadership') paths.add(baselineTrace);
    }
    return [...paths];
  }
}
