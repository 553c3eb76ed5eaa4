/** Combines layouts, values, releases, renewals, other uses of the key, clients and module systems into small projects. */
import * as fc from 'fast-check';
import type { Files } from '../../../support/project.ts';
import { manifest } from '../fix-project.ts';
import { LAYOUTS, type Parts } from './layouts.ts';

const CLIENTS = {
  ioredis: {
    create: "import { Redis } from 'ioredis';\nconst client = new Redis();",
    options: "'EX', 600, 'NX'",
    setex: 'setex',
    keepTtl: "'KEEPTTL'",
    script: '1, KEY, VALUE',
  },
  'node-redis': {
    create: "import { createClient } from 'redis';\nconst client = createClient();",
    options: '{ NX: true, PX: 600000 }',
    setex: 'setEx',
    keepTtl: '{ KEEPTTL: true }',
    script: '{ keys: [KEY], arguments: [VALUE] }',
  },
};

/** A cache service with the commands that the programs send, except scripts. */
const cacheService = (encode: string, decode: string): string => `class Cache {
  constructor(connection) {
    this.connection = connection;
  }
  set(key, value, ...options) {
    return this.connection.set(key, ${encode}, ...options);
  }
  async get(key) {
    const reply = await this.connection.get(key);
    return ${decode};
  }
${['del', 'unlink', 'exists'].map((name) => `  ${name}(key) {\n    return this.connection.${name}(key);\n  }`).join('\n')}
  expire(key, seconds) {
    return this.connection.expire(key, seconds);
  }
}
const redis = new Cache(client);`;

/** What stands between the code and its client. */
const WRAPPINGS = {
  none: 'const redis = client;',
  proxy:
    "const redis = new Proxy({}, { get: (_, name) => typeof client[name] === 'function' ? client[name].bind(client) : client[name] });",
  getter: 'const connect = () => client;\nconst redis = connect();',
  service: cacheService('value', 'reply'),
  'JSON service': cacheService('JSON.stringify(value)', 'JSON.parse(reply)'),
};

/** A leading `=` gives the value a variable. */
const VALUES = {
  literal: "'running'",
  constant: 'OWNER',
  id: 'id',
  clock: '=String(Date.now())',
  pid: '=`${process.pid}`',
  uuid: '=randomUUID()',
  number: '=Math.random()',
  bytes: '=randomBytes(16)',
  object: '=new ObjectId()',
  record: '=JSON.stringify({ owner: randomUUID(), at: Date.now() })',
  'uuid of the module': 'INSTANCE',
  'memoised uuid': '=instanceId()',
};

const RELEASES = {
  del: 'await redis.del(KEY);',
  'del with handler': 'await redis.unlink(KEY).catch(() => {});',
  'exists, del': 'if (await redis.exists(KEY)) await redis.del(KEY);',
  'get, del': 'const holder = await redis.get(KEY);\nif (holder === VALUE) await redis.del(KEY);',
  'get, del, else':
    "if ((await redis.get(KEY)) !== VALUE) {\nconsole.warn('lost');\n} else {\nawait redis.del(KEY);\n}",
  'unchecked script': 'await redis.eval(UNLOCK, SCRIPT);',
};

const RENEWALS = {
  none: '',
  expire: 'await redis.expire(KEY, 600);',
  shorter: 'await redis.expire(KEY, 120);',
  setex: 'await redis.SETEX(KEY, 600, VALUE);',
  compared: 'if ((await redis.get(KEY)) === VALUE) await redis.expire(KEY, 600);',
};

/** What another module does with the key while the work runs. */
const READERS = {
  none: '',
  exists: '(await redis.get(KEY)) !== null',
  status: "(await redis.get(KEY)) === 'running'",
  length: '(await redis.get(KEY))?.length',
  progress: "await redis.set(KEY, '50%', KEEP)",
};

const oneOf = <Table extends object>(table: Table, ...more: (keyof Table)[]) =>
  fc.constantFrom(...(Object.keys(table) as (keyof Table)[]), ...more);

const anyTraits = fc.record({
  layout: oneOf(LAYOUTS),
  client: oneOf(CLIENTS),
  wrapping: oneOf(WRAPPINGS, 'none', 'none'),
  value: oneOf(VALUES),
  release: oneOf(RELEASES),
  renewal: oneOf(RENEWALS, 'none', 'none'),
  reader: oneOf(READERS, 'none', 'none', 'none', 'none'),
  isCommonJs: fc.boolean(),
  isSplit: fc.boolean(),
  hasRuntime: fc.boolean(),
  suggestions: fc.boolean(),
});

export type Traits = typeof anyTraits extends fc.Arbitrary<infer Value> ? Value : never;

