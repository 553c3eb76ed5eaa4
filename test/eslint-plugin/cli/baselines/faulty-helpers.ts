/**
 * Projects whose lock helper has one fault. `test/eslint-plugin/cli/fixtures/baselines/COMMIT-faults.json` holds what a release has recorded
 * for each, so after a change here, run `record-baselines.ts` for each of those releases.
 */
const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
const SET = "await redis.set(key, token, 'PX', 30000, 'NX')";
const SCRIPT = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const RELEASE = `if (!(await redis.eval("${SCRIPT}", 1, key, token))) console.warn('lost');`;
const WORK = 'await db.orders.update({ id });';

interface FaultyHelper {
  readonly code: string;
  readonly exports: readonly string[];
  /** The statements that do some work under a lock. */
  readonly use: (key: string, work: string) => string;
  /** True if a lock still has one holder at a time, so that a baseline accepts new callers. */
  readonly keepsExclusion?: true;
}

const wrapper = ({
  before = 'const token = crypto.randomUUID();',
  acquire = `if (!(${SET})) return;`,
  work = 'await work();',
  release = RELEASE,
}): FaultyHelper => ({
  code: `export async function withLock(key, work) {
  ${before}
  ${acquire}
  try {
    ${work}
  } finally {
    ${release}
  }
}`,
  exports: ['withLock'],
  use: (key, body) => `await withLock(${key}, async () => {\n    ${body}\n  });`,
});

const pair = ({
  acquire = `return (${SET}) ? token : null;`,
  test = 'if (!token) return;',
  release = RELEASE,
}): FaultyHelper => ({
  code: `export async function acquire(key) {
  const token = crypto.randomUUID();
  ${acquire}
}
export async function release(key, token) {
  ${release}
}`,
  exports: ['acquire', 'release'],
  use: (key, work) => `const token = await acquire(${key});
  ${test}
  try {
    ${work}
  } finally {
    await release(${key}, token);
  }`,
});

export const FAULTS = {
  blindRelease: wrapper({ release: 'await redis.del(key);' }),
  fixedToken: wrapper({ before: "const token = 'held';" }),
  ignoredRefusal: wrapper({ acquire: `${SET};` }),
  returnedWork: wrapper({ work: 'return work();' }),
  droppedWork: wrapper({ work: 'work();' }),
  timeout: wrapper({
    work: 'await Promise.race([work(), new Promise((_, fail) => setTimeout(fail, 5000))]);',
  }),
  lateWork: wrapper({ work: "console.log('locked');", release: `${RELEASE}\n    await work();` }),
  privateKey: wrapper({ before: 'const token = crypto.randomUUID();\n  key += crypto.randomUUID();' }),
  // Its ignored reply is a second fault, which the releases of the recorded baselines did not report.
  blindRenewal: wrapper({
    acquire: `if (!(${SET})) return;\n  // eslint-disable-next-line lockproof/no-ignored-lease-loss\n  const timer = setInterval(() => redis.pexpire(key, 30000), 9000);`,
    release: `clearInterval(timer);\n    ${RELEASE}`,
  }),
  comparedInClient: pair({ release: 'if ((await redis.get(key)) === token) await redis.del(key);' }),
  invertedReply: pair({ acquire: `return (${SET}) ? null : token;` }),
  givesUp: pair({
    acquire: `for (let left = 3; left > 0; left--) if (${SET}) break;\n  return token;`,
    test: '',
  }),
  otherKey: { ...pair({ release: RELEASE.replace('1, key', "1, 'old:' + key") }), keepsExclusion: true },
  otherValue: { ...pair({ release: RELEASE.replace('token', "'by:' + token") }), keepsExclusion: true },
  wrongUnit: {
    ...pair({ acquire: `return (${SET.replace('30000', '30')}) ? token : null;` }),
    keepsExclusion: true,
  },
  generalCache: {
    code: `export const cache = {
  add: async (key, value) => (await redis.set(key, value, 'EX', 30, 'NX')) === 'OK',
  remove: (key) => redis.del(key),
};`,
    exports: ['cache'],
    use: (key, work) => `if (!(await cache.add(${key}, 'held'))) return;
  try {
    ${work}
  } finally {
    await cache.remove(${key});
  }`,
  },
} satisfies Record<string, FaultyHelper>;

export type Fault = keyof typeof FAULTS;

/** A function with a lock of its own. */
export const writeLock = (fault: Fault, name: string): string =>
  `export async function ${name}(id, db) {\n  ${FAULTS[fault].use(`'lock:${name}:' + id`, WORK)}\n}\n`;

export const writeImport = (fault: Fault, from = '../lib/locks.js'): string =>
  `import { ${FAULTS[fault].exports.join(', ')} } from '${from}';\n`;

/** `bill` imports the helper, `ship` takes it from an index under other names, and `pack` goes through a second helper. */
export function writeProject(fault: Fault): Record<string, string> {
  const { code, exports, use } = FAULTS[fault];
  const names = new RegExp(exports.join('|'), 'g');
  const alias = (name: string): string => `step${exports.indexOf(name)}`;
  return {
    'lib/locks.js': `${CLIENT}${code}\n`,
    'lib/index.js': "export * from './locks.js';\n",
    'lib/guard.js': `${writeImport(fault, './locks.js')}export async function guard(name, job) {\n  ${use('name', 'await job();')}\n}\n`,
    'app/bill.js': writeImport(fault) + writeLock(fault, 'bill') + writeLock(fault, 'refund'),
    'app/ship.js':
      writeImport(fault, '../lib/index.js').replace(names, (name) => `${name} as ${alias(name)}`) +
      writeLock(fault, 'ship').replace(names, alias),
    'jobs/pack.js': `import { guard } from '../lib/guard.js';
export const pack = (id, db) => guard('lock:pack:' + id, async () => {\n  ${WORK}\n});\n`,
  };
}
