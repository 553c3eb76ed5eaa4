import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LINTER, project } from '../../support/hosts/command-line.ts';

function explain(script: string, code: string, line: number) {
  const place = `${join(project(LINTER, { 'dock.js': code }), 'dock.js')}:${line}`;
  return spawnSync('npm', ['run', '--silent', script, '--', place, '--brief'], { encoding: 'utf8' });
}

test('explain-lock names what has decided about the key, the lock and each report', () => {
  const code = `import { ensure, slug } from 'guards';
export async function berth(redis, ship, db) {
  const key = 'lock:berth:' + slug(ship);
  ensure(await redis.set(key, '1', 'EX', 30, 'NX'));
  try {
    await db.save(ship);
  } finally {
    await redis.del(key);
  }
}
`;
  const { stdout } = explain('explain-lock', code, 8);
  expect(stdout).toContain(
    'slug(ship) of guards at dock.js:3 `slug(ship)`: the result of a call that was not run',
  );
  expect(stdout).toContain('Classified as confirmed, by criticalSection');
  expect(stdout).toContain('dock.js:8 delete: same key (oneValue)');
  expect(stdout).toContain('dock.js:8: end (endsSection)');
  expect(stdout).toContain('dock.js:6 `db.save(ship)`: call');
  expect(stdout).toMatch(
    /Report blindDelete at dock.js:8: a finding\n +by .*checkExpiredLease \(engine\/checkers\//,
  );
  expect(stdout).toContain("delete on B's key");
  expect(stdout).toMatch(/Report \w+ at dock.js:8: held back by the guess refusalNotFollowed at dock.js:4/);
});

test('explain-fix goes on after the first obstacle', () => {
  const code = `export async function berth(redis, db) {
  if (!(await redis.set('lock:berth', 'busy', 'EX', 30, 'NX'))) return;
  try {
    await db.save();
  } finally {
    await redis.del('lock:berth');
  }
}
export const isBusy = async (redis) => (await redis.get('lock:berth')) === 'busy';
export const isIdle = async (redis) => (await redis.get('lock:berth')) !== 'busy';
`;
  const { stdout } = explain('explain-fix', code, 6);
  expect(stdout).toContain('obstacle ownerRead at dock.js:9');
  expect(stdout).toContain('obstacle ownerRead at dock.js:10');
});

test('explain-lock names the syntax error of a file', () => {
  const { status, stderr } = explain('explain-lock', "redis.set('lock:a', '1', 'NX'", 1);
  expect(status).toBe(2);
  expect(stderr).toMatch(/dock\.js: .*expected/i);
});

test('each row of the classifier has a name of its own', () => {
  const table = readFileSync('eslint-plugin/engine/classify/table.ts', 'utf8');
  const names = table.match(/'\w+'(?=,\s+'(?:confirmed|likely|undecided|notALock)')/g) ?? [];
  expect(names).toContain("'criticalSection'");
  expect(names).toEqual([...new Set(names)]);
});