/** False for a program that fails or never releases even when it runs alone. */
function works({ client, wrapping, value, release, renewal }: Traits): boolean {
  if (wrapping.endsWith('service') && (release === 'unchecked script' || renewal === 'setex')) return false;
  if (client === 'node-redis' && (value === 'object' || (value === 'number' && renewal === 'setex')))
    return false;
  // No reply equals a number, a Buffer or an object, and node-redis takes no number in a script.
  const isText = value !== 'bytes' && value !== 'number' && value !== 'object';
  return isText || (/^(?:del|exists)/.test(release) && renewal !== 'compared');
}

export const traits = anyTraits.filter(works);

const CONSTANTS = {
  OWNER: "const OWNER = 'jobs';",
  INSTANCE: "import { INSTANCE } from './instance.js';",
  'instanceId(': 'let memo;\nconst instanceId = () => (memo ??= randomUUID());',
  ObjectId: 'class ObjectId {\n  id = randomUUID();\n  toString() {\n    return this.id;\n  }\n}',
  UNLOCK: `const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";`,
};

export function writeProject(chosen: Traits): Files {
  const client = CLIENTS[chosen.client];
  const made = VALUES[chosen.value];
  const value = made.startsWith('=') ? 'value' : made;
  const fill = (code: string, key = 'key', stored = value): string =>
    code
      .replace('SCRIPT', client.script)
      .replace('KEEP', client.keepTtl)
      .replace('SETEX', client.setex)
      .replaceAll(/\bKEY\b/g, () => key)
      .replaceAll('VALUE', stored);
  const renewal = RENEWALS[chosen.renewal];
  const parts: Parts = {
    declare: made.startsWith('=') ? `const value = ${made.slice(1)};` : '',
    value,
    acquire: (...operands) => fill(`redis.set(KEY, VALUE, ${client.options})`, ...operands),
    release: (...operands) => fill(RELEASES[chosen.release], ...operands),
    work: `${renewal && `await work();\n${fill(renewal)}\n`}const result = await work();`,
  };
  const { helpers = '', body = '' } = LAYOUTS[chosen.layout]?.(parts) ?? {};
  const run = `async function run(id, work) {\n${body}\n}`;
  const shared = [...indent(helpers).matchAll(/^(?:async function|function|class|const) (\w+)/gm)]
    .map(([, name = '']) => name)
    .filter((name) => new RegExp(`\\b${name}\\b`).test(body))
    .join(', ');
  const reader = READERS[chosen.reader];
  const modules = {
    'client.js': `${client.create}\n${WRAPPINGS[chosen.wrapping]}\nexport { redis };\n`,
    ...(chosen.isSplit && helpers
      ? {
          'lock.js': writeModule(helpers, shared),
          'main.js': `import { ${shared} } from './lock.js';\n${writeModule(run, 'run')}`,
        }
      : { 'main.js': writeModule(`${helpers}\n${run}`, 'run') }),
    // The acquire and the release may be in two files, and need the same value.
    ...(made === 'INSTANCE' && {
      'instance.js':
        "import { randomUUID } from 'node:crypto';\nconst INSTANCE = randomUUID();\nexport { INSTANCE };\n",
    }),
    ...(reader && {
      'status.js': writeModule(
        `const inspect = async (id) => ${fill(reader, "'lock:job:' + id")};`,
        'inspect',
      ),
    }),
  };
  const files = Object.entries(modules).map(
    ([name, code]) => [name, chosen.isCommonJs ? toCommonJs(code) : code] as const,
  );
  return {
    ...Object.fromEntries(files),
    'package.json': manifest(chosen.hasRuntime, chosen.isCommonJs ? {} : { type: 'module' }),
  };
}

function writeModule(code: string, exported: string): string {
  const head = Object.entries({
    randomUUID: "import { randomUUID } from 'node:crypto';",
    randomBytes: "import { randomBytes } from 'node:crypto';",
    'redis.': "import { redis } from './client.js';",
    ...CONSTANTS,
  });
  const needed = code.replaceAll(/instanceId\(|ObjectId/g, '$& randomUUID');
  return `${head.flatMap(([name, line]) => (needed.includes(name) ? line : [])).join('\n')}\n\n${indent(code)}\nexport { ${exported} };\n`;
}

export function indent(code: string): string {
  let depth = 0;
  return code
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      if (line.startsWith('}')) depth--;
      return '  '.repeat(line.endsWith('{') ? depth++ : depth) + line;
    })
    .join('\n');
}

export const toCommonJs = (code: string): string =>
  code
    .replaceAll(/^import (.*) from (.*);/gm, 'const $1 = require($2);')
    .replace(/^export /m, 'module.exports = ');
