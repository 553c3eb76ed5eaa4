/** Reads, writes and commits in the wrong order around a correct lock. */
import { expect, test } from 'vitest';
import { expectReports, handler, openProgram } from './support.ts';

expectReports('no-release-before-commit', {
  Prisma: `
    await prisma.$transaction(async (tx) => {
      await locked(key, 8000, () => tx.wallet.update({ where: { id }, data: { amount } })); // ! releaseBeforeCommit
    });`,
  'the transaction inside the lock': `
    await locked(key, 8000, () => prisma.$transaction((tx) => tx.wallet.update({ where: { id }, data: { amount } })));`,
  'a write that bypasses the transaction': `
    await prisma.$transaction((tx) => locked(key, 8000, () => prisma.wallet.update({ where: { id }, data: { amount } })));`,
  'only reads under the lock': `
    await prisma.$transaction((tx) => locks.withLock(key, () => tx.wallet.findMany()));`,
  'a serializable transaction': `
    await prisma.$transaction((tx) => locks.withLock(key, () => tx.wallet.create({ data: { id } })), { isolationLevel: 'Serializable' });`,
  'Knex, with the acquire before the transaction': `
    const lock = await redlock.acquire([key], 8000);
    await knex.transaction(async (trx) => {
      await trx('wallets').where({ id }).update({ amount });
      await lock.release(); // ! releaseBeforeCommit
    });`,
  'a row lock that lasts until the commit': `
    await knex.transaction((trx) => locks.withLock(key, async () => {
      await trx('wallets').where({ id }).forUpdate().first();
      await trx('wallets').where({ id }).update({ amount });
    }));`,
  'Sequelize, unmanaged': `
    const transaction = await sequelize.transaction();
    await locked(key, 8000, () => Wallet.update({ amount }, { where: { id }, transaction })); // ! releaseBeforeCommit
    await transaction.commit();`,
  'a release in afterCommit': `
    await sequelize.transaction(async (transaction) => {
      const lock = await redlock.acquire([key], 8000);
      await Wallet.create({ id }, { transaction });
      transaction.afterCommit(() => lock.release());
    });`,
  'a query runner of TypeORM': `
    const runner = dataSource.createQueryRunner();
    await runner.startTransaction();
    await locks.withLock(key, () => runner.manager.save(Wallet, { id })); // ! releaseBeforeCommit
    await runner.commitTransaction();`,
  'a repository of the transaction': `
    await dataSource.transaction((manager) =>
      locks.withLock(key, () => manager.getRepository(Wallet).save({ id }))); // ! releaseBeforeCommit`,
  'a helper that receives the transaction': `
    await knex.transaction((trx) => locks.withLock(key, () => wallets.charge(id, trx))); // ! releaseBeforeCommit`,
  'a decorator': `
    export class Wallets {
      @Transactional()
      async open(id) { await locks.withLock('wallet:' + id, () => this.repository.save({ id })); } // ! releaseBeforeCommit
    }`,
  pg: `
    const client = await pool.connect(), token = randomUUID();
    await client.query('BEGIN');
    if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
    try { await client.query('UPDATE wallets SET amount = $2 WHERE id = $1', [id, amount]); }
    finally { await redis.eval(UNLOCK, 1, key, token); } // ! releaseBeforeCommit
    await client.query('COMMIT');`,
  'begun before the lock, committed under it': `
    const trx = await knex.transaction();
    await locked(key, 8000, async () => { await trx('wallets').insert({ id }); await trx.commit(); });`,
  'pg-promise': `
    await pool.tx((t) => locks.withLock(key, () => t.none('UPDATE wallets SET amount = 0'))); // ! releaseBeforeCommit`,
});

