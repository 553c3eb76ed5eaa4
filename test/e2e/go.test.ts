/** A Go file beside a Node service: pasted code is checked and repaired, and the lock that both use is one lock. */
import { afterAll, expect, it } from 'vitest';
import { createProject } from '../extension/support/project.js';
import { WRONG } from '../support/wrong-go.js';
import { ownVscode } from './workbench/vscode.js';

const IMPORTS = 'import (\n\t"context"\n\t"time"\n\n\t"github.com/redis/go-redis/v9"\n)\n';
const CANCEL = `import { Redis } from 'ioredis';
const redis = new Redis();
export const cancel = (id) => redis.del(\`order:lock:\${id}\`);
`;

const vscode = await ownVscode();
const project = createProject();
afterAll(project.remove);
project.write('stock.ts', ''); // this Node service only cancels
project.write('copied.txt', WRONG.replace('\n\n', `\n\n${IMPORTS}\n`));
project.write('order.go', '');
const workbench = await vscode.open(project.folder);

it('checks Go code that is pasted, and repairs it with quick fixes', async () => {
  await workbench.pasteFile('copied.txt', 'order.go');
  const [token] = await workbench.waitForProblems('lockproof', [
    'lockproof/require-unique-token',
    'lockproof/no-blind-release',
    'lockproof/require-release',
  ]);
  if (!token) throw new Error('the fixed value has no row');
  const [fix = ''] = await workbench.openQuickFixes(token.line, token.column);
  await workbench.screenshot('go');
  await workbench.chooseQuickFix(fix);
  await workbench.waitForProblems('lockproof', []);
  await workbench.save();
  expect(project.read('order.go')).toMatch(/releaseLock\(.*rdb, key, token\)/);
});

it('shows a lock that Go acquires and Node deletes as one', async () => {
  project.write('cancel.js', CANCEL);
  await workbench.runCommand('Lockproof: Scan Workspace');
  const rows = workbench.lockRows;
  await rows.filter({ hasText: 'order:lock:*' }).filter({ hasText: '2 files' }).waitFor();
  await rows.filter({ hasText: 'cancel.js:3' }).waitFor();
  await rows.filter({ hasText: 'order.go' }).first().waitFor();
  await workbench.screenshot('go-locks');
});
