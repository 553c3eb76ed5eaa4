/** Projects with wrong locks whose keys 0.7.0 has read only in part, or not at all. Its baselines for them have to stay valid. */
const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

const writeSection = (name: string, key: string): string => `export async function ${name}(id, db) {
  const key = ${key};
  if (!(await redis.set(key, crypto.randomUUID(), 'EX', 600, 'NX'))) return;
  try { await db.save(id); } finally { await redis.del(key); }
}
`;

const GUARD = `async function guard({ lockKey, work }) {
  if (!(await setIfAbsentWithTtl(lockKey, crypto.randomUUID(), 600))) return;
  try { await work(); } finally { await drop(lockKey); }
}
`;

const STORE = `${CLIENT}export const setIfAbsentWithTtl = async (key, value, seconds) => (await redis.set(key, value, 'EX', seconds, 'NX')) === 'OK';
export const drop = (key) => redis.del(key);
`;

const IMPORTS_STORE = "import { drop, setIfAbsentWithTtl } from './store.js';\n";

const writeCaller = (name: string, key: string): string =>
  `export const ${name} = (id, db) => guard({ lockKey: ${key}, work: () => db.save(id) });\n`;

const NAMES = `export function compose(...parts) {
  if (parts.includes('')) throw new Error('A part is empty');
  return \`port:\${parts.join(':')}\`;
}
`;

const COMPOSES = "import { compose } from './names.js';\n";

export const UNREAD_KEYS = {
  builder: {
    'names.js': NAMES,
    'ship.js':
      CLIENT +
      COMPOSES +
      writeSection('ship', "compose('dock', id)") +
      writeSection('bill', "compose('desk', id)"),
  },
  partOfKey: {
    'names.js': NAMES,
    'ship.js': CLIENT + COMPOSES + writeSection('ship', "`lock:${compose('dock', id)}`"),
  },
  builderAndHelper: {
    'names.js': NAMES,
    'guard.js': `${STORE}export ${GUARD}`,
    'ship.js': `${COMPOSES}import { guard } from './guard.js';\n${writeCaller('ship', "compose('dock', id)")}${writeCaller('bill', "compose('desk', id)")}`,
  },
  otherCase: { 'ship.js': CLIENT + writeSection('ship', '`Port:Dock:${id}`.toLowerCase()') },
  callersOfHelper: {
    'store.js': STORE,
    'guard.js': `${IMPORTS_STORE}export ${GUARD}`,
    'ship.js': `import { guard } from './guard.js';\n${writeCaller('ship', '`port:dock:${id}`')}`,
    'bill.js': `import { guard } from './guard.js';\n${writeCaller('bill', '`port:desk:${id}`')}`,
  },
  helperInOwnFile: {
    'store.js': STORE,
    'ship.js': IMPORTS_STORE + GUARD + writeCaller('ship', '`port:dock:${id}`'),
  },
  settings: {
    'settings.cjs': 'module.exports = require(process.env.SETTINGS);\n',
    'defaults.cjs': 'module.exports = { names: { dockKey: (id) => `port:dock:${id}` } };\n',
    'ship.js': `${CLIENT}import settings from './settings.cjs';\n${writeSection('ship', 'settings.names.dockKey(id)')}`,
  },
} satisfies Record<string, Record<string, string>>;

/** A further wrong lock, which no baseline has recorded. */
export const NEW_LOCK = CLIENT + writeSection('pack', '`port:yard:${id}`');
