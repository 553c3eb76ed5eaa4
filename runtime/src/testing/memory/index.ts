/** An in-memory Redis for locks, for tests that should neither wait nor start a server. */
import { checkKey, checkTtl, toRedisString } from '../../arguments.ts';
import { ADAPTER, type ClientAdapter } from '../../clients/adapter.ts';
import { systemClock, type Clock } from '../../clock.ts';
import { emulateScript } from './scripts.ts';
import { Store } from './store.ts';
import { VirtualClock } from './virtual-clock.ts';

export interface InMemoryRedisOptions {
  /**
   * The time of the keys and of every lock on them: a `VirtualClock`, or `'system'` for real time. The default is a virtual
   * clock of its own.
   */
  clock?: VirtualClock | 'system';
}

/** The store holds only text, so a binary token matches no value. */
const toText = (argument: unknown): string => toRedisString(argument) ?? '\0';

/**
 * Pass it to `createLocks` and the functional forms in place of a client. Its keys exist in one process, so it tests how code
 * uses its locks, not exclusion between processes.
 */
export class InMemoryRedis {
  /** @internal The runtime finds it here. */
  readonly [ADAPTER]: ClientAdapter;
  readonly #clock: Clock;
  readonly #virtual: VirtualClock | null;
  readonly #store: Store;
  #closed = false;

  constructor({ clock = new VirtualClock() }: InMemoryRedisOptions = {}) {
    this.#virtual = clock === 'system' ? null : clock;
    this.#clock = clock === 'system' ? systemClock : clock;
    this.#store = new Store(() => this.#clock.now());
    const run: ClientAdapter['eval'] = (_text, keys, args, script) =>
      this.#reply(() =>
        emulateScript(script, { store: this.#store, keys, args: args.map(toText), nowMs: this.#clock.now() }),
      );
    this[ADAPTER] = {
      library: 'InMemoryRedis',
      clock: this.#clock,
      keyPrefix: '',
      isClosed: () => this.#closed,
      isDirect: true,
      eval: run,
      subscribe: (channel, onMessage) => ({
        opened: Promise.resolve(),
        close: this.#store.subscribe(channel, onMessage),
      }),
    };
  }

  /** The virtual clock: `await redis.clock.advance(1_000)`. Throws for a store on real time. */
  get clock(): VirtualClock {
    if (this.#virtual) return this.#virtual;
    throw new Error('this InMemoryRedis was made with { clock: "system" }: it has no clock to move');
  }

  /** The value of a key; null when there is none. */
  get(key: string): Promise<string | null> {
    return this.#reply(() => this.#store.get(checkKey(key)));
  }

  /** The names of all keys, without those that the runtime keeps beside its locks. */
  keys(): Promise<string[]> {
    return this.#reply(() => this.#store.keys());
  }

  /** The milliseconds that a key has left; -2 when there is none. */
  pttl(key: string): Promise<number> {
    return this.#reply(() => this.#store.pttl(checkKey(key)));
  }

  /** Sets the TTL of a key; false if it does not exist. */
  pexpire(key: string, ms: number): Promise<boolean> {
    return this.#reply(() => this.#store.expire(checkKey(key), ms));
  }

  /** Overwrites a key, for example to simulate another holder. */
  set(key: string, value: string, ttlMs: number): Promise<void> {
    return this.#reply(() => {
      this.#store.set(checkKey(key), value, checkTtl(ttlMs));
    });
  }

  /** Deletes a key; true when there was one. */
  del(key: string): Promise<boolean> {
    return this.#reply(() => this.#store.delete(checkKey(key)));
  }

  /** Rejects all further commands, so that locks become unavailable. */
  close(): void {
    this.#closed = true;
  }

  async #reply<T>(act: () => T): Promise<T> {
    await Promise.resolve();
    if (this.#closed) throw new Error('Connection is closed.');
    return act();
  }
}
