/**
 * A fix is whole, and depends on the source alone. Golden cases and generated programs are fixed by `check`, with and
 * without stored results, and in both orders of their files. `npm run test:deep` takes all golden cases, and `SEED=2` takes others.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createProject, type Finding, type Lock, type Project } from 'eslint-plugin-lockproof/project';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SEED } from '../../../scripts/quality/draw.ts';
import { IS_DEEP } from '../../support/depth.ts';
import type { Files } from '../../support/project.ts';
import { isInShare } from '../../support/share.ts';
import { setUp } from '../../support/hosts/api.ts';
import { isScript, manifest } from './fix-project.ts';
import { traits, writeProject } from './generator/programs.ts';
import { readCase } from './golden/case-file.ts';

const FOLDER = join(import.meta.dirname, '../fixtures/fixes');

const golden = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.txtar') && isInShare(0.015, 'laws', name))
  .map((name) => [name, readFileSync(join(FOLDER, name), 'utf8')] as const)
  .filter(([, text]) => /^\S+\.[cm]?[jt]sx?:\d+ .*: (?:un)?safe /m.test(text))
  .map(([name, text]) => [name, readCase(text).files] as const);

const generated = (
  await fc.sample(fc.noBias(traits), { numRuns: IS_DEEP ? 200 : 3, seed: Number(SEED) })
).map((chosen) => [JSON.stringify(chosen), writeProject(chosen)] as const);

function open(given: Files) {
  const files = { 'package.json': manifest(true), ...given };
  const { root, at } = setUp(files);
  const names = Object.keys(files).filter(isScript).sort();
  return { root, paths: names.map(at) };
}

const summarize = (project: Project, paths: readonly string[]) =>
  Promise.all(paths.map((path) => project.summarize(path)));

const listFindings = async (project: Project, paths: readonly string[]): Promise<Finding[]> =>
  (await summarize(project, paths)).flatMap(({ findings }) => findings);

/** What `check --fix` would write. */
async function fixSafely(project: Project, paths: readonly string[]): Promise<Record<string, string>> {
  const choose = async (finding: Finding) => {
    const fix = await project.planFix(finding);
    return fix.kind === 'safe' ? fix : null;
  };
  const steps = await project.applySafeFixes(
    paths.map((path) => ({ path, explicit: false })),
    { choose },
  );
  return Object.fromEntries(steps.flatMap(({ fix }) => fix.files.map(({ path, after }) => [path, after])));
}

const isRace = ({ rule }: Finding): boolean =>
  /\/(?:no-blind-(?:release|renew)|require-unique-token)$/.test(rule);

/** The code of each acquire of a key, by its function. */
function describeAcquires(project: Project, { uses }: Lock): Map<string, string | undefined> {
  const acquires = uses.filter(({ role, callStack }) => role === 'acquire' && callStack.length > 0);
  return new Map(
    acquires.map(({ path, within, range }) => [
      `${path} ${within}`,
      project.read(path)?.text.slice(...range),
    ]),
  );
}

async function expectWholeLocks(files: Files): Promise<void> {
  const { root, paths } = open(files);
  const project = createProject({ root });
  const listRacing = async () =>
    (await project.locks(await summarize(project, paths)))
      .filter(({ keyPattern, findings }) => keyPattern !== null && findings.some(isRace))
      .map((lock) => ({ key: lock.keyPattern, acquires: describeAcquires(project, lock) }));
  const before = await listRacing();
  await fixSafely(project, paths);
  for (const { key, acquires } of await listRacing()) {
    const old = before.find((lock) => lock.key === key)?.acquires;
    const moved = [...acquires].filter(([place, code]) => old?.has(place) && old.get(place) !== code);
    // A published helper keeps its finding after all requests have moved.
    expect.soft([0, acquires.size], `All requests of ${key} have moved, or none`).toContain(moved.length);
  }
}

async function expectOnePatch(files: Files): Promise<void> {
  const { root, paths } = open(files);
  const written = await fixSafely(createProject({ root }), paths);
  const reversed = await fixSafely(createProject({ root }), paths.toReversed());
  expect.soft(reversed, 'The order of the files changes nothing').toEqual(written);

  const cacheFolder = join(root, 'node_modules/.cache');
  const showing = createProject({ root, cacheFolder });
  const findings = await listFindings(showing, paths);
  const preview = async (project: Project, finding: Finding) =>
    (await project.previewCompleteFix(finding))?.files.map(({ path, after }) => ({ path, after }));
  const shown = [];
  for (const finding of findings) shown.push(await preview(showing, finding));
  showing.cache.save();
  const cached = createProject({ root, cacheFolder });
  for (const [index, finding] of findings.entries()) {
    const cold = await preview(createProject({ root }), finding);
    expect.soft(shown[index], 'A preview does not depend on earlier ones').toEqual(cold);
    expect.soft(await preview(cached, finding), 'A stored preview is the same').toEqual(cold);
  }
  expect.soft(await fixSafely(showing, paths), 'Stored results change no fix').toEqual(written);
}

test.each([...golden, ...generated])('%s', async (_, files) => {
  await expectWholeLocks(files);
  await expectOnePatch(files);
});
