/** A run that was cut proves no absence. What it has seen before the cut is still reported. */
import { describe, expect, test } from 'vitest';
import { listFindings, listFindingsOfCutRuns } from '../step-limits.ts';

const START = `import { Redis } from 'ioredis'; import { crane, log } from 'harbour'; const redis = new Redis();
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 8000) end return 0";
const take = (token) => redis.set('dock:lock', token, 'PX', 8000, 'NX');
const free = async (token) => { if (!(await redis.eval(UNLOCK, 1, 'dock:lock', token))) console.warn('lost'); };
const renew = (token) => redis.eval(RENEW, 1, 'dock:lock', token);
`;

/** Takes steps, and sends nothing. */
const count = (rounds: number): string =>
  `let weight = 0; for (const row of [${'1,'.repeat(rounds)}]) for (const bay of [${'2,'.repeat(rounds)}]) weight += row * bay;`;

const withCleanUp = (cleanUp: string) => (busy: string) => `export async function ship(id) {
  const token = crypto.randomUUID();
  let isHeld = false;
  try {
    if (!(await take(token))) throw new Error('busy');
    isHeld = true;
    ${busy}
    await crane.load(id);
  } catch (error) { console.error(error); } finally { ${cleanUp}; if (isHeld) await free(token); }
}`;

const RIGHT: Readonly<Record<string, (busy: string) => string>> = {
  'bookkeeping that a refused request does too': withCleanUp('log.finish(id)'),
  'an awaited write that a refused request does too': withCleanUp('await log.update(id)'),
  'a timer that a finally clears, in a worker that goes on': (busy) => `async function ship(id) {
  const token = crypto.randomUUID(), controller = new AbortController();
  if (!(await take(token))) return;
  const timer = setInterval(async () => { if (!(await renew(token).catch(() => 0))) controller.abort(); }, 2000);
  try { await crane.load(id, controller.signal); ${busy} } finally { clearInterval(timer); await free(token); }
}
export async function poll() { const id = await crane.next(); if (id) void ship(id); setImmediate(poll); }`,
  'a lost lease that ends the work': (busy) => `export async function ship(id) {
  const token = crypto.randomUUID();
  if (!(await take(token))) return;
  try {
    await crane.load(id);
    if (!(await renew(token))) throw new Error('lost');
    ${busy}
    await crane.stow(id);
  } finally { log.finish(id); await free(token); }
}`,
  'a renewal between the writes': (busy) => `export async function ship(id, db) {
  const token = crypto.randomUUID();
  if (!(await take(token))) return;
  try {
    await db.order.update({ id });
    ${busy}
    if (await renew(token)) await db.order.update({ id });
  } finally { await free(token); }
}`,
  'an acquire that returns the old value': (busy) => `export async function ship(id) {
  const token = crypto.randomUUID();
  if (await redis.set('dock:lock', token, 'PX', 8000, 'NX', 'GET')) return log.busy(id), log.count(id);
  try { ${busy} await crane.load(id); await crane.stow(id); await crane.seal(id); } finally { await free(token); }
}`,
  'code between the acquire and its try': (busy) => `export async function ship(id) {
  const token = crypto.randomUUID();
  if (!(await take(token))) return;
  ${busy}
  try { await crane.load(id); } finally { await free(token); }
}`,
};

describe.each(Object.entries(RIGHT))('%s', (_, write) => {
  test('gets no further finding under ever smaller limits', () => {
    expect(listFindingsOfCutRuns({ main: START + write(count(3)) }, 0.85)).toEqual([]);
  });

  test('gets no further finding if it is too long for a run', () => {
    const usual = listFindings({ main: START + write('') });
    const added = listFindings({ main: START + write(count(40)) }).filter((one) => !usual.includes(one));
    expect(added).toEqual([]);
  });
});

test.each([
  ['uncheckedAcquire', 'await take(token);', 'await free(token);'],
  ['blindDelete', 'if (!(await take(token))) return;', "await redis.del('dock:lock');"],
  ['throwsLocked', 'if (!(await take(token))) return; await crane.plan(id);', 'await free(token);'],
  ['nestedAcquire', 'if (!(await take(token))) return; await take(token);', 'await free(token);'],
])('%s does not depend on the rest of a run', (defect, acquire, release) => {
  const main = `${START}export async function ship(id) {
  const token = crypto.randomUUID();
  ${acquire}
  try { await crane.update(id); ${count(40)} } finally { ${release} }
}`;
  expect(listFindings({ main })).toContainEqual(expect.stringContaining(defect));
});
