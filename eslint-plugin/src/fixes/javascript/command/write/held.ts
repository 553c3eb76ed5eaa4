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
import type { DraftEdit } from '../../../draft/index.ts';
import { insertAfter, insertBefore, underCondition } from '../../text/edits.ts';
import type { Declaration, Names } from '../../text/names.ts';
import type { HeldFlag, RefusedCaller } from '../match/held.ts';

export const writeHeldFlag = ({ acquire, region, success, existing }: HeldFlag, names: Names): Declaration =>
  names.share(acquire, () => {
    if (existing) return { name: existing, edits: [] };
    const name = names.declare(region.parent, 'isLocked', 'holdsLock');
    const mark = (success.isBefore ? insertBefore : insertAfter)(success.statement, `${name} = true;`);
    return { name, edits: [insertBefore(region, `let ${name} = false;`), mark] };
  });

export const skipRefusedCallers = (callers: readonly RefusedCaller[], names: Names): DraftEdit[] =>
  callers.flatMap(({ statement, flag }) => {
    const { name, edits } = writeHeldFlag(flag, names);
    return [...edits, ...underCondition(statement, name)];
  });
