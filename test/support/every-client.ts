/** One question to the clients of a topology, and their answers by name: a difference then names who differs. */
import { acquireLease, type LockLease, type RedisClient } from 'lockproof';
import { clientKinds, nameOf, type ClientKind, type Connected } from './clients.ts';
import type { Topology, TopologyName } from './topologies.ts';

export interface EveryClient {
  kinds: readonly ClientKind[];
  /** What each takes in its own way. */
  locks(take: (client: RedisClient, i: number) => Promise<LockLease>): Promise<LockLease[]>;
  /** Each takes a lock of its own, whose key begins with `tag`, and renews it. */
  acquire(tag: string, ttlMs: number): Promise<LockLease[]>;
  answers(leases: readonly LockLease[], ask: (lease: LockLease, i: number) => unknown): Promise<Answers>;
  /** The codes of the errors that each client answers. */
  codes(ask: (client: RedisClient) => Promise<unknown>): Promise<Answers>;
  /** The same answer of all. */
  all(answer: unknown): Answers;
  close(): void;
}

type Answers = Record<string, unknown>;

export async function connectEvery(name: TopologyName, { url }: Topology): Promise<EveryClient> {
  const kinds = clientKinds.filter(({ topology }) => topology === name);
  const clients: Connected[] = await Promise.all(kinds.map((kind) => kind.connect(url)));
  const byName = (answers: readonly unknown[]): Answers =>
    Object.fromEntries(kinds.map((kind, i) => [nameOf(kind), answers[i]]));
  const locks: EveryClient['locks'] = (take) => Promise.all(clients.map(({ client }, i) => take(client, i)));
  return {
    kinds,
    locks,
    acquire: (tag, ttlMs) =>
      locks((client, i) => acquireLease(client, `${tag} ${String(i)}`, { ttlMs, renew: true })),
    answers: async (leases, ask) => byName(await Promise.all(leases.map(ask))),
    codes: async (ask) => {
      const settled = await Promise.allSettled(clients.map(({ client }) => ask(client)));
      return byName(
        settled.map((end) => (end.status === 'rejected' ? (end.reason as { code: string }).code : 'none')),
      );
    },
    all: (answer) => byName(kinds.map(() => answer)),
    close: () => {
      for (const client of clients) client.close();
    },
  };
}
