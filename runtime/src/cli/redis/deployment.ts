/** Discovers the primaries behind an address: a single server, a Cluster node or a Sentinel. */
import { withEndpoint, type Address } from './address.ts';
import { NoConnectionError, RedisConnection } from './connection.ts';
import type { Reply } from './resp.ts';

export type Fields = ReadonlyMap<string, string>;

export interface Primary {
  readonly address: Address;
  /** Inclusive slot ranges; empty outside a Cluster. */
  readonly slots: (readonly [first: number, last: number])[];
}

/** Parses `name:value` lines or a flat list of names and values. An error reply has no fields. */
export function parseFields(reply: Reply): Fields {
  if (Array.isArray(reply)) {
    return new Map(
      reply.flatMap((name, index) => (index % 2 ? [] : [[String(name), String(reply[index + 1])] as const])),
    );
  }
  const lines = typeof reply === 'string' ? [...reply.matchAll(/^([^#:\r\n]+):([^\r\n]*)/gm)] : [];
  return new Map(lines.map(([, name = '', value = '']) => [name, value]));
}

/** Returns the fields of INFO. If that is denied, HELLO, which no ACL can deny, still has version, mode and role. */
export async function readServerInfo(connection: RedisConnection): Promise<Fields> {
  const info = parseFields(await connection.probe('INFO'));
  if (info.size > 0) return info;
  const hello = parseFields(await connection.probe('HELLO', '2'));
  const infoNames: Readonly<Record<string, string>> = {
    version: `${hello.get('server') ?? 'redis'}_version`,
    mode: 'redis_mode',
  };
  return new Map([...hello].map(([name, value]) => [infoNames[name] ?? name, value]));
}

export const isReplica = (info: Fields): boolean => ['slave', 'replica'].includes(info.get('role') ?? '');

export class Deployment {
  /** The connection to the address that the user gave. */
  readonly seed: RedisConnection;
  readonly mode: 'standalone' | 'cluster' | 'sentinel';
  readonly #connections = new Map<string, RedisConnection>();

  private constructor(seed: RedisConnection, info: Fields) {
    this.seed = seed;
    const mode = info.get('redis_mode') ?? info.get('server_mode');
    if (info.get('cluster_enabled') === '1') this.mode = 'cluster';
    else this.mode = mode === 'cluster' || mode === 'sentinel' ? mode : 'standalone';
    this.#connections.set(seed.address.shown, seed);
  }

  static async open(address: Address): Promise<Deployment> {
    const seed = await RedisConnection.open(address);
    return new Deployment(seed, await readServerInfo(seed));
  }

  /** Queries the current topology. A Cluster without slots is represented by the seed. */
  async findPrimaries(): Promise<Primary[]> {
    if (this.mode === 'sentinel') return this.#findMonitoredPrimaries();
    const shards = this.mode === 'cluster' ? await this.#findShards() : [];
    return shards.length > 0 ? shards : [{ address: this.seed.address, slots: [] }];
  }

  /** A node that does not know its own host announces none, which means the seed's. */
  resolve(host: string | null | undefined, port: number): Address {
    const { address } = this.seed;
    return withEndpoint(address, host && host !== '?' ? host : address.host, port);
  }

  async connect(address: Address): Promise<RedisConnection> {
    const connection = this.#connections.get(address.shown) ?? (await RedisConnection.open(address));
    this.#connections.set(address.shown, connection);
    return connection;
  }

  readonly close = (): void => {
    for (const connection of this.#connections.values()) connection.close();
  };

  async #findShards(): Promise<Primary[]> {
    const ranges = (await this.seed.send('CLUSTER', 'SLOTS')) as [number, number, [string | null, number]][];
    const shards = new Map<string, Primary>();
    for (const [first, last, [host, port]] of ranges) {
      const address = this.resolve(host, port);
      const shard = shards.get(address.shown) ?? { address, slots: [] };
      shard.slots.push([first, last]);
      shards.set(address.shown, shard);
    }
    return [...shards.values()];
  }

  async #findMonitoredPrimaries(): Promise<Primary[]> {
    const groups = (await this.seed.send('SENTINEL', 'MASTERS')) as Reply[];
    if (groups.length === 0)
      throw new NoConnectionError(`${this.seed.address.shown}: this Sentinel monitors no primary`);
    return Promise.all(
      groups.map(async (group) => {
        // During a failover this names the promoted replica earlier than MASTERS does.
        const reply = await this.seed.send(
          'SENTINEL',
          'GET-MASTER-ADDR-BY-NAME',
          parseFields(group).get('name') ?? '',
        );
        const [host, port] = reply as [string, string];
        return { address: this.resolve(host, Number(port)), slots: [] };
      }),
    );
  }
}
