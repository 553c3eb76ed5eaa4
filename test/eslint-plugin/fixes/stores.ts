/** Writes small projects in which a racing lock and a cache share one general store. A store combines one trait of each kind. */
import { draw } from '../../../scripts/quality/draw.ts';
import type { Files } from '../../support/project.ts';
import { manifest } from './fix-project.ts';

const TRAITS = {
  name: ['del', 'delete', 'discard', 'wipeEntry'],
  keys: ['one', 'rest', 'list', 'checked list'],
  naming: ['as given', 'prefix', 'namespace', 'optional namespace'],
  sending: ['direct', 'pool', 'deadline', 'then', 'result object'],
  declared: ['functions', 'class', 'interface', 'two layers'],
  client: ['runtime', 'lua'],
  cached: ['one entry', 'two entries'],
} as const;

type Store = { readonly [Kind in keyof typeof TRAITS]: (typeof TRAITS)[Kind][number] };

/** Nothing can follow a rest parameter, a namespace is no part of a list, and only a method can be called `delete`. */
const exists = ({ name, keys, naming, declared, cached }: Store) =>
  (keys === 'one' ? cached === 'one entry' : !naming.includes('namespace')) &&
  (name !== 'delete' || declared !== 'functions');

/** The prefixes of the keys that the cache deletes in one call. */
const ENTRIES = { 'one entry': ['weather'], 'two entries': ['weather', 'wind'] };

const listCombinations = () =>
  Object.entries(TRAITS).reduce<object[]>(
    (stores, [kind, traits]) => stores.flatMap((store) => traits.map((one) => ({ ...store, [kind]: one }))),
    [{}],
  ) as Store[];

const nameOf = (store: Store) => Object.values(store).join(', ');

function listPairs(store: Store) {
  const traits = Object.values(store);
  return traits.flatMap((one, index) => traits.slice(index + 1).map((other) => `${one} ${other}`));
}

/** A small set of stores in which each two traits meet. `SEED` chooses another. */
function listStores(): Store[] {
  const all = listCombinations()
    .filter(exists)
    .toSorted((a, b) => draw('store', nameOf(a)) - draw('store', nameOf(b)));
  const open = new Set(all.flatMap(listPairs));
  const gain = (store: Store) => listPairs(store).filter((pair) => open.has(pair)).length;
  const chosen: Store[] = [];
  while (open.size > 0) {
    const best = all.reduce((a, b) => (gain(b) > gain(a) ? b : a));
    for (const pair of listPairs(best)) open.delete(pair);
    chosen.push(best);
  }
  return chosen;
}

const NAMING = {
  'as given': { parameter: '', argument: '', before: [], key: 'key' },
  prefix: { parameter: '', argument: '', before: [], key: '`farm:${key}`' },
  namespace: { parameter: ', space: string', argument: ", 'farm'", before: [], key: '`${space}:${key}`' },
  'optional namespace': {
    parameter: ', space?: string',
    argument: ", 'farm'",
    before: ["space = space || 'default';", 'key = `${space}:${key}`;'],
    key: 'key',
  },
};

const SENDING = {
  direct: { type: 'number', write: (call: string) => [`return redis.${call};`] },
  pool: { type: 'number', write: (call: string) => [`return borrow((client) => client.${call});`] },
  deadline: { type: 'number', write: (call: string) => [`return withDeadline(redis.${call});`] },
  then: { type: 'boolean', write: (call: string) => [`return redis.${call}.then((count) => count > 0);`] },
  'result object': {
    type: '{ ok: boolean }',
    write: (call: string) => [
      'try {',
      `  await redis.${call};`,
      '  return { ok: true };',
      '} catch {',
      '  return { ok: false };',
      '}',
    ],
  },
};

const HEAD = `import { Redis } from 'ioredis';

export const redis = new Redis(process.env.STORE_URL!);

export async function borrow<T>(use: (client: Redis) => Promise<T>): Promise<T> {
  return use(redis);
}

export function withDeadline<T>(reply: Promise<T>): Promise<T> {
  const late = new Promise<T>((_, reject) => setTimeout(() => reject(new Error('late')), 600_000).unref());
  return Promise.race([reply, late]);
}
`;

