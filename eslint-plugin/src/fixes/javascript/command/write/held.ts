/**
 * Lets only a request that has acquired the lock release it.
 *
 *                                            let isLocked = false;
 *     try {                                  try {
 *       if (!(await lock(key))) return;        if (!(await lock(key))) return;
 *                                              isLocked = true;
 *     } finally {                            } finally {
 *       await unlock(key);                     if (isLocked) await unlock(key);
 *     }                                      }
 */
import type { CallExpression } from '../../../../support/types.js';
import type { DraftEdit } from '../../../plan/draft.js';
import { insertAfter, insertBefore, underCondition } from '../../text/edits.js';
import type { Declaration, Names } from '../../text/names.js';
import { findSuccessBranch, type HeldFlag, type RefusedCaller } from '../match/held.js';

export const writeHeldFlag = ({ acquire, region }: HeldFlag, names: Names): Declaration =>
  names.share(acquire, () => {
    const name = names.declare(region.parent, 'isLocked', 'holdsLock');
    return {
      name,
      edits: [
        insertBefore(region, `let ${name} = false;`),
        ...insertAfterSuccess(acquire, `${name} = true;`),
      ],
    };
  });

export const skipRefusedCallers = (callers: readonly RefusedCaller[], names: Names): DraftEdit[] =>
  callers.flatMap(({ statement, flag }) => {
    const { name, edits } = writeHeldFlag(flag, names);
    return [...edits, ...underCondition(statement, name)];
  });

/** Empty if no branch shows that the acquire has succeeded. */
function insertAfterSuccess(acquire: CallExpression, code: string): DraftEdit[] {
  const place = findSuccessBranch(acquire);
  return place ? [(place.isBefore ? insertBefore : insertAfter)(place.statement, code)] : [];
}
