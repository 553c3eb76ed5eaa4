/** The analysis ends on any input, and says where it gave up. */
import { describe, expect, test } from 'vitest';
import type { Host } from '../../../eslint-plugin/engine/index.ts';
import { analyzeFiles, textOf } from '../project.ts';

const lock = (work: string, name = 'ship'): string => `export async function ${name}(id) {
  if (!(await redis.set('${name}:' + id, '1', 'EX', 9, 'NX'))) return;
  try { ${work}; await pack(id); } finally { await redis.del('${name}:' + id); }
}\n`;

const blindDeletes = (main: string): number =>
  analyzeFiles({ main }).findings.filter(({ defect }) => defect === 'blindDelete').length;

const gapsIn = (main: string, host: Partial<Host> = {}): string[] =>
  analyzeFiles({ main }, host).gaps.map(
    ({ kind, site }) => `${kind} ${textOf(main, site).split('(')[0] ?? ''}`,
  );

const SUBJECT = `'${'a'.repeat(60)}!'`;
const repeated = (start: string, step: string): string =>
  `let x = ${start}; for (let i = 0; i < 60; i++) ${step}; use(x)`;

describe('costly operations become unknown values', () => {
  test.each([
    `/^(a+ ?)*$/.test(${SUBJECT})`,
    `${SUBJECT}.replace(/^(a|a)+$/, '')`,
    `${SUBJECT}.split(/${'a*'.repeat(20)}b/)`,
    `${SUBJECT}.match('^(a*)*$')`,
    `/${'a?'.repeat(50)}${'a'.repeat(60)}b/.exec(${SUBJECT})`,
    `/(?i:a)/.test('A')`,
    `await redis.eval("return string.find(${SUBJECT}, '${'a*'.repeat(20)}b')", 0)`,
    repeated('[0]', 'x = [...x, ...x]'),
    repeated('[0]', 'x = x.concat(x)'),
    repeated('[0]', 'x.push(...x)'),
    repeated('[0]', 'x.splice(0, 0, ...x)'),
    `${repeated('[0]', 'x = [x, x, x, x, x, x, x, x]')}; use(x.flat(Infinity), String(x), JSON.stringify(x))`,
    `${repeated('id', 'x = x * x')}; use(x === id)`,
    repeated('3n', 'x = x * x'),
    'use(7n ** 300000000n)',
    'use([].slice.call({ length: 0 }), [].with(3, 0))',
  ])('%s', (work) => {
    expect(blindDeletes(lock(work))).toBe(1);
  });
});

describe('each lock has its own budget', () => {
  const names = Array.from({ length: 60 }, (_, index) => `ship${index}`);

  test('within one function', () => {
    const work = 'if (await find(id)) await save({ id, n: [1, 2, 3].map((n) => n * 2) });'.repeat(5);
    expect(blindDeletes(names.map((name) => lock(work, name)).join(''))).toBe(60);
  });

  test('across two functions', () => {
    const pair = (name: string): string => `
      export const lock_${name} = (id) => redis.set('lock:${name}:' + id, '1', 'EX', 9, 'NX');
      export const unlock_${name} = (id) => redis.del('lock:${name}:' + id);`;
    expect(blindDeletes(names.map(pair).join(''))).toBe(60);
  });
});

describe('gaps', () => {
  test('a finished lock has none', () => {
    expect(gapsIn(lock(''))).toEqual([]);
  });

  test('work that exceeds the step limit before the release', () => {
    const main = `export async function ship() {
      if (!(await redis.set('ship', '1', 'EX', 9, 'NX'))) return;
      ${'pack(1, 2, 3, 4, 5, 6, 7);'.repeat(500)}
      await redis.del('ship');
    }`;
    expect(gapsIn(main)).toEqual(['budgetExhausted redis.set']);
  });

  test('an acquire that no path reaches', () => {
    const main = `export function plan(jobs) { jobs.nightly = [[() => redis.setnx('ship', 1)]]; }`;
    expect(gapsIn(main)).toEqual(['unreachedAcquire redis.setnx']);
  });

  test('a lock helper from a missing file, but not one from a package', () => {
    const main = `import { acquireLock } from './gone';
      export async function ship(id) { if (await acquireLock('ship:' + id)) await pack(id); }`;
    expect(gapsIn(main, { isUnresolved: () => true })).toEqual(['unresolvedImport acquireLock']);
    expect(gapsIn(main, { isUnresolved: () => false })).toEqual([]);
  });

  test('a missing file that the lock does not need', () => {
    expect(gapsIn(`import { pack } from './gone';${lock('')}`, { isUnresolved: () => true })).toEqual([]);
  });
});

test('the host can cancel between runs', () => {
  let runs = 0;
  const checkCancelled = (): void => {
    if (++runs === 2) throw new Error('cancelled');
  };
  expect(() => analyzeFiles({ main: lock('') }, { checkCancelled })).toThrow('cancelled');
  expect(runs).toBe(2);
});
