/**
 * The scripts. Each compares and acts in one step. KEYS are the locks, then the queue of each where somebody waits or is woken, then
 * the hash that keeps the last `fence` and the last `released` token of each, should there be one. ARGV[1] is the token, ARGV[3] the
 * number of locks where there are several. They are taken, renewed and lost together.
 *
 * A queue is a sorted set of the clients that wait, by how long they have: see docs/waiting.md. It is a string while somebody
 * takes part who can't be woken: then nobody is, and all ask now and then.
 */
import type { RedisAdapter } from './clients/adapter.js';
import { builtin } from './node.js';
import { askMost } from './quorum.js';
import { TOKEN_MARK } from './token.js';

export interface Script {
  readonly text: string;
  /** Null in a runtime without `node:crypto`: the text is sent each time. */
  readonly sha: string | null;
}

const script = (text: string): Script => ({
  text,
  sha: builtin('node:crypto')?.createHash('sha1').update(text).digest('hex') ?? null,
});

/** How long a fence is remembered: where it is forgotten, the server's clock takes over. */
const REMEMBER_MS = 24 * 3_600_000;
/** How long a queue is kept after the last question. */
const QUEUED_MS = 60_000;
/** How long a free lock is kept for the client that was woken. Too short to matter when that is dead. */
export const KEPT_MS = 100;
/** How long nobody is woken after other code was seen with the lock, */
const OTHER_CODE_MS = 60_000;
/** and after a question from a client of this package that can't be woken. */
const UNHEARING_MS = 1_000;

/**
 * Beside other code, the queue is a number: how many more questions found the lock in its hands than in ours. So it tells who has had
 * the lock for longer, up to this lead.
 */
const LONGEST_LEAD = 30;

/** Begins the name of each channel. While a lock is kept for a woken client, it holds that name instead of a token. */
export const CHANNEL = 'lockproof:';
/** In the name of a channel: its client may be connected to another node of the Cluster than the one that publishes. */
export const FAR = `${CHANNEL}far:`;

/**
 * Lua: `answer` is 1 when all locks are ours, 0 when somebody else has one, else -1. Deleting what is not there changes nothing, and
 * a replica refuses it: that may know too little to say that a lock is gone.
 */
const LOOK = `
local token, count, answer = ARGV[1], tonumber(ARGV[3]) or 1, 1
for i = 1, count do
  local holder = redis.call('get', KEYS[i])
  if holder and holder ~= token then answer = 0 end
  if not holder then redis.call('del', KEYS[i]) end
  if not holder and answer == 1 then answer = -1 end
end`;

/**
 * Lua: sets `fence`, to 1 where no hashes follow the first KEYS. It is the larger of the last one plus one and the server's clock in
 * microseconds, so it also rises when the hash is lost. Two of 16 digits compare as texts do.
 *
 * @param before Lua for how many KEYS are no hashes
 * @param undo Lua that comes first where a hash can't be read, and the script ends
 */
const mint = (before: string, undo = ''): string => `
local fence, first = 1, ${before} + 1
if KEYS[first] then
  local time = redis.call('time')
  fence = time[1] .. string.format('%06d', time[2])
  for i = first, #KEYS do
    local last = redis.pcall('hget', KEYS[i], 'fence')
    if last and last.err then ${undo} return last end
    if last and last >= fence then fence = string.format('%.0f', last + 1) end
  end
  for i = first, #KEYS do
    if redis.call('hset', KEYS[i], 'fence', fence) == 1 then redis.call('pexpire', KEYS[i], ${REMEMBER_MS}) end
  end
  fence = tonumber(fence)
end`;

/**
 * Lua: frees a lock that is ours, and wakes the first in its queue that lives. The lock is kept for that one for a moment: who has
 * just released it would win every race. An ACL may refuse each step; those who wait ask now and then anyway. `freed` is 2 when others
 * come first, who can't be woken.
 */
