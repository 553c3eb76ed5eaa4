/**
 * The model reads the options of a command as Redis 8.4 and Valkey 9 do, and each client's spelling as that client does. Where it says
 * that it does not know an option, it claims nothing.
 */
import * as glide from '@valkey/valkey-glide';
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { startRedisServer } from 'lockproof/testing';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { clientKinds } from '../../../support/clients.ts';
import { IS_DEEP } from '../../../support/depth.ts';
import { servers } from '../../../support/topologies.ts';
import { compared, KEYS, programOf, runForReal, runInModel, type Step } from './run-both.ts';

async function start(name: keyof typeof servers): Promise<{ url: string; redis: Redis }> {
  const server = await startRedisServer({ binary: servers[name]() });
  const redis = new Redis(server.url);
  afterAll(async () => {
    redis.disconnect();
    await server.stop();
  });
  return { url: server.url, redis };
}

const SERVERS = { 'Redis 8': await start('Redis 8'), 'Valkey 9': await start('Valkey 9') };

type ServerName = keyof typeof SERVERS;
type Words = readonly (number | string)[];

const RUNS = IS_DEEP ? { numRuns: 2_000 } : { numRuns: 100, seed: 1 };

const key = fc.constantFrom(...KEYS);
const value = fc.constantFrom('x', 'y');
const oneOf = (...choices: Words[]): fc.Arbitrary<Words> => fc.constantFrom<Words>([], ...choices);
const ttl = oneOf(['EX', 100], ['PX', 200_000], ['KEEPTTL']);
const existence = oneOf(['NX'], ['XX']);

const wordsOf = (...parts: fc.Arbitrary<Words | string>[]): fc.Arbitrary<Words> =>
  fc.tuple(...parts).map((each) => each.flat());

const inAnyOrder = (...options: fc.Arbitrary<Words>[]): fc.Arbitrary<Words> =>
  fc
    .tuple(...options)
    .chain((each) => fc.shuffledSubarray(each, { minLength: each.length }))
    .map((each) => each.flat());

function commandsOf(server: ServerName): fc.Arbitrary<Words> {
  const isRedis = server === 'Redis 8';
  const comparison = wordsOf(isRedis ? fc.constantFrom('IFEQ', 'ifeq', 'IFNE') : fc.constant('IFEQ'), value);
  const set = wordsOf(
    fc.constant('SET'),
    key,
    value,
    inAnyOrder(ttl, fc.oneof(existence, comparison), oneOf(['GET'])),
  );
  return fc.oneof(
    { weight: 3, arbitrary: set },
    isRedis
      ? wordsOf(fc.constant('DELEX'), key, fc.oneof(oneOf(), comparison))
      : wordsOf(fc.constant('DELIFEQ'), key, value),
    wordsOf(fc.constant(['MSETEX', 1]), key, value, inAnyOrder(ttl, existence)),
    wordsOf(fc.constant(['MSETEX', 2, 'a']), value, fc.constant('b'), value, inAnyOrder(ttl, existence)),
    wordsOf(fc.constant('GETEX'), key, oneOf(['EX', 100], ['PERSIST'])),
  );
}

const asCall = (words: Words): Step => ['call', ...words];

const asScript = (words: Words): Step => [
  'eval',
  `return redis.call(${words.map((word) => JSON.stringify(word)).join()})`,
  0,
];

