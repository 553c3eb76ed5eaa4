/** The code before and after each automatic fix, and how it runs with the client that it is written for. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { clientKinds, type Connected } from '../../support/clients.ts';

export const FOLDER = join(import.meta.dirname, '../fixtures/repairs');

export interface Repair {
  name: string;
  /** What is reported before the fix, in the order of the lines. */
  rules: string[];
  /**
   * What goes wrong before: the release itself, between its GET and its DEL, a loss that nobody hears, a crash right after
   * the acquire, two holders at once, a token in a log.
   */
  race: 'release' | 'get' | 'unheard' | 'crash' | 'two holders' | 'log';
  /** The library that the code is written for; ioredis without it. */
  client?: string;
  file?: string;
  ttlMs?: number;
}

/** Of locks with one value for all: `releaseLease` alone gives them back afterwards. */
export const LITERAL = ['require-unique-token', 'no-blind-release'];

export const repairs: readonly Repair[] = [
  { name: 'literal', rules: LITERAL, race: 'release' },
  { name: 'inline-test', rules: LITERAL, race: 'release', ttlMs: 1_000 },
  { name: 'boolean-reply', rules: LITERAL, race: 'release' },
  { name: 'timestamp', rules: LITERAL, race: 'release' },
  { name: 'commonjs', rules: LITERAL, race: 'release', file: 'cjs' },
  { name: 'node-redis', rules: LITERAL, race: 'release', client: 'node-redis 5' },
  { name: 'iovalkey', rules: LITERAL, race: 'release', client: 'iovalkey 0.4' },
  { name: 'valkey-glide', rules: LITERAL, race: 'release', client: 'valkey-glide 2' },
  { name: 'upstash', rules: LITERAL, race: 'release', client: '@upstash/redis 1' },
  { name: 'bun', rules: LITERAL, race: 'release', client: 'Bun' },
  { name: 'unused-token', rules: ['no-blind-release'], race: 'release' },
  { name: 'returned-closure', rules: LITERAL, race: 'release' },
  { name: 'retry-loop', rules: LITERAL, race: 'release' },
  { name: 'promise-chain', rules: LITERAL, race: 'release' },
  { name: 'logged-failure', rules: LITERAL, race: 'release' },
  { name: 'parsed-owner', rules: ['no-get-then-del'], race: 'get' },
  { name: 'early-return', rules: ['no-get-then-del'], race: 'get' },
  { name: 'get-then-del', rules: ['no-get-then-del'], race: 'get' },
  { name: 'get-const-then-del', rules: ['no-get-then-del'], race: 'get' },
  { name: 'node-redis-get-then-del', rules: ['no-get-then-del'], race: 'get', client: 'node-redis 5' },
  { name: 'dropped-reply', rules: ['no-unchecked-release'], race: 'unheard' },
  {
    name: 'node-redis-dropped-reply',
    rules: ['no-unchecked-release'],
    race: 'unheard',
    client: 'node-redis 5',
  },
  { name: 'delete-after-lost', rules: ['no-delete-after-lost'], race: 'release' },
  {
    name: 'node-redis-delete-after-lost',
    rules: ['no-delete-after-lost'],
    race: 'release',
    client: 'node-redis 5',
  },
  { name: 'setnx-expire', rules: ['require-expiry'], race: 'crash' },
  { name: 'node-redis-setnx-expire', rules: ['require-expiry'], race: 'crash', client: 'node-redis 5' },
  {
    name: 'positional-on-node-redis',
    rules: ['no-dialect-mismatch'],
    race: 'two holders',
    client: 'node-redis 5',
    file: 'mjs',
  },
  { name: 'object-on-ioredis', rules: ['no-dialect-mismatch'], race: 'two holders', file: 'mjs' },
  { name: 'token-in-log', rules: ['no-token-in-logs'], race: 'log' },
];

export const pathOf = (repair: Repair, side: 'before' | 'after'): string =>
  join(FOLDER, repair.name, `${side}.${repair.file ?? 'ts'}`);
export const textOf = (repair: Repair, side: 'before' | 'after'): string =>
  readFileSync(pathOf(repair, side), 'utf8');

export type Run = (client: unknown, key: string, work: () => Promise<void>) => Promise<unknown>;

export async function runOf(repair: Repair, side: 'before' | 'after'): Promise<Run> {
  const path = pathOf(repair, side);
  if (repair.file === 'cjs') return (createRequire(import.meta.url)(path) as { run: Run }).run;
  return ((await import(pathToFileURL(path).href)) as { run: Run }).run;
}

/** A new client of the library that the code is written for. */
export function connect({ client = 'ioredis 5' }: Repair, url: string): Promise<Connected> {
  const kind = clientKinds.find(({ library, topology }) => library === client && topology === 'one server');
  if (!kind) throw new Error(`no client ${client}`);
  return kind.connect(url);
}
