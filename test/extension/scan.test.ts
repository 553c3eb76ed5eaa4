/** The workspace scan: from disk, streamed, behind whatever somebody types, and over soon after it was cancelled. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { mapLocks } from 'eslint-plugin-lockproof/map';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { CancellationTokenSource } from 'vscode-languageserver/node';
import { ScanRequest, type ScanPart } from '../../extension/src/protocol/messages.js';
import { DEFAULT_SETTINGS } from '../../extension/src/protocol/settings.js';
import type { LintText } from '../../extension/src/server/linter/findings.js';
import { LockFiles } from '../../extension/src/server/lock-files.js';
import { scan as scanFiles } from '../../extension/src/server/scan.js';
import type { Workspace } from '../../extension/src/server/workspace.js';
import { until } from '../support/until.js';
import { LanguageServer } from './support/language-server.js';
import { createProject, wrongLock, type Project } from './support/project.js';

const FILES = 5_000;
/** Every so many files one has a wrong lock. */
const EACH = 100;

let project: Project;
let server: LanguageServer;
const uris: string[] = [];

beforeAll(async () => {
  project = createProject();
  const plain = wrongLock.replaceAll(/redis|lock/gi, 'shelf').replaceAll("'NX'", "'XX'");
  for (let i = 0; i < FILES; i++) {
    const folder = join(project.folder, 'src', String(i % 50));
    if (i < 50) mkdirSync(folder, { recursive: true });
    const path = join(folder, `${i}.ts`);
    writeFileSync(path, i % EACH === 0 ? wrongLock : plain);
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
  const listener = server.connection.onProgress(ScanRequest.partialResult, 'scan', (part) => {
    parts.push(part);
    onPart?.(part);
  });
  const result = await server.connection.sendRequest(
    ScanRequest.type,
    { uris: files, partialResultToken: 'scan' },
    token,
  );
  listener.dispose();
  return { result, parts };
}

it('finds all that is wrong in 5,000 files, and says how far it is', async () => {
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

it('answers somebody who types before it goes on', async () => {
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
  const { result } = await scan(uris, source.token, () => {
    source.cancel();
  });
  expect(result.cancelled).toBe(true);
  expect(result.looked).toBeLessThan(FILES);
  await until('the server is free', async () => {
    const document = await server.open(project.folder, 'free.ts', 'typescript', wrongLock);
    return (await document.diagnostics()).length === 2;
  });
});

/** Without an editor. */
const workspace: Workspace = {
  folders: [],
  language: 'en',
  settingsOf: () => Promise.resolve(DEFAULT_SETTINGS),
  eslintLevelsOf: () => Promise.resolve(null),
};

it('lints no other file once it is cancelled', async () => {
  const source = new CancellationTokenSource();
  const linted: string[] = [];
  const linter = {
    scan: ({ filename }: LintText) => {
      linted.push(filename);
      source.cancel();
      return Promise.resolve(null);
    },
  };
  const wrong = uris.filter((_, i) => i % EACH === 0);
  await scanFiles(linter, workspace, new LockFiles(), wrong, source.token, () => undefined);
  expect(linted).toHaveLength(1);
});

it('tells of the files in their order, whichever is read first', async () => {
  const [first = '', second = ''] = uris.filter((_, i) => i % EACH === 0);
  let secondIsRead = (): void => undefined;
  const reading = new Promise<void>((resolve) => (secondIsRead = resolve));
  const linter = {
    scan: ({ filename }: LintText) => {
      if (pathToFileURL(filename).href === second) secondIsRead();
      return Promise.resolve({ findings: [], locks: { groups: [], calls: [], keys: {} } });
    },
  };
  const slow: Workspace = {
    ...workspace,
    eslintLevelsOf: async ({ filename }) => {
      if (pathToFileURL(filename).href === first) await reading;
      return null;
    },
  };
  const told: string[] = [];
  const files = new LockFiles();
  const { token } = new CancellationTokenSource();
  await scanFiles(linter, slow, files, [first, second], token, ({ results }) => {
    told.push(...results.map(({ uri }) => uri));
  });
  expect(told).toEqual([first, second]);
});

it('skips what is not there, and what it does not know', async () => {
  const strange = ['file:///nowhere/a.ts', 'file:///nowhere/a.bin', 'untitled:Untitled-1'];
  const result = await server.connection.sendRequest(ScanRequest.type, { uris: strange });
  expect(result).toMatchObject({ looked: 3, files: 0, cancelled: false });
});

const REDIS = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
const START = `${REDIS}export const start = (id) => redis.set(\`job:lock:\${id}\`, 'x', 'PX', 8000, 'NX');\n`;
const FINISH = `${REDIS}export const finish = (id) => redis.del(\`job:lock:\${id}\`);\n`;

/** The last that is said of each file, and the map of their locks. */
async function found(...uris: string[]) {
  const { result, parts } = await scan(uris);
  const files = new Map(parts.flatMap(({ results }) => results.map((file) => [file.uri, file])));
  const locks = [...files].flatMap(([uri, file]) => (file.locks ? [[uri, file.locks] as const] : []));
  return { result, files, locks: mapLocks(new Map(locks)) };
}

it('finds what only two files together show, also when one of them comes, changes or goes', async () => {
  const halves = createProject();
  onTestFinished(halves.remove);
  halves.write('start.js', START);
  halves.write('finish.js', FINISH);
  const [start = '', finish = ''] = ['start.js', 'finish.js'].map(
    (name) => pathToFileURL(join(halves.folder, name)).href,
  );
  const both = await found(start, finish);
  expect(both.result).toMatchObject({ looked: 2, files: 1, findings: 1 });
  expect(both.files.get(finish)?.diagnostics).toMatchObject([
    {
      code: 'lockproof/no-blind-release',
      message: expect.stringContaining('the lock acquired in `start.js`') as string,
      relatedInformation: [{ message: 'The lock is taken here.', location: { uri: start } }],
    },
  ]);
  expect(both.locks).toMatchObject([
    {
      key: 'job:lock:*',
      ttlMs: 8000,
      isWrong: true,
      acts: [
        { role: 'acquire', range: { start: { line: 2 } } },
        { role: 'release', isUnsafe: true, range: { start: { line: 2 } } },
      ],
    },
  ]);

  halves.write('start.js', START.replaceAll('job:', 'stock:'));
  expect((await found(start)).files.get(finish)?.diagnostics).toEqual([]);
  halves.write('start.js', START);
  expect((await found(start)).files.get(finish)?.diagnostics).toHaveLength(1);
  rmSync(join(halves.folder, 'start.js'));
  expect((await found(start)).files.get(finish)?.diagnostics).toEqual([]);
});

it('a key that Go takes and Node deletes is one lock, and no repair is offered that would leave Go as it is', async () => {
  const shop = createProject();
  onTestFinished(shop.remove);
  shop.write(
    'take.go',
    `package refunds

func Start(ctx context.Context, rdb *redis.Client, id, token string) (bool, error) {
	return rdb.SetNX(ctx, fmt.Sprintf("refund:lock:%s", id), token, 8*time.Second).Result()
}
`,
  );
  const finishing = FINISH.replace('job:', 'refund:');
  shop.write('finish.js', finishing);
  const [take = '', finish = ''] = ['take.go', 'finish.js'].map(
    (name) => pathToFileURL(join(shop.folder, name)).href,
  );
  const { files, locks } = await found(take, finish);
  expect(locks).toMatchObject([
    {
      key: 'refund:lock:*',
      ttlMs: 8000,
      acts: [
        { role: 'acquire', file: take, range: { start: { line: 3 } } },
        { role: 'release', file: finish, isUnsafe: true },
      ],
    },
  ]);
  expect(files.get(finish)?.diagnostics).toMatchObject([
    { relatedInformation: [{ message: 'The lock is taken here.', location: { uri: take } }] },
  ]);
  const document = await server.open(shop.folder, 'finish.js', 'javascript', finishing);
  const actions = await document.codeActions(document.rangeOf('redis.del('));
  expect(actions.map(({ title }) => title)).toEqual([
    'Repair it by hand, because the callers have to pass the token',
    'Disable lockproof/no-blind-release for this line',
    'Disable lockproof/no-blind-release for this file',
  ]);
});

it('tells the same of open documents, in any editor: it asks again when another one changes', async () => {
  const finish = await server.open(project.folder, 'finish.js', 'javascript', FINISH);
  expect(await finish.diagnostics()).toEqual([]);
  const start = await server.open(project.folder, 'start.js', 'javascript', START);
  await server.refreshedBy(() => start.diagnostics());
  const [finding] = await finish.diagnostics();
  expect(finding?.message).toContain('the lock acquired in `start.js`');
  await start.change(REDIS);
  await server.refreshedBy(() => start.diagnostics());
  expect(await finish.diagnostics()).toEqual([]);
});
