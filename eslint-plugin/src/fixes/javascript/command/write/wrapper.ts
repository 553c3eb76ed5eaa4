/**
 * Calls a function with an owner check in place of a generic wrapper: the project's own, or a copy of each implementation of the wrapper.
 *
 *     await cache.del(key);        await cache.delIfOwner(key, token);
 */
import { propertyName } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import type { Signature } from '../../../../semantic/types/contracts.ts';
import { isTypeScript, sourceOf, textOf } from '../../../../semantic/sources.ts';
import { parametersOf } from '../../../../semantic/syntax/functions.ts';
import { statementsIn } from '../../../../semantic/syntax/statements.ts';
import { readsOfName, variableNamed } from '../../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.ts';
import { tag, type DraftEdit } from '../../../draft/index.ts';
import { insertParameter } from '../../text/parameters.ts';
import { removeWithComments } from '../../text/comments.ts';
import {
  append,
  editRange,
  insertAfter,
  insertArgument,
  insertAt,
  insertIntoList,
  lines,
  operandText,
  replace,
  replaceRange,
  writeCall,
} from '../../text/edits.ts';
import type { Declaration, Names } from '../../text/names.ts';
import { findPassedList, type ListParameter } from '../../wrapper/one-key.ts';
import type { OwnRelease } from '../../wrapper/own-release.ts';
import { mayBeRemoved, type WrapperDeclaration } from '../../wrapper/declaration.ts';
import type { Relative, WrapperFamily } from '../../wrapper/family.ts';
import { tokenPositionOf, type WrapperCopy } from '../../wrapper/copy.ts';
import { stringRef } from '../token-ref.ts';
import type { AtomicCall, Target } from './atomic-call.ts';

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
  return {
    ...callWithToken(nameCopy(use.call, family, names), target, family),
    edits: [...edits, ...importLate(family, names)],
  };
}

function nameCopy(call: CallExpression, { imports }: WrapperFamily, names: Names): string {
  const [name, { source, lateImport } = {}] = [textOf(call.callee) + OWNER_SUFFIX, imports.get(call)];
  if (lateImport) return `${propertyName(lateImport) ?? ''}${OWNER_SUFFIX}`;
  return source ? names.import(call, name, source) : name;
}

/** A function that loads the wrapper's module when it runs takes the copy from there, in place of an original that nothing else needs. */
function importLate({ imports }: WrapperFamily, names: Names): DraftEdit[] {
  return [...imports].flatMap(([call, { lateImport: item, name: original }]) => {
    const name = original.name + OWNER_SUFFIX;
    if (!item || variableNamed(call, name)) return [];
    const edit = readsOfName(call.callee).length > 1 ? insertIntoList([item], 1, name) : replace(item, name);
    return names.share(item, () => ({ name, edits: [edit] })).edits;
  });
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
  const key = oneKey && nameOneKey(fn, oneKey, names);
  const element = key && !oneKey.isIterated ? mapKey(key, oneKey.mapper) : undefined;
  return [
    ...(key ? takeOneKey(fn, oneKey, key) : []),
    ...insertToken(fn, token, tokenPositionOf(fn)),
    ...writeInner(copy, { names, use: inner, token: stringRef(token), element }),
  ];
}

function writeRelative(relative: Relative, family: WrapperFamily, names: Names): DraftEdit[] {
  const { fn, oneKey, position } = relative;
  const name = oneKey && (relative.kind === 'declares' ? 'key' : nameOneKey(fn, oneKey, names));
  const key = name ? takeOneKey(fn, oneKey, name) : [];
  if (relative.kind === 'declares') return [...key, ...insertToken(fn, 'token', position)];
  if (relative.kind === 'standsIn')
    return [...key, ...(position < parametersOf(fn).length ? insertToken(fn, '_token', position) : [])];
  const token = names.declare(fn, 'token');
  const passOneKey = (call: CallExpression): DraftEdit[] => {
    const { argument, listed, list } = family.keyArguments.get(call) ?? {};
    const text = listed ? textOf(listed) : name && list && !list.isIterated && mapKey(name, list.mapper);
    return argument && text ? [replace(argument, text)] : [];
  };
  const calls = relative.calls.flatMap((call) => [
    replace(call.callee, nameCopy(call, family, names)),
    ...passOneKey(call),
    insertArgument(call, family.positions.get(call) ?? call.arguments.length, padToken(call, family, token)),
  ]);
  return [...key, ...insertToken(fn, token, position), ...calls];
}

const nameOneKey = (fn: Node, { name, takesOne }: ListParameter, names: Names): string =>
  takesOne ? name : names.declare(fn, 'key', 'lockKey');

function takeOneKey(fn: FunctionNode | Signature, list: ListParameter, key: string): DraftEdit[] {
  const [first] = 'body' in fn && list.isRead ? (statementsIn(fn.body ?? undefined) ?? []) : [];
  const start = first?.parent?.range[0];
  const isTyped = 'typeAnnotation' in list.parameter && !!list.parameter.typeAnnotation;
  return [
    replace(list.parameter, isTyped ? `${key}: ${list.type}` : key),
    ...(first && start !== undefined
      ? [insertAt(first, start + 1, lines('', `const ${list.name} = [${key}];`))]
      : []),
    ...list.skipped.map((statement) => removeWithComments(statement)),
    ...list.logged.map((read) => replace(read, `[${key}]`)),
  ];
}

/** What `keys.map(mapper)` makes of one key. */
function mapKey(key: string, mapper: Node | null): string {
  if (mapper?.type !== 'ArrowFunctionExpression') return mapper ? `${textOf(mapper)}(${key})` : key;
  const reads = readsOfName(mapper.params[0]).map((read) => replace(read, key));
  return editRange(mapper, mapper.body.range, reads);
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
    ...tag('declareCopy', [placeCopy(whole, `/** ${comment} */`, code)]),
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

const insertToken = (fn: FunctionNode | Signature, token: string, position: number): DraftEdit[] =>
  insertParameter(
    fn,
    isTypeScript(fn) ? `${token}: string` : token,
    position + fn.params.length - parametersOf(fn).length,
  );

/** The token, after an `undefined` for each argument that the call leaves out before it. */
function padToken(call: CallExpression, { positions }: WrapperFamily, token: string): string {
  const skipped = Math.max(0, (positions.get(call) ?? 0) - call.arguments.length);
  return 'undefined, '.repeat(skipped) + token;
}

/** The call of a function of the project that takes a token, and records a lost lease. Without a family, the token comes last. */
function callWithToken(callee: string, { use, token }: Target, family?: WrapperFamily): AtomicCall {
  const { call, key } = use;
  const text = token.isString || !isTypeScript(call) ? token.text : `String(${token.text})`;
  const args = call.arguments.map((argument) => textOf(argument === findPassedList(use) ? key : argument));
  args.splice(family?.positions.get(call) ?? args.length, 0, family ? padToken(call, family, text) : text);
  return { code: writeCall(callee, args), recordsLoss: true, edits: [] };
}
