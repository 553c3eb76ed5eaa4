import { afterAll, expect, it } from 'vitest';
import { createProject } from '../extension/support/project.ts';
import { LOCK_SERVICE } from '../extension/support/samples.ts';
import { lockproof } from '../support/hosts/command-line.ts';
import type { Project } from '../support/project.ts';
import { ownVscode } from './workbench/vscode.ts';

const vscode = await ownVscode();
const [project, reference] = [createProject(), createProject()];
afterAll(project.remove);
afterAll(reference.remove);

const readService = ({ read }: Project): string[] => Object.keys(LOCK_SERVICE).map((name) => read(name));

it('writes the code of check --fix with one quick fix', async () => {
  for (const { write } of [project, reference])
    for (const [name, text] of Object.entries(LOCK_SERVICE)) write(name, text);
  await lockproof(['check', '--fix'], { cwd: reference.folder });

  const workbench = await vscode.open(project.folder);
  await workbench.openFile('redis-locker.ts');
  await workbench.waitForSquiggle('error');
  const [first = ''] = await workbench.openQuickFixes(12, 20);
  await workbench.pickQuickFix(first);
  const preview = workbench.page.locator('.bulk-edit-panel');
  await preview.locator('.monaco-list-row', { hasText: 'locker.ts' }).first().waitFor();
  await preview.getByRole('button', { name: 'Apply' }).click();
  await workbench.saveAllUntil('the fixed files', () =>
    ['locker.ts', 'redis-locker.ts', 'store.ts'].every((name) => project.read(name).includes('token')),
  );
  expect(readService(project)).toEqual(readService(reference));
});
