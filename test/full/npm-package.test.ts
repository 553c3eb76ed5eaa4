/** The language server as other editors get it: packed, installed from the tarball, started by its name. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { projectForTest } from '../support/project.ts';
import { install, pack, writeProject } from './support.ts';
import { LanguageServer } from '../extension/support/language-server.ts';
import { wrongLock } from '../extension/support/project.ts';

it('lints and tells the story after an install from npm', async () => {
  const { folder } = projectForTest();
  writeProject(folder, 'module', {});
  await install(folder, [await pack('extension/language-server', folder)]);
  const bundle = realpathSync(join(folder, 'node_modules/.bin/lockproof-language-server'));
  const server = await LanguageServer.start(folder, { bundle });
  const document = await server.open(folder, 'stock.ts', 'typescript', wrongLock);
  expect(await document.diagnostics()).toHaveLength(2);
  expect(JSON.stringify(await document.hover('redis.del(key)'))).toContain('request A');
  expect(await server.stop()).toBe(0);
});
