/** Finds out whether a program's lock is right by running it on a real Redis. It shares no judgement with the analysis. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { startRedisServer } from 'lockproof/testing';
import { withClients, type Files, type Lifetime } from '../seeds.ts';
import { SCRIPTS, type Obligation } from './scenarios.ts';
import { Stage } from './stage.ts';
import { Store } from './store.ts';

export interface Behaviour {
  /**
   * - `right`, `broken`: whether the scenarios have shown a breach
   * - `unusable`: it fails its author's first test, takes no lock, loops without end, or has a TTL too short to observe
   */
  readonly kind: 'broken' | 'right' | 'unusable';
  /** The first scenario that has broken each obligation. */
  readonly breaches: Partial<Record<Obligation, string>>;
}

export interface Oracle {
  /** Runs one program at a time. */
  observe(lifetime: Lifetime, files: Files): Promise<Behaviour>;
  stop(): Promise<void>;
}

const UNUSABLE: Behaviour = { kind: 'unusable', breaches: {} };

/** The events that would end a program's own process. ioredis throws the error of a command's callback from a real timer. */
const CRASH_EVENTS = ['unhandledRejection', 'uncaughtException'] as const;

/** Starts a Redis, which needs to be version 7 or later. */
export async function startOracle(): Promise<Oracle> {
  const server = await startRedisServer();
  const redis = new Redis(server.url);

  async function play<Result>(files: Files, scenario: (stage: Stage) => Promise<Result>) {
    const stage = new Stage(withClients(files), await Store.open(redis), server.url);
    const crashes: unknown[] = [];
    const onCrash = (error: unknown): void => void crashes.push(error);
    for (const event of CRASH_EVENTS) process.on(event, onCrash);
    try {
      const result = await scenario(stage);
      // Timers of one delay fire in order, so each error that ioredis has put off belongs to this scenario.
      await sleep(0);
      const isObservable = !stage.isEndless && !stage.store.hadShortTtl;
      return { result, isObservable, hasCrashed: crashes.length > 0, store: stage.store };
    } finally {
      for (const event of CRASH_EVENTS) process.off(event, onCrash);
    }
  }

  return {
    async observe(lifetime, files) {
      const { works, scenarios } = SCRIPTS[lifetime];
      const first = await play(files, works);
      if (!first.result || first.hasCrashed || !first.isObservable || !first.store.hadLock) return UNUSABLE;
      const breaches: Behaviour['breaches'] = {};
      for (const [name, scenario] of Object.entries(scenarios)) {
        const { result, isObservable, store } = await play(files, scenario);
        if (!isObservable) return UNUSABLE;
        if (result) breaches[result] ??= name;
        if (store.hadLockWithoutTtl) breaches.ends ??= name;
      }
      return { kind: Object.keys(breaches).length > 0 ? 'broken' : 'right', breaches };
    },
    async stop() {
      redis.disconnect();
      await server.stop();
    },
  };
}
