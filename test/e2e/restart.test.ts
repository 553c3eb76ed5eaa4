/** A server that cannot start says so, and starts once it can. */
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createProject } from '../extension/support/project.ts';
import { poll } from './workbench/poll.ts';
import { ownVscode } from './workbench/vscode.ts';

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];

const vscode = await ownVscode();

// https://github.com/oxc-project/oxc-vscode/issues/254
it('restarts after a failed start, and copies debug information', async () => {
  const project = createProject();
  onTestFinished(project.remove);
  const server = join(vscode.installed, 'dist/server.js');
  renameSync(server, `${server}.away`);

  const workbench = await vscode.open(project.folder);
  await workbench.openFile('stock.ts');
  await workbench.waitForLanguageStatus(/Not running/);

  renameSync(`${server}.away`, server);
  await workbench.runCommand('Lockproof: Restart Server');
  await workbench.waitForProblems('lockproof', FOUND);
  await workbench.runCommand('Lockproof: Restart Server');
  await workbench.waitForLanguageStatus(/2 findings/);
  await workbench.waitForProblems('lockproof', FOUND);
  await poll('the old server to end', () => vscode.countServers() === 1);

  await workbench.runCommand('Lockproof: Copy Debug Information');
  await workbench.page.locator('.part.statusbar', { hasText: 'copied to the clipboard' }).waitFor();
  const report = await workbench.page.evaluate('navigator.clipboard.readText()');
  expect(report).toMatch(/^Lockproof \d+\.\d+\.\d+, /);
  expect(report).not.toContain('does not answer');
});
