import { ruleNamed } from '../../support/hosts/eslint.ts';
import { ioredis, nodeRedis, tester } from './tester.ts';
import { inProject } from './projects.ts';

const REDIS5 = inProject({ redis: '^5.1.0' });

const STORE = `interface RedisStore {
  set(key: string, value: string, ...options: (string | number)[]): Promise<'OK' | null>;
  del(key: string): Promise<number>;
}
export class Locks {
  constructor(private readonly store: RedisStore) {}
  take(key: string, token: string, seconds: number) {
    return this.store.set(key, token, 'NX', 'EX', seconds);
  }
}`;

const redlock = (release: string): string => `import Redlock from 'redlock';
const redlock = new Redlock([client]);
export async function pay(order, charge) {
  const lock = await redlock.acquire([order], 8000);
  try { await charge(order); } finally { await ${release}; }
}`;

const renewing = (lock: string, renewal: string): string => `import Redlock from 'redlock';
const redlock = new Redlock([client]);
export async function pay(order, charge) {
  ${lock} = await redlock.acquire([order], 8000);
  const beat = setInterval(async () => { ${renewal}; }, 3000);
  try { await charge(order); } finally { clearInterval(beat); await lock.release(); }
}`;

tester.run('no-dialect-mismatch', ruleNamed('no-dialect-mismatch'), {
  valid: [
    ...[
      "[1, 'lock', 't']",
      "['1', 'lock'], ['t']",
      '[keys.length, ...keys, token]',
      '[count, key, token]',
    ].map((args) => ({
      name: `ioredis spreads the array of eval(script, ${args})`,
      code: ioredis(`await redis.eval(SCRIPT, ${args});`),
    })),
    {
      name: 'redlock with a client of ioredis',
      filename: REDIS5,
      code: "import { Redis } from 'ioredis';\nimport Redlock from 'redlock';\nconst redlock = new Redlock([new Redis()]);",
    },
    {
      name: 'node-redis, upper case',
      filename: REDIS5,
      code: nodeRedis("await client.set('lock', 't', { NX: true, PX: 8000 });"),
    },
    {
      name: 'node-redis 3, positional',
      filename: inProject({ redis: '^3.0.0' }),
      code: nodeRedis("client.set('lock', 't', 'NX', 'PX', 8000, cb);"),
    },
    {
      name: 'node-redis of unknown version',
      filename: inProject({ redis: 'latest' }),
      code: nodeRedis("await client.set('lock', 't', 'NX', 'PX', 8000);"),
    },
    {
      name: 'ioredis, positional',
      filename: REDIS5,
      code: ioredis("await redis.set('lock', 't', 'PX', 8000, 'NX');"),
    },
    {
      name: 'a client of another file, whatever the project has installed',
      filename: REDIS5,
      code: "import { c } from './c';\nawait c.set('lock', 't', 'NX', 'PX', 8000);",
    },
    {
      // The object of node-redis would be dropped here, and with it the expiry.
      name: 'an interface of the project that takes the words of ioredis',
      filename: REDIS5,
      code: STORE,
    },
    {
      name: 'a raw command',
      filename: REDIS5,
      code: nodeRedis("await client.sendCommand(['SET', 'lock', 't', 'NX', 'PX', '8000']);"),
    },
    {
      name: 'a script with its keys as the client takes them',
      filename: REDIS5,
      code: nodeRedis("await client.eval(SCRIPT, { keys: ['lock'], arguments: ['t'] });"),
    },
    {
      name: 'a script on node-redis 3',
      filename: inProject({ redis: '^3.0.0' }),
      code: nodeRedis("client.eval(SCRIPT, 1, 'lock', 't', cb);"),
    },
    {
      name: 'one key',
      filename: REDIS5,
      code: nodeRedis("await client.del('a');\nawait client.del(['a', 'b']);"),
    },
  ],
  invalid: [
    {
      name: 'the arrays of Upstash, on ioredis',
      code: ioredis("await redis.eval(SCRIPT, [key], ['t']);"),
      output: ioredis("await redis.eval(SCRIPT, 1, key, 't');"),
      errors: [{ messageId: 'otherScriptKeys' }],
    },
    {
      name: 'positional on node-redis 5',
      filename: REDIS5,
      code: nodeRedis("await client.set('lock', 't', 'NX', 'PX', 8000);"),
      errors: [
        {
          messageId: 'otherDialect',
          line: 3,
          suggestions: [
            {
              messageId: 'otherSpelling',
              output: nodeRedis("await client.set('lock', 't', { NX: true, PX: 8000 });"),
            },
          ],
        },
      ],
    },
    {
      name: 'lower case on node-redis 5',
      filename: REDIS5,
      code: nodeRedis("await client.set('lock', 't', { nx: true, ex: 8 });"),
      errors: [
        {
          messageId: 'otherDialect',
          line: 3,
          suggestions: [
            {
              messageId: 'otherSpelling',
              output: nodeRedis("await client.set('lock', 't', { NX: true, EX: 8 });"),
            },
          ],
        },
      ],
    },
    {
      name: 'condition on node-redis 4',
      filename: inProject({ redis: '~4.7.0' }),
      code: nodeRedis(
        "await client.set('lock', 't', { condition: 'NX', expiration: { type: 'PX', value: 8000 } });",
      ),
      errors: [
        {
          messageId: 'otherDialect',
          line: 3,
          suggestions: [
            {
              messageId: 'otherSpelling',
              output: nodeRedis("await client.set('lock', 't', { NX: true, PX: 8000 });"),
            },
          ],
        },
      ],
    },
    {
      name: 'an object on ioredis',
      code: ioredis("await redis.set('lock', 't', { NX: true, PX: 8000 });"),
      output: ioredis("await redis.set('lock', 't', 'PX', 8000, 'NX');"),
      errors: [{ messageId: 'otherDialect', line: 3 }],
    },
    {
      name: 'upper case on Upstash',
      code: "import { Redis } from '@upstash/redis';\nconst redis = Redis.fromEnv();\nawait redis.set('lock', 't', { NX: true, PX: 8000 });",
      errors: [
        {
          messageId: 'otherDialect',
          line: 3,
          suggestions: [
            {
              messageId: 'otherSpelling',
              output:
                "import { Redis } from '@upstash/redis';\nconst redis = Redis.fromEnv();\nawait redis.set('lock', 't', { nx: true, px: 8000 });",
            },
          ],
        },
      ],
    },
    {
      name: 'a client that the class makes after it was made itself',
      filename: REDIS5,
      code: `import { createClient } from 'redis';
class Store {
  constructor() { this.client = null; }
  async connect() { this.client = createClient(); }
  take(key) { return this.client.set(key, 't', 'NX', 'PX', 8000); }
}
export const store = new Store();`,
      errors: [
        {
          messageId: 'otherDialect',
          line: 5,
          suggestions: [
            {
              messageId: 'otherSpelling',
              output: `import { createClient } from 'redis';
class Store {
  constructor() { this.client = null; }
  async connect() { this.client = createClient(); }
  take(key) { return this.client.set(key, 't', { NX: true, PX: 8000 }); }
}
export const store = new Store();`,
            },
          ],
        },
      ],
    },
    {
      name: 'keys of a script, counted, on node-redis 5',
      filename: REDIS5,
      code: nodeRedis("await client.eval(SCRIPT, 1, 'lock', 't');"),
      output: nodeRedis("await client.eval(SCRIPT, { keys: ['lock'], arguments: ['t'] });"),
      errors: [{ messageId: 'otherScriptKeys', line: 3 }],
    },
    {
      name: 'keys of a script in an object on ioredis',
      code: ioredis("await redis.eval(SCRIPT, { keys: ['lock'], arguments: ['t', 'u'] });"),
      output: ioredis("await redis.eval(SCRIPT, 1, 'lock', 't', 'u');"),
      errors: [{ messageId: 'otherScriptKeys', line: 3 }],
    },
    {
      name: 'redlock with a client of node-redis 5',
      filename: REDIS5,
      code: "import { createClient } from 'redis';\nimport Redlock from 'redlock';\nconst client = createClient();\nconst redlock = new Redlock([client]);",
      errors: [{ messageId: 'foreignClient', line: 4 }],
    },
    {
      name: 'a lock of redlock 5 has release() in place of unlock()',
      filename: inProject({ redlock: '^5.0.0-beta.2' }),
      code: redlock('lock.unlock().catch(() => {})'),
      output: redlock('lock.release().catch(() => {})'),
      errors: [{ messageId: 'missingMethod', line: 5 }],
    },
    {
      name: 'the lock that the first renewal brings is thrown away',
      filename: inProject({ redlock: '^5.0.0-beta.2' }),
      code: renewing('const lock', 'await lock.extend(8000)'),
      errors: [
        {
          messageId: 'outdatedLock',
          line: 5,
          suggestions: [
            { messageId: 'keepNewLock', output: renewing('let lock', 'lock = await lock.extend(8000)') },
          ],
        },
      ],
    },
    {
      name: 'two keys on node-redis 5',
      filename: REDIS5,
      code: nodeRedis("await client.del('lock:a', 'lock:b');"),
      errors: [
        {
          messageId: 'onlyFirstKey',
          line: 3,
          suggestions: [
            { messageId: 'keysInArray', output: nodeRedis("await client.del(['lock:a', 'lock:b']);") },
          ],
        },
      ],
    },
  ],
});
