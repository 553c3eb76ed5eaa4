/** The repairs that `check` prints: following one gives a lock that passes, and that holds its race on a real Redis. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Command, Redis } from 'ioredis';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ownRedis } from '../../support/redis.ts';
import { until } from '../../support/until.ts';
import { check, checkJson, project, type CheckJson } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';
import { CASES, DEVVIT, KEY, type App, type RepairCase, type Scenario } from './repair-cases.ts';

const { server, redis } = await ownRedis();

type Steps = NonNullable<CheckJson['findings'][number]['repair']>['steps'];

/** Every finding then needs its repair by hand, however good the fixer is. */
const NO_FIXES = { 'lockproof.config.json': JSON.stringify({ fixes: 'none' }) };

const withAddress = (code: string): string => code.replace('ADDRESS', JSON.stringify(server.url));

/** Pastes the code of each step at its places, and the headers at the top. */
function follow(code: string, steps: Steps, inWords: RepairCase['inWords'] = []): string {
  const offsetOf = (line: number, column: number): number =>
    code.split('\n', line - 1).reduce((sum, text) => sum + text.length + 1, column - 1);
  const edits = steps
    .filter((step) => step.code && !step.code.includes('eslint-disable'))
    .flatMap((step) =>
      step.places.map(({ line, column, endLine, endColumn }) => ({
        start: offsetOf(line, column),
        end: offsetOf(endLine, endColumn),
        text: step.code,
      })),
    )
    .sort((a, b) => b.start - a.start || b.end - a.end);
  let result = code;
  for (const { start, end, text } of edits)
    result = result.slice(0, start) + text + (start === end ? '\n' : '') + result.slice(end);
  for (const [from, to] of inWords) {
    expect(result).toMatch(from);
    result = result.replace(from, to);
  }
  return steps.map(({ header }) => `${header}\n`).join('') + result;
}

interface Request {
  /** True once it works, and false if it has ended without working. */
  readonly works: Promise<boolean>;
  /** Ends its work, and waits for the request. */
  readonly finish: (error?: Error) => Promise<void>;
  readonly client: Redis;
}

function defer<T>(): { promise: Promise<T>; resolve: (value: T) => void; reject: (error: Error) => void } {
  let resolve!: (value: T) => void;
  let reject!: (error: Error) => void;
  const promise = new Promise<T>((...settlers) => {
    [resolve, reject] = settlers;
  });
  return { promise, resolve, reject };
}

type Start = (user: string) => Promise<Request>;

/** Each request has its own copy of the module, as a process would. */
const starterOf =
  (path: string, { live = (app, work) => app.run?.(work) ?? Promise.resolve() }: RepairCase): Start =>
  async (user) => {
    const app = (await import(`${pathToFileURL(path).href}?${user}`)) as App & { redis: Redis };
    const [entered, ended] = [defer<boolean>(), defer<undefined>()];
    const work = (): Promise<undefined> => {
      entered.resolve(true);
      return ended.promise;
    };
    const done = live(app, work, user)
      .catch(() => undefined)
      .then(() => {
        entered.resolve(false);
      });
    const finish = (error?: Error): Promise<void> => {
      if (error) ended.reject(error);
      else ended.resolve(undefined);
      return done;
    };
    onTestFinished(async () => {
      await finish();
      app.redis.disconnect();
    });
    return { works: entered.promise, finish, client: app.redis };
  };

async function startWorking(start: Start, user: string): Promise<Request> {
  const request = await start(user);
  expect(await request.works).toBe(true);
  return request;
}

/** Lets the holder's key expire, and B take the lock. */
async function handOver(start: Start): Promise<{ b: Request; value: string | null }> {
  await redis.del(KEY);
  const b = await startWorking(start, 'b');
  return { b, value: await redis.get(KEY) };
}

