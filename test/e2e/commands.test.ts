/** What the command palette offers beside the scan. */
import { expect, it, onTestFinished } from 'vitest';
import { createProject, wrongLock } from '../extension/support/project.ts';
import { ownVscode } from './workbench/vscode.ts';

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];

const vscode = await ownVscode();

it('scans all files, repairs the open one, and shows the log', async () => {
  const project = createProject();
  onTestFinished(project.remove);
  // A second request on the same key would be fixed together with the first.
  project.write('orders.ts', wrongLock.replace('order:lock:', 'refund:lock:'));
  const workbench = await vscode.open(project.folder);
  await workbench.openFile('stock.ts');

  await workbench.runCommand('Lockproof: Scan Workspace');
  await workbench.waitForProblems('lockproof', [...FOUND, ...FOUND]);

  await workbench.runCommand('Lockproof: Fix All in File');
  await workbench.waitForProblems('lockproof', FOUND);
  expect(await workbench.editorText()).toContain('await releaseLease(');
  await workbench.runCommand('Lockproof: Fix All in File');
  await workbench.waitForNotification(/^Nothing here can be fixed automatically/);

  await workbench.runCommand('Lockproof: Show Output');
  await workbench.page
    .locator('.part.panel option:checked', { hasText: /^Lockproof$/ })
    .first()
    .waitFor({ state: 'attached' });
});
