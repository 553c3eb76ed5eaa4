/** Beside an extension that shows what the workspace's own ESLint reports, with the same rules. */
import { expect, inject, it, onTestFinished } from 'vitest';
import { createProject, wrongLock } from '../extension/support/project.js';
import { ownVscode } from './workbench/vscode.js';

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];
const CONFIG = `import parser from '@typescript-eslint/parser';
import lockproof from 'eslint-plugin-lockproof';
export default [{ ignores: ['old.ts'] }, { files: ['**/*.ts'], languageOptions: { parser } }, lockproof.configs.recommended];
`;

const vscode = await ownVscode({ extensions: [inject('places').eslint] });

// https://github.com/vscode-shellcheck/vscode-shellcheck/issues/1541
it('shows no finding twice, and none in a file that ESLint ignores', async () => {
  const project = createProject(['eslint', 'eslint-plugin-lockproof', '@typescript-eslint/parser']);
  onTestFinished(project.remove);
  project.write('eslint.config.mjs', CONFIG);
  const workbench = await vscode.open(project.folder);

  await workbench.openFile('stock.ts');
  await workbench.waitForProblems('eslint', FOUND);
  await workbench.waitForProblems('lockproof', []);
  await workbench.screenshot('beside-eslint');
  // Who shows a finding repairs it; only the picture of the race is ours alone.
  expect(await workbench.openQuickFixes(15, 11)).toEqual(['Show the race']);
  await workbench.page.keyboard.press('Escape');

  project.write('old.ts', wrongLock);
  await workbench.openFile('old.ts');
  await workbench.waitForLanguageStatus(/ESLint ignores this file/);
  await workbench.waitForProblems('lockproof', []);

  await workbench.openFile('stock.ts');
  project.write('.vscode/settings.json', '{ "lockproof.hideDuplicates": false }');
  await workbench.waitForProblems('lockproof', FOUND);
});
