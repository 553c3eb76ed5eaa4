/** The work of a request, and the role of its release. */
import { expect, test } from 'vitest';
import { judged, START } from '../checkers/analyzed.ts';

const ACQUIRE = "if (!(await redis.set(key, token, 'EX', 30, 'NX'))) return;";
const RELEASE = 'await redis.eval(UNLOCK, 1, key, token)';

const analyzeRequest = (body: string) =>
  judged(`${START}import { book, reject, Timer } from 'tickets';
export async function reserve(seat, isPaid) {
  const key = 'seat:' + seat, token = randomUUID();
  ${body}
}`);

const reasonsOf = (body: string): string[] => [
  ...new Set(analyzeRequest(body).locks.flatMap(({ roles }) => roles.map(({ reason }) => reason))),
];

test.each([
  ['endsSection', `await book(seat); ${RELEASE};`],
  ['afterFailure', `await book(seat).catch(async () => { ${RELEASE}; });`],
  ['beforeWork', `if (!isPaid) return ${RELEASE}; await book(seat);`],
  ['onOutcome', `if (!(await book(seat))) ${RELEASE};`],
  ['onOneBranch', `if (isPaid) { await book(seat); ${RELEASE}; } else await reject(seat);`],
])('%s: %s', (reason, rest) => {
  expect(reasonsOf(`${ACQUIRE} ${rest}`)).toEqual([reason]);
});

test.each(['if (!row) await redis.del(key);', 'row || (await redis.del(key));'])(
  'a marker is no lock with `%s`',
  (undo) => {
    const work = `let row; try { row = await book(seat); } finally { ${undo} }`;
    expect(analyzeRequest(`${ACQUIRE.replace('token', '1')} ${work}`).locks).toEqual([]);
  },
);

test('a constructor is no work, so it does not make a rollback the end of a section', () => {
  expect(reasonsOf(`${ACQUIRE} if (!(await book(seat))) { new Timer(); ${RELEASE}; }`)).toEqual([
    'onOutcome',
  ]);
});

test.each([
  ['new Timer();', false],
  ['await redis.ttl(key);', false],
  ['await book(seat);', true],
])('the reply of a release after `%s` matters: %s', (between, matters) => {
  const { findings } = analyzeRequest(`${ACQUIRE} ${between} ${RELEASE};`);
  expect(findings.some(({ defect }) => defect === 'uncheckedRelease')).toBe(matters);
});

test('the work on later items of a loop does not make a leak look like a kept key', () => {
  const body = `for (const row of seat) {
    const key = 'lock:' + row;
    ${ACQUIRE.replace('return', 'continue')}
    if (await book(row)) { await reject(row); ${RELEASE}; }
  }`;
  expect(reasonsOf(body)).toEqual(['endsSection']);
});
