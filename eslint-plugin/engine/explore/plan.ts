/** A plan describes a run completely: its entry points, branch choices and injected faults. */
import type { Branch } from '../interpreter/run.ts';
import type { Steering } from '../interpreter/steering.ts';
import type { ServerFaults } from '../models/redis/server.ts';
import type { Node } from '../syntax.ts';
import type { Entry } from './entries.ts';

/** A call of an entry, or of a function that an earlier step returned. */
export type Step = { readonly entry: Entry } | ReturnedStep;

export interface ReturnedStep {
  /** The method to call on the result; null calls the result itself. */
  readonly returned: string | null;
  /** The index to use if the result is a list. */
  readonly item?: number;
  /** The index of the step whose result is used; by default the previous one. */
  readonly by?: number;
}

export interface Plan extends Steering, ServerFaults {
  readonly steps: readonly Step[];
  /** Runs request B through the program. An `interleaving` only models B's effect on the key. */
  readonly overlap?: Overlap;
  readonly meanwhile?: Meanwhile;
  /** Runs the steps as the start of a process. The trace then has one result for each tick. */
  readonly process?: Process;
  /** Selects the functions and files that are run although they do not lead to Redis. */
  readonly follows?: (code: Node) => boolean;
  /** Loads only constants from other files. */
  readonly isolated?: boolean;
}

/** Another meeting than the one above, for the race of an ordering defect. */
export interface Arrival {
  /** B starts when A next waits after the event with this index. */
  readonly after: number;
  readonly expires: boolean;
  /** True if B runs to its end before A goes on. */
  readonly finishes: boolean;
}

export interface Overlap {
  /** The number of A's acquire. */
  readonly acquire: number;
  /** What B repeats: the outside call at this depth of the acquire's call stack, or the steps from this index on. */
  readonly repeats: { readonly depth: number; readonly arrival?: Arrival } | { readonly step: number };
  /** The ids of the inputs for which B receives another value than A. */
  readonly distinct: ReadonlySet<string>;
}

/** Other code of A's process, such as a shutdown hook or a timer, that runs while A works. A is not resumed. */
interface Meanwhile extends Pick<Overlap, 'acquire'> {
  readonly step: Step;
  /** The path that runs the step on its own. */
  readonly from: Plan;
}

export interface Process {
  readonly ticks: number;
  /** True for a variable or field that starts with its initial value. The others may have been set by code that is not run. */
  readonly isInitial: (name: string) => boolean;
  /** The tick before which the process's keys expire, and B acquires them. */
  readonly takeoverAt?: number;
  /** The step that ends the process, before its exit hooks run. No step is called again from that tick on. */
  readonly stop?: { readonly at: number; readonly step: Step | null };
}

/** The same steps on their default path. */
export const withoutFaults = ({ steps, isolated = false }: Plan): Plan => ({ steps, isolated });

/** The same plan, taking the other side of one branch. */
export const flipBranch = (plan: Plan, { id, value }: Branch): Plan => ({
  ...plan,
  branchOverrides: new Map(plan.branchOverrides).set(id, !value),
});
