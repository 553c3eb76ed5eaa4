/** Guesses the role of a call from its name and the shape of its arguments. */
import { constructedIn, hasIdentifierLike, identifiersIn } from '../../interpreter/facts.ts';
import { canonicalName, isRawMethod, namesCommand } from '../../knowledge/command-aliases.ts';
import { commandsOfKind, commandSpec, type CommandSpec } from '../../knowledge/commands.ts';
import { LIBRARIES } from '../../knowledge/libraries.ts';
import { isLogMethod } from '../../knowledge/logging.ts';
import {
  hasLockWord,
  isClientName,
  isWrapperAcquireName,
  OWNER_SUFFIX,
  words,
} from '../../knowledge/vocabulary.ts';
import { delegatedMethod } from '../../models/redis/arguments.ts';
import type { Wrapper } from '../../models/wrappers.ts';
import {
  ancestorsOf,
  calledName,
  childrenOf,
  declaratorsOf,
  inferredName,
  isFunction,
  isOfType,
  lastName,
  propertyName,
  receiverName,
  someOwnNode,
  unwrapExpression,
  type Node,
  type Program,
  type TSESTree,
} from '../../syntax.ts';
import type { CallRole, ProjectView } from '../host.ts';
import { receivesLockKey } from './named-keys.ts';

/** The role that a command can play in a lock. */
const COMMAND_ROLES: CallRoles = new Map([
  ...commandsOfKind('write', 'increment', 'script').map((name) => [name, 'acquire'] as const),
  ...commandsOfKind('delete', 'expire', 'persist', 'exists').map((name) => [name, 'release'] as const),
]);

export const LIBRARY_RELEASES = new Set(
  LIBRARIES.flatMap((library) => [...library.releases, ...library.extends, ...library.forces]),
);
export const LIBRARY_ACQUIRES = new Set(LIBRARIES.flatMap(({ acquires }) => Object.keys(acquires)));

export const rolesOf = (wrappers: readonly Wrapper[]): CallRoles =>
  new Map(
    wrappers.map(({ kind, name }) => [
      name.slice(name.lastIndexOf('.') + 1),
      kind === 'acquire' ? 'acquire' : 'release',
    ]),
  );

export type CallRoles = ReadonlyMap<string, CallRole>;

export const isBareRelease = (name: string, call: Node): boolean =>
  LIBRARY_RELEASES.has(name) && call.type === 'CallExpression' && call.arguments.length < 2;

/** The bindings seen so far: aliases of commands and helpers, and variables that hold a lock key. */
interface Bindings {
  readonly program: Program;
  readonly own: CallRoles;
  readonly keys: ReadonlySet<string>;
}

export function roleOfCall(
  call: TSESTree.CallExpression,
  name: string,
  { program, own, keys }: Bindings,
): CallRole {
  if (name === 'fetch') return roleOfFetch(call, program);
  if (canonicalName(name) === 'hdel' && setsFieldOnce(program)) return 'release';
  const role = roleOfCommand(call, name, own);
  if (role !== null || ignoresKey(name)) return role;
  if (passesScript(call)) return 'release';
  return receivesLockKey(call, keys) ? 'receivesKey' : null;
}

/** Heuristic: a wrapper of EVAL under any name, as in `run(RELEASE, [key], [token])` and `execute(unlockScript, key, token)`. */
function passesScript(call: TSESTree.CallExpression): boolean {
  const [script, ...operands] = call.arguments;
  // `unlock.exec([key], [token])`
  if (calledName(call) === 'exec' && script?.type === 'ArrayExpression' && operands.length === 1) return true;
  if (!script || operands.length < 2) return false;
  const [keys, args] = operands;
  return (
    (keys?.type === 'ArrayExpression' && args?.type === 'ArrayExpression') || isScriptName(lastName(script))
  );
}

const isScriptName = words('lua|script');

/** Only beside HSETNX or HSETEX can an HDEL release a lock. */
const setsFieldOnce = (program: Program): boolean =>
  [...identifiersIn(program)].some((name) => /^hset[en]x$/.test(canonicalName(name)));

