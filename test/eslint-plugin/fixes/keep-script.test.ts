/** The script that replaces a renewal by a plain SET, on a real Redis. */
import { expect, test } from 'vitest';
import { KEEP_SCRIPT } from '../../../eslint-plugin/src/project/description/uses/keep-script.ts';
import { ownRedis } from '../../support/redis.ts';

const { redis } = await ownRedis();

test.each([
  { name: 'takes a free key', before: null, after: { reply: 1, owner: 'me', expires: true } },
  { name: 'renews its own key', before: 'me', after: { reply: 1, owner: 'me', expires: true } },
  { name: "spares another's key", before: 'other', after: { reply: 0, owner: 'other', expires: false } },
])('the script $name', async ({ name: key, before, after }) => {
  if (before) await redis.set(key, before);
  const reply = await redis.eval(KEEP_SCRIPT.join('\n'), 1, key, 'me', 600_000);
  expect({ reply, owner: await redis.get(key), expires: (await redis.pttl(key)) > 0 }).toEqual(after);
});