/** Each is true if the lock holds. */
const SCENARIOS: Readonly<Record<Scenario, (start: Start) => Promise<boolean>>> = {
  async spares(start) {
    const a = await startWorking(start, 'a');
    const { b, value } = await handOver(start);
    await a.finish();
    const isSpared = (await redis.get(KEY)) === value && (await redis.ttl(KEY)) > 5;
    // B's own commands have to work: they release the key, or rewrite it with a new TTL.
    await redis.persist(KEY);
    await b.finish();
    return isSpared && (await redis.ttl(KEY)) !== -1;
  },
  async sparesAtOnce(start) {
    const a = await startWorking(start, 'a');
    const send = a.client.sendCommand.bind(a.client);
    let successor: ReturnType<typeof handOver> | undefined;
    // The key changes hands after any GET, just before the command that removes it.
    vi.spyOn(a.client, 'sendCommand').mockImplementation((command: Command) => {
      if (command.name === 'get') return send(command);
      successor ??= handOver(start);
      void successor.then(() => send(command));
      return command.promise;
    });
    await a.finish();
    return (await redis.get(KEY)) === (await successor)?.value;
  },
  async excludes(start) {
    // The server answers no write until both requests have sent theirs, so that both pass a check before it.
    await redis.call('client', 'pause', 60_000, 'write');
    const requests = await Promise.all([start('a'), start('b')]);
    await until('both writes wait', async () => (await redis.info('clients')).includes('blocked_clients:2'));
    await redis.call('client', 'unpause');
    return (await Promise.all(requests.map(({ works }) => works))).filter(Boolean).length === 1;
  },
  async expires(start) {
    await startWorking(start, 'a');
    return (await redis.pttl(KEY)) > 0;
  },
  async frees(start) {
    await (await startWorking(start, 'a')).finish(new Error('failed'));
    return (await redis.exists(KEY)) === 0;
  },
  async commits(start) {
    await startWorking(start, 'a');
    return (await redis.exists(KEY)) === 1;
  },
  async stops(start) {
    const a = await startWorking(start, 'a');
    await redis.set(KEY, 'successor');
    const renewals = vi.spyOn(a.client, 'eval');
    await until('a renewal has failed', () =>
      renewals.mock.settledResults.some(({ type }) => type === 'fulfilled'),
    );
    await a.finish();
    return (await redis.exists('writes')) === 0;
  },
  async renews(start) {
    await startWorking(start, 'a');
    const end = await redis.pexpiretime(KEY);
    await until('the key is renewed or gone', async () => (await redis.pexpiretime(KEY)) !== end);
    return (await redis.exists(KEY)) === 1;
  },
};

describe.each(CASES)('$name', (repairCase) => {
  const { code, repair, scenario, dependencies = ['ioredis'], flags = [] } = repairCase;

  test(`passes and holds after the repair ${repair}`, async () => {
    vi.spyOn(console, 'warn').mockReturnValue();
    const isDevvit = dependencies.includes('@devvit/redis');
    const cwd = project(isDevvit ? ['ioredis'] : dependencies, {
      ...NO_FIXES,
      'package.json': JSON.stringify({
        type: 'module',
        dependencies: Object.fromEntries(dependencies.map((name) => [name, '*'])),
      }),
      ...(isDevvit && {
        'node_modules/@devvit/redis/package.json': '{ "type": "module", "main": "index.js" }',
        'node_modules/@devvit/redis/index.js': withAddress(DEVVIT),
      }),
      ...repairCase.files,
      'app.js': withAddress(code),
    });
    const race = async (name: string, text: string): Promise<boolean> => {
      writeFileSync(join(cwd, name), text);
      await redis.flushall();
      return SCENARIOS[scenario](starterOf(join(cwd, name), repairCase));
    };

    const { findings } = await checkJson(cwd, ...flags);
    expect([...new Set(findings.map((finding) => finding.repair?.id))]).toEqual([repair]);
    const steps = findings[0]?.repair?.steps ?? [];
    const { stdout } = await check(cwd, ...flags);
    expect(stdout.match(/^app\.js:\d+:\d+ {2}(?:error|warning)/gm)).toHaveLength(1);
    for (const line of steps.flatMap((step) => `${step.header}\n${step.code}`.split('\n')))
      expect(stdout).toContain(line);

    const example = findings[0]?.repair?.example?.code ?? '';
    const repaired = `${follow(withAddress(code), steps, repairCase.inWords)}\n${example}`;
    writeFileSync(join(cwd, 'app.js'), repaired);
    const after = await checkJson(cwd, ...flags);
    expect(
      after.findings.map(({ message }) => message),
      repaired,
    ).toEqual([]);
    expect(new Set((await checkJson(cwd)).locks.map(({ verdict }) => verdict)), repaired).toEqual(
      new Set(['pass']),
    );

    expect(await race('before.js', withAddress(code))).toBe(false);
    expect(await race('after.js', repaired), repaired).toBe(true);
  });
});

