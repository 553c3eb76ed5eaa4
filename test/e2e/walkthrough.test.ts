/** What comes with the extension for its reader: the walkthrough and the pages of the rules. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createProject } from '../extension/support/project.ts';
import { ownVscode } from './workbench/vscode.ts';

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];

const vscode = await ownVscode();

it('has a README without addresses that VS Code cannot resolve', () => {
  const readme = readFileSync(join(vscode.installed, 'readme.md'), 'utf8');
  const links = [...readme.matchAll(/\]\((.+?)\)/g)].map(([, link]) => link);
  expect(readme).toContain('Scan Workspace');
  expect(links.filter((link) => !link?.startsWith('https://'))).toEqual([]);
});

it('walks through the race, an untitled example and a rule page, offline', async () => {
  const project = createProject();
  onTestFinished(project.remove);
  const workbench = await vscode.open(project.folder);
  const { page } = workbench;

  await workbench.runCommand('Welcome: Open Walkthrough...');
  await workbench.choose('Keep your Redis locks');
  await workbench.webview.locator('svg', { hasText: "A's DEL deletes" }).waitFor();
  await workbench.screenshot('walkthrough');
  await page.getByRole('button', { name: 'Open an Example' }).click();
  await page.locator('.tab.active[data-resource-name="Untitled-1"]').waitFor();
  await workbench.waitForSquiggle('error');

  await workbench.openFile('stock.ts');
  await workbench.waitForSquiggle('error');
  await workbench.waitForProblems('lockproof', [...FOUND, ...FOUND]);
  await workbench.goTo(15, 11);
  await workbench.runCommand('Show or Focus Hover');
  await page.locator('.monaco-hover:visible a.code-link', { hasText: 'no-blind-release' }).click();
  await workbench.webview.locator('h1', { hasText: 'lockproof/no-blind-release' }).waitFor();
  await workbench.screenshot('rule-page');
  expect(vscode.refused).toEqual([]);
});
