/** What a trace records about each command, and which imported helpers it follows. */
import { describe, expect, test } from 'vitest';
import { argumentsOf, roleOf, type Command } from '../../../eslint-plugin/engine/index.ts';
import { analyzeFiles, textOf } from '../project.ts';

const inFunction = (body: string): string => `export async function ship(key, token, ms) { ${body} }`;

const commandsOf = (main: string): readonly Command[] =>
  analyzeFiles({ main }).traces.find(
    ({
      plan: {
        steps: [step],
      },
    }) => step && 'entry' in step && step.entry.name === 'ship',
  )?.commands ?? [];

test.each([
  ["redis.set(key, token, 'PX', ms * 2, 'NX')", 'key token ms * 2'],
  ['redis.set(key, `${token}`, { NX: true, expiration: { type: "PX", value: ms } })', 'key `${token}` ms'],
  ["redis.sendCommand(['SET', key, token, 'NX', 'EX', '9'])", "key token '9'"],
  ['redis.multi().setnx(key, token).exec()', 'key token -'],
  ["redis.set(key, 0x1, 'EX', 1, 'NX')", 'key 0x1 1'],
  ["redis.set(key, ...[token, 'PX'], ms, 'NX')", 'key - -'],
])('the argument nodes of %s', (call, expected) => {
  const main = inFunction(`return ${call}`);
  const found = commandsOf(main).map((command) => argumentsOf(command));
  expect(
    found.map(({ key, value, ttl }) => [key, value, ttl].map((node) => textOf(main, node)).join(' ')),
  ).toEqual([expected]);
});

test('each call on the stack has its own argument nodes', () => {
  const main = `const put = (v, { k }) => redis.setnx(k, v); ${inFunction('return put(token, { k: key })')}`;
  const keys = commandsOf(main).flatMap((command) =>
    command.callStack.map((call) => textOf(main, argumentsOf(command, call).key)),
  );
  expect(keys).toEqual(['k', 'key']);
});

test.each([
  ['await redis.pexpire(key, ms)', 'renew'],
  ['await redis.pexpire(key, 1)', 'release'],
  ["await redis.set(key, 'free', 'PX', 1)", 'release'],
  ["await redis.set(key, 'done', 'EX', 60)", 'overwrite'],
  ['if ((await redis.get(key)) === token) await redis.del(key)', 'compareOwner release'],
  ['show(await redis.get(key))', 'readValue'],
  ['if (await redis.get(key)) show(await redis.exists(key))', 'testExists testExists'],
  ["await redis.del('other'); await redis.expire('other', 9)", 'release renew'],
])('the roles in %s', (body, roles) => {
  const commands = commandsOf(inFunction(`await redis.set(key, token, 'PX', ms, 'NX'); ${body}`));
  expect(
    commands.flatMap((command) => command.effects.map((effect) => roleOf(command, effect))).join(' '),
  ).toBe(`acquire ${roles}`);
});

describe('an imported helper is followed for what it sends', () => {
  const files = {
    desks: `export async function sit(id) { const reply = await redis.set('desk:' + id, '1', 'EX', 9, 'NX'); return reply === 'OK'; }
      export async function stand(id) { await redis.del('desk:' + id); }`,
    barrel: `export { sit as arrive } from './desks'; export * from './desks'; export * from './barrel';`,
    facade: `import { sit, stand } from './desks';
      export async function hello(id) { note(id); return sit(id); }
      export async function bye(id) { note(id); await stand(id); }`,
  };

  test.each([
    ["import { sit, stand } from './desks'", 'sit', 'stand'],
    ["import { sit as a, stand as b } from './desks'", 'a', 'b'],
    ["import * as desks from './desks'", 'desks.sit', 'desks.stand'],
    ["const { sit: a, stand } = require('./desks')", 'a', 'stand'],
    ["import { arrive, stand } from './barrel'", 'arrive', 'stand'],
    ["import { hello, bye } from './facade'", 'hello', 'bye'],
  ])('%s', (imports, acquire, release) => {
    const defects = (wait: string): string[] => {
      const main = `${imports}; ${inFunction(`if (!(${wait} ${acquire}(key))) return; await pack(key); await ${release}(key);`)}`;
      return analyzeFiles({ main, ...files }).findings.map(({ defect }) => defect);
    };
    expect(defects('')).toContain('uncheckedAcquire');
    expect(defects('await')).not.toContain('uncheckedAcquire');
  });
});

