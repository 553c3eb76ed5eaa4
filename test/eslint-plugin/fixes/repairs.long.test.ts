/** Each fix: the code before has the race on a real Redis, the code after has not, and the fix is what a person would write. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Redis } from 'ioredis';
import { LOST_CHANNEL } from 'lockproof/events';
import { fromSection, lateReleaseTimeline, runTimeline, type TimelineReport } from 'lockproof/testing';
import ts from 'typescript';
import { describe, expect, test, vi } from 'vitest';
import { copyOutside } from '../../support/copy-outside.ts';
import { requireOwnProcess } from '../../support/own-process.ts';
import { root } from '../../support/project.ts';
import { ownRedis } from '../../support/redis.ts';
import { manifest } from './fix-project.ts';
import { lint } from '../../support/hosts/eslint.ts';
import { connect, FOLDER, pathOf, repairs, runOf, textOf, type Repair } from './repair-pairs.ts';

const TTL_MS = 500;

const cwd = copyOutside(FOLDER);
writeFileSync(join(cwd, 'package.json'), manifest(true, { type: 'module' }));
// Code that lists keys would see a lease's queue, so the fixes keep each SET, whose client dialect is under test.
writeFileSync(join(cwd, 'list-keys.js'), "export const listKeys = (redis) => redis.keys('*');\n");
const copyOf = (repair: Repair, side: 'before' | 'after'): string =>
  join(cwd, relative(FOLDER, pathOf(repair, side)));

/** `require-write-guard` and its like have nothing to say of these files. Their fixes add no renewal, and keep how a Redis error is handled. */
const CONFIG = {
  cwd,
  config: 'strict',
  rules: {
    'lockproof/require-renewal': 'off',
    'lockproof/no-unchecked-acquire': ['error', { checkRedisError: false }],
    'lockproof/no-unchecked-release': ['warn', { checkRejection: true, checkFailure: false }],
  },
} satisfies Parameters<typeof lint>[2];

const comments = (text: string): string[] =>
  (text.match(/\/\*[\s\S]*?\*\/|\/\/.*$/gm) ?? []).map((comment) => comment.trim());

const typed = repairs.filter((repair) => repair.file === undefined);

/** All typed fixtures under strict settings. */
const program = ts.createProgram(
  [
    join(cwd, 'bun/bun.d.ts'),
    ...typed.flatMap((repair) => [copyOf(repair, 'before'), copyOf(repair, 'after')]),
  ],
  {
    strict: true,
    noEmit: true,
    noUnusedLocals: true,
    skipLibCheck: true,
    types: ['node'],
    typeRoots: [join(root, 'node_modules/@types')],
    target: ts.ScriptTarget.ES2023,
    module: ts.ModuleKind.NodeNext,
    moduleResolution: ts.ModuleResolutionKind.NodeNext,
  },
);

function typeErrors(path: string): string[] {
  const file = program.getSourceFile(path);
  return ts
    .getPreEmitDiagnostics(program, file)
    .map((d) => ts.flattenDiagnosticMessageText(d.messageText, '\n'));
}

describe.each(repairs)('$name', (repair) => {
  test('is reported before', async () => {
    const { messages } = await lint(textOf(repair, 'before'), copyOf(repair, 'before'), CONFIG);
    expect(messages.map((message) => message.ruleId)).toEqual(
      repair.rules.map((rule) => `lockproof/${rule}`),
    );
  });

  test('is fixed in one go, stays as it is in a second, and no rule has more to say', async () => {
    const once = await lint(textOf(repair, 'before'), copyOf(repair, 'before'), { fix: true, ...CONFIG });
    expect(once.output).toBe(textOf(repair, 'after'));
    const again = await lint(once.output ?? '', copyOf(repair, 'after'), { fix: true, ...CONFIG });
    expect(again.messages).toEqual([]);
    expect(again.output).toBeUndefined();
  });

  test('keeps every comment', () => {
    expect(comments(textOf(repair, 'after'))).toEqual(
      expect.arrayContaining(comments(textOf(repair, 'before'))),
    );
  });
});

test.each(typed)('$name: the same verdict with type information', async (repair) => {
  const verdict = async (program?: unknown): Promise<unknown> => {
    const { messages } = await lint(textOf(repair, 'before'), copyOf(repair, 'before'), {
      ...CONFIG,
      program,
    });
    return messages.map(({ ruleId, messageId, line, column }) => ({ ruleId, messageId, line, column }));
  };
  expect(await verdict(program)).toEqual(await verdict());
});

test.each(typed)('$name type-checks before and after', (repair) => {
  expect(typeErrors(copyOf(repair, 'before'))).toEqual([]);
  expect(typeErrors(copyOf(repair, 'after'))).toEqual([]);
});