const FREE = `
local freed = 1
local function free(lock, queue)
  while queue and redis.pcall('exists', queue) == 1 do
    local channel = redis.pcall('zpopmin', queue)[1]
    if not channel then
      local others = redis.pcall('get', queue)
      if others == 'deaf' or (tonumber(others) or 0) < 0 then freed = 2 end
    end
    local heard = channel and redis.pcall('publish', channel, lock)
    if type(heard) ~= 'number' then break end
    if heard > 0 or string.find(channel, '${FAR}', 1, true) then
      return redis.call('set', lock, channel, 'PX', ${KEPT_MS})
    end
  end
  redis.call('del', lock)
end`;

/**
 * The fence, or 1 without one: taken, or already ours because a lost reply made the client send it again. 0 and less: somebody
 * else holds a lock, 0 for the first of KEYS, -1 for the second. It is less by the number of locks for each time that we should ask
 * more often than usual, to have our share beside those who can't be woken.
 *
 * Who wants several and was woken for one of them has it kept until the next is free, or for a moment: else two busy locks would hardly
 * ever be free together. Who has the lock waits no longer: a place that is left in the queue would keep the lock for nobody.
 *
 * ARGV[2]: the TTL. For who waits, ARGV[4]: the channel that wakes them, or ''; ARGV[5]: for how many milliseconds they have.
 */
export const ACQUIRE = script(`
local token, count, channel = ARGV[1], tonumber(ARGV[3]) or 1, ARGV[4]
local taken = count == 1 and redis.call('set', KEYS[1], token, 'NX', 'PX', ARGV[2])
if taken and not KEYS[2] then return 1 end
for i = 1, taken and 0 or count do
  local holder = redis.call('get', KEYS[i])
  if holder and holder ~= token and holder ~= channel then
    local queue = channel and KEYS[count + i]
    if not queue then return 1 - i end
    local lead = tonumber(redis.pcall('get', queue))
    if string.sub(holder, -1) ~= '${TOKEN_MARK}' then
      lead = math.min((lead or 0) + 1, ${LONGEST_LEAD})
      redis.call('set', queue, lead, 'PX', ${OTHER_CODE_MS})
      return 1 - i - count * math.max(lead, 0)
    end
    if lead then
      lead = math.max(lead - 1, -${LONGEST_LEAD})
      redis.call('set', queue, lead, 'PX', math.max(redis.call('pttl', queue), 1))
      return 1 - i - count * math.max(lead, 0)
    end
    local time = redis.pcall('time')
    local joined = time.err and time or channel ~= '' and
      redis.pcall('zadd', queue, 'NX', time[1] * 1000 + time[2] / 1000 - ARGV[5], channel)
    if type(joined) == 'number' then
      redis.call('pexpire', queue, ${QUEUED_MS})
      return 1 - i
    end
    if joined and string.find(joined.err, 'WRONGTYPE', 1, true) then return 1 - i - count end
    redis.call('set', queue, 'deaf', 'PX', ${UNHEARING_MS})
    return 1 - i
  end
end${mint('(channel and 2 or 1) * count', `if taken then redis.call('del', KEYS[1]) end`)}
for i = 1, count do
  if not taken then redis.call('set', KEYS[i], token, 'PX', ARGV[2]) end
  if channel and KEYS[count + i] then redis.pcall('zrem', KEYS[count + i], channel) end
end
return fence`);

/** Lua: what tells a release that is sent twice from a lost lock. */
const rememberRelease = (hash: string): string => `
  if redis.call('hset', ${hash}, 'released', ARGV[1]) == 1 then redis.call('pexpire', ${hash}, ${REMEMBER_MS}) end`;

/**
 * 1: released, and the next one woken; 2 when others come first, who can't be. With a fence also when a lost reply made the client
 * send it again. 0: somebody else has one of the locks. -1: one is gone. What is still ours is deleted in any case. ARGV[2] is
 * `open` when nobody is to be woken.
 *
 * Most releases are of one lock for which nobody waits: that comes first, and costs least.
 */
