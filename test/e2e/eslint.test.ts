/** Beside an extension that shows what the workspace's own ESLint reports, with the same rules. */
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished } from 'vitest';
import { createProject, repairedLock, wrongLock } from '../extension/support/project.ts';
import { ownVscode } from './workbench/vscode.ts';
import type { Workbench } from './workbench/workbench.ts';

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
});

describe('saving beside another provider of source.fixAll, whose edits move lines', () => {
  const project = createProject(['eslint', '@typescript-eslint/parser']);
  let workbench: Workbench;
  afterAll(project.remove);
  beforeAll(async () => {
    project.write(
      'eslint.config.mjs',
      `import parser from '@typescript-eslint/parser';
      const rules = { 'no-multiple-empty-lines': ['error', { max: 1, maxBOF: 0 }] };
      export default [{ files: ['**/*.ts'], languageOptions: { parser }, rules }];`,
    );
    workbench = await vscode.open(project.folder);
    await workbench.openFile('stock.ts');
    await workbench.waitForProblems('lockproof', FOUND);
    await workbench.closeFile();
  });

  it.each([
    ['Lockproof', 'Lockproof: Restart Server'],
    ['the other', 'Restart the ESLint stand-in'],
  ])('garbles nothing if %s comes first', async (first, restart) => {
    await workbench.runCommand(restart);
    const cases = [
      [['source.fixAll'], wrongLock],
      [['source.fixAll', 'source.fixAll.lockproof'], repairedLock],
      [['source.fixAll.lockproof', 'source.fixAll.eslint'], repairedLock],
    ] as const;
    for (const [index, [kinds, expected]] of cases.entries()) {
      const name = `${first.replace(' ', '-')}-${index}.ts`;
      const onSave = Object.fromEntries(kinds.map((kind) => [kind, 'explicit']));
      project.write('.vscode/settings.json', JSON.stringify({ 'editor.codeActionsOnSave': onSave }));
      // A save fixes no lock whose key is wrong in another file too.
      const withOwnKey = (text: string): string => text.replace('order:', `${name.toLowerCase()}:`);
      project.write(name, `\n\n\n${withOwnKey(wrongLock)}`);
      await workbench.openFile(name);
      await workbench.waitForProblems('lockproof', FOUND);
      await workbench.saveUntil(`the result of ${kinds.join()}`, () => {
        const saved = project.read(name);
        // VS Code truncates the file before it writes.
        if (saved !== '') expect([wrongLock, repairedLock].map(withOwnKey)).toContain(saved.trimStart());
        return saved === withOwnKey(expected);
      });
      await workbench.closeFile();
    }
  });
});
