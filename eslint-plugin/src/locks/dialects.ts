/** Options that a client silently ignores or refuses, since they are spelled for another library. */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import {
  packagesOf,
  type ClientLibrary,
  type ScriptForm,
  libraryOfScriptForm,
  libraryOfSpelling,
} from 'lockproof-engine/clients';
import { defineScan } from 'lockproof-engine/scans';
import type { Text } from '../support/text.ts';
import type { NewExpression, Node, Variable, Program } from '../support/types.ts';
import { installedMajor } from '../workspace/packages.ts';
import { annotationOf } from '../semantic/types/type-annotations.ts';
import { calleeName, unwrap } from '../semantic/syntax/ast.ts';
import { findCarrier } from '../semantic/redis/carriers.ts';
import { isConnectedByCall, libraryOf } from '../semantic/redis/clients.ts';
import { startsWithCount, type RedisCommand } from '../semantic/redis/commands.ts';
import type { FileFacts } from '../semantic/redis/file.ts';
import { importOf, resolve } from '../semantic/resolution/values.ts';
import type { Locks } from './index.ts';
import { asParameter } from '../semantic/syntax/functions.ts';
import { listProperties } from '../semantic/syntax/inputs.ts';
import { FILE } from '../semantic/reach.ts';
import { hasType } from '../semantic/types/infer.ts';
import { fileOf, importsReach } from '../semantic/sources.ts';

/** `del(a, b)` of node-redis 4 and later: only `a` is deleted, silently. Null where that is not sure. */
export function forgottenKeys(command: RedisCommand): { library: string; first: Node } | null {
  const { receiver, call, callback } = command;
  const [first, second] = call.arguments;
  if (command.op !== 'del' || !receiver || callback || !first || !second) return null;
  if (call.arguments.some((a) => a.type === 'SpreadElement' || a.type === 'ArrayExpression' || isFunction(a)))
    return null;
  if (libraryOf(receiver, FILE) !== 'node-redis') return null;
  const library = nameModernNodeRedis(fileOf(call).path, receiver);
  return library ? { library, first } : null;
}

export const nodeRedisMajor = (filename: string): number | null =>
  installedMajor(filename, 'redis') ?? installedMajor(filename, '@redis/client');

/** Null unless the client is of version 4 or later. Where no manifest says so, `connect()` does: version 3 has no such method. */
function nameModernNodeRedis(filename: string, client: Node): string | null {
  const major = nodeRedisMajor(filename);
  if (major === null) return isConnectedByCall(client) || findCarrier(client) ? 'node-redis 4+' : null;
  return major >= 4 ? `node-redis ${String(major)}` : null;
}

export interface Mismatch {
  library: string;
  spelling: string;
  effect: Text;
  /** True if the client sends a plain SET, whose key never expires. */
  dropsTtl?: boolean;
  /** How to write NX and the TTL for this library; null where that can't be said in one way. */
  right: 'positional' | 'upper' | 'lower' | null;
}

const PLAIN_SET = {
  en: 'a plain SET with no NX and no TTL, which always returns OK and never expires',
  zh: '一条普通的 SET：没有 NX，没有 TTL，对谁都返回 OK，而且永不过期',
};

/** BullMQ's adapters drop NX from an object. Its earlier versions hand out a plain client of ioredis. */
const WITHOUT_NX = {
  en: 'a SET with no NX, which always returns OK, or in older versions a syntax error',
  zh: '一条没有 NX、对谁都返回 OK 的 SET，在旧版本中则是语法错误',
};