test.each([
  ["return redis.call('del', key)", ['undefinedVariable key']],
  ["if redis.call('get', KEYS[1]) == ARGV[2] then return 1 end", ['missingArgument ARGV[2]']],
  ["local ttl = ARGV[2] return redis.pcall('expire', KEYS[1], ttl)", ['missingArgument ARGV[2]']],
  ["return 'a' .. KEYS[2]", ['runtime attempt to concatenate a nil value']],
  ['if KEYS[1] then return 1', ["syntax 'end' expected near '<eof>'"]],
  ["if ARGV[2] == 'force' or ARGV[3] ~= nil then return 1 end return ARGV[2] or struct.size('b')", []],
  ["error('not yours')", []],
])('the mistakes of the script %s', (lua, expected) => {
  const commands = commandsOf(
    inFunction(`await redis.setnx(key, token); await redis.eval("${lua}", 1, key, token)`),
  );
  expect(commands[1]?.scriptErrors.map(({ kind, detail }) => `${kind} ${detail}`)).toEqual(expected);
});

describe('a plain write is analysed if the user declares it to be a lock', () => {
  const [set, del] = ["await redis.set('desk:' + key, 1);", "await redis.del('desk:' + key);"];
  const names = { clients: [], wrappers: [], ignoreKeys: [], lockKeys: ['desk:'] };

  test.each([
    inFunction(`${set} await pack(); ${del}`),
    `${inFunction(set)} export async function stand(key) { ${del} }`,
  ])('%s', (main) => {
    const hosts = [{}, { names }, { annotationAt: () => 'lock' as const }];
    const found = hosts.map((host) =>
      analyzeFiles({ main }, host).findings.some(({ defect }) => defect === 'blindDelete'),
    );
    expect(found).toEqual([false, true, true]);
  });
});

test('a template of one part equals the value that it stored', () => {
  const body =
    'const v = `${process.pid}`; await redis.setnx(key, v); if ((await redis.get(key)) === v) await redis.del(key);';
  expect(commandsOf(inFunction(body)).map(({ name }) => name)).toEqual(['setnx', 'get', 'del']);
});

test('a hash that counts its holder is a lock, deleted when the count returns to 0', () => {
  const enter =
    "if redis.call('exists', KEYS[1]) == 0 then return redis.call('hset', KEYS[1], ARGV[1], 1) end";
  const count = (by: number): string =>
    `if redis.call('hincrby', KEYS[1], ARGV[1], ${by}) == 0 then redis.call('del', KEYS[1]) end`;
  const body = [enter, count(1), count(-1), count(-1)]
    .map((lua) => `await redis.eval("${lua}", 1, key, token);`)
    .join('');
  expect(commandsOf(inFunction(body)).map(({ effects }) => effects.at(-1)?.kind)).toEqual([
    'acquire',
    undefined,
    undefined,
    'delete',
  ]);
});

test.each(['1, key, ...ms', '{ keys: [key], arguments: ms }', '[key], ms'])(
  'no argument of eval(script, %s) counts as missing',
  (args) => {
    const [command] = commandsOf(
      inFunction(`await redis.eval("return redis.call('setnx', KEYS[1], ARGV[5])", ${args})`),
    );
    expect(command?.scriptErrors).toEqual([]);
  },
);

test('the file of an injected dependency is read only if the lock uses it', () => {
  const main = `import { Mail } from './mail'; import { Stock } from './stock';
    export class Orders {
      constructor(private mail: Mail, private stock: Stock) {}
      async ship(key) { if (await redis.setnx(key, 1)) await this.stock.take(); }
    }`;
  const resolved: string[] = [];
  const resolve = (_: string, source: string): null => {
    resolved.push(source);
    return null;
  };
  analyzeFiles({ main }, { resolve });
  expect(resolved).toEqual(['./stock']);
});

test('a conditional write of any name is paired with a function that is named as a release', () => {
  const main = `export const create = (key, value) => redis.set(key, value, 'EX', 9, 'NX');
    export const drop = (key) => redis.del(key);`;
  const { findings } = analyzeFiles({ main }, { isConfirmedByCaller: () => true });
  expect(findings.map(({ defect }) => defect)).toContain('blindDelete');
});

test("the callback of a library's critical section runs once", () => {
  const main = inFunction("await redlock.using([key], ms, () => redis.incr('shipped'))");
  expect(commandsOf(main).flatMap(({ effects }) => effects.map(({ kind }) => kind))).toEqual([
    'acquire',
    'increment',
    'delete',
  ]);
});

test('paths that differ only in their work share the run of a refused request', () => {
  const main = inFunction(`
    if (!(await redis.set(key, token, 'PX', ms, 'NX'))) return;
    if (await isPacked()) { await send(); await redis.del(key); } else { await pack(); await redis.del(key); }`);
  const refused: unknown[] = [];
  const { findings } = analyzeFiles(
    { main },
    {
      onRun({ plan }) {
        if (plan.interleaving?.when === 'alreadyHeld') refused.push(plan);
      },
    },
  );
  expect(findings.filter(({ defect }) => defect === 'blindDelete')).toHaveLength(2);
  expect(refused).toHaveLength(1);
});
