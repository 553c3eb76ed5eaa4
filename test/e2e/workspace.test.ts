/** More than one open file: several folders with settings of their own, a scan, the map of all locks. */
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { createProject, repairedLock, wrongLock } from '../extension/support/project.ts';
import { ownVscode } from './workbench/vscode.ts';
import type { Workbench } from './workbench/workbench.ts';

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];
/** What no file shows by itself: one acquires the lock, another deletes it. */
const SPLIT = 'lockproof/no-blind-release';
const REDIS = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
const START = `${REDIS}export const start = (id) => redis.set(\`order:lock:\${id}\`, crypto.randomUUID(), 'PX', 8000, 'NX');\n`;
const FINISH = `${REDIS}export const finish = (id) => redis.del(\`order:lock:\${id}\`);\n`;

const vscode = await ownVscode();

describe('in the window of two folders', () => {
  const [project, other] = [createProject(), createProject()];
  let workbench: Workbench;
  beforeAll(async () => {
    other.write('.vscode/settings.json', '{ "lockproof.enable": false }');
    other.write('parts.ts', wrongLock);
    const folders = [{ path: '.' }, { path: project.folder }];
    other.write('shop.code-workspace', JSON.stringify({ folders }));
    workbench = await vscode.open(join(other.folder, 'shop.code-workspace'));
  });
  afterAll(project.remove);
  afterAll(other.remove);

  // https://github.com/astral-sh/ruff-vscode/issues/886
  // https://github.com/microsoft/vscode-eslint/issues/1336
  it('obeys the settings of each, with one server for both', async () => {
    await workbench.openFile(join(other.folder, 'parts.ts'));
    await workbench.waitForLanguageStatus(/Not checked/);
    await workbench.openFile(join(project.folder, 'stock.ts'));
    await workbench.waitForProblems('lockproof', FOUND);
    expect(vscode.countServers()).toBe(1);
  });

  // https://github.com/biomejs/biome/issues/6784
  it('cancels a scan, and keeps what it has found', async () => {
    for (let i = 0; i < 1_500; i++) project.write(`many/${i}.ts`, `// ${i}\n${wrongLock}`);
    onTestFinished(() => {
      rmSync(join(project.folder, 'many'), { recursive: true });
    });
    await workbench.runCommand('Lockproof: Scan Workspace');
    await workbench.waitForNotification(/\b[1-9]\d+ of 1503 files/);
    await workbench.screenshot('scan-progress');
    await workbench.page.getByRole('button', { name: 'Cancel' }).click();
    expect(await workbench.waitForNotification(/^Cancelled/)).toMatch(/Findings so far: [1-9]/);
  });
});