/** Null when the library or its version is not known, or when the spelling fits. */
export function mismatchOf(filename: string, command: RedisCommand, locks: Locks): Mismatch | null {
  const { receiver, options, call } = command;
  if (command.op !== 'set' || !receiver || command.callback) return null;
  // A trace also knows an NX that another file spells.
  const isAcquire = locks.commands.some(
    ({ command: sent, effect }) => sent.site === call && effect.kind === 'acquire',
  );
  const hasUnreadWords = isAcquire && options.spelling === 'none' && call.arguments.length > 3;
  const spelling = hasUnreadWords ? 'positional' : options.spelling;
  if (!options.nx && !(isAcquire && spelling === 'positional')) return null;
  // A raw command has the same form in every client.
  const callee = unwrap(call.callee);
  if (callee.type !== 'MemberExpression' || callee.computed || !/^set$/i.test(calleeName(call) ?? ''))
    return null;
  const misspelt = (library: string, right: Mismatch['right'], effect = PLAIN_SET): Mismatch => ({
    library,
    spelling: EXAMPLES[spelling] ?? 'these options',
    effect,
    dropsTtl: effect === PLAIN_SET,
    right,
  });
  const carrier = findCarrier(receiver);
  if (carrier?.alsoWraps && spelling !== 'positional' && spelling !== 'none')
    return misspelt(carrier.name, locks.libraryAt(call) === 'ioredis' ? 'positional' : null, WITHOUT_NX);
  switch (
    locks.libraryAt(call) ??
    (spelling === 'positional' ? onlyInstalledLibrary(filename, receiver) : null)
  ) {
    case 'node-redis': {
      const library = nameModernNodeRedis(filename, receiver);
      const isTooNew = spelling === 'condition' && nodeRedisMajor(filename) === 4;
      const isIgnored = isTooNew || spelling === 'positional' || spelling === 'lower';
      return library && isIgnored ? misspelt(library, 'upper') : null;
    }
    case 'ioredis':
      if (spelling === 'positional' || spelling === 'none') return null;
      return misspelt('ioredis', 'positional', { en: 'a syntax error at run time', zh: '运行时的语法错误' });
    case 'upstash':
      return spelling === 'upper' ? misspelt('@upstash/redis', 'lower') : null;
    case 'redis-mock':
      return {
        library: 'redis-mock',
        spelling: 'NX',
        effect: {
          en: 'always OK, so a test of this lock proves nothing',
          zh: '永远返回 OK 的假命令，所以对这把锁的测试通过了也说明不了什么',
        },
        right: null,
      };
    case 'glide':
      return spelling === 'glide' ? null : misspelt('@valkey/valkey-glide', null);
    default:
      return null;
  }
}

/** How each library receives the keys and the arguments of a script. */
export const SCRIPT_CALLS: Readonly<
  Partial<Record<ClientLibrary, (keys: readonly string[], args: readonly string[]) => string>>
> = {
  ioredis: (keys, args) => [keys.length, ...keys, ...args].join(', '),
  'node-redis': (keys, args) => `{ keys: [${keys.join(', ')}], arguments: [${args.join(', ')}] }`,
  upstash: (keys, args) => `[${keys.join(', ')}], [${args.join(', ')}]`,
};

/** The form of an `eval` or `evalSha` call. */
function scriptFormOf({ op, call, queued }: RedisCommand): ScriptForm | null {
  const [, second, third] = call.arguments;
  if (op !== 'script' || queued || !second || !/^eval(?:sha)?$/i.test(calleeName(call) ?? '')) return null;
  // `eval(script, 0)` has no keys in any form.
  if (call.arguments.length === 2 && second.type === 'Literal') return null;
  if (resolve(second).type === 'ObjectExpression') return 'object';
  const shape = unwrap(second);
  if (shape.type !== 'ArrayExpression') return shape.type === 'Literal' ? 'count' : null;
  if (startsWithCount(shape)) return 'count';
  // A first item that is not known to be text may be the count, unless it stands alone before the arguments.
  const [first, another] = shape.elements;
  const isAlone = !!third && !another && first?.type !== 'SpreadElement';
  return isAlone || (first && hasType(first, 'string')) ? 'lists' : null;
}

export const scriptDialectOf = (command: RedisCommand): ClientLibrary | null =>
  libraryOfScriptForm(scriptFormOf(command));

const SCRIPT_OPTIONS = new Map<string, 'arguments' | 'keys'>([
  ['args', 'arguments'],
  ['arguments', 'arguments'],
  ['argv', 'arguments'],
  ['keys', 'keys'],
]);

export const scriptOptionMeantBy = (name: string | null): 'arguments' | 'keys' | undefined =>
  SCRIPT_OPTIONS.get(name?.toLowerCase() ?? '');

/** True for `{ KEYS, ARGV }`: node-redis reads only `keys` and `arguments`. */
function misnamesOperands({
  call: {
    arguments: [, options],
  },
}: RedisCommand): boolean {
  const names = (listProperties(options && resolve(options)) ?? []).map(propertyName);
  return names.map(scriptOptionMeantBy).some((meant) => !!meant && !names.includes(meant));
}

