/** Edits outside all function bodies that change a lock's findings, although the lock's code does not name what has changed. */
import { CLIENT } from './samples.ts';

interface ChangedDeclaration {
  readonly title: string;
  readonly files: Readonly<Record<string, string>>;
  readonly edit: readonly [file: string, from: string, to: string];
  /** Reports after the edit and not before it, or the other way round for a repair. */
  readonly rule: string;
  readonly isRepair?: boolean;
}

const COMPARE = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`;
const NODE_REDIS = "import { createClient } from 'redis'; const redis = createClient();\n";

const lock = ({
  name = 'load',
  token = 'crypto.randomUUID()',
  options = "'PX', 8000, 'NX'",
  release = `${COMPARE}, 1, key, token`,
}): string => `export async function ${name}(id, work) {
  const key = 'dock:lock:' + id, token = ${token};
  if (!(await redis.set(key, token, ${options}))) return;
  try { await work(); } finally { if (!(await redis.eval(${release}))) console.warn('lost', key); }
}
`;

const withOptions = (options: string): string =>
  `import options from './options.js';\n${NODE_REDIS}` +
  lock({ options, release: `${COMPARE}, { keys: [key], arguments: [token] }` });

const page = `import { ownerId } from './owner.js';\n${CLIENT}${lock({ token: 'ownerId()' })}`;

export const CHANGED_DECLARATIONS: readonly ChangedDeclaration[] = [
  ...['options', '{ ...options }'].map((options): ChangedDeclaration => ({
    title: `module.exports, passed to SET as ${options}, loses its TTL`,
    files: { 'dock.js': withOptions(options), 'options.js': 'module.exports = { PX: 8000, NX: true };' },
    edit: ['options.js', 'PX: 8000, ', ''],
    rule: 'require-expiry',
  })),
  {
    title: 'the TTL changes in an object that another constant holds',
    files: {
      'dock.js': withOptions('options'),
      'options.js':
        "const LEASE = { type: 'PX', value: 8000 };\nexport default { expiration: LEASE, condition: 'NX' };",
    },
    edit: ['options.js', '8000', '8'],
    rule: 'no-guessed-ttl',
  },
  ...Object.entries({
    'dock.astro': `---\n${page}---\n`,
    'dock.svelte': `<script module>\n${page}</script>\n`,
    'dock.vue': `<script>\n${page}</script>\n`,
  }).map(([name, text]): ChangedDeclaration => ({
    title: `an arrow function that ${name} imports returns a constant token`,
    files: { [name]: text, 'owner.js': 'export const ownerId = () => crypto.randomUUID();' },
    edit: ['owner.js', 'crypto.randomUUID()', "'crane'"],
    rule: 'require-unique-token',
  })),
  {
    title: 'a route may run for longer than its lease',
    files: { 'app/dock/route.js': `${CLIENT}export const maxDuration = 4;\n${lock({ name: 'PUT' })}` },
    edit: ['app/dock/route.js', '= 4', '= 300'],
    rule: 'no-guessed-ttl',
  },
  {
    title: "a token's class gets the toString that a template calls",
    files: {
      'dock.js': `import { Ticket } from './ticket.js';\n${CLIENT}${lock({ token: '`${new Ticket()}`' })}`,
      'ticket.js':
        'export class Ticket { serial = crypto.randomUUID(); print() { return this.serial; } stamp() {} }',
    },
    edit: ['ticket.js', 'print', 'toString'],
    rule: 'require-unique-token',
    isRepair: true,
  },
  {
    title: 'a class with a script loses its only instance method',
    files: {
      'dock.ts': `import { Lua } from './lua';\n${CLIENT}${lock({ release: 'Lua.FREE, 1, key, token' })}`,
      'lua.ts': `export class Lua { static FREE = "return redis.call('del', KEYS[1])"; private constructor() {} count() {} }`,
    },
    edit: ['lua.ts', 'count() {}', ''],
    rule: 'no-unguarded-script',
  },
];
