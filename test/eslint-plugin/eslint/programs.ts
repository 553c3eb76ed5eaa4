/** Random programs made of lock fragments. */
import * as fc from 'fast-check';

const client = fc.constantFrom(
  'redis',
  'this.redis',
  'getRedis()',
  'client',
  'cache',
  '(redis as any)',
  'redis.multi()',
);
const key = fc.constantFrom(
  'key',
  "'lock:a'",
  '`lock:${id}`',
  'this.key',
  'keyOf(id)',
  "'cache:' + id",
  'KEYS.lock',
  '...keys',
);
const value = fc.constantFrom(
  'token',
  "'locked'",
  '1',
  'Date.now()',
  'randomUUID()',
  'this.id',
  'owner',
  'String(process.pid)',
  'Math.random()',
);
const options = fc.constantFrom(
  "'PX', 8000, 'NX'",
  "'NX', 'EX', 30",
  '{ NX: true, PX: 8000 }',
  '{ nx: true, ex: 8 }',
  "'NX'",
  '',
  "'XX', 'PX', 5",
  "{ condition: 'NX' }",
  "'PX', 30, 'NX'",
);
const LUA = fc.constantFrom(
  `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`,
  `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0"`,
  `"return redis.call('del', KEYS[1])"`,
  '`local x = ${id}`',
  "'not lua ('",
);

const command = fc.oneof(
  fc.tuple(client, key, value, options).map(([c, k, v, o]) => `${c}.set(${k}, ${v}${o && `, ${o}`})`),
  fc.tuple(client, key, value).map(([c, k, v]) => `${c}.setnx(${k}, ${v})`),
  fc
    .tuple(client, fc.constantFrom('del', 'unlink', 'get', 'exists', 'watch'), key)
    .map(([c, m, k]) => `${c}.${m}(${k})`),
  fc.tuple(client, fc.constantFrom('expire', 'pexpire'), key).map(([c, m, k]) => `${c}.${m}(${k}, 30)`),
  fc.tuple(client, LUA, key, value).map(([c, s, k, v]) => `${c}.eval(${s}, 1, ${k}, ${v})`),
  fc
    .tuple(client, LUA, key, value)
    .map(([c, s, k, v]) => `${c}.eval(${s}, { keys: [${k}], arguments: [${v}] })`),
);

const reply = fc.oneof(
  command.map((c) => `await ${c};`),
  command.map((c) => `void ${c}.catch(() => undefined);`),
  command.map((c) => `const ok = await ${c};\nif (!ok) return;`),
  command.map((c) => `if ((await ${c}) !== 'OK') return;`),
  fc.tuple(command, command).map(([a, b]) => `if (await ${a}) { await ${b}; }`),
  fc.tuple(command, command).map(([a, b]) => `if ((await ${a}) === token) await ${b};`),
  fc.tuple(command, command).map(([a, b]) => `try { await ${a}; } finally { await ${b}; }`),
  fc.tuple(command, command).map(([a, b]) => `try { await ${a}; } catch { /* kept */ await ${b}; }`),
  command.map((c) => `setInterval(() => ${c}, 1000);`),
  command.map((c) => `console.log(token, await ${c});`),
  fc.constant('// a comment'),
  fc.constant('await work();'),
);

const functionOf = (name: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc
    .tuple(name, fc.array(reply, { minLength: 1, maxLength: 5 }))
    .map(
      ([n, body]) =>
        `async ${n}(key: string, token: string, id: string) {\n${body.map((line) => `{\n${line}\n}`).join('\n')}\n}`,
    );
const name = fc.constantFrom(
  'acquireLock',
  'releaseLock',
  'renewLock',
  'run',
  'drop',
  'take',
  'forceUnlock',
  'del',
);

/** A module of functions and a class that take, renew and release locks in right and wrong ways. */
export const program = fc
  .tuple(
    fc.array(functionOf(name.map((n) => `function ${n}`)), { maxLength: 3 }),
    fc.array(functionOf(name), { maxLength: 4 }),
  )
  .map(
    ([functions, methods]) =>
      `import { randomUUID } from 'node:crypto';\nimport { Redis } from 'ioredis';\nconst redis = new Redis();\nconst keyOf = (id: string) => \`lock:\${id}\`;\n${functions.join('\n')}\nexport class LockService {\nprivate id = randomUUID();\nconstructor(private redis: Redis, private key: string) {}\n${methods.join('\n')}\n}\n`,
  );
