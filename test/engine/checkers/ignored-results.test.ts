/** When the result of an acquire or a release counts as ignored. */
import { expectMarked, START } from './analyzed.ts';

const underLock = (body: string): string => `${START}
  const unlock = async (key, token) => (await redis.eval(UNLOCK, 1, key, token)) === 1;
  export async function ship(key) {
    const token = randomUUID();
    if (!(await redis.set(key, token, 'PX', 30000, 'NX'))) return;
    ${body}
  }`;

const renewedBy = (renewal: string, marker = ''): string =>
  underLock(`
    const timer = setInterval(async () => { ${renewal} }, 10000);
    try { await pack(key); } finally {
      clearInterval(timer);
      await unlock(key, token); ${marker}
    }`);

expectMarked(['uncheckedRelease'], {
  'only the release after the work is reported': underLock(`
    if (await isShipped(key)) {
      await unlock(key, token);
      return;
    }
    await pack(key);
    await unlock(key, token); // ! uncheckedRelease`),
  'an early exit after a write does not back out': underLock(`
    if (await db.parcels.update(key)) {
      await unlock(key, token); // ! uncheckedRelease
      return;
    }
    if (!(await unlock(key, token))) console.warn('lost');`),
  "a helper's call with its own handler is best effort": underLock(`
    try { await pack(key); } finally { await unlock(key, token).catch(() => {}); }`),
  'the branch that has the lock does not back out': `${START}
    export async function ship(key) {
      const token = randomUUID();
      const isHeld = await redis.set(key, token, 'PX', 30000, 'NX');
      if (isHeld) {
        await pack(key);
        await redis.eval(UNLOCK, 1, key, token); // ! uncheckedRelease
        return true;
      }
      return false;
    }`,
  "a wrapper around its callers' work is the place to record a loss": underLock(`
    try { await work(); } finally { await unlock(key, token).catch(() => {}); } // ! uncheckedRelease
  `).replace('ship(key)', 'ship(key, work)'),
  'also with try and catch': underLock(`
    try { await pack(key); } finally {
      try { await unlock(key, token); } catch (error) { console.warn(error); }
    }`),
  'a handler around the work says nothing about the release': underLock(`
    try {
      await pack(key);
      await unlock(key, token); // ! uncheckedRelease
    } catch (error) { console.warn(error); }`),
  'the renewal records the loss': renewedBy(
    "if (!(await redis.eval(EXTEND, 1, key, token, 30000))) console.warn('lost');",
  ),
  'the renewal only passes its reply on': renewedBy(
    'await settle([await redis.eval(EXTEND, 1, key, token, 30000)]);',
    '// ! uncheckedRelease',
  ),
  'the renewal ignores it too': renewedBy(
    'await redis.eval(EXTEND, 1, key, token, 30000);',
    '// ! uncheckedRelease',
  ),
});

expectMarked(['cannotFail', 'uncheckedAcquire'], {
  'a test that cannot be evaluated is still a test': `${START}
    async function tryLock(key, token) {
      const reply = await redis.set(key, token, 'PX', 30000, 'NX');
      return reply !== null && reply.matchesLoosely('ok') ? true : false;
    }
    export async function ship(key) {
      const token = randomUUID();
      if (!(await tryLock(key, token))) return;
      try { await pack(key); } finally { await redis.eval(UNLOCK, 1, key, token); }
    }`,
  'parallel items work under their own locks': `${START}
    async function pack(key, token, step) {
      await step();
      if (!(await redis.eval(EXTEND, 1, key, token, 30000))) throw new Error('lost');
      await step();
    }
    export const shipAll = (keys, step) => Promise.all(keys.map(async (key) => {
      const token = randomUUID();
      if (!(await redis.set(key, token, 'PX', 30000, 'NX'))) return;
      try { await pack(key, token, step); } finally { await redis.eval(UNLOCK, 1, key, token); }
    }));`,
  'parallel items that ignore the reply': `${START}
    export const shipAll = (keys, step) => Promise.all(keys.map(async (key) => {
      const token = randomUUID();
      await redis.set(key, token, 'PX', 30000, 'NX'); // ! uncheckedAcquire
      try { await step(); } finally { await redis.eval(UNLOCK, 1, key, token); }
    }));`,
});

const inWorker = (afterWork: string, marker = ''): string => `${START}
  new Worker('parcels', async ({ key }) => {
    const token = randomUUID();
    if (!(await redis.set(key, token, 'PX', 30000, 'NX'))) return;
    let isLost = false;
    const timer = setInterval(async () => { if (!(await redis.eval(EXTEND, 1, key, token, 30000))) isLost = true; }, 9000); ${marker}
    try { await pack(key); ${afterWork} } finally { clearInterval(timer); await redis.eval(UNLOCK, 1, key, token); }
  });`;

expectMarked(['droppedRenewal'], {
  "a worker's handler fails its job after a loss": inWorker("if (isLost) throw new Error('lost');"),
  'or never looks at the flag': inWorker('', '// ! droppedRenewal'),
});

const freeingAll = (collect: string, marker = ''): string => `${START}
  export const take = (id, token) => redis.set('bay:lock:' + id, token, 'PX', 8000, 'NX');
  export async function freeAll(ids, token) {
    const bays = [], byId = new Map();
    for (const id of ids) {
      const freed = await redis.eval(UNLOCK, 1, 'bay:lock:' + id, token); ${marker}
      ${collect};
    }
    return { data: { bays, byId } };
  }`;

expectMarked(['uncheckedRelease'], {
  'the response has each result in a record': freeingAll('bays.push({ id, status: { freed } })'),
  'the response has each result in a map': freeingAll('byId.set(id, freed === 1)'),
  'the response has only the ids': freeingAll('bays.push({ id })', '// ! uncheckedRelease'),
});
