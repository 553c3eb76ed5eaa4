/**
 * A generic `kv.put(key, value, ttl)` must go on overwriting any key, so the lock gets a copy of that function which sends NX.
 *
 *     async put(key, value, ttl) {                   async putIfAbsent(key, value, ttl) {
 *       await redis.set(key, value, 'EX', ttl);        return (await redis.set(key, value, 'EX', ttl, 'NX')) === 'OK';
 *     }                                              }
 */
import { calleeName, isOptionalChain } from '../../../semantic/syntax/ast.js';
import { replyNode, type RedisCommand } from '../../../semantic/redis/commands.js';
import { ownerOf } from '../../../semantic/types/contracts.js';
import { isPure } from '../../../semantic/effects/purity.js';
import { commandsIn, textOf } from '../../../semantic/sources.js';
import { statementsIn } from '../../../semantic/syntax/statements.js';
import { targetsOf } from '../../../semantic/resolution/targets.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { findWrapperDeclaration, findCopy, type WrapperDeclaration } from '../wrapper/declaration.js';
import { findDeclaringType, listDeclaredTypes } from '../wrapper/family.js';
import { declareCopy } from '../command/write/wrapper.js';
import { replace, stringLiteral, writeCall } from '../text/edits.js';
import type { Names } from '../text/names.js';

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
