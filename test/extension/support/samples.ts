/** Small programs whose locks span files. */
export const REDIS = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

export const COMPARE_AND_DELETE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

/** One file acquires, and another deletes the key. */
export const START = `${REDIS}export const start = (id) => redis.set(\`job:lock:\${id}\`, crypto.randomUUID(), 'PX', 8000, 'NX');\n`;
export const FINISH = `${REDIS}export const finish = (id) => redis.del(\`job:lock:\${id}\`);\n`;

/** A wrong pair of helpers, as `mutex.js`. */
export const MUTEX = `${REDIS}
export async function lock(key) {
  return (await redis.set(key, 'busy', 'EX', 60, 'NX')) !== null;
}

export async function unlock(key) {
  await redis.del(key);
}
`;

/** The same helpers beside code that reads the value of their locks, so that no fix may change it. */
export const READ_MUTEX = `${MUTEX}
export const countUp = async () => Number(await redis.get('cron:backup')) + Number(await redis.get('cron:sweep'));
`;

export const mutexCaller = (name: string): string => `import { lock, unlock } from './mutex.js';

export async function ${name}(work) {
  const isHeld = await lock('cron:${name}');
  if (!isHeld) return;
  try {
    await work();
  } finally {
    await unlock('cron:${name}');
  }
}
`;

/** General Redis helpers, as `kv.js`. Only their caller shows that they form a lock. */
export const GUARDED_KV = `${REDIS}export const insert = (key, value) => redis.set(key, value, 'PX', 5000, 'NX');
export const remove = (key, value) => redis.eval("${COMPARE_AND_DELETE}", 1, key, value);
`;
export const BLIND_KV = GUARDED_KV.replace(/redis\.eval.*/, 'redis.del(key);');

export const KV_CALLER = `import { insert, remove } from './kv.js';

export async function payOut(account, transfer) {
  const lockKey = \`payout:lock:\${account}\`;
  const token = crypto.randomUUID();
  if (!(await insert(lockKey, token))) return;
  try {
    await transfer(account);
  } finally {
    if (!(await remove(lockKey, token))) console.error('The lease was lost');
  }
}
`;

/** Lock-free files that make a repository large. */
export const createFillers = (count: number): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`pages/${index}.js`, 'export {};\n']));

/** A lock service behind an interface, whose fix takes several steps. Its own `guard` calls both helpers, and two other files call `guard`. */
export const LOCK_SERVICE = {
  'locker.ts': `export interface Locker {
  take(name: string, seconds: number): Promise<boolean>;
  free(name: string): Promise<void>;
  guard<T>(name: string, work: () => Promise<T>): Promise<T>;
}
`,
  'store.ts': `import { Redis } from 'ioredis';

export class Store {
  private readonly redis = new Redis();

  async set(key: string, value: string, seconds: number, onlyIfNew = false): Promise<boolean> {
    const options: (string | number)[] = ['EX', seconds];
    if (onlyIfNew) options.push('NX');
    return (await this.redis.set(key, value, ...(options as []))) === 'OK';
  }

  async delete(key: string): Promise<void> {
    await this.redis.del(key);
  }
}
`,
  'redis-locker.ts': `import type { Locker } from './locker.js';
import type { Store } from './store.js';

export class RedisLocker implements Locker {
  constructor(private readonly store: Store) {}

  async take(name: string, seconds: number): Promise<boolean> {
    return this.store.set(\`lock:\${name}\`, 'taken', seconds, true);
  }

  async free(name: string): Promise<void> {
    await this.store.delete(\`lock:\${name}\`);
  }

  async guard<T>(name: string, work: () => Promise<T>): Promise<T> {
    if (!(await this.take(name, 30))) throw new Error('busy');
    try {
      return await work();
    } finally {
      await this.free(name);
    }
  }
}
`,
  'invoices.ts': serviceCaller('invoice'),
  'refunds.ts': serviceCaller('refund'),
};

function serviceCaller(name: string): string {
  return `import type { Locker } from './locker.js';

export class Desk {
  constructor(private readonly locker: Locker) {}

  ${name}(id: string, work: () => Promise<void>): Promise<void> {
    return this.locker.guard(\`${name}:\${id}\`, work);
  }
}
`;
}

/** A lock of `MUTEX` that another request releases, so that the helper cannot require a token. */
export const HANDED_OVER = {
  'export.js': "import { lock } from './mutex.js';\nexport const begin = () => lock('export:lock');\n",
  'webhook.js': "import { unlock } from './mutex.js';\nexport const end = () => unlock('export:lock');\n",
};

/** A wrong lock whose fix is unsafe, because it has to edit the mock of its test. The package lacks the runtime. */
export const TESTED_LOCK = {
  'package.json': '{ "name": "sweeper", "private": true, "type": "module" }',
  'sweep.js': `${REDIS}export async function sweep(work) {
  if (!(await redis.set('sweep:lock', 'on', 'EX', 9, 'NX'))) return;
  try {
    await work();
  } finally {
    await redis.del('sweep:lock');
  }
}
`,
  'sweep.test.js': `import { expect, it, vi } from 'vitest';
import { sweep } from './sweep.js';
const redis = vi.hoisted(() => ({ set: vi.fn(async () => 'OK'), del: vi.fn() }));
vi.mock('ioredis', () => ({ Redis: function () { return redis; } }));
it('releases', async () => {
  await sweep(async () => {});
  expect(redis.del).toHaveBeenCalledWith('sweep:lock');
});
`,
};

/** An acquire that nothing releases, of a key that is named as a lock. */
export const LONE_ACQUIRE = `${REDIS}export async function digest(send) {
  if (await redis.set('lock:digest', '1', 'EX', 60, 'NX')) await send();
}
`;