expectReports('no-stale-read', {
  'a list in Redis that is copied and extended': `
    const cart = JSON.parse((await redis.get('cart:' + id)) ?? '[]'); // ! staleRead
    await locked(key, 8000, () => redis.set('cart:' + id, JSON.stringify([...cart, amount])));`,
  'read, lock, write': `
    const wallet = await prisma.wallet.findUnique({ where: { id } }); // ! staleRead
    await locked(key, 8000, () => prisma.wallet.update({ where: { id }, data: { balance: wallet.balance - amount } }));`,
  'read again': `
    if ((await wallets.findById(id)).balance < amount) return;
    await locked(key, 8000, async () => {
      const { balance } = await wallets.findById(id);
      await wallets.update(id, { balance: balance - amount });
    });`,
  'a status test': `
    const wallet = await wallets.findById(id); // ! staleRead
    if (wallet.status !== 'open') return;
    await locks.withLock(key, () => wallets.update(wallet.id, { status: 'closed' }));`,
  'a limit test before a decrement': `
    const wallet = await prisma.wallet.findFirst({ where: { id } }); // ! staleRead
    if (wallet.balance < amount) return;
    await locks.withLock(key, () => prisma.wallet.update({ where: { id }, data: { balance: { decrement: amount } } }));`,
  'an entity that is saved': `
    const wallet = await Wallet.findByPk(id); // ! staleRead
    await locks.withLock(key, async () => { wallet.balance -= amount; await wallet.save(); });`,
  'an entity that is reloaded': `
    const wallet = await Wallet.findByPk(id);
    await locks.withLock(key, async () => { await wallet.reload(); wallet.balance -= amount; await wallet.save(); });`,
  SQL: `
    const { rows: [row] } = await pool.query('SELECT balance FROM wallets WHERE id = $1', [id]); // ! staleRead
    await locks.withLock(key, () => pool.query('UPDATE wallets SET balance = $2 WHERE id = $1', [id, row.balance - amount]));`,
  Knex: `
    const row = await knex('wallets').where({ id }).first(); // ! staleRead
    await locks.withLock(key, () => knex('wallets').where({ id }).update({ balance: row.balance + 1 }));`,
  'a getter and a setter': `
    const balance = await wallets.getBalance(id); // ! staleRead
    await locks.withLock(key, () => wallets.setBalance(id, balance - amount));`,
  'a test for absence before an insert': `
    if (await wallets.findOne({ id })) return; // ! staleRead
    await locks.withLock(key, () => wallets.create({ id }));`,
  'a value in Redis': `
    const balance = Number(await redis.get('balance:' + id)); // ! staleRead
    await locks.withLock(key, () => redis.set('balance:' + id, balance - amount));`,
  'a counter in Redis': `
    if (Number(await redis.get('left:' + id)) < 1) return; // ! staleRead
    await locks.withLock(key, async () => { await redis.decr('left:' + id); });`,
  'a counter whose new value is tested': `
    if (Number(await redis.get('left:' + id)) < 1) return;
    await locks.withLock(key, async () => { if ((await redis.decr('left:' + id)) >= 0) await mail.send(id); });`,
  'a flag that the write is named after': `
    if ((await wallets.find(id)).frozen) return; // ! staleRead
    await locks.withLock(key, () => wallets.markFrozen(id));`,
  'a copy of the record': `
    const wallet = await getWallet(id); // ! staleRead
    await locks.withLock(key, () => saveWallet({ ...wallet, balance: wallet.balance + 1 }));`,
  Drizzle: `
    const [row] = await db.select().from(wallets).where(eq(wallets.id, id)); // ! staleRead
    await locks.withLock(key, () => db.update(wallets).set({ balance: row.balance + 1 }).where(eq(wallets.id, id)));`,
  'a cache fill': `
    if (await redis.get('page:' + id)) return;
    await locks.withLock(key, async () => redis.set('page:' + id, await mail.render(id)));`,
  'a read that only finds the record and its owner': `
    const wallet = await wallets.findById(id);
    if (!wallet || wallet.owner !== amount.owner) return;
    await locks.withLock(key, () => wallets.update(wallet.id, { balance: 0 }));`,
  'another table': `
    const plan = await prisma.plan.findUnique({ where: { id } });
    await locks.withLock(key, () => prisma.wallet.update({ where: { id }, data: { balance: plan.balance } }));`,
  'another record': `
    const template = await wallets.findById(amount.templateId);
    await locks.withLock(key, () => wallets.update(id, { balance: template.balance }));`,
  'a compare-and-set': `
    const { balance, version } = await prisma.wallet.findUnique({ where: { id } });
    await locks.withLock(key, () => prisma.wallet.updateMany({ where: { id, version }, data: { balance: balance - 1 } }));`,
  'a read under an outer lock': `
    await locks.withLock(key, async () => {
      const { balance } = await wallets.findById(id);
      await locks.withLock('ledger:lock', () => wallets.update(id, { balance: balance - 1 }));
    });`,
  'a repository whose getter is named like a Redis command': `
    const wallet = await wallets.get(id); // ! staleRead
    await locks.withLock(key, () => wallets.update(id, { balance: wallet.balance + 1 }));`,
  'read again by that getter': `
    if ((await wallets.findById(id)).status !== 'open') return;
    await locks.withLock(key, async () => {
      if ((await wallets.get(id)).status === 'open') await wallets.update(id, { status: 'closed' });
    });`,
  'a second write, after a read of another record': `
    const wallet = await wallets.findById(id); // ! staleRead
    await locks.withLock(key, async () => {
      const other = await wallets.findById(amount.source);
      await wallets.update(id, { isMerged: true });
      await wallets.update(id, { balance: wallet.balance + other.balance });
    });`,
  'a getter without a verb': `
    const balance = await wallets.balanceOf(id); // ! staleRead
    await locks.withLock(key, () => wallets.setBalance(id, balance - amount));`,
  'the next number of a sequence': `
    const last = await prisma.invoice.findFirst({ where: { shop: id } }); // ! staleRead
    await locks.withLock(key, () => prisma.invoice.create({ data: { shop: id, number: last.number + 1 } }));`,
  'a list in an entity': `
    const wallet = await Wallet.findById(id); // ! staleRead
    await locks.withLock(key, async () => { wallet.cards.push(amount); await wallet.save(); });`,
  'a column that is named by a string': `
    const wallet = await Wallet.findByPk(id); // ! staleRead
    if (wallet.points < amount) return;
    await locks.withLock(key, () => wallet.decrement('points', { by: amount }));`,
  'a getter of the request': `
    const owner = amount.options.getUser('owner');
    await locks.withLock(key, async () => { const wallet = await Wallet.get(owner); wallet.add(1); await wallet.save(); });`,
});

