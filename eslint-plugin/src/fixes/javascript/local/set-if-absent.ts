/**
 * A generic `kv.put(key, value, ttl)` must go on overwriting any key, so the lock gets a copy of that function which sends NX.
 *
 *     async put(key, value, ttl) {                   async putIfAbsent(key, value, ttl) {
 *       await redis.set(key, value, 'EX', ttl);        return (await redis.set(key, value, 'EX', ttl, 'NX')) === 'OK';
 *     }                                              }
 */
import { calleeName, isOptionalChain } from '../../../semantic/syntax/ast.ts';
import { replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { ownerOf } from '../../../semantic/types/contracts.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { commandsIn, textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { findWrapperDeclaration, findCopy, type WrapperDeclaration } from '../wrapper/declaration.ts';
import { findDeclaringType, listDeclaredTypes } from '../wrapper/family.ts';
import { declareCopy } from '../command/write/wrapper.ts';
import { replace, stringLiteral, writeCall } from '../text/edits.ts';
import type { Names } from '../text/names.ts';

const SUFFIX = 'IfAbsent';

export interface SetWrapper {
  readonly fn: FunctionNode;
  readonly declaration: WrapperDeclaration;
  readonly command: RedisCommand;
  /** The statement that ends the wrapper with its SET, or the body of an arrow function that is nothing else. */
  readonly end: Node;
}

/** Null unless the call can run only one function, which ends with its one SET, and the caller's type would have the copy. */
export function matchSetWrapper(call: CallExpression): SetWrapper | null {
  const { functions, gap } = targetsOf(call);
  const [fn, other] = functions;
  if (!fn || other || gap || isOptionalChain(call)) return null;
  const [command, another] = commandsIn(fn);
  const declaration = findWrapperDeclaration(fn, call);
  if (!command || another || !declaration || ('override' in declaration.whole && declaration.whole.override))
    return null;
  const [end = fn.body, ...before] = (statementsIn(fn.body) ?? []).toReversed();
  const reply = replyNode(command.call);
  const isPlain =
    (end === reply || (fn.async && end === reply.parent)) &&
    before.every((node) => node.type === 'VariableDeclaration' && isPure(node));
  const hasType = listDeclaredTypes(call).every(
    (type) => findDeclaringType(type, calleeName(call)) === ownerOf(fn),
  );
  return isPlain && hasType && (fn.async || !fn.returnType) ? { fn, declaration, command, end } : null;
}

/** @param set the wrapper's SET with NX */
export function writeSetIfAbsent(
  { fn, declaration, end }: SetWrapper,
  call: CallExpression,
  set: string,
  names: Names,
): { code: string; edits: DraftEdit[] } {
  const name = declaration.name.name + SUFFIX;
  const callee = declaration.source
    ? names.import(call, name, declaration.source)
    : textOf(call.callee) + SUFFIX;
  // Without `async`, the copy passes on the reply, which is null for a refusal.
  const result = fn.async ? `(await ${set}) === ${stringLiteral(fn, 'OK')}` : set;
  const edits = [
    replace(end, end === fn.body ? result : `return ${result};`),
    ...(fn.returnType ? [replace(fn.returnType.typeAnnotation, 'Promise<boolean>')] : []),
  ];
  const comment = `Like \`${declaration.name.name}\`, but only if the key does not exist. Tells whether it has set the key.`;
  return {
    code: writeCall(callee, call.arguments.map(textOf)),
    edits: findCopy(declaration, SUFFIX) ? [] : declareCopy(declaration, name, comment, edits),
  };
}
