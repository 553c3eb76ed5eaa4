/**
 * Checks the lease before the first write of each unit of work, in the section or in a function that the lease can be passed to.
 * `units.ts` says which write is the first, and `error-path.ts` where a check may throw. Every other write keeps its finding.
 */
import { ancestorsOf } from 'lockproof-engine/syntax';
import { listLateWrites, listUnreportedWork, type WorkSection } from '../../../locks/work/index.ts';
import type { LateWrite, Outline, WorkCall } from '../../../locks/work/outline.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { fileOf, spanOf } from '../../../semantic/sources.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { Obstacle, type Caveat, type DraftEdit } from '../../draft/index.ts';
import type { Names } from '../text/names.ts';
import { matchCheckBefore, waitsBetween, writeCheck, type CheckSite } from './check-site.ts';
import { ErrorPath } from './error-path.ts';
import {
  matchLeaseParameter,
  writeLeaseArgument,
  writeLeaseParameter,
  type LeaseName,
  type LeaseParameter,
} from './lease-parameter.ts';
import { WriteOrder } from './units.ts';

/** The edits of one function. */
interface FunctionChecks {
  readonly fn: FunctionNode;
  readonly sites: CheckSite[];
  readonly handovers: Handover[];
}

interface Handover {
  readonly call: CallExpression;
  readonly parameter: LeaseParameter;
  /** True if the call has the lease among its arguments already. */
  readonly isPassed: boolean;
  readonly callee: FunctionChecks;
}

export interface Checks {
  readonly root: FunctionChecks;
  readonly checkedWrites: readonly Node[];
  /** Why each of the other writes gets no check. */
  readonly unchecked: readonly Obstacle[];
  readonly caveats: readonly Caveat[];
}

export const hasEdits = ({ sites, handovers }: FunctionChecks): boolean =>
  sites.length + handovers.length > 0;

interface CheckOptions {
  readonly editsOtherFiles: boolean;
  /** True if the lock itself throws after work that has lost its lease, as `withLock` does. */
  readonly reportsLoss?: boolean;
}

/** One function of the work, as one of its calls runs it. */
interface Frame {
  readonly outline: Outline;
  readonly order: WriteOrder;
  readonly errors: ErrorPath;
}

export function matchChecks(section: WorkSection, { editsOtherFiles, reportsLoss }: CheckOptions): Checks {
  const matcher = new CheckMatcher(section, editsOtherFiles);
  const root = matcher.matchFunction(section.work, false);
  const unknown = reportsLoss ? [] : listUnreportedWork(section.work);
  const unchecked = [
    ...listLateWrites(section.work).flatMap((write) => matcher.obstacles.get(write) ?? []),
    ...unknown.map((call) => new Obstacle('unknownWork', spanOf(call))),
  ];
  const at = unchecked[0]?.at;
  const caveats: Caveat[] = hasEdits(root) ? [{ change: 'stopsWrites' }] : [];
  if (at) caveats.push({ change: 'uncheckedWrite', at });
  const checkedWrites = [...matcher.checked].filter((write) => !matcher.obstacles.has(write));
  return { root, checkedWrites, unchecked, caveats };
}

class CheckMatcher {
  /** Why a write may run unchecked. It may still have a check for another call of its function. */
  readonly obstacles = new Map<Node, Obstacle>();
  private readonly section: WorkSection;
  private readonly editsOtherFiles: boolean;
  private readonly matched = new Map<Outline, FunctionChecks>();
  readonly checked = new Set<Node>();

  constructor(section: WorkSection, editsOtherFiles: boolean) {
    this.section = section;
    this.editsOtherFiles = editsOtherFiles;
  }

  /** @param isFollowed true if the caller writes after the function has returned */
  matchFunction(outline: Outline, isFollowed: boolean): FunctionChecks {
    const known = this.matched.get(outline);
    if (known) return known;
    const own: FunctionChecks = { fn: outline.fn, sites: [], handovers: [] };
    this.matched.set(outline, own);
    const frame = {
      outline,
      order: new WriteOrder(outline, this.section.acquire, isFollowed),
      errors: new ErrorPath(this.section, outline),
    };
    for (const call of outline.calls) own.handovers.push(...this.matchHandover(call, frame));
    const edited = [...outline.lateWrites.keys(), ...own.handovers.map(({ call }) => call)];
    for (const write of outline.lateWrites.values()) {
      const site = this.matchWrite(write, frame, edited);
      if (site && !own.sites.some(({ place, read }) => !read === !site.read && place === site.place))
        own.sites.push(site);
    }
    return own;
  }

