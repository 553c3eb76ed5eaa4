/** `lockproof check --fix` on a lock that one function takes and another gives back, for callers in other files. */
import { rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createShop } from '../../extension/support/project.ts';
import { splitLocks } from '../../extension/support/shop.ts';
import { lockproof } from '../../support/hosts/command-line.ts';
import type { Project } from '../../support/project.ts';

let shop: Project;
beforeEach(() => {
  shop = createShop(['eslint', 'eslint-plugin-lockproof', '@typescript-eslint/parser']);
});
afterEach(() => {
  shop.remove();
});

const fix = (...args: string[]) => lockproof(['check', '--fix', ...args], { cwd: shop.folder });

/** The editor's tests prove that the shop then compiles, and passes its own tests. */
it('repairs both functions and every caller, and nothing is left to report', async () => {
  rmSync(shop.at('test/locks.test.ts'));
  const { code, stdout } = await fix();
  expect(stdout).toContain('Fixed 4 files: ');
  expect(shop.read('src/locks.ts')).toMatch(/function lockOrder\(\w+: string, token: string\)/);
  expect(shop.read('src/orders.ts')).toMatch(/unlockOrder\(\w+, token\)/);
  expect(code).toBe(0);
});

it('makes the token optional for a test that calls the functions, and leaves that test as it is', async () => {
  const before = shop.read('test/locks.test.ts');
  const { code, stdout } = await fix();
  expect(stdout).toContain('Fixed 4 files: ');
  expect(stdout).toContain('the helper keeps its old command for it (locks.test.ts:10)');
  expect(shop.read('test/locks.test.ts')).toBe(before);
  expect(shop.read('src/locks.ts')).toContain('unlockOrder(orderId: string, token?: string)');
  expect(shop.read('src/orders.ts')).toMatch(/unlockOrder\(\w+, token\)/);
  expect(code).toBe(0);
});

it('repairs a lock that one file takes and another releases', async () => {
  splitLocks(shop);
  expect(await fix()).toMatchObject({ code: 0 });
  expect(shop.read('src/locks.ts')).toMatch(/redis\.set\(.*, token, /);
  expect(shop.read('src/unlock.ts')).toContain('await redis.eval(RELEASE_LOCK_SCRIPT, 1,');
  expect(shop.read('src/orders.ts')).toMatch(/unlockOrder\(\w+, token\)/);
});

it('keeps the index of `map` out of the new parameter', async () => {
  shop.write(
    'src/batch.ts',
    "import { lockOrder } from './locks.js';\nexport const all = ['1', '2'].map(lockOrder);\n",
  );
  await fix();
  // The new call shows that the reply is ignored, and a fix that adds a finding is not safe.
  expect(shop.read('src/batch.ts')).toContain('.map(lockOrder)');
  await fix('--unsafe-fixes');
  expect(shop.read('src/locks.ts')).toContain(
    "lockOrder(orderId: string, token = 'locked'): Promise<boolean>",
  );
  expect(shop.read('src/batch.ts')).toContain('.map((key) => lockOrder(key))');
});

it('keeps the old calls, and their finding, in a package that others may import', async () => {
  shop.write('package.json', '{ "name": "shop", "type": "module", "exports": "./a.js" }');
  expect((await fix()).code).toBe(1);
  expect(shop.read('src/locks.ts')).toContain(
    "lockOrder(orderId: string, token = 'locked'): Promise<boolean>",
  );
  expect(shop.read('src/locks.ts')).toContain('if (token === undefined) {\n    await redis.del(');
  expect(shop.read('src/orders.ts')).toMatch(/unlockOrder\(\w+, token\)/);
});
