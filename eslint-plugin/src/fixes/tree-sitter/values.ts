/** The value that a lock stores today, and where it is used as the token. */
import type { Node as Syntax } from 'web-tree-sitter';
import { argumentsOf, closest, contains } from '../../frontends/syntax.ts';
import { hasDefect, type Dialect, type Source } from './dialect.ts';
import { findMentions, isLiteral, isPure } from './nodes.ts';
import type { LockSyntax } from './uses.ts';

/** redis-py encodes arguments itself, so `token.encode()` and `b"1"` mean the same as `token` and `"1"`. */
export const withoutEncoding = ({ text }: Syntax): string =>
  text.replace(/\.encode\((?:["']utf-?8["'])?\)$|^b(?=["'])/i, '');

export function isSameValue(a: Syntax, b: Syntax): boolean {
  const normalize = (node: Syntax): string =>
    withoutEncoding(node).replaceAll("'", '"').replace(/^\d+$/, '"$&"');
  return normalize(a) === normalize(b);
}

/** The argument of a comparing script that repeats the stored value; null unless there is exactly one. */
export function findScriptToken(call: Syntax, value: Syntax): Syntax | null {
  const [token, other] = argumentsOf(call).flatMap((each) => findMentions(value.text, each, [value.type]));
  // A number may be the key count or a TTL.
  return token && !other && !/^\d+$/.test(token.text) ? token : null;
}

/** True if the node is stored by an acquire or compared by a release or renewal. */
export const isTokenPosition = (node: Syntax, { acquires, actions }: LockSyntax): boolean =>
  acquires.some(({ value }) => contains(value, node)) ||
  actions.some(({ call, command, check }) =>
    command ? !!check && contains(check.owner, node) : contains(call, node),
  );

export const isReplaceable = (initial: Syntax, { acceptsString }: Dialect): boolean =>
  isPure(initial) && acceptsString(initial) && !closest(initial, ['const_spec']);

/** True for a constant or a timestamp. Any other value may tell an operator who holds the lock. */
export function isAnonymous(value: Syntax, source: Source): boolean {
  const { weak, isUnique } = source.lock.token;
  return isLiteral(value) || weak === 'clock' || isUnique || hasDefect(source, 'fixedValue');
}