export const RELEASE = script(`
local hash = KEYS[3]
if KEYS[2] and not ARGV[3] and redis.call('get', KEYS[1]) == ARGV[1] and redis.pcall('exists', KEYS[2]) == 0 then
  redis.call('del', KEYS[1])
  if not hash then return 1 end${rememberRelease('hash')}
  return 1
end${LOOK}${FREE}
for i = 1, count do
  if answer == 1 or redis.call('get', KEYS[i]) == token then
    free(KEYS[i], ARGV[2] ~= 'open' and KEYS[count + i])
  end
end
hash = KEYS[2 * count + 1]
if hash and answer == 1 then${rememberRelease('hash')}
elseif hash and redis.call('hget', hash, 'released') == token then
  return 1
end
return answer == 1 and freed or answer`);

/**
 * Extends, never shortens, and never creates: the fence, which is a new one, or 1 without. 0: somebody else has one of the locks.
 * -1: one is gone. ARGV[2]: the TTL.
 */
export const RENEW = script(`${LOOK}
if answer ~= 1 then return answer end${mint('count')}
for i = 1, count do
  local left = redis.call('pttl', KEYS[i])
  if left >= 0 and left < tonumber(ARGV[2]) then redis.call('pexpire', KEYS[i], ARGV[2]) end
end
return fence`);

/** Sets the TTL, even a shorter one. Replies as RENEW does. */
export const SET_TTL = script(`${LOOK}
if answer ~= 1 then return answer end
for i = 1, count do redis.call('pexpire', KEYS[i], ARGV[2]) end
return 1`);

/** A new fence for a lock that is held, where one script may not have both keys. KEYS: the hash. */
export const NUMBER = script(`${mint('0')}
return fence`);

/** Leaves a queue: a lock that is kept for this client goes to the next one. KEYS: the lock, the queue. ARGV[1]: the channel. */
export const LEAVE = script(`${FREE}
redis.pcall('zrem', KEYS[2], ARGV[1])
if redis.call('get', KEYS[1]) == ARGV[1] then free(KEYS[1], KEYS[2]) end
return 1`);

/** `{ token, ms }`: who holds a lock, and for how long; the token is missing when nobody does. */
export const INSPECT = script(`return { redis.call('get', KEYS[1]) or '', redis.call('pttl', KEYS[1]) }`);

/**
 * Lets a server remember a larger fence than its own: 1, or 0 when the lock is not held any more. KEYS: a lock, then hashes.
 * ARGV[2]: the fence.
 */
export const REMEMBER_FENCE = script(`
if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
for i = 2, #KEYS do
  redis.call('hset', KEYS[i], 'fence', ARGV[2])
  redis.call('pexpire', KEYS[i], ${REMEMBER_MS})
end
return 1`);

/** The client was closed, or never connected: nothing was sent. */
export class ClientClosed extends Error {
  constructor(library: string) {
    super(`the ${library} client is not open (was it closed, or not connected yet?)`);
  }
}

const NOT_LOADED = /NOSCRIPT|NoScriptError/;

/**
 * Runs a script by its hash, and by its text on a server that does not know it: after a restart, a fail-over, SCRIPT FLUSH,
 * or when Redis 7.4 and later has evicted it.
 */
export function run(
  redis: RedisAdapter,
  script: Script,
  keys: readonly string[],
  args: readonly string[],
): Promise<unknown> {
  if (redis.isClosed()) return Promise.reject(new ClientClosed(redis.library));
  if ('nodes' in redis) return askMost(redis, (node) => run(node, script, keys, args));
  if (script.sha === null || !redis.evalSha)
    return Promise.resolve(redis.eval(script.text, keys, args)).catch(throwWithoutCommand);
  return redis.evalSha(script.sha, keys, args).catch((error: unknown) => {
    if (!(error instanceof Error && NOT_LOADED.test(error.message))) return throwWithoutCommand(error);
    return redis.eval(script.text, keys, args).catch(throwWithoutCommand);
  });
}

/** ioredis leaves the command on its errors, and so the token for every log. */
function throwWithoutCommand(error: unknown): never {
  if (error instanceof Error && 'command' in error) delete error.command;
  throw error;
}
