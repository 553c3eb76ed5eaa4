/** The analysis behind `lockproof watch`, on command sequences with exact timing. */
import { commandsOfKind, commandSpec } from 'lockproof-engine/commands';
import { describe, expect, test } from 'vitest';
import { compileGlob, toKeyPattern, toSharedPattern } from '../../../runtime/src/cli/redis/key-pattern.ts';
import { MonitorParser } from '../../../runtime/src/cli/watch/monitor-parser.ts';
import { decodeCommand } from '../../../runtime/src/testing/operations.ts';
import { createTracker, type Watched } from './watched.ts';

const HOSTS = { A: '192.0.2.1:1', B: '192.0.2.2:1', C: '192.0.2.3:1' };
const ONE_HOST = { A: '192.0.2.1:1', B: '192.0.2.1:2', C: '192.0.2.1:3' };

/** Steps are separated by `;`. Each is `wait`, or a client with an optional `/db`, followed by a command. */
function replay(
  steps: readonly string[],
  clients: Record<string, string> = HOSTS,
  maxKeys = 10_000,
): Watched & { faults: string[]; dropped: number } {
  const { tracker, finish } = createTracker({ maxKeys });
  let atMs = 1;
  for (const step of steps.flatMap((line) => line.split('; '))) {
    const [sender = '', ...args] = step.split(' ');
    const [name = '', db = 0] = sender.split('/');
    atMs += name === 'wait' ? 1_000 : 0.01;
    tracker.apply({ atMs, db: Number(db), from: clients[name] ?? name, args });
  }
  const result = finish();
  return {
    ...result,
    faults: result.findings.map(({ fault, key }) => `${fault} ${key}`),
    dropped: tracker.droppedLocks,
  };
}

const repeat = (count: number, create: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => create(index));
const toLetters = (index: number): string =>
  String(index).replace(/\d/g, (digit) => 'klmnopqrst'.charAt(Number(digit)));
const correct = (key: string): string => `A SET ${key} a NX PX 500; A DEL ${key}`;
const overtaken = (key: string, value = 'b'): string =>
  `A SET ${key} a NX PX 500; wait; B SET ${key} ${value} NX PX 500`;

const ACCIDENTS: Record<string, (key: string) => string> = {
  'a late release': (key) => `${overtaken(key)}; A DEL ${key}; B DEL ${key}`,
  'a late release whose victim never releases': (key) => `${overtaken(key)}; A UNLINK ${key}`,
  'a release after a refusal': (key) =>
    `A SET ${key} a NX PX 500; B SET ${key} b NX PX 500; B DEL ${key}; A DEL ${key}`,
  'a delete by a third client': (key) =>
    `A SET ${key} a NX PX 500; C DEL ${key}; A EVAL s 1 ${key} a; lua GET ${key}`,
  'GET, then DEL': (key) =>
    `A SET ${key} a NX PX 500; A GET ${key}; wait; B SET ${key} b NX PX 500; A DEL ${key}; B GET ${key}`,
  'a script that compares a constant': (key) =>
    `${overtaken(key, 'a')}; A EVAL s 1 ${key} a; lua GET ${key}; lua DEL ${key}`,
  'a script that only tests existence': (key) =>
    `${overtaken(key)}; A EVAL s 1 ${key}; lua EXISTS ${key}; lua DEL ${key}`,
};

describe.each(Object.entries(ACCIDENTS))('%s', (_name, accident) => {
  test.each([1, 30, 100])('is reported each time in %i of 100 holds', (share) => {
    const steps = repeat(100, (index) => (index < share ? accident : correct)(`job:${index}`));
    for (const clients of [HOSTS, ONE_HOST]) {
      expect(replay(steps, clients).faults).toEqual(repeat(share, (index) => `deleted job:${index}`));
    }
  });
});

