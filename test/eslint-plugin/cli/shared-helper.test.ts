/** A helper that serves locks with a token and locks without one. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkJson, LINTER, project } from '../../support/hosts/command-line.ts';

const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
const widened = (header = ''): string => `${header}
import { releaseLease } from 'lockproof';
${CLIENT}export async function lock(key, token = '1') {
  return (await redis.set(key, token, 'EX', 600, 'NX')) === 'OK';
}
export async function unlock(key, token) {
  if (token === undefined) {
    await redis.del(key);
  } else {
    await releaseLease(redis, key, token);
  }
}
`;
const NARROW = `${CLIENT}export async function lock(key) {
  return (await redis.set(key, '1', 'EX', 600, 'NX')) === 'OK';
}
export async function unlock(key) {
  await redis.del(key);
}
`;
const caller = (name: string, token = ''): string => `import { lock, unlock } from './locks.js';
export async function ${name}(id, db) {
  const key = 'lock:${name}:' + id;
  ${token && 'const token = crypto.randomUUID();'}
  if (!(await lock(key${token}))) return;
  try { await db.save(id); } finally { await unlock(key${token}); }
}
`;
const CALLERS = { 'bill.js': caller('bill', ', token'), 'ship.js': caller('ship') };

test('each lock is judged by its own calls', async () => {
  const { locks } = await checkJson(project(LINTER, { 'locks.js': widened(), ...CALLERS }), '--locks');
  expect(locks.map(({ keyPattern, verdict }) => `${keyPattern} ${verdict}`).sort()).toEqual([
    'lock:bill:* pass',
    'lock:ship:* wrong',
  ]);
});

test("a helper's disable comment covers the callers that pass no token", async () => {
  const header = '/* eslint-disable lockproof/no-blind-release, lockproof/require-unique-token */';
  expect((await checkJson(project(LINTER, { 'locks.js': widened(header), ...CALLERS }))).findings).toEqual(
    [],
  );
});

test.each([
  ['the configuration', { 'lockproof.config.json': '{ "exclude": ["locks.js"] }' }, []],
  ['the command line', {}, ['--exclude', 'locks.js']],
])('so does its exclusion by %s, and their locks do not pass', async (_name, config, flags) => {
  const folder = project(LINTER, { 'locks.js': widened(), ...CALLERS, ...config });
  const { code, findings, locks } = await checkJson(folder, ...flags);
  expect({ code, findings }).toEqual({ code: 0, findings: [] });
  expect(locks.find(({ keyPattern }) => keyPattern === 'lock:ship:*')?.verdict).toBe('suppressed');
});

test('a token that a job may lack keeps the finding of the blind branch', async () => {
  const jobs = `import { lock, unlock } from './locks.js';
export async function begin(id, queue) {
  if (await lock('lock:job:' + id, crypto.randomUUID())) await queue.add({ id });
}
export const end = (job) => unlock('lock:job:' + job.id, job.token);
`;
  const { findings } = await checkJson(project(LINTER, { 'locks.js': widened(), 'jobs.js': jobs }));
  expect(findings.map(({ messageId }) => messageId)).toContain('blindDelete');
});

test('explain-fix prints the stages of a fix', () => {
  const folder = project(LINTER, { 'locks.js': NARROW, 'ship.js': caller('ship') });
  const args = ['run', '--silent', 'explain-fix', '--', `${join(folder, 'locks.js')}:7`];
  expect(execFileSync('npm', args, { encoding: 'utf8' })).toMatch(
    /^describe:.*^write:.*^verify:.*^# safe: /ms,
  );
});
