/** One window on a Node shop with a Go file beside it: fixes in Go and across files, and a lock that both languages use. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createShop } from '../extension/support/project.ts';
import type { Project } from '../support/project.ts';
import { WRONG } from '../support/wrong-go.ts';
import { poll } from './workbench/poll.ts';
import { ownVscode } from './workbench/vscode.ts';

const IMPORTS = 'import (\n\t"context"\n\t"time"\n\n\t"github.com/redis/go-redis/v9"\n)\n';
const CANCEL = `import { Redis } from 'ioredis';
const redis = new Redis();
export const cancel = (id) => redis.del(\`label:lock:\${id}\`);
`;

const vscode = await ownVscode();
const shop = createShop();
afterAll(shop.remove);
shop.write('copied.txt', WRONG.replace('\n\n', `\n\n${IMPORTS}\n`).replace('order:lock:', 'label:lock:'));
shop.write('label.go', '');
const workbench = await vscode.open(shop.folder);
const { page } = workbench;

const textsOf = ({ folder }: Project) =>
  Object.fromEntries(
    ['package.json', 'src', 'test'].flatMap((part) => {
      const path = join(folder, part);
      const files = part.includes('.') ? [part] : readdirSync(path).map((name) => `${part}/${name}`);
      return files.map((name) => [name, readFileSync(join(folder, name), 'utf8')]);
    }),
  );

it('checks Go code that is pasted, and repairs it with quick fixes', async () => {
  await workbench.pasteFile('copied.txt', 'label.go');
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
  await workbench.save('label.go');
  expect(shop.read('label.go')).toMatch(/releaseLock\(.*rdb, key, token\)/);
});

it('fixes a lock and its callers after a preview, and undoes that in one step', async () => {
  const before = textsOf(shop);
  await workbench.openFile('src/locks.ts');
  await workbench.waitForSquiggle('error');
  await (await workbench.openHover(11, 12)).getByText('Fix', { exact: true }).click();

  const rows = page.locator('.bulk-edit-panel .monaco-list-row');
  await rows.filter({ hasText: 'locks.ts' }).waitFor();
  await page.locator('.monaco-hover:visible').waitFor({ state: 'hidden' });
  await workbench.screenshot('repair-preview');
  // The list renders only the rows that are in view.
  await rows.first().hover();
  await poll('a caller in the preview', async () => {
    await page.mouse.wheel(0, 50);
    return (await rows.filter({ hasText: 'orders.ts' }).count()) > 0;
  });
  expect(textsOf(shop)).toEqual(before);
  await page.getByRole('button', { name: 'Apply' }).click();
  const isChanged = (name: string): boolean => shop.read(name) !== before[name];
  await workbench.saveAllUntil('the new texts', () => isChanged('src/refunds.ts'));

  await workbench.openFile('src/locks.ts');
  // If a second Undo comes while the first one runs, VS Code takes back only the active file.
  await page.keyboard.press('Control+Z');
  await poll('the old text', async () => (await workbench.editorText()).includes('redis.del'));
  await workbench.saveAllUntil('the old texts', () => !Object.keys(before).some(isChanged));
  expect(textsOf(shop)).toEqual(before);

  // Data in place of the token would make the release fail.
  shop.write(
    'src/finish.ts',
    "import { redis } from './redis.js';\nexport const finish = (id: string) => redis.set(`order:lock:${id}`, 'done', 'KEEPTTL');\n",
  );
  await workbench.openFile('src/locks.ts');
  // The server hears of the new file some time after it is written.
  const byHand = await poll('the refusal', async () => {
    const [first = ''] = await workbench.openQuickFixes(11, 12);
    if (first.startsWith('Repair by hand')) return first;
    await page.keyboard.press('Escape');
    return false;
  });
  await workbench.pickQuickFix(byHand);
  await workbench.webview.getByText(/^store a new random token/).waitFor();
  await workbench.screenshot('repair-refused');
  await workbench.webview.getByRole('link', { name: 'finish.ts:2' }).first().click();
  await page.locator('.tab.active[data-resource-name="finish.ts"]').waitFor();
});

it('shows a lock that Go acquires and Node deletes as one', async () => {
  shop.write('cancel.js', CANCEL);
  await workbench.runCommand('Lockproof: Scan Workspace');
  const rows = workbench.lockRows;
  await rows.filter({ hasText: 'label:lock:*' }).filter({ hasText: '2 files' }).waitFor();
  await rows.filter({ hasText: 'cancel.js:3' }).waitFor();
  await rows.filter({ hasText: 'label.go' }).first().waitFor();
  await workbench.screenshot('go-locks');
});
