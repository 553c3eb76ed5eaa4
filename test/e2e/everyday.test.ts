/**
 * What a person does every day, in one window and in this order: look at the race behind a finding, see both halves of the
 * wrong lock, repair it by hand or on save, switch the rule off. The workspace is untrusted, which must not matter.
 */
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { createProject, repairedLock, wrongLock } from '../extension/support/project.ts';
import { violationsIn } from './workbench/accessibility.ts';
import { ownVscode } from './workbench/vscode.ts';

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];
const THEMES = {
  light: ['Default Light Modern', 'vscode-light'],
  dark: ['Default Dark Modern', 'vscode-dark'],
  contrast: ['Default High Contrast', 'vscode-high-contrast'],
} as const;

const vscode = await ownVscode({
  settings: { 'security.workspace.trust.enabled': true, 'security.workspace.trust.startupPrompt': 'never' },
});
const project = createProject();
afterAll(project.remove);
const workbench = await vscode.open(project.folder);
const { page } = workbench;

it('shows the race of a finding in three themes, and a step leads to its line', async () => {
  await page.locator('.part.statusbar', { hasText: 'Restricted Mode' }).waitFor();
  await workbench.openFile('stock.ts');
  await workbench.waitForSquiggle('error');
  const hover = await workbench.openHover(15, 25);
  expect(await hover.innerText()).toContain('The lock is acquired here.');
  await hover.getByText('Show the race').click();
  await hover.waitFor({ state: 'hidden' });

  await workbench.webview.getByRole('heading', { name: "A deletes B's lock" }).waitFor();
  for (const [name, [theme, kind]] of Object.entries(THEMES)) {
    project.write('.vscode/settings.json', JSON.stringify({ 'workbench.colorTheme': theme }));
    await workbench.webview.locator(`body.${kind}`).waitFor();
    await workbench.screenshot(`race-${name}`);
    expect(await violationsIn(workbench.webview)).toEqual([]);
  }

  const step = workbench.webview
    .getByRole('listitem')
    .filter({ hasText: "A deletes B's lock" })
    .getByRole('link', { name: 'line 15' });
  await step.focus();
  await page.keyboard.press('Enter');
  await page.locator('[id="status.editor.selection"]', { hasText: 'Ln 15, Col 11' }).waitFor();
  await page.locator('.view-overlays [class*="TextEditorDecorationType"]').waitFor();
});

it('fixes the lock from the panel, which then shows the race ending well', async () => {
  await workbench.openFile('stock.ts');
  const problems = await workbench.waitForProblems('lockproof', FOUND);
  expect(problems.map(({ severity }) => severity)).toEqual(['error', 'error']);
  await workbench.waitForLanguageStatus(/2 findings/);

  await workbench.webview.getByRole('link', { name: 'Fix', exact: true }).click();
  await workbench.webview.getByRole('heading', { name: 'Fixed: B keeps its lock' }).waitFor();
  expect(project.read('stock.ts')).toBe(wrongLock);

  await workbench.save('stock.ts');
  expect(project.read('stock.ts')).toBe(repairedLock);
  await workbench.waitForProblems('lockproof', []);
  await workbench.waitForLanguageStatus(/Lockproof: No wrong lock/);
});

// https://github.com/microsoft/vscode-eslint/issues/1096
it('repairs on save where the user wants that, and switches a rule off for a line', async () => {
  const save = { 'editor.codeActionsOnSave': { 'source.fixAll.lockproof': 'explicit' } };
  project.write('.vscode/settings.json', JSON.stringify(save));
  project.write('orders.ts', wrongLock);
  await workbench.openFile('orders.ts');
  await workbench.waitForProblems('lockproof', FOUND);
  await workbench.saveUntil('the repaired lock', () => project.read('orders.ts') === repairedLock);

  project.write('parts.ts', wrongLock);
  await workbench.openFile('parts.ts');
  await workbench.waitForProblems('lockproof', FOUND);
  expect(await workbench.openQuickFixes(15, 11)).toContain('Show the race');
  await workbench.chooseQuickFix('Disable lockproof/no-blind-release for this line');
  await workbench.waitForProblems('lockproof', ['lockproof/require-unique-token']);
  await expect
    .poll(() => workbench.editorText())
    .toContain('// lockproof-disable-next-line no-blind-release');
});

it('finds a wrong lock in the cell of a notebook', async () => {
  const cell = { cell_type: 'code', metadata: {}, outputs: [], execution_count: null, source: [wrongLock] };
  const metadata = { language_info: { name: 'typescript' } };
  const notebook = { cells: [cell], metadata, nbformat: 4, nbformat_minor: 2 };
  project.write('stock.ipynb', JSON.stringify(notebook));
  await workbench.openEditor('stock.ipynb');
  const inParts = 'lockproof/require-unique-token';
  await workbench.waitForProblems('lockproof', [inParts, ...FOUND]);
});

it('refuses the install of the runtime, and leads to the workspace trust', async () => {
  const other = createProject();
  onTestFinished(other.remove);
  other.write('package.json', '{ "name": "billing", "type": "module" }');
  other.write('billing.ts', wrongLock);
  await workbench.openFile(`${other.folder}/billing.ts`);
  await workbench.waitForSquiggle('error');
  const titles = await workbench.openQuickFixes(15, 11);
  await workbench.pickQuickFix(titles.find((title) => title.includes('npm install')) ?? 'the install');
  await workbench.waitForNotification(/needs your trust/);
  await workbench.saveArtifact('install-restricted');
  // The hover of the language status may still cover the button.
  await page.getByRole('button', { name: 'Manage Workspace Trust' }).press('Enter');
  await page.locator('.workspace-trust-editor').waitFor();
  expect(other.read('package.json')).not.toContain('lockproof');
});

it('makes no network request', () => {
  expect(vscode.refused).toEqual([]);
});