expectReports('no-ignored-lease-loss', {
  'a write in a callback': `
    await locked(key, 8000, async () => {
      prisma.wallet.update({ where: { id }, data: { amount } }).then(console.log); // ! unawaitedWork
    });`,
  'an async forEach': `
    await locked(key, 8000, async () => {
      amount.parts.forEach(async (part) => { await wallets.charge(id, part); }); // ! unawaitedWork
    });`,
  'an awaited forEach': `
    await locks.withLock(key, async () => {
      await amount.parts.forEach(async (part) => { await wallets.charge(id, part); }); // ! unawaitedWork
    });`,
  'an async function': `
    const charge = async () => { await wallets.charge(id); };
    await locks.withLock(key, () => { charge(); }); // ! unawaitedWork`,
  'a wrapper that drops the promise of its callback': `
    export async function withLock(key, work) {
      const lock = await redlock.acquire([key], 8000);
      try { work(); } finally { await lock.release(); } // ! unawaitedWork
    }`,
  'a wrapper that returns it': `
    export async function withLock(key, work) {
      const lock = await redlock.acquire([key], 8000);
      try { return work(); } finally { await lock.release(); } // ! earlyRelease
    }`,
  'awaited after the release': `
    const charge = async () => { await wallets.charge(id); };
    const lock = await redlock.acquire([key], 8000);
    const pending = charge(); // ! unawaitedWork
    await lock.release();
    await pending;`,
  'a synchronous callback': `
    export async function withLock(key, work: () => number) {
      const lock = await redlock.acquire([key], 8000);
      try { return work(); } finally { await lock.release(); }
    }`,
  'awaited together': `
    await locked(key, 8000, () => Promise.all(amount.parts.map(async (part) => { await wallets.update(id, part); })));`,
  'a transaction with the release chained to it': `
    const lock = await redlock.acquire([key], 8000);
    return db.transaction(async (tx) => { await tx.wallet.update(id, amount); }).finally(() => lock.release());`,
  'a batch transaction': `
    await locks.withLock(key, () => prisma.$transaction([prisma.wallet.delete({ where: { id } })]));`,
  'the only work': `
    await locked(key, 8000, async () => { wallets.charge(id).catch(console.error); }); // ! unawaitedWork`,
  'a side task': `
    const notify = async () => { await mail.send(id); };
    await locked(key, 8000, async () => { await wallets.update(id, amount); notify(); void notify(); });`,
  'a promise chain': `
    return redlock.acquire([key], 8000).then((lock) => wallets.update(id).then(mail.send).finally(() => lock.release()));`,
  'methods with declared results': `
    interface Ledger { post(): Promise<void>; describe(): string }
    export const post = (ledger: Ledger) => locks.withLock('ledger:a', () => { ledger.post(); }); // ! unawaitedWork
    export const describe = (ledger: Ledger) => locks.withLock('ledger:b', () => { ledger.describe(); });`,
  'a dropped Promise.all': `
    await locked(key, 8000, async () => { Promise.all(amount.parts.map((part) => mail.send(part))); }); // ! unawaitedWork`,
  'the save of an entity, but not its own methods': `
    await locks.withLock(key, async () => {
      const wallet = await Wallet.findByPk(id);
      wallet.updateBalance(amount);
      wallet.save(); // ! unawaitedWork
    });`,
  'a commit': `
    const trx = await knex.transaction();
    await locks.withLock(key, async () => { await trx('wallets').insert({ id }); trx.commit(); }); // ! unawaitedWork`,
  'work in a timer': `
    await locks.withLock(key, () => { setTimeout(async () => { await wallets.charge(id); }, 100); }); // ! unawaitedWork`,
  'a subscription': `
    const subscribe = async () => { await wallets.update(id, await mail.next()); };
    await locks.withLock(key, async () => { await wallets.open(id); subscribe(); });`,
});

test('recommended reports returned work, and leaves detached work to strict', async () => {
  const code = handler(`await using lease = await locks.acquire(key);
    Wallet.update({ amount }, { where: { id } });
    return Wallet.destroy({ where: { id } });`);
  expect(await openProgram(code, {}).findings('main.ts')).toEqual(['12 earlyRelease']);
  expect(await openProgram(code).findings('main.ts')).toEqual(['11 unawaitedWork', '12 earlyRelease']);
});

expectReports('no-ignored-lease-loss', {
  'a promise chain that is returned past the release': `
    const lock = await redlock.acquire([key], 8000);
    try {
      return mail.run(id).then(() => amount); // ! earlyRelease
    } finally {
      await lock.release();
    }`,
});
