import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from '../project/samples.ts';

const SCRIPT = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

test('a finding is not offered the fix of another lock that its call leads to', async () => {
  const { project, summarize } = setUp({
    'ballot.js': `${CLIENT}
      async function lock(key) { return redis.set(key, '1', 'EX', 30, 'NX'); }
      async function unlock(key) { await redis.del(key); }
      export async function count() {
        if (!(await lock('ballot:lock'))) return;
        try { await tally(); } finally { await unlock('ballot:lock'); }
      }`,
    'crew.js': `${CLIENT}
      export async function during(key, value, work) {
        if (!(await redis.set(key, value, 'EX', 30, 'NX'))) return;
        try { await work(); } finally { if (!(await redis.eval("${SCRIPT}", 1, key, value))) console.warn('lost'); }
      }
      export const isManned = async () => (await redis.get('crew:lock')) === 'x';`,
    'main.js': `import { count } from './ballot.js'; import { during } from './crew.js';
      export async function start() { await during('crew:lock', 'x', () => count()); }`,
  });
  const { findings } = await summarize('main.js');
  const fixes = await Promise.all(findings.map((finding) => project.planFix(finding)));
  expect(fixes).toMatchObject([{ kind: 'declined', reason: 'ownerRead' }]);
});
