/**
 * Describes how a project sends a command, so that the script which replaces it goes the same way.
 *
 *     redis.del(key)                        redis.eval(SCRIPT, 1, key, token), or the runtime
 *     redis.del(key, callback)              redis.eval(SCRIPT, 1, key, token, callback)
 *     delAsync(key)                         evalAsync(SCRIPT, 1, key, token), which is promisified like `delAsync`
 *     wire.sendCommand(['DEL', key])        wire.sendCommand(['EVAL', SCRIPT, '1', key, token])
 *     command('DEL', key)                   command('EVAL', SCRIPT, '1', key, token)
 */
import { isWrittenAsRaw } from 'lockproof-engine';
import {
  dialectOf,
  UNSUPPORTED_CLIENTS,
  type ClientLibrary,
  type ScriptForm,
} from 'lockproof-engine/clients';
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { calledOn, calleeName, membersOf, stringValue } from '../../../semantic/syntax/ast.ts';
import { clientsOf, libraryOf } from '../../../semantic/redis/clients.ts';
import { batchOf, callbackOf, replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { mayHaveKeyPrefix, skipsKeyPrefix } from '../../../semantic/redis/key-prefix.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { invocationOf } from '../../../semantic/syntax/functions.ts';
import { DECLARED, DISPATCH, PROJECT } from '../../../semantic/reach.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { fileOf, nodesOfType, searchPrograms, sourceOf, textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { asConstant, bindingOf, declaratorOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node, TSESTree } from '../../../support/types.ts';
import { dependsOn } from '../../../workspace/packages.ts';
import { caveatAt, decline, doubtsAt, type Caveat } from '../../draft/index.ts';
import { stringLiteral } from '../text/edits.ts';
import {
  assertSentAlone,
  findSpelledLibrary,
  hasPromises,
  isBoundToPromiseClient,
  listCommandsOn,
  traceClient,
  withSettings,
} from './client.ts';
import { repliesNumbersAsText } from './custom-client.ts';
import type { Shape } from '../../../project/description/shapes.ts';

/** `words` is `send('EVAL', S, '1', key)`. The two other raw forms have the list of their namesakes. */
export type ArgumentForm = ScriptForm | 'words';

type Callee =
  /** `lacking` is the project's own type of the client, if that has yet to declare the method. */
  | { readonly kind: 'method'; readonly name: string; readonly lacking?: Shape }
  | { readonly kind: 'function'; readonly text: string }
  /** The declaration of the command's function, and the name of the method in it. */
  | { readonly kind: 'promisified'; readonly declarator: TSESTree.VariableDeclarator; readonly method: Node };

export interface Channel {
  readonly library: ClientLibrary | null;
  /** Null for an unidentified client, whose spelling only the runtime can find out. */
  readonly form: ArgumentForm | null;
  readonly callee: Callee;
  /** Where the reply arrives. With `text`, a failure is the truthy `'0'`. */
  readonly reply: 'callback' | 'promise' | 'text';
  /** True if the runtime accepts the client, by its behaviour and by its type. */
  readonly suitsRuntime: boolean;
  readonly doubts: readonly Caveat[];
}

/**
 * @param isBypassed true if the command is a wrapper's, and the fix passes one key to the client itself
 * @throws {Obstacle} unless there is a way to send a script in the command's place
 */
export function channelOf(command: RedisCommand, isBypassed = false): Channel {
  const { call, receiver } = command;
  assertSentAlone(command, isBypassed);
  const isRaw = isWrittenAsRaw(calleeName(call) ?? '');
  if (!receiver) return isRaw ? describeRaw(call) : decline('sentElsewhere', call);
  const packages = isRaw ? [] : valuesOf(receiver).filter((one) => one.kind === 'package');
  if (packages.some(({ name }) => UNSUPPORTED_CLIENTS.has(name))) decline('otherClient', call);
  const shape = findShape(receiver);
  if (isRaw && (shape || !libraryOf(receiver, PROJECT))) return describeRaw(call);
  if (shape) return describeShape(shape, receiver, call);
  const promisified = findPromisified(call, receiver);
  const isNodeStyle = !!promisified || !!findCallback(call);
  const client = traceClient(receiver, call, isNodeStyle);
  const isOld = !hasPromises(call, client.library, isNodeStyle);
  if (isNodeStyle && !isOld && !dialectOf(client.library).takesCallbacks)
    decline(promisified ? 'takenMethod' : 'answersCallback', call);
  const byCallback = !promisified && (isOld || isNodeStyle);
  const { library, doubts, settings } = withSettings(client, receiver, call);
  // Only a reply that the code drops or awaits can be converted.
  const custom = settings.find((one) => !repliesNumbersAsText(one) || byCallback || !isDropped(call));
  if (custom) decline('customClient', custom);
  // An unidentified client that answers other commands by callback may be one of redis 3, which the runtime refuses.
  const mayBeOld =
    client.certainty === 'guessed' && listCommandsOn(receiver).some(({ callback }) => callback);
  const form = isOld ? 'count' : (dialectOf(library).script ?? null);
  const reply = byCallback ? 'callback' : settings.length > 0 ? 'text' : 'promise';
  // The client's `eval` and the runtime would add the prefix, and so name another key.
  if (skipsKeyPrefix(call)) return { ...describeRaw(call), library, reply, doubts };
  return {
    library,
    form,
    callee: promisified ?? methodFor(form),
    reply,
    suitsRuntime: !isOld && !isNodeStyle && !mayBeOld,
    doubts,
  };
}

/** The channel of the client behind a command, whether that is queued or names further keys. */
export function channelOfClient(command: RedisCommand): Channel {
  const batch = batchOf(command.receiver);
  const receiver = (batch && calledOn(batch)) ?? command.receiver;
  return channelOf({ ...command, receiver, queued: false, keys: command.keys.slice(0, 1) }, true);
}

export const methodFor = (form: ArgumentForm | null): Callee & { name: string } => ({
  kind: 'method',
  name: form === 'customCommand' || form === 'send' ? form : 'eval',
});

/** A function that takes commands as words may know only some of them. */
function describeRaw(call: CallExpression): Channel {
  const [first, second, third] = call.arguments;
  const isList = (node: Node | undefined): boolean => node?.type === 'ArrayExpression';
  if (isList(first) ? second : !stringValue(first) || (isList(second) && third)) decline('otherClient', call);
  const { callee, typeArguments } = call;
  const textFrom = (start: Node): string =>
    sourceOf(call).text.slice(start.range[0], (typeArguments ?? callee).range[1]);
  if (callee.type === 'MemberExpression' && callee.computed) decline('otherClient', call);
  return {
    library: null,
    form: isList(first) ? 'customCommand' : isList(second) ? 'send' : 'words',
    callee:
      callee.type === 'MemberExpression'
        ? { kind: 'method', name: textFrom(callee.property) }
        : { kind: 'function', text: textFrom(callee) },
    reply: findCallback(call) ? 'callback' : 'promise',
    suitsRuntime: false,
    doubts: [caveatAt('unknownClient', call)],
  };
}

/** The project's own type of a client, which lists only some commands. */
function findShape(receiver: Node): Shape | null {
  const [only, another] = valuesOf(receiver, DECLARED);
  return only?.kind === 'shape' && !another && clientsOf(only, PROJECT).length > 0 ? only.node : null;
}

/** Such a type decides what compiles, and the library behind it how a script is spelled. */
function describeShape(shape: Shape, receiver: Node, call: CallExpression): Channel {
  const values = valuesOf(receiver, DISPATCH).filter(({ kind }) => kind !== 'shape');
  const [traced, another] = new Set(
    values.flatMap((one) => (one.kind === 'package' ? clientsOf(one, PROJECT) : [])),
  );
  const stubs = values.flatMap(({ kind, node }) => (kind !== 'package' && node ? node : []));
  const declared = (name: string): Node | undefined =>
    membersOf(shape).find((one) => 'key' in one && propertyName(one.key) === name);
  if (another || traced === 'adapter' || traced === 'lookAlike') decline('otherClient', call);
  if (!traced && stubs.length > 0) decline('otherClient', call);
  const library = traced ?? findSpelledLibrary(receiver) ?? decline('narrowClientType', call);
  const { script: form = null } = dialectOf(library);
  const own = withSettings({ library, certainty: 'traced', doubts: [] }, receiver, call);
  if (own.settings[0]) decline('customClient', own.settings[0]);
  if (findCallback(call) || !hasPromises(call, library)) decline('answersCallback', call);
  const doubts = [...own.doubts, ...doubtsAt('stubClient', stubs)];
  if (!traced) doubts.push(caveatAt('unknownClient', call));
  const channel = { library, form, reply: 'promise', suitsRuntime: false, doubts } as const;
  const script = declared('eval');
  if (script && formOfSignature(script) === form) return { ...channel, callee: methodFor(form) };
  if (declared('sendCommand') && traced === 'node-redis' && !mayHaveKeyPrefix(call))
    return { ...channel, form: 'customCommand', callee: { kind: 'method', name: 'sendCommand' } };
  // A stand-in would no longer compile.
  if (script || !traced || stubs.length > 0 || !form || !(form in EVAL_SIGNATURES))
    decline('narrowClientType', call);
  return {
    ...channel,
    callee: { kind: 'method', name: 'eval', lacking: shape },
    doubts: [...doubts, caveatAt('widerInterface', shape)],
  };
}

/** The arguments with which a form runs a script on one key. A list among them holds the properties of an object. */
export function listEvalArguments(
  form: ArgumentForm,
  at: Node,
  script: string,
  key: string,
  values: readonly string[],
): (string | string[])[] {
  const [command, raw] = [stringLiteral(at, 'EVAL'), [script, stringLiteral(at, '1'), key, ...values]];
  return {
    count: [script, '1', key, ...values],
    object: [script, [`keys: [${key}]`, `arguments: [${values.join(', ')}]`]],
    lists: [script, `[${key}]`, `[${values.join(', ')}]`],
    customCommand: [`[${[command, ...raw].join(', ')}]`],
    send: [command, `[${raw.join(', ')}]`],
    words: [command, ...raw],
  }[form];
}

/** The parameters of `eval` after the script, as each library accepts them. */
export const EVAL_SIGNATURES: Partial<Record<ArgumentForm, string>> = {
  count: 'keyCount: number, ...args: (string | number)[]',
  lists: 'keys: string[], args: unknown[]',
  object: 'options: { keys: string[]; arguments: string[] }',
};

/** By the type of the parameter after the script. */
function formOfSignature(member: Node): ScriptForm | null {
  const [signature] = nodesOfType(member, 'TSMethodSignature', 'TSFunctionType');
  const [, second] = signature?.params ?? [];
  const type = second?.type === 'Identifier' ? second.typeAnnotation?.typeAnnotation.type : null;
  if (type === 'TSNumberKeyword') return 'count';
  return type === 'TSArrayType' ? 'lists' : type === 'TSTypeLiteral' ? 'object' : null;
}

/** Null for a call of the client's own method, and where that can take the place of a promisified one. */
function findPromisified(call: CallExpression, receiver: Node): Callee | null {
  if (calledOn(call)) {
    if (!calleeName(call)?.endsWith('Async')) return null;
    const isGenerated = searchPrograms(call, 'promisifyAll').length > 0;
    return isGenerated ? { kind: 'method', name: 'evalAsync' } : decline('takenMethod', call);
  }
  if (isBoundToPromiseClient(call, receiver)) return null;
  const declarator = declaratorOf(asConstant(bindingOf(call.callee))) ?? decline('takenMethod', call);
  const bindsClient = (one: CallExpression): boolean =>
    calleeName(one) === 'bind' && one.arguments.map(textOf).join() === textOf(receiver);
  const others = nodesOfType(declarator, 'CallExpression').filter((one) => !bindsClient(one));
  const onlyPromisifies = others.length > 0 && others.every((one) => calleeName(one) === 'promisify');
  const isPlain = onlyPromisifies && !!statementsIn(declarator.parent.parent);
  const taken = receiver.parent;
  return isPlain && taken?.type === 'MemberExpression' && !taken.computed
    ? { kind: 'promisified', declarator, method: taken.property }
    : decline('takenMethod', call);
}

/** True if a fix may neither await nor chain a call: it is given a callback, or it is a command of a client that has no promises. */
export function mayLackPromise(call: CallExpression): boolean {
  if (findCallback(call)) return true;
  const file = fileOf(call);
  const [receiver, name] = [calledOn(call), calleeName(call)];
  const isCommand = name === 'exec' || (file.facts().commandOf.has(call) && !name?.endsWith('Async'));
  if (!receiver || !isCommand || replyNode(call) !== call) return false;
  return !hasPromises(
    call,
    libraryOf(receiver, PROJECT) ?? (dependsOn(file.path, 'ioredis') ? null : 'node-redis'),
  );
}

/** The last argument, if it is a function: one that is written in place, or a name that is called elsewhere. */
export function findCallback(call: CallExpression): Node | null {
  const last = call.arguments.slice(1).at(-1);
  if (!last) return null;
  if (callbackOf(call) || valuesOf(last).some(({ node }) => node && isFunction(node))) return last;
  const variable = bindingOf(last);
  return variable && readsOf(variable).some(invocationOf) ? last : null;
}
