/** Each program gets one verdict with its deciding reason, and exactly the listed findings. */
import { describe, expect, test } from 'vitest';
import { analyze, type AnalysisResult, type Host } from '../../../eslint-plugin/engine/index.ts';
import { NO_NAMES } from '../../../eslint-plugin/engine/models/index.ts';
import { expectMarked, judged, parse, START } from '../checkers/analyzed.ts';

function verdictOf({ locks, undecided, rejected }: AnalysisResult): string {
  const [lock] = [...locks, ...undecided];
  return `${lock?.confidence ?? 'notALock'} ${(lock ?? rejected[0])?.evidence[0]?.name ?? ''}`;
}

const request = (body: string, prefix = 'crate'): string =>
  `export async function ship(id, input) { const key = '${prefix}:' + id;\n${body} }`;
const ACQUIRE = "if (!(await redis.set(key, '1', 'EX', 9, 'NX'))) return;";
const pair = (first: string, second: string, prefix = 'crate'): string => `
  export const ${first} = (id) => redis.set('${prefix}:' + id, '1', 'EX', 9, 'NX');
  export const ${second} = (id) => redis.del('${prefix}:' + id);`;
const PROBE = `if ((await redis.get('state:' + id)) === 'open') { ${ACQUIRE} }
  await pack(id); await redis.set('state:' + id, 'closed'); await redis.del(key);`;
const UNDONE_ON_FAILURE = `${ACQUIRE} const sent = await pack(id); if (!sent.ok) await redis.del(key);`;

