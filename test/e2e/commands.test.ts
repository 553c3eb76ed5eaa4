/** What the command palette offers beside the scan, and the help with installing the runtime. */
import { existsSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { packTarball } from '../../scripts/package/tarball.js';
import { createProject, wrongLock } from '../extension/support/project.js';
import { poll, STEP_TIMEOUT_MS } from './workbench/poll.js';
import { quickInputRow } from './workbench/quick-input.js';
import { ownVscode } from './workbench/vscode.js';

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];

const vscode = await ownVscode({
  keybindings: [
    { key: 'ctrl+alt+1', command: 'lockproof.clearScanResults' },
    { key: 'ctrl+alt+2', command: 'lockproof.openRulePage' },
  ],
});

it('scans all files, repairs the open one, and shows the log', async () => {
  const project = createProject();
  onTestFinished(project.remove);
  project.write('orders.ts', wrongLock);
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

  // Deprecated commands are not in the palette.
  await workbench.page.keyboard.press('Control+Alt+1');
  await workbench.waitForProblems('lockproof', []);
  await workbench.page.keyboard.press('Control+Alt+2');
  await workbench.choose('lockproof/no-blind-renew');
  await workbench.webview.locator('h1', { hasText: 'lockproof/no-blind-renew' }).waitFor();
});

it('copies the command that adds the runtime, or installs a chosen tarball', async () => {
  const project = createProject();
  onTestFinished(project.remove);
  rmSync(join(project.folder, 'node_modules'), { recursive: true });
  project.write('package.json', '{ "name": "shop", "type": "module" }');
  project.write('.npmrc', 'offline=true\naudit=false\nfund=false\nupdate-notifier=false\n');
  const tarball = await packTarball('runtime', project.folder);
  const workbench = await vscode.open(project.folder);
  const { page } = workbench;
  await workbench.openFile('stock.ts');
  await workbench.waitForSquiggle('error');
  async function answer(button: string): Promise<void> {
    await workbench.openQuickFixes(15, 11);
    await workbench.pickQuickFix('Add the lockproof runtime for a shorter fix…');
    const choice = page.getByRole('dialog').getByRole('button', { name: button });
    await choice.waitFor();
    await workbench.saveArtifact('add-runtime');
    await choice.click();
  }

  await answer('Copy the Command');
  await expect
    .poll(() => page.evaluate('navigator.clipboard.readText()'), { timeout: STEP_TIMEOUT_MS })
    .toMatch(/^npm install .*vendor\/lockproof-.*\.tgz$/);

  await answer('Choose the Tarball…');
  await quickInputRow(page, basename(tarball)).click();
  await poll('the installed runtime', () =>
    existsSync(join(project.folder, 'node_modules/lockproof/package.json')),
  );
  await poll('the dependency', () => project.read('package.json').includes('"file:vendor/lockproof-'));

  await workbench.openFile('stock.ts');
  await workbench.runCommand('Lockproof: Fix All in File');
  await poll('the shorter fix', async () => (await workbench.editorText()).includes('await releaseLease('));
});
