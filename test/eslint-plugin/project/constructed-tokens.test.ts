/** What a lock's key and token are made of, where they come from an object. */
import { describe, expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { reportsEach, START } from './judge.ts';
import { setUp } from '../../support/hosts/api.ts';
import { blindLock, CLIENT } from './samples.ts';

describe.each([
  ['a method', "keyOf() { return 'dock:lock:' + this.name; }", 'this.keyOf()'],
  ['a getter', "get key() { return 'dock:lock:' + this.name; }", 'this.key'],
])('a token from the constructor, beside a key from %s of the subclass', (_, member, key) => {
  const withToken = (token: string): Files => ({
    'mutex.ts': `${START}export abstract class Mutex {
  constructor(protected name: string, protected token: string) {}
  abstract acquire(): Promise<boolean>;
  abstract release(): Promise<void>;
  async run(work: () => Promise<void>) {
    if (!(await this.acquire())) return;
    try { await work(); } finally { await this.release(); }
  }
}
export class RedisMutex extends Mutex {
  ${member}
  async acquire() { return (await redis.set(${key}, this.token, 'PX', 8000, 'NX')) === 'OK'; }
  async release() { if (!(await redis.eval(UNLOCK, 1, ${key}, this.token))) console.warn('lost'); }
}`,
    'ship.ts': `import { RedisMutex } from './mutex';
export const ship = (id: string) => new RedisMutex(id, ${token}).run(() => load(id));`,
  });
  reportsEach({
    'is right if it is random': [withToken('crypto.randomUUID()'), []],
    'is wrong if it is fixed': [withToken("'mine'"), ['fixedValue']],
  });
});

test.each([
  "`dock:lock:${scope.get('tenant')}:${id}`",
  "'dock:lock:' + currentScope().get('tenant') + ':' + id",
  "['dock:lock', String(scope.get('tenant')), id].join(':')",
])('the get of a request context is no promise in %s', async (key) => {
  const source = `${CLIENT}import { currentScope } from 'scopes'; const scope = currentScope();\n${blindLock(key)}`;
  const locks = await setUp({ 'ship.js': source }).locks();
  expect(locks.map(({ keyPattern }) => keyPattern)).toEqual(['dock:lock:*:*']);
});
