/** What an invariant reads, and what it answers. */
import type { Report, Witness } from '../checkers/context.ts';
import type { Section } from '../checkers/section/section.ts';
import type { Trace } from '../explore/trace.ts';
import type { AssumptionName, Caveat, GapName, RunName } from '../knowledge/basis.ts';
import type { Node } from '../syntax.ts';

/** One way in which the program reaches an acquire: the same calls, with the same key. */
export interface Request {
  /** The path on which faults are injected. It has a release if any path does. */
  readonly main: Section;
  /** All explored paths, the main one included. */
  readonly paths: readonly Section[];
  /** The runs in which request B overlaps one of these paths. */
  readonly overlaps: readonly Trace[];
  /** True if two requests were run on this lock, from here or from one of its callers. */
  readonly isOverlapped: boolean;
  /**
   * One path for each way in which a function acquires and releases, unless an earlier request has gone that way. So the faults of a
   * `withLock` are injected once, and not again for each caller.
   */
  readonly distinctSections: readonly Section[];
  /** The paths of all locks in the file. */
  readonly neighbours: readonly Section[];
}

/** True if the faults of the main path have been injected for another caller of the same function. */
export const isRepeated = ({ main, distinctSections }: Request): boolean =>
  !!main.owner?.fn && !main.baselineTrace.plan.failingCall && !distinctSections.includes(main);

interface OnPath {
  readonly path: Section;
  /** By default the acquire. */
  readonly site?: Node;
}

export interface Violation extends OnPath {
  readonly gap: GapName;
  /** The finding, if the violation has a name and is exact. */
  readonly report?: Report | undefined;
  readonly witness?: Witness;
  /** The assumptions under which a checker may have accepted it, and the gaps that say as much. */
  readonly excuses?: readonly Caveat[];
}

export type Outcome = Violation | (OnPath & { readonly basis: AssumptionName | RunName });

/** It answers nothing if the runs of a request do not bear on it. */
export type Invariant = (request: Request) => Outcome[];
