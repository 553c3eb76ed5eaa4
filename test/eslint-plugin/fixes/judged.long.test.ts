/**
 * Generated applications with traps for the fixer. Each safe fix has to compile, and to behave as before on a real Redis. The judge
 * shares no code with the fixer or the engine. `PROGRAMS=1000 SEED=2` gives more and other ones.
 */
import { randomInt } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { IS_DEEP } from '../../support/depth.ts';
import type { Files } from '../../support/project.ts';
import { ownRedis } from '../../support/redis.ts';
import { fixProject, type Fixed } from './fix-project.ts';
import { printResult } from './golden/print-result.ts';
import { listNewTypeErrors, type Versions } from './golden/type-errors.ts';
import { isLeader, TRAP_NAMES, traitsWith, writeApplication, type Traits } from './judge/applications.ts';
import { listDifferences } from './judge/scenarios.ts';

/** Each trap in turn, and further programs without one, so that many fixes are safe. */
const ROUND = [...TRAP_NAMES, ...Array<'none'>(8).fill('none')];

const size = Number(process.env.PROGRAMS ?? (IS_DEEP ? 600 : ROUND.length));
const seed = Number(process.env.SEED ?? (IS_DEEP ? randomInt(2 ** 31) : 1));

const { server, redis } = await ownRedis();

const compare = ({ trap }: Traits, versions: Versions): Promise<string[]> =>
  listDifferences(versions, { url: server.url, redis }, { isLeader: isLeader(trap) });

const sample = await fc.sample(fc.noBias(fc.tuple(...ROUND.map(traitsWith))), {
  seed,
  numRuns: Math.ceil(size / ROUND.length),
});

const describeRun = (chosen: Traits, before: Files, fixed: Fixed): string =>
  [
    `SEED=${seed} ${JSON.stringify(chosen)}`,
    ...Object.entries(before).map(([name, text]) => `-- ${name} --\n${text}`),
    printResult(before, fixed),
  ].join('\n');

test('each safe fix compiles, and behaves as before', { timeout: size * 20_000 }, async () => {
  const runs: { chosen: Traits; versions: Versions; description: string }[] = [];
  for (const chosen of sample.flat().slice(0, size)) {
    const before = writeApplication(chosen);
    const fixed = await fixProject(before);
    if (fixed.applied.length === 0) continue;
    const description = describeRun(chosen, before, fixed);
    runs.push({ chosen, versions: { before, after: fixed.files }, description });
    // A fix that corrects a call has to give what its author meant.
    const isCorrected = fixed.applied.some(({ rule }) => rule === 'lockproof/no-dialect-mismatch');
    const meant = writeApplication(chosen, { isCorrected });
    const differences = await compare(chosen, { before: meant, after: fixed.files });
    // A long run goes on after a failure, so that it shows all of them.
    expect.soft(differences.join('\n'), description).toBe('');
  }

  const errors = listNewTypeErrors(new Map(runs.map(({ versions }, index) => [String(index), versions])));
  for (const [index, { description }] of runs.entries())
    expect.soft(errors.filter((error) => error.startsWith(`${index}/`)).join('\n'), description).toBe('');

  // Calling every fix unsafe would pass too.
  const safe = runs.map(({ chosen }) => chosen);
  expect(safe.length / size, `SEED=${seed}`).toBeGreaterThan(0.25);
  expect(
    safe.some(({ isTyped, form }) => isTyped && form !== 'none'),
    `SEED=${seed}`,
  ).toBe(true);
});

describe('the judge rejects', () => {
  const plain: Traits = {
    trap: 'none',
    spelling: 0,
    layout: 'finally',
    client: 'ioredis',
    form: 'none',
    addName: 'add',
    prefix: '',
    value: 'uuid',
    release: 'get, del',
    renewal: 'none',
    isTyped: true,
    hasRuntime: false,
  };

  /** Presents one program as the fix of another. */
  test.each<[string, Partial<Traits>, Partial<Traits>, string]>([
    ['a blind delete', {}, { release: 'del' }, 'another request takes the lock'],
    ['a swallowed error', { release: 'del' }, { release: 'del with handler' }, 'Redis refuses writes'],
    ['a flag for the owner check', { layout: 'acquire in try' }, { layout: 'flag' }, 'its reply is lost'],
    [
      'the same in node-redis',
      { layout: 'acquire in try', client: 'node-redis' },
      { layout: 'flag' },
      'its reply is lost',
    ],
    [
      'a refusal of the owner',
      { trap: 'the owner takes its lock back', value: 'id' },
      { trap: 'none' },
      "holds the request's id",
    ],
    [
      'a token that is no JSON',
      { trap: 'the store parses all its values', form: 'class', prefix: 'app:', value: 'clock' },
      { value: 'uuid' },
      'SyntaxError',
    ],
  ])('%s', async (_, before, after, message) => {
    const chosen = { ...plain, ...before };
    const versions = { before: writeApplication(chosen), after: writeApplication({ ...chosen, ...after }) };
    expect((await compare(chosen, versions)).join('\n')).toContain(message);
  });
});
