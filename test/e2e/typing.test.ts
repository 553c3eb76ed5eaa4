/** Diagnostics keep up with somebody who types fast, however the editor puts its questions. */
import { it, onTestFinished } from 'vitest';
import { createProject } from '../extension/support/project.ts';
import { poll } from './workbench/poll.ts';
import { ownVscode } from './workbench/vscode.ts';

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];

const vscode = await ownVscode();

// https://github.com/microsoft/vscode/issues/280515
// https://github.com/microsoft/vscode-languageserver-node/issues/1821
it('keeps findings current after a quick reopen, fast typing and a pause', async () => {
  const project = createProject();
  onTestFinished(project.remove);
  const workbench = await vscode.open(project.folder);
  await workbench.openFile('stock.ts');
  await workbench.waitForProblems('lockproof', FOUND);
  const tab = workbench.page.locator('.tab[data-resource-name="stock.ts"]');
  for (let i = 0; i < 3; i++) {
    await workbench.page.keyboard.press('Control+W');
    await tab.waitFor({ state: 'detached' });
    await workbench.openFile('stock.ts');
  }
  await workbench.waitForProblems('lockproof', FOUND);

  const toggleRelease = async (times: number) => {
    for (let i = 0; i < times; i++) await workbench.page.keyboard.press('Control+/');
  };
  await workbench.goTo(15, 11);
  await toggleRelease(31);
  await poll('the last key', async () => (await workbench.editorText()).includes('// await redis.del(key);'));
  await workbench.waitForProblems('lockproof', ['lockproof/require-unique-token']); // the acquire is now alone
  await workbench.goTo(15, 11);
  await toggleRelease(1);
  await workbench.waitForProblems('lockproof', FOUND);
});
