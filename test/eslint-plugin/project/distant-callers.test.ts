/** The faults of a critical section are injected in its own file. A caller repeats them only for what it supplies. */
import { expect, test } from 'vitest';
import { recordWork } from '../../support/work.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const MUTEX = `${CLIENT}
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
export const take = async (key, token, seconds) => (await redis.set(key, token, 'EX', seconds, 'NX')) === 'OK';
export async function give(key, token) {
  if (!(await redis.eval(RELEASE, 1, key, token))) console.error('lost', key);
}`;

/** A section with an early exit, which takes a run of its own. */
const section = (
  key: string,
  exit = 'await give(key, token); return;',
): string => `import { crane } from 'harbour';
import { give, take } from './mutex.js';
export function schedule(id) { setTimeout(() => unload(id), 10); }
async function unload(id) {
  const key = ${key};
  const token = crypto.randomUUID();
  if (!(await take(key, token, 60))) return;
  try {
    if (await crane.isEmpty()) { ${exit} }
    await crane.lift(id);
  } catch (error) {
    console.error(error);
  }
  await give(key, token);
}`;

async function analyze(quay: string, argument: string) {
  const caller = `import { schedule } from './quay.js';
export async function start(ship) { schedule(${argument}); }`;
  const { project, at } = setUp({ 'mutex.js': MUTEX, 'quay.js': quay, 'start.js': caller });
  const path = at('start.js');
  const work = await recordWork(() => project.summarize(path));
  const locks = await project.locks([await project.summarize(path)]);
  return {
    runs: work.filter((each) => each.path === path && each.runs > 0).map(({ purpose }) => purpose),
    verdicts: locks.map(({ verdict }) => verdict),
  };
}

test('a caller that supplies nothing to a lock gets no fault', async () => {
  expect(await analyze(section("'quay:lock'"), 'ship')).toEqual({ runs: ['default path'], verdicts: [] });
});

test("a caller that supplies an id shares the section's verdict, and one that names the key runs the section itself", async () => {
  const quay = section("'quay:lock:' + id");
  const [byId, byName] = [await analyze(quay, 'ship.id'), await analyze(quay, "'north'")];
  expect([byId.verdicts, byName.verdicts]).toEqual([['pass'], ['pass']]);
  expect(byId.runs.length).toBeLessThan(byName.runs.length);
  expect((await analyze(section("'quay:lock:' + id", 'return;'), 'ship.id')).verdicts).toEqual(['wrong']);
});
