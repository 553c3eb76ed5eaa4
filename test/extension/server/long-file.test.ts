/** A long file is analysed once typing has stopped, unless the edit is in lock code. */
import { afterAll, expect, it, onTestFinished } from 'vitest';
import type { Diagnostic } from 'vscode-languageserver/node';
import { until } from '../../support/until.ts';
import { LanguageServer } from '../support/language-server.ts';
import { createProject, wrongLock } from '../support/project.ts';

const LONG = `${wrongLock}${'// A line that makes the file long.\n'.repeat(500)}`;
const linesOf = (diagnostics: readonly Diagnostic[]): number[] =>
  diagnostics.map(({ range }) => range.start.line + 1);

const project = createProject();
const server = await LanguageServer.start(project.folder);
afterAll(async () => {
  await server.stop();
  project.remove();
});

async function openLongFile() {
  const document = await server.open(project.folder, 'stock.ts', 'typescript', LONG);
  onTestFinished(() => document.close());
  expect(linesOf(await document.diagnostics())).toEqual([8, 15]);
  return document;
}

it('moves the findings during typing, and offers no light bulb elsewhere, without an analysis', async () => {
  const document = await openLongFile();
  const analyses = server.statuses.length;
  // Sent together, so that even a busy machine makes no pause between them.
  const [, diagnostics, actions] = await Promise.all([
    document.change(LONG.replace('try {', 'try {\n    const started = Date.now();')),
    document.diagnostics(),
    document.codeActions(document.rangeOf('started')),
  ]);
  expect(linesOf(diagnostics)).toEqual([8, 16]);
  expect(actions).toEqual([]);
  expect(server.statuses).toHaveLength(analyses);
});

it('finds what an ordinary line has changed once typing has stopped', async () => {
  const document = await openLongFile();
  await document.change(LONG.replace('if (!locked) return false;', ''));
  await until('the ignored acquire is reported', async () =>
    (await document.diagnostics()).some(({ code }) => code === 'lockproof/no-unchecked-acquire'),
  );
});

it.each([
  ['a finding', LONG.replace('await redis.del(key);', ''), [8]],
  [
    'a directive',
    LONG.replace(
      '// Release the lock even if the work failed.',
      '// lockproof-disable-next-line no-blind-release',
    ),
    [8],
  ],
])('analyses an edit to %s at once', async (_, text, lines) => {
  const document = await openLongFile();
  await document.change(text);
  expect(linesOf(await document.diagnostics())).toEqual(lines);
});