test.each([
  ['a counter', 'C SET job:9 0 NX EX 60; C INCR job:9'],
  ['a cache', repeat(30, () => 'C GET job:9; C SET job:9 x NX PX 9; wait').join('; ')],
  ['hand-overs', repeat(30, () => 'A SET job:9 x NX PX 500; C DEL job:9').join('; ')],
  ['a flush of another database', 'C/1 FLUSHDB'],
  ['the same key in another database', 'C/1 SET job:1 c NX PX 500; C/1 DEL job:1'],
])('%s does not hide an accident', (_name, other) => {
  const steps = ['A SET job:1 a NX PX 500; wait', other, 'B SET job:1 b NX PX 500; A DEL job:1'];
  expect(replay(steps).faults).toEqual(['deleted job:1']);
});

test.each([
  ['A DELIFEQ k a; B DELIFEQ k b', 'late k'],
  ['A CAS k a a PX 500; B CAD k b', 'late k'],
  ['A DELEX k IFEQ a; B DEL k', 'late k'],
  ['A SET k a XX PX 500', 'extended k'],
  ['A PEXPIRE k 0', 'deleted k'],
])('after a takeover, %s is %s', (steps, fault) => {
  expect(replay([overtaken('k'), steps]).faults).toEqual([fault]);
});

test('the same sequence on a key that is filled like a cache is undecided', () => {
  const { faults, measures } = replay([
    'A GET k; A SET k a NX PX 500; wait; B GET k; B SET k b NX PX 500; A DEL k',
  ]);
  expect(faults).toEqual([]);
  expect(measures.undecided).toEqual([{ kind: 'k', count: 1 }]);
});

test('locks that are held at the same time do not pass for markers', () => {
  const held = repeat(100, (index) => `A SET job:${index} a NX PX 500`);
  const releases = repeat(100, (index) => `A DEL job:${index}`);
  expect(replay([...held, 'C DEL job:20', ...releases]).faults).toEqual(['deleted job:20']);
  expect(replay([...held, 'C DEL job:20; A DELIFEQ job:20 a']).faults).toEqual(['deleted job:20']);
});

test('a read before the acquire hides no accident if only holders delete such keys', () => {
  const accident = 'A GET k; A SET k a NX PX 500; wait; B GET k; B SET k b NX PX 500; A DEL k; B DEL k';
  const fills = (deleter: string): string[] =>
    repeat(20, () => `A GET k; A SET k a NX PX 500; ${deleter} DEL k`);
  expect(replay([accident, ...fills('A')]).faults).toEqual(['deleted k']);
  expect(replay(repeat(20, () => accident)).faults).toHaveLength(20);
  expect(replay([accident, ...fills('C')]).faults).toEqual([]);
});

test('a lease from before the watch is not attributed to a refused client', () => {
  const renew = 'B EVAL s 1 lock b 500; lua GET lock; lua PEXPIRE lock 500';
  expect(replay(['A SET lock a NX PX 500', renew, 'wait; A EVAL s 1 lock a; lua GET lock']).faults).toEqual(
    [],
  );
});

test('a flood of markers does not evict a lock, and evicted locks are counted', () => {
  const flood = (prefix: string): string[] =>
    repeat(5_000, (index) => `C SET ${prefix}:${index} 1 NX EX 900`);
  expect(replay([overtaken('k'), ...flood('seen'), 'A DEL k'], HOSTS, 2_000)).toMatchObject({
    faults: ['deleted k'],
    dropped: 0,
  });
  expect(replay(flood('lock'), HOSTS, 2_000).dropped).toBe(3_000);
});

test.each(['user:*:lock', 'lock_*', '*:lock', 'chat:*:*', '*'])('names in %s form one group', (kind) => {
  const { measures } = replay(repeat(300, (index) => correct(kind.replaceAll('*', toLetters(index)))));
  expect(measures.all).toMatchObject([{ kind, holdMs: { count: 300 } }]);
});

