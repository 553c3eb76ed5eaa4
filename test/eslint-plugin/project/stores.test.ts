/** A command belongs to a lock only if it can reach the lock's store. */
import { describe } from 'vitest';
import type { Files } from '../../support/project.ts';
import { reportsEach, START } from './judge.ts';

const SHARED = `${START}export async function ship(id: string) {
  const token = crypto.randomUUID();
  if (!(await redis.set('dock:lock:' + id, token, 'PX', 8000, 'NX'))) return;
  try { await load(id); } finally { if (!(await redis.eval(UNLOCK, 1, 'dock:lock:' + id, token))) console.warn('lost'); }
}`;

const backend = (store: string, call = 'this.store.del'): Files => ({
  'shared.ts': SHARED,
  'local.ts': `${store}
export class Local {
  private store: Store;
  connect(registry) { this.store = registry.find('dock'); }
  async unlock(id: string) { await ${call}('dock:lock:' + id); }
}`,
});

const MAP = 'export class Store { rows = new Map(); del(key: string) { this.rows.delete(key); } }';

describe('the delete of a second backend', () => {
  reportsEach({
    'is no release if its store is a map': [backend(MAP), []],
    'is no release if its store is an object behind a helper': [
      backend(
        'class Store { rows = {}; async unlink(key) { this.drop(key); return 1; } drop(key) { delete this.rows[key]; } }',
        'this.store?.unlink',
      ),
      [],
    ],
    'is no release if that store is imported': [
      { ...backend("import type { Store } from './store';"), 'store.ts': MAP },
      [],
    ],
    'is a release if the store is a client': [
      backend("import type { Redis as Store } from 'ioredis';"),
      ['blindDelete'],
    ],
    'is a release if the store also tells a client': [
      backend(
        'class Store { rows = new Map(); remote; del(key) { this.rows.delete(key); return this.remote.del(key); } }',
      ),
      ['blindDelete'],
    ],
    'is a release if a subclass of the store tells a client': [
      backend(
        `${MAP} export class Remote extends Store { client; del(key) { return this.client.del(key); } }`,
      ),
      ['blindDelete'],
    ],
  });
});
