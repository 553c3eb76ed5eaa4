/** Code that a user tries out: in an untitled document, or as an acquire without a release. */
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { TextDocumentEdit, type WorkspaceEdit } from 'vscode-languageserver/node';
import { AnnotateRequest, OpenLocksRequest } from '../../../extension/src/protocol/messages.ts';
import { LanguageServer } from '../support/language-server.ts';
import type { OpenDocument } from '../support/open-document.ts';
import { createProject, wrongLock } from '../support/project.ts';
import { FINISH, LONE_ACQUIRE, REDIS, START } from '../support/samples.ts';

const project = createProject();
project.write('finish.js', FINISH);
const server = await LanguageServer.start(project.folder, { isExtension: true });
afterAll(async () => {
  await server.stop();
  project.remove();
});

async function open(name: string, text: string): Promise<OpenDocument> {
  const isUntitled = name.startsWith('untitled:');
  if (!isUntitled) project.write(name, text);
  const document = await (isUntitled
    ? server.openUri(name, 'typescript', text)
    : server.open(project.folder, name, 'typescript', text));
  onTestFinished(() => document.close());
  return document;
}

const listEdited = (edit: WorkspaceEdit | null | undefined): string[] =>
  (edit?.documentChanges ?? [])
    .filter((each) => TextDocumentEdit.is(each))
    .map((each) => each.textDocument.uri);

const findNotALock = async (document: OpenDocument, part: string) =>
  (await document.codeActions(document.rangeOf(part))).find(({ title }) => title === 'Not a lock');

it('keeps an untitled document apart from a project file with the same key', async () => {
  const [example, stock] = [await open('untitled:Untitled-1', wrongLock), await open('stock.ts', wrongLock)];
  for (const document of [example, stock]) {
    const [fix] = await document.codeActions(document.rangeOf('redis.del'));
    expect(listEdited(fix?.edit)).toEqual([document.uri]);
    expect(listEdited((await document.fixAll())[0]?.edit)).toEqual([document.uri]);
  }
  const locks = await server.connection.sendRequest(OpenLocksRequest);
  const annotated = [];
  for (const { id } of locks)
    annotated.push(
      listEdited(
        await server.connection.sendRequest(AnnotateRequest, { lockId: id, annotation: 'not-a-lock' }),
      ),
    );
  expect(annotated).toEqual([[stock.uri], [example.uri]]);
});

it.each([
  ['untitled:Untitled-1', 'with a finding', LONE_ACQUIRE],
  ['digest.ts', 'with a finding', LONE_ACQUIRE],
  ['untitled:Untitled-1', 'that is undecided', START],
  [
    'start.ts',
    'beside a wrong lock',
    START.replace('job:', 'task:') +
      wrongLock.replace(REDIS.split('\n')[0] ?? '', '').replace('const redis = new Redis();', ''),
  ],
])('offers "Not a lock" in %s for a lone acquire %s', async (name, _, text) => {
  const document = await open(name, text);
  const action = await findNotALock(document, 'redis.set');
  expect(listEdited(action?.edit)).toEqual([document.uri]);
  if (action) await document.apply(action);
  expect(document.text).toMatch(/\/\/ lockproof: not-a-lock\n.*redis\.set/);
  const { line } = document.rangeOf('redis.set').start;
  expect((await document.diagnostics()).filter(({ range }) => range.start.line === line)).toEqual([]);
  expect(await findNotALock(document, 'redis.set')).toBeUndefined();
});

it.each([
  ['that its file releases', wrongLock],
  ['that another file releases', START],
  ['that a comment calls a lock', LONE_ACQUIRE.replace('  if', '  // lockproof: lock\n  if')],
])('does not offer it for an acquire %s', async (_, text) => {
  expect(await findNotALock(await open('other.ts', text), 'redis.set')).toBeUndefined();
});