describe.each(['Redis 8', 'Valkey 9'] as const)('the model is like %s', (server) => {
  const { redis } = SERVERS[server];
  const command = commandsOf(server);

  it('for commands with options, sent raw or by a script', async () => {
    const step = fc.oneof(command.map(asCall), command.map(asScript));
    const isSame = async (steps: Step[]): Promise<void> => {
      const program = programOf(steps);
      const { result, hasUnknownOption } = runInModel(program);
      const { simulated, real } = compared(result, await runForReal(program, redis));
      expect({ replies: simulated, hasUnknownOption }, program).toEqual({
        replies: real,
        hasUnknownOption: false,
      });
    };
    await fc.assert(fc.property(fc.array(step, { minLength: 3, maxLength: 10 }), isSame), RUNS);
  });

  it('or says that it does not know an option, when a word is added or left out', async () => {
    // Redis 8.4 answers a malformed digest twice, which breaks the connection.
    const digest = '0123456789abcdef';
    const stray = oneOf(
      ['x'],
      ['WAIT'],
      ['IFEQ'],
      ['IFDEQ', digest],
      ['IFDNE', digest],
      ['GET'],
      ['XX'],
      ['KEEPTTL'],
      ['GT'],
    );
    const altered = fc.oneof(
      wordsOf(command, stray),
      command.map((words) => (words.length > 3 ? words.slice(0, -1) : words)),
    );
    const isSameOrUnknown = async (before: Words[], words: Words): Promise<void> => {
      const program = programOf([...before, words].map(asCall));
      const { result, hasUnknownOption } = runInModel(program);
      const { simulated, real } = compared(result, await runForReal(program, redis));
      if (!hasUnknownOption) expect(simulated, program).toEqual(real);
    };
    await fc.assert(fc.property(fc.array(command, { maxLength: 3 }), altered, isSameOrUnknown), RUNS);
  });
});

interface Client {
  readonly module: string;
  readonly head: string;
  /** How it sends the list `words`. */
  readonly raw: string;
}

const ioredis = (module: string): Client => ({
  module,
  head: `import { Redis } from '${module}'; const redis = new Redis();`,
  raw: 'call(...words)',
});

const NODE_REDIS: Client = {
  module: 'redis',
  head: "import { createClient } from 'redis'; const redis = createClient();",
  raw: 'sendCommand(words)',
};

/** By the names of `clientKinds`, which end with the major version. */
const CLIENTS = {
  'ioredis 5': ioredis('ioredis'),
  'ioredis 6': ioredis('ioredis'),
  'iovalkey 0.4': ioredis('iovalkey'),
  'node-redis 4': NODE_REDIS,
  'node-redis 5': NODE_REDIS,
  'node-redis 6': NODE_REDIS,
  'valkey-glide 2': {
    module: '@valkey/valkey-glide',
    head: "import * as glide from '@valkey/valkey-glide'; const redis = await glide.GlideClient.createClient({});",
    raw: 'customCommand(words)',
  },
  '@upstash/redis 1': {
    module: '@upstash/redis',
    head: "import { Redis } from '@upstash/redis'; const redis = Redis.fromEnv();",
    raw: 'exec(words)',
  },
} satisfies Record<string, Client>;

type ClientName = keyof typeof CLIENTS;

const IOREDIS: ClientName[] = ['ioredis 5', 'ioredis 6'];
const NEW_NODE_REDIS: ClientName[] = ['node-redis 5', 'node-redis 6'];
const PX = "expiration: { type: 'PX', value: 90000 }";
const EXPIRY = 'expiry: { type: glide.TimeUnit.Seconds, count: 90 }';

