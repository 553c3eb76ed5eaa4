/** Runs a timeline against lock functions and reports what was observed. */
import { pauseUntilExpired, keepAlive, overtake } from './expiry.ts';
import type { FaultProxy, ReplyControl } from './fault-proxy.ts';
import type { VirtualClock } from './memory/virtual-clock.ts';
import { readTtl, type Observer } from './observer.ts';
import { awaitWithin, timeOf } from './time.ts';
import type { Actor, Step, Timeline } from './timelines.ts';

/** The lock functions under test. */
export interface LockUnderTest<Handle = unknown> {
  /** Tries to acquire; returns null if the lock is busy. */
  acquire(who: Actor): Promise<Handle | null>;
  release(handle: Handle, who: Actor): Promise<unknown>;
  /** For the timelines that renew. */
  renew?(handle: Handle, who: Actor): Promise<unknown>;
}

export interface RunOptions<Handle> {
  /** A client that inspects the keys: ioredis, node-redis or the `InMemoryRedis` under test. */
  observer: Observer;
  /** The key as the observer reads it. */
  key: string;
  /** The TTL that the functions under test set, in milliseconds. */
  ttlMs: number;
  lock: LockUnderTest<Handle>;
  /** The clock of an `InMemoryRedis`: the timeline moves it instead of waiting. */
  clock?: VirtualClock | undefined;
  /** The proxy that the client of the functions connects through, for timelines that stop it between two commands. */
  proxy?: FaultProxy | undefined;
  /** Withholds the client's replies where a proxy cannot, and takes its place. */
  gate?: ReplyControl | undefined;
  /**
   * Expire keys before their time instead of pausing, for long TTLs. Requires an observer with
   * `pexpire`.
   */
  early?: boolean;
}

export interface ObservedStep {
  step: Step;
  /** Milliseconds since the timeline began, as measured. */
  atMs: number;
  /** In the same terms as the step's `expected`. */
  observed: string;
  /** The function's result, or the key's value. */
  reply: unknown;
  ok: boolean;
}

export interface TimelineReport {
  timeline: Timeline;
  key: string;
  ttlMs: number;
  /** True if every step had the expected outcome. */
  held: boolean;
  /** The first step that did not. */
  brokenBy: ObservedStep | null;
  steps: readonly ObservedStep[];
}

/** The wait before a renewal, so that the longer TTL is measurable. */
const beforeRenewal = (ttlMs: number): number => Math.min(ttlMs * 0.4, 1_000);
/** An acquire that blocks for this long counts as refused. */
const untilBusy = (ttlMs: number): number => Math.min(ttlMs * 0.5, 2_000);
/** The tolerance for clock drift and rounding. */
const TTL_SLACK = 1.05;
/** A timeline needs half of the TTL; using more than this share indicates a stalled machine. */
const MAX_TTL_SHARE = 0.8;
/** The observation for a release that sent no command through the proxy. */
export const UNSEEN = 'unseen';

/**
 * True if a release or renewal reports success: `true`, a number above 0, `'OK'` or an object, unless the
 * object is an error or says `released: false`.
 */
function reportsSuccess(reply: unknown): boolean {
  if (typeof reply !== 'object' || reply === null) {
    return reply === true || reply === 'OK' || (typeof reply === 'number' && reply > 0);
  }
  return !(reply instanceof Error) && !('released' in reply && reply.released === false);
}

/**
 * Runs all steps, also after one that broke, and waits for every function under test to end.
 *
 * @throws the error of an acquire or release under test
 */
