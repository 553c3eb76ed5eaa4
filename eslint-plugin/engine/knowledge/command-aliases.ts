/** Maps the method names of clients and their wrappers to Redis command names. */
import { pure } from '../caches.ts';
import { commandsOfKind, SET_IF_MISSING } from './commands.ts';

/** Methods that are a command under another name. `setNX`, `SETNX` and `setnxAsync` are `setnx` without this table. */
const ALIASES: Readonly<Record<string, string>> = {
  delete: 'del',
  remove: 'del',
  invokescript: 'eval',
  invokescriptwithroute: 'eval',
  evalshaasync: 'evalsha',
  fcall: 'eval',
  eval_ro: 'eval',
};

/** The commands on a field of a hash, each with the command that does the same to a key. */
export const FIELD_COMMANDS: ReadonlyMap<string, string> = new Map(
  ['setnx', 'set', 'get', 'exists', 'del', 'expire', 'pexpire'].map((name) => [`h${name}`, name]),
);

/** The methods of clients that take any command: `call('SET', …)`, `sendCommand(['SET', …])`. */
const RAW_OF_CLIENTS = [
  'call',
  'callbuffer',
  'sendcommand',
  'send_command',
  'customcommand',
  'command',
  'send',
];

/** With the wrappers that execution accepts. */
const RAW = new Set([...RAW_OF_CLIENTS, 'docommand', 'executecommand']);

/** With those that the static reader of commands accepts, and so fixes may rewrite. */
const WRITTEN_RAW = new Set([...RAW_OF_CLIENTS, 'redis', 'rediscommand', 'upstash', 'cmd']);

const IF_MISSING = new RegExp(`^${SET_IF_MISSING}`, 'i');

/** `deleteRedisKey(key)`, `cache.deleteByKey(key)` */
const DELETES_KEY = /^_?(?:del|delete|remove|invalidate)_?(?:async|by)?_?(?:redis|cache)?_?key$/i;

/** `redisSet(key, …)`, `delCache(key)` */
const WITH_STORE =
  /^(?:redis|cache|kv)_?(set|setex|setnx|get|del|delete|exists|p?expire)$|^(del|delete|remove)_?(?:redis|cache)$/;

export const canonicalName = pure((method) => {
  if (IF_MISSING.test(method)) return 'setnx';
  if (DELETES_KEY.test(method)) return 'del';
  const name = method.replace(/(?:Async|Buffer|Command)$/, '').toLowerCase();
  const plain = name.replace(WITH_STORE, '$1$2');
  return (Object.hasOwn(ALIASES, plain) ? ALIASES[plain] : null) ?? plain;
});

const LOCK_COMMANDS = new Set(
  commandsOfKind('write', 'read', 'delete', 'expire', 'script').map((name) => name.toUpperCase()),
);

export const isRawMethod = pure((method) => RAW.has(method.toLowerCase()));

export const isWrittenAsRaw = (method: string): boolean => WRITTEN_RAW.has(method.toLowerCase());

/**
 * Recognises a custom raw-command function by an upper-case command or by its own name: `send('SET', …)`, `redis('set',
 * …)`.
 */
export const namesCommand = (word: unknown, method: string): boolean =>
  typeof word === 'string' &&
  LOCK_COMMANDS.has(/^(?:redis|upstash)(?:command)?$/i.test(method) ? word.toUpperCase() : word);
