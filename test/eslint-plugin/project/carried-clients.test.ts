/** The spelling of a SET suggests a client. That guess supports no pass where the project shows another one. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';

const KEYV = "import KeyvRedis from '@keyv/redis'; const store = new KeyvRedis();";
const SOURCES = {
  'getClient() of Keyv': `${KEYV} const redis = await store.getClient();`,
  'client of Keyv': `${KEYV} const redis = store.client;`,
  'redis of Keyv': `${KEYV} const redis = store.redis;`,
  'a cache':
    "import { createCache } from 'cache-manager'; const redis = createCache().stores[0].store.client;",
  BullMQ: "import { Queue } from 'bullmq'; const redis = await new Queue('bills').client;",
  Bull: "import Queue from 'bull'; const redis = new Queue('bills').client;",
  'a global': '',
  'a package': "import { redis } from '@acme/platform';",
};
const WORDS = "'PX', 8000, 'NX'";
const UPPER = '{ NX: true, PX: 8000 }';

const lock = (options: string): string => `export async function bill(redis, id, work) {
  const key = 'bill:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, ${options}))) return;
  try { await work(); } finally { if (!(await redis.sendCommand(['DELEX', key, 'IFEQ', token]))) console.warn('lost'); }
}`;

test.each<[string, keyof typeof SOURCES, string, Record<string, string>]>([
  ['wrong', 'getClient() of Keyv', WORDS, { '@keyv/redis': '^5.1.0' }],
  ['wrong', 'client of Keyv', WORDS, { '@keyv/redis': '^4.0.0', ioredis: '^5.0.0' }],
  ['undecided', 'getClient() of Keyv', WORDS, { '@keyv/redis': '^5.1.0', redis: '^3.1.0' }],
  ['pass', 'getClient() of Keyv', UPPER, { '@keyv/redis': '^5.1.0', ioredis: '^5.0.0' }],
  ['pass', 'redis of Keyv', WORDS, { '@keyv/redis': '^3.0.0' }],
  ['wrong', 'redis of Keyv', UPPER, { '@keyv/redis': '^3.0.0', redis: '^5.0.0' }],
  ['undecided', 'a cache', WORDS, { '@keyv/redis': '^5.1.0', ioredis: '^5.0.0' }],
  ['pass', 'a cache', UPPER, { '@keyv/redis': '^5.1.0', ioredis: '^5.0.0' }],
  ['wrong', 'BullMQ', UPPER, { bullmq: '^6.7.0' }],
  ['wrong', 'BullMQ', UPPER, { bullmq: '^6.7.0', redis: '^6.0.0' }],
  ['pass', 'BullMQ', WORDS, { bullmq: '^6.7.0', ioredis: '^6.0.0' }],
  ['undecided', 'BullMQ', WORDS, { bullmq: '^6.7.0', redis: '^6.0.0' }],
  ['pass', 'BullMQ', WORDS, { bullmq: '^4.0.0', redis: '^6.0.0' }],
  ['wrong', 'Bull', UPPER, { bull: '^4.0.0', redis: '^6.0.0' }],
  ['undecided', 'a global', UPPER, { ioredis: '^5.0.0' }],
  ['undecided', 'a global', WORDS, { '@keyv/redis': '^5.1.0' }],
  ['pass', 'a global', WORDS, { redis: '^3.1.0' }],
  ['pass', 'a global', WORDS, { ioredis: '^5.0.0', redis: '^5.0.0' }],
  ['pass', 'a global', UPPER, {}],
  ['pass', 'a package', UPPER, { ioredis: '^5.0.0' }],
])('%s: %s with %s and %j', async (verdict, source, options, dependencies) => {
  const { locks } = setUp({
    'bill.js': `${SOURCES[source]}\n${lock(options).replace('redis, id', 'id')}`,
    'package.json': JSON.stringify({ dependencies }),
  });
  expect((await locks()).map((one) => one.verdict)).toEqual([verdict]);
});

test.each([
  ['undecided', WORDS],
  ['pass', UPPER],
])("%s: another file passes Keyv's client to a lock with %s", async (verdict, options) => {
  const { locks } = setUp({
    'bill.js': lock(options),
    'main.js': `import { bill } from './bill.js'; ${KEYV}
      export const run = async (id, ledger) => bill(await store.getClient(), id, () => ledger.charge(id));`,
    'package.json': JSON.stringify({ dependencies: { '@keyv/redis': '^5.1.0', ioredis: '^5.0.0' } }),
  });
  expect((await locks()).map((one) => one.verdict)).toEqual([verdict]);
});
