/** What the published figures rest on: the code that is measured, and how reports are compared with the labels. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { checkOut } from '../../scripts/quality/checkout.ts';
import { computeFigures, computeFixRate, countByCheck, countMutants } from '../../scripts/quality/figures.ts';
import { countRepaired } from '../../scripts/quality/fix-rate.ts';
import {
  parseLabels,
  readLabels,
  selectSample,
  SETS,
  WIDER_SET_SIZES,
} from '../../scripts/quality/sample.ts';
import { score } from '../../scripts/quality/score.ts';
import { listNewTypeErrors } from '../../scripts/quality/type-errors.ts';
import { projectForSuite, projectForTest } from '../support/project.ts';

describe('the code of a commit', () => {
  const { folder } = projectForSuite();
  const origin = join(folder, 'github/shop/stock');
  const git = (...args: string[]) =>
    execFileSync('git', ['-C', origin, '-c', 'user.name=a', '-c', 'user.email=a@b.c', ...args], {
      encoding: 'utf8',
    });
  const commit = (text: string) => {
    writeFileSync(join(origin, 'src/stock.ts'), text);
    git('add', '.');
    git('commit', '-qm', text);
    return git('rev-parse', 'HEAD').trim();
  };
  mkdirSync(join(origin, 'src'), { recursive: true });
  git('init', '-q');
  writeFileSync(join(origin, 'package.json'), '{}');
  writeFileSync(join(origin, 'stock.png'), '');
  const first = commit('first');
  commit('second');
  vi.stubEnv('GIT_CONFIG_COUNT', '1');
  vi.stubEnv('GIT_CONFIG_KEY_0', `url.file://${join(folder, 'github')}/.insteadOf`);
  vi.stubEnv('GIT_CONFIG_VALUE_0', 'https://github.com/');
  afterAll(() => {
    vi.unstubAllEnvs();
  });

  it('is checked out whole, at that commit', () => {
    const found = checkOut({ name: 'shop/stock', commit: first }, join(folder, 'cache'));
    expect(readdirSync(found, { recursive: true }).sort()).toEqual([
      'package.json',
      'src',
      'src/stock.ts',
      'stock.png',
    ]);
    expect(readFileSync(join(found, 'src/stock.ts'), 'utf8')).toBe('first');
  });

  it('is not cached after a failed fetch', () => {
    const missing = { name: 'shop/orders', commit: first };
    for (let i = 0; i < 2; i++) expect(() => checkOut(missing, join(folder, 'cache'))).toThrow();
  });
});

describe('the sample', () => {
  it('does not depend on the order of the list, and has each repository once', () => {
    const all = readLabels('go');
    expect(selectSample([...all.toReversed(), ...all], 20)).toEqual(selectSample(all, 20));
  });

  it('shares no repository with a set, nor does one set with another', () => {
    const sets = Object.values(SETS).map((select) => select());
    expect(sets.map(({ length }) => length)).toEqual([30, 64, 30, 30, 40, 36]);
    const all = [...selectSample(readLabels('javascript'), WIDER_SET_SIZES.javascript), ...sets.flat()];
    expect(new Set(all.map(({ name }) => name)).size).toBe(all.length);
  });

  it('rejects a malformed label', () => {
    expect(() => parseLabels('stock.ts:9')).toThrow('stock.ts:9');
  });
});

describe('the score', () => {
  const label = (verdict: string) => ({ path: 'stock.ts', line: 9, verdict });
  const report = (line: number, rule: string) => ({
    file: 'stock.ts',
    line,
    endLine: line,
    rule: `lockproof/${rule}`,
  });

  it.each([
    ['no-blind-release', [report(10, 'no-blind-release')], ['correct', 'reported']],
    ['no-blind-release', [], ['missed']],
    ['no-blind-release', [report(9, 'require-expiry')], ['unlabelled', 'missed']],
    ['right', [report(9, 'require-expiry')], ['false alarm']],
    ['right', [report(90, 'require-expiry')], ['unlabelled']],
    ['unsure', [report(9, 'require-expiry')], ['unlabelled']],
  ])('of the label %s and the reports %j is %j', (verdict, findings, outcomes) => {
    const { reports, faults } = score({ findings }, [label(verdict)]);
    expect([...reports, ...faults].map(({ outcome }) => outcome)).toEqual(outcomes);
  });

  it.each([
    ['undecided', 'listed'],
    ['pass', 'missed'],
  ])('of a fault in a lock with the verdict %s is %s', (verdict, outcome) => {
    const locks = [
      { confidence: 'confirmed', verdict, gaps: [], uses: [{ ...report(9, ''), callStack: [] }] },
    ];
    expect(score({ findings: [], locks }, [label('no-blind-release')]).faults).toMatchObject([{ outcome }]);
  });

  it('counts the reports of each check', () => {
    const findings = [9, 50, 90].map((line) => ({
      ...report(line, 'require-release'),
      messageId: 'leavesLocked',
    }));
    const labels = [label('require-release'), { ...label('right'), line: 50 }];
    expect(countByCheck([score({ findings }, labels)])).toEqual({
      'require-release leavesLocked': { reports: 3, 'false alarms': 1, unlabelled: 1 },
    });
  });

  it('counts every report for precision, no report label for recall, and fixes per lock', () => {
    const findings = [
      { ...report(9, 'require-expiry'), lockId: 'a', fix: { kind: 'safe' } },
      { ...report(90, 'no-blind-release'), lockId: 'a', fix: { kind: 'unsafe' } },
    ] as const;
    expect(computeFigures([score({ findings }, [], [label('require-expiry')])])).toMatchObject({
      precision: '0.50 (1/2)',
      'precision of labelled reports': '1.00 (1/1)',
      'severe faults reported': '–',
      'locks with a safe fix': '0.00 (0/1)',
      'locks with any fix': '1.00 (1/1)',
    });
  });
});

describe('the fix rate', () => {
  const output = (...verdicts: string[]) => ({
    findings: [{ rule: 'lockproof/no-blind-release' }, { rule: 'lockproof/require-release' }],
    locks: verdicts.map((verdict) => ({ verdict, findings: { racing: [0], leaking: [1] }[verdict] ?? [] })),
  });

  it('counts a lock whose race is gone, unless it has become undecided', () => {
    const before = output('racing', 'racing', 'racing', 'racing', 'undecided');
    expect(countRepaired(before, output('pass', 'leaking', 'undecided', 'racing', 'undecided'))).toBe(2);
  });

  it('gives each repository with a race the same weight', () => {
    const result = (racing: number, safe: number) => ({
      racing,
      safe,
      unsafe: racing,
      isGreen: { safe: safe === racing, unsafe: true },
      newTypeErrors: [],
      changes: [],
    });
    expect(computeFixRate([result(9, 9), result(1, 0), null])).toMatchObject({
      'repositories with a race': 2,
      'green after --fix': 1,
      'green with unsafe fixes': 2,
      'repaired by --fix': 9,
      'mean share, --fix': '0.50',
      'mean share, with unsafe fixes': '1.00',
    });
  });
});

it('counts the mutants by kind, and only the repositories that have one', () => {
  const mutant = { lockId: 'a', kind: 'releases with a plain DEL', outcome: 'reported', diff: '' } as const;
  expect(
    countMutants([
      [mutant, { ...mutant, kind: 'leaves before the release', outcome: 'survived' }],
      [mutant],
      [],
    ]),
  ).toEqual({
    'releases with a plain DEL': { repositories: 2, mutants: 2, reported: 2, undecided: 0, survived: 0 },
    'leaves before the release': { repositories: 1, mutants: 1, reported: 0, undecided: 0, survived: 1 },
    all: { repositories: 2, mutants: 3, reported: 2, undecided: 0, survived: 1 },
  });
});

it.each([
  ['has no base', {}, ['a.ts TS1323']],
  ['extends a package that is not installed', { extends: 'shared/base.json' }, []],
])('judges a new import() under a configuration that %s', (_, base, errors) => {
  const [original, fixed] = ['export {};', "export const load = () => import('node:fs');"].map((code) => {
    const config = { ...base, compilerOptions: { target: 'ES2017', lib: ['ES2017'] } };
    return projectForTest({ 'tsconfig.json': JSON.stringify(config), 'a.ts': code }).folder;
  });
  expect(listNewTypeErrors(original ?? '', fixed ?? '', ['a.ts'])).toEqual(errors);
});
