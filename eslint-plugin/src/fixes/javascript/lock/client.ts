/** Identifies the Redis client behind a command, and how generated code can name it. */
import { commandSpec } from 'lockproof-engine/commands';
import { installedMajor } from '../../../workspace/packages.js';
import { hasOwnShape } from '../../../semantic/type-annotations.js';
import {
  calledOn,
  calleeName,
  classOf,
  functionOf,
  isOptionalChain,
  rootOf,
  stringValue,
  unwrap,
} from '../../../semantic/ast.js';
import { bindingOf, isReassigned, variableNamed } from '../../../semantic/variables.js';
import { clientOf, libraryOf } from '../../../semantic/clients.js';
import { replyNode, type RedisCommand } from '../../../semantic/commands.js';
import { importOf, resolve } from '../../../semantic/values.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import { valuesOf, type Definition } from '../../../semantic/definitions.js';
import { asParameter, isInCleanup, isInvocation } from '../../../semantic/functions.js';
import { isLogCall } from '../../../semantic/logging.js';
import { isDropped } from '../../../semantic/reply-uses.js';
import { fileOf, nodesIn, textOf } from '../../../semantic/sources.js';
import { decline } from '../../plan/draft.js';
import { contains, propertyName } from 'lockproof-engine/syntax';
import { operandText } from '../text/edits.js';
import type { JavaScriptUse } from './uses.js';
import { liftKey, liftOperand } from './generic-wrappers.js';
import {
  packagesOf,
  type ClientLibrary,
  libraryOfSpelling,
  returnsPromises,
  dialectOf,
  hasBooleanFlags,
} from 'lockproof-engine/clients';
import { PROJECT } from '../../../semantic/reach.js';
import { qualifiedNameOf } from '../../../semantic/built-ins.js';
import { libraryOfFramework } from '../../../semantic/framework-clients.js';
import { restIndexOf } from '../../../project/key-search/keys.js';
import { findCustomSetting } from './custom-client.js';

export interface IdentifiedClient {
  readonly library: ClientLibrary | null;
  /** `traced` to its package; `inferred` from the project's dependencies, with a framework or the spelling of SET; or `guessed` from the spelling alone. */
  readonly certainty: 'guessed' | 'inferred' | 'traced';
}

/**
 * Declines unless the command is a plain promise call on a real client.
 * @param isBypassed true if the command is a wrapper's, and the fix passes one key to the client itself
 */
export function identifyClient(
  { call, receiver, queued, callback, keys, op, options }: RedisCommand,
  isBypassed = false,
): IdentifiedClient {
  if (queued || (receiver && followsMulti(call, receiver))) decline('inPipeline', call);
  if (callback) decline('answersCallback', call);
  const isTaken = !!receiver && !calledOn(call);
  if (isTaken && !isBoundToPromiseClient(call, receiver)) decline('takenMethod', call);
  if (!receiver) decline('sentElsewhere', call);
  if (!isTaken && calleeName(call)?.endsWith('Async')) decline('takenMethod', call);
  const spreadsKnownOptions = op === 'set' && !options.hidden && options.nx;
  if (keys.length !== 1 || (!isBypassed && !spreadsKnownOptions && hasSpread(call)))
    decline('severalKeys', call);
  const { path } = fileOf(call);
  const definitions = valuesOf(receiver);
  const traced = clientOf(receiver, PROJECT);
  if (traced === 'adapter' || traced === 'lookAlike' || traced === 'redis-mock' || hasOwnShape(receiver))
    decline('otherClient', call);
  const spelled = fileOf(call)
    .facts()
    .commands.find(
      (other) =>
        other.options.nx &&
        other.op === 'set' &&
        other.receiver &&
        textOf(unwrap(other.receiver)) === textOf(unwrap(receiver)),
    );
  const provided = traced ? null : libraryOfFramework(receiver);
  const library = traced ?? libraryOfSpelling(spelled?.options.spelling ?? 'none') ?? provided;
  if (!returnsPromises(library, installedMajor(path, 'redis'))) decline('otherClient', call);
  const setting = findCustomSetting(call);
  if (setting) decline('customClient', setting);
  if (definitions.some(isProxy)) return { library, certainty: 'guessed' };
  if (traced) return { library, certainty: 'traced' };
  if (provided && library === provided) return { library, certainty: 'inferred' };
  const isInstalled = library && packagesOf(library).some((name) => installedMajor(path, name) !== null);
  return { library, certainty: isInstalled && !isUnresolvedImport(receiver) ? 'inferred' : 'guessed' };
}

/**
 * True for the call of `promisify(redis.del).bind(redis)`, if `redis` still names that client there. Only ioredis answers both with
 * a callback and with a promise.
 */
function isBoundToPromiseClient(call: CallExpression, receiver: Node): boolean {
  const client = bindingOf(receiver);
  const [bind, another] = nodesIn(resolve(call.callee))
    .filter((node) => node.type === 'CallExpression')
    .filter((node) => calleeName(node) === 'bind');
  const [self, preset] = bind?.arguments ?? [];
  const method = bindingOf(call.callee);
  return (
    !!client &&
    !!method &&
    !!self &&
    !another &&
    !preset &&
    bindingOf(self) === client &&
    variableNamed(call, client.name) === client &&
    ![client, method].some(isReassigned) &&
    !!dialectOf(libraryOf(receiver, PROJECT)).takesCallbacks
  );
}

