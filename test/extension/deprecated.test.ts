/** Deprecated settings keep their effect. */
import { expect, it, onTestFinished } from 'vitest';
import { LanguageServer } from './support/language-server.ts';
import { createProject, wrongLock } from './support/project.ts';

it('honours maxFileSizeKb and fixes', async () => {
  const project = createProject();
  const server = await LanguageServer.start(project.folder, { settings: { maxFileSizeKb: 1 } });
  onTestFinished(async () => {
    await server.stop();
    project.remove();
  });
  const text = wrongLock + '// padding\n'.repeat(100);
  const document = await server.open(project.folder, 'stock.ts', 'typescript', text);
  expect(await document.diagnostics()).toEqual([]);
  expect(server.statuses).toMatchObject([{ state: 'skipped', reason: 'Larger than 1 KB.' }]);

  await server.configure({ fixes: 'suggest-only' });
  const [quickFix] = await document.codeActions(document.rangeOf('redis.del(key)'));
  expect(JSON.stringify(quickFix?.edit)).toContain('releaseLease');
  expect(await document.fixAll()).toEqual([]);
});
