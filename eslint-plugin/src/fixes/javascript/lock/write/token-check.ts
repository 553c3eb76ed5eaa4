/**
 * A release helper may compare a token only if it is given one. Once each caller passes it, the blind branch goes:
 *
 *     if (token) await redis.eval(RELEASE, 1, key, token);        await redis.eval(RELEASE, 1, key, token);
 *     else await redis.del(key);
 */
import type { TokenCheck } from '../../../../project/description/uses/token-check.js';
import { sourceOf } from '../../../../semantic/sources.js';
import { decline, type DraftEdit } from '../../../plan/draft.js';
import { removeStatement, replaceRange, unindentRange } from '../../text/edits.js';

export function removeTokenCheck({ check, fallback, kept }: TokenCheck): DraftEdit[] {
  if (!kept) return [removeStatement(check)];
  const source = sourceOf(check);
  const isBlock = kept.type === 'BlockStatement';
  const options = { includeComments: true };
  const first = isBlock ? source.getFirstToken(kept, { ...options, skip: 1 }) : kept;
  const last = isBlock ? source.getLastToken(kept, { ...options, skip: 1 }) : kept;
  // A name that leaves its block may meet another one.
  const { upper, variables } = source.getScope(kept);
  const outer = [...(upper?.variables ?? []), ...(upper?.through.map(({ identifier }) => identifier) ?? [])];
  const clashes = isBlock && variables.some(({ name }) => outer.some((other) => other.name === name));
  if (!first || !last || clashes) decline('optionalToken', check);
  const end = Math.max(check.range[1], fallback.at(-1)?.range[1] ?? 0);
  return [
    replaceRange(check, [check.range[0], first.range[0]], ''),
    ...(first.loc.start.line > check.loc.start.line
      ? unindentRange(check, [first.range[0], last.range[1]])
      : []),
    replaceRange(check, [last.range[1], end], ''),
  ];
}
