/** The ways in which a request comes by its lease: from its own SET, as the result of a helper, or inside that result. */
import type { CallExpression, Node } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import type { Holder } from './section.js';

export interface LeaseSource {
  /** The arguments of a request's acquire that the new call does without. */
  readonly listDropped: (acquire: CallExpression) => readonly Node[];
  /**
   * Adds the edits of a request's acquire to the plan.
   * @param rewritten code of the request that other edits replace
   * @param places where the lease has to be in scope
   */
  readonly bind: (acquire: CallExpression, rewritten: readonly Node[], places: readonly Node[]) => Holder;
  /** Present if the helper hands out the lease's token in place of its own. Gives the new text for a read of a token. */
  readonly nameToken?: (token: Node) => string;
  /** Present if the lease reaches a request only when one of the edits names it. */
  readonly deliver?: (edits: readonly DraftEdit[]) => DraftEdit[];
}
