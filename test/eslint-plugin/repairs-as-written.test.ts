/** A repair reads as if the authors of the file had written it; where it can't, there is none. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { lint, root } from './lint.js';

const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

const PLACE = join(root, 'test/eslint-plugin/as-written.ts');

/** The text after the fix or the first suggestion of the first report by a rule; null where it has neither. */
async function repaired(code: string, rule: string): Promise<string | null> {
  const { messages } = await lint(code, PLACE);
  const found = messages.find(({ ruleId }) => ruleId === `lockproof/${rule}`);
  if (!found) throw new Error(`no report: ${JSON.stringify(messages)}`);
  const { fix = found.suggestions?.[0]?.fix } = found;
  return fix ? code.slice(0, fix.range[0]) + fix.text + code.slice(fix.range[1]) : null;
}

describe('it has the style of the file', () => {
  test('its quotes and semicolons', async () => {
    const code = `import { Redis } from "ioredis"
const redis = new Redis()
const RELEASE = "${RELEASE}"
export async function once(key: string, token: string, work: () => Promise<void>) {
  if ((await redis.setnx(key, token)) === 1) {
    await redis.expire(key, 30)
    await work()
    await redis.eval(RELEASE, 1, key, token)
  }
}
`;
    expect(await repaired(code, 'require-expiry')).toContain(
      'if ((await redis.set(key, token, "EX", 30, "NX")) === "OK") {\n    await work()',
    );
  });

  test('the options that its client reads', async () => {
    const code = `import { Redis } from '@upstash/redis';
const redis = Redis.fromEnv();
const RELEASE = "${RELEASE}";
export async function once(key: string, token: string, work: () => Promise<void>) {
  if (await redis.setnx(key, token)) {
    await redis.expire(key, 30);
    await work();
    await redis.eval(RELEASE, [key], [token]);
  }
}
`;
    expect(await repaired(code, 'require-expiry')).toContain('redis.set(key, token, { nx: true, ex: 30 })');
  });

  test('a comment stays with what it is about', async () => {
    const code = `import { Redis } from 'ioredis';
const redis = new Redis();

/** Takes the lock of an order. */
export async function lock(key: string): Promise<boolean> {
  // One command, so that no crash comes in between.
  const reply = await redis.set(key, 'locked', 'PX', 8000, 'NX');
  if (!reply) return false;
  await ship(key);
  await redis.del(key);
  return true;
}
`;
    const text = await repaired(code, 'no-blind-release');
    expect(text).toContain('/** Takes the lock of an order. */\nexport async function lock');
    expect(text).toContain('in between.\n  const reply = await redis.set(key, token,');
  });
});

