/** A file that receives its lock helper is selected by its text, whatever else its `finally` block holds. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const GATE = `${CLIENT}import { unload } from './unload.js';
export class Gate {
  async enter(name) { return (await redis.set(name, '1', 'PX', 8000, 'NX')) === 'OK'; }
  async leave(name) { await redis.del(name); }
}
export const start = (id, work) => unload(new Gate(), id, work);`;

test.each([
  ['nested blocks', 'if (id) { note({ id, at: { quay: 1 } }); }'],
  ['a brace in a string', `note('}', "}", \`}\`);`],
  ['a brace in a comment', '// }\n /* } */'],
  ['a brace in a regular expression', 'note(/}/);'],
  ['many statements', 'note(id);\n'.repeat(150)],
])('a release is found after %s', async (_, code) => {
  const { summarize } = setUp({
    'gate.js': GATE,
    'unload.js': `export async function unload(gate, id, work) {
      if (!(await gate.enter('quay:' + id))) return;
      try { await work(); } finally { ${code} await gate.leave('quay:' + id); }
    }`,
  });
  expect((await summarize('unload.js')).locks.map(({ keyPattern }) => keyPattern)).toEqual(['quay:*']);
});
