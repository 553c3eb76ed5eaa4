/** Code other than the holder's release that changes a lock: shutdown hooks, shared heartbeats and the removal of a stale lock. */
import { expect, test } from 'vitest';
import { expectMarked, judged, START } from './analyzed.ts';

/** A correct lock that notes its key while it is held. */
const holder = (note: string, forget: string): string => `
  export async function run(desk) {
    const key = 'lock:' + desk, token = randomUUID();
    if (!(await redis.set(key, token, 'EX', 9, 'NX'))) return;
    ${note};
    try { await print(); } finally { ${forget}; await redis.eval(UNLOCK, 1, key, token); }
  }`;

const IN_SET = `${START} const held = new Set(); ${holder('held.add(key)', 'held.delete(key)')}`;
const IN_OBJECT = `${START} const held = {}; ${holder('held[key] = true', 'delete held[key]')}`;
const BY_TOKEN = `${START} const held = new Map(); ${holder('held.set(token, key)', 'held.delete(token)')}`;

expectMarked(['blindDelete', 'blindRenew', 'compareInClient'], {
  'a signal handler loops over the held keys': `${IN_SET}
    process.once('SIGTERM', async () => { for (const key of held) await redis.del(key); }); // ! blindDelete`,
  'a function maps the held keys to deletes': `${IN_SET}
    export const releaseAll = () => Promise.all([...held].map((key) => redis.del(key))); // ! blindDelete`,
  'a shared timer renews the held keys': `${IN_SET}
    setInterval(() => { for (const key of held) redis.expire(key, 9); }, 3000); // ! blindRenew`,
  'a pipeline deletes the names of an object': `${IN_OBJECT}
    export async function close() {
      const batch = redis.pipeline();
      Object.keys(held).forEach((key) => batch.del(key)); // ! blindDelete
      await batch.exec();
    }`,
  'a loop deletes the names of an object': `${IN_OBJECT}
    export async function close() { for (const key in held) await redis.del(key); } // ! blindDelete`,
  'a hook builds each key from an id': `${START} const desks = new Set();
    ${holder('desks.add(desk)', 'desks.delete(desk)')}
    process.on('SIGINT', async () => { for (const id of desks) await redis.del('lock:' + id); }); // ! blindDelete`,
  'a hook deletes the key in a variable': `${START} let current = null;
    ${holder('current = key', 'current = null')}
    process.on('SIGINT', async () => { if (current) await redis.del(current); }); // ! blindDelete`,
  'a hook checks each owner in the client': `${BY_TOKEN}
    export async function close() {
      for (const [token, key] of held)
        if ((await redis.get(key)) === token) await redis.del(key); // ! compareInClient
    }`,
  'a hook releases each lock with its token': `${BY_TOKEN}
    process.on('SIGINT', async () => { for (const [token, key] of held) await redis.eval(UNLOCK, 1, key, token); });`,
  'a hook deletes other keys that a request notes': `${START} const drafts = new Set();
    ${holder("drafts.add('draft:' + desk)", 'drafts.clear()')}
    process.on('SIGINT', async () => { for (const key of drafts) await redis.del(key); });`,
  'a forced release of all held keys': `${IN_SET}
    export async function forceUnlockAll() { for (const key of held) await redis.del(key); }`,
});

const afterClearing = (clear: string): string => `${START}
  export async function run(desk) {
    const key = 'lock:' + desk, token = Date.now() + ':' + randomUUID();
    ${clear}
    if (!(await redis.set(key, token, 'EX', 900, 'NX'))) return;
    try { await print(); } finally { await redis.eval(UNLOCK, 1, key, token); }
  }`;

const IF_STALE = 'const seen = await redis.get(key); if (seen && Date.now() - parseInt(seen) > 60_000)';

expectMarked(['blindDelete', 'compareInClient'], {
  'a stale lock is deleted ahead of the acquire': afterClearing(
    `${IF_STALE} await redis.del(key); // ! compareInClient`,
  ),
});

test.each([
  ['only if it still holds the value read', `${IF_STALE} await redis.eval(UNLOCK, 1, key, seen);`],
  ['when the caller asks for it', 'if (desk.urgent) await redis.del(key);'],
  ['only if it has no TTL', 'if ((await redis.ttl(key)) === -1) await redis.del(key);'],
])('a lock that is removed %s rests on an assumption', (_, clear) => {
  const { findings, bases } = judged(afterClearing(clear));
  expect(findings.filter(({ defect }) => /Delete|InClient/.test(defect))).toEqual([]);
  expect(bases.map(({ name }) => name)).toContain('forcedChange');
});

test('a removal whatever the TTL is not taken for a repair', () => {
  const { bases } = judged(afterClearing('log(await redis.ttl(key)); await redis.del(key);'));
  expect(bases.map(({ name }) => name)).not.toContain('forcedChange');
});
