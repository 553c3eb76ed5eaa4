/** Fixes for calls of lock libraries and loggers. */
import { replacementMethod } from 'lockproof-engine';
import { RUNTIME } from '../../../workspace/manifests.ts';
import { calledOn } from '../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { mayImportRuntime } from '../../manifest.ts';
import { tag, type Draft } from '../../draft/index.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { fileOf, textOf } from '../../../semantic/sources.ts';
import { bindingOf } from '../../../semantic/syntax/variables.ts';
import { prepend, replace, replaceRange } from '../text/edits.ts';
import { Names } from '../text/names.ts';

export function renameMethod({ callee }: CallExpression, library: string): Draft | null {
  const method = callee.type === 'MemberExpression' ? callee.property : callee;
  const name = replacementMethod(library, textOf(method));
  return name ? { title: 'presentMethod', edits: tag('correctCall', [replace(method, name)]) } : null;
}

/** `await lock.extend(8000)` becomes `lock = await lock.extend(8000)`. */
export function keepExtendedLock(call: CallExpression): Draft | null {
  const lock = calledOn(call);
  const reply = replyNode(call);
  const [definition, another] = (lock && bindingOf(lock))?.defs ?? [];
  if (!lock || !definition || another || reply.type !== 'AwaitExpression' || !isDropped(call)) return null;
  const declaration: Node | null | undefined = definition.parent;
  const isConstant = declaration?.type === 'VariableDeclaration' && declaration.kind === 'const';
  if (isConstant && declaration.declarations.length > 1) return null;
  const mutable = isConstant
    ? [replaceRange(declaration, [declaration.range[0], declaration.range[0] + 'const'.length], 'let')]
    : [];
  return {
    title: 'keepNewLock',
    edits: tag('other', [...mutable, prepend(reply, `${textOf(lock)} = `)]),
    caveats: [{ change: 'holdsLonger' }],
  };
}

export function hashLoggedToken(token: Node): Draft | null {
  if (token.type !== 'Identifier' && token.type !== 'MemberExpression') return null;
  const names = new Names();
  const edit = replace(token, `${names.import(token, 'hashToken', `${RUNTIME}/events`)}(${textOf(token)})`);
  return {
    title: 'hashToken',
    ...names.finish(tag('correctCall', [edit])),
    caveats: mayImportRuntime(fileOf(token)) ? [] : [{ change: 'addsDependency' }],
  };
}
