/** A query stops once its answer is certain. Each search for callers parses their files, so those are counted. */
import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { check, project } from '../../support/hosts/command-line.ts';
import type { Files } from '../../support/project.ts';
import { recordWork } from '../../support/work.ts';

async function listParsed(files: Files): Promise<string[]> {
  const cwd = project([], { 'lockproof.config.json': '{ "fixes": "none" }', ...files });
  const work = await recordWork(() => check(cwd, '--no-cache', '--threads', '1'));
  return work.filter(({ parses }) => parses > 0).map(({ path }) => basename(path));
}

const withStore = (key: string): Files => ({
  'store.js': `import Redis from 'ioredis';
const redis = new Redis();
export const add = async (key, value) => (await redis.set('mill:' + key, value, 'EX', 30, 'NX')) === 'OK';
export const drop = (key) => redis.del('mill:' + key);`,
  'grind.js': `import { add } from './store.js';
export async function grind(id, work) {
  if (await add(${key}, crypto.randomUUID())) await work();
}`,
  'flour.js': `import { drop } from './store.js';
export const forgetFlour = (name) => drop(name);`,
  'bakery.js': `import { forgetFlour } from './flour.js';
export const close = (id) => forgetFlour('flour:' + id);`,
});

test('the callers of a delete are asked for their keys only if those of the acquire are known', async () => {
  expect(await listParsed(withStore("'stone:' + id"))).toContain('bakery.js');
  expect(await listParsed(withStore('id'))).not.toContain('bakery.js');
});

const withDelete = (statement: string): Files => ({
  'shelf.ts': `export class Shelf {
  items = new Map();
  constructor(private logger) {}
  async del(key) {
    this.logger.debug('dropping an item');
    ${statement};
  }
}`,
  'job.ts': `import Redis from 'ioredis';
import type { Shelf } from './shelf';
const redis = new Redis();
export async function job(id, shelf: Shelf) {
  if (!(await redis.set('job:lock:' + id, '1', 'EX', 9, 'NX'))) return;
  await shelf.del('job:lock:' + id);
}`,
  'start.ts': `import { Shelf } from './shelf';
export const shelf = new Shelf(console);`,
});

test('the logger of a store is traced only if the rest of its method stays in memory', async () => {
  expect(await listParsed(withDelete('this.items.delete(key)'))).toContain('start.ts');
  expect(await listParsed(withDelete('await fetch(key)'))).not.toContain('start.ts');
});
