/** Right and wrong locks that differ in one detail. */
import { describe } from 'vitest';
import { HELPERS, reportsEach, START } from './judge.ts';

describe('a late winner that cleans up as a loser does', () => {
  const acquiring = (test: string, cleanUp = '') => ({
    'a.js': `${START}export async function acquire(id, deadline) {
  const key = 'lock:' + id, token = crypto.randomUUID();
  const won = await redis.set(key, token, 'EX', 9, 'NX');
  if (${test}) return { key, token };
  ${cleanUp}
  if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('not ours');
  return { error: 'busy' };
}`,
  });
  reportsEach({
    'the reply is tested first': [acquiring('won && Date.now() < deadline'), []],
    'the clock is tested first': [acquiring('Date.now() < deadline && won'), []],
    'the clean-up makes a call': [acquiring('won && Date.now() < deadline', 'noteMiss(id);'), []],
    'both wait for work': [
      acquiring('won && Date.now() < deadline', 'await save(id);'),
      ['uncheckedAcquire'],
    ],
    'the reply is not tested': [acquiring('Date.now() < deadline'), ['uncheckedAcquire']],
  });
});

describe('a test of the id that has made the key', () => {
  const section = (body: string) => ({
    'a.js': `${HELPERS}export async function ship(id) {
  const token = crypto.randomUUID();
  if (!(await take('lock:' + id, token))) return;
  ${body}
}`,
  });
  reportsEach({
    'as the flag of a finally': [
      section(
        "const held = id; try { if (!held) return; await load(id); } finally { if (held) await free('lock:' + held, token); }",
      ),
      [],
    ],
    'as a late validation': [
      section("if (!id) return; try { await load(id); } finally { await free('lock:' + id, token); }"),
      ['leavesLocked'],
    ],
  });
});

describe("ioredis's command objects", () => {
  const sending = (send: string, token: string) => ({
    'a.js': `${START}import IORedis, { Command } from 'ioredis';
function run(name, args) { const options = { replyEncoding: 'utf8' }; ${send}; }
export async function ship(id) {
  const token = ${token};
  if (!(await run('set', ['lock:' + id, token, 'EX', 9, 'NX']))) return;
  try { await load(id); } finally { if (!(await run('eval', [UNLOCK, 1, 'lock:' + id, token]))) console.warn('lost'); }
}`,
  });
  const INLINE = 'return redis.sendCommand(new Command(name, args, options))';
  const MADE = 'const command = new IORedis.Command(name, args, options);';
  reportsEach({
    'a unique token': [sending(INLINE, 'crypto.randomUUID()'), []],
    'a constant token': [sending(INLINE, "'me'"), ['fixedValue']],
    'an object in a variable': [sending(`${MADE} return redis.sendCommand(command)`, "'me'"), ['fixedValue']],
    "a reply from the object's promise": [
      sending(`${MADE} redis.sendCommand(command); return command.promise`, 'crypto.randomUUID()'),
      [],
    ],
  });
});

describe('one TTL in the acquire and the renewal', () => {
  const lease = (expiry: string, renewal: string, amount: string, parameter = '') => ({
    'a.js': `${START}const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(${renewal}) end return 0";
export async function acquire(id, ttl, options) {
  const key = 'lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, ${expiry}, 'NX'))) return null;
  return { renew: (${parameter}) => redis.eval(RENEW, 1, key, token, ${amount}), release: () => redis.eval(UNLOCK, 1, key, token) };
}`,
  });
  const [SECONDS, MS] = ["'expire', KEYS[1], ARGV[2]", "'pexpire', KEYS[1], ARGV[2]"];
  reportsEach({
    'PX, then EXPIRE': [lease("'PX', ttl", SECONDS, 'ttl'), ['wrongUnit']],
    'EX, then PEXPIRE': [lease("'EX', options.ttl", MS, 'String(options.ttl)'), ['wrongUnit']],
    'converted only for the acquire': [lease("'PX', ttl * 1000", MS, 'ttl'), ['wrongUnit']],
    'converted by the caller': [lease("'PX', ttl", SECONDS, 'Math.ceil(ttl / 1000)'), []],
    'converted by the script': [lease("'EX', ttl", `${MS} * 1000`, 'ttl'), []],
    'two parameters with one name': [lease("'PX', ttl", SECONDS, 'ttl', 'ttl'), []],
  });
});
