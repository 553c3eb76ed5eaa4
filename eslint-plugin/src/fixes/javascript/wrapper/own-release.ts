/** Finds the project's own compare-and-delete, such as `deleteIfEquals(key, value)` beside a store's `delete(key)`. */
import { outlineScript } from 'lockproof-engine/lua';
import { functionName } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import { keyParameterOf, wrapperAround } from '../../../project/description/uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { describeCommand, scriptTextOf } from '../../../project/description/uses/roles.ts';
import { functionOf, isOptionalChain } from '../../../semantic/syntax/ast.ts';
import type { RedisCommand } from '../../../semantic/redis/commands.ts';
import { skipsKeyPrefix } from '../../../semantic/redis/key-prefix.ts';
import { methodsNamed, ownerOf } from '../../../semantic/types/contracts.ts';
import { asParameter, isErrorHandled, isInvocation, resultsOf } from '../../../semantic/syntax/functions.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { testsOf } from '../../../semantic/flow/reply-uses.ts';
import { commandsIn, fileOf, nodesIn, textOf } from '../../../semantic/sources.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { editRange, replace } from '../text/edits.ts';
import { listOtherTargets } from './implementations.ts';
import { findWrapperDeclaration, type WrapperDeclaration } from './declaration.ts';
import { findDeclaringType, listDeclaredTypes } from './family.ts';

export interface OwnRelease {
  readonly fn: FunctionNode;
  readonly name: string;
  /** The module to import it from; null if it is in scope, or a member of the wrapper's receiver. */
  readonly source: string | null;
  /** True if it returns whether it has deleted the key, and leaves it to its caller to log that. */
  readonly returnsOutcome: boolean;
}

/** Null unless the wrapper's caller can reach such a function in the same way, and loses nothing by calling it. */
export function matchOwnRelease(use: JavaScriptUse): OwnRelease | null {
  const { call, command, role, wrappers } = use;
  const [wrapper, [key]] = [wrapperAround(command.call, command), command.keys];
  const isPlain = wrappers.length === 1 && call.arguments.length === 1 && !isOptionalChain(call);
  if (!wrapper || !key || role !== 'release' || !isPlain) return null;
  for (const { fn, script } of listCompareAndDeletes(command)) {
    const [name, [ownKey = key]] = [functionName(fn), script.keys];
    const isAlike =
      ownerOf(fn) === ownerOf(wrapper) &&
      (asParameter(ownKey) ? !!keyParameterOf(key) : spellKey(ownKey) === spellKey(key)) &&
      isErrorHandled(script.call) === isErrorHandled(command.call) &&
      listOtherCallees(wrapper, command).every((callee) => listOtherCallees(fn, script).includes(callee));
    const declaration = isAlike ? findWrapperDeclaration(wrapper, call) : null;
    if (declaration?.lateImport) return null;
    if (!name || !isAlike || name.endsWith(OWNER_SUFFIX) || !isReachable(fn, wrapper, call, declaration))
      continue;
    // An override of the wrapper would be skipped, unless its class overrides this function too.
    if (listOtherTargets(use).some((other) => methodsNamed(ownerOf(other) ?? other, name).length === 0))
      continue;
    const returnsOutcome = testsOf(script.call).some(
      ({ node, isPositive }) => isPositive && resultsOf(fn).includes(node),
    );
    return { fn, name, source: declaration?.source ?? null, returnsOutcome };
  }
  return null;
}

/**
 * The functions of `(key, token)` in a command's file that send nothing but a compare-and-delete, through the same client.
 * @param takesClient true for those of `(client, key, token)` instead
 */
export function listCompareAndDeletes(
  { call, receiver }: RedisCommand,
  takesClient = false,
): { fn: FunctionNode; script: RedisCommand }[] {
  const { commands } = fileOf(call).facts();
  const clientOf = (node: Node | null): string | null => node && textOf(resolve(node));
  return commands.flatMap((script) => {
    const fn = takesClient ? functionOf(script.call) : wrapperAround(script.call, script);
    if (script.op !== 'script' || fn?.params.length !== (takesClient ? 3 : 2)) return [];
    if (skipsKeyPrefix(script.call) !== skipsKeyPrefix(call)) return [];
    const isPassed = !!script.receiver && asParameter(script.receiver)?.index === 0;
    if (takesClient ? !isPassed : clientOf(script.receiver) !== clientOf(receiver)) return [];
    const [key = script.call] = script.keys;
    const { role, value, isAtomic } = describeCommand(script, script.call, key, undefined);
    const comparesParameter = value && asParameter(value)?.index === fn.params.length - 1;
    const doesNoMore =
      outlineScript(scriptTextOf(script))?.commands.length === 2 && commandsIn(fn).length === 1;
    return role === 'release' && isAtomic && comparesParameter && doesNoMore ? { fn, script } : [];
  });
}

/** The expression that makes the key, whatever the function calls its parameter. */
function spellKey(key: Node): string {
  const made = resolve(key);
  const reads = nodesIn(made).filter((node) => asParameter(node)?.index === 0);
  const placeholders = reads.map((read) => replace(read, '‹key›'));
  return editRange(made, made.range, placeholders);
}

export const listOtherCallees = (fn: FunctionNode, { call }: RedisCommand): string[] =>
  nodesIn(fn.body)
    .filter(isInvocation)
    .flatMap((other) => (other === call || isLogCall(other) || isPure(other) ? [] : textOf(other.callee)));

/** @param declaration that of the wrapper, if its caller's import has whatever is declared beside it */
function isReachable(
  fn: FunctionNode,
  wrapper: FunctionNode,
  call: CallExpression,
  declaration: WrapperDeclaration | null,
): boolean {
  if (!ownerOf(fn))
    return !!declaration && !functionOf(fn) && (callersOf(fn).isExported || !callersOf(wrapper).isExported);
  const describeAccess = ({ parent }: FunctionNode): string =>
    parent.type === 'MethodDefinition'
      ? [parent.static, parent.accessibility ?? 'public', parent.key.type].join()
      : parent.type;
  return (
    describeAccess(fn) === describeAccess(wrapper) &&
    listDeclaredTypes(call).every((type) => findDeclaringType(type, functionName(fn)))
  );
}
