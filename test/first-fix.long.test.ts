/** The main job: with the README's configuration, `eslint --fix` turns each of the three bugs into code that survives its race. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ESLint } from 'eslint';
import { expect, test } from 'vitest';
import { LINTER, project } from './support/hosts/command-line.ts';
import { ownRedis } from './support/redis.ts';

const root = join(import.meta.dirname, '..');
const config = /```js\n([^]*?)```/.exec(readFileSync(join(root, 'README.md'), 'utf8'))?.[1] ?? '';
const { server, redis } = await ownRedis();

const HEAD = `import type { Redis } from 'ioredis';
const key = 'order:lock:10086';
type Work = () => Promise<void>;
`;
const UNLOCK = `const UNLOCK = \`
local current = redis.call('get', KEYS[1])
if current == ARGV[1] then
  return redis.call('del', KEYS[1])
end
return 0\`;
`;
const getThenDel = (owner: string): string => `const value = await redis.get(key);
    if (value === ${owner}) {
      await redis.del(key);
    }`;

/** A request that takes the lock with this value, does its work, and releases as given. */
const request = (value: string, release: string, declarations = ''): string => `${HEAD}${declarations}
export async function run(redis: Redis, work: Work): Promise<void> {
  const owner = ${value};
  const ok = await redis.set(key, owner, 'PX', 8000, 'NX');
  if (!ok) throw new Error('lock busy');
  try {
    await work();
  } finally {
    ${release}
  }
}
`;

/** Runs a program's `run`, and prints what it has found. Each race is a function of the first client and the program. */
const race = (steps: string): string => `import { Redis } from 'ioredis';
import { run } from './lock.ts';
const key = 'order:lock:10086';
const [a, b] = [new Redis(process.argv[2]), new Redis(process.argv[2])];
let warnings = 0;
process.on('warning', ({ name }) => (warnings += Number(name === 'LockproofWarning')));
const idle = async () => {};
${steps}
await b.ping();
console.log(JSON.stringify({ isSafe, isNoticed: warnings > 0 }));
process.exit();
`;

/** Two holders in a row have to store different values. */
const TWO_HOLDERS = `await run(a, idle);
const first = await b.getdel(key);
await run(b, idle);
const isSafe = !!first && first !== (await b.get(key));`;

/** A's lock ends during its work, and B runs the same code. B is still at work when A releases. */
const EXPIRES_IN_WORK = `await run(a, async () => {
  await b.del(key);
  await new Promise((started) => void run(b, () => new Promise(started)));
});
const isSafe = (await b.exists(key)) === 1;`;

/** B takes over as late as it can: just before the command with which A deletes. */
const EXPIRES_BEFORE_DELETE = `const takeOver = () => {
  const send = a.sendCommand.bind(a);
  a.sendCommand = (command) => {
    if (command.name === 'get') return send(command);
    void b.set(key, 'other', 'PX', 8000).then(() => send(command));
    return command.promise;
  };
};
await run(a, async () => takeOver());
const isSafe = (await b.get(key)) === 'other';`;

const TOKEN = 'crypto.randomUUID()';
const FIXED = "'lock-owner'";
const SCRIPT = 'await redis.eval(UNLOCK, 1, key, owner);';

const BUGS = [
  {
    name: 'a fixed value',
    code: `${HEAD}export async function run(redis: Redis, work: Work): Promise<void> {
  if (await redis.set(key, 'lock-owner', 'PX', 8000, 'NX')) await work();
}
`,
    races: [TWO_HOLDERS],
    after: { isSafe: true, isNoticed: false },
  },
  { name: 'GET, then DEL', code: request(TOKEN, getThenDel('owner')), races: [EXPIRES_BEFORE_DELETE] },
  { name: 'an unchecked release', code: request(TOKEN, SCRIPT, UNLOCK), races: [EXPIRES_IN_WORK] },
  {
    name: 'a fixed value, compared by a GET, and a DEL whose reply is dropped',
    code: request(FIXED, getThenDel('owner')),
    races: [EXPIRES_IN_WORK, EXPIRES_BEFORE_DELETE],
  },
  {
    name: 'a fixed value, compared by a GET, and a script whose reply is dropped',
    code: request(FIXED, `if ((await redis.get(key)) === owner) ${SCRIPT}`, UNLOCK),
    races: [EXPIRES_IN_WORK, EXPIRES_BEFORE_DELETE],
  },
];

const COMPILER = [
  ...[join(root, 'node_modules/typescript-7/bin/tsc'), 'lock.ts', '--noEmit', '--strict', '--noUnusedLocals'],
  ...['--skipLibCheck', '--module', 'nodenext', '--types', 'node'],
];

test.each(BUGS)('$name', async ({ code, races, after = { isSafe: true, isNoticed: true } }) => {
  const cwd = project([...LINTER, 'lockproof', 'ioredis', '@types/node'], {
    'eslint.config.mjs': config,
    'lock.ts': code,
  });
  const node = (...args: string[]) => spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  const runRaces = async (): Promise<unknown[]> => {
    const outcomes: unknown[] = [];
    for (const steps of races) {
      await redis.flushall();
      const { stdout, stderr } = node('--input-type=module', '--eval', race(steps), '-', server.url);
      expect(stdout, stderr).not.toBe('');
      outcomes.push(JSON.parse(stdout));
    }
    return outcomes;
  };
  expect(await runRaces()).not.toContainEqual(after);

  const { stdout } = node(join(root, 'node_modules/eslint/bin/eslint.js'), '--fix', '--format', 'json', '.');
  expect((JSON.parse(stdout) as ESLint.LintResult[]).flatMap(({ messages }) => messages)).toEqual([]);
  const fixed = readFileSync(join(cwd, 'lock.ts'), 'utf8');
  expect(fixed).toContain(" from 'lockproof';");
  expect(fixed).not.toMatch(/redis\.(?:get|del|eval)\(|lock-owner|\/\//);
  expect(node(...COMPILER)).toMatchObject({ status: 0, stdout: '' });
  expect(await runRaces(), fixed).toEqual(races.map(() => after));
});
