/**
 * The laws of a baseline, for a drawn fault, release, part of the project and broken file. `npm run test:deep` takes
 * each fault with each release, and `SEED=2` makes other choices.
 */
import { expect, test } from 'vitest';
import { draw, SEED } from '../../../scripts/quality/draw.ts';
import { FAULTS, writeImport, writeLock, type Fault } from './baselines/faulty-helpers.ts';
import { isInShare } from '../../support/share.ts';
import { FILE, record, RELEASES, writeRecorded } from './baseline-project.ts';
import { check } from '../../support/hosts/command-line.ts';

const SOURCES = [
  'lib/locks.js',
  'lib/index.js',
  'lib/guard.js',
  'app/bill.js',
  'app/ship.js',
  'jobs/pack.js',
];
const PARTS = [...SOURCES, 'app', 'lib', 'jobs', '--exclude=app', '--exclude=lib', '--exclude=lib/locks.js'];

/** Each gives a file, and the code to add to it. */
const NEW_LOCKS: ((fault: Fault) => [file: string, code: string])[] = [
  (fault) => ['app/pay.js', writeImport(fault) + writeLock(fault, 'pay')],
  (fault) => ['app/bill.js', writeLock(fault, 'pay')],
  (fault) => ['app/bill.js', writeLock(fault, 'pay').replaceAll('lock:pay', 'lock:bill')],
  () => [
    'jobs/pay.js',
    `import { waitUntil } from 'edge';
import { guard } from '../lib/guard.js';
export const pay = (id, db) => waitUntil(guard('lock:pay:' + id, async () => { await db.orders.update({ id }); }));`,
  ],
];

function pick<T>(items: readonly T[], ...labels: string[]): T {
  return items[Math.floor(draw(...labels) * items.length)] as T;
}

const faults = Object.keys(FAULTS) as Fault[];
const CASES = RELEASES.flatMap((release) =>
  faults
    .filter((fault) => fault === pick(faults, release) || isInShare(0.1, release, fault))
    .map((fault) => [release, fault] as const),
);

test.each(CASES)('a baseline of %s keeps its laws for %s', async (release, fault) => {
  const choose = <T>(what: string, items: readonly T[]): T => pick(items, release, fault, what);
  const [file, code] = choose('added', NEW_LOCKS)(fault);
  // The file exists from the start, because ESLint in this process lists the project again only after a while.
  const files = { [file]: '', ...writeRecorded(fault, release) };
  const { cwd, read, write, lint } = await record(files);
  const history = [`SEED=${SEED}`];
  const run = (...args: string[]) => {
    history.push(`check ${args.join(' ')}`);
    return check(cwd, ...args);
  };
  const expectExit = async (expected: number, part: string): Promise<void> => {
    const { code, stdout, stderr } = await run(part);
    expect(code, [...history, stdout, stderr, read(FILE)].join('\n')).toBe(expected);
  };

  // A part passes if the whole does.
  await expectExit(0, '.');
  await expectExit(0, choose('checked', PARTS));
  expect(await lint()).toEqual([]);

  // Pruning never turns green into red.
  await run('--prune-baseline', choose('pruned', PARTS));
  const broken = choose('broken', SOURCES);
  const text = read(broken);
  history.push(`break ${broken}`);
  write(broken, `${text}const = {;\n`);
  await run('--prune-baseline', choose('pruned beside it', ['.', ...PARTS]));
  write(broken, text);
  await expectExit(0, '.');

  // A prune of the whole project leaves only complete entries.
  await run('--prune-baseline');
  const { findings } = JSON.parse(read(FILE)) as { findings: { revision?: number }[] };
  expect(findings.filter(({ revision }) => !revision)).toEqual([]);
  await expectExit(0, '.');
  await expectExit(0, choose('checked after it', PARTS));

  // A new racing lock fails.
  history.push(`add to ${file}: ${code}`);
  write(file, read(file) + code);
  const fails = !('keepsExclusion' in FAULTS[fault]);
  await expectExit(Number(fails), choose('checked with it', ['.', file]));
  expect((await lint(file)).length > 0, history.join('\n')).toBe(fails);
});
