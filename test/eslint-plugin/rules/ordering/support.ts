/** Runs one program under every kind of lock. A `// ! messageId` comment marks each line that is reported. */
import type { HostConfig } from 'eslint-plugin-lockproof/project';
import { describe, expect, test } from 'vitest';
import { expectMarkedFindings } from '../../../support/cases.ts';
import { setUp } from '../../../support/hosts/api.ts';

const IMPORTS = `import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import Redlock from 'redlock';
import { createLocks } from 'lockproof';
import { prisma, sequelize, knex, pool, dataSource, wallets, mail, Wallet } from 'app';
const redis = new Redis(), redlock = new Redlock([redis]), locks = createLocks(redis, { ttlMs: 8000 });
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
`;

const HAND_WRITTEN = `export async function locked(key, ttl, body) {
  const token = randomUUID();
  if (!(await redis.set(key, token, 'PX', ttl, 'NX'))) throw new Error('busy');
  try { return await body(); } finally { if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }
}`;

/** Each supplies `locked(key, ttl, body)`. */
const LOCKS: Readonly<Record<string, (code: string) => string>> = {
  'a hand-written wrapper': (code) => `${HAND_WRITTEN}\n${code}`,
  'a wrapper in another file': (code) => `import { locked } from './lock.js';\n${code}`,
  redlock: (code) => `async function locked(key, ttl, body) {
    const lock = await redlock.acquire([key], ttl);
    try { return await body(); } finally { await lock.release(); }
  }\n${code}`,
  'the runtime': (code) =>
    code.replaceAll(/locked\((.*?), (.*?),/g, 'locks.withLock($1, { ttlMs: $2, renew: false },'),
};

/** The ordering checks that `recommended` leaves to `strict`. */
const STRICT_CHECKS: HostConfig = {
  rules: {
    'lockproof/no-ignored-lease-loss': ['error', { checkDetachedWork: true }],
    'lockproof/no-nested-acquire': ['warn', { checkLockOrder: true }],
    'lockproof/no-stale-read': 'warn',
    'lockproof/require-release': ['warn', { checkFloatingRelease: true }],
  },
};

export const openProgram = (code: string, config = STRICT_CHECKS): ReturnType<typeof setUp> =>
  setUp(
    {
      'main.ts': IMPORTS + code,
      'lock.ts': IMPORTS + HAND_WRITTEN,
      'package.json': '{ "dependencies": { "lockproof": "*" } }',
    },
    { configFor: () => config },
  );

export const handler = (body: string): string =>
  `export async function handle(id, amount) {\n  const key = 'wallet:lock:' + id;\n  ${body}\n}`;

/** @param bodies statements of a request handler that has `id`, `amount` and `key`, or whole modules */
export function expectReports(rule: string, bodies: Readonly<Record<string, string>>): void {
  const cases = Object.entries(bodies).flatMap(([name, body]): [string, string][] => {
    const code = body.includes('export ') ? body : handler(body);
    return body.includes('locked(')
      ? Object.entries(LOCKS).map(([lock, supply]) => [`${name}, with ${lock}`, supply(code)])
      : [[name, code]];
  });
  describe(rule, () => {
    test.each(cases)('%s', async (_, code) => {
      const summary = await openProgram(code).summarize('main.ts');
      const findings = summary.findings.filter((finding) => finding.rule === `lockproof/${rule}`);
      expect(summary.outcome.status).toBe('analysed');
      expectMarkedFindings(
        IMPORTS + code,
        findings.map(({ line, messageId }) => ({ line, id: messageId })),
      );
      expect(summary.locks).not.toEqual([]);
      for (const { race } of findings) expect(race?.steps.filter(({ isHarm }) => isHarm)).toHaveLength(1);
    });
  });
}