function roleOfCommand(call: TSESTree.CallExpression, name: string, own: CallRoles): CallRole {
  const named = own.get(name);
  if (named) return named;
  // `promisify(client.del)`, `client.del.bind(client)`
  if (name === 'promisify' || name === 'bind') return roleOfMethod(call);
  const delegated = delegatedMethod(call) ?? findAppliedCommand(call, name);
  if (delegated !== null) return roleOfName(delegated);
  if (takesField(call, name)) return 'acquire';
  if (sendsDataCommand(call)) return null;
  const { length } = call.arguments;
  if (LIBRARY_ACQUIRES.has(name) || isWrapperAcquireName(name)) return 'acquire';
  if (LIBRARY_RELEASES.has(name)) return 'release';
  if (length === 0) return null;
  if (length > 1 && name.endsWith(OWNER_SUFFIX)) return 'release';
  const plain = canonicalName(name);
  const [first] = call.arguments;
  const word = firstWord(call);
  if (word && namesCommand(isRawMethod(name) ? word.toUpperCase() : word, name))
    return roleOfName(word) ?? 'release';
  // `put(key, value, 'NX')`: SET under another name
  const literals = call.arguments.map((arg) => (arg.type === 'Literal' ? arg.value : null));
  if (literals.includes('NX', 2) && !literals.includes('SET') && !/add|expire/i.test(name)) return 'acquire';
  // `listener.call(this, error)` calls a function; a command has its name first.
  if (name === 'call' && first?.type !== 'SpreadElement' && first?.type !== 'Literal') return null;
  if (name === 'sendCommand' && constructedIn(ancestorsOf(call).find(isFunction) ?? call).has('Command'))
    return 'acquire';
  if (isRawMethod(name)) return plain !== 'send' && plain !== 'command' ? 'acquire' : null;
  // Helpers of another file: `delKey(client, key)`, `cacheSetNx(key, value, ttl)`, `cacheDel(key)`.
  if (/^(?:del|p?expire)(?:key|async)$/.test(plain) || /[a-z]Del$/.test(name)) return 'release';
  if (/setnx$/i.test(name)) return 'acquire';
  if (/^(?:add|put|putIfAbsent)$/.test(name) && length > 2 && (name.length > 3 || isNamedLikeRedis(call)))
    return 'receivesKey';

  switch (plain) {
    case 'set':
      // Two arguments suggest a Map; a further option or an EXPIRE suggests Redis.
      return length > 2 || isOfType(first, 'ArrayExpression', 'SpreadElement') || precedesExpire(call)
        ? 'acquire'
        : null;
    case 'del':
      return /^(?:delete|remove)$/.test(name) && !isNamedLikeRedis(call) ? null : 'release';
    default:
      return roleOfName(name);
  }
}

/** The `set` of `client.set.apply(client, words)`, `client.set.call(client, …)` and `Reflect.apply(client.set, client, words)`. */
function findAppliedCommand(call: TSESTree.CallExpression, name: string): string | null {
  if (name !== 'apply' && name !== 'call') return null;
  const [first] = call.arguments;
  const receiver = receiverName(call);
  const method = receiver === 'Reflect' && first ? lastName(unwrapExpression(first)) : receiver;
  return specOfMethod(method) ? method : null;
}

/** True for HSETEX with FNX, as a method or as a raw command. */
const takesField = (call: TSESTree.CallExpression, name: string): boolean =>
  [name, firstWord(call) ?? ''].some((word) => canonicalName(word) === 'hsetex') &&
  call.arguments.some(mentionsNx);

/** True if the next statement sets a TTL. */
function precedesExpire(call: Node): boolean {
  const statement = ancestorsOf(call).find(({ parent }) => parent?.type === 'BlockStatement');
  const siblings = statement?.parent ? childrenOf(statement.parent) : [];
  const next = statement && siblings[siblings.indexOf(statement) + 1];
  return (
    next?.type === 'ExpressionStatement' &&
    [...identifiersIn(next)].some((name) => specOfMethod(name)?.kind === 'expire')
  );
}

