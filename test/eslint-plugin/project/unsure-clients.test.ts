/** A lock passes only if its client is known to read the options of its SET. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';

const NODE_REDIS = "import { createClient } from 'redis'; const redis = createClient();";
const IOREDIS = "import { Redis } from 'ioredis'; const redis = new Redis();";
const UPSTASH = "import { Redis } from '@upstash/redis'; const redis = Redis.fromEnv();";
const WORDS = "'PX', 8000, 'NX'";
const CONDITION = "{ condition: 'NX', expiration: { type: 'PX', value: 8000 } }";

const program = (client: string, options: string): string => `${client}
export async function bill(id, work) {
  const key = 'bill:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, ${options}))) return;
  try { await work(); } finally { if (!(await redis.delIfEq(key, token))) console.warn('lost'); }
}`;

test.each([
  ['wrong', `${NODE_REDIS} await redis.connect();`, WORDS, {}],
  ['wrong', `${NODE_REDIS} export const start = () => redis.connect();`, WORDS, { redis: 'latest' }],
  [
    'wrong',
    NODE_REDIS.replace('createClient()', "await createClient().on('error', log).connect()"),
    WORDS,
    {},
  ],
  [
    'wrong',
    NODE_REDIS.replace('createClient()', "createClient().on('error', log); redis.connect()"),
    WORDS,
    {},
  ],
  ['undecided', NODE_REDIS, WORDS, {}],
  ['undecided', NODE_REDIS, CONDITION, {}],
  ['undecided', NODE_REDIS, '{ NX: true, ttl: 8 }', { redis: '^4.7.0' }],
  ['undecided', NODE_REDIS, '{ NX: true, px: 8000 }', { redis: '^4.7.0' }],
  ['undecided', IOREDIS, `${WORDS}, 'WAIT'`, {}],
  ['undecided', UPSTASH, WORDS, {}],
  ['pass', NODE_REDIS, '{ NX: true, PX: 8000 }', {}],
  ['pass', NODE_REDIS, "{ NX: true, PX: 8000, label: 'bill' }", { redis: '^4.7.0' }],
  ['pass', NODE_REDIS, CONDITION, { redis: '^5.0.0' }],
  ['pass', `${IOREDIS} await redis.connect();`, WORDS, {}],
  ['pass', IOREDIS, "'nx', 'ex', '8'", {}],
  ['pass', UPSTASH, '{ nx: true, ex: 8 }', {}],
])('%s: %s with %s and %j', async (verdict, client, options, dependencies) => {
  const { locks } = setUp({
    'bill.js': program(client, options),
    'package.json': JSON.stringify({ dependencies }),
  });
  expect((await locks()).map((lock) => lock.verdict)).toEqual([verdict]);
});

test.each([
  ['wrong', 'await client.connect();'],
  ['undecided', ''],
])('%s: a provider makes another client than its declared type, and does `%s`', async (verdict, connect) => {
  const [, ...service] = program('', WORDS).replaceAll('redis.', 'this.redis.').split('\n');
  const { locks } = setUp({
    'package.json': '{}',
    'module.ts': `import { Module } from '@nestjs/common'; import { createClient } from 'redis';
      const useFactory = async () => { const client = createClient(); ${connect} return client; };
      @Module({ providers: [{ provide: 'REDIS', useFactory }] }) export class RedisModule {}`,
    'bills.ts': `import { Inject, Injectable } from '@nestjs/common'; import type { Redis } from 'ioredis';
      @Injectable() export class Bills {
        constructor(@Inject('REDIS') private redis: Redis) {}
        ${service.join('\n').replace('export async function', 'async')}
      }`,
  });
  expect((await locks()).map((lock) => lock.verdict)).toEqual([verdict]);
});
