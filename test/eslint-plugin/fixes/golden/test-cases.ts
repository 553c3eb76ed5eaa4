/** Runs the cases below `fixtures/fixes`. With `-u`, Vitest rewrites their expected results. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { draw } from '../../../../scripts/quality/draw.ts';
import { isInShare } from '../../../support/share.ts';
import { fixProject, isScript, type Fixed } from '../fix-project.ts';
import { expectRightAdvice } from './advice.ts';
import { readCase, type Outcome } from './case-file.ts';
import { printResult, printVerdict } from './print-result.ts';
import { listUnreadable } from './readable.ts';
import { renameLocals } from './rename-locals.ts';
import { listNewTypeErrors, type Versions } from './type-errors.ts';

const FOLDER = join(import.meta.dirname, '../../fixtures/fixes');

/** Vitest gives a file one worker, so the cases are dealt out to this many test files. */
const PARTS = 4;

/** `npm test` runs only the first part. A hash of the name decides, so a new case moves no other. */
const partOf = (name: string): number => 1 + Math.floor(PARTS * draw('part', name.replaceAll(sep, '/')));

const names = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' }).filter((name) =>
  name.endsWith('.txtar'),
);

function outcomeOf({ applied, left }: Fixed): Outcome {
  if (applied.length > 0) return left.length > 0 ? 'partly fixed' : 'fixed';
  return left.length > 0 ? 'unchanged' : 'no finding';
}

const listVerdicts = ({ applied, left }: Fixed): string[] =>
  [...applied, ...left].map((each) => `${each.path}:${each.line} ${each.messageId}: ${printVerdict(each)}`);

const listOpenGaps = ({ locks }: Fixed): string[] =>
  locks
    .filter(({ verdict, confidence }) => verdict === 'undecided' && confidence === 'confirmed')
    .flatMap(({ gaps }) =>
      gaps.filter(({ path }) => isScript(path)).map(({ kind, line }) => `${kind} on line ${line}`),
    );

/** Such a fix changes no value, nor does a log after it, so it is right even if the rest of the lock cannot be followed. */
const onlyMakesChecksAtomic = ({ applied }: Fixed): boolean =>
  applied.every(
    ({ messageId, fix }, index) =>
      (messageId.startsWith('compare') && fix.id.endsWith('ByToken')) ||
      (index > 0 && fix.id === 'warnWhenLost'),
  );

export function testGoldenCases(part: 1 | 2 | 3 | 4): void {
  const changed = new Map<string, Versions>();

  // One program for all cases, because most of the compiler's time goes into the libraries' declarations.
  afterAll(() => {
    expect(listNewTypeErrors(changed), 'A fix adds no type error').toEqual([]);
  });

  test.each(names.toSorted().filter((name) => partOf(name) === part))('%s', (name) =>
    testCase(name, changed),
  );
}

/** @param changed receives the files that the case's fixes have edited */
async function testCase(name: string, changed: Map<string, Versions>): Promise<void> {
  const path = join(FOLDER, name);
  const { input, files, outcome, options, keepNames } = readCase(readFileSync(path, 'utf8'));
  const unapplied = new Set<string>();
  const fixed = await fixProject(files, {
    ...options,
    onDeclined: expectRightAdvice,
    onUnapplied: (finding) => unapplied.add(finding.path),
  });
  const result = printResult(files, fixed);
  if (fixed.applied.length > 0) changed.set(name, { before: files, after: fixed.files });
  // An update cannot change the header, so it never turns a refusal into a fix unnoticed.
  expect(outcomeOf(fixed), result).toBe(outcome);
  if (
    outcome === 'fixed' &&
    fixed.applied.every(({ fix }) => fix.kind === 'safe') &&
    !onlyMakesChecksAtomic(fixed)
  )
    expect(listOpenGaps(fixed), 'A safe fix leaves no lock undecided').toEqual([]);
  expect.soft([...unapplied], 'A fix that is announced as safe is applied').toEqual([]);
  expect.soft(listUnreadable(files, fixed), 'Keys and messages are readable').toEqual([]);
  await expect(input + result).toMatchFileSnapshot(path);

  if (!fixed.found.some((finding) => isScript(finding.path))) return;
  // The second run doubles the time, so only a sample makes it.
  if (!isInShare(0.05, 'renamed', name)) return;
  const renamed = Object.fromEntries(
    Object.entries(files).map(([file, text]) => [
      file,
      isScript(file) ? renameLocals(file, text, keepNames) : text,
    ]),
  );
  const again = await fixProject(renamed, options);
  const context = `With other local names:\n${Object.values(renamed).join('\n')}`;
  expect(listVerdicts(again), context).toEqual(listVerdicts(fixed));
}