/** Redis REST APIs take the command in the URL or in the body. */
function roleOfFetch({ arguments: [url, options] }: TSESTree.CallExpression, program: Program): CallRole {
  const path = url?.type === 'TemplateLiteral' ? url.quasis.map(({ value }) => value.raw).join('') : '';
  const role =
    path === '/' ? 'acquire' : COMMAND_ROLES.get(/^\/(\w+)\//.exec(path)?.[1]?.toLowerCase() ?? '');
  if (role) return role;
  const properties = options?.type === 'ObjectExpression' ? options.properties : [];
  const body = properties.find((property) => propertyName(property) === 'body');
  const expression = body?.type === 'Property' && body.value.type === 'CallExpression' ? body.value : null;
  // Redis takes `JSON.stringify(['SET', key, value])`, whereas other APIs take an object.
  const sent = expression && calledName(expression) === 'stringify' ? expression.arguments[0]?.type : null;
  if (
    ['', '/pipeline', '/multi-exec'].includes(path) &&
    (sent === 'ArrayExpression' || sent === 'Identifier')
  )
    return 'acquire';
  return !body && url?.type === 'Identifier' && mentionsRestApi(program) ? 'acquire' : null;
}

/** True if the file mentions the address of a Redis REST API. */
const mentionsRestApi = (program: Program): boolean => hasIdentifierLike(program, /upstash|kv_rest/);

function roleOfMethod({ callee, arguments: [given] }: TSESTree.CallExpression): CallRole {
  const method = [given, callee.type === 'MemberExpression' ? callee.object : null]
    .map((node) => node && unwrapExpression(node))
    .find((node) => node?.type === 'MemberExpression');
  return method ? roleOfName(lastName(method)) : null;
}

/** The command that a client's method of this name sends. */
export const specOfMethod = (name: string): CommandSpec | undefined => commandSpec(canonicalName(name));

const roleOfName = (method: string): CallRole => COMMAND_ROLES.get(canonicalName(method)) ?? null;

/** True for a conditional write, and for a call that is named as acquiring a lock and receives a key. */
export function isVisibleAcquire(call: TSESTree.CallExpression, name: string): boolean {
  if (specOfMethod(firstWord(call) ?? '')?.condition === 'absent' || setsIfAbsent(call, name)) return true;
  const [key] = call.arguments;
  return (
    !specOfMethod(name) &&
    call.parent.type !== 'Decorator' &&
    !!key &&
    !isFunction(key) &&
    hasLockWord(`${receiverName(call)} ${name}`)
  );
}

export const mentionsNx = (code: Node): boolean =>
  someOwnNode(code, (node) =>
    /^(?:f?nx|onlyIfDoesNotExist|only_if_none_exist)$/i.test(propertyName(node) ?? ''),
  );

export const setsIfAbsent = (call: Node, name = calledName(call)): boolean =>
  call.type === 'CallExpression' &&
  (specOfMethod(name)?.condition === 'absent' || call.arguments.some(mentionsNx));

/** The file's top-level aliases of commands. */
export const renamedIn = ({ body }: Program): CallRoles =>
  new Map(body.flatMap(declaratorsOf).flatMap(renamedBy));

/** `const setnxAsync = promisify(client.setnx).bind(client)` */
export function renamedBy(
  node: TSESTree.VariableDeclarator | TSESTree.AssignmentExpression,
): [string, CallRole][] {
  const given = node.type === 'VariableDeclarator' ? node.init : node.right;
  const name = given && inferredName(node, given);
  let expression = given && unwrapExpression(given);
  // Unwraps `promisify(…).bind(…)` to the inner call.
  while (
    expression?.type === 'CallExpression' &&
    expression.callee.type === 'MemberExpression' &&
    unwrapExpression(expression.callee.object).type === 'CallExpression'
  )
    expression = unwrapExpression(expression.callee.object);
  if (!name || expression?.type !== 'CallExpression') return [];
  return /^(?:promisify|bind)$/.test(calledName(expression)) ? [[name, roleOfMethod(expression)]] : [];
}

/** `get` and `delete` are common method names, so the receiver's name must support them. */
export const isNamedLikeRedis = (call: TSESTree.CallExpression): boolean => isClientName(receiverName(call));

const ignoresKey = (name: string): boolean => isLogMethod(name) || /^(?:require|emit|on)$/.test(name);

/** True for a raw command that locks do not use: `this.send(['HSET', key, field])`. */
export function sendsDataCommand(call: TSESTree.CallExpression): boolean {
  const word = firstWord(call) ?? '';
  return /^[A-Z]{3,}$/.test(word) && !COMMAND_ROLES.has(word.toLowerCase());
}

/** `send('SET', …)`, `send(['SET', …])`, `sendAll([['SET', …]])` */
export function firstWord({ arguments: [first] }: TSESTree.CallExpression): string | null {
  let word: Node | null | undefined = first;
  while (word?.type === 'ArrayExpression') [word] = word.elements;
  return word?.type === 'Literal' && typeof word.value === 'string' ? word.value : null;
}

/** What the project adds to the syntax of a file. */
export interface Declarations {
  readonly annotationAt?: ProjectView['annotationAt'];
  /** Imported and configured lock helpers. */
  readonly roles: CallRoles;
  /** The imported names that lead to a helper. */
  readonly holders?: readonly string[];
  readonly hasLockKeys: boolean;
}

/** True for a write that the user's comment or `lockKeys` setting may declare to be an acquire. */
export const mayBeDeclaredLock = (
  call: TSESTree.CallExpression,
  name: string,
  { annotationAt, hasLockKeys }: Declarations,
): boolean =>
  roleOfName(name) === 'acquire' &&
  ((hasLockKeys && isNamedLikeRedis(call)) || annotationAt?.(call) === 'lock');
