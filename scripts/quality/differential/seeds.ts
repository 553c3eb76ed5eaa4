/**
 * Reads the seeds, the right programs that mutants are made from. A seed is one file below `seeds/LIFETIME/`, with each file of the
 * program after a line `-- NAME --`. The first file exports what the scenarios of that lifetime call.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readTxtar } from '../txtar.ts';

/** The texts of a program, by file name. */
export type Files = Readonly<Record<string, string>>;

const LIFETIMES = ['section', 'hold', 'leadership'] as const;
export type Lifetime = (typeof LIFETIMES)[number];

export interface Seed {
  readonly name: string;
  readonly lifetime: Lifetime;
  readonly files: Files;
}

export function readSeeds(): Seed[] {
  return LIFETIMES.flatMap((lifetime) => {
    const folder = join(import.meta.dirname, 'seeds', lifetime);
    return readdirSync(folder)
      .sort()
      .map((file) => ({
        name: `${lifetime}/${basename(file, '.txtar')}`,
        lifetime,
        files: readTxtar(readFileSync(join(folder, file), 'utf8')).files,
      }));
  });
}

/** The modules that create a client. They are never mutated, because that would only yield programs which do not start. */
const CLIENTS: Files = {
  'ioredis.js': `import { Redis } from 'ioredis';\n\nexport const redis = new Redis(process.env.REDIS_URL);\n`,
  'node-redis.js': `import { createClient } from 'redis';\n\nexport const client = createClient({ url: process.env.REDIS_URL });\nclient.connect();\n`,
};

/** Adds the client modules that a program imports. */
export function withClients(files: Files): Files {
  const isImported = ([name]: [string, string]): boolean =>
    Object.values(files).some((text) => text.includes(`'./${name}'`));
  return { ...files, ...Object.fromEntries(Object.entries(CLIENTS).filter(isImported)) };
}
