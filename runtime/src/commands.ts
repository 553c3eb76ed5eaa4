/** One command each: the replies of the scripts as answers. */
import type { QuorumAdapter, RedisAdapter } from './clients/adapter.js';
import { bounded } from './bounded.js';
import { LockUnavailableError } from './errors.js';
import { warnReleaseFailed } from './warnings.js';
import { askMost } from './quorum.js';
import { allKeysOf, argsOf, numberedKeysOf, runBeside } from './on-locks.js';
import { ACQUIRE, CHANNEL, INSPECT, LEAVE, RELEASE, REMEMBER_FENCE, RENEW, run, SET_TTL } from './scripts.js';
import { isOpenHandOver } from './waiting/open-hand-over.js';
import { othersFirst } from './waiting/others-first.js';

export type ReleaseOutcome =
  | { released: true }
  | {
      released: false;
      /** `absent`: it had expired. `taken`: somebody else holds it. `unconfirmed`: Redis did not answer. */
      reason: 'absent' | 'taken' | 'unconfirmed';
    };

/** Why a lease was lost, by the answer to its release; null when it was not, or when nobody knows. */
export function lossOf(outcome: ReleaseOutcome): 'expired' | 'taken' | null {
  if (outcome.released || outcome.reason === 'unconfirmed') return null;
  return outcome.reason === 'taken' ? 'taken' : 'expired';
}

/** Locks with what stands beside them, on a client. */
export interface Locked {
  redis: RedisAdapter;
  /** The key; of several, all of them with a comma between. */
  key: string;
  locks: readonly string[];
  /** Who is woken next, one for each lock; none where no name can share the slot. */
  queues: readonly string[];
  /** What remembers the fence and the last release, one for each lock; none for a lock without a fence. */
  hashes: readonly string[];
}

/** The same under a token. */
export interface Held extends Locked {
  token: string;
}

/** How long a call that sets no limit waits for an answer: an outage must not hold it up for a whole TTL. */
export const ANSWER_MS = 5_000;

/** When an orphan is looked for again: its acquire may land after the first look. */
const LOOK_AGAIN_MS = 500;
/** Each further pause is twice as long, so that an outage of a minute leaves no orphan. */
const LONGEST_PAUSE_MS = 32_000;

/**
 * Most servers of a quorum remember the largest fence before anybody sees it, so that the next one is larger whichever answer.
 * False when the lock is not held any more.
 *
 * @param end until when they may answer
 */
export async function remembered(held: Held, fence: number, end: number): Promise<boolean> {
  const { redis, locks, hashes, token } = held;
  if (hashes.length === 0) return true;
  const keys = [...locks.slice(0, 1), ...hashes];
  const answer = run(redis, REMEMBER_FENCE, keys, [token, String(fence)]);
  return Number(await bounded(redis.clock, answer, end - redis.clock.now())) === 1;
}

/** Renews: true for kept, a reason for a sure loss; rejects when nobody knows. */
export async function sendRenew(
  held: Held,
  ttlMs: number,
  withinMs: number,
  isWanted: () => boolean = () => true,
): Promise<true | 'expired' | 'taken'> {
  const { redis, locks } = held;
  const args = argsOf(held, String(ttlMs));
  const renewal =
    'nodes' in redis ? renewOnMost(redis, locks, args, isWanted) : run(redis, RENEW, locks, args);
  const reply = Number(await bounded(redis.clock, renewal, withinMs));
  if (reply > 0) return true;
  return reply === 0 ? 'taken' : 'expired';
}

/**
 * A server of a quorum that came back empty gets the lock again, as soon as most others have confirmed it: else a restart of one
 * server after the other would end every lease.
 */
function renewOnMost(
  quorum: QuorumAdapter,
  locks: readonly string[],
  args: readonly string[],
  isWanted: () => boolean,
): Promise<number> {
  const renewed = askMost(quorum, async (node) => {
    const answer = Number(await run(node, RENEW, locks, args));
    if (answer === -1) restore(node).catch(() => undefined);
    return answer;
  });
  const restore = async (node: RedisAdapter): Promise<void> => {
    if ((await renewed) > 0 && isWanted()) await run(node, ACQUIRE, locks, args);
  };
  return renewed;
}

