/** A right lock to vary, and its table of obligations as one line. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import type { Files } from '../../support/project.ts';
import { CLIENT } from './samples.ts';

export const START = `${CLIENT}const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
`;

export const HELPERS = `${START}export async function take(key, token) { return (await redis.set(key, token, 'PX', 8000, 'NX')) === 'OK'; }
export async function free(key, token) { if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }
`;

export const ACQUIRE = `const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await take(key, token))) return;`;
export const WORK = 'try { await load(id); } finally { await free(key, token); }';

/** A caller whose statements after the acquire start on line 5, and its helpers. */
export const project = (rest = WORK, helpers = HELPERS, acquire = ACQUIRE): Files => ({
  'locks.js': helpers,
  'ship.js': `import { take, free } from './locks.js';
export async function ship(id, order) {
  ${acquire}
  ${rest}
}`,
});

/** The verdict of the caller's lock, its obligations that are not shown outright, and its findings. */
export async function judge(files: Files): Promise<string> {
  const { locks, place } = setUp(files);
  const lock = (await locks()).find(({ keyPattern }) => keyPattern?.includes('dock:'));
  const open = (lock?.obligations ?? []).filter(({ status }) => status !== 'shown');
  return [
    lock?.verdict ?? 'no lock',
    ...open.flatMap(({ name, status, findings, gaps, basis }) => {
      if (status === 'assumed')
        return `${name} assumes ${basis
          .filter((one) => one.isAssumption)
          .map(({ kind }) => kind)
          .join()}`;
      const reasons = [
        ...findings.map((one) => `${one.messageId} ${place(one)}`),
        ...gaps.map((gap) => `${gap.kind} ${place(gap)}`),
      ];
      return reasons.length > 0 ? `${name} ${status} by ${reasons.join()}` : [];
    }),
  ].join('; ');
}

export const judgeEach = (cases: Readonly<Record<string, readonly [Files, string | RegExp]>>): void => {
  test.each(Object.entries(cases))('%s', async (_, [files, expected]) => {
    expect(await judge(files)).toMatch(typeof expected === 'string' ? new RegExp(`^${expected}$`) : expected);
  });
};

/** Expects the message ids of all findings in each project, in alphabetical order. */
export const reportsEach = (cases: Readonly<Record<string, readonly [Files, readonly string[]]>>): void => {
  test.each(Object.entries(cases))('%s', async (_, [files, expected]) => {
    const summaries = await Promise.all(Object.keys(files).map(setUp(files).summarize));
    expect(summaries.flatMap(({ findings }) => findings.map(({ messageId }) => messageId)).sort()).toEqual(
      expected,
    );
  });
};
