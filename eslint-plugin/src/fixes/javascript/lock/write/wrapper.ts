/**
 * Calls a function with an owner check in place of a generic wrapper: the project's own, or a copy of the wrapper.
 *
 *     await cache.del(key);        await cache.delIfOwner(key, token);
 */
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import { isTypeScript, sourceOf, textOf } from '../../../../semantic/sources.js';
import type { Node } from '../../../../support/types.js';
import type { DraftEdit } from '../../../plan/draft.js';
import {
  append,
  editRange,
  insertAfter,
  insertIntoList,
  lines,
  operandText,
  replace,
  replaceRange,
} from '../../text/edits.js';
import type { Names } from '../../text/names.js';
import type { OwnRelease } from '../match/own-release.js';
import { mayBeRemoved } from '../match/wrapper-declaration.js';
import type { WrapperCopy } from '../match/wrapper.js';
import { stringRef } from '../token.js';
import { callWithToken, type AtomicCall, type Target } from './atomic-call.js';
import { reduceToOneKey } from './one-key.js';

type InnerWriter = (target: Target) => DraftEdit[];

/** @param writeInner makes the wrapper's own command atomic; null if the copy exists */
export function callOwnerCheckedCopy(
  copy: WrapperCopy,
  target: Target,
  writeInner: InnerWriter | null,
): AtomicCall {
  const {
    names,
    use: { call },
  } = target;
  const {
    fn,
    name,
    declaration: { source },
  } = copy;
  const { edits } = names.share(fn, () => ({
    name,
    edits: writeInner ? declareCopy(copy, names, writeInner) : [],
  }));
  const callee = source ? names.import(call, name, source) : textOf(call.callee) + OWNER_SUFFIX;
  return { ...callWithToken(callee, call.arguments, target), edits };
}

export function callOwnRelease({ name, source, returnsOutcome }: OwnRelease, target: Target): AtomicCall {
  const {
    names,
    use: { call },
  } = target;
  const receiver = call.callee.type === 'MemberExpression' ? `${operandText(call.callee.object)}.` : '';
  const callee = source ? names.import(call, name, source) : receiver + name;
  return { ...callWithToken(callee, call.arguments, target), recordsLoss: !returnsOutcome };
}

function declareCopy(copy: WrapperCopy, names: Names, writeInner: InnerWriter): DraftEdit[] {
  const { fn, declaration, name, inner, lastParameter, oneKey } = copy;
  const {
    whole,
    listings,
    name: {
      name: original,
      range: [start],
    },
  } = declaration;
  const token = names.declare(fn, 'token');
  const element = lastParameter.type === 'RestElement' ? names.declare(fn, 'key') : oneKey?.parameter.name;
  const rewritten = writeInner({ names, use: inner, token: stringRef(token), element });
  const listType = oneKey?.parameter.typeAnnotation?.typeAnnotation;
  const code = lines(
    mayBeRemoved(declaration)
      ? '/** Changes the key only while it still holds this token. */'
      : `/** Like \`${original}\`, but only while the key still holds this token. */`,
    editRange(whole, whole.range, [
      replaceRange(fn, [start, start + original.length], name),
      appendToken(lastParameter, token, element),
      ...(listType ? [replace(listType, 'string')] : []),
      ...(oneKey && element ? reduceToOneKey(oneKey.steps, element, rewritten) : rewritten),
    ]),
  );
  return [
    whole.type === 'Property' ? append(whole, lines(',', code)) : insertAfter(whole, lines('', code)),
    ...listings.map((item) => insertIntoList([item], 1, name)),
  ];
}

/** @param key the name that replaces a rest parameter */
function appendToken(last: Node, token: string, key = ''): DraftEdit {
  const type = isTypeScript(last) ? ': string' : '';
  const added = `, ${token}${type}`;
  if (last.type === 'RestElement') return replace(last, key + type + added);
  return sourceOf(last).getTokenAfter(last)?.value === '=>'
    ? replace(last, `(${textOf(last)}${added})`)
    : append(last, added);
}
