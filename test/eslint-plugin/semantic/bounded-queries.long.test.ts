/** Each static query ends: it is memoized, or it spends a budget. Steps are counted, so nothing here depends on time. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { IS_DEEP } from '../../support/depth.ts';
import { lint } from '../../support/hosts/eslint.ts';
import type { Files } from '../../support/project.ts';
import { setUp } from '../../support/hosts/api.ts';
import { blindLock, CLIENT, CORRECT, WRONG } from '../project/samples.ts';
import { TANGLES, times } from '../project/tangles.ts';

/** Analyses a project with one wrong lock, and plans its fix. */
async function countSteps(files: Files): Promise<number> {
  let steps = 0;
  const count = (): void => {
    steps++;
  };
  const { project, summarize } = setUp(files);
  subscribe('lockproof:query-step', count);
  try {
    const summaries = await Promise.all(Object.keys(files).map(summarize));
    expect(summaries.filter(({ outcome }) => outcome.status !== 'analysed')).toEqual([]);
    const finding = summaries.flatMap((one) => one.findings).find((one) => one.messageId === 'blindDelete');
    expect(finding && (await project.planFix(finding)).kind).toMatch(/safe/);
    return steps;
  } finally {
    unsubscribe('lockproof:query-step', count);
  }
}

describe('the work grows at most quadratically', () => {
  // The small sizes fail first, before a search that has become exponential could hang the test.
  const SIZES = [4, 16, 64, 128];
  const STEPS_PER_PAIR = 12;
  const choices = fc.array(fc.nat(), { minLength: 200, maxLength: 200 });

  test.each(Object.entries(TANGLES))('%s', async (_, make) => {
    // Size 1 has no room for a cycle, which adds the same cost at any size. Here the second of two parts closes one.
    const withCycle = await countSteps(make(2, (limit) => 1 % limit));
    const fixedCost = Math.max(2 * (await countSteps(make(1, () => 0))), withCycle);
    const grows = fc.property(fc.noBias(choices), async (numbers) => {
      const measure = (size: number): Promise<number> => {
        let next = 0;
        return countSteps(make(size, (limit) => (numbers[next++ % numbers.length] ?? 0) % limit));
      };
      for (const size of SIZES)
        expect(await measure(size), `size ${size}`).toBeLessThan(fixedCost + STEPS_PER_PAIR * size ** 2);
    });
    await fc.assert(grows, {
      endOnFailure: true,
      ...(IS_DEEP ? { numRuns: 20 } : { numRuns: 1, seed: 1 }),
    });
  });
});

describe('a cycle or many paths leave the finding', () => {
  const EXIT_HOOK = `const stop0 = () => redis.del('dock:lock');
${times(40, (i) => `const stop${i + 1} = () => (process.env.A ? stop${i}() : stop${i}());`)}
process.on('SIGTERM', stop40);
export async function start() { if (await redis.set('dock:lock', '1', 'PX', 8000, 'NX')) await work(); }`;

  test.each([
    [
      'errors that extend each other',
      'class A extends B {} class B extends A {} export const a = () => { throw new A(); };',
    ],
    [
      'classes that extend each other',
      'class A extends B {} class B extends A {} export const a = () => new A().del(1);',
    ],
    [
      'a script that is appended to',
      "let text; text = text + 'return 1'; export const a = () => redis.eval(text, 0);",
    ],
    [
      'options that spread themselves',
      "let options; options = { ...options, EX: 1 }; export const a = () => redis.set('a', 1, options);",
    ],
    ['functions that only an exit hook calls', EXIT_HOOK],
  ])('%s', async (_, code) => {
    const { summarize, findings } = setUp({ 'dock.js': WRONG + code });
    expect((await summarize('dock.js')).outcome).toEqual({ status: 'analysed' });
    expect(await findings('dock.js')).toContain('5 blindDelete');
  });
});

describe('a spent budget', () => {
  /** Each function calls the one before it eight times. */
  const NAMES = `export const name0 = (id) => 'dock:lock:' + id;
${times(7, (i) => `export const name${i + 1} = (id) => \`${`\${name${i}(id)}`.repeat(8)}\`;`)}
`;
  // Whether the wrapper serves a lock depends on the keys that its callers pass.
  const STORE = `${CLIENT}export async function acquire(key) { return redis.set(key, '1', 'PX', 8000, 'NX'); }
export async function release(key) { await redis.del(key); }`;
  const files = {
    'store.js': STORE,
    'names.js': NAMES,
    'dock.js': `import { name7 } from './names.js';
import { acquire, release } from './store.js';
export const reserve = (id) => acquire('dock:lock:' + id);
export const forget = (id) => release(name7(id));`,
    'yard.js': CLIENT + blindLock("'yard:' + id"),
  };

  test('fails the file with a gap, and other locks are still checked', async () => {
    const { summarize, findings, place } = setUp(files);
    const { outcome, gaps } = await summarize('store.js');
    expect(outcome).toMatchObject({ status: 'failed', reason: 'searchTooLarge' });
    expect(gaps.map((gap) => [place(gap), gap.message])).toEqual([
      ['store.js:3', expect.stringContaining('`store.js`')],
    ]);
    expect(await findings('yard.js')).toEqual(['5 blindDelete']);
  });

  test('is forgotten once the code is simpler', async () => {
    const simple = "export const name7 = (id) => 'dock:lock:' + id;";
    const { summarize, findings, write } = setUp(files, { revalidateMs: 0 });
    expect((await summarize('store.js')).outcome.status).toBe('failed');
    write('names.js', simple);
    const fresh = setUp({ ...files, 'names.js': simple });
    expect((await summarize('store.js')).outcome).toEqual({ status: 'analysed' });
    expect(await findings('store.js')).toEqual(await fresh.findings('store.js'));
  });

  test.each(['recommended', 'all'] as const)(
    'is reported once by the preset %s of ESLint',
    async (config) => {
      const { root, at } = setUp(files);
      const { messages } = await lint(STORE, at('store.js'), { cwd: root, config });
      expect(messages.map(({ message }) => message)).toEqual([
        expect.stringContaining('reading `store.js` reached the step limit'),
      ]);
    },
  );

  describe('in a key that another file deletes', () => {
    const others = {
      'names.js': NAMES,
      'clear.js': `import { name7 } from './names.js'; ${CLIENT}export const clear = (id) => redis.del(name7(id));`,
    };

    test('supports no pass', async () => {
      const { locks, place } = setUp({ ...others, 'dock.js': CORRECT });
      const [lock] = await locks();
      expect(lock?.verdict).toBe('undecided');
      expect(lock?.gaps.map(place)).toContain('clear.js:1');
    });

    test('supports no safe fix, and the finding stays', async () => {
      const dock = WRONG.replace('key, token,', "key, '1',");
      const { project, summarize, root, at } = setUp({ ...others, 'dock.js': dock });
      const { findings } = await summarize('dock.js');
      const fixes = await Promise.all(findings.map((finding) => project.planFix(finding)));
      expect(fixes).toMatchObject([{ reason: 'tooLarge' }, { reason: 'tooLarge' }]);
      const { messages } = await lint(dock, at('dock.js'), { cwd: root });
      expect(messages.map(({ fix }) => fix)).toEqual([undefined, undefined]);
    });
  });
});