const EDIT = /«([^|»]*)\|([^»]*)»/g;
/** In `«old|new»`, `$2` is the code of step 2. */
const beforeEdits = (code: string): string => code.replaceAll(EDIT, '$1');
const afterEdits = (code: string, codes: readonly string[]): string =>
  code.replaceAll(EDIT, (_, _old, text: string) => codes[Number(text.slice(1)) - 1] ?? text);

const OTHER_LANGUAGES = {
  'locks.py': `import redis
client = redis.Redis()
def run(work):
    «|$1»
    if not «client.set("job:lock", "1", nx=True, ex=30)|$2»:
        return
    try:
        work()
    finally:
        «client.delete("job:lock")|$3»
`,
  'locks.go': `package locks
import ("context"; "log"; "time"; "github.com/redis/go-redis/v9")
«|HEADER»
func Run(ctx context.Context, rdb *redis.Client, work func()) {
\t«|$1»
\tif !«rdb.SetNX(ctx, "job:lock", "1", 30*time.Second)|$2».Val() { return }
\t«defer rdb.Del(context.Background(), "job:lock")|$3»
\twork()
}
`,
  'Locks.java': `import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;
class Locks {
  «|HEADER»
  void run(Jedis jedis, Runnable work) {
    «|$1»
    if («jedis.set("job:lock", "1", SetParams.setParams().nx().ex(30))|$2» == null) return;
    try {
      work.run();
    } finally {
      «jedis.del("job:lock");|$3»
    }
  }
}
`,
};

test.each(Object.entries(OTHER_LANGUAGES))(
  '%s passes after the repair in its own language',
  async (name, code) => {
    const cwd = project([], { ...NO_FIXES, [name]: beforeEdits(code) });
    const steps = (await checkJson(cwd)).findings[0]?.repair?.steps ?? [];
    expect(steps.filter((step) => step.code)).toHaveLength(3);
    const [imports = '', , script = ''] = steps.map(({ header }) => header);
    const margin = name.endsWith('.py') ? ' '.repeat(8) : '';
    const body = afterEdits(
      code,
      steps.map((step) => step.code.replaceAll('\n', `\n${margin}`)),
    );
    const text = body.includes('HEADER') ? body.replace('HEADER', () => script) : `${script}\n${body}`;
    writeFileSync(
      join(cwd, name),
      text.replace(/^import /m, () => `${imports}\nimport `),
    );
    expect(await checkJson(cwd), text).toMatchObject({ code: 0, locks: [{ verdict: 'pass' }] });
  },
);

const stepsIn = async (cwd: string): Promise<Steps> =>
  (await checkJson(cwd)).findings[0]?.repair?.steps ?? [];

test('a store without NX or eval gets no Redis code, and a comment that settles its findings', async () => {
  const code = `export async function run(kv, work) {
  if (await kv.get('job:lock')) return;
  const token = crypto.randomUUID();
  «|$2»
  await kv.set('job:lock', { token }, { ttl: 30 });
  try {
    await work();
  } finally {
    const stored = await kv.get('job:lock');
    «|$2»
    if (stored?.token === token) await kv.del('job:lock');
  }
}`;
  const cwd = project([], { ...NO_FIXES, 'a.js': beforeEdits(code) });
  const steps = await stepsIn(cwd);
  expect(steps.map((step) => step.text.slice(0, 28))).toEqual([
    'These commands go to a store',
    'If it lacks those, put each ',
    'Search for other releases an',
  ]);
  writeFileSync(
    join(cwd, 'a.js'),
    afterEdits(
      code,
      steps.map((step) => step.code),
    ),
  );
  expect((await checkJson(cwd)).findings).toEqual([]);
});

test('an exit that is meant to keep the lock gets the comment that settles it', async () => {
  const code = CASES.find(({ repair }) => repair === 'releaseOnEveryExit')?.code ?? '';
  const cwd = project([], { ...NO_FIXES, 'a.js': withAddress(code) });
  const comment = (await stepsIn(cwd))[1]?.code ?? '';
  writeFileSync(join(cwd, 'a.js'), withAddress(code).replaceAll('if (result', `${comment}\n$&`));
  expect((await checkJson(cwd)).findings).toEqual([]);
});

