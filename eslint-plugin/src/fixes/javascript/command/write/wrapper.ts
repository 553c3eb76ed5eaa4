/**
 * Calls a function with an owner check in place of a generic wrapper: the project's own, or a copy of each implementation of the wrapper.
 *
 *     await cache.del(key);        await cache.delIfOwner(key, token);
 */
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import type { Signature } from '../../../../semantic/types/contracts.js';
import { isTypeScript, sourceOf, textOf } from '../../../../semantic/sources.js';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.js';
import type { DraftEdit } from '../../../plan/draft.js';
import { insertParameter } from '../../signature/write.js';
import { removeWithComments } from '../../text/comments.js';
import {
  append,
  editRange,
  insertAfter,
  insertArgument,
  insertIntoList,
  lines,
  operandText,
  replace,
  replaceRange,
  writeCall,
} from '../../text/edits.js';
import type { Declaration, Names } from '../../text/names.js';
import type { OwnRelease } from '../match/own-release.js';
import { mayBeRemoved, type WrapperDeclaration } from '../match/wrapper-declaration.js';
import type { Relative, WrapperFamily } from '../match/wrapper-family.js';
import type { WrapperCopy } from '../match/wrapper.js';
import { stringRef } from '../token-ref.js';
import type { AtomicCall, Target } from './atomic-call.js';

type InnerWriter = (copy: WrapperCopy, target: Target) => DraftEdit[];

/** @param writeInner makes a wrapper's own command atomic */
export function callOwnerCheckedCopy(
  family: WrapperFamily,
  target: Target,
  writeInner: InnerWriter,
): AtomicCall {
  const { names, use } = target;
  const declare = (member: Relative | WrapperCopy): Declaration => {
    const { declaration } = member;
    const edits =
      'inner' in member ? writeSender(member, names, writeInner) : writeRelative(member, family, names);
    const keyword = family.withoutBase.includes(declaration.whole) ? removeOverride(declaration.whole) : [];
    const name = declaration.name.name + OWNER_SUFFIX;
    return { name, edits: declareCopy(declaration, name, describeCopy(member), [...keyword, ...edits]) };
  };
  const members = [...family.senders, ...family.relatives];
  const edits = members.flatMap((member) => names.share(member.fn, () => declare(member)).edits);
  return { ...callWithToken(nameCopy(use.call, family, names), target), edits };
}

function nameCopy(call: CallExpression, { sources }: WrapperFamily, names: Names): string {
  const [name, source] = [textOf(call.callee) + OWNER_SUFFIX, sources.get(call)];
  return source ? names.import(call, name, source) : name;
}

export function callOwnRelease({ name, source, returnsOutcome }: OwnRelease, target: Target): AtomicCall {
  const { call } = target.use;
  const receiver = call.callee.type === 'MemberExpression' ? `${operandText(call.callee.object)}.` : '';
  const callee = source ? target.names.import(call, name, source) : receiver + name;
  return { ...callWithToken(callee, target), recordsLoss: !returnsOutcome };
}

function describeCopy(member: Relative | WrapperCopy): string {
  if ('kind' in member && member.kind === 'standsIn')
    return 'This implementation does not use Redis, and compares no token.';
  return mayBeRemoved(member.declaration)
    ? 'Changes the key only while it still holds this token.'
    : `Like \`${member.declaration.name.name}\`, but only while the key still holds this token.`;
}

function writeSender(copy: WrapperCopy, names: Names, writeInner: InnerWriter): DraftEdit[] {
  const { fn, inner, oneKey } = copy;
  const token = names.declare(fn, 'token');
  const element =
    fn.params.at(-1)?.type === 'RestElement' ? names.declare(fn, 'key') : oneKey?.parameter.name;
  const rewritten = writeInner(copy, { names, use: inner, token: stringRef(token), element });
  const listType = oneKey?.parameter.typeAnnotation?.typeAnnotation;
  return [
    ...appendToken(fn, token, element),
    ...(listType ? [replace(listType, 'string')] : []),
    ...(oneKey?.skipped ?? []).map((statement) => removeWithComments(statement)),
    ...(oneKey?.logged ?? []).map((read) => replace(read, `[${element ?? ''}]`)),
    ...rewritten,
  ];
}

function writeRelative(relative: Relative, family: WrapperFamily, names: Names): DraftEdit[] {
  if (relative.kind === 'standsIn') return [];
  if (relative.kind === 'declares') return appendToken(relative.fn, 'token', 'key');
  const token = names.declare(relative.fn, 'token');
  const calls = relative.calls.flatMap((call) => [
    replace(call.callee, nameCopy(call, family, names)),
    insertArgument(call, call.arguments.length, token),
  ]);
  return [...appendToken(relative.fn, token), ...calls];
}

/** Declares a copy of a function or signature after it, under another name and with some edits. */
export function declareCopy(
  { whole, listings, name: original }: WrapperDeclaration,
  name: string,
  comment: string,
  edits: readonly DraftEdit[],
): DraftEdit[] {
  const [start] = original.range;
  const renamed = replaceRange(whole, [start, start + original.name.length], name);
  const code = editRange(whole, whole.range, [renamed, ...edits]);
  return [
    { ...placeCopy(whole, `/** ${comment} */`, code), isCopy: true },
    ...listings.map((item) => insertIntoList([item], 1, name)),
  ];
}

/** A literal or a type that is written on one line has no room for the comment. */
function placeCopy(original: Node, comment: string, code: string): DraftEdit {
  const isInline = original.parent?.loc.start.line === original.parent?.loc.end.line;
  switch (original.type) {
    case 'Property':
      return append(original, isInline ? `, ${code}` : lines(',', comment, code));
    case 'TSMethodSignature':
    case 'TSPropertySignature':
      if (!isInline) return insertAfter(original, lines(comment, code));
      return append(original, `${/[,;]$/.test(textOf(original)) ? '' : ';'} ${code}`);
    default:
      return insertAfter(original, lines('', comment, code));
  }
}

function removeOverride(member: Node): DraftEdit[] {
  const source = sourceOf(member);
  const keyword = source.getFirstToken(member, ({ value }) => value === 'override');
  const next = keyword && source.getTokenAfter(keyword);
  return keyword && next ? [replaceRange(member, [keyword.range[0], next.range[0]], '')] : [];
}

/** @param key the name that replaces a rest parameter */
function appendToken(fn: FunctionNode | Signature, token: string, key = ''): DraftEdit[] {
  const type = isTypeScript(fn) ? ': string' : '';
  const last = fn.params.at(-1);
  return last?.type === 'RestElement'
    ? [replace(last, `${key}${type}, ${token}${type}`)]
    : insertParameter(fn, token + type);
}

/** The call of a function of the project that takes the token after its own arguments, and records a lost lease. */
function callWithToken(callee: string, { use, token }: Target): AtomicCall {
  const last = token.isString || !isTypeScript(use.call) ? token.text : `String(${token.text})`;
  return { code: writeCall(callee, [...use.call.arguments.map(textOf), last]), recordsLoss: true, edits: [] };
}
