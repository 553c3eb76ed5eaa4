/** The oracle and the mutator of the differential test, on edits whose effect is known. */
import { afterAll, expect, test } from 'vitest';
import { generateMutants } from '../../scripts/quality/differential/mutator/index.ts';
import { startOracle } from '../../scripts/quality/differential/oracle/index.ts';
import { readSeeds, type Seed } from '../../scripts/quality/differential/seeds.ts';

const oracle = await startOracle();
afterAll(() => oracle.stop());

function seedNamed(name: string): Seed {
  const seed = readSeeds().find((each) => each.name === name);
  if (!seed) throw new Error(`no seed ${name}`);
  return seed;
}

const SECTION = 'section/one-function';
const HOLD = 'hold/owner-id';
const LEADER = 'leadership/flag-and-timers';

test.each([
  [SECTION, "'EX', 45", "'EX', 46", 'right'],
  [SECTION, ", 'NX'", '', 'excludes'],
  [SECTION, ", 'EX', 45", '', 'ends'],
  [SECTION, '1, lockKey, token', '1, lockKey, orderId', 'releases exits'],
  [SECTION, '} finally {', '} catch {', 'releases'],
  [SECTION, 'randomUUID();', "'locked';", 'sparesSuccessor'],
  [SECTION, "'EX', 45", "'PX', 1", 'unusable'],
  [SECTION, '  try {', '  for (;;) try {} catch {} try {', 'unusable'],
  [SECTION, '  try {', '  redis.get(); try {', 'unusable'],
  [SECTION, '  try {', '  await redis.watch(lockKey); try {', 'unusable'],
  // ioredis takes a function in the last place for a callback, and throws that function's error from a timer.
  [SECTION, '1, lockKey, token', '1, lockKey, token, () => missing()', 'unusable'],
  [SECTION, "'NX')", "'NX', (error, reply) => reply.length)", 'right'],
  ['section/release-on-both-paths', '    await unlock(key, token);\n    throw', '    throw', 'exits'],
  ['section/heartbeat', '~= ARGV[1]', '== false', 'sparesSuccessor'],
  ['section/work-inside-if', '[value]', '[1]', 'unusable'],
  ['section/runtime-callback', 'await award', 'award', 'excludes'],
  [HOLD, ' == ARGV[1]', '', 'sparesSuccessor'],
  [HOLD, '!== userId', '=== null', 'excludes'],
  [HOLD, 'return (await', 'return true || (await', 'releases'],
  [LEADER, 'if (isLeader) isLeader = (', 'if (isLeader) (', 'excludes'],
  [LEADER, '~= ARGV[1]', '== false', 'sparesSuccessor'],
  [LEADER, 'RESIGN, 1, KEY, instanceId', 'RESIGN, 1, KEY, KEY', 'releases'],
])('in %s, replacing %j by %j gives: %s', async (name, before, after, expected) => {
  const { lifetime, files } = seedNamed(name);
  const edited = Object.fromEntries(
    Object.entries(files).map(([file, text]) => [file, text.replace(before, after)]),
  );
  expect(edited).not.toEqual(files);
  const { kind, breaches } = await oracle.observe(lifetime, edited);
  expect(kind === 'broken' ? Object.keys(breaches).join(' ') : kind).toBe(expected);
});

test('blind edits make the common faults of a lock, and no program twice', () => {
  const texts = [...generateMutants(seedNamed(SECTION).files, () => 0)].map(
    ({ files }) => files['refund.js'] ?? '',
  );
  expect(new Set(texts).size).toBe(texts.length);
  const faults = [
    "set(lockKey, token, 'EX', 45)",
    "set(lockKey, token, 'NX')",
    "const token = ''",
    'const token = randomUUID();\nexport',
    'eval(UNLOCK, 1, lockKey, JSON.stringify(token))',
    'eval(UNLOCK, 1, `${lockKey}:2`, token)',
    "'NX'))) {}",
    "if redis.call('GET', KEYS[1]) then",
  ];
  expect(faults.filter((fault) => !texts.some((text) => text.includes(fault)))).toEqual([]);
});
