/**
 * Compiles Go, Java and Python locks before and after `lockproof check --fix`, and races them on Redis. Go and Python use
 * the real clients. Java uses a stand-in for Jedis, unless JEDIS_CLASSPATH names the real one with its dependencies.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { requireToolchains } from '../../scripts/setup/toolchains.ts';
import { GO_PROGRAMS } from '../eslint-plugin/frontends/programs/go.ts';
import { JAVA_PROGRAMS } from '../eslint-plugin/frontends/programs/java.ts';
import { PYTHON_PROGRAMS } from '../eslint-plugin/frontends/programs/python.ts';
import { projectForTest, root } from '../support/project.ts';
import { ownRedis } from '../support/redis.ts';
import { run } from './support.ts';

const FIXTURES = join(import.meta.dirname, 'fixtures/languages');
const CLASSPATH = ['.', process.env.JEDIS_CLASSPATH ?? join(FIXTURES, 'jedis')].join(delimiter);
const KEY = 'lock:7';

type CommandLine = readonly [command: string, ...args: string[]];

interface Options {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

const LANGUAGES = [
  {
    file: 'job.go',
    driver: 'driver.go',
    programs: GO_PROGRAMS,
    build: ['go', 'build', '-o', 'driver'],
    start: ['./driver'],
  },
  {
    file: 'Job.java',
    driver: 'Driver.java',
    programs: JAVA_PROGRAMS,
    build: ['javac', '-d', '.', 'Driver.java', 'Job.java'],
    start: ['java', 'Driver'],
  },
  {
    file: 'job.py',
    driver: 'driver.py',
    programs: PYTHON_PROGRAMS,
    build: ['python3', '-m', 'py_compile', 'job.py'],
    start: ['python3', 'driver.py'],
  },
] as const;

const toolchains = requireToolchains();
const { server, redis } = await ownRedis();

async function advance(request: string): Promise<string | undefined> {
  await redis.rpush(request, 'go');
  return (await redis.blpop('events', 60))?.[1];
}

/** Request A outlives its lease and B acquires the lock. Returns whether B still holds it after A's release. */
async function survivesLateRelease([command, ...args]: CommandLine, options: Options): Promise<boolean> {
  await redis.flushall();
  const child = spawn(command, [...args, new URL(server.url).host], {
    ...options,
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  const closed = once(child, 'close');
  try {
    expect(await advance('A')).toBe('working');
    expect(await redis.ttl(KEY)).toBeGreaterThan(30);
    expect(await advance('C')).toBe('done');
    expect(await redis.pexpire(KEY, 0)).toBe(1);
    expect(await advance('B')).toBe('working');
    expect(await advance('A')).toBe('done');
    const survives = (await redis.exists(KEY)) === 1;
    expect(await advance('B')).toBe('done');
    expect(await redis.exists(KEY)).toBe(0);
    return survives;
  } finally {
    child.kill();
    await closed;
  }
}

describe.each(LANGUAGES)('$file', ({ file, driver, programs, build: [compiler, ...flags], start }) => {
  test.each(programs)('$name', async ({ source, hasNarrowRace = false, lacksFinally }) => {
    const { folder } = projectForTest({
      [`src/shop/${file}`]: source,
      'src/shop/go.mod': 'module shop\n\ngo 1.21\n',
    });
    const options = {
      cwd: join(folder, 'src/shop'),
      env: { ...toolchains, CLASSPATH, GOPATH: [folder, toolchains.GOPATH].join(delimiter) },
    };
    copyFileSync(join(FIXTURES, driver), join(options.cwd, driver));
    await run(compiler, flags, options);
    expect(await survivesLateRelease(start, options)).toBe(hasNarrowRace);

    const fix = [join(root, 'runtime/bin/lockproof.js'), 'check', '--fix'];
    // These languages get no fix for a missing `finally`, so that finding stays.
    expect(spawnSync(process.execPath, fix, options).status).toBe(lacksFinally ? 1 : 0);
    await run(compiler, flags, options);
    expect((await run('gofmt', ['-l', '.'], options)).stdout).toBe('');
    expect(await survivesLateRelease(start, options)).toBe(true);
  });
});
