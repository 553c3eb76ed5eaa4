/**
 * The editor gives no all-clear without a check, and no unsafe fix without its reason. The tests share one window, which stays in
 * Restricted Mode until a test trusts the workspace.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, it, onTestFinished } from 'vitest';
import { createProject, wrongLock } from '../extension/support/project.ts';
import { LONE_ACQUIRE, TESTED_LOCK } from '../extension/support/samples.ts';
import { poll } from './workbench/poll.ts';
import { ownVscode } from './workbench/vscode.ts';

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];
const UNSAFE = /Unsafe: .*sweep\.test\.js:\d/;

/** A configuration that leaves a file behind when it runs. */
const tracing = (tool: string, value: string): string => `import { writeFileSync } from 'node:fs';
writeFileSync(new URL('${tool}.ran', import.meta.url), '');
export default ${value};
`;

const project = createProject(['eslint', 'eslint-plugin-lockproof', 'prettier']);
afterAll(project.remove);
project.write('eslint.config.mjs', tracing('eslint', "[{ ignores: ['stock.ts'] }]"));
project.write('prettier.config.mjs', tracing('prettier', '{ singleQuote: true, printWidth: 110 }'));
const listToolsThatRan = (): string[] =>
  ['eslint', 'prettier'].filter((tool) => existsSync(join(project.folder, `${tool}.ran`)));
const configure = (settings: object): void => {
  project.write('.vscode/settings.json', JSON.stringify(settings));
};

// Hooks run in reverse, so a failed test gets its picture before its editors close.
afterEach(async () => {
  await workbench.runCommand('Notifications: Clear All Notifications');
  const tabs = page.locator('.tabs-container .tab');
  for (let count = await tabs.count(); count > 0; count--) {
    await workbench.runCommand('View: Revert and Close Editor');
    await tabs.nth(count - 1).waitFor({ state: 'detached' });
  }
});

const vscode = await ownVscode({
  settings: { 'security.workspace.trust.enabled': true, 'security.workspace.trust.startupPrompt': 'never' },
});
const workbench = await vscode.open(project.folder);
const { page } = workbench;

async function openStock(): Promise<void> {
  await workbench.openFile('stock.ts');
  await workbench.waitForProblems('lockproof', FOUND);
}

async function applyFirstFix(line: number, column: number): Promise<void> {
  const [title = ''] = await workbench.openQuickFixes(line, column);
  await workbench.chooseQuickFix(title);
}

it('finds and fixes a lock in Restricted Mode, and runs no code of the workspace', async () => {
  await page.locator('.part.statusbar', { hasText: 'Restricted Mode' }).waitFor();
  await openStock();
  await applyFirstFix(15, 11);
  await workbench.waitForProblems('lockproof', []);
  expect(listToolsThatRan()).toEqual([]);
});

it("fixes the walkthrough's example, and not the project's file with the same key", async () => {
  await workbench.runCommand('Welcome: Open Walkthrough...');
  await workbench.choose('Keep your Redis locks');
  await page.getByRole('button', { name: 'Open an Example' }).click();
  await workbench.waitForSquiggle('error');
  await workbench.waitForProblems('lockproof', FOUND);
  await applyFirstFix(13, 11);
  await workbench.waitForProblems('lockproof', []);
  expect(await page.locator('.tab[data-resource-name="stock.ts"]').count()).toBe(0);
  expect(project.read('stock.ts')).toBe(wrongLock);
});

it('offers "Not a lock" for a lone acquire, in an untitled file and in a saved one', async () => {
  const dismiss = async (): Promise<void> => {
    await workbench.waitForProblems('lockproof', ['lockproof/require-unique-token']);
    await workbench.openQuickFixes(4, 15);
    await workbench.chooseQuickFix('Not a lock');
    await workbench.waitForProblems('lockproof', []);
    expect(await workbench.editorText()).toContain('// lockproof: not-a-lock');
  };
  project.write('digest.js', LONE_ACQUIRE);
  await workbench.openFile('digest.js');
  await page.keyboard.press('Control+A');
  await page.keyboard.press('Control+C');
  await dismiss();

  await workbench.runCommand('File: New Untitled Text File');
  await page.locator('.tab.active[data-resource-name^="Untitled"]').waitFor();
  await workbench.runCommand('Change Language Mode');
  await page.locator('.quick-input-widget:visible input[placeholder^="Select Language"]').fill('JavaScript');
  await workbench.choose('JavaScript');
  await page.locator('.editor-group-container.active .monaco-editor.focused').waitFor();
  await page.keyboard.press('Control+V');
  await dismiss();
});

it('checks on save only, but leaves no finding on the lines that a fix has written', async () => {
  await openStock();
  configure({ 'lockproof.run': 'onSave', 'lockproof.rules': { 'lockproof/no-blind-release': 1 } });
  await workbench.waitForSquiggle('warning');
  await applyFirstFix(15, 11);
  await workbench.waitForProblems('lockproof', []);
  expect(project.read('stock.ts')).toBe(wrongLock);
});