test.each([
  ['order_lock_17', 'order_lock_*'],
  ['orderLock17', 'orderLock*'],
  ['app:visits_7', 'app:visits_*'],
  ['订单:锁:{42}', '订单:锁:*'],
  ['job-0b1c2d3e-aaaa-4bbb-8ccc-ddddeeeeffff', 'job-*'],
  ['job:ab-V1StGXR8_Z5j', 'job:*'],
  ['signup:ann.lee@example.com', 'signup:*'],
])('%s has the pattern %s', (key, pattern) => {
  expect(toKeyPattern(key)).toBe(pattern);
});

test.each([
  ['shop:order:lock:10086', 'shop:order:lock:*'],
  ['lock:order:10086', 'lock:order:*'],
  ['sms:lock:+49 30 555012', 'sms:lock:*'],
  ['refresh:lock:qwhTzRkXXpL', 'refresh:lock:*'],
  ['refresh:qwhTzRkXXpL:device:7', 'refresh:*:device:*'],
  ['qwhTzRkXXpL:lock', '*:lock'],
  ['user:zoe:lock', 'user:*:lock'],
  ['lock_zoe', 'lock_*'],
  ['nightly:lock', 'nightly:lock'],
])('a shared page shows %s as %s', (key, pattern) => {
  expect(toSharedPattern(key)).toBe(pattern);
});

test('globs match as in KEYS', () => {
  const keys = ['{a}.1:x/y', '{a}-1:x', '{a}.3:x', '{a}.1:'];
  expect(keys.filter((key) => compileGlob('{a}.[1-2]:?*').test(key))).toEqual(['{a}.1:x/y']);
});

test('MONITOR lines may be split anywhere; long and binary arguments stay distinct', () => {
  const seen: string[] = [];
  const parser = new MonitorParser(({ args }) => seen.push(...args));
  const long = 'x'.repeat(600);
  const line = String.raw`+1.5 [0 [::1]:5] "\xe9\x94\x81" "\"\n\\" "\xff" "\xfe" "${long}a" "${long}b"`;
  expect([...Buffer.from(`${line}\r\n+PONG\r\n`)].flatMap((byte) => parser.read(Buffer.of(byte)))).toEqual([
    'PONG',
  ]);
  expect(seen.slice(0, 2)).toEqual(['锁', '"\n\\']);
  expect(new Set(seen).size).toBe(6);
});

test.each([
  ['write', /acquire|overwrite|unknown/],
  ['delete', /delete/],
  ['expire', /expire/],
  ['persist', /expire/],
  ['read', /read/],
  ['exists', /read/],
  ['increment', /mutate/],
] as const)("decodes every %s command of the engine's table", (kind, type) => {
  for (const name of commandsOfKind(kind)) {
    const unit = commandSpec(name)?.ttl?.unit;
    const count = commandSpec(name)?.keys === 'countedPairs' ? ['1'] : [];
    const [operation] = decodeCommand(name.toUpperCase(), [...count, 'k', ...(unit ? ['7'] : [])], 0);
    expect(operation?.type, name).toMatch(type);
    if (unit) expect(operation, name).toMatchObject({ ttlMs: unit.startsWith('EX') ? 7_000 : 7 });
  }
});

test('a value of 20 MB is not kept', () => {
  const lengths: number[] = [];
  const parser = new MonitorParser(({ args }) => lengths.push(args.join('').length));
  parser.read(Buffer.from(`+1.5 [0 lua] "SET" "k" "${'x'.repeat(20_000_000)}"\r\n`));
  expect(lengths).toHaveLength(1);
  expect(lengths[0]).toBeLessThan(1_000);
});

test.each(['', 'lua DEL job:lock; '])('a reservation that expires is no hold, after %j', (deletion) => {
  const { faults, measures } = replay(
    repeat(
      6,
      (i) =>
        `A SET job:lock t${i} NX PX 500; A EVAL s 1 job:lock t${i}; lua GET job:lock; ${deletion}lua SET job:lock waiter PX 100; wait`,
    ),
  );
  expect(faults).toEqual([]);
  expect(measures.get('job:lock').counts.acquired).toBe(6);
});
