/** A command that asks nobody whose lock it is becomes one that has Redis compare the token. */
import type { Edit } from '../../fixes/repair.js';
import { closest, field, contains, childrenOf } from '../syntax.js';
import type { Sent } from './hand.js';
import type { Parts } from './parts.js';
import { callsOf, put } from './places.js';

/** Redis compares from now on: an `if` that asked the same before goes. */
export function compare(
  { hand, root, lock }: Pick<Parts, 'hand' | 'root' | 'lock'>,
  sent: Sent,
  token: string,
): Edit | null {
  const { call } = sent;
  const text = hand.compare(sent, token);
  if (text === null) return null;
  const branch = closest(call, ['if_statement']);
  const condition = branch && field(branch, 'condition');
  const then = branch && field(branch, 'consequence');
  const statements = then && !hand.blocks.includes(then.type) ? [then] : childrenOf(then);
  const [statement] = statements;
  const isAsked =
    condition &&
    !/&&|\|\||\b(?:and|or)\b/.test(condition.text) &&
    callsOf(root, lock.reads).some((read) => contains(condition, read));
  if (!isAsked || !statement || statements.length > 1 || field(branch, 'alternative')) return put(call, text);
  const from = call.startIndex - statement.startIndex;
  return put(
    branch,
    statement.text.slice(0, from) + text + statement.text.slice(from + call.endIndex - call.startIndex),
  );
}