test('a release that a refused request reaches has a step of its own', async () => {
  const code = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function run(work) {
  try {
    if (await redis.set('job:lock', '1', 'EX', 30, 'NX')) await work();
  } finally {
    await redis.del('job:lock');
  }
}`;
  const steps = await stepsIn(project([], { ...NO_FIXES, 'a.js': code }));
  expect(steps.filter(({ text }) => text.includes('must not reach this release'))).toHaveLength(1);
});

test('the agent format has the steps once, and SARIF and JSON have the summary', async () => {
  const cwd = project([], { ...NO_FIXES, 'a.js': WRONG });
  const summary = 'Repair by hand: store a new random token at each acquire';
  const { stdout } = await check(cwd, '--format', 'agent');
  await check(cwd, '--format', 'sarif', '--output-file', 'out.sarif');
  expect(stdout.match(new RegExp(`^a\\.js:\\d+:\\d+ .* → ${summary}`, 'gm'))).toHaveLength(2);
  expect(stdout.match(/const token = randomUUID\(\);/g)).toHaveLength(1);
  expect(readFileSync(join(cwd, 'out.sarif'), 'utf8')).toContain(`deletes B's lock here. ${summary}`);
  const [finding] = (await checkJson(cwd, '--lang', 'zh-CN')).findings;
  expect(finding?.byHand?.advice).toMatch(/^手动修复：每次加锁都存入新的随机令牌/);
  expect(finding?.byHand?.reason).toContain('`fixes` 设置为 `none`');
});

