/** Where a request has to look at a failed renewal. */
import { describe, expect, test } from 'vitest';
import { judged, START } from './analyzed.ts';

const renewing = (
  work: string,
  { flag = 'isLost', onLoss = `${flag} = true` }: { flag?: string; onLoss?: string } = {},
): string => `${START}
  export class Importer {
    async run(source, count, options) {
      const token = randomUUID();
      if (!(await redis.set('lock:import', token, 'PX', 30000, 'NX'))) return;
      let isLost = false;
      const timer = setInterval(async () => {
        if (!(await redis.eval(EXTEND, 1, 'lock:import', token, 30000))) ${onLoss};
      }, 9000);
      try { ${work} } finally { clearInterval(timer); await redis.eval(UNLOCK, 1, 'lock:import', token); }
    }
  }`;

function judge(code: string): string {
  const { findings, bases } = judged(code);
  if (findings.some(({ defect }) => defect === 'droppedRenewal')) return 'reported';
  return bases.some(({ name }) => name === 'lossNotFollowed') ? 'undecided' : 'accepted';
}

const LOOPS: Readonly<Record<string, (check: string) => string>> = {
  'for…of': (check) => `for (const row of source) { ${check} await save(row); }`,
  'for await': (check) => `for await (const row of source) { ${check} await save(row); }`,
  'for…in': (check) => `for (const name in source) { ${check} await save(name); }`,
  'a count up': (check) => `for (let page = 0; page < count; page++) { ${check} await save(page); }`,
  'a count down': (check) => `let left = count; while (left-- > 0) { ${check} await save(left); }`,
  'a cursor': (check) => `let next = null; do { ${check} next = await save(next); } while (next);`,
  'an awaited condition': (check) => `while (await source.hasMore()) { ${check} await save(source); }`,
  'a queue': (check) => `let row; while ((row = source.shift())) { ${check} await save(row); }`,
  'a predicate': (check) => `while (!source.isEmpty()) { ${check} await save(source.take()); }`,
  'no condition': (check) => `for (;;) { ${check} if (!(await save(source))) break; }`,
  'nested counts': (check) =>
    `for (let x = 0; x < count; x++) for (let y = 0; y < source.height; y++) { ${check} await save(x, y); }`,
};
const FAIL = "if (isLost) throw new Error('lost');";

describe.each(Object.entries(LOOPS))('a loop with %s', (_, loop) => {
  test.each([FAIL, 'if (isLost) return;', 'if (isLost) break;'])(
    'stops at `%s` before each step',
    (check) => {
      expect(judge(renewing(loop(check)))).toBe('accepted');
    },
  );

  test.each(['', FAIL, 'return !isLost;'])('goes on with only `%s` behind it', (check) => {
    expect(judge(renewing(`${loop('')} ${check}`))).toBe('reported');
  });
});

const ROWS = 'for (const row of source) await save(row);';

test.each([
  ['accepted', 'the condition of a loop', 'for (let n = 0; !isLost && n < count; n++) await save(n);'],
  ['accepted', 'the end of a condition', 'for (let n = 0; n < count && !isLost; n++) await save(n);'],
  ['accepted', 'a check before the commit', `${ROWS} ${FAIL} await commit();`],
  ['accepted', 'a check before an optional step', `await load(); ${FAIL} if (options.saves) await save();`],
  ['accepted', 'work that can ask', `await source(() => isLost); ${FAIL}`],
  [
    'accepted',
    'a check in some rounds',
    `let n = 0; for (const row of source) { if (++n % 50 === 0) { ${FAIL} } await save(row); } ${FAIL}`,
  ],
  ['reported', 'a check behind two steps', `await load(); await save(); ${FAIL}`],
  ['reported', 'checks around a loop', `${FAIL} ${ROWS} ${FAIL}`],
  ['reported', 'a report behind a loop', `${ROWS} if (isLost) await markFailed();`],
  ['undecided', 'a check behind the only step', `await save(source); ${FAIL}`],
  ['accepted', 'a check that rolls back', `await db.transaction(async () => { ${ROWS} ${FAIL} });`],
])('%s: %s', (verdict, _, work) => {
  expect(judge(renewing(work))).toBe(verdict);
});

test('a field is a flag too', () => {
  const check = "if (this.isGone) throw new Error('lost');";
  const flag = 'this.isGone';
  const judgeWith = (work: string): string => judge(renewing(`${flag} = false; ${work}`, { flag }));
  expect(judgeWith(`${ROWS} ${check}`)).toBe('undecided');
  expect(judgeWith(`for (const row of source) { ${check} await save(row); }`)).toBe('accepted');
});

test('a renewal that also aborts the work needs no other check', () => {
  const onLoss = '{ isLost = true; options.controller.abort(); }';
  expect(judge(renewing(`${ROWS} ${FAIL}`, { onLoss }))).toBe('accepted');
});
