/** The repairs around a lock's commands depend on where the lock ends, and on what waits for its renewal. */
import { groupDefects, type Repair } from 'eslint-plugin-lockproof/project';
import { describe, expect, test } from 'vitest';
import { fixProject } from './fix-project.ts';
import { expectRightAdvice } from './golden/advice.ts';

const HEAD = `import { Redis } from 'ioredis';
import { releaseLease, renewLease } from 'lockproof';
const redis = new Redis();
const unlock = (token) => releaseLease(redis, 'job:lock', token);
export async function run(rows) {
  const token = crypto.randomUUID();
`;
const ACQUIRE = "await redis.set('job:lock', token, 'EX', 30, 'NX')";
const RENEW = "await renewLease(redis, 'job:lock', token, 30000)";
const GUARD = `if (!(${ACQUIRE})) return null;`;
const CONFIG = { fixes: 'none' };

/** The repair's id, and each step as `LINE TEXT CODE`, with lines counted from the first given one. */
async function adviseOn(
  rule: string,
  ...lines: string[]
): Promise<{ id?: string | undefined; steps: string }> {
  const repairs: (Repair | null)[] = [];
  await fixProject(
    { 'a.js': `${HEAD}${lines.join('\n')}\n}`, 'lockproof.config.json': JSON.stringify(CONFIG) },
    {
      only: [rule],
      onDeclined(project, findings, locks) {
        expectRightAdvice(project, findings, locks);
        repairs.push(...groupDefects(findings, locks).map((defect) => project.describeRepair(defect, 'en')));
      },
    },
  );
  const offset = HEAD.split('\n').length - 1;
  const steps = (repairs[0]?.steps ?? []).map(
    ({ places, text, code }) => `${places.map(({ line }) => line - offset).join()} ${text} ${code}`,
  );
  return { id: repairs[0]?.id, steps: steps.join('\n') };
}

describe('a leak', () => {
  test.each([
    ['an exit hook', 'onExit(() => unlock(token));'],
    ['a named hook', 'const stop = () => unlock(token); onExit(stop);'],
    ['an event', "if (!row) return; row.stream.on('end', () => unlock(token));"],
    [
      'its caller',
      'if (!row) { await unlock(token); return; } await start(row); return { stop: () => unlock(token) };',
    ],
  ])('gets no finally if %s ends the lock', async (_, end) => {
    const { id, steps } = await adviseOn('require-release', GUARD, 'const row = await load(rows);', end);
    expect(id).toBe('releaseOnFailure');
    expect(steps).toMatch(/^(?:2 Catch the errors|3 Release before)/);
    expect(steps).not.toMatch(/finally|Remove/);
  });

  const WORK = 'if (await isDone(rows)) return; await save(rows); await unlock(token);';

  test.each([
    ['a reply', `for (let i = 0; i < 3; i++) { ok = ${ACQUIRE}; if (ok) break; }`, /^3 Start this block/],
    ['a test', `do { ok = ${ACQUIRE}; } while (!ok && (await mayRetry()));`, /^3 Start this block/],
    ['a flag', `for (let i = 0; i < 3; i++) { if (${ACQUIRE}) { ok = true; break; } }`, /^2 After this loop/],
  ])('gets its finally behind a retry loop with %s', async (_, loop, expected) => {
    const { steps } = await adviseOn('require-release', 'let ok = false;', loop, 'if (!ok) return;', WORK);
    expect(steps).toMatch(expected);
  });

  test.each([
    ['a loop', 'for (let i = 0; i < 3; i++) {', `if (${ACQUIRE}) {`, 'return; } }'],
    ['an else', `if (!(${ACQUIRE})) { console.log('busy');`, '} else {', '}'],
  ])("gets its finally in the holder's branch of %s", async (_, first, second, end) => {
    expect((await adviseOn('require-release', first, second, WORK, end)).steps).toMatch(
      /^2 Start this block/,
    );
  });
});

describe('a dropped renewal without a timer', () => {
  const stepsFor = async (...work: string[]): Promise<string> =>
    (await adviseOn('droppedRenewal', `${GUARD} try {`, ...work, '} finally { await unlock(token); }')).steps;

  test.each(['for (const row of rows) {', 'while (await hasMore()) {', '{'])(
    'throws, and names the catch in `%s`',
    async (head) => {
      const steps = await stepsFor(
        `await load(rows); ${head} try {`,
        `${RENEW};`,
        'await save(rows); } catch (error) { console.error(error); } } await finish();',
      );
      expect(steps).toMatch(/^3 Test the reply.*throw new Error.*\n4 This `catch`/s);
      expect(steps).not.toMatch(/timer|AbortController/);
    },
  );

  test('gets a signal if the work does not wait for it', async () => {
    const steps = await stepsFor(
      'for (const row of rows) {',
      `${RENEW.replace('await', 'void')};`,
      'await save(row); }',
    );
    expect(steps).toContain('new AbortController()');
    expect(steps).not.toContain('timer');
  });
});
