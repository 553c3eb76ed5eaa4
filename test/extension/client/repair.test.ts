/** The repair by hand in the hover and in the panel. */
import { expect, it } from 'vitest';
import { renderPage } from '../../../extension/src/client/race/page.ts';
import { followEdit, type RepairSection } from '../../../extension/src/client/race/repair.ts';
import { RaceRequest, type RepairByHand } from '../../../extension/src/protocol/messages.ts';
import { commandLink } from '../../../extension/src/protocol/names.ts';
import type { OpenDocument } from '../support/open-document.ts';
import { REDIS } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer({ isExtension: true });
const otherEditor = await shareServer();

/** Another request releases the lock, so no fix can carry a token there. */
const JOB = `${REDIS}export async function begin(queue) {
  if (await redis.set('sweep:lock', 'on', 'PX', 8000, 'NX')) await queue.add('sweep', { day: 1 });
}
export async function finish(job, db) {
  try { await db.sweep(job.data.day); } finally { await redis.del('sweep:lock'); }
}
`;

/** Chooses the quick fix, and asks for the panel's content as the extension then does. */
async function openPanel(document: OpenDocument, code: string) {
  const [action] = await document.codeActions(document.rangeOf(code));
  const { repair } = action?.command?.arguments?.[0] as { repair: RepairByHand };
  return { repair, race: await server.connection.sendRequest(RaceRequest, repair.finding) };
}

it('sends all steps with the race, and counts them in the hover', async () => {
  const document = await createWorkspace(server, { 'sweep.js': JOB }).open('sweep.js');
  const { repair, race } = await openPanel(document, 'redis.del');
  expect(race).toMatchObject({ key: 'sweep:lock', repair, advice: repair.title });
  const steps = repair.steps.filter(({ isAlternative }) => !isAlternative);
  expect(steps.length).toBeGreaterThan(1);
  expect(steps.flatMap(({ places }) => places.map(({ uri }) => uri))).toContain(document.uri);
  await expect
    .poll(async () => JSON.stringify(await document.hover('redis.del')), { timeout: 60_000 })
    .toContain(`[Repair by hand (${steps.length} steps)](command:lockproof.showRepair?`);
});

