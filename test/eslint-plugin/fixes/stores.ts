/** Writes small projects in which a racing lock and a cache share one general store. A store combines one trait of each kind. */
import { draw } from '../../../scripts/quality/draw.js';
import { manifest, type Files } from './fix-project.js';

const TRAITS = {
  name: ['del', 'discard', 'wipeEntry'],
  keys: ['one', 'rest', 'list', 'checked list'],
  naming: ['as given', 'prefix', 'namespace', 'optional namespace'],
  sending: ['direct', 'pool', 'deadline', 'then', 'result object'],
  declared: ['functions', 'class', 'interface'],
  client: ['runtime', 'lua'],
} as const;

export type Store = { readonly [Kind in keyof typeof TRAITS]: (typeof TRAITS)[Kind][number] };

/** Nothing can follow a rest parameter, and a namespace is no part of a list. */
const exists = ({ keys, naming }: Store) => keys === 'one' || !naming.includes('namespace');

const listCombinations = () =>
  Object.entries(TRAITS).reduce<object[]>(
    (stores, [kind, traits]) => stores.flatMap((store) => traits.map((one) => ({ ...store, [kind]: one }))),
    [{}],
  ) as Store[];

export const nameOf = (store: Store) => Object.values(store).join(', ');

function listPairs(store: Store) {
  const traits = Object.values(store);
  return traits.flatMap((one, index) => traits.slice(index + 1).map((other) => `${one} ${other}`));
}

/** A small set of stores in which each two traits meet. `SEED` chooses another. */
export function listStores(): Store[] {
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

export const keyInRedis = ({ naming }: Store, key: string) => (naming === 'as given' ? key : `farm:${key}`);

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
  return `${HEAD}\n${type}${owner}\nexport const store${annotation} = new RedisStore();\n`;
}

export function writeProject(store: Store): Files {
  const { name, keys, naming, declared, client } = store;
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
  return ${remove('`weather:${field}`')};
}
`,
  };
}
