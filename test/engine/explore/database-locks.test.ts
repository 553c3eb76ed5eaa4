/** A helper that locks in the database is not explored, whatever its name. */
import { parse } from 'eslint-plugin-lockproof/project';
import { analyze } from 'lockproof-engine';
import { expect, test } from 'vitest';

const analyzeText = (text: string): ReturnType<typeof analyze> => analyze(parse('a.js', text));

test('a file whose only lock is an advisory one is not run', () => {
  const { traces } = analyzeText(`
    const acquireLock = (key) => db.query('SELECT pg_try_advisory_lock($1)', [key]);
    export async function ship(id) {
      if (await acquireLock('order:lock')) await pack(id);
    }`);
  expect(traces).toEqual([]);
});

test('a helper that also locks in Redis is checked', () => {
  const { findings } = analyzeText(`
    import { Redis } from 'ioredis';
    const redis = new Redis();
    const takeKey = (key) => redis.set(key, '1', 'EX', 30, 'NX');
    async function acquireLock(key) {
      await db.query('SELECT pg_advisory_xact_lock($1)', [key]);
      return takeKey(key);
    }
    export async function ship(id) {
      if (!(await acquireLock('order:lock'))) return;
      try { await pack(id); } finally { await redis.del('order:lock'); }
    }`);
  expect(findings.map(({ defect }) => defect)).toContain('blindDelete');
});
