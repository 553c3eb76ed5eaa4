/** Identifies the Redis client behind a command, and how generated code can name it. */
import { isWrittenAsRaw } from 'lockproof-engine';
import {
  dialectOf,
  hasBooleanFlags,
  libraryOfSpelling,
  packagesOf,
  PLATFORMS_WITHOUT_SCRIPTS,
  returnsPromises,
  type ClientLibrary,
} from 'lockproof-engine/clients';
import { contains, endsWithThrow, propertyName } from 'lockproof-engine/syntax';
import { scriptDialectOf } from '../../../locks/dialects.ts';
import { mayBeBatch } from '../../../project/description/premises/client.ts';
import { liftKey, liftOperand } from '../../../project/description/uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { restIndexOf } from '../../../project/key-search/keys.ts';
import {
  calledOn,
  calleeName,
  classOf,
  functionOf,
  isOptionalChain,
  rootOf,
  unwrap,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import { clientOf, clientsOf, hasWrongType, libraryOf } from '../../../semantic/redis/clients.ts';
import { replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { skipsKeyPrefix } from '../../../semantic/redis/key-prefix.ts';
import { valuesOf, type Definition } from '../../../semantic/resolution/definitions.ts';
import { libraryOfFramework } from '../../../semantic/redis/framework-clients.ts';
import {
  asParameter,
  invocationOf,
  isInTryHandler,
  isInvocation,
  senderOf,
} from '../../../semantic/syntax/functions.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { DISPATCH, PROJECT } from '../../../semantic/reach.ts';
import { referencesTo } from '../../../semantic/resolution/references.ts';
import { holderOf, isDropped } from '../../../semantic/flow/reply-uses.ts';
import { commandAt, fileOf, isTypeScript, nodesIn, nodesOfType, textOf } from '../../../semantic/sources.ts';
import { onlyStatementOf } from '../../../semantic/syntax/statements.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import { hasOwnShape } from '../../../semantic/types/own-shape.ts';
import { annotationOf } from '../../../semantic/types/type-annotations.ts';
import { importOf, resolve } from '../../../semantic/resolution/values.ts';
import { asConstant, bindingOf, variableNamed } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { dependsOn, installedMajor } from '../../../workspace/packages.ts';
import { caveatAt, decline, doubtsAt, type Caveat } from '../../draft/index.ts';
import { operandText } from '../text/edits.ts';
import { namesSameAt } from '../text/names.ts';
import { isOfOtherClient, listCustomSettings } from './custom-client.ts';
import { isOpaqueProxy } from './proxy.ts';
import { replacesSending } from './send-override.ts';
import { listOtherTargets } from '../wrapper/implementations.ts';
import { listDeclaredTypes } from '../wrapper/family.ts';

interface IdentifiedClient {
  readonly library: ClientLibrary | null;
  /** `traced` to its package; `inferred` from the project's dependencies, with a framework or the spelling of SET; or `guessed` from the spelling alone. */
  readonly certainty: 'guessed' | 'inferred' | 'traced';
  /** Why the client may not answer a new command. With any, it counts as guessed. */
  readonly doubts: readonly Caveat[];
}

/** Declines unless the command is a plain promise call on a real client. For a fix that sends a script, `channelOf` knows more ways. */
export function identifyClient(command: RedisCommand): IdentifiedClient {
  const { call, receiver, callback } = command;
  assertSentAlone(command, false);
  if (callback) decline('answersCallback', call);
  if (!receiver) decline('sentElsewhere', call);
  if (skipsKeyPrefix(call)) decline('skipsKeyPrefix', call);
  const isTaken = calledOn(call)
    ? calleeName(call)?.endsWith('Async')
    : !isBoundToPromiseClient(call, receiver);
  if (isTaken) decline('takenMethod', call);
  const client = withSettings(traceClient(receiver, call), receiver, call);
  if (!hasPromises(call, client.library)) decline('answersCallback', call);
  return client.settings[0] ? decline('customClient', client.settings[0]) : client;
}

/** An unidentified client may ignore the NX that a fix writes, and every request would then get the lock. The doubt names its `set` if known. */
export function doubtAboutNx({ call }: RedisCommand): Caveat {
  const [standIn] = targetsOf(call).functions;
  return standIn ? caveatAt('standInMayIgnoreNx', standIn) : caveatAt('unknownSpelling', call);
}

/** Where the version of node-redis is unknown, a callback shows that it is an old one. */
export const hasPromises = (call: Node, library: ClientLibrary | null, isNodeStyle = false): boolean =>
  returnsPromises(library, installedMajor(fileOf(call).path, 'redis') ?? (isNodeStyle ? 0 : null));

/** Declines a command that is queued or names several keys, and any on a platform without scripts. */
export function assertSentAlone(
  { call, receiver, queued, keys, op, options }: RedisCommand,
  allowsSpread: boolean,
): void {
  if (isOnPlatformWithoutScripts(receiver ?? call)) decline('noScripts', call);
  if (queued || (receiver && (followsMulti(call, receiver) || mayBeBatch(receiver))))
    decline('inPipeline', call);
  const spreadsKnownOptions = op === 'set' && !options.hidden && options.nx;
  if (keys.length !== 1 || (!allowsSpread && !spreadsKnownOptions && hasSpread(call)))
    decline('severalKeys', call);
}

/** Adds the settings that change this client's values or replies. Those of another client are a doubt. */
export function withSettings(
  client: IdentifiedClient,
  receiver: Node,
  call: CallExpression,
): IdentifiedClient & { readonly settings: readonly Node[] } {
  const all = listCustomSettings(call);
  const settings = all.filter((setting) => !isOfOtherClient(setting, receiver));
  // A container or a caller may supply the project's own object where a client is declared.
  const standIns = client.doubts.length === 0 ? targetsOf(call).functions.slice(0, 1) : [];
  const others = all.filter((setting) => !settings.includes(setting));
  const doubts = [
    ...client.doubts,
    ...doubtsAt('stubClient', standIns),
    ...doubtsAt('customSetting', others),
  ];
  return { ...client, certainty: doubts.length > 0 ? 'guessed' : client.certainty, doubts, settings };
}

/** On such a platform, any client that is not traced to a library is taken for the platform's own, however it is wrapped or typed. */
function isOnPlatformWithoutScripts(client: Node): boolean {
  const packages = valuesOf(client).flatMap((one) => (one.kind === 'package' ? one.name : []));
  const isUsed = (platform: string): boolean =>
    dependsOn(fileOf(client).path, platform) ||
    packages.some((name) => name === platform || name.startsWith(`${platform}/`));
  return PLATFORMS_WITHOUT_SCRIPTS.some(isUsed) && !libraryOf(client, PROJECT);
}

export function assertDeclaredAsProvided(receiver: Node | null): void {
  if (receiver && hasWrongType(receiver)) decline('wrongClientType', receiver);
}

/** The library that reads the options of this client's SET NX as its file spells them. */
export const findSpelledLibrary = (receiver: Node): ClientLibrary | null =>
  libraryOfSpelling(listSets(receiver).find(({ options }) => options.nx)?.options.spelling ?? 'none');

/** The library that takes the keys of a script as this call passes them. */
function findLibraryOfScript(call: CallExpression): ClientLibrary | null {
  const command = commandAt(call);
  return command ? scriptDialectOf(command) : null;
}

/** The commands that the file sends through this client. */
export function listCommandsOn(client: Node): RedisCommand[] {
  const { commands } = fileOf(client).facts();
  return commands.filter(({ receiver }) => receiver && textOf(unwrap(receiver)) === textOf(unwrap(client)));
}

const listSets = (client: Node): RedisCommand[] => listCommandsOn(client).filter(({ op }) => op === 'set');

/** True for a platform's own store, such as `kv.set(key, { token }, { ttlSec })`. Only Upstash takes objects, and spells its options otherwise. */
const storesObjects = (receiver: Node): boolean =>
  listSets(receiver).some(
    ({ value, options }) =>
      !!value && resolve(value).type === 'ObjectExpression' && options.spelling !== 'lower',
  );

/** @param isNodeStyle true if the command answers a callback, as those of an old node-redis do */
export function traceClient(receiver: Node, call: CallExpression, isNodeStyle = false): IdentifiedClient {
  const traced = clientOf(receiver, PROJECT);
  assertDeclaredAsProvided(receiver);
  if (hasOwnShape(receiver)) decline('narrowClientType', call);
  if (traced === 'adapter' || traced === 'lookAlike' || traced === 'redis-mock')
    return findClientBesideStub(receiver) ?? decline('otherClient', call);
  // What looks like a command is then a method of the project's own object.
  if (
    !traced &&
    targetsOf(call).functions.length > 0 &&
    !valuesOf(receiver, DISPATCH).some(({ kind }) => kind === 'package')
  )
    decline('sentElsewhere', call);
  const provided = traced ? null : libraryOfFramework(receiver);
  const { path } = fileOf(call);
  const isOldNodeRedis =
    isNodeStyle &&
    !dependsOn(path, 'ioredis') &&
    dependsOn(path, 'redis') &&
    !hasPromises(call, 'node-redis', true);
  const library =
    traced ??
    (isOldNodeRedis ? 'node-redis' : findSpelledLibrary(receiver)) ??
    provided ??
    findLibraryOfScript(call);
  const isInstalled = (): boolean =>
    isOldNodeRedis || (!!library && packagesOf(library).some((name) => installedMajor(path, name) !== null));
  const isKnown =
    !!traced || (!!provided && library === provided) || (isInstalled() && !isUnresolvedImport(receiver));
  // A client that gets its commands as words may be hand-written, whatever else is installed.
  if (!traced && isWrittenAsRaw(calleeName(call) ?? '')) decline('otherClient', call);
  if (!library && storesObjects(receiver)) decline('otherClient', call);
  return isKnown && !valuesOf(receiver).some(isOpaqueProxy) && !replacesSending(call)
    ? { library, certainty: traced ? 'traced' : 'inferred', doubts: [] }
    : { library, certainty: 'guessed', doubts: [caveatAt('unknownClient', call)] };
}

/** For a choice such as `isOffline ? new Stub() : new Redis()`. Null in TypeScript if `eval` would not compile on that union. */
function findClientBesideStub(receiver: Node): IdentifiedClient | null {
  const definitions = valuesOf(receiver);
  const isStub = (one: Definition): boolean =>
    one.kind !== 'package' && clientsOf(one, PROJECT).includes('adapter');
  const [library, another] = new Set(
    definitions.flatMap((one) => (isStub(one) ? [] : clientsOf(one, PROJECT))),
  );
  const stubs = definitions.flatMap((one) => (isStub(one) ? (one.node ?? []) : []));
  if (!library || another || library === 'adapter' || library === 'lookAlike' || stubs.length === 0)
    return null;
  if (isTypeScript(receiver) && annotationOf(receiver)?.type !== 'TSAnyKeyword' && !stubs.every(losesItsType))
    return null;
  return { library, certainty: 'guessed', doubts: doubtsAt('stubClient', stubs) };
}

/** True if the object, or an instance of the class, is cast or stored in a variable of type `any`. */
const losesItsType = (stub: Node): boolean =>
  [stub, ...referencesTo(stub)]
    .map((one) => invocationOf(one) ?? one)
    .some((made) => {
      const value = made.parent?.type === 'ConditionalExpression' ? made.parent : made;
      const [name] = holderOf(value)?.identifiers ?? [];
      return (
        [made, value].some((one) => wrapped(one).type === 'TSAsExpression') ||
        name?.typeAnnotation?.typeAnnotation.type === 'TSAnyKeyword'
      );
    });

/**
 * True for the call of `promisify(redis.del).bind(redis)`, if `redis` still names that client there. Only ioredis answers both with
 * a callback and with a promise.
 */
export function isBoundToPromiseClient(call: CallExpression, receiver: Node): boolean {
  const client = asConstant(bindingOf(receiver));
  const calls = nodesOfType(resolve(call.callee), 'CallExpression');
  const [bind, another] = calls.filter((one) => calleeName(one) === 'bind');
  const [self, preset] = bind?.arguments ?? [];
  if (!client || !asConstant(bindingOf(call.callee))) return false;
  const isBound = !!self && !another && !preset && bindingOf(self) === client;
  return isBound && namesSameAt(receiver, call) && !!dialectOf(libraryOf(receiver, PROJECT)).takesCallbacks;
}

/** A spread in the stored value, as in `JSON.stringify({ ...lock })`, adds no argument. */
export const hasSpread = ({ arguments: args }: CallExpression): boolean =>
  args
    .flatMap((one) => (one.type === 'ArrayExpression' ? one.elements : one))
    .some((one) => one?.type === 'SpreadElement');

/** After `await client.multi()` as a statement, the client itself queues the commands. */
const followsMulti = (command: CallExpression, receiver: Node): boolean =>
  nodesOfType(functionOf(command) ?? command, 'CallExpression').some(
    (call) =>
      call.range[1] <= command.range[0] &&
      calleeName(call) === 'multi' &&
      replyNode(call).parent?.type === 'ExpressionStatement' &&
      textOf(calledOn(call) ?? call) === textOf(unwrap(receiver)),
  );

/** A module that cannot be read, or a foreign package, may export a wrapper. */
function isUnresolvedImport(receiver: Node): boolean {
  return (
    importOf(receiver) !== null && valuesOf(receiver).every(({ kind, node }) => kind === 'package' || !node)
  );
}

/** An expression for the client at the place of a use; null behind a wrapper that cannot be bypassed. */
export function findClientText(use: JavaScriptUse): string | null {
  const { call, command, wrappers } = use;
  const { receiver } = command;
  if (receiver && wrappers.length === 0) return receiver.type === 'Super' ? 'this' : operandText(receiver);
  const fn = functionOf(command.call);
  if (!fn || command.callback || !onlyForwards(fn, command) || !isDropped(call)) return null;
  // A wrapper for several keys cannot get a copy for one.
  return findClientBehind(use, (name) => name !== calledOn(call) || fn.params.at(-1)?.type === 'RestElement');
}

/**
 * An expression for a wrapper's client at the place of its call. Null if there is none, or if the client gets another key.
 * @param mayUse decides about each operand of the call that the expression would repeat
 */
export function findClientBehind(use: JavaScriptUse, mayUse: (operand: Node) => boolean): string | null {
  const { call, command, wrappers } = use;
  const [fn, [key], { receiver }] = [functionOf(command.call), command.keys, command];
  if (!receiver || !fn || !key || wrappers.length !== 1 || isOptionalChain(call)) return null;
  // A pool only lends its client.
  if (fn !== senderOf(key)) return null;
  if (!calledOn(command.call) && !isBoundToPromiseClient(command.call, receiver)) return null;
  const passesKeyOn = (asParameter(key) ?? restIndexOf(key) !== null) && liftKey(key, wrappers);
  if (!passesKeyOn || listOtherTargets(use).length > 0) return null;
  const passed = liftOperand(receiver, wrappers);
  if (passed) return mayUse(passed) ? operandText(passed) : null;
  const [variable, service] = [bindingOf(receiver), calledOn(call)];
  const isInScope = variable
    ? variableNamed(call, variable.name) === variable
    : rootOf(receiver).type === 'ThisExpression' &&
      service?.type === 'ThisExpression' &&
      classOf(call) === classOf(fn);
  if (isInScope) return textOf(receiver);
  const isOfClass = listDeclaredTypes(call).every((type) => type === classOf(fn));
  const accessor = service && isOfClass && mayUse(service) ? findAccessor(fn, receiver) : null;
  return service && accessor && `${operandText(service)}.${accessor}`;
}

/** The public member through which a wrapper's class hands out its client, such as `getClient()`. */
function findAccessor(method: FunctionNode, client: Node): string | null {
  const members = (classOf(method)?.body.body ?? []).filter((member) => member.type === 'MethodDefinition');
  const accessor = members.find(({ accessibility, key, value, static: isStatic }) => {
    const only = value.body && onlyStatementOf(value.body);
    const result = only?.type === 'ReturnStatement' ? only.argument : null;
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
    if (node.type === 'CatchClause') return endsWithThrow(node.body);
    if (!isInvocation(node)) return node.type !== 'IfStatement' || testsForKeys(node.test);
    return contains(call, node) || (isInTryHandler(node) && isLogCall(node));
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
export const repliesWithBooleans = (
  command: RedisCommand,
  library = identifyClient(command).library,
): boolean => !!hasBooleanFlags(library, installedMajor(fileOf(command.call).path, 'redis'));
