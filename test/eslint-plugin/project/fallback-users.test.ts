/** The plain DEL of a helper with an optional token keeps its finding until every caller is shown to pass one. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const GATE = `${CLIENT}import { releaseLease } from 'lockproof';
export async function acquire(key, token = 'in') {
  return (await redis.set(key, token, 'EX', 600, 'NX')) === 'OK';
}
export async function release(key, token) {
  if (!token) await redis.del(key);
  else await releaseLease(redis, key, token, { throws: true });
}`;
const HEAD = `import { acquire, release } from './gate.js';\nimport { db, ids, queue } from 'harbour';\n`;
const KEY = '`dock:lock:${id}`';

const holder = (token = 'crypto.randomUUID()'): string => `${HEAD}export async function load(id) {
  const token = ${token};
  if (!(await acquire('bay:lock:' + id, token))) return;
  try { await db.save(id); } finally { await release('bay:lock:' + id, token); }
}`;
const sender = (send: string): string => `${HEAD}export async function book(id) {
  const pass = crypto.randomUUID();
  if (await acquire(${KEY}, pass)) { ${send}; }
}`;
const worker = (parameters: string, read: string, token = 'pass'): string =>
  `${HEAD}export async function unload(${parameters}) {
  ${read};
  try { await db.save(id); } finally { await release(${KEY}, ${token}); }
}`;

async function isReported(files: Readonly<Record<string, string>>): Promise<boolean> {
  const project = setUp({
    'package.json': '{ "private": true }',
    'gate.js': GATE,
    'bay.js': holder(),
    ...files,
  });
  return (await project.findings('gate.js')).some((finding) => finding.endsWith('blindDelete'));
}

const SENT = "await queue.add('unload', { id, pass })";
const UNSENT = "await queue.add('unload', { id })";
const READS = worker('job', 'const { id, pass } = job.data');

test.each([
  ['a member', worker('job', 'const id = job.data.id', 'job.data.pass')],
  ['an optional member', worker('job', 'const id = job.data.id', 'job.data?.pass')],
  ['a destructured name', READS],
  ['a renamed field', worker('job', 'const { id, pass: token } = job.data', 'token')],
  ['a destructured parameter', worker('{ data: { id, pass } }', '')],
  ['a field of the parameter', worker('{ id, pass }', '')],
  ['a field of JSON', worker('text', 'const { id, pass } = JSON.parse(text)')],
])('a job that reads its token as %s needs a sender that includes it', async (_name, code) => {
  expect(await isReported({ 'book.js': sender(UNSENT), 'unload.js': code })).toBe(true);
  expect(await isReported({ 'book.js': sender(SENT), 'unload.js': code })).toBe(false);
});

test.each([
  ['sends JSON', "await queue.publish('unload', JSON.stringify({ id, pass }))", false],
  [
    'builds the job first',
    "const job = { id, pass }; await db.save(id); await queue.add('unload', job)",
    false,
  ],
  ['uses another name', "await queue.add('unload', { id, token: pass })", true],
  ['nests the token', "await queue.add('unload', { id, meta: { pass } })", true],
  ['sends another value', "await queue.add('unload', { id, pass: db.pass })", true],
  ['only stores the token', `await db.save({ id, pass }); ${UNSENT}`, true],
  ['omits it on one path', `if (db.isBusy) ${UNSENT}; else ${SENT}`, true],
])('a sender that %s', async (_name, send, expected) => {
  expect(await isReported({ 'book.js': sender(send), 'unload.js': READS })).toBe(expected);
});

test.each([
  ['holds the lock', sender('await queue.send({ id })')],
  [
    'does not hold the lock',
    `import { queue } from 'harbour';\nexport async function retry(id) { ${UNSENT}; }`,
  ],
])('a second sender without the token, which %s', async (_name, code) => {
  expect(await isReported({ 'book.js': sender(SENT), 'retry.js': code, 'unload.js': READS })).toBe(true);
});

test.each([
  ['a parameter of a handler', 'js', worker('id, pass', ''), true],
  ['the result of a lookup', 'js', worker('id', 'const pass = await db.findPass(id)'), true],
  ['a cast', 'ts', worker('job: any', 'const id = job.id', 'job.pass as string'), true],
  ['a declared string', 'ts', worker('id: string, pass: string', ''), false],
  ['a checked field', 'js', worker('job', 'const { id, pass } = job.data; if (!pass) return'), false],
])('a token that is %s', async (_name, extension, code, expected) => {
  expect(await isReported({ 'book.js': sender(UNSENT), [`unload.${extension}`]: code })).toBe(expected);
});

test('a token from a generator that cannot be read is the one that the acquire stored', async () => {
  expect(await isReported({ 'bay.js': holder('await ids.next()') })).toBe(false);
});

test.each([
  ['a member', 'const { gate } = request.services', 'gate.'],
  ['a container', "const gate = request.container.resolve('gate')", 'gate.'],
  ['destructured functions', 'const { acquire, release } = request.services.gate', ''],
])('a caller that gets the helper as %s, which is not resolved', async (_name, read, prefix) => {
  const files = (token: string) => ({
    'app.js':
      "import * as gate from './gate.js';\nexport const attach = (request) => { request.services = { gate }; };",
    'dock.js': `export async function load(request, id) {
  ${read};
  const token = crypto.randomUUID();
  if (!(await ${prefix}acquire(${KEY}${token}))) return;
  try { await request.save(); } finally { await ${prefix}release(${KEY}${token}); }
}`,
  });
  expect(await isReported(files(''))).toBe(true);
  expect(await isReported(files(', token'))).toBe(false);
});