/** A spread in the stored value, as in `JSON.stringify({ ...lock })`, adds no argument. */
export const hasSpread = ({ arguments: args }: CallExpression): boolean =>
  args
    .flatMap((one) => (one.type === 'ArrayExpression' ? one.elements : one))
    .some((one) => one?.type === 'SpreadElement');

/** After `await client.multi()` as a statement, the client itself queues the commands. */
const followsMulti = (command: CallExpression, receiver: Node): boolean =>
  nodesIn(functionOf(command) ?? command).some(
    (call) =>
      call.type === 'CallExpression' &&
      call.range[1] <= command.range[0] &&
      calleeName(call) === 'multi' &&
      replyNode(call).parent?.type === 'ExpressionStatement' &&
      textOf(calledOn(call) ?? call) === textOf(unwrap(receiver)),
  );

/** A proxy may forward only some commands. One that indexes an object by the requested name, and singles out none, forwards them all. */
const isProxy = ({ node }: Definition): boolean =>
  node?.type === 'NewExpression' &&
  qualifiedNameOf(node.callee) === 'Proxy' &&
  (!nodesIn(node).some(forwardsByName) ||
    nodesIn(node).some((one) => commandSpec(stringValue(one)?.toLowerCase() ?? '')));

const forwardsByName = (node: Node): boolean =>
  node.type === 'MemberExpression' &&
  (node.computed ? unwrap(node.property).type === 'Identifier' : qualifiedNameOf(node) === 'Reflect.get');

/** A module that cannot be read, or a foreign package, may export a wrapper. */
function isUnresolvedImport(receiver: Node): boolean {
  return (
    importOf(receiver) !== null && valuesOf(receiver).every(({ kind, node }) => kind === 'package' || !node)
  );
}

/** An expression for the client at the place of a use; null behind a wrapper that cannot be bypassed. */
export function findClientText({ call, command, wrappers }: JavaScriptUse): string | null {
  const { receiver } = command;
  if (receiver && wrappers.length === 0) return receiver.type === 'Super' ? 'this' : operandText(receiver);
  const [fn, [key]] = [functionOf(command.call), command.keys];
  if (
    !receiver ||
    !fn ||
    wrappers.length > 1 ||
    isOptionalChain(call) ||
    !key ||
    !(asParameter(key) ?? restIndexOf(key) !== null) ||
    !liftKey(key, wrappers) ||
    !onlyForwards(fn, command) ||
    !isDropped(call)
  )
    return null;
  const passed = liftOperand(receiver, wrappers);
  if (passed) return operandText(passed);
  const variable = bindingOf(receiver);
  const isInScope = variable
    ? variableNamed(call, variable.name) === variable
    : rootOf(receiver).type === 'ThisExpression' &&
      calledOn(call)?.type === 'ThisExpression' &&
      classOf(call) === classOf(fn);
  if (isInScope) return textOf(receiver);
  const service = calledOn(call);
  // A wrapper for several keys cannot get a copy for one.
  const accessor = service && fn.params.at(-1)?.type === 'RestElement' ? findAccessor(fn, receiver) : null;
  return service && accessor && `${operandText(service)}.${accessor}`;
}

/** The public member through which a wrapper's class hands out its client, such as `getClient()`. */
function findAccessor(method: FunctionNode, client: Node): string | null {
  const members = (classOf(method)?.body.body ?? []).filter((member) => member.type === 'MethodDefinition');
  const accessor = members.find(({ accessibility, key, value, static: isStatic }) => {
    const [only, another] = value.body?.body ?? [];
    const result = only?.type === 'ReturnStatement' && !another ? only.argument : null;
    const isPlain =
      (accessibility ?? 'public') === 'public' && key.type === 'Identifier' && !isStatic && !value.async;
    return isPlain && value.params.length === 0 && !!result && textOf(result) === textOf(client);
  });
  return accessor ? textOf(accessor.key) + (accessor.kind === 'get' ? '' : '()') : null;
}

export const clientText = (use: JavaScriptUse): string =>
  findClientText(use) ?? decline('sentElsewhere', use.call);

/** True if bypassing the wrapper loses nothing: it has no branch, no other call, and swallows no error. */
export const onlyForwards = (fn: Node, { call }: RedisCommand): boolean =>
  nodesIn(fn).every((node) => {
    if (node.type === 'CatchClause') return node.body.body.at(-1)?.type === 'ThrowStatement';
    if (!isInvocation(node)) return node.type !== 'IfStatement' || testsForKeys(node.test);
    return contains(call, node) || (isInCleanup(node) && isLogCall(node));
  });

/** True for `keys.length` and `keys.length === 0` on a rest parameter, which the fix fills with one key. */
function testsForKeys(test: Node): boolean {
  if (test.type === 'UnaryExpression') return testsForKeys(test.argument);
  if (test.type === 'BinaryExpression') return textOf(test.right) === '0' && testsForKeys(test.left);
  return (
    test.type === 'MemberExpression' && propertyName(test) === 'length' && restIndexOf(test.object) !== null
  );
}

/** True for clients that turn the 1 and 0 of EXPIRE and SETNX into booleans. */
export const repliesWithBooleans = (command: RedisCommand): boolean =>
  !!hasBooleanFlags(identifyClient(command).library, installedMajor(fileOf(command.call).path, 'redis'));