test("the user's code stays as it is written, even if it looks like a placeholder", async () => {
  const key = "'{{owner}}:$&:lock'";
  const cwd = project([], { ...NO_FIXES, 'a.js': WRONG.replaceAll(/(?<=set\(|del\()key/g, () => key) });
  expect((await check(cwd)).stdout).toContain(`await redis.eval(RELEASE_LOCK, 1, ${key}, token)`);
});

test('the frame marks the work that follows the last refusal', async () => {
  const code = CASES.find(({ name }) => name === 'work after the last retry')?.code ?? '';
  const { stdout } = await check(project([], { 'a.js': withAddress(code) }));
  expect(stdout).toMatch(/\| return work\(\);\n +\| +\^{6} runs after a refusal\n/);
});

test.each([
  ['export:running', true],
  ['export:lock', false],
])('the comment for a key that is no lock is named for %s: %s', async (key, isNamed) => {
  const code = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function run(work) {
  if (await redis.get('${key}')) return;
  await redis.set('${key}', '1', 'EX', 30);
  try { await work(); } finally { await redis.del('${key}'); }
}`;
  const { stdout } = await check(project([], { ...NO_FIXES, 'a.js': code }));
  expect(stdout).toContain('Repair by hand');
  expect(stdout.includes('// lockproof: not-a-lock')).toBe(isNamed);
});

test('--fix names the locks that it has fixed, and those that are left', async () => {
  const withKey = (key: string): string => WRONG.replaceAll(/(?<=set\(|del\()key/g, `'${key}'`);
  const busy = CASES.find(({ name }) => name === 'work after the last retry')?.code ?? '';
  const cwd = project(['lockproof'], { 'a.js': withKey('order:lock'), 'b.js': withAddress(busy) });
  expect((await check(cwd, '--fix')).stdout).toMatch(
    /^a\.js:4 {2}fix {2}`order:lock`: .+\nFixed 1 file: a\.js\nWork that can outlast the TTL .+\nStill wrong: `job:lock` \(b\.js:\d+\)$/m,
  );
});

test('skipped tests are mentioned only with --locks', async () => {
  const cwd = project([], { 'a.js': WRONG, 'a.test.js': WRONG });
  expect((await check(cwd)).stdout).not.toContain('skipped');
  expect((await check(cwd, '--locks')).stdout).toContain('1 file skipped (a.test.js)');
});

test('an unknown release script gets the advice for a script', async () => {
  const code = WRONG.replace("'locked'", 'token')
    .replace('  const ok', '  const token = crypto.randomUUID();\n$&')
    .replace('await redis.del(key);', 'if (!(await redis.eval(await loadScript(), 1, key, token))) log();')
    .replaceAll(/(?<=set\(|1, )key/g, "'seat:lock'");
  const { stdout } = await check(project([], { 'a.js': code }));
  expect(stdout).toMatch(
    /^a\.js:5:\d+ {2}undecided {2}seat:lock\n(?:.+\n)+ {2}→ Put the text of the script [^→]+`\/\/\s+lockproof:\s+lock`\s+above\s+the\s+acquire\n\n/,
  );
});

test('a repair that changes the value names the code that reads it', async () => {
  const reader = "export const isBusy = async () => (await redis.get('order:lock:1')) === 'locked';\n";
  const code = WRONG.replaceAll(/(?<=set\(|del\()key/g, '`order:lock:${key}`') + reader;
  const [finding] = (await checkJson(project([], { 'a.js': code }))).findings;
  expect(finding?.byHand?.advice).toMatch(/^Repair by hand: store a new .*; other code reads .*\(line 8\)$/);
});

test('--fix mentions renewal only after it has fixed something', async () => {
  const run = async (files: Record<string, string>): Promise<string> =>
    (await check(project(['lockproof'], files), '--fix')).stdout;
  const unrenewed = withAddress(CASES.find(({ repair }) => repair === 'renewDuringWork')?.code ?? '');
  expect(await run({ 'a.js': WRONG })).toContain('still needs renewal');
  expect(await run({ 'a.js': unrenewed })).not.toContain('renew');
  expect(await run({ ...NO_FIXES, 'a.js': WRONG })).not.toContain('needs renewal');
});

test.each(["['seat:' + id]", "['seat:' + id, 'coach:' + id]"])(
  "the repair of a library's lock on %s is a sentence, since the code names no client",
  async (keys) => {
    const code = `import Redis from 'ioredis';
import Redlock from 'redlock';
import { db } from '@acme/rail';
const locks = new Redlock([new Redis()]);
export async function book(id, stops) {
  const lock = await locks.acquire(${keys}, 1000);
  try {
    for (const stop of stops) await fetch(stop);
    await db.save(id);
  } finally {
    await lock.release().catch(console.warn);
  }
}`;
    const { stdout } = await check(
      project(['lockproof'], { ...NO_FIXES, 'a.js': code }),
      '--preset',
      'strict',
    );
    expect(stdout).toMatch(
      /Repair by hand: run the work under a lease that renews;[^]*explain\s+require-renewal/,
    );
    expect(stdout).not.toContain('withLock(');
  },
);

test("the repair of an imported helper's fallback points at its DEL", async () => {
  const files = {
    'a.js': `import { release } from './b.js';\n${WRONG}`
      .replace("'locked'", 'token')
      .replace('  const ok', '  const token = crypto.randomUUID();\n$&')
      .replace('redis.del(key)', 'release(redis, key, token)'),
    'b.js': `export async function release(redis, key, token) {
  try {
    if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token))) console.warn('lost');
  } catch {
    if ((await redis.get(key)) === token) await redis.del(key);
  }
}`,
  };
  expect((await check(project([], files))).stdout).toContain('(b.js:5)');
});

const HEAD = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

const codeOf = async (files: Record<string, string>): Promise<string> =>
  (await stepsIn(project([], { ...NO_FIXES, ...files }))).map(({ header, code }) => header + code).join('\n');

test('an edge route gets the global crypto', async () => {
  const code = await codeOf({ 'route.js': `${WRONG}\nexport const runtime = 'edge';` });
  expect(code).toContain('const token = crypto.randomUUID();');
  expect(code).not.toContain('node:crypto');
});

test('a value that another request compares gets no code', async () => {
  const reader = "export const isBusy = async () => (await redis.get('order:lock')) === 'locked';\n";
  const cwd = project([], {
    ...NO_FIXES,
    'a.js': WRONG.replaceAll(/(?<=set\(|del\()key/g, "'order:lock'") + reader,
  });
  expect((await stepsIn(cwd)).map(({ header, code }) => header + code).join('')).toBe('');
  expect((await check(cwd)).stdout).toMatch(/Repair by hand: store a new [^]*explain\s+no-blind-release/);
});

test("a lock in a hash's field keeps its owner", async () => {
  const code = `${HEAD}export async function lockRow(row, order, closesAt) {
  const [[, created]] = await redis.multi().hsetnx('lock:rows', row, order).expireat('lock:rows', closesAt).exec();
  if (created !== 1) throw new Error('taken');
}
export async function unlockRow(row) {
  await redis.hdel('lock:rows', row);
}`;
  const { findings } = await checkJson(project([], { ...NO_FIXES, 'a.js': code }));
  expect(findings.map(({ repair }) => repair?.id)).toContainEqual(expect.stringMatching(/^compare/));
  expect(findings.flatMap(({ repair }) => repair?.steps.map((step) => step.code)).join('')).not.toMatch(
    /random|hsetnx/,
  );
});

test('a later EXPIRE is guarded with the release', async () => {
  const code = `${HEAD}export async function run(load, save) {
  if (!(await redis.set('job:lock', '1', 'EX', 30, 'NX'))) return;
  try {
    await load();
    await redis.expire('job:lock', 30);
    await save();
  } finally {
    await redis.del('job:lock');
  }
}`;
  const { findings } = await checkJson(
    project([], { ...NO_FIXES, 'a.js': code }),
    '--rule',
    'no-blind-release',
  );
  expect(findings[0]?.repair?.steps.map((step) => step.code).join()).toMatch(
    /RELEASE_LOCK[^]*RENEW_LOCK|RENEW_LOCK[^]*RELEASE_LOCK/,
  );
});

test('the steps leave out what --fix has done', async () => {
  const cwd = project([], {
    ...NO_FIXES,
    'lock.js': `${HEAD}export async function lock(key, token = 'locked') {
  return (await redis.set(key, token, 'EX', 30, 'NX')) === 'OK';
}
export async function unlock(key, token) {
  if (token === undefined) await redis.del(key);
  else if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token))) console.warn('lost');
}`,
    'run.js': `import { lock, unlock } from './lock.js';
