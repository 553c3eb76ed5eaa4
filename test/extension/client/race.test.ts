/** The race of a finding: its steps, hover and page. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { MarkupContent } from 'vscode-languageserver/node';
import { renderPage } from '../../../extension/src/client/race/page.ts';
import { FixRequest, RaceRequest } from '../../../extension/src/protocol/messages.ts';
import type { Project } from '../../support/project.ts';
import { LanguageServer } from '../support/language-server.ts';
import type { OpenDocument } from '../support/open-document.ts';
import { createProject, wrongLock } from '../support/project.ts';
import { COMPARE_AND_DELETE, FINISH, REDIS, START } from '../support/samples.ts';
import { createWorkspace } from '../../support/hosts/language-server.ts';

let project: Project;
let server: LanguageServer;
let stock: OpenDocument;

beforeAll(async () => {
  project = createProject();
  server = await LanguageServer.start(project.folder, { isExtension: true });
  stock = await server.open(project.folder, 'stock.ts', 'typescript', wrongLock);
});
afterAll(async () => {
  await server.stop();
  project.remove();
});

const raceAt = (document: OpenDocument, part: string, findingId?: string) =>
  server.connection.sendRequest(RaceRequest, {
    textDocument: { uri: document.uri },
    position: document.rangeOf(part).start,
    findingId,
  });

it('lists each step with its function, code and lock holder', async () => {
  const race = await raceAt(stock, 'redis.del(key)');
  expect(race?.key).toBe('order:lock:*');
  expect(await raceAt(stock, 'await redis.del(key)')).toEqual(race); // the cursor is on the line, before the call
  expect(
    race?.steps.map(({ text, within, range, holder }) => [
      text,
      within,
      range && stock.textAt(range),
      holder,
    ]),
  ).toEqual([
    ['A acquires the lock for 8 s', 'reserve', "redis.set(key, 'locked', 'PX', 8000, 'NX')", 'A'],
    ['A is still working when the 8 s TTL expires', 'reserve', 'takeOne()', null],
    ['B acquires the lock for 8 s', 'reserve', "redis.set(key, 'locked', 'PX', 8000, 'NX')", 'B'],
    ["A deletes B's lock", 'reserve', 'redis.del(key)', null],
  ]);
  expect(race?.steps.filter(({ isHarm }) => isHarm)).toMatchObject([
    { code: 'redis.del(key)', redis: 'DEL → 1' },
  ]);
});

it('has a hover of one sentence and two links', async () => {
  const { value } = (await stock.hover('redis.del(key)'))?.contents as MarkupContent;
  expect(value.replaceAll(/\?[^)]*/g, '').split('\n\n')).toEqual([
    "If request A outlives the 8 s TTL, **A deletes B's lock** (line 15).",
    '[Fix](command:lockproof.fixFinding) · [Show the race](command:lockproof.showRace)',
  ]);
});

it('starts a message with the harm, and leaves the code in it as written', async () => {
  const key = '`lock:[a](#b):${orderId}`';
  const document = await createWorkspace(server).open('stock.ts', wrongLock.replaceAll('(key', `(${key}`));
  const messages = [(await stock.diagnostics())[1]?.message, (await document.diagnostics())[1]?.message];
  expect(messages).toEqual(
    ['“order:lock:*”', '“lock:[a](#b):*”'].map(
      (code) => `Can delete another request's lock. This deletes ${code} without checking who owns it.`,
    ),
  );
  expect((await raceAt(document, 'redis.del('))?.steps.at(-1)?.code).toBe(`redis.del(${key})`);
});

