/** What a message and its race say of a TTL is true of the requests that run. */
import { describe, expect, test } from 'vitest';
import { findingOf, setUp } from '../../support/hosts/api.ts';
import { CLIENT } from '../project/samples.ts';

describe.each([
  ['a parameter', 'ttl = 30', 'ttl', (seconds: number) => String(seconds)],
  ['an option', '{ ttl = 30 } = {}', 'ttl * 1', (seconds: number) => `{ ttl: ${seconds} }`],
])('the default of %s', (_, parameter, ttl, pass) => {
  const HELPERS = `${CLIENT}export async function lock(name, ${parameter}) {
  return (await redis.set('lock:' + name, '1', 'EX', ${ttl}, 'NX')) === 'OK';
}
export async function unlock(name) { await redis.del('lock:' + name); }
`;
  const request = (seconds: number | null, index: number): string => `export async function ship${index}(id) {
  if (!(await lock('dock:' + id${seconds ? `, ${pass(seconds)}` : ''}))) return;
  try { await load(id); } finally { await unlock('dock:' + id); }
}
`;
  test.each([
    ['is replaced by the TTL of the only caller', [2], 'the 2 s TTL', 2000],
    ['is named if the caller keeps it', [null], 'the 30 s TTL', 30_000],
    ['is left out if the callers differ', [2, null], 'the TTL', null],
  ])('%s', async (_name, passed, words, ttlMs) => {
    const requests = passed.map(request).join('');
    const apart = {
      'locks.js': HELPERS,
      'ship.js': `import { lock, unlock } from './locks.js';\n${requests}`,
    };
    for (const files of [apart, { 'locks.js': HELPERS + requests }]) {
      const { findings } = await setUp(files).summarize('locks.js');
      const finding = findings.find(({ messageId }) => messageId === 'blindDelete');
      expect(finding?.message).toContain(`outlives ${words} and`);
      expect(finding?.race?.ttlMs).toBe(ttlMs);
    }
  });
});

test.each([
  "await withLock(redis, 'dock:lock:' + id, { ttlMs: 20 }, () => load(id));",
  "await using lease = await acquireLease(redis, 'dock:lock:' + id, { ttlMs: 60 }); await load(id);",
])('nobody works under a TTL that the runtime rejects: %s', async (body) => {
  const { message, race } = await findingOf(
    'no-guessed-ttl',
    `import { acquireLease, withLock } from 'lockproof';\n${CLIENT}export async function ship(id) { ${body} }`,
  );
  expect(message).toContain('every acquire fails');
  expect(race?.steps.map(({ who, deed }) => `${who} ${deed}`)).toEqual(['A throws']);
});

test('a release is reported with its own GET, not with that of an earlier renewal', async () => {
  const { message } = await findingOf(
    'no-get-then-del',
    `${CLIENT}async function renew(key, token) { if ((await redis.get(key)) === token) await redis.expire(key, 8); }
async function free(key, token) { if ((await redis.get(key)) === token) await redis.del(key); }
export async function ship(id) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'EX', 8, 'NX'))) return;
  const timer = setInterval(() => renew(key, token), 2000);
  try { await load(id); } finally { clearInterval(timer); await free(key, token); }
}`,
  );
  expect(message).toContain('the GET on line 3');
});
