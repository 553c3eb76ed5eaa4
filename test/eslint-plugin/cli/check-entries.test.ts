/** An entry of `check` explains each fault of its lock, the certain one first, and a report marks the code that is new. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { check, checkJson, LINTER, project } from '../../support/hosts/command-line.ts';

const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

const withJob = (body: string): string =>
  project([...LINTER, 'lockproof'], { 'job.js': `${CLIENT}export async function run(work) {\n${body}\n}\n` });

const listHeaders = (output: string): string[] => output.match(/^job\.js:\d+:\d+ .*/gm) ?? [];

function expectInOrder(output: string, parts: readonly string[]): void {
  const text = output.replaceAll(/\s+/g, ' ');
  expect(parts.filter((part) => !text.includes(part))).toEqual([]);
  expect(parts.toSorted((a, b) => text.indexOf(a) - text.indexOf(b))).toEqual(parts);
}

test('a release that each refused request sends comes before one that needs an overrun', async () => {
  const folder = withJob(`try {
    if (!(await redis.set('sweep:lock', 'on', 'EX', 90, 'NX'))) return;
    await work();
  } finally {
    await redis.del('sweep:lock');
  }`);
  const { stdout } = await check(folder);
  expect(listHeaders(stdout)).toEqual([expect.stringContaining('no-release-without-acquire')]);
  expectInOrder(stdout, ['was refused', 'Also: This deletes', 'outlives the 90 s TTL', 'Fix with']);
});

test('each harm follows the code of its own fault, and a separate EXPIRE is shown', async () => {
  const folder = withJob(`const owner = crypto.randomUUID();
  if (!(await redis.setnx('sweep:lock', owner))) return;
  await redis.pexpire('sweep:lock', 9000);
  try {
    await work();
  } finally {
    if ((await redis.get('sweep:lock')) === owner) await redis.del('sweep:lock');
  }`);
  expectInOrder((await check(folder)).stdout, [
    '6 | await redis.pexpire',
    'sets the TTL',
    'crashes in between',
    'between the GET',
    "deletes B's lock",
  ]);
});

test("a leak is not promised the token's fix, although that changes how its key is read", async () => {
  const folder = project([...LINTER, 'lockproof'], {
    'job.js': `${CLIENT}export class Pager {
  lock(key, done) {
    redis.set(key, 'on', 'EX', 20, 'NX', (error, reply) => {
      if (error) return done(error);
      if (reply === 'OK') return done(null, true);
      return done(null, false);
    });
  }
  unlock(key) {
    redis.del(key, (error) => {
      if (error) console.error(error);
    });
  }
  page(text, key = null) {
    this.lock(key, (error, isMine) => {
      if (error || !isMine) return;
      deliver(text).then(() => {
        this.unlock(key);
      });
    });
  }
  keyOf(team, id) {
    return 'page-lock:' + team + ':' + id;
  }
  async pageAll(alarms) {
    for (const alarm of alarms) this.page(alarm.text, alarm.isLoud ? null : this.keyOf(alarm.team, alarm.id));
  }
}`,
  });
  const before = await checkJson(folder);
  const left = (await checkJson(folder, '--fix')).findings.map(({ rule }) => rule);
  expect(left).toEqual(['lockproof/require-release']);
  expect(before.findings.filter(({ fixable }) => !fixable).map(({ rule }) => rule)).toEqual(left);
});

describe('a release that has a fix only once its acquire has NX', () => {
  const GET_THEN_SET = `if (await redis.exists('sweep:lock')) return;
  await redis.set('sweep:lock', 'on', 'EX', 90);
  try { await work(); } finally { await redis.del('sweep:lock'); }`;

  test('shares that entry also if a missing finally is listed between them', async () => {
    const { stdout } = await check(withJob(GET_THEN_SET.replace(/try \{(.*)\} finally \{(.*)\}/, '$1\n$2')));
    expect(listHeaders(stdout)).toEqual([
      expect.stringContaining('no-unchecked-acquire'),
      expect.stringContaining('require-release'),
    ]);
  });

  test('shares the entry and the fix of the acquire, also in a cached run', async () => {
    const folder = withJob(GET_THEN_SET);
    const { stdout } = await check(folder);
    expect(listHeaders(stdout)).toHaveLength(1);
    expect(stdout).not.toContain('by hand');
    expect((await check(folder)).stdout).toBe(stdout);
    const { findings } = await checkJson(folder);
    expect(findings.map(({ fixable, repair }) => [fixable, repair])).toEqual(Array(3).fill([true, null]));
    expect((await check(folder, '--fix')).code).toBe(0);
  });

  test('is not promised a fix that stops at the acquire', async () => {
    const reader = "\n}\nexport async function peek() {\n  return Number(await redis.get('sweep:lock')) + 1;";
    const folder = withJob(GET_THEN_SET + reader);
    const before = await checkJson(folder);
    const after = await checkJson(folder, '--fix');
    const left = after.findings.map(({ rule }) => rule);
    expect(left).toContain('lockproof/no-blind-release');
    expect(before.findings.filter(({ fixable }) => !fixable).map(({ rule }) => rule)).toEqual(left);
  });
});

test('a new caller of a recorded helper is marked at its own calls, with its own TTL', async () => {
  const caller = (name: string, seconds: number): string => `import { enter, leave } from './gate.js';
export async function ${name}(work) {
  if (!(await enter('${name}', ${seconds}))) return;
  try { await work(); } finally { await leave('${name}'); }
}
`;
  const folder = project(LINTER, {
    'gate.js': `${CLIENT}export async function enter(name, seconds = 40) {
  return (await redis.set('lock:' + name, 'on', 'EX', seconds, 'NX')) === 'OK';
}
export async function leave(name) {
  await redis.del('lock:' + name);
}
`,
    'sweep.js': caller('sweep', 20),
  });
  const report = async (format: string): Promise<string> =>
    (await check(folder, '--baseline', 'known.json', '--format', format)).stdout;
  await check(folder, '--baseline', 'known.json', '--update-baseline');
  writeFileSync(join(folder, 'prune.js'), caller('prune', 7));

  const annotations = (await report('github')).match(/^::error .*/gm) ?? [];
  expect(annotations.map((line) => /file=(.*?),line=(\d+)/.exec(line)?.slice(1))).toEqual([
    ['prune.js', '3'],
    ['prune.js', '4'],
  ]);
  for (const line of annotations)
    expect(line).toMatch(/helper at gate\.js:\d.*`lock:prune`, whose TTL is 7 s/);
  expect(annotations.join()).not.toContain('40 s');
  const inGitlab = (line: number) => ({ location: { path: 'prune.js', lines: { begin: line } } });
  expect(JSON.parse(await report('gitlab'))).toMatchObject([inGitlab(3), inGitlab(4)]);
  const inSarif = { locations: [{ physicalLocation: { artifactLocation: { uri: 'prune.js' } } }] };
  expect(JSON.parse(await report('sarif'))).toMatchObject({ runs: [{ results: [inSarif, inSarif] }] });
});
