/** A replica of the cron example: a process that works every second when it leads. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { until } from '../../support/until.ts';

const MAIN = fileURLToPath(import.meta.resolve('example-cron-leader/main.js'));

export interface Replica {
  send(signal: NodeJS.Signals): void;
  /** Waits until it has said this since the last time. */
  says(text: string): Promise<void>;
  /** How it ended. */
  readonly ended: Promise<number | null>;
}

/** @param environment the addresses of Redis, the database and the warehouse */
export function startReplica(environment: Readonly<Record<string, string>>): Replica {
  const child = spawn(process.execPath, [MAIN], {
    env: { ...process.env, ...environment, SCHEDULE: '* * * * * *' },
  });
  let said = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => (said += chunk.toString()));
  }
  return {
    send: (signal) => void child.kill(signal),
    says: async (text) => {
      await until(`a replica says ${text}`, () => said.includes(text));
      said = '';
    },
    ended: new Promise((resolve) => child.once('exit', resolve)),
  };
}
