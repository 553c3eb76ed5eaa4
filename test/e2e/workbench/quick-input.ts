/** The quick input: where commands, files and places are chosen. */
import type { Locator, Page } from 'playwright-core';
import { poll, succeeds } from './poll.ts';

const WIDGET = '.quick-input-widget:visible';

/**
 * Opens a quick input with `key` and types into it. While the workbench starts a key may be lost, and an editor that comes to the
 * front closes the input, so the key is pressed again.
 */
export async function quickInput(page: Page, key: string, text: string): Promise<Locator> {
  const input = page.locator(`${WIDGET} .quick-input-box input`);
  await poll(`the quick input of ${key}`, async () => {
    await page.keyboard.press(key);
    return succeeds(input.fill(text, { timeout: 3_000 }));
  });
  return input;
}

/** The row of the open quick input with exactly this label. @param state `.focused` for the one that Enter takes */
export function quickInputRow(page: Page, label: string, state = ''): Locator {
  const exact = new RegExp(`^\\s*${RegExp.escape(label)}\\s*$`);
  const rows = page.locator(`${WIDGET} .quick-input-list .monaco-list-row${state}`);
  return rows.filter({ has: page.locator('.label-name', { hasText: exact }) }).first();
}
