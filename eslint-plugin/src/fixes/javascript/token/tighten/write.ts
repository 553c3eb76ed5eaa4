/**
 * Makes a helper's token required, and removes what the helper did without one.
 *
 *     async function unlock(key, token) {                         async function unlock(key, token) {
 *       if (token === undefined) await redis.del(key);              await releaseLease(redis, key, token);
 *       else await releaseLease(redis, key, token);               }
 *     }
 */
import type { TokenCheck } from '../../../../project/description/uses/token-check.ts';
import { parametersOf } from '../../../../semantic/syntax/functions.ts';
import { sourceOf, textOf } from '../../../../semantic/sources.ts';
import type { Node } from '../../../../support/types.ts';
import type { DraftEdit } from '../../../draft/index.ts';
import { removeDefault, removeQuestionMark, requireParameter } from '../../text/parameters.ts';
import { documentAsRequired, dropComments, removeDocumentedDefault } from '../../text/comments.ts';
import { removeStatement, replace, replaceRange, unindentRange } from '../../text/edits.ts';
import { removeMarker } from './marker.ts';
import type { Tightening } from './match.ts';

export const writeTightening = (tightening: Tightening): DraftEdit[] => [
  ...requireInput(tightening),
  ...documentAsRequired(tightening.fn, tightening.name),
  ...removeFallbacks(tightening),
];

export function removeFallbacks({ fn, name, checks, choices, defaultValue }: Tightening): DraftEdit[] {
  return [
    ...removeMarker(fn),
    ...(defaultValue ? removeDocumentedDefault(fn, name, defaultValue) : []),
    ...choices.map((choice) => replace(choice, textOf(choice.left))),
    ...checks.flatMap(removeFallback).map(dropComments),
  ];
}

function requireInput({ fn, index, option, signatures, member, defaultValue }: Tightening): DraftEdit[] {
  if (option === null) return [fn, ...signatures].flatMap((one) => requireParameter(one, index));
  const parameter = parametersOf(fn)[index];
  return [
    ...(defaultValue?.parent ? removeDefault(defaultValue.parent) : []),
    // The `= {}` of the options would lack the member.
    ...(member && parameter ? [...removeQuestionMark(member), ...removeDefault(parameter)] : []),
  ];
}

function removeFallback({ check, fallback, kept }: TokenCheck): DraftEdit[] {
  const end = Math.max(check.range[1], fallback.at(-1)?.range[1] ?? 0);
  return kept ? replaceByPart(check, kept, end) : [removeStatement(check)];
}

/** Leaves only one part of a statement or an expression, without its braces. */
export function replaceByPart(whole: Node, kept: Node, end = whole.range[1]): DraftEdit[] {
  const source = sourceOf(whole);
  const isBlock = kept.type === 'BlockStatement';
  const options = { includeComments: true, skip: 1 };
  const first = (isBlock ? source.getFirstToken(kept, options) : null) ?? kept;
  const last = (isBlock ? source.getLastToken(kept, options) : null) ?? kept;
  return [
    replaceRange(whole, [whole.range[0], first.range[0]], ''),
    ...(first.loc.start.line > whole.loc.start.line
      ? unindentRange(whole, [first.range[0], last.range[1]])
      : []),
    replaceRange(whole, [last.range[1], end], ''),
  ];
}
