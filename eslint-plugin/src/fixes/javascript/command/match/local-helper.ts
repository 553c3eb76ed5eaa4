/** Decides whether a script and its warning go into one function of the file, rather than to each release or renewal. */
import { isOnePattern } from 'lockproof-engine';
import { functionName, propertyName } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import type { Site } from '../../../../project/description/sites/index.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { functionsAround, isOptionalChain, unwrap } from '../../../../semantic/syntax/ast.ts';
import type { RedisCommand } from '../../../../semantic/redis/commands.ts';
import { ownerOf } from '../../../../semantic/types/contracts.ts';
import { asParameter, resultsOf } from '../../../../semantic/syntax/functions.ts';
import { targetOf, valuesOf } from '../../../../semantic/resolution/definitions.ts';
import { callersOf } from '../../../../semantic/resolution/references.ts';
import { isDropped } from '../../../../semantic/flow/reply-uses.ts';
import {
  fileOf,
  hasNodeOfType,
  isTypeScript,
  nodesIn,
  sourceOf,
  textOf,
} from '../../../../semantic/sources.ts';
import { evaluateKey } from '../../../../semantic/strings/evaluate.ts';
import { hasType } from '../../../../semantic/types/infer.ts';
import { resolve } from '../../../../semantic/resolution/values.ts';
import {
  asConstant,
  bindingOf,
  declaratorOf,
  readsOf,
  variableNamed,
} from '../../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.ts';
import { isAlwaysSet, writeOwnWarning } from '../../text/logger.ts';
import { annotatedTypeOf } from '../../text/parameters.ts';
import { listCompareAndDeletes, listOtherCallees } from '../../wrapper/own-release.ts';
import { matchReply } from './reply.ts';
import type { Script } from './sender.ts';

export interface LocalHelper {
  readonly name: string;
  readonly script: Script;
  readonly client: Node;
  /** True if the client is a local variable, which each call has to pass. */
  readonly takesClient: boolean;
  /** The type of that parameter in TypeScript. */
  readonly clientType: string | null;
  /** The method that the helper follows, or the first statement of its module. */
  readonly host: Node;
  /** True if an earlier fix has written it. */
  readonly exists: boolean;
}

/** Null if the command reads as well in place, or if its client, its logger or the type of its key is known only there. */
export function matchLocalHelper(
  use: JavaScriptUse,
  script: Script,
  all: readonly Site[],
): LocalHelper | null {
  const { call, command, key } = use;
  const client = command.receiver;
  const [name, isPlain] = script.ttl
    ? [`renew${OWNER_SUFFIX}`, isPlainRenewal]
    : [`delete${OWNER_SUFFIX}`, isPlainRelease];
  const { callee, reply } = script.channel;
  if (callee.kind !== 'method' || callee.lacking || reply !== 'promise') return null;
  if (!client || !isPlain(use) || hasNodeOfType(client, 'Super')) return null;
  const takesClient = isLocal(client);
  const clientType = takesClient ? writeTypeOf(client) : null;
  const hasClient = takesClient ? !!clientType : isAlwaysSet(unwrap(client));
  if (isTypeScript(call) && !(hasClient && hasType(key, 'string'))) return null;
  const host = findHost(call, !takesClient && hasNodeOfType(client, 'ThisExpression'));
  if (!host) return null;
  const exists = listCompareAndDeletes(command, takesClient).some(
    ({ fn, script: sent }) =>
      functionName(fn) === name &&
      (ownerOf(fn) ? fn.parent : fn).parent === host.parent &&
      sent.keys.every(asParameter) &&
      onlySends(fn, sent) &&
      // A helper that is given its client spells `eval` for the library of its callers.
      (!takesClient ||
        callersOf(fn).calls.some(({ arguments: [given] }) => given && isSameClient(given, client))),
  );
  const alike = all.filter((site) => site.use.path === use.path && isPlain(site.use));
  // A later fix may rewrite a twin of this command, and both should read alike.
  const { commands } = fileOf(call).facts();
  const isLockKey = (other: Node): boolean =>
    isOnePattern(evaluateKey(key).pattern, evaluateKey(other).pattern);
  const twinWants = commands
    .filter((other) => other.call !== call && other.op === command.op && !other.queued)
    .some((other) =>
      script.ttl
        ? textOf(other.call) === textOf(call)
        : other.keys.every(isLockKey) && needsCallback(other.call),
    );
  const isWanted = alike.length > 1 || twinWants || needsCallback(call);
  const isNameFree = (): boolean => nodesIn(sourceOf(call).ast).every((node) => propertyName(node) !== name);
  // Any such command of the file may get to share the helper.
  const hasOneClient = commands.every(
    ({ op, queued, receiver }) =>
      (op !== command.op && !alike.some((site) => site.use.command.op === op)) ||
      queued ||
      !receiver ||
      (textOf(receiver) === textOf(client) &&
        isLocal(receiver) === takesClient &&
        (!takesClient || !isTypeScript(call) || writeTypeOf(receiver) === clientType)),
  );
  return exists || (isWanted && hasOneClient && isNameFree())
    ? { name, script, client, takesClient, clientType, host, exists }
    : null;
}

