import { afterAll, expect, it } from 'vitest';
import { createProject } from '../extension/support/project.ts';
import { createFillers, MUTEX, mutexCaller } from '../extension/support/samples.ts';
import { ownVscode } from './workbench/vscode.ts';

const vscode = await ownVscode();
const project = createProject();
afterAll(project.remove);

it('plans the fixes of a large repository on a click, and applies the chosen one', async () => {
  const files = {
    'mutex.js': MUTEX,
    'backup.js': mutexCaller('backup'),
    'sweep.js': mutexCaller('sweep'),
    ...createFillers(5_000),
  };
  for (const [name, text] of Object.entries(files)) project.write(name, text);
  const workbench = await vscode.open(project.folder);
  const { page } = workbench;
  await workbench.openFile('backup.js');
  await workbench.waitForSquiggle('error');
  await workbench.openQuickFixes(9, 20);
  await workbench.pickQuickFix('Fix no-blind-release…');

  const choice = page.locator('.quick-input-list .monaco-list-row', { hasText: 'Fix this lock' });
  await choice.waitFor();
  await workbench.saveArtifact('large-repository');
  await choice.click();
  const preview = page.locator('.bulk-edit-panel');
  await preview.locator('.monaco-list-row', { hasText: 'backup.js' }).waitFor();
  await preview.getByRole('button', { name: 'Apply' }).click();
  await workbench.saveAllUntil('the fixed caller', () => project.read('backup.js').includes('randomUUID()'));
  expect(project.read('sweep.js')).toBe(files['sweep.js']);
});
