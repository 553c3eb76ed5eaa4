/** A lock that stays behind makes everybody else wait for its TTL. */
import { expectMarked, START } from './analyzed.ts';

expectMarked(['leavesLocked', 'throwsLocked'], {
  'when the payment is refused, the next try for the order waits 30 seconds': `${START}
    export async function pay(orderId, charge) {
      const token = randomUUID();
      if (!(await redis.set('order:' + orderId, token, 'PX', 30000, 'NX'))) return 'busy'; // ! throwsLocked
      await charge(orderId);
      return redis.eval(UNLOCK, 1, 'order:' + orderId, token);
    }`,
  'a leader keeps its lease when one of its jobs fails': `${START}
    const ME = randomUUID();
    export async function resume() {
      if (!(await redis.set('leader', ME, 'PX', 30000, 'NX'))) return;
      setInterval(() => redis.eval(EXTEND, 1, 'leader', ME, 30000), 10000);
      await replay();
      await redis.eval(UNLOCK, 1, 'leader', ME);
    }`,
  'a helper takes the lock: the place to mend is where it is asked': `${START}
    const take = async (key, token) => (await redis.set(key, token, 'PX', 30000, 'NX')) === 'OK';
    export async function pay(orderId, charge) {
      const token = randomUUID();
      if (!(await take(orderId, token))) return 'busy'; // ! throwsLocked
      await charge(orderId);
      return redis.eval(UNLOCK, 1, orderId, token);
    }`,
  'an error that is caught and logged leaves the lock behind as well': `${START}
    export async function pay(orderId, charge) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return; // ! throwsLocked
      try {
        await charge(orderId);
        await redis.eval(UNLOCK, 1, orderId, token);
      } catch (error) {
        console.error(error);
      }
    }`,
  'what stands before the try is not covered by its finally': `${START}
    export async function pay(orderId, load, charge) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return; // ! throwsLocked
      const order = await load(orderId);
      try {
        await charge(order);
      } finally {
        await redis.eval(UNLOCK, 1, orderId, token);
      }
    }`,
  'released whatever happens': `${START}
    export async function pay(orderId, charge) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return;
      try {
        await charge(orderId);
      } finally {
        await redis.eval(UNLOCK, 1, orderId, token);
      }
    }`,
  'what the release itself needs is no work': `${START}
    const connection = () => pool.get();
    const release = async (key, token) => {
      const client = connection();
      await client.eval(UNLOCK, 1, key, token);
    };
    export async function pay(orderId, charge) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return;
      try { await charge(orderId); } finally { await release(orderId, token); }
    }`,
  'an error of the work that goes no further': `${START}
    export async function pay(orderId, charge) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return;
      await charge(orderId).catch(console.error);
      await redis.eval(UNLOCK, 1, orderId, token);
    }`,
  'an order that was paid before stays locked': `${START}
    export async function pay(orderId, order, charge) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return;
      if (order.paid) return; // ! leavesLocked
      await charge(orderId);
      await redis.eval(UNLOCK, 1, orderId, token);
    }`,
  'also where much is asked before': `${START}
    export async function pay(orderId, order, charge) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return;
      for (const part of ['net', 'tax', 'tip', 'post', 'gift', 'card', 'bag', 'ice', 'box', 'pin', 'toy', 'pen'])
        if (order[part]) console.log(part);
      if (order.paid) return; // ! leavesLocked
      await charge(orderId);
      await redis.eval(UNLOCK, 1, orderId, token);
    }`,
  'so does one whose check throws': `${START}
    export async function pay(orderId, order, charge) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return;
      if (!order.open) throw new Error('closed'); // ! leavesLocked
      try { await charge(orderId); } finally { await redis.eval(UNLOCK, 1, orderId, token); }
    }`,
  'the caller gets the token, and releases when the order is through': `${START}
    export async function begin(orderId, order) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return null;
      if (order.open) return token;
      await redis.eval(UNLOCK, 1, orderId, token);
      return null;
    }`,
  'the caller gets a function that releases': `${START}
    export async function begin(orderId, order) {
      const token = randomUUID();
      if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return null;
      const release = () => redis.eval(UNLOCK, 1, orderId, token);
      if (order.open) return release;
      await release();
      return null;
    }`,
  'the object keeps the token for its own release': `${START}
    export class Session {
      async begin(orderId, order) {
        const token = randomUUID();
        if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return;
        if (order.open) {
          this.token = token;
          return;
        }
        await redis.eval(UNLOCK, 1, orderId, token);
      }
    }`,
});

const withNeighbour = (code: string): string => `${START}
  const tryLock = (id, token) => redis.set('till:' + id, token, 'PX', 30000, 'NX');
  const unlock = (id, token) => redis.eval(UNLOCK, 1, 'till:' + id, token);
  export async function count(id) {
    const token = randomUUID();
    if (!(await tryLock(id, token))) return;
    try { await countCash(id); } finally { await unlock(id, token); }
  }
  ${code}`;

expectMarked(['neverReleased'], {
  'a function waits for the lock and never releases it': withNeighbour(`
    export async function sell(id) {
      while (!(await tryLock(id, randomUUID()))) await new Promise((done) => setTimeout(done, 50)); // ! neverReleased
      await ringUp(id);
    }`),
  'a throttle sleeps until the key expires': withNeighbour(`
    export async function sell(id) {
      while (!(await tryLock(id, randomUUID()))) await sleep(await redis.pttl('till:' + id));
      await ringUp(id);
    }`),
  'one attempt may start a cooldown': withNeighbour(`
    export async function sell(id) {
      if (await tryLock(id, randomUUID())) await ringUp(id);
    }`),
  'a job gets the token': withNeighbour(`
    export async function sell(id) {
      const token = randomUUID();
      while (!(await tryLock(id, token))) await new Promise((done) => setTimeout(done, 50));
      await queue.add('sale', { id, token });
    }`),
  'another function ends what this one starts': withNeighbour(`
    export async function open(id, cashier) {
      while (!(await tryLock(id, cashier))) await new Promise((done) => setTimeout(done, 50));
      await unlatch(id);
    }
    export const close = (id) => redis.del('till:' + id);`),
});

expectMarked(['leavesLocked'], {
  'a token that is a number as text is never empty': `${START}
    async function take(key) {
      const token = \`\${Date.now() + offset}\`;
      return (await redis.set(key, token, 'PX', 30000, 'NX')) ? token : null;
    }
    export async function pay(key) {
      const token = await take(key);
      if (!token) return;
      if (await isPaid(key)) return; // ! leavesLocked
      try { await charge(key); } finally { await redis.eval(UNLOCK, 1, key, token); }
    }`,
});
