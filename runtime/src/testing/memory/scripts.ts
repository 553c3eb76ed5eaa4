/** In-memory equivalents of the Lua scripts. The contract test checks both against the same expectations. */
import { RESERVATION_MS } from '../../scripts/protocol.ts';
import type { Script, ScriptName } from '../../scripts/template.ts';
import { TOKEN_MARK } from '../../token.ts';
import type { Store } from './store.ts';

interface Request {
  store: Store;
  keys: readonly string[];
  args: readonly string[];
  nowMs: number;
}

interface Call extends Request {
  token: string;
  ttlMs: number;
  locks: readonly string[];
  queues: readonly Map<string, string>[];
  fences: readonly Map<string, string>[];
}

type Reply = number | [string, number];

/** Returns 1 if all locks are owned, 0 if one has another holder, and -1 if one is gone. */
function checkOwnership({ store, locks, token }: Call, previousToken = token): number {
  const holders = locks.map((lock) => store.get(lock));
  if (holders.some((holder) => holder !== null && holder !== token && holder !== previousToken)) return 0;
  return holders.includes(null) ? -1 : 1;
}

function nextFence({ fences, nowMs }: Call): number {
  if (fences.length === 0) return 1;
  const last = Math.max(...fences.map((fields) => Number(fields.get('fence') ?? 0)));
  const fence = Math.max(Math.round(nowMs * 1_000), last + 1);
  for (const fields of fences) fields.set('fence', String(fence));
  return fence;
}

/** A store is a single client, so a queue has at most one entry and there are no pollers to be fair to. */
function handOver(store: Store, lock: string, queue: Map<string, string> | undefined): void {
  const [channel] = queue?.keys() ?? [];
  queue?.clear();
  store.delete(lock);
  if (channel !== undefined && store.publish(channel, lock)) store.set(lock, channel, RESERVATION_MS);
}

function updateIfOwned(call: Call, ttlOf: (lock: string) => number, previousToken?: string): number {
  const status = checkOwnership(call, previousToken);
  if (status !== 1) return status;
  for (const lock of call.locks) call.store.set(lock, call.token, ttlOf(lock));
  return nextFence(call);
}

const extend = (call: Call): number =>
  updateIfOwned(call, (lock) => Math.max(call.store.pttl(lock), call.ttlMs), call.args[2]);

const SCRIPTS: Record<ScriptName, (call: Call) => Reply> = {
  acquire(call) {
    const { store, token, ttlMs, locks, queues } = call;
    const [, , channel = token, mode] = call.args;
    for (const [i, lock] of locks.entries()) {
      const holder = store.get(lock);
      if (holder === null || holder === token || holder === channel) continue;
      if (mode === 'wake' && holder.endsWith(TOKEN_MARK)) queues[i]?.set(channel, '');
      return -i;
    }
    for (const lock of locks) store.set(lock, token, ttlMs);
    for (const queue of queues) queue.delete(channel);
    return nextFence(call);
  },
  release(call) {
    const { store, token, locks, queues, fences } = call;
    const status = checkOwnership(call);
    for (const [i, lock] of locks.entries()) {
      if (store.get(lock) === token) handOver(store, lock, queues[i]);
    }
    if (status === 1) fences[0]?.set('released', token);
    return fences[0]?.get('released') === token ? 1 : status;
  },
  renew: extend,
  rotate: extend,
  setTtl: (call) => updateIfOwned(call, () => call.ttlMs),
  leave({ store, locks: [lock = ''], queues: [queue], args: [channel = ''] }) {
    queue?.delete(channel);
    if (store.get(lock) === channel) handOver(store, lock, queue);
    return 1;
  },
  inspect: ({ store, locks: [lock = ''] }) => [store.get(lock) ?? '', store.pttl(lock)],
  dropReceipt: () => 1,
  nextFence: (call) => nextFence({ ...call, fences: call.locks.map((key) => call.store.companion(key)) }),
  storeFence(call) {
    const status = checkOwnership(call);
    if (status === 1) for (const fields of call.fences) fields.set('fence', call.args[1] ?? '');
    return status;
  },
};

export function emulateScript({ name, layout, echoesId }: Script, request: Request): unknown {
  const { count, hasQueues, hasFences } = layout;
  const { store, keys } = request;
  const args = echoesId ? request.args.slice(0, -1) : request.args;
  const open = (key: string): Map<string, string> => store.companion(key);
  const reply = SCRIPTS[name]({
    ...request,
    args,
    token: args[0] ?? '',
    ttlMs: Number(args[1]),
    locks: keys.slice(0, count),
    queues: hasQueues ? keys.slice(count, 2 * count).map(open) : [],
    fences: hasFences ? keys.slice(-count).map(open) : [],
  });
  return echoesId ? [request.args.at(-1), reply].flat() : reply;
}