/** The client's library, if a script call passes its keys in another library's form. */
export function foreignScriptCall(
  filename: string,
  command: RedisCommand,
  locks: Locks,
): ClientLibrary | null {
  const written = scriptDialectOf(command);
  if (!written || !command.receiver) return null;
  const library = locks.libraryAt(command.call);
  if (!library || !SCRIPT_CALLS[library] || (written === library && !misnamesOperands(command))) return null;
  return library !== 'node-redis' || nameModernNodeRedis(filename, command.receiver) ? library : null;
}

const libraryByForm = (command: RedisCommand): ClientLibrary | null =>
  calleeName(command.call) === 'set' ? libraryOfSpelling(command.options.spelling) : scriptDialectOf(command);

/**
 * Finds a script call in another library's form than the SET on the same client. One of them fails, whichever library that is.
 * Only for an untyped parameter: any other client may be an adapter with forms of its own.
 */
export function findMixedDialects(
  { commands }: FileFacts,
  acquire: RedisCommand,
  script: RedisCommand,
): { setLibrary: ClientLibrary; scriptLibrary: ClientLibrary } | null {
  const [setLibrary, scriptLibrary] = [libraryByForm(acquire), scriptDialectOf(script)];
  if (!setLibrary || !scriptLibrary || setLibrary === scriptLibrary) return null;
  const [client, other] = [acquire, script].map(({ receiver }) => receiver && untypedParameter(receiver));
  // Code that has one command in two forms chooses between them at run time.
  const adapts = [acquire, script].some(
    ({ op }) =>
      new Set(commands.flatMap((each) => (each.op === op ? (libraryByForm(each) ?? []) : []))).size > 1,
  );
  return client && client === other && !adapts ? { setLibrary, scriptLibrary } : null;
}

function untypedParameter(receiver: Node): Variable | null {
  const client = resolve(receiver);
  const variable = asParameter(client)?.variable;
  const type = annotationOf(client)?.type ?? 'TSAnyKeyword';
  return variable?.identifiers[0]?.parent.type !== 'AssignmentPattern' && type === 'TSAnyKeyword'
    ? (variable ?? null)
    : null;
}

/** The `new` expressions whose first argument is a list, as that of Redlock is. */
export const newsWithList: (program: Program) => readonly NewExpression[] = defineScan(
  'new with a list',
  (program: Program) =>
    fileOf(program).calls.flatMap((made) =>
      made.type === 'NewExpression' && made.arguments[0]?.type === 'ArrayExpression' ? made : [],
    ),
);

/**
 * `new Redlock([client])` of node-redis 4 or later: that has no `evalsha()`, which redlock calls, so every acquire fails.
 * Null for other clients, and where that is not sure.
 */
export function clientWithoutScripts(made: NewExpression): { library: string; client: Node } | null {
  const major = nodeRedisMajor(fileOf(made).path);
  const [clients] = made.arguments;
  if (major === null || major < 4 || clients?.type !== 'ArrayExpression') return null;
  if (importOf(made.callee)?.module !== 'redlock') return null;
  const client = clients.elements.find(
    (each) => each && libraryOf(each, importsReach(each)) === 'node-redis',
  );
  return client ? { library: `node-redis ${String(major)}`, client } : null;
}

/** Where a project has one client library, a client that is passed without a type comes from it. */
function onlyInstalledLibrary(filename: string, receiver: Node): ClientLibrary | null {
  const client = resolve(receiver);
  if (client.type !== 'Identifier' || !/redis/i.test(client.name)) return null;
  const isPlain = untypedParameter(client) !== null && !annotationOf(client);
  const isOnly = (['ioredis', 'upstash', 'glide'] as const)
    .flatMap(packagesOf)
    .every((name) => installedMajor(filename, name) === null);
  return isPlain && isOnly && nodeRedisMajor(filename) !== null ? 'node-redis' : null;
}

const EXAMPLES: Readonly<Record<string, string>> = {
  positional: "'NX', 'PX', ms",
  upper: '{ NX: true, PX: ms }',
  lower: '{ nx: true, px: ms }',
  condition: "{ condition: 'NX', expiration: … }",
};
