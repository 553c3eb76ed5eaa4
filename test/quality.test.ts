/** What the published figures rest on: the code that is measured, and how reports are compared with the labels. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { checkOut } from '../scripts/quality/checkout.mjs';
import { score } from '../scripts/quality/score.mjs';

describe('the code of a commit', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockproof-quality-'));
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });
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

  it('is fetched as it was then, without what no rule reads', () => {
    const found = checkOut({ name: 'shop/stock', commit: first }, join(folder, 'cache'));
    expect(readdirSync(found, { recursive: true }).sort()).toEqual(['package.json', 'src', 'src/stock.ts']);
    expect(readFileSync(join(found, 'src/stock.ts'), 'utf8')).toBe('first');
  });

  it('is not taken for fetched after a failure', () => {
    const missing = { name: 'shop/orders', commit: first };
    for (let i = 0; i < 2; i++) expect(() => checkOut(missing, join(folder, 'cache'))).toThrow();
  });
});

describe('the score', () => {
  const place = (line: number, verdict: string) => ({ path: 'stock.ts', line, verdict });
  const report = (line: number, rule: string) => ({ path: 'stock.ts', line, endLine: line, rule });

  it.each([
    [
      'found',
      'its own rule reports a wrong call',
      [place(9, 'no-blind-release')],
      [report(10, 'no-blind-release')],
    ],
    ['missed', 'nothing reports a wrong call', [place(9, 'no-blind-release')], []],
    ['missed', 'another rule reports it', [place(9, 'no-blind-release')], [report(9, 'require-expiry')]],
    ['false alarm', 'a right call is reported', [place(9, 'right')], [report(9, 'require-expiry')]],
    [
      'not judged',
      'a call is reported that nobody judged',
      [place(9, 'right')],
      [report(90, 'require-expiry')],
    ],
    [
      undefined,
      'a call is reported whose label is unsure',
      [place(9, 'unsure')],
      [report(9, 'require-expiry')],
    ],
  ])('is "%s" when %s', (what, _when, places, reports) => {
    expect(score(places, reports).map((each) => each.what)).toEqual(what ? [what] : []);
  });
});
