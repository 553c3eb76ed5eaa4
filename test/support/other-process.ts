/** Another process that takes locks: it can be stopped and killed. */
import { fork } from 'node:child_process';
import { join } from 'node:path';
import type { AcquireOptions } from 'lockproof';
import { afterEach } from 'vitest';
import type { TopologyName } from './topologies.ts';

export interface OtherProcess {
  /** Rejects with the code of the error. */
  acquire(key: string, options: AcquireOptions): Promise<unknown>;
  release(key: string): Promise<unknown>;
  /** SIGSTOP: it stands still, its connections stay open. */
  stop(): void;
  /** SIGCONT: it goes on. */
  goOn(): void;
  /** SIGKILL. */
  kill(): void;
}

interface Answer {
  id: number;
  value?: unknown;
  code?: string;
}

const started = new Set<OtherProcess>();

afterEach(() => {
  for (const each of started) each.kill();
  started.clear();
});

/** Starts a process with an ioredis client of its own; it ends with the test. */
export async function startOtherProcess(
  url: string,
  topology: TopologyName = 'one server',
): Promise<OtherProcess> {
  const child = fork(join(import.meta.dirname, 'lock-child.mjs'), [url, topology]);
  const asked = new Map<number, (answer: Answer) => void>();
  const ready = new Promise((resolve) => asked.set(-1, resolve));
  child.on('message', (answer: Answer) => asked.get(answer.id)?.(answer));
  let count = 0;
  const tell = (act: string, ...args: unknown[]): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const id = count++;
      asked.set(id, ({ value, code }) => {
        if (code === undefined) resolve(value);
        else reject(new Error(code));
      });
      child.send({ id, act, args });
    });
  const other: OtherProcess = {
    acquire: (key, options) => tell('acquire', key, options),
    release: (key) => tell('release', key),
    stop: () => void child.kill('SIGSTOP'),
    goOn: () => void child.kill('SIGCONT'),
    kill: () => void child.kill('SIGKILL'),
  };
  started.add(other);
  await ready;
  return other;
}
