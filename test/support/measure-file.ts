/** Runs before each test file, and passes the file's CPU time to `run-recorder.ts`. */
import { readFileSync } from 'node:fs';
import { afterAll } from 'vitest';

interface CpuSeconds {
  readonly own: number;
  /** Of the child processes that have ended. Only Linux reports it. */
  readonly children: number;
}

declare module 'vitest' {
  interface TaskMeta {
    cpuSeconds?: CpuSeconds;
  }
}

const TICKS_PER_SECOND = 100;

/** Adds `cutime` and `cstime`, which proc(5) describes. The process's name stands before them and may contain spaces. */
function readChildSeconds(): number {
  if (process.platform !== 'linux') return 0;
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const [user, system] = stat
    .replace(/^.*\) /s, '')
    .split(' ')
    .slice(13);
  return (Number(user) + Number(system)) / TICKS_PER_SECOND;
}

const start = { own: process.cpuUsage(), children: readChildSeconds() };

// This hook is the first to be added, so it runs after those that stop the file's servers.
afterAll(({}, file) => {
  const { user, system } = process.cpuUsage(start.own);
  file.meta.cpuSeconds = { own: (user + system) / 1e6, children: readChildSeconds() - start.children };
});
