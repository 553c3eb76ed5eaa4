/** The three bugs, pasted into one file without the other half of their locks. */
import { expect, it, onTestFinished } from 'vitest';
import { createProject } from '../extension/support/project.ts';
import { ownVscode } from './workbench/vscode.ts';

const PASTED = `import { Redis } from 'ioredis';
const redis = new Redis();
await redis.set('order:lock:10086', 'lock-owner', 'PX', 8000, 'NX');
export async function release(key: string, token: string) {
  if ((await redis.get(key)) === token) await redis.del(key);
}
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";
export async function unlock(key: string, token: string) {
  await redis.eval(UNLOCK, 1, key, token);
}
`;
const RULES = ['require-unique-token', 'no-get-then-del', 'no-unchecked-release'];

const vscode = await ownVscode();

it('reports the three bugs, and its fixes import the runtime', async () => {
  const project = createProject();
  onTestFinished(project.remove);
  project.write('stock.ts', PASTED);
  const workbench = await vscode.open(project.folder);
  await workbench.openFile('stock.ts');
  await workbench.waitForProblems(
    'lockproof',
    RULES.map((rule) => `lockproof/${rule}`),
  );
  await workbench.waitForSquiggle('error');
  await workbench.screenshot('pasted');

  await workbench.runCommand('Lockproof: Fix All in File');
  await workbench.waitForProblems('lockproof', []);
  await workbench.save('stock.ts');
  expect(project.read('stock.ts')).toMatch(/from 'lockproof'/);
  expect(project.read('stock.ts')).not.toMatch(/redis\.(?:set|get|del|eval)\(/);
});
