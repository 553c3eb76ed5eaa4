/** Runs the tests that the golden cases contain, before and after their fixes. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { ownRedis } from '../../support/redis.ts';
import { fixProject, type Fixed } from './fix-project.ts';
import { readCase } from './golden/case-file.ts';
import { isTestFile, runTests } from './golden/run-tests.ts';

const FOLDER = join(import.meta.dirname, '../fixtures/fixes');

const { server } = await ownRedis();

const cases = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.txtar'))
  .map((name) => ({ name: name.replace(/\W+/g, '-'), ...readCase(readFileSync(join(FOLDER, name), 'utf8')) }))
  .filter(({ files }) => Object.keys(files).some(isTestFile));

/** True if a fix says that it has updated a test, and none names a test that is left to the user. */
function claimsUpdate({ applied }: Fixed): boolean {
  const texts = applied
    .flatMap(({ fix }) => fix.changes)
    .filter(({ en }) => /\btest/.test(en.split(' (')[0] ?? ''));
  return texts.length > 0 && texts.every(({ en }) => / now (?:answers|expects|has|pass) /.test(en));
}

const withoutRelease = (files: Files): Files =>
  Object.fromEntries(
    Object.entries(files).map(([name, text]) => [
      name,
      text.replace(/await (?:releaseLease|unlock|redis\.eval|[\w.]+IfOwner)\(/g, 'Boolean('),
    ]),
  );

/** One test fixes all cases, so that each runner starts once. The limit only stops a test that hangs. */
const TIME_LIMIT_MS = 1_800_000;

test(
  'a test passes after a safe fix, and after a fix that says it has updated the test',
  async () => {
    const [passing, failing] = [new Map<string, Files>(), new Map<string, Files>()];
    for (const { name, files, options } of cases) {
      const safe = await fixProject(files, { ...options, apply: 'safe' });
      const isOffered = safe.left.some(({ fix }) => fix.kind === 'unsafe');
      const unsafe = isOffered ? await fixProject(files, { ...options, apply: 'unsafe' }) : null;
      const updated = unsafe && claimsUpdate(unsafe) ? unsafe.files : null;
      for (const path of Object.keys(files).filter(isTestFile))
        expect(safe.files[path], `A safe fix leaves the test of ${name} unchanged`).toBe(files[path]);
      if (safe.applied.length > 0 || updated) passing.set(`${name}-before`, { ...safe.files, ...files });
      if (safe.applied.length > 0) passing.set(`${name}-safe`, safe.files);
      if (updated) passing.set(`${name}-updated`, updated);
      // An update must not make a test pass whatever the code does.
      if (updated && name.startsWith('tests-updates-'))
        failing.set(`${name}-without-release`, withoutRelease(updated));
    }
    const outcomes = runTests(new Map([...passing, ...failing]), server.url);
    const unexpected = [
      ...[...passing.keys()].filter((name) => outcomes.get(name) !== 'passed'),
      ...[...failing.keys()].filter((name) => (outcomes.get(name) ?? 'passed') === 'passed'),
    ];
    expect(unexpected.map((name) => `${name}: ${outcomes.get(name) ?? 'not run'}`)).toEqual([]);
  },
  TIME_LIMIT_MS,
);
