/** A project without Lockproof: from the problem at a helper's caller to a fix with the runtime that compiles. */
import { execFileSync, spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { addPlanGate, holdPlans } from '../extension/support/plan-gate.ts';
import { createProject, wrongLock } from '../extension/support/project.ts';
import { MUTEX, mutexCaller } from '../extension/support/samples.ts';
import { IS_DEEP } from '../support/depth.ts';
import { poll } from './workbench/poll.ts';
import { ownVscode } from './workbench/vscode.ts';
import type { Workbench } from './workbench/workbench.ts';

const typedCaller = (name: string): string =>
  mutexCaller(name).replace('(work)', '(work: () => Promise<void>)');

const SOURCES = {
  'mutex.ts': MUTEX.replaceAll('lock(key)', 'lock(key: string)'),
  'backup.ts': typedCaller('backup'),
  'sweep.ts': typedCaller('sweep'),
};
const FILES = {
  ...SOURCES,
  'package.json':
    '{ "name": "jobs", "private": true, "type": "module", "scripts": { "preinstall": "sh wait.sh" } }',
  'wait.sh': 'if [ -e ../slow ]; then echo "Compiling addon $$"; exec sleep 600; fi\n',
  '.gitignore': 'node_modules/\n*.tgz\n',
  Dockerfile: 'FROM node:26\nWORKDIR /app\nCOPY package*.json ./\nRUN npm ci\nCOPY . .\n',
  'tsconfig.json':
    '{ "compilerOptions": { "strict": true, "module": "nodenext", "noEmit": true, "skipLibCheck": true, "types": ["node"] } }',
  '.npmrc': 'offline=true\naudit=false\nfund=false\nupdate-notifier=false\n',
};

const LANGUAGES = [
  {
    locale: 'en',
    showRace: 'Show the race',
    fixLock: 'Fix this lock',
    fixFile: 'Fix All in File',
    fixWorkspace: 'Fix All in Workspace',
    view: 'Redis Locks',
    fix: 'Fix',
    planning: /^Planning the fixes/,
    cancelled: /You cancelled it/,
    fixed: 'Fixed: B keeps its lock',
    left: /^1 lock has no safe fix\. stock\.ts:8 .*\(stock\.ts:18\)/,
    repair: 'Repair by hand: store a new random token',
  },
  {
    locale: 'zh-cn',
    showRace: '显示竞态',
    fixLock: '修复这把锁',
    fixFile: '修复文件中的所有问题',
    fixWorkspace: '修复工作区中的所有问题',
    view: 'Redis 锁',
    fix: '修复',
    planning: /^正在生成修复/,
    cancelled: /安装已取消/,
    fixed: '已修复：B 的锁不受影响',
    left: /^有 1 把锁没有安全的修复。stock\.ts:8 .*（stock\.ts:18）/,
    repair: '手动修复：每次加锁都存入新的随机令牌',
  },
] as const;

describe.each(LANGUAGES.slice(0, IS_DEEP ? 2 : 1))(
  'in $locale',
  async ({
    locale,
    showRace,
    fixLock,
    fixFile,
    fixWorkspace,
    view,
    fix,
    planning,
    cancelled,
    fixed,
    left,
    repair,
  }) => {
    const vscode = await ownVscode({ locale });
    // The client and the compiler are installed one folder up, where npm leaves them alone.
    const outer = createProject(['typescript-7', '@types/node']);
    afterAll(outer.remove);
    for (const name of ['package.json', 'stock.ts', 'node_modules/lockproof'])
      rmSync(join(outer.folder, name));
    for (const [name, text] of Object.entries(FILES)) outer.write(`jobs/${name}`, text);
    const folder = join(outer.folder, 'jobs');
    addPlanGate(outer);
    const git = (...args: string[]) => execFileSync('git', args, { cwd: folder, encoding: 'utf8' });
    git('init', '--quiet');
    const countFixed = (): number =>
      Object.entries(SOURCES).filter(([name, text]) => outer.read(`jobs/${name}`) !== text).length;

    let workbench: Workbench;
    beforeAll(async () => {
      workbench = await vscode.open(folder);
    });
    const keepScreen = (name: string) => workbench.saveArtifact(`first-use-${name}.${locale}`);
    const clearNotifications = () => workbench.runCommand('Notifications: Clear All Notifications');
    const pickInstall = async (): Promise<void> => {
      await workbench.openFile('backup.ts');
      await workbench.waitForSquiggle('error');
      const titles = await workbench.openQuickFixes(9, 20);
      await keepScreen('menu');
      await workbench.pickQuickFix(titles.find((title) => title.includes('npm install')) ?? 'the install');
    };

    it('shows the problem at a caller, and its race and hover during plans that have Cancel', async () => {
      holdPlans(outer);
      await workbench.openFile('backup.ts');
      await workbench.waitForSquiggle('error');
      await workbench.waitForProblems('lockproof', ['require-unique-token', 'no-blind-release']);
      await workbench.openFile('backup.ts');
      await (await workbench.openHover(9, 20)).getByText(showRace).click();
      await workbench.webview.locator('li.harm').waitFor();
      await workbench.waitForNotification(planning);
      await keepScreen('race-planning');
      await workbench.cancelProgress(planning);

      await workbench.webview.getByRole('link', { name: fix, exact: true }).click();
      await workbench.cancelProgress(planning);

      // The click may have left the race's group active, where each file would get a second tab.
      await workbench.runCommand('View: Focus First Editor Group');
      await workbench.openFile('backup.ts');
      await workbench.runCommand(`Lockproof: ${fixFile}`);
      await workbench.waitForNotification(planning);
      await (await workbench.openHover(4, 25)).hover();
      await keepScreen('hover-planning');
      await workbench.cancelProgress(planning);
    });

    it('names the helper while it does not parse', async () => {
      await workbench.openFile('mutex.ts');
      await workbench.page.keyboard.press('Control+End');
      await workbench.page.keyboard.type('export * *');
      await workbench.openFile('backup.ts');
      await (await workbench.openHover(9, 20)).getByRole('link', { name: fix, exact: true }).click();
      await workbench.waitForNotification(/mutex\.ts:11/);
      await keepScreen('unparsed');
      await workbench.page.getByRole('button', { name: 'mutex.ts:11' }).click();
      await workbench.page.locator('.tab.active[data-resource-name="mutex.ts"]').waitFor();
      await workbench.runCommand('File: Revert File');
      await workbench.page.locator('.tab.dirty').waitFor({ state: 'detached' });
      await workbench.closeFile();
    });

    it('saves package.json before the install, shows its output, and cancels it', async () => {
      outer.write('slow', '');
      onTestFinished(() => {
        rmSync(join(outer.folder, 'slow'));
      });
      await workbench.openFile('package.json');
      await workbench.page.keyboard.press('Control+End');
      await workbench.page.keyboard.press('Enter');
      const unsaved = workbench.page.locator('.tab.dirty');
      await unsaved.waitFor();
      await pickInstall();
      const [pid = ''] = /\d+$/.exec(await workbench.waitForNotification(/Compiling addon \d+$/)) ?? [];
      await unsaved.waitFor({ state: 'detached' });
      await keepScreen('installing');
      await workbench.cancelProgress(/Compiling addon/);
      await workbench.waitForNotification(cancelled);
      expect(spawnSync('ps', ['-o', 'stat=', '-p', pid], { encoding: 'utf8' }).stdout).not.toMatch(/^[^Z]/);
      expect(outer.read('jobs/package.json')).toBe(`${FILES['package.json']}\n`);
      await clearNotifications();
    });

    it('fixes the workspace and undoes that, then adds the runtime, replays the fix and compiles', async () => {
      const { page } = workbench;
      const saveUntilFixed = (count: number) =>
        workbench.saveAllUntil(`${count} fixed files`, () => countFixed() === count);
      const preview = page.locator('.bulk-edit-panel');
      const undoFixes = async () => {
        await workbench.openFile('backup.ts');
        await page.keyboard.press('Control+Z');
        await poll('the old text', async () => (await workbench.editorText()).includes('isHeld'));
        await saveUntilFixed(0);
      };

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
      await undoFixes();
      // VS Code has closed the helper's document behind its tab, so these findings are the scan's.
      await page
        .locator('.tab[data-resource-name="mutex.ts"] :is(.monaco-decoration-badge, [class*="itemBadge"])')
        .waitFor();

      await pickInstall();
      await workbench.waitForNotification(/Dockerfile:4 .*COPY vendor/);
      await preview.locator('.monaco-list-row', { hasText: 'backup.ts' }).waitFor();
      await keepScreen('runtime');
      expect(git('ls-files', '--others', '--exclude-standard', 'vendor')).toMatch(/lockproof-[\d.]+tgz/);
      await preview.getByRole('button', { name: 'Apply' }).click();
      await saveUntilFixed(3);
      await clearNotifications();
      await workbench.webview.getByRole('heading', { name: fixed }).waitFor();
      await workbench.webview.locator('li.fixed', { hasText: "unlock('cron:backup', token)" }).waitFor();
      await keepScreen('replay');
      await undoFixes();

      await workbench.waitForSquiggle('error');
      const titles = await workbench.openQuickFixes(9, 20);
      await workbench.pickQuickFix(titles.find((title) => title.startsWith(fixLock)) ?? fixLock);
      await preview.getByRole('button', { name: 'Apply' }).click();
      await saveUntilFixed(2);

      await workbench.openFile('sweep.ts');
      await workbench.waitForSquiggle('error');
      await workbench.runCommand(`Lockproof: ${fixFile}`);
      // This is the helper's last caller without a token, so the helper loses its fallback.
      await preview.locator('.monaco-list-row', { hasText: 'mutex.ts' }).waitFor();
      await preview.getByRole('button', { name: 'Apply' }).click();
      await saveUntilFixed(3);
      await workbench.waitForProblems('lockproof', []);
      expect(outer.read('jobs/mutex.ts')).not.toContain('optional token');
      expect(outer.read('jobs/mutex.ts')).toContain("from 'lockproof'");
      const tsc = join(outer.folder, 'node_modules/typescript-7/bin/tsc');
      expect(spawnSync(process.execPath, [tsc], { cwd: folder, encoding: 'utf8' })).toMatchObject({
        stdout: '',
        status: 0,
      });
    });

    it('says what Fix All has left, and its hover leads to the repair', async () => {
      const reader = "export const isBusy = async () => (await redis.get('order:lock:1')) === 'locked';\n";
      outer.write('jobs/stock.ts', wrongLock + reader);
      await workbench.openFile('stock.ts');
      await workbench.waitForSquiggle('error');
      await workbench.runCommand(`Lockproof: ${fixFile}`);
      await workbench.waitForNotification(left);
      await keepScreen('left');
      await clearNotifications();

      const column = (wrongLock.split('\n')[7] ?? '').indexOf('.set(') + 3;
      // A hover does not wait long for its plan, which a busy machine may finish only for a later one.
      const hover = await poll('the repair', async () => {
        await workbench.page.keyboard.press('Escape');
        const opened = await workbench.openHover(8, column);
        return (await opened.getByText(repair).count()) > 0 && opened;
      });
      expect(await hover.getByRole('link', { name: fix, exact: true }).count()).toBe(0);
      await keepScreen('repair');
      await hover.locator('a[data-href^="command:lockproof.showRepair"]').click();
      await workbench.webview.getByRole('link', { name: 'stock.ts:18' }).first().waitFor();
    });

    it('shows a mistake in the configuration', async () => {
      const { page } = workbench;
      outer.write('jobs/lockproof.config.json', '{ "preset": "strikt" }');
      await page.locator('.markers-panel .monaco-list-row', { hasText: '"preset" ' }).waitFor();
      await keepScreen('configuration');
    });
  },
);
