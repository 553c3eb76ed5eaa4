/** Without the runtime, `check --fix` keeps one copy of a script in the module that the fixed files take their client from. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkJson, project } from '../../support/hosts/command-line.ts';

type Files = Record<string, string>;

const lock = (name: string, client = 'redis') => `async function ${name}(work) {
  if (!(await ${client}.set('lock:${name}', '1', 'PX', 8000, 'NX'))) return;
  try {
    await work();
  } finally {
    await ${client}.del('lock:${name}');
  }
}
`;

const layeredLock = (name: string) => `import { redis } from './store.js';

const attempt = (key) => redis.set(key, '1', 'PX', 8000, 'NX');
const enter = (id) => attempt('lock:' + id);
const drop = async (key) => {
  await redis.del(key);
};
const leave = (id) => drop('lock:' + id);

export async function ${name}(work) {
  if (!(await enter('${name}'))) return;
  try {
    await work();
  } finally {
    await leave('${name}');
  }
}
`;

const CLIENT = "const redis = new Redis({ path: 'unused.sock', lazyConnect: true });\n";
const HOME = `import { Redis } from 'ioredis';\n\nexport ${CLIENT}`;
const esm = (load = '{ redis }', home = HOME): Files => ({
  'store.js': home,
  'a.js': `import ${load} from './store.js';\n\nexport ${lock('a')}`,
  'b.js': `import ${load} from './store.js';\n\nexport ${lock('b')}`,
});
const commonJs = (exported: string, load = '{ redis }', client = 'redis'): Files => ({
  'package.json': '{ "private": true }',
  'store.js': `const Redis = require('ioredis');\n\n${CLIENT}\n${exported}\n`,
  'a.js': `const ${load} = require('./store');\n\nexports.a = ${lock('a', client)}`,
  'b.js': `const ${load} = require('./store');\n\nexports.b = ${lock('b', client)}`,
});

/** The files that declare the script afterwards. */
async function fix(folder: string, names: string[], ...flags: string[]) {
  const { locks } = await checkJson(folder, '--fix', ...flags);
  expect([...new Set(locks.map(({ verdict }) => verdict))]).toEqual(['pass']);
  return names.filter((name) => readFileSync(join(folder, name), 'utf8').includes('KEYS[1]'));
}

/** Loads the fixed modules in Node, and prints the script that each release sends. */
const PRINT_SCRIPTS = `import { Redis } from 'ioredis';
import { a } from './a.js';
import { b } from './b.js';
Redis.prototype.set = async () => 'OK';
Redis.prototype.eval = async (script) => process.stdout.write(script);
for (const run of [a, b]) await run(() => {});`;

test.each<[string, Files]>([
  ['a named import', esm()],
  ['a default import', esm('redis', `${HOME}export default redis;\n`)],
  ['a module with a lock of its own', esm('{ redis }', `${HOME}\nexport ${lock('c')}`)],
  ['two layers of helpers', { ...esm(), 'a.js': layeredLock('a'), 'b.js': layeredLock('b') }],
  ['a list of exports', commonJs('module.exports = { redis };')],
  ['a whole required module', commonJs('exports.redis = redis;', 'store', 'store.redis')],
  [
    'the members of an exported function',
    {
      ...commonJs('', '{ getClient }', 'getClient()'),
      'store.js': `const Redis = require('ioredis');
let client;
const connect = () => { client = new Redis({ path: 'unused.sock', lazyConnect: true }); };
const getClient = () => { if (!client) connect(); return client; };
module.exports = connect;
module.exports.getClient = getClient;
`,
    },
  ],
  ['a required module with a lock', commonJs(`${lock('c')}\nmodule.exports = {\n  redis,\n  c,\n};`)],
])('the script is shared through %s', async (_, files) => {
  const folder = project(['ioredis'], files);
  expect(await fix(folder, Object.keys(files))).toEqual(['store.js']);
  const sent = execFileSync(process.execPath, ['--input-type=module', '-e', PRINT_SCRIPTS], { cwd: folder });
  expect(sent.toString().match(/redis\.call\('del', KEYS\[1\]\)/g)).toHaveLength(2);
});

test('later fixes use the shared script', async () => {
  const folder = project(['ioredis'], esm());
  await fix(folder, []);
  appendFileSync(join(folder, 'a.js'), `\nexport ${lock('again')}`);
  writeFileSync(join(folder, 'c.js'), `import { redis } from './store.js';\n\nexport ${lock('c')}`);
  expect(await fix(folder, ['store.js', 'a.js', 'b.js', 'c.js'])).toEqual(['store.js']);
});

test.each<[string, Files]>([
  ['a test mocks the module', { ...esm(), 'c.test.js': "vi.mock('@/store', () => ({}));\n" }],
  [
    'a runner replaces the module',
    { ...esm(), 'jest.config.js': "export default { moduleNameMapper: { '/store$': './other.js' } };\n" },
  ],
  [
    'code lists its exports',
    { ...esm(), 'c.js': "import * as all from './store.js';\nObject.values(all);\n" },
  ],
  [
    'code lists them through an alias',
    {
      ...commonJs('module.exports = { redis };'),
      'c.js': "const all = require('./store');\nconst same = all;\nObject.values(same);\n",
    },
  ],
  ['a barrel passes them on', { ...esm(), 'index.js': "export * from './store.js';\n" }],
  ['the imports form a cycle', esm('{ redis }', `import './a.js';\n${HOME}`)],
  ['a directive restricts its exports', esm('{ redis }', `'use server';\n${HOME}`)],
  ['it assigns its exports', esm('redis', `${HOME.replace('export ', '')}module.exports = redis;\n`)],
  ['it is generated', esm('{ redis }', `// @generated\n${HOME}`)],
  ['it uses the name', esm('{ redis }', `${HOME}export const RELEASE_LOCK_SCRIPT = 'free.lua';\n`)],
  ['it exports the name', commonJs("module.exports = { redis, RELEASE_LOCK_SCRIPT: 'free.lua' };")],
  ['it is excluded', { ...esm(), 'lockproof.config.json': '{ "exclude": ["store.js"] }' }],
  ['it exports the client itself', commonJs('module.exports = redis;', 'redis')],
])('each file keeps its copy if %s', async (_, files) => {
  const folder = project(['ioredis'], files);
  expect(await fix(folder, Object.keys(files), '--unsafe-fixes')).toEqual(['a.js', 'b.js']);
});
