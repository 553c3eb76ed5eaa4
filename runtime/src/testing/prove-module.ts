/** `lockproof prove` as a function, for tests. */
import { once } from 'node:events';
import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface ProveModuleOptions {
  /** The name of one timeline, such as `late-release`; all by default. */
  only?: string;
  /** The address of a Redis server; one is started by default. */
  redis?: string;
  /** The TTL for functions that take one, in milliseconds; 500 by default. */
  ttlMs?: number;
  /** Values for parameters that cannot be inferred, by name, such as `{ date: '2026-01-01' }`. They must be JSON values. */
  args?: Readonly<Record<string, unknown>>;
}

/**
 * Replays the timelines against the lock functions that a module exports, as `lockproof prove` does. They run in a process of
 * their own, so their connections do not keep the test alive.
 *
 * @param module its absolute path or address
 * @throws Error when a timeline was broken, with the picture of each and the step that broke it; also when one could not be run
 */
export async function proveModule(module: string | URL, options: ProveModuleOptions = {}): Promise<void> {
  const file = module instanceof URL ? fileURLToPath(module) : module;
  const { only, redis, ttlMs, args = {} } = options;
  const given = Object.entries({ only, redis, ttl: ttlMs }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );
  for (const [name, value] of Object.entries(args)) given.push('--arg', `${name}=${JSON.stringify(value)}`);
  const home = dirname(createRequire(file).resolve('lockproof/package.json'));
  const child = spawn(process.execPath, [join(home, 'bin/lockproof.js'), 'prove', file, ...given], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  }
  const [code] = (await once(child, 'close')) as [number | null];
  if (code !== 0) throw new Error(output.trim());
}
