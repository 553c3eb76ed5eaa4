/**
 * A real Redis whose keys expire only when a scenario says so. Each command runs in a transaction with a script that looks at all
 * keys and moves every new expiry into the far future, so a slow machine changes no result.
 */
import type { Redis } from 'ioredis';

export type Command = readonly [name: string, ...args: (string | Buffer)[]];

const TRANSACTION_COMMANDS = new Set(['discard', 'exec', 'multi', 'watch']);

/** A key with a shorter TTL could expire before the script has seen it. */
const MIN_TTL_MS = 500;
/** 1 January 2200. */
const FAR_FUTURE_MS = 7_258_118_400_000;

/** Returns the number of keys, and `[key, hash of its value, expiry]` for each one that has not expired. */
const INSPECT_AND_FREEZE = `
  local count, rows = redis.call('dbsize'), {}
  for _, key in ipairs(redis.call('keys', '*')) do
    local expiry = 'unchanged'
    if redis.call('pttl', key) == -1 then expiry = 'none'
    elseif redis.call('pttl', key) < ${MIN_TTL_MS} then expiry = 'short'
    elseif redis.call('pexpiretime', key) ~= ${FAR_FUTURE_MS} then expiry = 'new' end
    if expiry ~= 'none' then redis.call('pexpireat', key, '${FAR_FUTURE_MS}') end
    rows[#rows + 1] = { key, redis.sha1hex(redis.call('dump', key) or ''), expiry }
  end
  return { count, rows }`;

type Inspection = [count: number, rows: [string, string, 'new' | 'none' | 'short' | 'unchanged'][]];

/** The runtime keeps queues and receipts beside its locks. Any other key is taken for a lock. */
const isLockKey = (key: string): boolean => !key.includes(':lockproof:');

export class Store {
  /** The locks that exist. Each gets a new version when its value or its expiry is written. */
  locks: ReadonlyMap<string, { readonly hash: string; readonly version: number }> = new Map();
  hadLock = false;
  hadLockWithoutTtl = false;
  hadShortTtl = false;
  readonly #redis: Redis;
  #commandCount = 0;

  private constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Empties the server, which must serve nothing else. */
  static async open(redis: Redis): Promise<Store> {
    await Promise.all([redis.flushall(), redis.script('FLUSH')]);
    return new Store(redis);
  }

  async expireAll(): Promise<void> {
    await this.#redis.flushall();
    this.locks = new Map();
  }

  /** Returns the error or the reply of the command. */
  async execute([name, ...args]: Command): Promise<[Error | null, unknown]> {
    // Such a command would be answered by the transaction around it.
    if (TRANSACTION_COMMANDS.has(name.toLowerCase())) return [new Error(`The oracle has no ${name}`), null];
    const transaction = this.#redis.multi().call(name, args).eval(INSPECT_AND_FREEZE, 0);
    try {
      const [result, inspection] = (await transaction.exec()) ?? [];
      if (!result || !inspection?.[1])
        throw new Error(`Redis could not be inspected after ${name}`, { cause: inspection?.[0] });
      this.#record(inspection[1] as Inspection);
      return result;
    } catch (error) {
      // An unknown command or a wrong number of arguments aborts the whole transaction.
      const [refusal] = (error as { previousErrors?: Error[] }).previousErrors ?? [];
      if (!refusal) throw error;
      return [refusal, null];
    }
  }

  #record([count, all]: Inspection): void {
    const rows = all.filter(([key]) => isLockKey(key));
    const version = ++this.#commandCount;
    this.hadLock ||= rows.length > 0;
    this.hadLockWithoutTtl ||= rows.some(([, , expiry]) => expiry === 'none');
    this.hadShortTtl ||= all.length < count || rows.some(([, , expiry]) => expiry === 'short');
    this.locks = new Map(
      rows.map(([key, hash, expiry]) => {
        const before = this.locks.get(key);
        return [key, before?.hash === hash && expiry !== 'new' ? before : { hash, version }];
      }),
    );
  }
}
