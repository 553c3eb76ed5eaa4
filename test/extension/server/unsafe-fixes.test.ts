/** Every way to an unsafe fix calls it unsafe, and gives its reason. */
import { expect, it } from 'vitest';
import {
  ApplyWorkspaceEditRequest,
  ExecuteCommandRequest,
  type CodeAction,
  type MarkupContent,
} from 'vscode-languageserver/node';
import { FixRequest, RaceRequest } from '../../../extension/src/protocol/messages.ts';
import { until } from '../../support/until.ts';
import type { OpenDocument } from '../support/open-document.ts';
import { HANDED_OVER, MUTEX, mutexCaller, TESTED_LOCK } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer({ isExtension: true });
const { connection } = server;

const paramsAt = (document: OpenDocument, part: string) => ({
  textDocument: { uri: document.uri },
  position: document.rangeOf(part).start,
});

const hoverAt = async (document: OpenDocument, part: string): Promise<string> =>
  ((await document.hover(part))?.contents as MarkupContent).value;

/** A hover does not wait long for its plan, which a busy machine may finish only for a later one. */
const untilHoverSays = (document: OpenDocument, part: string, text: RegExp) =>
  until(`the hover says ${String(text)}`, async () => text.test(await hoverAt(document, part)));

async function messageOf(action: CodeAction | null | undefined): Promise<string | undefined> {
  await connection.sendRequest(ExecuteCommandRequest.type, action?.command ?? { command: '' });
  await until('a message is shown', () => server.messages.length > 0);
  return server.messages.pop();
}

it('says so in the menu, the hover, the race, the preview and the rest of Fix All', async () => {
  const reason = /Unsafe: .*sweep\.test\.js:\d/;
  const document = await createWorkspace(server, TESTED_LOCK).open('sweep.js');
  const params = paramsAt(document, 'redis.del');
  const titles = (await document.codeActions(document.rangeOf('redis.del'))).map(({ title }) => title);
  expect(titles[0]).toMatch(/^Unsafe: /);
  expect(titles.find((title) => title.includes('Add the lockproof runtime'))).toMatch(reason);
  await untilHoverSays(document, 'redis.del', reason);
  expect((await connection.sendRequest(RaceRequest, params))?.advice).toMatch(reason);

  const fix = await connection.sendRequest(FixRequest, params);
  expect(fix?.edit?.changeAnnotations?.fix?.label).toMatch(reason);
  expect(await messageOf(fix)).toMatch(reason);

  expect(await document.fixAll()).toEqual([]);
  await until('a message is shown', () => server.messages.length > 0);
  expect(server.messages[0]).toMatch(/because its fix is unsafe.*sweep\.test\.js:\d/);
});

it('says so for the command that fixes all locks of a helper', async () => {
  const reason = /^Unsafe: .*asks for a review/;
  const document = await createWorkspace(server, {
    'mutex.js': MUTEX,
    'backup.js': mutexCaller('backup'),
    'sweep.js': mutexCaller('sweep'),
    ...HANDED_OVER,
    'lockproof.config.json': '{ "fixes": "suggest-only" }',
  }).open('backup.js');
  connection.onRequest(ApplyWorkspaceEditRequest.type, () => ({ applied: false }));
  const [all] = await document.codeActions(document.rangeOf("unlock('cron"));
  expect(all?.command?.command).toBe('lockproof.fixLocksOfHelper');
  expect(all?.title).toMatch(reason);
  await connection.sendRequest(ExecuteCommandRequest.type, all?.command ?? { command: '' });
  await until('the reason is shown', () => server.messages.some((message) => reason.test(message)));
});

it('does not warn of a safe fix', async () => {
  const document = await createWorkspace(server).open('stock.ts');
  const fix = await connection.sendRequest(FixRequest, paramsAt(document, 'redis.del'));
  expect(Object.keys(fix ?? {})).toEqual(['title', 'edit']);
  expect(`${fix?.title} ${await hoverAt(document, 'redis.del')}`).not.toContain('Unsafe');
});