test.each([
  ['confirmed releasedAfterWork', request(`${ACQUIRE} await pack(id); await redis.del(key);`, 'dedupe')],
  [
    'confirmed renewedDuringWork',
    request(`${ACQUIRE} setInterval(() => redis.expire(key, 9), 3000); await pack(id);`),
  ],
  [
    'confirmed releasedAfterWork',
    request(`${ACQUIRE.replace(", 'NX'", '')} await pack(id); await redis.del(key);`),
  ],
  ['likely unclearDelete', request(PROBE)],
  [
    'likely unclearDelete',
    request(`const state = JSON.parse(await redis.get('state:' + id));
      if (state.failures > 3 && !(await redis.set(key, randomUUID(), 'EX', 9, 'NX'))) throw new Error('open');
      await pack(id); await redis.unlink(key); await redis.setex('state:' + id, 60, '{}');`),
  ],
  ['confirmed releasedAfterWork', request(PROBE, 'lock')],
  [
    'confirmed releasedAfterWork',
    request(`try { const cached = await redis.get('cache:' + id); if (cached) return cached; ${ACQUIRE}
      await redis.set('cache:' + id, await pack(id)); } finally { await redis.del(key); }`),
  ],
  ['confirmed pairedRelease', pair('acquire', 'release')],
  ['confirmed pairedRelease', pair('acquire', 'dispose')],
  [
    'confirmed brokenAcquire',
    request("await redis.set(key, '1', 'EX', 9); await pack(id); await redis.del(key);", 'lock'),
  ],
  ['likely nonAtomicAcquire', pair('lock', 'unlock').replace("'1', 'EX', 9, 'NX'", "randomUUID(), 'EX', 9")],
  [
    'confirmed excludesCompetitor',
    request(
      "const isLocked = await redis.exists(key); if (isLocked) return; await redis.setex(key, 9, '1'); await pack(id);",
    ),
  ],
  [
    'confirmed releasedAfterWork',
    request(`${ACQUIRE} await pack(id); await redis.del(key);`, 'lock').replace('+ id', '+ randomUUID()'),
  ],
  [
    'confirmed excludesCompetitor',
    request("if (await redis.get(key)) return; await redis.set(key, '1', 'EX', 9); await pack(id);", 'lock'),
  ],
  [
    'confirmed releasedAfterWork',
    request(
      'if (await redis.get(key)) return; await redis.setex(key, 9, input.user); try { await pack(id); } finally { await redis.del(key); }',
    ),
  ],
  [
    'confirmed pairedRelease',
    pair('acquire', 'release').replace("del('crate:' + id)", "set('crate:' + id, '0', 'PX', 1)"),
  ],
  [
    'likely nonAtomicAcquire',
    request(
      "if (await redis.get(key)) return; await redis.setex(key, 9, '1'); await pack(id);",
      'lease_reminder',
    ),
  ],
  [
    'undecided releasedOnlyOnFailure',
    request(`${ACQUIRE} try { await pack(id); } catch (e) { await redis.del(key); throw e; }`, 'lock'),
  ],
  ['undecided unconditionalWrite', request(`${ACQUIRE.replace(", 'NX'", '')} await pack(id);`, 'lock')],
  [
    'notALock excludesNoRequest',
    request(
      "const ok = await redis.setex(key, 9, '1'); const read = await redis.get(key); await pack(id); await redis.del(key); return [ok, read];",
    ),
  ],
  [
    'notALock storesData',
    request(
      `${ACQUIRE.replace("'1'", 'JSON.stringify(input)')} await pack(id); setTimeout(() => redis.del(key), 5000);`,
    ),
  ],
  [
    'notALock releasedOnlyOnFailure',
    pair('acquire', 'release') +
      request(
        'if (!(await acquire(id))) return; try { await pack(id); } catch (e) { await release(id); throw e; }',
      ),
  ],
  ['likely keptOnSuccess', request(UNDONE_ON_FAILURE, 'lock')],
  ['likely lockName', request('try { await pack(id); } finally { await redis.del(key); }', 'lock')],
  ['undecided unclearDelete', pair('board', 'alight')],
  ['undecided noReleaseFound', request(`${ACQUIRE} input.lockKey = key;`)],
  ['confirmed namedWithoutRelease', request(`${ACQUIRE} await pack(id);`, 'lock')],
  ['confirmed namedWithoutRelease', pair('acquireLock', 'del')],
  [
    'undecided noReleaseFound',
    `${request(`${ACQUIRE} await pack(id);`)}
    export const afterwards = []; afterwards.push((id) => redis.del(\`crate:\${id}\`));`,
  ],
  [
    'undecided noReleaseFound',
    request(`${ACQUIRE} try { await pack(id); } finally { await shelf.tidy(key); }`),
  ],
  [
    'confirmed releasedAfterWork',
    request(`${ACQUIRE.replace("'1'", 'HOST + randomUUID()')}
      try { await pack(id); } finally { if ((await redis.get(key)).startsWith(HOST)) await redis.del(key); }`),
  ],
  [
    'undecided unclearDelete',
    `${request("if (await redis.get(key)) throw new Error('wait'); await redis.set(key, '1', 'EX', 9);")}
  export const arrive = (id) => redis.del('crate:' + id);`,
  ],
  [
    'confirmed namedWithoutRelease',
    request(
      "if ((await redis.set(key, '1', 'EX', 9, 'NX')) === 'OK') console.warn(id); await pack(id);",
      'lock',
    ),
  ],
  ['undecided noAcquireFound', request('await pack(id); await redis.del(key);', 'lock')],
  ['notALock leftToExpire', request(`${ACQUIRE} await pack(id);`)],
  ['notALock releasedOnlyOnFailure', request(UNDONE_ON_FAILURE)],
  ['notALock releasedOnlyOnFailure', request(UNDONE_ON_FAILURE).replace('+ id', '+ input.lockMonth')],
  [
    'notALock releasedOnlyOnFailure',
    request(`${ACQUIRE} try { await pack(id); } catch (e) { await redis.del(key); throw e; }`),
  ],
  [
    'notALock replacedByResult',
    request(`${ACQUIRE} try { await redis.set(key, await pack(id)); } catch { await redis.del(key); }`),
  ],
  [
    'notALock privateKey',
    request(`${ACQUIRE} await pack(id); await redis.del(key);`).replace('+ id', '+ randomUUID()'),
  ],
  [
    'notALock releasedOnlyOnFailure',
    request(
      `${ACQUIRE} for (let n = 0; n < 3; n++) if ((await pack(id)) === 'done') return; await redis.del(key);`,
    ),
  ],
  ['notALock markerName', pair('mark', 'unmark', 'seen')],
  [
    'notALock storesData',
    request('await redis.setnx(key, input.count); return redis.eval(input.script, 1, key, 2);'),
  ],
  [
    'notALock unconditionalWrite',
    request(
      "if (await redis.get(key)) return; await redis.set(key, '1', 'EX', 9); await pack(id);",
      'skin_unlock',
    ),
  ],
  ['notALock deliberateRelease', "export const forceOpen = (id) => redis.del('lock:' + id);"],
  [
    'notALock deliberateRelease',
    "async function main() { await redis.del('lock:' + process.argv[2]); } main().catch(console.error);",
  ],
])('%s (%#)', (expected, code) => {
  const result = judged(START + code);
  expect(verdictOf(result)).toBe(expected);
  const confidences = new Set(result.findings.map(({ confidence }) => confidence));
  expect([...confidences]).toEqual(['confirmed', 'likely'].filter((level) => expected.startsWith(level)));
});

test('Math.random() is a likely finding on a confirmed lock', () => {
  const body = `${ACQUIRE.replace("'1'", 'String(Math.random())')} try { await pack(id); } finally { await redis.del(key); }`;
  expect(judged(START + request(body)).findings).toMatchObject([
    { defect: 'weakToken', confidence: 'likely' },
    { defect: 'unrenewedLease', confidence: 'confirmed' },
    { defect: 'blindDelete', confidence: 'confirmed' },
  ]);
});