export async function sendSetTtl(held: Held, ttlMs: number): Promise<true | 'expired' | 'taken'> {
  const command = run(held.redis, SET_TTL, held.locks, argsOf(held, String(ttlMs)));
  const reply = Number(await bounded(held.redis.clock, command, ANSWER_MS));
  return reply > 0 || (reply === 0 ? 'taken' : 'expired');
}

/** Renews a lock that was taken elsewhere, and numbers it anew: the fence, or null when it is not held. */
export async function sendResume(held: Held, ttlMs: number, withinMs: number): Promise<number | null> {
  const { redis } = held;
  const end = redis.clock.now() + withinMs;
  const renewal = runBeside(held, numberedKeysOf(held), RENEW, argsOf(held, String(ttlMs)));
  const fence = Number(await bounded(redis.clock, renewal, withinMs));
  if (fence <= 0) return null;
  return !('nodes' in redis) || (await remembered(held, fence, end)) ? fence : null;
}

/** The answer to a release when others come first, who can't be woken. */
const OTHERS_FIRST = 2;

/**
 * Releases, and wakes the next one; never rejects.
 *
 * @param holdMs how long the lock was held: the longer, the more often others come first
 */
export const sendRelease = (held: Held, withinMs: number, holdMs = 0): Promise<ReleaseOutcome> =>
  askRelease(held, withinMs, holdMs).catch((error: unknown) => {
    warnReleaseFailed(held.redis, new LockUnavailableError(held.key, 'release', error));
    return { released: false, reason: 'unconfirmed' };
  });

/** The same, but it rejects when nobody answers. */
export function askRelease(held: Held, withinMs: number, holdMs = 0): Promise<ReleaseOutcome> {
  const { redis } = held;
  const connection = redis.connection();
  const isOpen = isOpenHandOver(holdMs);
  const release = runBeside(
    held,
    allKeysOf(held),
    { ...RELEASE, sha: null },
    argsOf(held, isOpen ? 'open' : ''),
  );
  return bounded(redis.clock, release, withinMs).then(
    (reply) => {
      const answer = Number(reply);
      if (isOpen || answer === OTHERS_FIRST) for (const lock of held.locks) othersFirst.note(redis, lock);
      if (answer > 0) {
        return { released: true };
      }
      // One that was sent twice finds somebody else's lock, or none, the second time; only the last release is remembered.
      if (redis.connection() !== connection) return { released: false, reason: 'unconfirmed' };
      return { released: false, reason: answer === 0 ? 'taken' : 'absent' };
    },
    (error: unknown) => {
      giveBack(held);
      throw error;
    },
  );
}

/**
 * Deletes an orphan of ours, should there be one: now, once more, and again as long as Redis or the client refuses. Nobody waits
 * for it.
 */
export function giveBack(held: Held): void {
  const look = (): Promise<unknown> => runBeside(held, allKeysOf(held), RELEASE, argsOf(held, ''));
  const lookAgain = (pauseMs: number): void => {
    held.redis.clock.startTimer(pauseMs, () => {
      look().catch(() => {
        if (pauseMs < LONGEST_PAUSE_MS) lookAgain(2 * pauseMs);
      });
    });
  };
  look().catch(() => undefined);
  lookAgain(LOOK_AGAIN_MS);
}

/** For a client of which nobody waits any more: the next one may have the lock. */
export function sendLeave(redis: RedisAdapter, lock: string, queue: string, channel: string): void {
  run(redis, LEAVE, [lock, queue], [channel]).catch(() => undefined);
}

/** Who has a lock, and for how long: null when nobody does. */
export async function sendInspect(
  redis: RedisAdapter,
  key: string,
): Promise<{ token: string; leftMs: number } | null> {
  const nodes = 'nodes' in redis ? redis.nodes : [redis];
  const answers = nodes.map(async (node) => {
    const reply = await bounded(redis.clock, run(node, INSPECT, [key], []), ANSWER_MS);
    const [token, leftMs] = reply as [string | Buffer, number | string];
    // A client may answer with buffers.
    const holder = String(token);
    return { token: holder.startsWith(CHANNEL) ? '' : holder, leftMs: Number(leftMs) };
  });
  const seen = (await Promise.allSettled(answers)).flatMap((answer) =>
    answer.status === 'fulfilled' ? [answer.value] : [],
  );
  if (seen.length * 2 <= nodes.length) await Promise.all(answers);
  const holder = seen.find(
    ({ token }) => token !== '' && seen.filter((other) => other.token === token).length * 2 > nodes.length,
  );
  return holder ?? null;
}
