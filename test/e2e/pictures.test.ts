/** The pictures of the READMEs, in both languages. Each is taken once the window says what it should. */
import { readFileSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createProject } from '../extension/support/project.ts';
import { FINISH, GUARDED_KV, KV_CALLER, MUTEX, mutexCaller } from '../extension/support/samples.ts';
import { ownVscode } from './workbench/vscode.ts';

/** Hides decorations that would clutter the pictures. */
const SETTINGS = {
  'breadcrumbs.enabled': false,
  'editor.stickyScroll.enabled': false,
  'editor.occurrencesHighlight': 'off',
  'editor.matchBrackets': 'never',
  'editor.renderLineHighlight': 'none',
  'editor.overviewRulerBorder': false,
  'editor.hover.above': false,
  'problems.showCurrentInStatus': false,
};
const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];
const OTHER_LOCKS = {
  'mutex.js': MUTEX,
  'backup.js': mutexCaller('backup'),
  'finish.js': FINISH,
  'kv.js': GUARDED_KV,
  'payout.js': KV_CALLER,
};

const LANGUAGES = [
  {
    locale: 'en',
    end: '',
    drawing: 'race.svg',
    title: 'Show the race',
    view: 'Redis Locks',
  },
  {
    locale: 'zh-cn',
    end: '.zh-CN',
    drawing: 'race.zh-cn.svg',
    title: '显示竞态',
    view: 'Redis 锁',
  },
] as const;

describe.each(LANGUAGES)('in $locale', async ({ locale, end, drawing, title, view }) => {
  const vscode = await ownVscode({ locale, settings: SETTINGS });

  it('speaks the language of VS Code', async () => {
    const project = createProject();
    onTestFinished(project.remove);
    // A new user has no runtime.
    rmSync(resolve(project.folder, 'node_modules/lockproof'));
    project.write('package.json', '{ "type": "module", "dependencies": { "ioredis": "^5.11.1" } }');
    const workbench = await vscode.open(project.folder);
    const { page } = workbench;
    const tabs = page.locator('.editor-group-container.active > .title');
    await page.setViewportSize({ width: 1000, height: 740 });

    await workbench.openFile('stock.ts');
    await page.keyboard.press('Control+B'); // the side bar would hide half of the code
    await workbench.waitForSquiggle('error');
    await workbench.waitForProblems('lockproof', FOUND);
    await workbench.saveArtifact(`findings${end}`);
    await page.keyboard.press('Control+J');

    expect(await workbench.openQuickFixes(15, 11)).toContain(title);
    await workbench.saveArtifact(`quick-fix${end}`);
    await page.keyboard.press('Escape');

    const hover = await workbench.openHover(15, 25); // behind the call, where TypeScript has nothing to add
    await hover.hover(); // waits until it has its size
    await workbench.screenshot(`hover${end}`, tabs, hover);

    await hover.getByText(title).click();
    await page.setViewportSize({ width: 1400, height: 620 });
    for (const [name, text] of Object.entries(OTHER_LOCKS)) project.write(name, text);
    await page.locator('.part.activitybar').getByRole('tab', { name: view }).click();
    await workbench.lockRows.first().waitFor();
    await workbench.saveArtifact(`open-locks${end}`);
    await page.locator('.part.sidebar').hover();
    await page.locator('.part.sidebar .title-actions .action-label.codicon').first().click();
    await page.locator('.notification-list-item .monaco-button').first().waitFor();
    await workbench.runCommand('Notifications: Clear All Notifications');
    const parts = [page.locator('.part.activitybar'), page.locator('.part.editor')];
    await workbench.screenshot(`locks${end}`, ...parts);

    project.write('.vscode/settings.json', '{ "workbench.colorTheme": "Default Dark Modern" }');
    await workbench.webview.locator('body.vscode-dark').waitFor();
    await workbench.openFile('stock.ts');
    await (await workbench.openHover(15, 25)).hover();
    await workbench.saveArtifact(`dark${end}`);
    await page.keyboard.press('Escape');
    await workbench.webview.locator('a.button').click();
    await workbench.webview.locator('li.fixed a').click();
    await page.locator('.view-overlays [class*="TextEditorDecorationType"]').waitFor();
    await workbench.lockRows.filter({ hasText: 'order:lock:*' }).locator('.codicon-pass').waitFor();
    await workbench.screenshot(`fixed${end}`, ...parts);
    await workbench.save('stock.ts');
    const readme = readFileSync(resolve(import.meta.dirname, `../../extension/README${end}.md`), 'utf8');
    const added = readme.split('\n').flatMap((line) => (line.startsWith('+') ? line.slice(1).trim() : []));
    expect(added.filter((line) => !project.read('stock.ts').includes(line))).toEqual([]);

    for (const [name, file, style] of [
      [`race${end}`, drawing, 'width: 900px; background: #fff'],
      ['icon', 'icon.svg', 'width: 256px'],
    ] as const) {
      const svg = readFileSync(resolve(import.meta.dirname, '../../extension/media', file), 'utf8');
      await page.setContent(`<div style="${style}">${svg}</div>`);
      await workbench.screenshot(name, page.locator('svg'));
    }
  });
});