it('calls a wrong lock suppressed if its rules have the level 0', async () => {
  await openStock();
  configure({ 'lockproof.rules': Object.fromEntries(FOUND.map((rule) => [rule, 0])) });
  await workbench.waitForProblems('lockproof', []);
  await workbench.waitForLanguageStatus(/is suppressed, because require-unique-token is off/);
  await workbench.runCommand('Lockproof: Scan Workspace');
  await workbench.waitForNotification(/Suppressed findings: \d/);
  await workbench.lockRows.filter({ hasText: /order:lock:\*.*suppressed/ }).waitFor();
  await workbench.lockRows
    .filter({ hasText: /spares the next holder.*suppressed/ })
    .first()
    .waitFor();
  await workbench.saveArtifact('suppressed');
  expect(await workbench.lockRows.locator('.codicon-pass').count()).toBe(0);
});

it('says that a scan has checked nothing while Lockproof is switched off', async () => {
  const sidebar = page.locator('.part.sidebar');
  configure({ 'lockproof.enable': false });
  await workbench.lockRows.filter({ hasText: 'Lockproof is switched off here.' }).waitFor();
  await workbench.runCommand('Lockproof: Scan Workspace');
  await workbench.waitForNotification(/^No file was checked\. Lockproof is switched off here\.$/);
  await sidebar.getByText('No file was checked.').waitFor();
  await workbench.saveArtifact('switched-off');
  expect(await sidebar.innerText()).not.toContain('no Redis lock');
});

it("runs the workspace's ESLint configuration and Prettier once it is trusted", async () => {
  configure({});
  await workbench.openFile('stock.ts');
  await workbench.waitForLanguageStatus(/2 findings/);
  expect(listToolsThatRan()).toEqual([]);
  await workbench.runCommand('Workspaces: Manage Workspace Trust');
  await page
    .locator('.workspace-trust-editor')
    .getByRole('button', { name: /^Trust/ })
    .first()
    .click();
  await page.locator('.part.statusbar', { hasText: 'Restricted Mode' }).waitFor({ state: 'detached' });
  await page.keyboard.press('Escape');
  await workbench.openFile('stock.ts');
  await workbench.waitForLanguageStatus(/ESLint ignores this file/);
  project.write('parts.ts', wrongLock.replace('order:', 'part:'));
  await workbench.openFile('parts.ts');
  await workbench.waitForSquiggle('error');
  await applyFirstFix(15, 11);
  expect(listToolsThatRan()).toEqual(['eslint', 'prettier']);
});

// This needs the trust of the test above: in Restricted Mode, VS Code 1.151 asks for it before it follows the race's link to a command.
it('calls an unsafe fix unsafe in the menu, the hover, the race and the preview', async () => {
  const sweeper = createProject();
  onTestFinished(sweeper.remove);
  for (const [name, text] of Object.entries(TESTED_LOCK)) sweeper.write(name, text);
  const openSweep = () => workbench.openFile(join(sweeper.folder, 'sweep.js'));
  const discardPreview = async (): Promise<void> => {
    const preview = page.locator('.bulk-edit-panel');
    await workbench.waitForNotification(UNSAFE);
    await preview.locator('.monaco-list-row', { hasText: 'sweep.js' }).first().waitFor();
    await workbench.saveArtifact('unsafe-preview');
    await preview.getByRole('button', { name: 'Discard' }).click();
    await preview.waitFor({ state: 'hidden' });
    await workbench.runCommand('Notifications: Clear All Notifications');
    await workbench.runCommand('View: Focus First Editor Group');
    await openSweep();
  };
  await openSweep();
  await workbench.waitForSquiggle('error');
  const titles = await workbench.openQuickFixes(8, 18);
  await workbench.saveArtifact('unsafe-menu');
  expect(titles.find((title) => title.includes('Add the lockproof runtime'))).toMatch(UNSAFE);
  await workbench.pickQuickFix(titles.find((title) => title.startsWith('Unsafe: ')) ?? 'the unsafe fix');
  await discardPreview();

  // A hover does not wait long for its plan, which a busy machine may finish only for a later one.
  const hover = await poll('the reason in the hover', async () => {
    await page.keyboard.press('Escape');
    const opened = await workbench.openHover(8, 18);
    return UNSAFE.test(await opened.innerText()) && opened;
  });
  await workbench.saveArtifact('unsafe-hover');
  await hover.getByText('Show the race').click();
  await workbench.webview.locator('.action', { hasText: UNSAFE }).waitFor();
  await workbench.saveArtifact('unsafe-race');
  await workbench.webview.getByRole('link', { name: 'Fix', exact: true }).click();
  await discardPreview();
  expect(sweeper.read('sweep.js')).toBe(TESTED_LOCK['sweep.js']);
});
