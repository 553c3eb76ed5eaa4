/** Observes a client's commands and reports those that change another request's lock. */
import { isUtf8 } from 'node:buffer';
import { performance } from 'node:perf_hooks';
import { BoundedMap } from '../bounded-map.ts';
import { decodeCommand, decodeScriptCall, type Operation } from '../operations.ts';
import { createError, type ForeignLockError } from './error.ts';
import { hasMethod, Patches, type Batch } from './intercept.ts';
import { interceptIoredis } from './ioredis.ts';
import { interceptNodeRedis } from './node-redis.ts';
import { ObservedKey } from './observed-key.ts';

export interface ObserveOptions {
  /** Throws an uncaught exception, which fails the running test in every test runner. */
  fail?: boolean;
  /** Receives each error, in place of a process warning. */
  report?: (error: ForeignLockError) => unknown;
}

const MAX_KEYS = 10_000;

/** By key, then by server. All observed clients share it, so that each sees the others' locks. */
const observedKeys = new BoundedMap<string, Map<string, ObservedKey>>(MAX_KEYS);
const patchesByClient = new WeakMap<object, Patches>();

/**
 * Observes the locks that a client acquires with `SET … NX` or `SETNX`, and reports each `DEL` or `EXPIRE` that hits another
 * request's lock, also in pipelines and transactions. Observe every client that acquires locks. Scripts are not checked.
 *
 * @param client a client, pool or Cluster of ioredis or node-redis
 * @returns a function that stops observing; observing the same client again also does
 * @throws TypeError for any other client
 */
export function observe(client: object, { fail = false, report }: ObserveOptions = {}): () => void {
  const isIoredis = hasMethod(client, 'defineCommand');
  if (!hasMethod(client, 'sendCommand') || !(isIoredis || hasMethod(client, 'setNX'))) {
    throw new TypeError('observe takes a client of ioredis or node-redis');
  }
  patchesByClient.get(client)?.restore();
  const patches = new Patches();
  patchesByClient.set(client, patches);
  const intercept = isIoredis ? interceptIoredis : interceptNodeRedis;
  intercept(client, patches, (batch) => trackBatch(client, batch, report ?? (fail ? throwUncaught : warn)));
  return patches.restore;
}

function trackBatch(
  client: object,
  batch: Batch,
  report: (error: ForeignLockError) => unknown,
): Promise<unknown> {
  const tracked = batch.commands.flatMap((words, index) => {
    const [name = '', ...args] = words.map(toText);
    const command = name.toUpperCase();
    return decodeWrites(command, args).flatMap((operation, _, { length: keyCount }) => {
      const servers = findServers(operation);
      return servers ? [{ command, operation, servers, index, keyCount }] : [];
    });
  });
  if (tracked.length === 0) return batch.result;
  const sent = { client, stack: batch.captureStack(), sentAt: performance.now() };
  const checked = batch.result.then(async (result) => {
    const replies = batch.toReplies(result);
    if (!Array.isArray(replies)) return result;
    const [server, repliedAt] = [batch.identifyServer(), performance.now()];
    const errors = tracked.flatMap(({ command, operation, servers, index, keyCount }) => {
      const reply: unknown = replies[index];
      if (reply instanceof Error || reply === 'QUEUED') return [];
      const key = servers.get(server) ?? new ObservedKey();
      servers.set(server, key);
      const violation = key.apply(
        operation,
        { ...sent, command, repliedAt },
        hasSucceeded(operation, reply, keyCount),
      );
      return violation ? [createError(operation.key, violation)] : [];
    });
    for (const error of errors) await report(error);
    return result;
  });
  // A pipeline reads the original promise and ignores this one.
  checked.catch(() => undefined);
  return checked;
}

/** Binary keys must stay distinct, which decoding them as UTF-8 would not ensure. */
const toText = (word: unknown): string =>
  Buffer.isBuffer(word) && !isUtf8(word) ? word.toString('latin1') : String(word);

function decodeWrites(command: string, args: readonly string[]): Operation[] {
  const script = decodeScriptCall(command, args);
  if (script) return script.keys.map((key) => ({ type: 'unknown', key }));
  return decodeCommand(command, args, Date.now()).filter(({ type }) => type !== 'read');
}

/** A key is tracked from its first acquire on. */
function findServers({ type, key }: Operation): Map<string, ObservedKey> | undefined {
  if (type === 'acquire') observedKeys.set(key, observedKeys.get(key) ?? new Map<string, ObservedKey>());
  return observedKeys.get(key);
}

function hasSucceeded(operation: Operation, reply: unknown, keyCount: number): boolean | null {
  if (operation.type === 'acquire' && operation.returnsOld) return reply === null;
  if (operation.type === 'overwrite' && !operation.ifExists) return true;
  if (reply === null || Number(reply) === 0) return false;
  return operation.type === 'delete' && keyCount > 1 && Number(reply) < keyCount ? null : true;
}

/** The command resolves after the throw, so that the test is still running when it fails. */
const throwUncaught = (error: ForeignLockError): Promise<void> =>
  new Promise((resolve) => {
    process.nextTick(() => {
      resolve();
      throw error;
    });
  });

function warn(error: ForeignLockError): void {
  process.emitWarning(error);
}
