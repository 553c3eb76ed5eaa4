/** Scripts on values that the linter can't know: what they send, and which way they go. */
import { describe, expect, it } from 'vitest';
import {
  constant,
  fingerprint,
  fresh,
  concat,
  unknown,
  type Value,
} from '../../../eslint-plugin/engine/interpreter/values.ts';
import { runScript } from '../../../eslint-plugin/engine/lua/run.ts';

const key = concat([constant('lock:'), unknown('id', 'parameter')]);
const token = fresh('unique', 'token', 'perRequest');
const ttl = unknown('ttl', 'parameter');

/** What a script sends, with the conditions that it asked about, and what it answers. */
function run(
  script: Value | string,
  { keys = [key], args = [token, ttl] } = {},
): { sent: string[]; asked: string[]; reply: string | null } {
  const sent: string[] = [];
  const asked: string[] = [];
  const reply = runScript(typeof script === 'string' ? constant(script) : script, keys, args, {
    send(command, given) {
      sent.push([command, ...given.map(nameOf)].join(' '));
      return unknown(`${command} ${sent.length}`, 'result');
    },
    decide(value, usual) {
      asked.push(value.id);
      return usual;
    },
  });
  return { sent, asked, reply: reply && fingerprint(reply) };
}

const NAMES = new Map([
  [key.id, 'key'],
  [token.id, 'token'],
  [ttl.id, 'ttl'],
]);
const nameOf = (value: Value): string =>
  NAMES.get(value.id) ?? (value.kind === 'constant' ? String(value.value) : value.id);

it('hands on what the caller gave as the same values', () => {
  const { sent } = run(
    `redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', tonumber(ARGV[2]) or 1000) return tostring(ARGV[1])`,
  );
  expect(sent).toEqual(['SET key token NX PX ttl']);
});

describe('what JavaScript fills in', () => {
  it.each([
    ['as a text', 'DEL key', [constant(`return redis.call('DEL', '`), key, constant(`')`)]],
    ['as code', 'EXPIRE key ttl', [constant('return redis.call("EXPIRE", KEYS[1], '), ttl, constant(')')]],
    [
      'in the middle of a text',
      'DEL key',
      [constant(`return redis.call('DEL', 'lock:`), unknown('id', 'parameter'), constant(`')`)],
    ],
  ])('%s', (_, command, parts) => {
    expect(run(concat(parts)).sent).toEqual([command]);
  });
});

describe('a condition that can’t be known', () => {
  it('passes guards that leave before the longer way', () => {
    const { sent } = run(`
      if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
      return redis.call('DEL', KEYS[1])`);
    expect(sent).toEqual(['GET key', 'DEL key']);
  });

  it('goes into the branch that has more in it', () => {
    const { sent } = run(`
      if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end
      return 0`);
    expect(sent).toEqual(['GET key', 'DEL key']);
  });

  it('asks the same for `not v`, `v == false` and `v == nil`', () => {
    const asked = ['not v', 'v == false', 'v == nil'].map(
      (condition) =>
        run(`local v = redis.call('GET', KEYS[1]) if ${condition} then return 1 end return 2`).asked,
    );
    expect(new Set(asked.map(([first = '']) => first.replace(/^.*‹GET 1›===null.*$/, 'missing')))).toEqual(
      new Set(['missing']),
    );
  });

  it('never doubts that the caller gave a text', () => {
    expect(run('if ARGV[1] and ARGV[2] then return 1 end return 0')).toMatchObject({ asked: [], reply: '1' });
  });
});

describe('loops', () => {
  it('end, whatever they wait for', () => {
    const { sent } = run(`
      local cursor = '0'
      repeat
        local found = redis.call('SCAN', cursor)
        cursor = found[1]
        for _, name in ipairs(found[2]) do redis.call('DEL', name) end
      until cursor == '0'`);
    expect(sent.filter((command) => command.startsWith('SCAN'))).toHaveLength(2);
  });

  it.each([
    'while true do end return 1',
    'local function f() return f() end return f()',
    'while true do redis.call("GET", "x") end',
  ])('that never end stop: %s', (script) => {
    expect(run(script).reply).not.toBeNull();
  });
});

it('names what can’t be computed the same in each run', () => {
  const script = `return {string.lower(ARGV[1]), cjson.decode(ARGV[1]).owner, math.random(), helper(1), os.clock()}`;
  expect(run(script).reply).toBe(run(script).reply);
});

it('reads what was written as JSON', () => {
  const { reply } = run('return cjson.decode(cjson.encode({owner = ARGV[1]})).owner');
  expect(reply).toBe(token.id);
});

it.each([unknown('script', 'import'), constant('a42141782880c556ae5f32bb56b6ffd5b5216fb3')])(
  'a text that is not known can’t be run: $id',
  (script) => {
    expect(run(script).reply).toBeNull();
  },
);

it('is not stopped by deep nesting', () => {
  const deep = `return ${'('.repeat(150)}1${')'.repeat(150)}`;
  const long = `return ${Array.from({ length: 3_000 }, () => "'x'").join('..')}`;
  for (const script of [deep, long]) expect(run(script).reply).not.toBe(undefined);
});
