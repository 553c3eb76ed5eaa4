/** A headless browser that reaches nothing but the VS Code server. */
import { chromium, type Browser, type Page } from 'playwright-core';
import { STEP_TIMEOUT_MS } from './poll.ts';

const ARGUMENTS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-dev-shm-usage',
  '--disable-background-networking',
];

export function startBrowser(executable: string): Promise<Browser> {
  return chromium.launch({ executablePath: executable, args: ARGUMENTS });
}

/** The READMEs' pictures are taken for high-density screens. */
const SCALE = process.env.PICTURES ? 2 : 1;

/**
 * Opens an empty page with a storage of its own.
 * @param origin the only place that may be reached
 * @param refused collects the blocked requests to other origins
 */
export async function openPage(browser: Browser, origin: string, refused: string[]): Promise<Page> {
  const context = await browser.newContext({
    viewport: { width: 1400, height: 900 },
    deviceScaleFactor: SCALE,
    locale: 'en-US',
  });
  context.setDefaultTimeout(STEP_TIMEOUT_MS);
  await context.grantPermissions(['clipboard-read', 'clipboard-write'], { origin });
  await context.route(
    (url) => url.origin !== origin && /^https?:$/.test(url.protocol),
    (route) => {
      refused.push(route.request().url());
      return route.abort();
    },
  );
  return context.newPage();
}
