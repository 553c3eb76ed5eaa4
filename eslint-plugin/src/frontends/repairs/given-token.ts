/** A release that asks first whose lock it is knows the token already: Redis can ask instead. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../fixes/repair.js';
import { closest, field, contains } from '../syntax.js';
import type { FixContext } from '../traits.js';
import type { FixEmitter } from './hand.js';
import { compare } from './compared.js';
import { callAt, callsOf } from './places.js';

/** Null where no comparison is to be seen, or where all requests have the same token. */
export function compareInRedis(root: Syntax, { lock, finding }: FixContext, hand: FixEmitter): Edit[] | null {
  const call = callAt(root, finding.site);
  const sent = call && hand.sentBy(call);
  const fn = call && closest(call, hand.functions);
  if (!sent || !fn || (lock.acquire && !lock.token.isOwn)) return null;
  const reads = callsOf(root, lock.reads).filter((read) => contains(fn, read));
  const names = fn
    .descendantsOfType(['assignment', 'variable_declarator'])
    .filter((one) => reads.some((read) => contains(one, read)))
    .map((one) => (field(one, 'left') ?? field(one, 'name'))?.text);
  const isRead = (side: Syntax): boolean =>
    reads.some((read) => contains(side, read)) ||
    [side, ...side.descendantsOfType('identifier')].some(({ text }) => names.includes(text));
  const [token] = fn.descendantsOfType([...hand.comparisons]).flatMap((comparison) => {
    const sides = hand.sidesOf(comparison);
    return sides.some(isRead)
      ? sides.filter((side) => !isRead(side)).map((side) => side.text.replace(AS_BYTES, ''))
      : [];
  });
  const edit = token && NAME.test(token) && compare({ hand, root, lock }, sent, token);
  return edit ? [edit] : null;
}

/** `token.encode("utf-8")` */
const AS_BYTES = /\.(?:encode|getBytes)\([^)]*\)$/;
const NAME = /^(?!(?:null|None|true|false|True|False)$)[a-z_][\w.]*$/i;
