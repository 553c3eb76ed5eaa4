/** The `redis` table, and the conversion of replies to and from Lua. */
import { Thrown } from '../../../interpreter/flow.ts';
import { constant, isNullish, NULL, propertyIn, unknown, type Value } from '../../../interpreter/values.ts';
import { commandSpec } from '../../../knowledge/commands.ts';
import { rangeOf, type Call } from '../../ast.ts';
import { raiseReplyError } from '../../reply-error.ts';
import { LuaError, raise } from '../errors.ts';
import type { Site } from '../script.ts';
import {
  asString,
  at,
  derived,
  isLua,
  itemsOf,
  NIL,
  read,
  sequence,
  table,
  type Lua,
  type Routine,
} from '../values.ts';
import { library } from './define.ts';
import { JSON_NULL } from './json.ts';

const status = (text: Lua): Lua => table(`status:${text.id}`, [[constant('ok'), text]]);
const failure = (text: Lua): Lua => table(`error:${text.id}`, [[constant('err'), text]]);

function send(args: readonly Lua[], { script, node }: Site): Lua {
  for (const arg of args) script.requireArgument(arg);
  const [name, ...texts] = args.map(
    // Redis formats numeric arguments with 17 digits.
    (arg) => asString(arg, 17) ?? raise('Lua redis lib command arguments must be strings or integers'),
  );
  if (!name) raise('Please specify at least one argument for this redis.call() call');
  if (name.kind !== 'constant') return unknown(script.name(node), 'result', { from: [name, ...texts] });
  const command = String(name.value).toUpperCase();
  const reply = script.host.send(command, texts, rangeOf(node), node as Call);
  const isText = texts.some((text) => text.kind === 'constant' && String(text.value).toUpperCase() === 'GET');
  return commandSpec(command.toLowerCase())?.reply === 'status' &&
    !(command === 'SET' && isText) &&
    reply.kind === 'constant' &&
    reply.value !== null
    ? status(reply)
    : fromReply(reply, script.name(node));
}

function fromReply(reply: Value, id: string): Lua {
  if (reply.kind === 'constant' && isNullish(reply)) return constant(false);
  if (reply.kind !== 'list') return reply;
  const items = reply.items.map((item, index) => fromReply(item, `${id}[${index}]`));
  return { ...sequence(id, items), open: reply.open };
}

/**
 * Converts a script's result to its reply.
 * @throws Thrown for `{ err = … }`
 */
export function toReply(value: Lua): Value {
  if (value.kind === 'routine') return NULL;
  if (value.kind === 'table') {
    if (value.entries.has('"err"')) raiseScriptError(value);
    const ok = value.entries.get('"ok"');
    if (ok) return toReply(ok[1]);
    return value === JSON_NULL
      ? NULL
      : { kind: 'list', id: `reply:${value.id}`, items: itemsOf(value).map(toReply), open: value.open };
  }
  if (value.kind !== 'constant') return value;
  if (typeof value.value === 'boolean') return value.value ? constant(1) : NULL;
  return typeof value.value === 'number' ? constant(asInteger(value.value)) : value;
}

/** As in Redis's C cast, an out-of-range number becomes the minimum integer. */
const asInteger = (value: number): number => (Math.abs(value) < 2 ** 63 ? Math.trunc(value) : -(2 ** 63));

const contentOf = (error: Lua): Lua =>
  error.kind === 'table' ? (error.entries.get('"err"')?.[1] ?? error) : error;

/** Raises a script's error in the client. */
export function raiseScriptError(error: Lua): never {
  const message = contentOf(error);
  const text = isLua(message) ? constant('ERR') : message;
  return raiseReplyError(text);
}

/** The value that `pcall` returns for an error. Errors of the interpreter itself are rethrown. */
export function caught(error: unknown): Lua {
  if (error instanceof LuaError) return contentOf(error.value);
  if (!(error instanceof Thrown)) throw error;
  return propertyIn(error.value, 'message') ?? error.value;
}

function sendProtected(args: readonly Lua[], site: Site): Lua {
  try {
    return send(args, site);
  } catch (error) {
    return failure(caught(error));
  }
}

const nothing: Routine['call'] = () => [];

const constants = (numbers: Readonly<Record<string, number>>): Record<string, Lua> =>
  Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, constant(value)]));

export const REDIS = library('redis', {
  call: (args, site) => [send(args, site)],
  pcall: (args, site) => [sendProtected(args, site)],
  error_reply: (args) => [failure(at(args, 0))],
  status_reply: (args) => [status(at(args, 0))],
  sha1hex: (args) => [derived('sha1hex', args)],
  register_function: ([first = NIL, callback], { script }) => {
    script.registered.push(callback ?? read(first, constant('callback')));
    return [];
  },
  log: nothing,
  breakpoint: nothing,
  debug: nothing,
  set_repl: nothing,
  setresp: nothing,
  replicate_commands: () => [constant(true)],
  ...constants({ LOG_DEBUG: 0, LOG_VERBOSE: 1, LOG_NOTICE: 2, LOG_WARNING: 3 }),
  ...constants({ REPL_NONE: 0, REPL_AOF: 1, REPL_SLAVE: 2, REPL_REPLICA: 2, REPL_ALL: 3 }),
});
