/** Code that only logs the lock's value accepts a token. Code that also tests the value does not, however much it logs. */
import { expect, test } from 'vitest';
import { fixProject } from './fix-project.ts';

const bill = `
import { Redis } from 'ioredis';
export const redis = new Redis(process.env.REDIS_URL);

export async function bill(id, charge) {
  const key = \`bill:lock:\${id}\`;
  if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return 'busy';
  try {
    return await charge();
  } finally {
    await redis.del(key);
  }
}`;

const checks = `
export function log(message, details) {
  if (typeof details === 'object' || details instanceof Error) console.log(message, JSON.stringify(details));
  else if (details !== undefined) console.log(message, details);
}
export function check(value) {
  console.log(value);
  if (value !== '1') throw new Error('not held');
}
export function warn(value) {
  if (!(Number(value) > 0)) console.warn('not held');
}
export function checkLength(value) {
  if (value.length !== 1) console.warn('not held');
}
export function checkListed(value) {
  if (!['1', 'true'].includes(value)) console.warn('not held');
}
export function checkField(state) {
  switch (state.lock) {
    case '1':
      console.log('held');
  }
}
export function checkLater(value) {
  check(value);
}`;

async function countSafeFixes(body: string) {
  const { found, applied } = await fixProject({
    'bill.js': bill,
    'checks.js': checks,
    'guard.js': `
      import { redis } from './bill.js';
      import { check, checkField, checkLater, checkLength, checkListed, log, warn } from './checks.js';
      export async function guard(id) {
        const key = \`bill:lock:\${id}\`;
        ${body}
      }`,
  });
  expect(found).not.toEqual([]);
  return applied.length;
}

test.each([
  'check(await redis.get(key));',
  'check(String(await redis.get(key)));',
  'check(`${await redis.get(key)}`);',
  'warn(await redis.get(key));',
  'checkLength(await redis.get(key));',
  'checkListed(await redis.get(key));',
  'const value = await redis.get(key); checkLater(value);',
  'checkField({ lock: await redis.get(key) });',
  'const state = { lock: await redis.get(key) }; checkField(state);',
  "let value; while ((value = await redis.get(key)) === '1') await pause();",
  "const demand = ([first]) => { if (!Object.is(first, '1')) throw new Error('not held'); console.log('held'); }; demand([await redis.get(key)]);",
  "const note = (value) => { if (`v${value}` !== 'v1') console.warn('not held'); }; note(await redis.get(key));",
  'let value; return Number((value = await redis.get(key)));',
])('applies no fix beside: %s', async (body) => {
  expect(await countSafeFixes(body)).toBe(0);
});

test.each([
  "log('lock', await redis.get(key));",
  "log('lock', { key, lock: await redis.get(key) });",
  "const note = (details) => { if (typeof details === 'string') note({ details }); else console.log(details); }; note(await redis.get(key));",
  'log(`the lock is ${await redis.get(key)}`);',
  "checkField({ lock: '1', holder: await redis.get(key) });",
  'let value; while ((value = await redis.get(key)) !== null) console.log(value);',
])('applies the fix beside: %s', async (body) => {
  expect(await countSafeFixes(body)).toBe(1);
});
