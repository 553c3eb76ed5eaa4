/** A finding's related locations, hover and translation, also in Lua. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { DebugInfoRequest } from '../../../extension/src/protocol/messages.ts';
import type { Project } from '../../support/project.ts';
import { LanguageServer } from '../support/language-server.ts';
import type { OpenDocument } from '../support/open-document.ts';
import { createProject, wrongLock } from '../support/project.ts';

let project: Project;
let server: LanguageServer;

beforeAll(async () => {
  project = createProject();
  server = await LanguageServer.start(project.folder);
});
afterAll(async () => {
  await server.stop();
  project.remove();
});

async function related(document: OpenDocument) {
  return (await document.diagnostics()).map(({ relatedInformation = [] }) =>
    relatedInformation.map(({ message, location }) => `${message} ${document.textAt(location.range)}`),
  );
}

it('links the acquire and the release to each other', async () => {
  const document = await server.open(project.folder, 'stock.ts', 'typescript', wrongLock);
  expect(await related(document)).toEqual([
    ['The lock is released here. redis.del(key)'],
    ["The lock is acquired here. redis.set(key, 'locked', 'PX', 8000, 'NX')"],
  ]);
});

it('lists the race in the hover of an editor without the panel', async () => {
  const document = await server.open(project.folder, 'stock.ts', 'typescript', wrongLock);
  const hover = await document.hover('redis.del(key)');
  const text =
    hover && 'value' in (hover.contents as object) ? (hover.contents as { value: string }).value : '';
  // The wrong moment comes first, then the way there.
  expect(text.split('\n')).toEqual([
    "If request A outlives the 8 s TTL, **A deletes B's lock** (line 15).",
    '',
    '1. A acquires the lock for 8 s · line 8',
    '2. A is still working when the 8 s TTL expires · line 11',
    '3. B acquires the lock for 8 s · line 8',
    "4. A deletes B's lock · line 15",
    '',
    expect.stringMatching(/\(file:.*\/dist\/rules\/no-blind-release\.md\)$/),
  ]);
  expect(hover?.range).toEqual(document.rangeOf('redis.del(key)'));
  expect(await document.hover('import')).toBeNull();
});

it('answers in Chinese for a Chinese locale', async () => {
  const chinese = await LanguageServer.start(project.folder, { locale: 'zh-cn' });
  onTestFinished(async () => {
    await chinese.stop();
  });
  const document = await chinese.open(project.folder, 'stock.ts', 'typescript', wrongLock);
  const [token, release] = await document.diagnostics();
  expect(token?.message).toMatch(
    /^可能误删其他请求的锁。所有请求都把同一个值 'locked' 写进 “order:lock:\*”。$/,
  );
  expect(release?.relatedInformation?.[0]?.message).toBe('在这里加锁。');
  const titles = (await document.codeActions(document.rangeOf('redis.del(key)'))).map(({ title }) => title);
  expect(titles[0]).toMatch(/令牌/);
  expect(titles.slice(-2)).toEqual([
    '在这一行禁用 lockproof/no-blind-release',
    '在这个文件中禁用 lockproof/no-blind-release',
  ]);
  expect(JSON.stringify(await document.hover('redis.del(key)'))).toContain('A 删掉了 B 的锁');
});

describe('Lua', () => {
  const script = "-- KEYS[1]: lock of the order\nreturn redis.call('DEL', KEYS[1])\n";

  it('is linted in files of its own', async () => {
    const document = await server.open(project.folder, 'locks/release.lua', 'lua', script);
    const [finding, ...others] = await document.diagnostics();
    if (!finding) throw new Error('there is no finding');
    expect(others).toEqual([]);
    expect(finding.code).toBe('lockproof/no-unguarded-script');
    expect(document.textAt(finding.range)).toBe("redis.call('DEL', KEYS[1])");
    const [byHand, disable] = await document.codeActions(finding.range);
    expect(byHand?.title).toBe(
      'Repair by hand: compare the stored token and change the key in one atomic step',
    );
    if (!disable) throw new Error('there is no action');
    await document.apply(disable);
    expect(document.text.split('\n')[1]).toBe('-- lockproof-disable-next-line no-unguarded-script');
    expect(await document.diagnostics()).toEqual([]);
  });

  it('is linted in strings, at its place; offers no comment that would land in the string', async () => {
    const text = `import { Redis } from 'ioredis';
const redis = new Redis();
const UNLOCK = \`
  return redis.call('del', KEYS[1])
\`;
export async function run(lockKey: string, token: string, work: () => Promise<void>) {
  if (!(await redis.set(lockKey, token, 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.eval(UNLOCK, 1, lockKey); }
}
`;
    const document = await server.open(project.folder, 'unlock.ts', 'typescript', text);
    const [finding] = await document.diagnostics();
    if (!finding) throw new Error('there is no finding');
    expect(document.textAt(finding.range)).toBe("redis.call('del', KEYS[1])");
    expect(await related(document)).toEqual([
      [
        "The lock is acquired here. redis.set(lockKey, token, 'PX', 8000, 'NX')",
        'The lock is released here. redis.eval(UNLOCK, 1, lockKey)',
      ],
    ]);
    const titles = (await document.codeActions(finding.range)).map(({ title }) => title);
    expect(titles.filter((title) => title.startsWith('Disable'))).toEqual([
      'Disable lockproof/no-unguarded-script for this file',
    ]);
  });
});

it('returns debug information without source text or file names', async () => {
  const document = await server.open(project.folder, 'secret.ts', 'typescript', wrongLock);
  await document.diagnostics();
  const { markdown } = await server.connection.sendRequest(DebugInfoRequest);
  expect(markdown).toContain(process.version);
  expect(markdown).toMatch(/\| findings \| 2 \| [\d.]+ \|/);
  expect(markdown).not.toMatch(/secret|locked|lockproof-project/);
});