export async function moved(work) {
  const token = crypto.randomUUID();
  if (!(await lock('a:lock', token))) return;
  try { await work(); } finally { await unlock('a:lock', token); }
}
export async function left(work) {
  if (!(await lock('b:lock'))) return;
  try { await work(); } finally { await unlock('b:lock'); }
}`,
  });
  const places = (await stepsIn(cwd)).flatMap((step) => step.places);
  expect(places.filter(({ file }) => file === 'run.js').map(({ line }) => line)).toEqual([8, 9]);
});

test.each([
  [
    'runs the work',
    'let lock; try { lock = await redlock.acquire([key], 5000); } catch {} try { return await work(); } finally { await lock?.release(); }',
    'await guard(KEY, work);',
  ],
  [
    'returns null',
    'try { return await redlock.acquire([key], 5000); } catch { return null; }',
    'const lock = await guard(KEY); try { await work(); } finally { await lock?.release(); }',
  ],
])('a helper that catches the refusal and %s is one entry, at its catch', async (_, body, use) => {
  const caller = (name: string): string =>
    `import { guard } from './lock.js';\nimport { work } from '@acme/jobs';\nexport async function run() { ${use.replace('KEY', `'${name}:lock'`)} }`;
  const cwd = project([], {
    'a.js': caller('a'),
    'b.js': caller('b'),
    'lock.js': `${HEAD}import Redlock from 'redlock';\nconst redlock = new Redlock([redis]);\nexport async function guard(key, work) {\n${body.replace('catch', '\ncatch')}\n}`,
  });
  const { stdout } = await check(cwd, '--rule', 'no-unchecked-acquire');
  expect(stdout.match(/^\S+(?=:\d+:\d+ {2}error)/gm)).toEqual(['lock.js']);
  expect(stdout).toMatch(/7 \| catch .*\n.*\n?.*goes on without the lock/);
  const { findings } = await checkJson(cwd, '--rule', 'no-unchecked-acquire');
  expect(findings.map(({ file }) => file)).toEqual(expect.arrayContaining(['a.js', 'b.js']));
  expect(stdout).toContain(`${findings.length} findings`);
});

test('two defects that one rewrite removes are one entry, and a small project has the fix of each entry', async () => {
  const withKey = (key: string): string => WRONG.replaceAll(/(?<=set\(|del\()key/g, `'${key}:lock'`);
  const cwd = project(['lockproof'], {
    ...Object.fromEntries(['b', 'c', 'd', 'e'].map((name) => [`${name}.js`, withKey(name)])),
    'a.js': `${HEAD}export async function run(work) {
  if (!(await redis.setnx('a:lock', '1'))) return;
  await redis.expire('a:lock', 30);
  try { await work(); } finally { await redis.del('a:lock'); }
}`,
  });
  const { stdout } = await check(cwd);
  expect(stdout.match(/^\S+(?=:\d+:\d+ {2}error)/gm)).toEqual(['a.js', 'b.js', 'c.js', 'd.js', 'e.js']);
  expect(stdout).not.toContain('no fix was planned');
});