describe('the user settles a key', () => {
  const run = (code: string, host: Partial<Host>): AnalysisResult =>
    analyze(parse(START + code), { path: 'a.ts', resolve: () => null, names: NO_NAMES, ...host });
  const acquireLine = START.split('\n').length + 1;
  const annotate = (annotation: 'lock' | 'not-a-lock'): Partial<Host> => ({
    annotationAt: ({ loc }) => (loc.start.line === acquireLine ? annotation : null),
  });

  test.each([
    ['annotatedLock', annotate('lock')],
    ['configuredKey', { names: { ...NO_NAMES, lockKeys: ['seen:'] } }],
  ])('as a lock: %s', (reason, host) => {
    const result = run(pair('mark', 'unmark', 'seen'), host);
    expect(verdictOf(result)).toBe(`confirmed ${reason}`);
    expect(result.findings.map(({ defect }) => defect)).toEqual(['fixedValue', 'blindDelete']);
  });

  test.each([
    ['annotatedNotALock', annotate('not-a-lock')],
    ['ignoredKey', { names: { ...NO_NAMES, ignoreKeys: ['lock:'] } }],
  ])('as not a lock: %s', (reason, host) => {
    const result = run(pair('acquireLock', 'releaseLock', 'lock'), host);
    expect(verdictOf(result)).toBe(`notALock ${reason}`);
    expect(result).toMatchObject({ findings: [], summary: { acquiredOnly: [], deletedOnly: [] } });
  });
});

test.each(['key', "'app:' + key"])('a general del(%s) is not the release of the lock beside it', (key) => {
  const { locks } = judged(`${START} export class Store {
    del(key) { return redis.del(${key}); }
    acquireLock(key) { return redis.set(${key}, 'me', 'EX', 9, 'NX'); }
    releaseLock(key) { return redis.eval(UNLOCK, 1, ${key}, 'me'); }
  }`);
  expect(new Set(locks.flatMap(({ uses }) => uses.map(({ command }) => command.name)))).toEqual(
    new Set(['eval']),
  );
});

expectMarked(['blindDelete', 'compareInClient', 'compareThenRenew', 'uncheckedAcquire', 'uncheckedRelease'], {
  'one of two callers ignores the refusal of a lock that is left to expire': `${START}
    const tryLock = (id) => redis.set('crate:' + id, '1', 'EX', 2, 'NX');
    export async function load(id) { if (await tryLock(id)) await pack(id); }
    export async function unload(id) { await tryLock(id); await unpack(id); } // ! uncheckedAcquire`,
  'an owned claim that a helper releases after a failure': `${START}
    async function undo(key, mine) { if ((await redis.get(key)) === mine) await redis.del(key); } // ! compareInClient
    ${request(`const mine = randomUUID(); ${ACQUIRE.replace("'1'", 'mine')}
      try { await redis.set(key, await pack(id)); } catch { await undo(key, mine); }`)}`,
  'an owned claim that one function completes and another abandons': `${START}
    export const begin = (id, owner) => redis.set('quote:' + id, owner, 'EX', 9, 'NX');
    export const complete = (id) => redis.set('quote:' + id, 'done', 'EX', 900);
    export async function abandon(id, owner) { if ((await redis.get('quote:' + id)) === owner) await redis.del('quote:' + id); } // ! compareInClient`,
  'a lock without NX whose token comes from an external function': `${START}
    export async function acquireLock(id) { const token = makeId(); if (await redis.exists('crate:' + id)) return null; await redis.setex('crate:' + id, 9, token); return token; }
    export async function releaseLock(id, token) { if ((await redis.get('crate:' + id)) === token) await redis.del('crate:' + id); } // ! compareInClient`,
  'a refused request polls the cache before it computes the value itself': `${START}
    ${request(`const mine = randomUUID(), won = await redis.set(key, mine, 'EX', 9, 'NX');
      if (!won) { const hit = await redis.get('price:' + id); if (hit) return hit; }
      try { return await computeAndStore(id); } finally { if (won && !(await redis.eval(UNLOCK, 1, key, mine))) console.warn(key); }`)}`,
  "the acquire's own GET does not guard the release": `${START}
    export async function lock(id) { if ((await redis.get('lock:' + id)) !== 'on') await redis.setex('lock:' + id, 9, 'on'); }
    export async function ship(id) { await lock(id); await pack(id); await redis.del('lock:' + id); } // ! blindDelete`,
  'an acquire that is abandoned before any work': `${START}
    ${request(`const mine = randomUUID(); ${ACQUIRE.replace("'1'", 'mine')}
      if (await isSealed(id)) { await redis.eval(UNLOCK, 1, key, mine); return null; }
      return mine;`)}`,
  'a refused owner renews after comparing in the client': `${START}
    export async function lock(id, user) {
      if (await redis.set('lock:' + id, user + randomUUID(), 'EX', 9, 'NX')) return true;
      if (!(await redis.get('lock:' + id)).startsWith(user)) return false;
      return redis.expire('lock:' + id, 9); // ! compareThenRenew
    }
    export const unlock = (id, token) => redis.eval(UNLOCK, 1, 'lock:' + id, token);`,
});

expectMarked(['businessValue'], {
  'a part of the key identifies no holder, even if a returned closure compares it': `${START}
    export async function lock(id) {
      if (!(await redis.set('crate:' + id, id, 'EX', 9, 'NX'))) return null; // ! businessValue
      return () => redis.eval(UNLOCK, 1, 'crate:' + id, id);
    }`,
});
