/** A request that is refused on its last retry reads the same data as the holder, however many commands it has sent before. */
import { describe } from 'vitest';
import type { Files } from '../../support/project.ts';
import { HELPERS, judgeEach } from './judge.ts';

const RETRIES = {
  'a counted loop':
    'for (let tries = 0; tries < 3 && !held; tries++) { held = await take(key, token); if (!held) await sleep(20); }',
  'a second attempt': 'held = (await take(key, token)) || (await take(key, token));',
};

const WORK = {
  'a record': `const crate = JSON.parse(await redis.get('crate:' + id));
    if (crate.state !== 'open') throw new Error('sealed');
    await redis.set('crate:' + id, JSON.stringify({ ...crate, state: 'sealed' }));
    await redis.set('sealed:' + crate.yard, '1', 'EX', 60);`,
  'a call that gets what it has read': "await seal(await redis.get('crate:' + id));",
};

describe.each(Object.entries(RETRIES))('after %s', (_, retries) => {
  describe.each(Object.entries(WORK))('the work is %s', (_name, work) => {
    const ship = (guard: string): Files => ({
      'ship.js': `import { setTimeout as sleep } from 'node:timers/promises';
${HELPERS}export async function ship(id) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  let held = false;
  try {
    ${retries}
    ${guard}
    ${work}
  } finally { if (held) await free(key, token); }
}`,
    });
    judgeEach({
      'a refused request that goes on is wrong': [ship(''), /^wrong; excludes refuted by uncheckedAcquire/],
      'one that stops passes': [ship("if (!held) throw new Error('busy');"), /^pass/],
    });
  });
});