export async function runTimeline<Handle>(
  timeline: Timeline,
  options: RunOptions<Handle>,
): Promise<TimelineReport> {
  const { observer, key, ttlMs, lock } = options;
  const time = timeOf(options.clock);
  const began = time.nowMs();
  const handles = new Map<Actor, Handle>();
  const values = new Map<Actor, unknown>();
  const steps: ObservedStep[] = [];

  const play = async (step: Step): Promise<{ observed: string; reply: unknown }> => {
    switch (step.what) {
      case 'acquire': {
        const attempt = lock.acquire(step.who);
        const handle = await (step.expected === 'busy'
          ? awaitWithin(attempt, untilBusy(ttlMs), time)
          : attempt);
        if (handle === null) return { observed: 'busy', reply: null };
        handles.set(step.who, handle);
        values.set(step.who, await observer.get(key));
        return { observed: 'taken', reply: handle };
      }
      case 'pause': {
        const gone = await pauseUntilExpired(options, time);
        return { observed: gone ? 'expired' : 'kept', reply: null };
      }
      case 'release': {
        const handle = handles.get(step.who);
        handles.delete(step.who);
        if (handles.size > 0) await keepAlive(options);
        const reply = handle === undefined ? null : await lock.release(handle, step.who);
        if (step.expected === 'ended') return { observed: 'ended', reply };
        return { observed: reportsSuccess(reply) ? 'released' : 'refused', reply };
      }
      case 'overtaken': {
        const handle = handles.get(step.who);
        const next = step.who === 'A' ? 'B' : 'A';
        if (handle === undefined) return { observed: 'without a lock', reply: null };
        const overtaken = await overtake(options, time, () => lock.release(handle, step.who), next);
        if (!overtaken) return { observed: UNSEEN, reply: null };
        handles.delete(step.who);
        if (overtaken.taken !== null) handles.set(next, overtaken.taken);
        values.set(next, overtaken.value);
        return { observed: 'ended', reply: overtaken.reply };
      }
      case 'renew': {
        await time.wait(beforeRenewal(ttlMs));
        const handle = handles.get(step.who);
        const before = lifeMs(await readTtl(observer, key));
        const reply = handle === undefined ? null : await lock.renew?.(handle, step.who);
        const grew = lifeMs(await readTtl(observer, key)) > before;
        if (grew) return { observed: 'extended', reply };
        return { observed: reportsSuccess(reply) ? 'renewed, as it answers' : 'refused', reply };
      }
      case 'race': {
        const attempts = [lock.acquire('A'), lock.acquire('B')];
        await Promise.race(attempts);
        const [a = null, b = null] = await Promise.all(
          attempts.map((each) => awaitWithin(each, untilBusy(ttlMs), time)),
        );
        if (a !== null) handles.set('A', a);
        if (b !== null) handles.set('B', b);
        return { observed: ['none', 'one', 'both'][handles.size] ?? '', reply: [a, b] };
      }
      case 'ttl': {
        const reply = await readTtl(observer, key);
        return { observed: ttlText(reply, ttlMs), reply };
      }
      case 'values': {
        const reply = [values.get('A'), values.get('B')];
        return { observed: reply[0] === reply[1] ? 'the same' : 'different', reply };
      }
      case 'check': {
        const reply = await observer.get(key);
        return { observed: ownerOf(reply, values), reply };
      }
    }
  };

  for (const step of timeline.steps) {
    const { observed, reply } = await play(step);
    steps.push({ step, atMs: time.nowMs() - began, observed, reply, ok: observed === step.expected });
  }
  const brokenBy = steps.find((step) => !step.ok) ?? null;
  return { timeline, key, ttlMs, held: brokenBy === null, brokenBy, steps };
}

/** If both actors store the same value, it counts as B's, who acquires last. */
function ownerOf(value: unknown, values: ReadonlyMap<Actor, unknown>): Actor | 'nobody' {
  if (value === null || value === undefined) return 'nobody';
  return values.get('B') === value ? 'B' : 'A';
}

/** Makes PTTL replies comparable: a key without a TTL lives forever. */
const lifeMs = (left: number | null): number => (left === -1 ? Infinity : (left ?? 0));

function ttlText(left: number | null, ttlMs: number): string {
  if (left === null || left < 0) return 'none';
  return left <= ttlMs * TTL_SLACK ? 'limited' : 'longer than given';
}

/**
 * True if a lease may have expired outside a planned pause. A stalled machine does that to any lock, so a
 * failure in such a run is inconclusive.
 */
export function wasStalled({ steps, ttlMs }: TimelineReport): boolean {
  let takenAt = 0;
  return steps.some(({ step, atMs }, i) => {
    const before = steps[i - 1]?.atMs ?? 0;
    if (step.what === 'pause' || step.what === 'overtaken') {
      takenAt = atMs;
      return false;
    }
    if (step.what === 'acquire' && step.expected === 'taken') takenAt = before;
    return atMs - takenAt > ttlMs * MAX_TTL_SHARE;
  });
}
