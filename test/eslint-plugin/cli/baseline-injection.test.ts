/** A baseline notices a new lock whose function receives the recorded helper, and does not import it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Linter } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import { expect, test } from 'vitest';
import { lintFolder } from '../../support/hosts/eslint.ts';
import { CLIENT } from './gate-project.ts';
import { check, checkJson, LINTER, project } from '../../support/hosts/command-line.ts';

const FILE = 'known.json';

const HELPER = `${CLIENT}export async function take(key) {
  return (await redis.set(key, 'held', 'EX', 600, 'NX')) === 'OK';
}
export async function drop(key) {
  await redis.del(key);
}
export async function nightly(db) {
  if (!(await take('lock:night'))) return;
  try {
    await db.save();
  } finally {
    await drop('lock:night');
  }
}
`;

const IMPORT = "import { take, drop } from './helper.js';\n";
const DECORATE = `${IMPORT}export default async function plugin(app) {
  app.decorate('mutex', take);
  app.decorate('vacate', drop);
}`;
const REGISTER = `${IMPORT}container.register({ take: asValue(take), drop: asValue(drop) });`;

const section = (name: string, acquire: string, release: string): string =>
  `if (await ${acquire}('lock:${name}')) { await db.save(); await ${release}('lock:${name}'); }`;

/** A function with these parameters, which takes the lock of its name. */
const job =
  (parameters: string, acquire: string, release: string, start = '') =>
  (name: string): string =>
    `export async function ${name}(${parameters}) { ${start} ${section(name, acquire, release)} }\n`;

async function record(files: Record<string, string>) {
  const cwd = project([...LINTER, 'lockproof'], {
    'helper.js': HELPER,
    'lockproof.config.json': `{ "baseline": "${FILE}" }`,
    ...files,
  });
  await check(cwd, '--baseline', FILE, '--update-baseline');
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  const edit = (name: string, change: (text: string) => string): void => {
    writeFileSync(join(cwd, name), change(read(name)));
  };
  const lint = async (): Promise<string[]> => {
    const overrideConfig = [lockproof.configs.ci] as Linter.Config[];
    const results = await lintFolder(cwd, overrideConfig);
    return results.flatMap(({ filePath, errorCount }) => (errorCount > 0 ? basename(filePath) : []));
  };
  return { cwd, edit, lint };
}

test.each([
  ['a decorator of Fastify', DECORATE, job('fastify', 'fastify.mutex', 'fastify.vacate')],
  ["a request's server", DECORATE, job('req', 'req.server.mutex', 'req.server.vacate')],
  ['a destructured decorator', DECORATE, job('app', 'a', 'b', 'const { mutex: a, vacate: b } = app;')],
  [
    'a decorator that wraps it',
    `${IMPORT}app.decorate('enter', (key) => take(key));\napp.decorate('leave', drop.bind(null));`,
    job('app', 'app.enter', 'app.leave'),
  ],
  [
    'a decorated module',
    "import * as all from './helper.js';\napp.decorate('turns', all);",
    job('app', 'app.turns.take', 'app.turns.drop'),
  ],
  [
    "Koa's context",
    `${IMPORT}app.context.enter = take;\napp.context.leave = drop;`,
    job('ctx', 'ctx.enter', 'ctx.leave'),
  ],
  [
    'a setting of Express',
    `${IMPORT}app.set('enter', take);\napp.set('leave', drop);`,
    job('app', 'a', 'b', "const a = app.get('enter'), b = app.get('leave');"),
  ],
  ['a container', REGISTER, job('{ take, drop }', 'take', 'drop')],
  [
    'other names in a container',
    `${IMPORT}container.register({ enter: asValue(take), leave: asValue(drop) });`,
    job('{ enter, leave }', 'enter', 'leave'),
  ],
  [
    'a class in a container',
    `${IMPORT}class Turns { enter(key) { return take(key); } leave(key) { return drop(key); } }
container.register({ queue: asClass(Turns).singleton() });
export { Turns };`,
    job('{ queue }', 'queue.enter', 'queue.leave'),
  ],
  [
    'a factory in a container',
    `${IMPORT}container.register({ turns: asFunction(() => ({ take, drop })).singleton() });`,
    job('{ turns: { take, drop } }', 'take', 'drop'),
  ],
])('fails on a new lock that gets the helper through %s', async (_, setUp, use) => {
  const { cwd, edit, lint } = await record({ 'app.js': setUp, 'jobs.js': use('ship') });
  expect((await checkJson(cwd)).findings).toEqual([]);
  edit('jobs.js', (text) => text + use('bill'));
  const { code, findings } = await checkJson(cwd);
  expect(code).toBe(1);
  for (const { message } of findings) expect(message).toMatch(/its use at jobs\.js:2\.$/);
  expect(await lint()).toEqual(['jobs.js']);
});

test.each([
  ['an object', '{ take, drop }', '{ take, drop }'],
  ['an object with other names', '{ enter: take, leave: drop }', '{ enter: take, leave: drop }'],
  ['arguments', 'take, drop', 'take, drop'],
])('fails on a new lock in a factory that gets the helper in %s', async (_, given, parameters) => {
  const use = (name: string): string => `async ${name}(db) { ${section(name, 'take', 'drop')} },\n`;
  const { cwd, edit } = await record({
    'app.js': `${IMPORT}import { createJobs } from './jobs.js';\nexport const jobs = createJobs(${given});`,
    'jobs.js': `export const createJobs = (${parameters}) => ({\n${use('ship')}});`,
  });
  expect((await checkJson(cwd)).findings).toEqual([]);
  edit('jobs.js', (text) => text.replace('\n', `\n${use('bill')}`));
  expect(await check(cwd)).toMatchObject({ code: 1 });
});

test('fails on a new caller of a function that gets the helper, a key and work', async () => {
  const { cwd, edit } = await record({
    'app.js': REGISTER,
    'jobs.js': `export async function alone({ take, drop }, key, work) {
  if (await take(key)) await work().finally(() => drop(key));
}\n`,
  });
  edit('jobs.js', (text) => `${text}export const bill = (given) => alone(given, 'lock:bill', save);`);
  expect(await check(cwd)).toMatchObject({ code: 1 });
});

test('accepts known namesakes, and new callers that add no lock', async () => {
  const { cwd, edit } = await record({
    'app.js': `${REGISTER}\nimport { retry } from './jobs.js';\nexport const begin = () => retry(take);`,
    'jobs.js': `export const retry = (step) => step('lock:job').catch(() => step('lock:job'));
${job('{ take, drop }', 'take', 'drop')('ship')}`,
  });
  edit(
    'jobs.js',
    (text) => `import _ from 'lodash';\n${text}const queue = { take: (count) => count };
export const first = (rows) => [_.take(rows, 1), queue.take(1), retry(() => db.save())];
export const post = (req) => ship(req.scope.cradle);`,
  );
  expect((await checkJson(cwd)).findings).toEqual([]);
});

test('an entry without references, as 0.6.0 wrote it, accepts the injected calls', async () => {
  const { cwd, edit, lint } = await record({
    'app.js': DECORATE,
    'jobs.js': job('app', 'app.mutex', 'app.vacate')('ship'),
  });
  edit(FILE, (text) =>
    JSON.stringify(JSON.parse(text), (name, value: unknown) => (name === 'references' ? undefined : value)),
  );
  expect(readFileSync(join(cwd, FILE), 'utf8')).not.toContain('jobs.js');
  expect([(await checkJson(cwd)).findings, await lint()]).toEqual([[], []]);
});
