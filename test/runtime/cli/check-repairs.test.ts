/** The repairs that `check` prints: following one gives a lock that passes, and that holds its race on a real Redis. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Command, Redis } from 'ioredis';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ownRedis } from '../../support/redis.js';
import { until } from '../../support/until.js';
import { check, checkJson, type CheckJson } from './lockproof.js';
import { project } from './project.js';
import { CASES, DEVVIT, KEY, type App, type RepairCase, type Scenario } from './repair-cases.js';

const { server, redis } = await ownRedis();

type Steps = NonNullable<CheckJson['findings'][number]['repair']>['steps'];

const EDIT = /«([^|»]*)\|([^»]*)»/g;
/** Every finding then needs its repair by hand, however good the fixer is. */
const NO_FIXES = { 'lockproof.config.json': JSON.stringify({ fixes: 'none' }) };

const withAddress = (code: string): string => code.replace('ADDRESS', JSON.stringify(server.url));
const beforeRepair = (code: string): string => withAddress(code).replaceAll(EDIT, '$1');

function follow(code: string, steps: Steps): string {
  const paste = (text: string): string =>
    text.replaceAll(/\$(\d)(?:<([^]*)>$)?/g, (_, number: string, work = '') =>
      (steps[Number(number) - 1]?.code ?? '').replace(/(?:\/\/|#) …/, () => work as string),
    );
  const headers = steps.map(({ header }) => `${header}\n`).join('');
  return headers + withAddress(code).replaceAll(EDIT, (_, _old, text: string) => paste(text));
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
      'app.js': beforeRepair(code),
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

    const repaired = follow(code, steps);
    writeFileSync(join(cwd, 'app.js'), repaired);
    const after = await checkJson(cwd, ...flags);
    expect(
      after.findings.map(({ message }) => message),
      repaired,
    ).toEqual([]);
    expect(new Set((await checkJson(cwd)).locks.map(({ verdict }) => verdict)), repaired).toEqual(
      new Set(['pass']),
    );

    expect(await race('before.js', beforeRepair(code))).toBe(false);
    expect(await race('after.js', repaired), repaired).toBe(true);
  });
});