/** A class whose methods hand all their arguments to the store. */
function writeOuterLayer(heads: string[]) {
  const methods = heads.map((head) => {
    const call = head.replace(/\): Promise.*/, ')').replaceAll(/\??: [\w[\]]+/g, '');
    return `  ${head} {\n    return this.adapter.${call};\n  }\n`;
  });
  const field = '  private readonly adapter = new RedisStore();\n';
  return `class Cache {\n${[field, ...methods].join('\n')}}\n\nexport const store = new Cache();\n`;
}

function writeStore({ name, keys, naming, sending, declared }: Store) {
  const { parameter, before, key } = NAMING[naming];
  const list = naming === 'prefix' ? `keys.map((key) => ${key})` : 'keys';
  const set = `set(${key}, value, 'EX', seconds, 'NX')`;
  const checks = ['for (const key of keys) {', "  if (key === '') throw new Error('empty key');", '}'];
  const methods = [
    {
      head: `insert(key: string, value: string, seconds: number${parameter}): Promise<boolean>`,
      body: [
        ...before,
        `return (await ${sending === 'pool' ? `borrow((client) => client.${set})` : `redis.${set}`}) === 'OK';`,
      ],
    },
    {
      head: `${name}(${keys === 'one' ? `key: string${parameter}` : `${keys === 'rest' ? '...' : ''}keys: string[]`}): Promise<${SENDING[sending].type}>`,
      body: [
        ...(keys === 'checked list' ? checks : before),
        ...SENDING[sending].write(`del(${keys === 'one' ? key : keys === 'rest' ? `...${list}` : list})`),
      ],
    },
  ];
  const write = (start: string, indent: string) =>
    methods
      .map(({ head, body }) => [`${start} ${head} {`, ...body.map((line) => `  ${line}`), '}'])
      .map((lines) => lines.map((line) => `${indent}${line}\n`).join(''))
      .join('\n');
  if (declared === 'functions') return `${HEAD}\n${write('export async function', '')}`;
  const contract = `export interface Store {\n${methods.map(({ head }) => `  ${head};\n`).join('')}}\n\n`;
  const [type, clause, annotation] =
    declared === 'interface' ? [contract, ' implements Store', ': Store'] : ['', '', ''];
  const owner = `class RedisStore${clause} {\n${write('async', '  ')}}\n`;
  if (declared === 'two layers')
    return `${HEAD}\n${owner}\n${writeOuterLayer(methods.map(({ head }) => head))}`;
  return `${HEAD}\n${type}${owner}\nexport const store${annotation} = new RedisStore();\n`;
}

function writeProject(store: Store): Files {
  const { name, keys, naming, declared, client, cached } = store;
  const { argument } = NAMING[naming];
  const receiver = declared === 'functions' ? '' : 'store.';
  const imports = (names: string) => `import { ${receiver ? 'store' : names} } from './store.js';`;
  const remove = (key: string) =>
    `${receiver}${name}(${keys.includes('list') ? `[${key}]` : key}${argument})`;
  return {
    'package.json': manifest(client === 'runtime', { type: 'module' }),
    'store.ts': writeStore(store),
    'harvest.ts': `${imports(`insert, ${name}`)}

export async function harvest(field: string, work: () => Promise<void>) {
  const key = \`harvest:\${field}:lock\`;
  if (!(await ${receiver}insert(key, '1', 30${argument}))) return false;
  try {
    await work();
    return true;
  } finally {
    await ${remove('key')};
  }
}
`,
    'weather.ts': `${imports(name)}

export async function forgetWeather(field: string) {
  return ${remove(ENTRIES[cached].map((entry) => `\`${entry}:\${field}\``).join(', '))};
}
`,
  };
}

const INSERT = `export async function insert(key: string, value: string, seconds: number) {
  return (await redis.set(key, value, 'EX', seconds, 'NX')) === 'OK';
}`;
const DEL = `export async function del(key: string) {
  return redis.del(key);
}`;

const ADAPTER = `const adapter = {
  async insert(key: string, value: string, seconds: number) {
    return (await redis.set(key, value, 'EX', seconds, 'NX')) === 'OK';
  },
  async discard(keys: string[]) {
    return redis.del(keys);
  },
};`;
const FORWARD_INSERT = `export function insert(key: string, value: string, seconds: number) {
  return adapter.insert(key, value, seconds);
}`;

/** Layouts that are tested once, and not in combination. */
const SINGLE_STORES: Record<string, { code: string; prefix?: string; hasLock?: boolean }> = {
  'one key or a list': {
    code: `${INSERT}
