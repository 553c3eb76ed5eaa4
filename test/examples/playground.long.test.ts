/** The playground in a real browser, on a real PostgreSQL: a sale in which everything breaks. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { openPlayground, type Playground } from 'order-inventory/playground/playground.js';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { requireBrowser } from '../../scripts/setup/tools.mjs';
import { startBrowser } from '../e2e/workbench/browser.ts';
import { startPostgresServer, type PostgresServer } from '../support/postgres-server.ts';

const PICTURES = process.env.PICTURES ?? join(import.meta.dirname, '../../artifacts/playground');
/** Below the test's own timeout, so that a failure names the step. */
const STEP_TIMEOUT_MS = 240_000;

let postgres: PostgresServer;
let playground: Playground;
let browser: Browser;

beforeAll(async () => {
  mkdirSync(PICTURES, { recursive: true });
  postgres = await startPostgresServer();
  const { host, user, database } = postgres.address;
  const databaseUrl = `postgres://${user}@localhost/${database}?host=${encodeURIComponent(host)}`;
  playground = await openPlayground({ databaseUrl, port: 0 });
  browser = await startBrowser(requireBrowser());
}, 120_000);
afterAll(async () => {
  await browser.close();
  await playground.close();
  await postgres.stop();
});

async function openPage(locale: string): Promise<Page> {
  const page = await browser.newPage({ locale, viewport: { width: 1100, height: 800 } });
  page.setDefaultTimeout(STEP_TIMEOUT_MS);
  await page.goto(playground.url);
  return page;
}

/** The fault buttons are enabled only during a sale, which a slow browser could miss. Returns a function that resumes the updates. */
async function freezeOnceRunning(page: Page): Promise<() => void> {
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  let hasSeenSale = false;
  await page.route('**/state', async (route) => {
    if (hasSeenSale) return resumed.then(() => route.continue());
    const response = await route.fetch();
    hasSeenSale = response.ok() && ((await response.json()) as { running: boolean }).running;
    await route.fulfill({ response });
  });
  return resume;
}

test('an order is placed once for each idempotency key', async () => {
  const send = async (headers: Record<string, string>, units: number): Promise<unknown[]> => {
    const response = await fetch(`${playground.url}/right/0/orders`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify({ sku: 'book', units }),
    });
    return [response.status, ((await response.json()) as { state?: string }).state];
  };
  expect(await send({ 'idempotency-key': 'a' }, 150)).toEqual([201, 'placed']);
  expect(await send({ 'idempotency-key': 'a' }, 150)).toEqual([201, 'placed']);
  expect(await send({ 'idempotency-key': 'b' }, 51)).toEqual([409, 'rejected']);
  expect(await send({ 'idempotency-key': 'c' }, 50)).toEqual([201, 'placed']);
  expect(await send({ 'idempotency-key': 'd' }, 0)).toEqual([400, undefined]);
  expect(await send({}, 1)).toEqual([400, undefined]);
});

test('1,000 orders, 50 in flight: the usual lock oversells, with Lockproof stock, orders and payments agree', async () => {
  // A page draws its charts from the states that it has polled, so both pictured pages are open from the start.
  const chinese = await openPage('zh-CN');
  const page = await openPage('en-US');
  const resumeUpdates = await freezeOnceRunning(page);
  await page.click('text=Start the sale');
  await page.click('text=Silence the network');
  await page.locator('#customers').fill('80');
  await page.click('text=Pause a holder');
  resumeUpdates();
  await page.waitForSelector('#start:enabled');

  const verdict = (shop: string): Promise<string | null> => page.textContent(`#${shop} .verdict`);
  expect(await verdict('right')).toBe('Stock, orders and payments agree');
  expect(await verdict('wrong')).toMatch(/^[1-9]\d* sold that never existed$/);
  expect(await page.textContent('#right [data-figure=units] .value')).toBe('0');
  expect(await page.textContent('#wrong [data-figure=units] .value')).toMatch(/^−/);
  const faults = await page.textContent('#right p.faults');
  for (const fault of ['holder paused', 'Redis killed', 'network silent']) expect(faults).toContain(fault);
  expect(await page.textContent('output')).toBe('80');
  const lateVisitor = await openPage('zh-CN');
  for (const other of [chinese, lateVisitor])
    await other.locator('#right', { hasText: '库存、订单和付款完全一致' }).waitFor();

  await page.mouse.move(0, 0);
  await page.screenshot({ path: join(PICTURES, 'sale.png'), fullPage: true });
  await chinese.screenshot({ path: join(PICTURES, 'sale.zh-CN.png'), fullPage: true });
});