/** False for a user's function of that name which does more than send the script, log, and return the reply. */
function onlySends(fn: FunctionNode, sent: RedisCommand): boolean {
  const [result, another] = resultsOf(fn);
  const reply =
    result?.type === 'CallExpression' && textOf(result.callee) === 'Number' ? result.arguments[0] : result;
  return (
    !!reply &&
    !another &&
    resolve(reply) === sent.call &&
    listOtherCallees(fn, sent).every((callee) => writeOwnWarning(sent.call, '')?.startsWith(callee)) &&
    nodesIn(fn.body).every(({ type }) => !/^(?:AssignmentExpression|Throw|Try|Update)/.test(type))
  );
}

/** The type of a local client, as the module can name it: its annotation, or the result of the function that provides it. */
function writeTypeOf(client: Node): string | null {
  const [declared] = bindingOf(client)?.identifiers ?? [];
  const type = declared && !declared.optional ? annotatedTypeOf(declared) : undefined;
  if (type)
    return type.type === 'TSTypeReference' && !type.typeArguments && !isLocal(type) ? textOf(type) : null;
  const value = declaratorOf(asConstant(bindingOf(client)))?.init;
  const call = value?.type === 'AwaitExpression' ? value.argument : value;
  if (call?.type !== 'CallExpression' || call.callee.type !== 'Identifier') return null;
  if (call.arguments.length > 0 || call.typeArguments || isLocal(call.callee)) return null;
  const named = findDeclaredClient(call.callee, call !== value);
  if (named) return named;
  const result = `ReturnType<typeof ${call.callee.name}>`;
  const settled = call === value ? result : `Awaited<${result}>`;
  return isAlwaysSet(client) ? settled : `NonNullable<${settled}>`;
}

/** The `Redis` of a function in this file that declares `Promise<Redis | null>`. A type of the project could hide a `null`. */
function findDeclaredClient(callee: Node, isAwaited: boolean): string | null {
  const fn = targetOf(callee);
  const [declared, overload] = bindingOf(callee)?.identifiers ?? [];
  if (!fn || sourceOf(fn) !== sourceOf(callee) || fn.typeParameters) return null;
  if (!declared || overload || annotatedTypeOf(declared) || functionsAround(fn).length > 0) return null;
  const result = fn.returnType?.typeAnnotation;
  const isPromise = result?.type === 'TSTypeReference' && textOf(result.typeName) === 'Promise';
  const settled = isAwaited && isPromise ? result.typeArguments?.params[0] : result;
  const [type, another] = (settled?.type === 'TSUnionType' ? settled.types : [settled]).filter(
    (one) => one?.type !== 'TSNullKeyword' && one?.type !== 'TSUndefinedKeyword',
  );
  if (another || type?.type !== 'TSTypeReference' || type.typeArguments) return null;
  const [imported] = variableNamed(fn, textOf(type))?.identifiers ?? [];
  return imported && valuesOf(imported)[0]?.kind === 'package' ? textOf(type) : null;
}

const isSameClient = (one: Node, other: Node): boolean => textOf(resolve(one)) === textOf(resolve(other));

/** True if the expression reads a variable of a function. */
const isLocal = (expression: Node): boolean =>
  nodesIn(expression).some((node) => {
    const variable = bindingOf(node);
    return !!variable && readsOf(variable).includes(node) && variable.scope.block.type !== 'Program';
  });

const isPlainRelease = (use: JavaScriptUse): boolean =>
  use.role === 'release' && use.command.op === 'del' && isDirect(use);

const isPlainRenewal = (use: JavaScriptUse): boolean =>
  use.role === 'renew' && !use.guard && isDropped(use.call) && isDirect(use);

const isDirect = ({ call, command, wrappers }: JavaScriptUse): boolean =>
  !command.queued && !command.callback && wrappers.length === 0 && !isOptionalChain(call);

/** True if the warning could only follow in a `.then`. */
const needsCallback = (call: CallExpression): boolean =>
  matchReply(call, { isUnread: false, isConditional: false }, true).kind === 'promise';

/** The outermost place that has the same logger as the command. */
function findHost(call: Node, needsThis: boolean): Node | undefined {
  const member = functionsAround(call).find(({ type }) => type !== 'ArrowFunctionExpression')?.parent;
  const hosts = [
    ...(needsThis ? [] : sourceOf(call).ast.body.slice(0, 1)),
    ...(member?.type === 'MethodDefinition' && !member.static ? [member] : []),
  ];
  return hosts.find((host) => writeOwnWarning(host, '') === writeOwnWarning(call, ''));
}
