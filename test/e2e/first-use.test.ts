/** A project without Lockproof: from the problem at a helper's caller to a fix with the runtime that compiles. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { createProject } from '../extension/support/project.js';
import { MUTEX, mutexCaller } from '../extension/support/samples.js';
import { poll } from './workbench/poll.js';
import { ownVscode } from './workbench/vscode.js';

const typedCaller = (name: string): string =>
  mutexCaller(name).replace('(work)', '(work: () => Promise<void>)');

const SOURCES = {
  'mutex.ts': MUTEX.replaceAll('lock(key)', 'lock(key: string)'),
  'backup.ts': typedCaller('backup'),
  'sweep.ts': typedCaller('sweep'),
};
const FILES = {
  ...SOURCES,
  'package.json': '{ "name": "jobs", "private": true, "type": "module" }',
  'tsconfig.json':
    '{ "compilerOptions": { "strict": true, "module": "nodenext", "noEmit": true, "skipLibCheck": true, "types": ["node"] } }',
  '.npmrc': 'offline=true\naudit=false\nfund=false\nupdate-notifier=false\n',
};

const LANGUAGES = [
  {
    locale: 'en',
    showRace: 'Show the race',
    fixFile: 'Fix All in File',
    fixWorkspace: 'Fix All in Workspace',
    view: 'Redis Locks',
  },
  {
    locale: 'zh-cn',
    showRace: '显示竞态',
    fixFile: '修复文件中的所有问题',
    fixWorkspace: '修复工作区中的所有问题',
    view: 'Redis 锁',
  },
] as const;

describe.each(LANGUAGES.slice(0, process.env.FULL ? 2 : 1))(
  'in $locale',
  async ({ locale, showRace, fixFile, fixWorkspace, view }) => {
    const vscode = await ownVscode({ locale });
    // The client and the compiler are installed one folder up, where npm leaves them alone.
    const outer = createProject(['typescript-7', '@types/node']);
    afterAll(outer.remove);
    for (const name of ['package.json', 'stock.ts', 'node_modules/lockproof'])
      rmSync(join(outer.folder, name));
    for (const [name, text] of Object.entries(FILES)) outer.write(`jobs/${name}`, text);
    const folder = join(outer.folder, 'jobs');
    const countFixed = (): number =>
      Object.entries(SOURCES).filter(([name, text]) => outer.read(`jobs/${name}`) !== text).length;

    it('sees the problem at a caller, adds the runtime, fixes and compiles', async () => {
      const workbench = await vscode.open(folder);
      const { page } = workbench;
      const keepScreen = (name: string) => workbench.saveArtifact(`first-use-${name}.${locale}`);
      const saveUntilFixed = (count: number) =>
        poll(`${count} fixed files`, async () => {
          await workbench.runCommand('File: Save All Files');
          return countFixed() === count;
        });
      const preview = page.locator('.bulk-edit-panel');

      await workbench.openFile('backup.ts');
      await workbench.waitForSquiggle('error');
      await workbench.waitForProblems('lockproof', ['require-unique-token', 'no-blind-release']);
      await workbench.openFile('backup.ts');
      const hover = await workbench.openHover(9, 20);
      await hover.hover();
      await keepScreen('hover');
      await hover.getByText(showRace).click();
      await workbench.webview.getByText('cron:backup').first().waitFor();

      await page.locator('.part.activitybar').getByRole('tab', { name: view }).click();
      await workbench.runCommand(`Lockproof: ${fixWorkspace}`);
      await preview.locator('.monaco-list-row', { hasText: 'backup.ts' }).waitFor();
      await keepScreen('workspace');
      expect(await preview.locator('input[type=checkbox]:not(:checked)').count()).toBe(0);
      expect(await workbench.lockRows.locator('.label-name').allInnerTexts()).toEqual([
        'unlock',
        'cron:backup',
        'cron:sweep',
      ]);
      await preview.getByRole('button', { name: 'Apply' }).click();
      await page.locator('.tab.dirty').nth(2).waitFor();
      await saveUntilFixed(3);
      await workbench.openFile('backup.ts');
      await page.keyboard.press('Control+Z');
      await poll('the old text', async () => (await workbench.editorText()).includes('isHeld'));
      await saveUntilFixed(0);
      // VS Code has closed the helper's document behind its tab, so these findings are the scan's.
      await page
        .locator('.tab[data-resource-name="mutex.ts"] :is(.monaco-decoration-badge, [class*="itemBadge"])')
        .waitFor();

      await workbench.waitForSquiggle('error');
      const titles = await workbench.openQuickFixes(9, 20);
      await keepScreen('menu');
      await workbench.pickQuickFix(titles.find((title) => title.includes('npm install')) ?? 'the install');
      await preview.locator('.monaco-list-row', { hasText: 'backup.ts' }).waitFor();
      await keepScreen('runtime');
      await preview.getByRole('button', { name: 'Apply' }).click();
      await saveUntilFixed(2);

      await workbench.openFile('sweep.ts');
      await workbench.waitForSquiggle('error');
      await workbench.runCommand(`Lockproof: ${fixFile}`);
      await saveUntilFixed(3);
      await workbench.waitForProblems('lockproof', []);
      expect(outer.read('jobs/mutex.ts')).toContain("from 'lockproof'");
      const tsc = join(outer.folder, 'node_modules/typescript-7/bin/tsc');
      expect(spawnSync(process.execPath, [tsc], { cwd: folder, encoding: 'utf8' })).toMatchObject({
        stdout: '',
        status: 0,
      });

      outer.write('jobs/lockproof.config.json', '{ "preset": "strikt" }');
      await page.locator('.markers-panel .monaco-list-row', { hasText: '"preset" ' }).waitFor();
      await keepScreen('configuration');
    });
  },
);
