import type { Node } from '../../../support/types.ts';

/** The code that keeps a premise of a safe fix from being shown, and the name of the function or type that it concerns. */
export interface Objection {
  readonly at: Node;
  readonly name?: string | null;
}