/** Each spelling, with the clients for which the model has to know it. With any other client, it has to be right or say so. */
const SPELLINGS: [call: string, knownFor: ClientName[]][] = [
  ["set('a', 'z', 'IFEQ', 'x', 'PX', 90000)", [...IOREDIS, 'iovalkey 0.4']],
  ["set('a', 'z', 'IFNE', 'x')", [...IOREDIS, 'iovalkey 0.4']],
  ["set('a', 'z', 'IFDEQ', 'x')", []],
  [`set('a', 'z', { condition: 'IFEQ', matchValue: 'x', ${PX} })`, NEW_NODE_REDIS],
  ["set('a', 'z', { condition: 'IFEQ', matchValue: 'x', expiration: 'KEEPTTL' })", NEW_NODE_REDIS],
  ["set('a', 'z', { condition: 'IFNE', matchValue: 'x', EX: 90 })", NEW_NODE_REDIS],
  ["set('a', 'z', { condition: 'IFEQ', EX: 90 })", []],
  [`set('a', 'z', { conditionalSet: 'onlyIfEqual', comparisonValue: 'x', ${EXPIRY} })`, ['valkey-glide 2']],
  [
    "set('a', 'z', { conditionalSet: 'onlyIfEqual', comparisonValue: 'x', expiry: 'keepExisting' })",
    ['valkey-glide 2'],
  ],
  ["set('a', 'z', { ifeq: 'x', px: 90000 })", []],
  ["delex('a', 'IFEQ', 'x')", ['ioredis 6']],
  ["delex('a', 'IFNE', 'x')", ['ioredis 6']],
  ["delex('a', 'x')", []],
  ["delEx('a', { condition: 'IFEQ', matchValue: 'x' })", NEW_NODE_REDIS],
  ["delEx('a', { condition: 'IFNE', matchValue: 'x' })", NEW_NODE_REDIS],
  ["msetex(1, 'a', 'z', 'NX', 'PX', 90000)", IOREDIS],
  [`mSetEx({ a: 'z' }, { mode: 'NX', ${PX} })`, NEW_NODE_REDIS],
  [`mSetEx([['a', 'z']], { mode: 'XX', ${PX} })`, NEW_NODE_REDIS],
  ["mSetEx(['a', 'z'], { expiration: { type: 'KEEPTTL' } })", NEW_NODE_REDIS],
  ["hsetex('h', 'FNX', 'PX', 90000, 'FIELDS', 1, 'f', 'z')", IOREDIS],
  [`hSetEx('h', { f: 'z' }, { mode: 'FNX', ${PX} })`, NEW_NODE_REDIS],
  [`hSetEx('h', new Map([['f', 'z']]), { mode: 'FNX', ${PX} })`, NEW_NODE_REDIS],
  [
    `hsetex('h', [{ field: 'f', value: 'z' }], { fieldConditionalChange: glide.HashFieldConditionalChange.ONLY_IF_NONE_EXIST, ${EXPIRY} })`,
    ['valkey-glide 2'],
  ],
  ["hsetex('h', { conditional: 'FNX', expiration: { px: 90000 } }, { f: 'z' })", ['@upstash/redis 1']],
];

/** Sends the call twice from each state of the key, and asks what it has left. */
function mainOf({ raw }: Client, call: string): string {
  const send = (...words: string[]): string => `await redis.${raw.replace('words', JSON.stringify(words))}`;
  const reply = `replies.push(await redis.${call});`;
  const rounds = call.toLowerCase().startsWith('hsetex')
    ? [`${reply} ${reply} replies.push(${send('HGET', 'h', 'f')});`]
    : [send('DEL', 'a'), send('SET', 'a', 'x', 'EX', '90'), send('SET', 'a', 'y')].map(
        (state) => `${state}; ${reply} ${reply} replies.push(${send('GET', 'a')}, ${send('PTTL', 'a')});`,
      );
  return `async function main() { const replies = []; ${send('SET', 'a', 'x')};\n${rounds.join('\n')}\nreturn replies; }`;
}

describe.each(Object.keys(CLIENTS) as ClientName[])('the model reads %s', (name) => {
  const client: Client = CLIENTS[name];
  const majors = { [client.module]: Number.parseInt(name.split(' ')[1] ?? '') };
  const { url, redis } = SERVERS['Redis 8'];

  it.each(SPELLINGS)('%s', async (call, knownFor) => {
    const main = mainOf(client, call);
    const { result, hasUnknownOption } = runInModel(`${client.head}\nexport ${main}`, majors);
    expect(hasUnknownOption).toBe(!knownFor.includes(name));
    if (hasUnknownOption) return;
    const connected = await clientKinds.find((kind) => kind.library === name)?.connect(url);
    onTestFinished(() => connected?.close());
    await redis.flushall();
    // oxlint-disable-next-line @typescript-eslint/no-implied-eval -- the program was made here
    const run = new Function('redis', 'glide', `return (${main})()`) as (
      ...args: unknown[]
    ) => Promise<unknown>;
    const { simulated, real } = compared(result, await run(connected?.client, glide));
    expect(simulated).toEqual(real);
  });
});
