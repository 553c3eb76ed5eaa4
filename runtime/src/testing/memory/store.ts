/** In-memory keys with Redis' expiry semantics. */

interface Entry {
  value: string;
  /** Infinity: it does not expire. */
  endsAtMs: number;
}

export class Store {
  readonly #nowMs: () => number;
  readonly #entries = new Map<string, Entry>();
  readonly #companions = new Map<string, Map<string, string>>();
  readonly #channels = new Map<string, (message: string) => void>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get(key: string): string | null {
    return this.#live(key)?.value ?? null;
  }

  /** Like PTTL: -2 without the key, -1 without a TTL. */
  pttl(key: string): number {
    const entry = this.#live(key);
    if (!entry) return -2;
    return entry.endsAtMs === Infinity ? -1 : entry.endsAtMs - this.#nowMs();
  }

  set(key: string, value: string, ttlMs: number): void {
    this.#entries.set(key, { value, endsAtMs: this.#nowMs() + ttlMs });
  }

  /** False without the key. */
  expire(key: string, ttlMs: number): boolean {
    const entry = this.#live(key);
    if (entry) entry.endsAtMs = this.#nowMs() + ttlMs;
    return entry !== undefined;
  }

  keys(): string[] {
    return [...this.#entries.keys()].filter((key) => this.#live(key));
  }

  delete(key: string): boolean {
    const was = this.#live(key) !== undefined;
    this.#entries.delete(key);
    return was;
  }

  /** Returns a function that unsubscribes. */
  subscribe(channel: string, onMessage: (message: string) => void): () => void {
    this.#channels.set(channel, onMessage);
    return () => {
      this.#channels.delete(channel);
    };
  }

  /** Returns whether the channel has a subscriber. As on a server, the message arrives after the script ends. */
  publish(channel: string, message: string): boolean {
    const onMessage = this.#channels.get(channel);
    if (onMessage) {
      queueMicrotask(() => {
        onMessage(message);
      });
    }
    return onMessage !== undefined;
  }

  /** The fields of a queue or a fence hash, which never expire here. */
  companion(key: string): Map<string, string> {
    const fields = this.#companions.get(key) ?? new Map<string, string>();
    this.#companions.set(key, fields);
    return fields;
  }

  #live(key: string): Entry | undefined {
    const entry = this.#entries.get(key);
    if (!entry || entry.endsAtMs > this.#nowMs()) return entry;
    this.#entries.delete(key);
    return undefined;
  }
}
