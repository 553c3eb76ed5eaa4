/** The Redis that a lock is proven on: the user's, one that is started for it, or one in memory. */
import { randomBytes } from 'node:crypto';
import { startFaultProxy } from '../../testing/fault-proxy.ts';
import { InMemoryRedis } from '../../testing/memory/index.ts';
import type { VirtualClock } from '../../testing/memory/virtual-clock.ts';
import { NoRedisServerError, startRedisServer } from '../../testing/redis-server.ts';
import type { Call } from '../command.ts';
import { Problem } from '../shared.ts';
import { readAddress, withEndpoint, type Address } from '../redis/address.ts';
import { Deployment } from '../redis/deployment.ts';
import { Keyspace } from '../redis/keyspace.ts';
import { gateMethods, gateSockets, ReplyGate } from './reply-gate.ts';

/** Inspects keys independently of the functions under test. */
export type Keys = Pick<Keyspace, 'find' | 'get' | 'pexpire' | 'pttl'>;

/** What the functions under test connect to. */
export interface Server extends Address {
  readonly cluster: boolean;
}

export interface Target {
  /** The address, without a password; null in memory. */
  readonly where: string | null;
  /** True if the server was started for this run and has no other users. */
  readonly started: boolean;
  /** All keys with it in their names are removed at the end. */
  readonly prefix: string;
  readonly keys: Keys;
  readonly gate: ReplyGate;
  /** Null: in memory. */
  readonly server: Server | null;
  readonly memory: { readonly client: object; readonly clock: VirtualClock } | null;
}

/** @throws Problem if there is no server; NoConnectionError or ReplyError if it cannot be used */
export async function openTarget(
  { texts, atEnd, withSignalsDeferred }: Pick<Call, 'texts' | 'atEnd' | 'withSignalsDeferred'>,
  { redis, memory }: { readonly redis?: string | undefined; readonly memory?: boolean | undefined },
): Promise<Target> {
  const prefix = `lockproof:prove:${randomBytes(3).toString('hex')}:`;
  const gate = new ReplyGate();
  if (memory) return { ...openInMemory(gate), where: null, started: true, prefix, gate, server: null };
  const started = redis === undefined;
  // A server that is still starting is stopped by an exit handler, which a signal's default action would skip.
  const address = readAddress(redis ?? (await withSignalsDeferred(() => startServer({ texts, atEnd }))));
  if (!address) throw new Problem(texts.noAddress('--redis'));
  const deployment = await Deployment.open(address);
  atEnd(deployment.close);
  const primaries = (await deployment.findPrimaries()).map((primary) => primary.address);
  if (deployment.mode === 'sentinel')
    throw new Problem(texts.prove.sentinel(primaries.map(({ shown }) => shown)));
  const keys = new Keyspace(deployment);
  const ports = primaries.map(({ socket, port }) => (socket === null ? port : undefined));
  atEnd(gateSockets(gate, ports));
  atEnd(async () => {
    // After Ctrl-C the functions may still be running; without replies they create no further keys.
    gate.holdReplies();
    await keys.remove(await keys.find(prefix));
  });
  const cluster = deployment.mode === 'cluster';
  const reachedAt =
    cluster || address.tls || address.socket !== null ? address : await startRelay(address, atEnd);
  const server = { ...reachedAt, cluster };
  return { where: address.shown, started, prefix, keys, gate, server, memory: null };
}

/** @returns its URL */
async function startServer({ texts, atEnd }: Pick<Call, 'texts' | 'atEnd'>): Promise<string> {
  const server = await startRedisServer().catch((error: unknown) => {
    throw error instanceof NoRedisServerError ? new Problem(texts.prove.noServer) : error;
  });
  atEnd(() => server.stop());
  return server.url;
}

/** Native clients such as valkey-glide use no Node socket, so only a relay brings their replies to the gate. */
async function startRelay(address: Address, atEnd: Call['atEnd']): Promise<Address> {
  const proxy = await startFaultProxy(address);
  atEnd(() => proxy.stop());
  return withEndpoint(address, proxy.host, proxy.port);
}

function openInMemory(gate: ReplyGate): Pick<Target, 'keys' | 'memory'> {
  const client = new InMemoryRedis();
  const keys: Keys = {
    get: (key) => client.get(key),
    pttl: (key) => client.pttl(key),
    pexpire: (key, ms) => client.pexpire(key, ms),
    find: async (text) => (await client.keys()).filter((key) => key.includes(text)),
  };
  return { keys, memory: { client: gateMethods(gate, client), clock: client.clock } };
}
