/** The workspace scan: from disk, streamed, behind open documents, and over soon after it was cancelled. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { CancellationTokenSource } from 'vscode-languageserver/node';
import {
  ScanProgress,
  ScanRequest,
  ScanUpdateNotification,
  type ScanPart,
  type ScanUpdate,
} from '../../../extension/src/protocol/messages.ts';
import type { Project } from '../../support/project.ts';
import { until } from '../../support/until.ts';
import { LanguageServer } from '../support/language-server.ts';
import { createProject, wrongLock } from '../support/project.ts';

const FILES = 5_000;
/** Every so many files one has a wrong lock. */
const EACH = 100;
const PLAIN = 'export const total = (prices: number[]) => prices.reduce((sum, price) => sum + price, 0);\n';

let project: Project;
let server: LanguageServer;
const uris: string[] = [];

beforeAll(async () => {
  project = createProject();
  for (let i = 0; i < FILES; i++) {
    const folder = join(project.folder, 'src', String(i % 50));
    if (i < 50) mkdirSync(folder, { recursive: true });
    const path = join(folder, `${i}.ts`);
    writeFileSync(path, i % EACH === 0 ? wrongLock : PLAIN);
    uris.push(pathToFileURL(path).href);
  }
  server = await LanguageServer.start(project.folder);
});
afterAll(async () => {
  await server.stop();
  project.remove();
});

async function scan(
  files = uris,
  token = new CancellationTokenSource().token,
  onPart?: (part: ScanPart) => void,
) {
  const parts: ScanPart[] = [];
  const listener = server.connection.onProgress(ScanProgress, 'scan', (part) => {
    parts.push(part);
    onPart?.(part);
  });
  const result = await server.connection.sendRequest(
    ScanRequest,
    { uris: files, partialResultToken: 'scan' },
    token,
  );
  listener.dispose();
  return { result, parts };
}

it('scans 5,000 files and reports its progress', async () => {
  const { result, parts } = await scan();
  expect(result).toMatchObject({
    looked: FILES,
    files: FILES / EACH,
    findings: (2 * FILES) / EACH,
    cancelled: false,
  });
  expect(parts.flatMap(({ results }) => results.map(({ uri }) => uri))).toEqual(
    uris.filter((_, i) => i % EACH === 0),
  );
  const steps = parts.map(({ looked }) => looked);
  expect(steps).toEqual(steps.toSorted((a, b) => a - b));
  expect(steps.at(-1)).toBe(FILES);
});

it('answers for an open document before it goes on', async () => {
  const document = await server.open(project.folder, 'typed.ts', 'typescript', wrongLock);
  let done = false;
  const scanning = scan().then(() => {
    done = true;
  });
  expect(await document.diagnostics()).toHaveLength(2);
  expect(done).toBe(false);
  await scanning;
});

it('stops when it is cancelled, and says what it has found until then', async () => {
  const source = new CancellationTokenSource();
  const updates: ScanUpdate[] = [];
  server.connection.onNotification(ScanUpdateNotification, (update) => void updates.push(update));
  const { result } = await scan(uris, source.token, () => {
    source.cancel();
  });
  expect(result.cancelled).toBe(true);
  expect(updates.at(-1)?.isComplete).toBe(false);
  expect(result.looked).toBeLessThan(FILES);
  await until('the server is free', async () => {
    const document = await server.open(project.folder, 'free.ts', 'typescript', wrongLock);
    return (await document.diagnostics()).length === 2;
  });
});

it('skips missing and unsupported files', async () => {
  const strange = ['file:///nowhere/a.ts', 'file:///nowhere/a.bin', 'untitled:Untitled-1'];
  const result = await server.connection.sendRequest(ScanRequest, { uris: strange });
  expect(result).toMatchObject({ looked: 3, files: 0, cancelled: false });
});