export async function del(key: string | string[]) {
  const keys = Array.isArray(key) ? key : [key];
  if (keys.length === 0) return 0;
  return redis.del(...keys);
}`,
  },
  'one DEL for each key': {
    code: `${INSERT}
export async function del(...keys: string[]) {
  let count = 0;
  for (const key of keys) count += await redis.del(key);
  return count;
}`,
  },
  'one DEL for each key, from a callback': {
    code: `${INSERT}
export async function discard(...keys: string[]) {
  await Promise.all(keys.map((key) => redis.del(key)));
}`,
  },
  'one DEL with a prefix for each key, through a pool': {
    prefix: 'farm:',
    code: `${INSERT.replace('set(key', 'set(`farm:${key}`')}
export async function discard(...names: string[]): Promise<number> {
  const counts = await Promise.all(
    names.map(async (name) => {
      const key = \`farm:\${name}\`;
      return borrow((client) => client.del(key));
    }),
  );
  return counts.reduce((sum, count) => sum + count, 0);
}`,
  },
  'counts that an async callback awaits': {
    code: `${INSERT}
export async function discard(...keys: string[]): Promise<number> {
  const counts = await Promise.all(keys.map(async (key) => await redis.del(key)));
  return counts.reduce((sum, count) => sum + count, 0);
}`,
  },
  'a loop over one key or a list': {
    code: `${INSERT}
export async function discard(keys: string | string[]) {
  for (const key of Array.isArray(keys) ? keys : [keys]) await redis.del(key);
}`,
  },
  'a list without its empty keys': {
    code: `${INSERT}
export async function discard(...keys: (string | undefined)[]) {
  const given = keys.filter((key): key is string => !!key);
  if (!given.length) return 0;
  return redis.del(given);
}`,
  },
  'a list without its duplicates': {
    code: `${INSERT}
export async function discard(...keys: string[]) {
  const unique = [...new Set(keys)];
  return unique.length > 0 ? redis.del(...unique) : 0;
}`,
  },
  'one key or a list, under a name that is no command': {
    code: `${INSERT}
export async function discard(key: string | string[]) {
  const keys = Array.isArray(key) ? key : [key];
  return redis.del(...keys);
}`,
  },
  'one key that is forwarded in a list': {
    code: `${INSERT}
export async function del(key: string) {
  return delMany([key]);
}
export async function delMany(keys: string[]) {
  return redis.del(keys);
}`,
  },
  'a branch for lists, under a name that is no command': {
    code: `${INSERT}
export async function discard(key: string | string[]) {
  if (Array.isArray(key)) return redis.del(...key);
  return redis.del(key);
}`,
  },
  'a rest parameter that is forwarded as a list': {
    code: `${ADAPTER}
${FORWARD_INSERT}
export function discard(...keys: string[]) {
  return adapter.discard(keys);
}`,
  },
  'an outer layer that adds a prefix to each key': {
    prefix: 'farm:',
    code: `${ADAPTER}
${FORWARD_INSERT.replace('insert(key,', 'insert(`farm:${key}`,')}
export function discard(...keys: string[]) {
  return adapter.discard(keys.map((key) => \`farm:\${key}\`));
}`,
  },
  'an outer layer that forwards each key by itself': {
    code: `${ADAPTER.replace('keys: string[]', 'key: string').replace('del(keys)', 'del(key)')}
${FORWARD_INSERT}
export async function discard(...keys: string[]) {
  for (const key of keys) await adapter.discard(key);
}`,
  },
  'an outer layer for one key or a list': {
    code: `${ADAPTER.replace('discard', 'del')}
${FORWARD_INSERT}
export function del(key: string | string[]) {
  const keys = Array.isArray(key) ? key : [key];
  return adapter.del(keys);
}`,
  },
  'a prefix from a named function': {
    prefix: 'farm:',
    code: `const inFarm = (key: string) => \`farm:\${key}\`;
${INSERT.replace('set(key', 'set(inFarm(key)')}
export async function del(...keys: string[]) {
  if (keys.length === 0) return 0;
  return redis.del(...keys.map(inFarm));
}`,
  },
  'a client that only the type of a callback names': {
    code: `${INSERT}
async function attempt<T>(fallback: T, send: (client: Redis) => Promise<T>) {
  try {
    return await send(redis);
  } catch {
    return fallback;
  }
}
export async function del(key: string) {
  return attempt(0, (client) => client.del(key));
}`,
  },
  'options that are pushed to a list': {
    code: `export async function insert(key: string, value: string, seconds: number, isNew = true) {
  const options: unknown[] = ['EX', seconds];
  if (isNew) options.push('NX');
  return (await redis.set(key, value, ...(options as []))) === 'OK';
}
${DEL}`,
  },
  'a lock in the file of a SET that fills the cache too': {
    hasLock: true,
    code: `export async function set(key: string, value: string, seconds: number, isNew = true) {
  if (isNew) return redis.set(key, value, 'EX', seconds, 'NX');
  return redis.set(key, value, 'EX', seconds);
}
${DEL}
export async function readWeather(field: string) {
  const known = await redis.get(\`weather:\${field}\`);
  if (!known) await set(\`weather:\${field}\`, '{}', 60, false);
  return JSON.parse(known ?? '{}');
}`,
  },
};

function writeSingleStore(code: string, hasLock = false): Files {
  const plain = writeProject({
    name: code.includes('function discard(') ? 'discard' : 'del',
    keys: 'one',
    naming: 'as given',
    sending: 'direct',
    declared: 'functions',
    client: 'lua',
    cached: 'one entry',
  });
  const store = `${HEAD}\n${code}\n`;
  if (!hasLock) return { ...plain, 'store.ts': store };
  const harvest = plain['harvest.ts']?.replace(/^import.*\n/, '').replace('insert(', 'set(') ?? '';
  return { ...plain, 'store.ts': store + harvest, 'harvest.ts': 'export {};\n' };
}

/** The lock's own file has an outer layer, which it uses for data too. */
const OWN_OUTER_LAYER: Files = {
  'package.json': manifest(true, { type: 'module' }),
  'store.ts': `${HEAD}
export class Cache {
  async insert(kind: string, id: string, value: string) {
    return redis.set(\`\${kind}:\${id}\`, value, 'EX', 30, 'NX');
  }

  async del(kind: string, id: string) {
    await redis.del(\`\${kind}:\${id}\`);
  }
}
`,
  'harvest.ts': `import { Cache } from './store.js';

const cache = new Cache();

export async function harvest(field: string, work: () => Promise<void>) {
  const id = \`\${field}:lock\`;
  if (!(await cache.insert('harvest', id, '1'))) return false;
  try {
    await work();
    await drop('yield', field);
    return true;
  } finally {
    await drop('harvest', id);
  }
}

async function drop(kind: string, id: string) {
  await cache.del(kind, id);
}
`,
  'weather.ts': `import { Cache } from './store.js';

export async function forgetWeather(field: string) {
  return new Cache().del('weather', field);
}
`,
};

/** Each project, with the prefix that its store puts in front of a key, and the entries that its cache deletes. */
export const listProjects = () => [
  ...listStores().map(
    (store) =>
      [
        nameOf(store),
        writeProject(store),
        store.naming === 'as given' ? '' : 'farm:',
        ENTRIES[store.cached],
      ] as const,
  ),
  ...Object.entries(SINGLE_STORES).map(
    ([name, { code, hasLock, prefix = '' }]) =>
      [name, writeSingleStore(code, hasLock), prefix, ENTRIES['one entry']] as const,
  ),
  [
    "a key of two parts, below an outer layer in the lock's own file",
    OWN_OUTER_LAYER,
    '',
    ENTRIES['one entry'],
  ] as const,
];
