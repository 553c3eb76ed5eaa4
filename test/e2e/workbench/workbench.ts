/** A VS Code window, used by keyboard as a person would. Selectors hold for VS Code 1.133 to 1.151. */
import { rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { FrameLocator, Locator, Page } from 'playwright-core';
import type { Places } from '../global-setup.ts';
import { poll, succeeds } from './poll.ts';
import { readProblems, type Problem } from './problems.ts';
import { quickInput, quickInputRow } from './quick-input.ts';

const EDITOR = '.editor-group-container.active';
const MENU_ENTRY = '.action-widget .actionList .monaco-list-row.action';

export class Workbench {
  /** For actions that have no method here. */
  readonly page: Page;
  readonly #path: string;
  readonly #places: Pick<Places, 'pictures' | 'failures'>;
  /** Where the quick-fix menu was opened last. */
  #menuPlace: readonly [line: number, column: number] = [1, 1];

  /** @param path the folder or `.code-workspace` file to show @param places folders for screenshots */
  constructor(page: Page, path: string, places: Pick<Places, 'pictures' | 'failures'>) {
    this.page = page;
    this.#path = path;
    this.#places = places;
  }

  /** The content of the open webview, such as a page of a rule. */
  get webview(): FrameLocator {
    return this.page.frameLocator('iframe.webview').frameLocator('iframe#active-frame');
  }

  /** The rows of the "Redis Locks" view, once a scan has opened it. */
  get lockRows(): Locator {
    return this.page.locator('.part.sidebar .customview-tree .monaco-list-row');
  }

  /** Opens the hover at a 1-based place, and waits for Lockproof's links in it. */
  async openHover(line: number, column: number): Promise<Locator> {
    await this.goTo(line, column);
    const link = this.page.locator('a[data-href^="command:lockproof."]');
    const hover = this.page.locator('.monaco-hover:visible', { has: link });
    // A hover closes if the mouse rests elsewhere on the editor, as it does after a click.
    await poll('the hover', async () => {
      await this.page.mouse.move(0, 0);
      await this.page.keyboard.press('Control+K');
      await this.page.keyboard.press('Control+I');
      return succeeds(hover.waitFor({ timeout: 15_000 }));
    });
    return hover;
  }

  /** Loads the window; it is ready once the explorer has its rows, which come from the server, and follows the disk. */
  async load(url: string): Promise<void> {
    const kind = this.#path.endsWith('.code-workspace') ? 'workspace' : 'folder';
    await this.page.goto(`${url}/?${new URLSearchParams({ [kind]: this.#path }).toString()}`);
    await this.page.locator('.part.sidebar .explorer-folders-view .monaco-list-row').first().waitFor();
    await this.#waitForFileWatcher(kind === 'folder' ? this.#path : dirname(this.#path));
  }

  /**
   * Waits until the explorer sees a file come and go. VS Code starts its file watcher some time after the window, on a busy
   * machine most of a minute, and never reports the changes from before.
   */
  async #waitForFileWatcher(folder: string): Promise<void> {
    let attempts = 0;
    await poll('the file watcher', async () => {
      const name = `watched-${++attempts}.txt`;
      const row = this.page.locator('.explorer-folders-view .monaco-list-row', { hasText: name });
      writeFileSync(join(folder, name), '');
      const isListed = await succeeds(row.waitFor({ timeout: 5_000 }));
      rmSync(join(folder, name));
      // The explorer's first look at the folder may list the file too.
      return isListed && succeeds(row.waitFor({ state: 'detached', timeout: 5_000 }));
    });
  }

  /** Runs a command by the title that the palette shows. */
  async runCommand(title: string): Promise<void> {
    await (await this.findCommand(title)).click();
  }

  /** Takes an entry of the list that a command has opened. */
  async choose(label: string): Promise<void> {
    await quickInputRow(this.page, label).click();
  }

  /** Opens the palette at a command. */
  async findCommand(title: string): Promise<Locator> {
    await quickInput(this.page, 'F1', `>${title}`);
    const row = quickInputRow(this.page, title);
    await row.waitFor();
    return row;
  }

  /** Opens a file, by its path in the folder or an absolute one, and waits until the cursor is in it. */
  async openFile(path: string): Promise<void> {
    await this.openEditor(path);
    await this.page.locator(`${EDITOR} .monaco-editor.focused .view-lines`).waitFor();
  }

  /** The same for other editors, such as a notebook. */
  async openEditor(path: string): Promise<void> {
    await quickInput(this.page, 'Control+P', path.startsWith('/') ? path : join(this.#path, path));
    // Another file has the focus until the list is filtered.
    await quickInputRow(this.page, basename(path), '.focused').waitFor();
    await this.page.keyboard.press('Enter');
    await this.page.locator(`${EDITOR} .tab.active[data-resource-name="${basename(path)}"]`).waitFor();
  }

  /** Puts the cursor at a 1-based place of the active editor. */
  async goTo(line: number, column: number): Promise<void> {
    const input = await quickInput(this.page, 'Control+G', `:${line}:${column}`);
    await this.page.keyboard.press('Enter');
    await input.waitFor({ state: 'hidden' });
    // The column shown there counts a tab as several.
    const place = this.page.locator('[id="status.editor.selection"]', {
      hasText: new RegExp(`\\b${line}\\b`),
    });
    await place.waitFor();
  }

  /** Copies all of a file, and pastes it at the end of another one. */
  async pasteFile(from: string, to: string): Promise<void> {
    await this.openFile(from);
    await this.page.keyboard.press('Control+A');
    await this.page.keyboard.press('Control+C');
    await this.openFile(to);
    await this.page.keyboard.press('Control+End');
    await this.page.keyboard.press('Control+V');
  }

  async waitForSquiggle(severity: Problem['severity']): Promise<void> {
    await this.page.locator(`${EDITOR} .squiggly-${severity}`).first().waitFor();
  }

  /** Opens the Problems panel and waits until it shows exactly these findings of one source, in any order. */
  async waitForProblems(source: string, codes: readonly string[]): Promise<Problem[]> {
    const panel = this.page.locator('.markers-panel');
    await poll('the Problems panel', async () => {
      if (await panel.isVisible()) return true;
      await this.page.keyboard.press('Control+Shift+M');
      return succeeds(panel.waitFor({ timeout: 3_000 }));
    });
    // VS Code writes `source(code)`, so our own findings go without the prefix.
    const expected = codes
      .map((code) => code.replace(`${source}/`, ''))
      .sort()
      .join();
    let found = '';
    const problems = await poll(
      () => `the problems [${expected}] of ${source}; the last were [${found}]`,
      async () => {
        const own = (await readProblems(this.page)).filter((problem) => problem.source === source);
        found = own
          .map(({ code }) => code)
          .sort()
          .join();
        return found === expected && own;
      },
    );
    return problems;
  }

  /** Opens the quick-fix menu at a 1-based place of the active editor. Returns the titles in it. */
  async openQuickFixes(line: number, column: number): Promise<string[]> {
    this.#menuPlace = [line, column];
    // Where the mouse rests, a hover may come up over the menu.
    await this.page.mouse.move(0, 0);
    await this.goTo(line, column);
    // VS Code asks for the light bulb 250 ms after the cursor has moved, which cancels a menu's request. The page runs its timers in order.
    await this.page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 250)));
    const entries = this.page.locator(MENU_ENTRY);
    await poll('the quick-fix menu', async () => {
      await this.page.keyboard.press('Control+.');
      if (await succeeds(entries.first().waitFor({ timeout: 20_000 }))) return true;
      // In a menu that opens late, the next Ctrl+. would accept the first entry.
      await this.page.keyboard.press('Escape');
      return false;
    });
    return (await entries.locator('.title').allInnerTexts()).map((title) => title.trim());
  }

  /** Takes an entry of the open quick-fix menu, by keyboard: until the mouse moves, an invisible block covers the menu. */
  async chooseQuickFix(title: string): Promise<void> {
    const before = await this.editorText();
    await this.pickQuickFix(title);
    await poll('the edit of the quick fix', async () => (await this.editorText()) !== before);
  }

  /** The same for an entry that makes no edit. */
  async pickQuickFix(title: string): Promise<void> {
    const focused = this.page.locator(`${MENU_ENTRY}.focused .title`).first();
    await poll(`the menu entry ${title}`, async () => {
      // The menu closes when anything else takes the focus.
      if ((await this.page.locator(MENU_ENTRY).count()) === 0) await this.openQuickFixes(...this.#menuPlace);
      // Unlike `innerText`, this does not wait for a menu that has closed meanwhile.
      if ((await focused.allInnerTexts())[0]?.trim() === title) return true;
      await this.page.keyboard.press('ArrowDown');
      return false;
    });
    await this.page.keyboard.press('Enter');
  }

  /** Saves a file's edits. Its tab is marked only some time after an edit, and a webview may have the focus. */
  async save(name: string): Promise<void> {
    const edited = this.page.locator(`.tab.dirty[data-resource-name="${name}"]`);
    await edited.waitFor();
    await poll(`${name} to be saved`, async () => {
      await this.runCommand('File: Save All Files');
      return succeeds(edited.waitFor({ state: 'detached', timeout: 5_000 }));
    });
  }

  /** Saves until that has had its effect: VS Code gives up on repairs that take too long, as on a busy machine. */
  async saveUntil(effect: string, holds: () => boolean): Promise<void> {
    await poll(effect, async () => {
      await this.page.keyboard.press('Control+S');
      await this.page.locator(`${EDITOR} .tab.active.dirty`).waitFor({ state: 'detached' });
      return holds();
    });
  }

  /** Saves all files until that has had its effect, and no write is pending. An edit or an undo reaches one file after the other. */
  async saveAllUntil(effect: string, holds: () => boolean): Promise<void> {
    const unsaved = this.page.locator('.activitybar [aria-label*="unsaved file"]');
    await poll(effect, async () => {
      await this.runCommand('File: Save All Files');
      return holds() && (await unsaved.count()) === 0;
    });
  }

  async closeFile(): Promise<void> {
    const tab = this.page.locator(`${EDITOR} .tab.active`);
    const name = await tab.getAttribute('data-resource-name');
    await this.runCommand('View: Close Editor');
    await this.page.locator(`.tab[data-resource-name="${name ?? ''}"]`).waitFor({ state: 'detached' });
  }

  /** The lines of the active editor that are on screen. */
  async editorText(): Promise<string> {
    const lines = await this.page.locator(`${EDITOR} .view-lines .view-line`).allInnerTexts();
    return lines.join('\n').replaceAll('\u00a0', ' '); // the editor keeps its spaces from collapsing
  }

  /** The text of a notification that matches, once it is there. */
  async waitForNotification(text: RegExp): Promise<string> {
    const message = this.page.locator('.notification-list-item-message', { hasText: text }).first();
    await message.waitFor();
    return message.innerText();
  }

  /** Presses Cancel on a progress notification, and waits until it is gone. */
  async cancelProgress(text: RegExp): Promise<void> {
    const message = this.page.locator('.notification-list-item-message', { hasText: text });
    const item = this.page.locator('.notification-list-item', { has: message });
    await item.getByRole('button', { name: 'Cancel' }).click();
    await item.waitFor({ state: 'detached' });
  }

  /** What the language status of the active document says of Lockproof. */
  async waitForLanguageStatus(text: RegExp): Promise<void> {
    const entry = this.page.locator('.hover-language-status', { hasText: text }).first();
    // The hover closes when its window loses the focus, so it is opened until it says so.
    await poll(`the language status ${String(text)}`, async () => {
      await this.page.mouse.move(0, 0); // an older hover may cover the place
      const item = this.page.locator('.part.statusbar [id="status.languageStatus"]');
      return succeeds(item.hover({ timeout: 2_000 }).then(() => entry.waitFor({ timeout: 2_000 })));
    });
  }

  /** Takes a picture of the window, or of the smallest rectangle that holds the given parts of it. */
  async screenshot(name: string, ...parts: Locator[]): Promise<void> {
    const path = join(this.#places.pictures, `${name}.png`);
    const area = parts.length > 0 && { clip: await rectangleAround(parts) };
    await this.page.screenshot({ path, omitBackground: true, ...area });
  }

  /** Takes a picture that is not for the READMEs. */
  async saveArtifact(name: string): Promise<void> {
    const file = `${name.replaceAll(/[^\w.-]+/g, '-')}.png`;
    await this.page.screenshot({ path: join(this.#places.failures, file) });
  }
}

async function rectangleAround(parts: readonly Locator[]) {
  const boxes = (await Promise.all(parts.map((part) => part.boundingBox()))).filter((box) => box !== null);
  const x = Math.min(...boxes.map((box) => box.x));
  const y = Math.min(...boxes.map((box) => box.y));
  const right = Math.max(...boxes.map((box) => box.x + box.width));
  const bottom = Math.max(...boxes.map((box) => box.y + box.height));
  return { x, y, width: right - x, height: bottom - y };
}
