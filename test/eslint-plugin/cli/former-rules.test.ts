/** A DEL by code that never holds the lock was a `no-blind-release` finding, and is now one of `no-release-without-acquire`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Linter } from 'eslint';
import { createProject } from 'eslint-plugin-lockproof/project';
import { describe, expect, test } from 'vitest';
import { lint } from '../../support/hosts/eslint.ts';
import { check, checkJson, LINTER, project } from '../../support/hosts/command-line.ts';

const FORMER = 'lockproof/no-blind-release';
const PRESENT = 'lockproof/no-release-without-acquire';

const source = (comment = ''): string => `import { Redis } from 'ioredis';
import { withLock } from 'lockproof';
const redis = new Redis();
export const index = (id) => withLock(redis, 'index:lock:' + id, { ttlMs: 9000 }, (lease) => build(id, lease));
export async function onEdit(id) {
  ${comment}
  await redis.del('index:lock:' + id);
}
`;

interface Setup {
  comment?: string;
  configured?: Linter.RulesRecord;
  hosted?: Linter.RulesRecord;
}

/** `check` and the editor share the project model. ESLint also reports a comment that disables nothing. */
async function report({ comment, configured = {}, hosted = {} }: Setup) {
  const root = project([], {
    'a.js': source(comment),
    'lockproof.config.json': JSON.stringify({ rules: configured }),
  });
  const path = join(root, 'a.js');
  const { findings } = await createProject({ root, configFor: () => ({ rules: hosted }) }).summarize(path);
  const { messages } = await lint(source(comment), path, { cwd: root, rules: hosted });
  return {
    model: findings.map(({ rule, severity }) => `${severity} ${rule}`),
    eslint: messages.map(({ ruleId }) => ruleId),
  };
}

describe('the present rule', () => {
  test.each<Setup>([
    { comment: `// eslint-disable-next-line ${PRESENT}` },
    { comment: `/* eslint-disable ${PRESENT} */` },
    { comment: `// lockproof-disable-next-line ${PRESENT}` },
    { comment: `/* eslint ${PRESENT}: off */` },
    { configured: { [PRESENT]: 'off' } },
    { hosted: { [PRESENT]: 'off' } },
  ])('is disabled by %j', async (setup) => {
    expect(await report(setup)).toEqual({ model: [], eslint: [] });
  });

  test('sets the level', async () => {
    expect((await report({ hosted: { [PRESENT]: 'warn' } })).model).toEqual([`warning ${PRESENT}`]);
  });
});

test.each<Setup>([
  {},
  { comment: '// lockproof-disable-next-line require-expiry' },
  { comment: `// lockproof-disable-next-line ${FORMER}` },
  { configured: { [FORMER]: 'off' } },
])('it is reported with %j', async (setup) => {
  expect(await report(setup)).toEqual({ model: [`error ${PRESENT}`], eslint: [PRESENT] });
});

test('a baseline that names the former rule accepts it, also in a run of the present rule', async () => {
  const folder = project(LINTER, { 'a.js': source() });
  const file = join(folder, 'known.json');
  await check(folder, '--baseline', file, '--update-baseline');
  writeFileSync(file, readFileSync(file, 'utf8').replace(PRESENT, FORMER));
  for (const flags of [[], ['--rule', 'no-release-without-acquire']]) {
    expect(await checkJson(folder, '--baseline', file, ...flags)).toMatchObject({
      findings: [],
      baseline: { old: 1, repaired: 0 },
    });
  }
});
