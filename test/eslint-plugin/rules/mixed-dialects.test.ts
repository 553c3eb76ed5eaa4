/** SET and EVAL in the forms of two libraries, on a client whose library is unknown. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT, CORRECT } from '../project/samples.ts';

const IOREDIS = CORRECT.replace(CLIENT, '').replace('(id,', '(redis, id,');
const MIXED = IOREDIS.replace("'PX', 8000, 'NX'", '{ PX: 8000, NX: true }');

test.each([
  ['one form', IOREDIS, []],
  ['the SET of node-redis', MIXED, ['4 mixedDialects']],
  ['the EVAL of Upstash', IOREDIS.replace('1, key, token', '[key], [token]'), ['4 mixedDialects']],
  ['an adapter with its own type', MIXED.replace('(redis,', '(redis: Adapter,'), []],
  ['code that has both forms of SET', `${MIXED}const put = (redis, k) => redis.set(k, 1, 'EX', 1);`, []],
])('%s', async (_, text, expected) => {
  expect(await setUp({ 'a.ts': text }).findings('a.ts')).toEqual(expected);
});