it('prints the steps in the hover of another editor, with their example', async () => {
  const document = await createWorkspace(otherEditor, { 'sweep.js': JOB }).open('sweep.js');
  await document.codeActions(document.rangeOf('redis.del'));
  await expect
    .poll(async () => JSON.stringify(await document.hover('redis.del')), { timeout: 60_000 })
    .toMatch(/not to paste: \\n\\n```\w+\\nexport /);
});

it('tells files of one name apart by their folders', async () => {
  const [begin = '', finish = ''] = JOB.split(/(?=export async function finish)/);
  const files = { 'sweep/route.js': begin, 'sweep/done/route.js': REDIS + finish };
  const document = await createWorkspace(server, files).open('sweep/done/route.js');
  const { repair } = await openPanel(document, 'redis.del');
  const names = repair.steps.flatMap(({ places }) => places.map(({ name }) => name));
  expect(new Set(names)).toEqual(new Set(['sweep/route.js', 'done/route.js']));
});

it("offers the unsafe fix of a helper's last caller, and no repair", async () => {
  const workspace = createWorkspace(server, {
    'gate.js': `${REDIS}import { releaseLease } from 'lockproof';
export const lock = (key, token = '1') => redis.set(key, token, 'EX', 30, 'NX');
export async function unlock(key, token) {
  if (token === undefined) await redis.del(key);
  else await releaseLease(redis, key, token);
}`,
    'bill.js': `import { lock, unlock } from './gate.js';
export async function bill(work) {
  if (!(await lock('bill:lock'))) return;
  try { await work(); } finally { await unlock('bill:lock'); }
}`,
    'bill.test.js': `import { bill } from './bill.js';
import { unlock } from './gate.js';
vi.mock('./gate.js', () => ({ lock: vi.fn(() => true), unlock: vi.fn() }));
test('releases', async () => {
  await bill(() => {});
  expect(unlock).toHaveBeenCalledWith('bill:lock');
});`,
  });
  const document = await workspace.open('gate.js');
  const actions = await document.codeActions(document.rangeOf('redis.del'));
  expect(actions.map(({ title }) => title).join()).not.toMatch(/Repair by hand|Fix all/);
  expect(workspace.apply(actions[0]?.edit)).toContain('bill.test.js');
});

it('has a panel for a repair without a race and without steps', async () => {
  const script = "-- KEYS[1]: lock of the order\nreturn redis.call('DEL', KEYS[1])\n";
  const document = await createWorkspace(server, { 'release.lua': script }).open('release.lua');
  const { race } = await openPanel(document, 'redis.call');
  expect(race).toMatchObject({ steps: [], repair: { steps: [], rule: 'lockproof/no-unguarded-script' } });
});

const MARKUP = '</script><img src=x onerror="alert(1)">';
const place = (line: number, uri = 'file:///a.js') => ({ uri, name: MARKUP, line });
const step = { text: `${MARKUP} \`${MARKUP}\``, header: MARKUP, code: MARKUP, isAlternative: false };

function render(steps: RepairSection['steps']): string {
  const repair: RepairSection = {
    summary: MARKUP,
    obstacle: place(1),
    steps,
    isFirst: true,
    texts: { heading: 'Repair', obstacle: '', topOfFile: '', copy: 'Copy', example: 'Example' },
    links: { open: () => `">${MARKUP}`, copy: (code) => commandLink('copy', code), example: 'rule' },
  };
  const texts = { request: String, lock: '', fix: '', holds: String, isFree: '' };
  return renderPage(
    { heading: '', summary: '', steps: [], repair },
    { language: 'en', nonce: '1', title: '', texts, linkTo: () => ({ label: '', href: '' }) },
  );
}

it('keeps code as text, and copies it unchanged', () => {
  const page = render([
    { ...step, places: [place(2)] },
    { ...step, places: [], header: '', isAlternative: true },
  ]);
  // The page's own script is in its head.
  expect(page.slice(page.indexOf('<body>'))).not.toMatch(/<\/?(?:script|img)/);
  expect(page).toContain('<pre><code>&lt;/script&gt;&lt;img src=x onerror=&quot;alert(1)&quot;&gt;</code>');
  expect(page.match(/<li>/g)).toHaveLength(1);
  const copied = Array.from(page.matchAll(/"command:copy\?([^"]*)"/g), ([, args = '']) => args);
  expect(copied.map((args): unknown => JSON.parse(decodeURIComponent(args)))).toEqual(
    Array(3).fill([MARKUP]),
  );
});

it('links to the example of a repair that has no steps', () => {
  const page = render([]);
  expect(page).toContain('<a href="rule">Example</a>');
  expect(page).not.toContain('<ol');
});

it.each([
  ['a line is added at the top', [0, 0, 0, 0], 'import x;\n', [4, 6, 9]],
  ['a line is added at the end of the first place', [2, 9, 2, 9], '\nnext', [3, 6, 9]],
  ['the second place is replaced by two lines', [4, 0, 4, 7], 'a\nb', [3, 5, 9]],
  ['lines with the second place are deleted', [3, 0, 6, 0], '', [3, 4, 5]],
] as const)('the links follow when %s', (_name, [line, character, endLine, endCharacter], text, lines) => {
  const places = [place(3), place(5), place(8), place(8, 'file:///b.js')];
  const repair = { obstacle: null, steps: [{ ...step, places }] } as unknown as RepairByHand;
  const range = { start: { line, character }, end: { line: endLine, character: endCharacter } };
  const { steps } = followEdit(repair, (uri) => uri === 'file:///a.js', { range, text });
  expect(steps[0]?.places.map((each) => each.line)).toEqual([...lines, 8]);
});
