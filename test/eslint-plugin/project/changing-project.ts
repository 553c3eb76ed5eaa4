/** A project whose files each have several versions, chosen so that a change in one file alters the results of others. */
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import fc from 'fast-check';
import { CLIENT, CORRECT, WRONG } from './support.js';

const PLAIN = 'export const size = () => 20;';
const COMPARE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

const gate = (release: string): string => `${CLIENT}
export const enter = async (name, token) => (await redis.set(name, token, 'PX', 8000, 'NX')) === 'OK';
export const leave = async (name, token) => ${release};`;

const caller = (source: string, key: string): string => `import { enter, leave } from '${source}';
import { ownerId } from '@/owner';
export async function moor(id, work) {
  const token = ownerId();
  if (!(await enter(${key} + id, token))) return;
  try { await work(); } finally { await leave(${key} + id, token); }
}`;

const aliases = (folder: string): string =>
  JSON.stringify({ compilerOptions: { paths: { '@/*': [`./${folder}/*`] } } });
const owner = (value: string): string => `export function ownerId() { return ${value}; }`;

const BYSTANDERS = [
  PLAIN,
  `${CLIENT}export const holder = async (id) => show(await redis.get('dock:lock:' + id));`,
  `${CLIENT}export const finish = (id) => redis.del('dock:lock:' + id);`,
  `${CLIENT}export const lock = (id, token) => redis.set('tug:lock:' + id, token, 'EX', 9, 'NX');`,
  caller('../gate.js', "'pier:'"),
  'export const lock = (',
];

/** The first version is the initial one; null is a missing file. */
const VERSIONS: Readonly<Record<string, readonly (string | null)[]>> = {
  'gate.js': [gate('redis.del(name)'), gate(`redis.eval("${COMPARE}", 1, name, token)`), PLAIN],
  'index.js': ["export * from './gate.js';", "import './a/other.js'; export * from './gate.js';", PLAIN],
  'moor.js': [
    `import { PREFIX } from './keys.js';${caller('./index.js', 'PREFIX')}`,
    caller('./gate.js', "'quay:'"),
  ],
  'keys.js': ["export const PREFIX = 'quay:';", "export const PREFIX = 'dock:lock:';", PLAIN],
  'dock.js': [WRONG.replace('crypto.randomUUID()', "'1'"), CORRECT, `\n${WRONG}`],
  'end.js': [`${CLIENT}export const finish = (id) => redis.del('tug:lock:' + id);`],
  'a/owner.js': [owner('crypto.randomUUID()'), owner("'crane'")],
  'a/owner.ts': [null, owner('process.pid')],
  'b/owner.js': [owner("'tug'")],
  'a/other.js': BYSTANDERS,
  'c/new.js': [null, ...BYSTANDERS],
  'tsconfig.json': ['{ "extends": "./base.json" }', aliases('b')],
  'base.json': [aliases('a'), aliases('b')],
  'package.json': ['{ "name": "port" }', '{ "name": "port", "dependencies": { "lockproof": "*" } }'],
  'lockproof.config.json': [null, '{ "ignoreKeys": ["dock:"] }', '{ "preset": "strict" }'],
  '.gitignore': [null, 'c/\nother.js'],
};

export const INITIAL_FILES = Object.fromEntries(
  Object.entries(VERSIONS).flatMap(([name, [text]]) => (text ? [[name, text]] : [])),
);

const SOURCES = Object.keys(VERSIONS).filter((name) => /\.[jt]s$/.test(name));

export const listSources = (root: string): string[] =>
  SOURCES.map((name) => join(root, name)).filter(existsSync);

type Change = { name: string; text: string | null } | { name: string; to: string };

const writes = Object.entries(VERSIONS).flatMap(([name, texts]) => texts.map((text) => ({ name, text })));

export const anyChange = fc.noBias<Change>(
  fc.oneof(
    { weight: 8, arbitrary: fc.constantFrom(...writes) },
    fc.record({ name: fc.constantFrom(...Object.keys(VERSIONS)), text: fc.constant(null) }),
    fc.record({ name: fc.constantFrom(...SOURCES), to: fc.constantFrom(...SOURCES) }),
  ),
);

export function applyChange(root: string, change: Change): void {
  const path = join(root, change.name);
  const target = 'to' in change ? join(root, change.to) : path;
  mkdirSync(dirname(target), { recursive: true });
  if ('to' in change) {
    if (existsSync(path)) renameSync(path, target);
  } else if (change.text === null) rmSync(path, { force: true });
  else writeFileSync(path, change.text);
}
