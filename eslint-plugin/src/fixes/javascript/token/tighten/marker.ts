/**
 * The comment on a helper whose token is optional only until its callers have moved. It tells such a fallback from one that the author
 * means to keep, which is never reported.
 *
 *     // lockproof: optional token (until every caller passes one)
 *     async function unlock(key, token) { … }
 */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { directivesIn } from '../../../../frontends/parse/observed.ts';
import { inputOf, type Input } from '../../../../semantic/syntax/inputs.ts';
import { commandsIn, nodesIn, sourceOf } from '../../../../semantic/sources.ts';
import { servesData } from '../../../../semantic/strings/passed-keys.ts';
import type { FunctionNode, Program, TSESTree } from '../../../../support/types.ts';
import type { DraftEdit } from '../../../draft/index.ts';
import { declarationOf, dropComments } from '../../text/comments.ts';
import { insertBefore, removeLines } from '../../text/edits.ts';

const MARKER = /^\s*lockproof:\s*optional\s+([\w$]+)/;

const findMarker = (fn: FunctionNode): TSESTree.Comment | undefined =>
  sourceOf(fn)
    .getCommentsBefore(declarationOf(fn))
    .find(({ value }) => MARKER.test(value));

/** The parameter or option that the function's comment names. */
export function findMarkedInput(fn: FunctionNode): Input | null {
  const name = MARKER.exec(findMarker(fn)?.value ?? '')?.[1];
  const inputs = (name ? nodesIn(fn.body) : []).flatMap((node) =>
    propertyName(node) === name ? (inputOf(node) ?? []) : [],
  );
  return inputs.find((input) => input.fn === fn) ?? null;
}

export const listMarkedInputs = (program: Program): Input[] =>
  directivesIn(sourceOf(program)).comments.some(({ value }) => MARKER.test(value))
    ? nodesIn(program).flatMap((node) => (isFunction(node) ? (findMarkedInput(node) ?? []) : []))
    : [];

/** A function that also serves a cache gets none, because that caller will never pass a token. */
export const addMarker = (fn: FunctionNode, name: string): DraftEdit[] =>
  findMarker(fn) || commandsIn(fn).some(({ keys }) => keys.some(servesData))
    ? []
    : [insertBefore(declarationOf(fn), `// lockproof: optional ${name} (until every caller passes one)`)];

export function removeMarker(fn: FunctionNode): DraftEdit[] {
  const marker = findMarker(fn);
  return marker ? [dropComments(removeLines(fn, ...marker.range))] : [];
}