  /**
   * The check stands directly in front of the write if it may. Otherwise it moves out to an enclosing statement, such as the `try`
   * in a loop's body, so that the loop at least starts no further pass.
   */
  private matchWrite(write: LateWrite, frame: Frame, edited: readonly Node[]): CheckSite | null {
    const { site, mayCheck } = write;
    const { outline, order } = frame;
    const reason = !mayCheck ? 'writeInCleanUp' : order.isFirst(site) ? null : 'followsWrite';
    const direct = reason ? null : matchCheckBefore(write, edited);
    if (!direct) {
      this.obstacles.set(site, new Obstacle(reason ?? 'writeInExpression', spanOf(site)));
      return null;
    }
    const obstacle = findObstacleAt(direct.place, frame);
    const takesCheck = (one: Node): boolean => outline.afterWait.has(one) && !findObstacleAt(one, frame);
    const place = obstacle && ancestorsOf(direct.place).find(takesCheck);
    if (obstacle && (!place || waitsBetween(place, site, outline.waits))) this.obstacles.set(site, obstacle);
    else this.checked.add(site);
    if (!obstacle) return direct;
    return place ? { place } : null;
  }

  private matchHandover(workCall: WorkCall, frame: Frame): Handover[] {
    const { call, callee } = workCall;
    const writes = listLateWrites(callee);
    const [write] = writes;
    if (!write) return [];
    const parameter = this.matchParameter(workCall, frame, write);
    if (parameter instanceof Obstacle) {
      for (const one of writes) this.obstacles.set(one, parameter);
      return [];
    }
    const { fn, lease } = callee;
    const outline =
      parameter.kind === 'existing' ? this.section.outliner.outline(fn, parameter.variable) : callee;
    const inner = this.matchFunction(outline, frame.order.precedesWrite(call));
    const isUseful = hasEdits(inner) || (!lease && parameter.kind === 'existing');
    return isUseful ? [{ call, parameter, isPassed: !!lease, callee: inner }] : [];
  }

  /** @param write the callee's first write that needs a check */
  private matchParameter(workCall: WorkCall, frame: Frame, write: Node): LeaseParameter | Obstacle {
    const { call, callee } = workCall;
    const { fn, lease } = callee;
    // A new check would also run for each other call that passes the lease already.
    const affected = lease ? frame.outline.calls.filter((one) => one.callee === callee) : [workCall];
    const [obstacle] = affected.flatMap((one) => this.findObstacleOfCall(one, frame, write) ?? []);
    if (obstacle) return obstacle;
    const outOfReach = new Obstacle('writeOutOfReach', spanOf(write));
    if (!this.editsOtherFiles && fileOf(fn).path !== fileOf(this.section.work.fn).path) return outOfReach;
    return lease ? { kind: 'existing', variable: lease } : (matchLeaseParameter(call, fn) ?? outOfReach);
  }

  private findObstacleOfCall(
    { call, callee, mayCheck }: WorkCall,
    { order, errors }: Frame,
    write: Node,
  ): Obstacle | null {
    if (!mayCheck) return new Obstacle('writeInCleanUp', spanOf(write));
    if (!order.isFirst(call) || order.interruptsBatch(call))
      return new Obstacle('followsWrite', spanOf(write));
    // The error of a wrapper's callback reaches only the caller that has passed it in.
    const { parent } = callee.fn;
    const isRequest = parent.type === 'CallExpression' && targetOf(parent.callee) === this.section.work.fn;
    return errors.fromRejection(call, isRequest ? parent : undefined);
  }
}

const findObstacleAt = (place: Node, { order, errors }: Frame): Obstacle | null =>
  order.interruptsBatch(place) ? new Obstacle('followsWrite', spanOf(place)) : errors.fromThrow(place);

export function writeChecks({ root }: Checks, lease: LeaseName, names: Names): DraftEdit[] {
  const edits: DraftEdit[] = [];
  const leases = new Map([[root, lease]]);
  for (const [{ sites, handovers }, { name, isPresentAt }] of leases) {
    for (const { call, parameter, isPassed, callee } of handovers) {
      if (!isPassed) edits.push(writeLeaseArgument(call, callee.fn, parameter, name));
      if (leases.has(callee)) continue;
      const declared = writeLeaseParameter(callee.fn, parameter, isPresentAt(call), names);
      edits.push(...declared.edits);
      leases.set(callee, declared);
    }
    for (const site of sites)
      edits.push(...writeCheck(site, `${name}${isPresentAt(site.place) ? '.' : '?.'}throwIfLost();`, names));
  }
  return edits;
}
