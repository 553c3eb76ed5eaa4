/** The projects whose work `work:gate` counts. Each has a shape that has made real projects slow. Changing one changes its counts. */
type Files = Readonly<Record<string, string>>;

const CLIENT = "import { Redis } from 'ioredis';\nexport const redis = new Redis();\n";
const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const RENEW =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0";
const CARGOES = ['coal', 'grain', 'salt', 'timber', 'wool'];

const fileForEach = (write: (cargo: string) => string): Files =>
  Object.fromEntries(CARGOES.map((cargo) => [`${cargo}.js`, write(cargo)]));

/** One lock of each lifetime, so that every invariant of the monitor runs. */
const rightLocks: Files = {
  'redis.js': CLIENT,
  'section.js': `import { redis } from './redis.js';
export async function unload(ship, crane) {
  const [key, token] = ['crane:lock:' + crane.id, crypto.randomUUID()];
  while (!(await redis.set(key, token, 'PX', 30000, 'NX'))) await new Promise((wake) => setTimeout(wake, 50));
  try {
    if (ship.isEmpty) return 0;
    for (const crate of ship.crates) if (!crate.isDamaged) await crane.lift(crate);
    return await crane.report();
  } finally {
    if (!(await redis.eval("${RELEASE}", 1, key, token))) throw new Error('The lock was lost');
  }
}`,
  'hold.js': `import { redis } from './redis.js';
export async function reserve(berth, shipId) {
  if (!(await redis.set('berth:hold:' + berth, shipId, 'EX', 600, 'NX'))) throw new Error('The berth is taken');
  await saveReservation(berth, shipId);
}
export async function cancel(berth, shipId) {
  if (await redis.eval("${RELEASE}", 1, 'berth:hold:' + berth, shipId)) await dropReservation(berth);
}`,
  'leader.js': `import { redis } from './redis.js';
const id = crypto.randomUUID();
let isLeader = false;
export async function tick() {
  isLeader = isLeader
    ? (await redis.eval("${RENEW}", 1, 'harbour:leader', id, 9000)) === 1
    : (await redis.set('harbour:leader', id, 'PX', 9000, 'NX')) === 'OK';
  if (isLeader) await assignPilots();
}
setInterval(tick, 3000);`,
};

/** Every caller can move to a token. */
const sharedHelper: Files = {
  'locks.js': `${CLIENT}
export const lock = async (key) => (await redis.set(key, '1', 'EX', 30, 'NX')) === 'OK';
export async function unlock(key) {
  await redis.del(key);
}`,
  ...fileForEach(
    (cargo) => `import { lock, unlock } from './locks.js';
export async function weigh(id, scales) {
  if (!(await lock('${cargo}:lock:' + id))) return null;
  try {
    return await scales.weigh(id);
  } finally {
    await unlock('${cargo}:lock:' + id);
  }
}`,
  ),
};

/** The helper retries and sets its TTL late, and its callers lock in a loop, with branches around the lock. */
const retryingHelper: Files = {
  'locks.js': `${CLIENT}
export async function lock(key) {
  for (let attempt = 0; attempt < 3; attempt++) {
    if (await redis.setnx(key, 'busy')) {
      await redis.expire(key, 5);
      return true;
    }
    await new Promise((wake) => setTimeout(wake, 500));
  }
  return false;
}
export const unlock = (key) => redis.del(key);`,
  ...fileForEach(
    (cargo) => `import { lock, unlock } from './locks.js';
export async function scan(crates, store) {
  for (const id of crates) {
    const crate = await store.find(id);
    if (!crate) continue;
    const isHeld = await lock('${cargo}:lock:' + id);
    if (isHeld && crate.isSealed) {
      if (crate.isForeign) await store.declare(crate);
      await store.save(crate);
      await unlock('${cargo}:lock:' + id);
    } else await store.reject(crate);
  }
}`,
  ),
};

/** Each state releases the lock and starts the request again, so one acquire has many call stacks. */
const recursiveRequest: Files = {
  'locks.js': sharedHelper['locks.js'] ?? '',
  'voyage.js': `import { lock, unlock } from './locks.js';
export async function advance(id) {
  if (!(await lock('voyage:lock:' + id))) return;
  const voyage = await findVoyage(id);
${CARGOES.slice(0, 3)
  .map((cargo) => `  if (voyage.state === '${cargo}') await load_${cargo}(voyage, id);`)
  .join('\n')}
  await unlock('voyage:lock:' + id);
}
${CARGOES.slice(0, 3)
  .map(
    (cargo) => `async function load_${cargo}(voyage, id) {
  await voyage.load('${cargo}');
  await unlock('voyage:lock:' + id);
  advance(id);
}`,
  )
  .join('\n')}`,
};

/** Each file sends its own commands, and one fix has to move them all. */
const sharedKey: Files = fileForEach(
  (cargo) => `${CLIENT}
export async function load(id, crane) {
  if (!(await redis.set('ship:lock:' + id, '1', 'EX', 30, 'NX'))) return null;
  try {
    return await crane.load('${cargo}');
  } finally {
    await redis.del('ship:lock:' + id);
  }
}`,
);

export const FIXTURES: Readonly<Record<string, Files>> = {
  'right locks': rightLocks,
  'shared helper': sharedHelper,
  'retrying helper': retryingHelper,
  'recursive request': recursiveRequest,
  'one key in many files': sharedKey,
};
