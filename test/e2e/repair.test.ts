/** A lock without a fix: from its hover and its quick fix to the steps in the panel. */
import { afterAll, describe, expect, it } from 'vitest';
import { createProject } from '../extension/support/project.ts';
import { violationsIn } from './workbench/accessibility.ts';
import { poll } from './workbench/poll.ts';
import { ownVscode } from './workbench/vscode.ts';

const MARKUP = '</script><img src=x onerror=alert(1)>';
const KEY = `'sweep:lock:${MARKUP}'`;
const SWEEP = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function begin(queue) {
  if (!(await redis.set(${KEY}, 'on', 'PX', 8000, 'NX'))) return;
  await queue.add('sweep', { day: 1 });
}
export async function finish(job, db) {
  try {
    await db.sweep(job.data.day);
  } finally {
    await redis.del(${KEY});
  }
}
`;

describe.each([
  { locale: 'en', theme: 'Default Dark Modern', byHand: 'Repair by hand', copy: 'Copy' },
  { locale: 'zh-cn', theme: 'Default Light Modern', byHand: '手动修复', copy: '复制' },
] as const)('in $locale', async ({ locale, theme, byHand, copy }) => {
  const vscode = await ownVscode({ locale });
  const project = createProject();
  afterAll(project.remove);
  project.write('sweep.js', SWEEP);
  project.write('.vscode/settings.json', JSON.stringify({ 'workbench.colorTheme': theme }));

  it('shows every step as text, copies its code, and keeps it through an edit', async () => {
    const workbench = await vscode.open(project.folder);
    const { page, webview } = workbench;
    await workbench.openFile('sweep.js');
    await workbench.waitForSquiggle('error');
    // A hover does not wait long for its plan.
    const link = await poll('the repair', async () => {
      await page.keyboard.press('Escape');
      const found = (await workbench.openHover(11, 18)).getByRole('link', { name: byHand });
      return (await found.count()) > 0 && found;
    });
    const count = Number(/\d+/.exec(await link.innerText())?.[0]);
    await workbench.saveArtifact(`repair-hover.${locale}`);
    await page.keyboard.press('Escape');

    const titles = await workbench.openQuickFixes(11, 18);
    await workbench.pickQuickFix(titles.find((title) => title.startsWith(byHand)) ?? byHand);
    await webview.getByRole('heading', { name: byHand }).waitFor();
    await workbench.saveArtifact(`repair-panel.${locale}`);
    expect(await webview.locator('.repair li').count()).toBe(count);
    expect(await webview.locator('.race li.harm').count()).toBe(1);
    expect(await webview.locator('main :is(img, script)').count()).toBe(0);
    expect(await violationsIn(webview)).toEqual([]);

    const block = webview.locator('figure').first();
    const code = await block.locator('pre').textContent();
    await block.getByRole('link', { name: copy }).click();
    await expect.poll(() => page.evaluate('navigator.clipboard.readText()')).toBe(code);

    await webview.getByRole('link', { name: 'sweep.js:4' }).first().click();
    await page.locator('.monaco-editor.focused .active-line-number', { hasText: /^4$/ }).waitFor();
    await page.keyboard.press('Control+Home');
    await page.keyboard.press('Enter');
    await webview.getByRole('link', { name: 'sweep.js:12' }).first().click();
    await page.locator('.line-numbers.active-line-number', { hasText: /^12$/ }).waitFor();
    expect(await webview.locator('.repair li').count()).toBe(count);

    await page.setViewportSize({ width: 2200, height: 1000 });
    await webview.locator('.race li.harm').scrollIntoViewIfNeeded();
    await workbench.saveArtifact(`repair-wide.${locale}`);
    await webview.locator('.repair > p:last-child a').click();
    await page.locator('.tab', { hasText: 'no-blind-release' }).waitFor();
  });
});
