/** Checks the lease before each write that follows an `await`, in the section and in the functions that the lease can be passed to. */
import { contains } from 'lockproof-engine/syntax';
import { listOutlines, listUnreportedWork, type WorkSection } from '../../../locks/work/index.js';
import type { Outline, WorkCall } from '../../../locks/work/outline.js';
import { fileOf, spanOf } from '../../../semantic/sources.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import { Obstacle, type Caveat, type DraftEdit } from '../../plan/draft.js';
import type { Names } from '../text/names.js';
import { matchCheckAfter, matchCheckBefore, writeCheck, type CheckSite } from './check-site.js';
import {
  matchLeaseParameter,
  writeLeaseArgument,
  writeLeaseParameter,
  type LeaseName,
  type LeaseParameter,
} from './lease-parameter.js';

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

export function matchChecks(
  { work, outliner }: WorkSection,
  { editsOtherFiles, reportsLoss }: CheckOptions,
): Checks {
  const checkedWrites: Node[] = [];
  const unchecked: Obstacle[] = [];
  const matched = new Map<Outline, FunctionChecks>();

  function matchFunction(outline: Outline): FunctionChecks {
    const known = matched.get(outline);
    if (known) return known;
    const own: FunctionChecks = { fn: outline.fn, sites: [], handovers: [] };
    matched.set(outline, own);
    for (const call of outline.calls) own.handovers.push(...matchHandover(call));
    const edited = [...outline.lateWrites.keys(), ...own.handovers.map(({ call }) => call)];
    for (const write of outline.lateWrites.values()) {
      const site = matchCheckBefore(write, (read) => !edited.some((node) => contains(read, node)));
      if (site instanceof Obstacle) unchecked.push(site);
      else {
        own.sites.push(site);
        checkedWrites.push(write.site);
      }
    }
    return own;
  }

  function matchHandover({ call, callee, mayCheck }: WorkCall): Handover[] {
    const { fn, lease } = callee;
    const [write] = listOutlines(callee).flatMap(({ lateWrites }) => [...lateWrites.keys()]);
    if (!write) return [];
    const isEditable = mayCheck && (editsOtherFiles || fileOf(fn).path === fileOf(work.fn).path);
    const parameter: LeaseParameter | null = !isEditable
      ? null
      : lease
        ? { kind: 'existing', variable: lease }
        : matchLeaseParameter(call, fn);
    if (!parameter) {
      unchecked.push(new Obstacle(mayCheck ? 'writeOutOfReach' : 'writeInCleanUp', spanOf(write)));
      return [];
    }
    const outline = parameter.kind === 'existing' ? outliner.outline(fn, parameter.variable) : callee;
    const inner = matchFunction(outline);
    // A function that calls itself is still being matched.
    const isUseful = hasEdits(inner) || (!lease && (parameter.kind === 'existing' || contains(fn, call)));
    return isUseful ? [{ call, parameter, isPassed: !!lease, callee: inner }] : [];
  }

  const root = matchFunction(work);
  const caveats: Caveat[] = hasEdits(root) ? [{ change: 'stopsWrites' }] : [];
  for (const call of reportsLoss ? [] : listUnreportedWork(work)) {
    const isFollowed = root.sites.some(({ place }) => place.range[0] >= call.range[1]);
    const site = isFollowed ? null : matchCheckAfter(call, work.waits);
    if (site instanceof Obstacle) unchecked.push(site);
    else caveats.push({ change: 'throwsAfterWork', at: spanOf(call) });
    if (site && !(site instanceof Obstacle)) root.sites.push(site);
  }
  const at = unchecked[0]?.at;
  return {
    root,
    checkedWrites,
    unchecked,
    caveats: at ? [...caveats, { change: 'uncheckedWrite', at }] : caveats,
  };
}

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
