import { ruleNamed } from '../../support/hosts/eslint.ts';
import { ioredis, tester } from './tester.ts';

const withTtl = (ttl: string): string =>
  ioredis(
    `export async function run(key: string, work: () => Promise<void>) {\n  if (!(await redis.set(key, 'x', ${ttl}, 'NX'))) return;\n  try { await work(); } finally { await redis.del(key); }\n}`,
  );

tester.run('no-guessed-ttl', ruleNamed('no-guessed-ttl'), {
  valid: [
    { name: '8 seconds', code: withTtl("'PX', 8000") },
    { name: '8 seconds in EX', code: withTtl("'EX', 8") },
    { name: 'not a number', code: withTtl("'PX', ttlMs") },
    { name: 'at the P99', code: withTtl("'PX', 8000"), options: [{ p99Ms: 8000 }] },
    {
      name: 'a marker',
      code: ioredis("export const once = (id: string) => redis.set(`seen:${id}`, '1', 'EX', 86400, 'NX');"),
    },
  ],
  invalid: [
    {
      name: '30 to PX',
      code: withTtl("'PX', 30"),
      errors: [
        {
          messageId: 'wrongUnit',
          line: 4,
          suggestions: [{ messageId: 'rightUnit', output: withTtl("'PX', 30000") }],
        },
      ],
    },
    {
      name: '30000 to EX',
      code: withTtl("'EX', 30000"),
      errors: [
        {
          messageId: 'wrongUnit',
          line: 4,
          suggestions: [{ messageId: 'rightUnit', output: withTtl("'EX', 30") }],
        },
      ],
    },
    {
      name: 'an hour without renewal',
      code: withTtl("'EX', 60 * 60"),
      errors: [{ messageId: 'tooLong', line: 4 }],
    },
    {
      name: 'over maxTtlMs',
      code: withTtl("'PX', 20000"),
      options: [{ maxTtlMs: 10000 }],
      errors: [{ messageId: 'tooLong', line: 4 }],
    },
    {
      name: 'below the P99',
      code: withTtl("'PX', 2000"),
      options: [{ p99Ms: 4600 }],
      errors: [{ messageId: 'tooShort', line: 4 }],
    },
  ],
});