it('starts with the harm also where a finding has no race', async () => {
  const text = `${REDIS}export async function start(id, queue) {
  if (!(await redis.set(\`job:lock:\${id}\`, '1', 'PX', 8000, 'NX'))) return false;
  await queue.add(id);
  return true;
}`;
  const finish = `${REDIS}export const finish = (id) => redis.eval("${COMPARE_AND_DELETE}", 1, \`job:lock:\${id}\`, '1');`;
  const start = await createWorkspace(server, { 'start.js': text, 'finish.js': finish }).open('start.js');
  expect(await start.diagnostics()).toMatchObject([
    { message: expect.stringMatching(/^Can mistake another request's lock for its own\. Every/) as string },
  ]);
});

it('explains the error, not a warning that overlaps it', async () => {
  const text = `import { releaseLease } from 'lockproof';
${REDIS}export async function run(work) {
  if (!(await redis.set('job:lock', '1', 'PX', 8000, 'NX'))) return;
  await work();
  await releaseLease(redis, 'job:lock', '1');
}`;
  const config = {
    'lockproof.config.json':
      '{ "preset": "all", "rules": { "require-release": "warn", "require-renewal": "off" } }',
  };
  const document = await createWorkspace(server, config).open('job.js', text);
  expect(await document.diagnostics()).toMatchObject([
    { code: 'lockproof/require-unique-token', severity: 1 },
    {
      code: 'lockproof/require-release',
      severity: 2,
      range: { start: document.rangeOf('redis.set(').start },
    },
  ]);
  const { value } = (await document.hover('redis.set('))?.contents as MarkupContent;
  expect(value).toContain("A deletes B's lock");
});

it('follows its finding through edits, and ends well on the lines of the fixed code', async () => {
  // A fix covers every file that takes its key, also those of the other tests.
  const text = wrongLock.replace('order:lock', 'cart:lock');
  const document = await createWorkspace(server, { 'stock.ts': text }).open('stock.ts');
  const findingId = (await raceAt(document, 'redis.del(key)'))?.findingId;
  await document.change(`\n\n${text}`);
  const params = { textDocument: { uri: document.uri }, position: document.rangeOf('').start, findingId };
  const fix = await server.connection.sendRequest(FixRequest, params);
  const fixed = (await raceAt(document, '', findingId))?.fixed;
  if (fix) await document.apply(fix);
  expect(fixed?.texts).toEqual({ [document.uri]: document.text });
  expect(
    fixed?.race?.steps.map(({ range, holder, isHarm }) => [range && document.textAt(range), holder, isHarm]),
  ).toEqual([
    [expect.stringMatching(/set\(key, token|tryAcquireLease/), 'A', false],
    ['takeOne()', null, false],
    [expect.stringMatching(/set\(key, token|tryAcquireLease/), 'B', false],
    [expect.stringContaining('releaseLease('), 'B', false],
  ]);
  expect(await raceAt(document, '', findingId)).toBeNull();
});

it('takes the acquire and its TTL from another file', async () => {
  const { open, uriOf } = createWorkspace(server, { 'start.js': START, 'finish.js': FINISH });
  const race = await raceAt(await open('finish.js'), 'redis.del(');
  expect(race?.steps[0]).toMatchObject({
    text: 'A acquires the lock for 8 s',
    uri: uriOf('start.js'),
    range: { start: { line: 2 } },
  });
});

it('names the guarded release, not a general delete method beside it', async () => {
  const text = `${REDIS}export class Store {
  async del(key) { await redis.del(key); }
  async acquireLock(key) { return (await redis.set(key, '1', 'EX', 9, 'NX')) === 'OK'; }
  async releaseLock(key) { return (await redis.eval("${COMPARE_AND_DELETE}", 1, key, '1')) === 1; }
}`;
  const document = await createWorkspace(server).open('store.js', text);
  const release = document.rangeOf('redis.eval(').start;
  expect(await document.diagnostics()).toMatchObject([
    { relatedInformation: [{ location: { range: { start: release } } }] },
  ]);
  expect((await raceAt(document, 'redis.set('))?.steps.at(-1)?.range?.start).toEqual(release);
});

it('shows the GET of a release that compares in the client', async () => {
  const text = wrongLock.replace(
    'await redis.del',
    "if ((await redis.get(key)) === 'locked') await redis.del",
  );
  const document = await createWorkspace(server).open('stock.ts', text);
  const stepsAt = async (part: string) => (await raceAt(document, part))?.steps.map((step) => step.text);
  expect(await stepsAt('redis.del(')).toContain('The lock expires right after the check');
  expect(await stepsAt('redis.set(')).toContain("A reads B's value and mistakes it for its own");
});

it('has no race away from findings, or for a finding with only one request', async () => {
  expect(await raceAt(stock, 'import')).toBeNull();
  const script = "return redis.call('DEL', KEYS[1])\n";
  const lua = await server.open(project.folder, 'release.lua', 'lua', `-- KEYS[1]: lock\n${script}`);
  expect(await lua.diagnostics()).toHaveLength(1);
  expect(await raceAt(lua, "redis.call('DEL', KEYS[1])")).toBeNull();
});

it('escapes markup in code', () => {
  const step = {
    who: 'A',
    within: '<b>',
    uri: '',
    range: null,
    redis: null,
    holder: null,
    isHarm: true,
  } as const;
  const page = renderPage(
    {
      heading: '<script>',
      action: { advice: '<script>', canFix: true, href: '"><script>' },
      summary: 'a & b',
      steps: [{ ...step, text: 'A < B', code: '`<script>`' }],
    },
    {
      language: 'en',
      nonce: '1',
      title: 'title',
      texts: { request: String, lock: 'Lock', fix: 'Fix', holds: String, isFree: '' },
      linkTo: () => ({ label: '', href: '' }),
    },
  );
  expect(page).toContain('<code>`&lt;script&gt;`</code>');
  expect(page.match(/<script.*|<b>`/g)).toEqual(['<script nonce="1">']);
});

it('shows the refused release alone, with its reply, where the fix writes more code around it', async () => {
  const document = await createWorkspace(server, { 'package.json': '{ "name": "shop" }' }).open('stock.ts');
  await document.codeActions(document.rangeOf('redis.del('));
  const steps = (await raceAt(document, 'redis.del('))?.fixed?.race?.steps ?? [];
  expect(steps.filter(({ code }) => code)).toMatchObject([
    { who: 'A', code: 'redis.eval(RELEASE_LOCK_SCRIPT, 1, key, token)', redis: 'EVAL → 0', holder: 'B' },
  ]);
});