describe('on a real Redis', async () => {
  const { server, redis: observer } = await ownRedis();
  let made = 0;

  async function replay(repair: Repair, side: 'before' | 'after'): Promise<TimelineReport> {
    const run = await runOf(repair, side);
    const { client, close } = await connect(repair, server.url);
    const ttlMs = repair.ttlMs ?? TTL_MS;
    const key = `${repair.name}:${side}:${String(made++)}`;
    try {
      const lock = fromSection((work) => run(client, key, work));
      return await runTimeline(lateReleaseTimeline, { observer, key, ttlMs, lock });
    } finally {
      close();
    }
  }

  const of = (race: Repair['race']): Repair[] => repairs.filter((repair) => repair.race === race);

  test.each(of('release'))("$name: before, A's release deletes B's lock", async (repair) => {
    const report = await replay(repair, 'before');
    expect(report.brokenBy).toMatchObject({ step: { what: 'check', expected: 'B' }, observed: 'nobody' });
  });

  test.each(of('release'))("$name: after, B's lock is kept", async (repair) => {
    expect((await replay(repair, 'after')).brokenBy).toBeNull();
  });

  /** Runs A's section; its lock expires and B takes it after A's GET has answered, before A goes on. */
  async function replayAfterGet(repair: Repair, side: 'before' | 'after'): Promise<string | null> {
    const run = await runOf(repair, side);
    const connected = await connect(repair, server.url);
    const client = connected.client as Redis;
    const key = `${repair.name}:${side}:${String(made++)}`;
    const takenByB = async (): Promise<void> => {
      await observer.del(key);
      await observer.set(key, "B's token", 'PX', 60_000, 'NX');
    };
    const get = (wanted: string): Promise<string | null> =>
      (Object.getPrototypeOf(client) as Redis).get.call(client, wanted);
    const state = { read: false };
    Object.assign(client, {
      get: async (wanted: string) => {
        const value = await get(wanted);
        state.read = true;
        await takenByB();
        return value;
      },
    });
    try {
      await run(client, key, () => Promise.resolve());
      // The repaired code reads nothing in the client: B comes after its release.
      if (!state.read) await takenByB();
      return await observer.get(key);
    } finally {
      connected.close();
    }
  }

  test.each(of('get'))("$name: before, B's lock is gone when it came between GET and DEL", async (repair) => {
    expect(await replayAfterGet(repair, 'before')).toBeNull();
  });

  test.each(of('get'))("$name: after, B's lock is kept", async (repair) => {
    expect(await replayAfterGet(repair, 'after')).toBe("B's token");
    expect((await replay(repair, 'after')).brokenBy).toBeNull();
  });

  async function lossesHeard(repair: Repair, side: 'before' | 'after'): Promise<number> {
    let heard = 0;
    const listener = (): void => {
      heard += 1;
    };
    requireOwnProcess();
    subscribe(LOST_CHANNEL, listener);
    const warn = vi.spyOn(console, 'warn').mockImplementation(listener);
    try {
      expect((await replay(repair, side)).brokenBy).toBeNull();
      return heard;
    } finally {
      unsubscribe(LOST_CHANNEL, listener);
      warn.mockRestore();
    }
  }

  test.each(of('unheard'))('$name: before, nobody hears that A had lost the lock', async (repair) => {
    expect(await lossesHeard(repair, 'before')).toBe(0);
  });

  test.each(of('unheard'))('$name: after, the loss is heard', async (repair) => {
    expect(await lossesHeard(repair, 'after')).toBe(1);
  });

  /** Runs A's section on a client whose EXPIRE never arrives, as after a crash, and looks at the key. */
  async function ttlAfterCrash(repair: Repair, side: 'before' | 'after'): Promise<number> {
    const run = await runOf(repair, side);
    const { client, close } = await connect(repair, server.url);
    const key = `${repair.name}:${side}:${String(made++)}`;
    Object.assign(client, { expire: () => Promise.reject(new Error('crashed')) });
    const left: number[] = [];
    try {
      await run(client, key, async () => {
        left.push(await observer.pttl(key));
      }).catch(() => undefined);
      return left[0] ?? (await observer.pttl(key));
    } finally {
      close();
    }
  }

  test.each(of('crash'))('$name: before, a crash leaves a lock that never expires', async (repair) => {
    expect(await ttlAfterCrash(repair, 'before')).toBe(-1);
  });

  test.each(of('crash'))('$name: after, the lock expires whatever happens', async (repair) => {
    expect(await ttlAfterCrash(repair, 'after')).toBeGreaterThan(0);
  });

  /** How many of two requests at the same time get in. */
  async function holdersAtOnce(repair: Repair, side: 'before' | 'after'): Promise<number> {
    const run = await runOf(repair, side);
    const { client, close } = await connect(repair, server.url);
    const key = `${repair.name}:${side}:${String(made++)}`;
    let inside = 0;
    try {
      await run(client, key, async () => {
        inside += 1;
        await run(client, key, () => {
          inside += 1;
          return Promise.resolve();
        });
      });
      return inside;
    } finally {
      close();
    }
  }

  test.each(of('two holders'))('$name: before, two requests hold the lock at once', async (repair) => {
    expect(await holdersAtOnce(repair, 'before')).toBe(2);
  });

  test.each(of('two holders'))('$name: after, the second one is refused', async (repair) => {
    expect(await holdersAtOnce(repair, 'after')).toBe(1);
  });

  /** Does the log hold the token that Redis holds? */
  async function logsToken(repair: Repair, side: 'before' | 'after'): Promise<boolean> {
    const run = await runOf(repair, side);
    const { client, close } = await connect(repair, server.url);
    const key = `${repair.name}:${side}:${String(made++)}`;
    const log = vi.spyOn(console, 'info').mockImplementation(() => undefined);
    let token: string | null = null;
    try {
      await run(client, key, async () => {
        token = await observer.get(key);
      });
      return log.mock.calls.some((call) => String(call[0]).includes(token ?? 'no token'));
    } finally {
      log.mockRestore();
      close();
    }
  }

  test.each(of('log'))('$name: before, the log holds the token', async (repair) => {
    expect(await logsToken(repair, 'before')).toBe(true);
  });

  test.each(of('log'))('$name: after, it holds a hash', async (repair) => {
    expect(await logsToken(repair, 'after')).toBe(false);
  });
});