describe('it leaves nothing unread', () => {
  test('a correct script stays in use', async () => {
    const code = `import { Redis } from 'ioredis';
export class Locks {
  private readonly script = "${RELEASE}";

  constructor(private readonly redis: Redis) {}

  async acquire(key: string, token: string): Promise<boolean> {
    return (await this.redis.set(key, token, 'PX', 8000, 'NX')) === 'OK';
  }

  async release(key: string, token: string): Promise<void> {
    await this.redis.eval(this.script, 1, key, token);
  }
}
`;
    expect(await repaired(code, 'no-unchecked-release')).toContain(
      'const released = await this.redis.eval(this.script, 1, key, token);',
    );
  });

  test('no constant that was made of an id', async () => {
    const code = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function book(slot: { id: object }, work: () => Promise<void>) {
  const owner = \`slot:\${slot.id.toString()}\`;
  const key = \`lock:\${slot.id.toString()}\`;
  if (!(await redis.set(key, owner, 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}
`;
    expect(await repaired(code, 'no-blind-release')).toContain('const owner = randomUUID();');
  });

  test('no constant that was made of the time: the token stands in its place', async () => {
    const code = `import { Redis } from 'ioredis';
export class Locks {
  constructor(private readonly redis: Redis) {}
  async lock(key: string): Promise<boolean> {
    const time = new Date().valueOf().toString(); // any value
    const reply = await this.redis.set(key, time, 'PX', 8000, 'NX');
    if (!reply) return false;
    await ship(key);
    await this.redis.del(key);
    return true;
  }
}
`;
    const text = await repaired(code, 'no-blind-release');
    expect(text).toContain('// any value\n    const token = randomUUID();\n');
    expect(text).not.toContain('time');
  });
});

describe('it changes what the lock needs, and nothing else', () => {
  test('a script stays below the comment that explains it', async () => {
    const code = `import { Redis } from 'ioredis';
const redis = new Redis();

// Only the holder may give a lock back.
const RELEASE = "${RELEASE}";

export async function unlock(key: string, token: string): Promise<void> {
  await redis.eval(RELEASE, 1, key, token);
}
`;
    const text = await repaired(code, 'no-unchecked-release');
    expect(text).toContain('may give a lock back.\nconst RELEASE');
    expect(text).toContain('await redis.eval(RELEASE, 1, key, token);\n  if (!released) console.warn(');
  });

  test('the commands of a helper stay: the time goes where the lock is taken', async () => {
    const code = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function expireKey(key: string, seconds = 300): Promise<void> {
  await redis.expire(key, seconds);
}
export async function lock(key: string, ttl: number): Promise<boolean> {
  const reply = await redis.setnx(key, crypto.randomUUID());
  if (reply === 0) return false;
  await expireKey(key, ttl);
  return true;
}
export const unlock = (key: string) => redis.del(key);
`;
    const text = await repaired(code, 'require-expiry');
    expect(text).toContain('await redis.expire(key, seconds);');
    expect(text).toContain(
      "redis.set(key, crypto.randomUUID(), 'EX', ttl, 'NX');\n  if (!reply) return false;\n  return",
    );
  });

  test('a helper that deletes any key goes on to do so', async () => {
    const code = `import { Redis } from 'ioredis';
export class Cache {
  constructor(private readonly redis: Redis) {}
  async del(key: string): Promise<void> {
    await this.redis.del(key);
  }
  async once(key: string, work: () => Promise<void>): Promise<void> {
    const lockKey = \`lock:\${key}\`;
    if (!(await this.redis.set(lockKey, '1', 'PX', 8000, 'NX'))) return;
    try {
      await work();
    } finally {
      await this.del(lockKey);
    }
  }
}
`;
    const text = await repaired(code, 'no-blind-release');
    expect(text).toContain('async del(key: string): Promise<void> {\n    await this.redis.del(key);');
    expect(text).toContain('finally {\n      await releaseLease(this.redis, lockKey, token);');
  });

  test('other commands of the same statement run in any case', async () => {
    const code = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function lock(id: string): Promise<boolean> {
  const reply = await redis.set(\`desk:lock:\${id}\`, '1', 'PX', 8000, 'NX');
  return reply === 'OK';
}
export async function unlock(id: string): Promise<void> {
  await Promise.all([redis.del(\`desk:lock:\${id}\`), redis.del(\`desk:\${id}\`)]);
}
`;
    expect(await repaired(code, 'no-blind-release')).toMatch(
      /await Promise\.all\(\[releaseLease\([^;]*, redis\.del\(`desk:\$\{id\}`\)\]\);/,
    );
  });

  test('whoever gets the release as a function still gets a number from it', async () => {
    const code = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function once(key: string, work: (release: () => Promise<number>) => Promise<void>) {
  const lock = () => redis.set(key, 'locked', 'PX', 8000, 'NX');
  if (!(await lock())) return;
  const release = () => redis.del(key);
  await work(release).finally(release);
}
`;
    const text = await repaired(code, 'no-blind-release');
    expect(text).toContain("const lock = () => redis.set(key, token, 'PX', 8000, 'NX');");
    expect(text).toContain('.then(({ released }) => (released ? 1 : 0));');
  });

  test('the branch for a lock that is somebody else’s also hears of its loss', async () => {
    const code = `import { Redis } from 'ioredis';
export class Leader {
  isLeader = false;
  constructor(private readonly redis: Redis, private readonly id = crypto.randomUUID()) {}
  async lead(): Promise<void> {
    this.isLeader = (await this.redis.set('leader:lock', this.id, 'PX', 8000, 'NX')) === 'OK';
  }
  async renew(): Promise<void> {
    const holder = await this.redis.get('leader:lock');
    if (holder === this.id) {
      await this.redis.pexpire('leader:lock', 8000);
    } else {
      this.isLeader = false;
    }
  }
}
`;
    expect(await repaired(code, 'no-blind-renew')).toContain(`async renew(): Promise<void> {
    const renewed = await renewLease(this.redis, 'leader:lock', this.id, 8000);
    if (!renewed) {
      this.isLeader = false;
    }
  }`);
  });
});

test('a lock that is taken in two branches gets a lease in each', async () => {
  const code = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function move(key: string, isOld: boolean, work: () => Promise<void>) {
  if (isOld) {
    if (!(await redis.set(key, '1', 'PX', 8000, 'NX'))) return;
    try { await work(); } finally { await redis.del(key); }
    return;
  }
  if (!(await redis.set(key, '1', 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}
`;
  const { output: text } = await lint(code, PLACE, { fix: true });
  expect(text?.match(/await tryAcquireLease/g)).toHaveLength(2);
  expect(text).not.toMatch(/'1'|redis\.del/);
});

test('a lock that is also given back where something fails is repaired in all places', async () => {
  const code = `import { Redis } from 'ioredis';
import { db } from './db';
const redis = new Redis();
export async function book(show: string, seats: string[], user: string) {
  for (const seat of seats) {
    const taken = await redis.set(\`seat:lock:\${show}:\${seat}\`, user, 'EX', 480, 'NX');
    if (!taken) {
      for (const other of seats) {
        await redis.del(\`seat:lock:\${show}:\${other}\`);
      }
      return false;
    }
  }
  try {
    await db.booking.create({ data: { show, seats, user } });
  } catch (error) {
    for (const seat of seats) {
      await redis.del(\`seat:lock:\${show}:\${seat}\`);
    }
    throw error;
  }
  return true;
}
`;
  const text = await repaired(code, 'no-blind-release');
  expect(text).toContain('await releaseLease(');
  expect(text).not.toContain('redis.del(');
});

describe('there is none', () => {
  const OWN_CLIENT = `import { Redis } from 'ioredis';
interface Client { set(...given: unknown[]): Promise<unknown>; del(key: string): Promise<number> }
export async function once(redis: Redis | Client, key: string, work: () => Promise<void>) {
  if ((await redis.set(key, 'locked', 'PX', 8000, 'NX')) !== 'OK') return;
  try { await work(); } finally { await redis.del(key); }
}
`;
  const FIXED_RECORD = `import { Redis } from 'ioredis';
const redis = new Redis();
interface Held { since: number }
export const lock = (key: string) =>
  redis.set(key, JSON.stringify({ since: 1 } satisfies Held), 'PX', 8000, 'NX');
export async function unlock(key: string) {
  await redis.del(key);
}
`;
  const READ_IN_PARTS = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function lock(id: string) {
  const value = JSON.stringify({ desk: 'main', until: Date.now() + 8000 });
  return (await redis.set(\`payout:lock:\${id}\`, value, 'PX', 8000, 'NX')) === 'OK';
}
export async function unlock(id: string) {
  const found = await redis.get(\`payout:lock:\${id}\`);
  if (!found) return;
  if (JSON.parse(found).desk === 'main') await redis.del(\`payout:lock:\${id}\`);
}
`;
  test.each([
    ['for a client of which only a few methods are known', 'no-blind-release', OWN_CLIENT],
    ['for a record whose type allows no token', 'no-blind-release', FIXED_RECORD],
    ['where the release looks at one field of what is stored', 'require-unique-token', READ_IN_PARTS],
  ])('%s', async (_name, rule, code) => {
    expect(await repaired(code, rule)).toBeNull();
  });
});
