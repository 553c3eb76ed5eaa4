/** The safe fix goes through a general store for the lock alone. The fixed lock survives its race on Redis, and a cache sends what it did. */
import { createRequire } from 'node:module';
import { transformSync } from 'esbuild';
import type { Redis } from 'ioredis';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { projectForTest, type Files } from '../../support/project.ts';
import { ownRedis } from '../../support/redis.ts';
import { fixProject } from './fix-project.ts';
import { printResult } from './golden/print-result.ts';
import { listNewTypeErrors, type Versions } from './golden/type-errors.ts';
import { listProjects } from './stores.ts';

const { server, redis } = await ownRedis();

interface Program {
  redis: Redis;
  harvest: (field: string, work: () => Promise<unknown>) => Promise<boolean>;
  forgetWeather: (field: string) => Promise<unknown>;
}

function load(files: Files): Program {
  const { at, write } = projectForTest({}, { packages: ['ioredis', 'lockproof'] });
  const define = { 'process.env.STORE_URL': JSON.stringify(server.url) };
  const names = ['store', 'harvest', 'weather'];
  for (const name of names) {
    const { code } = transformSync(files[`${name}.ts`] ?? '', { loader: 'ts', format: 'cjs', define });
    write(`${name}.js`, code);
  }
  const require = createRequire(at('main.js'));
  const program = Object.assign({}, ...names.map((name) => require(`./${name}.js`) as object)) as Program;
  onTestFinished(() => {
    program.redis.disconnect();
  });
  return program;
}

/** A outlives its key, and B acquires it. Tells whether B still has the key once A has ended, and whether B's own release works. */
async function race({ harvest }: Program, key: string) {
  let endB: () => void = vi.fn();
  let b = Promise.resolve(false);
  await harvest('north', async () => {
    await redis.del(key);
    await new Promise<void>((hasLock) => {
      b = harvest('north', () => (hasLock(), new Promise<void>((resolve) => (endB = resolve))));
    });
  });
  const isKept = (await redis.exists(key)) === 1;
  endB();
  return { isKept, hasWorked: await b, isReleased: (await redis.exists(key)) === 0 };
}

async function forget(program: Program, prefix: string) {
  await redis.set(`${prefix}weather:north`, 'rain');
  await program.redis.ping();
  const send = vi.spyOn(program.redis, 'sendCommand');
  const result = await program.forgetWeather('north');
  return { result, sent: send.mock.calls.map(([{ name, args }]) => [name, ...args]) };
}

const changed = new Map<string, Versions>();

afterAll(() => {
  expect(listNewTypeErrors(changed), 'A fix adds no type error').toEqual([]);
});

test.each(listProjects())('%s', async (name, files, prefix, entries) => {
  const fixed = await fixProject(files);
  const result = printResult(files, fixed);
  expect(fixed.left, result).toEqual([]);
  expect(new Set(fixed.locks.map(({ verdict }) => verdict)), result).toEqual(new Set(['pass']));
  expect(fixed.files['weather.ts']).toBe(files['weather.ts']);
  expect(fixed.files['store.ts']).not.toContain('lockproof: optional');
  changed.set(name.replaceAll(/\W+/g, '-'), { before: files, after: fixed.files });

  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => {
    warn.mockRestore();
  });
  const [before, after] = [load(files), load(fixed.files)];
  const key = `${prefix}harvest:north:lock`;
  expect(await race(before, key)).toEqual({ isKept: false, hasWorked: true, isReleased: true });
  expect(await race(after, key)).toEqual({ isKept: true, hasWorked: true, isReleased: true });
  const { sent, ...old } = await forget(before, prefix);
  expect(sent).toEqual([['del', ...entries.map((entry) => `${prefix}${entry}:north`)]]);
  expect(await forget(after, prefix)).toEqual({ ...old, sent });
});