describe('in the window of one folder', () => {
  const project = createProject();
  afterAll(project.remove);
  let workbench: Workbench;
  beforeAll(async () => {
    project.write('.gitignore', '/build/\n');
    project.write('build/stock.ts', wrongLock);
    project.write('src/start.js', START);
    project.write('src/finish.js', FINISH);
    workbench = await vscode.open(project.folder);
  });

  // https://github.com/microsoft/vscode-eslint/issues/1006
  // https://github.com/microsoft/vscode-eslint/issues/1460
  it('scans the workspace, and its results follow the disk', async () => {
    const { page } = workbench;
    await workbench.openFile('src/start.js');
    await page.locator('.part.activitybar').getByRole('tab', { name: 'Redis Locks' }).click();
    const sidebar = page.locator('.part.sidebar');
    await sidebar.locator('.monaco-list-row', { hasText: 'order:lock:*' }).waitFor();
    await sidebar.getByText('Only the open files').waitFor();
    await workbench.saveArtifact('open-locks');
    await sidebar.hover();
    await sidebar.getByRole('button', { name: 'Scan Workspace' }).last().click();
    expect(await workbench.waitForNotification(/^Findings:/)).toMatch(/^Findings: 3, in 2 of 3 files/);
    await workbench.waitForProblems('lockproof', [...FOUND, SPLIT]);
    await workbench.screenshot('scan');

    await workbench.openFile('stock.ts'); // found twice, shown once
    await workbench.waitForSquiggle('error');
    await workbench.waitForProblems('lockproof', [...FOUND, SPLIT]);
    await workbench.closeFile();
    await workbench.waitForProblems('lockproof', [...FOUND, SPLIT]);

    project.write('stock.ts', repairedLock);
    await workbench.waitForProblems('lockproof', [SPLIT]);
    project.write('stock.ts', wrongLock);
    await workbench.waitForProblems('lockproof', [...FOUND, SPLIT]);
    // Another name, as after a change of branch; what Git ignores stays out.
    project.write('build/parts.ts', wrongLock);
    renameSync(join(project.folder, 'stock.ts'), join(project.folder, 'parts.ts'));
    await page.locator('.markers-panel', { hasText: 'parts.ts' }).waitFor();
    await workbench.waitForProblems('lockproof', [...FOUND, SPLIT]);
    rmSync(join(project.folder, 'parts.ts'));
    await workbench.waitForProblems('lockproof', [SPLIT]);
    // Whole folders, there and back.
    project.write('old/stock.ts', wrongLock);
    for (const [from, to] of [
      ['old', 'new.v2'],
      ['new.v2', 'old'],
    ] as const) {
      await page.locator('.markers-panel .monaco-list-row', { hasText: `stock.ts${from}` }).waitFor();
      renameSync(join(project.folder, from), join(project.folder, to));
      await page.locator('.markers-panel .monaco-list-row', { hasText: `stock.ts${to}` }).waitFor();
      await workbench.waitForProblems('lockproof', [...FOUND, SPLIT]);
    }
    rmSync(join(project.folder, 'old'), { recursive: true });
    await workbench.waitForProblems('lockproof', [SPLIT]);
  });

  it('lists a lock across files as one row, with links to its commands', async () => {
    const { page } = workbench;
    const rows = workbench.lockRows;
    // The scan has opened it.
    await rows.filter({ hasText: 'wrong, 8 s, 2 files' }).waitFor();
    const release = rows.filter({ hasText: 'finish.js:3 src' });
    await release.waitFor();
    await workbench.screenshot('locks');
    await release.click();
    await page.locator('.tab.active[data-resource-name="finish.js"]').waitFor();
    await page.locator('[id="status.editor.selection"]', { hasText: 'Ln 3' }).waitFor();
  });

  it('highlights a step of the race in another file', async () => {
    const { page } = workbench;
    await workbench.runCommand('Lockproof: Show the Race');
    await workbench.webview.getByRole('link', { name: 'start.js:3' }).first().click();
    await page.locator('.tab.active[data-resource-name="start.js"]').waitFor();
    await page.locator('.view-overlays [class*="TextEditorDecorationType"]').waitFor();
  });

  it('settles an undecided lock from the view', async () => {
    rmSync(join(project.folder, 'src/start.js'));
    await workbench.runCommand('View: Close Other Editors in Group');
    const row = workbench.lockRows.filter({ hasText: 'undecided' });
    await row.hover();
    await row.getByRole('button', { name: 'Not a lock' }).click();
    await row.waitFor({ state: 'detached' });
    await expect.poll(() => workbench.editorText()).toContain('// lockproof: not-a-lock');
  });

  it('shows the race of a lock and fixes it, from its row', async () => {
    project.write('jobs.ts', wrongLock.replace('order:', 'job:'));
    const row = workbench.lockRows.filter({ hasText: 'job:lock:*' });
    await row.hover();
    await row.getByRole('button', { name: 'Show the Race' }).click();
    await workbench.page.locator('.tab', { hasText: 'The race for job:lock:*' }).waitFor();
    await row.hover();
    await workbench.screenshot('row-actions');
    await row.getByRole('button', { name: 'Fix', exact: true }).click();
    await row.filter({ hasText: 'passed' }).waitFor();
    await expect.poll(() => workbench.editorText()).toContain('releaseLease(lease)');
  });
});
