/** Receives wake-ups on one extra connection for each client, which is open while the client has waiters. */
import type { RedisAdapter, Subscription } from '../clients/adapter.ts';
import type { Timer } from '../clock.ts';
import type { QueueRequest } from '../commands/acquire.ts';
import { getOrCreate } from '../get-or-create.ts';
import { resolveTarget } from '../keys.ts';
import { LEAVE } from '../scripts/index.ts';
import { CHANNEL_PREFIX, REMOTE_CHANNEL_PREFIX } from '../scripts/protocol.ts';
import { runScript } from '../scripts/run.ts';
import { newToken } from '../token.ts';
import { LocalWaiters } from './local-waiters.ts';

/** How long the connection stays open for the next wait. */
const IDLE_MS = 5_000;
/** A cancelled wait ends with the reply to its last attempt, so idleness is checked again after this time. */
const IDLE_RECHECK_MS = 500;
const CONNECT_TIMEOUT_MS = 5_000;
/** How long a client polls after a failed subscription before it tries again. */
const RESUBSCRIBE_MS = 10_000;

class Subscriber {
  readonly waiters = new LocalWaiters();
  readonly #redis: RedisAdapter;
  readonly #channel: string;
  #subscription: Subscription | null = null;
  #isOpen = false;
  #pollsUntil: number;
  /** Closes an idle connection. */
  #timer: Timer | null = null;

  constructor(redis: RedisAdapter) {
    this.#redis = redis;
    this.#channel = (redis.isCluster ? REMOTE_CHANNEL_PREFIX : CHANNEL_PREFIX) + newToken();
    this.#pollsUntil = redis.subscribe ? -Infinity : Infinity;
  }

  get #mustPoll(): boolean {
    return this.#redis.clock.now() < this.#pollsUntil;
  }

  /** Returns how this client joins a queue, or null until the subscription has opened or failed. */
  queueRequest(wantsWakeUp: boolean, waitedMs: number): QueueRequest | null {
    const channel = this.#channel;
    if ('nodes' in this.#redis || !wantsWakeUp || this.#mustPoll) return { channel, mode: 'poll', waitedMs };
    return this.#isOpen ? { channel, mode: 'wake', waitedMs } : null;
  }

  /** Opens the connection if needed, then wakes all waiters, which may have missed a message. */
  open(): void {
    const { clock } = this.#redis;
    if (this.#mustPoll || this.#subscription) return;
    const onEnd = (): void => {
      if (this.#subscription !== subscription) return;
      if (this.#isOpen) this.waiters.wakeAll();
      else this.#pollsUntil = clock.now() + RESUBSCRIBE_MS;
      this.#close();
    };
    const subscription = this.#redis.subscribe?.(this.#channel, this.#onWakeUp, onEnd) ?? null;
    this.#subscription = subscription;
    const timer = clock.startTimer(CONNECT_TIMEOUT_MS, onEnd);
    subscription?.opened.then(() => {
      timer.stop();
      if (this.#subscription !== subscription) return;
      this.#isOpen = true;
      this.closeWhenIdle();
      this.waiters.wakeAll();
    }, onEnd);
  }

  #close(): void {
    this.#subscription?.close();
    this.#subscription = null;
    this.#isOpen = false;
  }

  /** Closes the connection after `idleMs` if no waiter is left. */
  closeWhenIdle(idleMs = IDLE_MS): void {
    this.#timer?.stop();
    this.#timer = this.#redis.clock.startTimer(idleMs, () => {
      if (!this.waiters.isEmpty) {
        this.closeWhenIdle(Math.max(idleMs, IDLE_RECHECK_MS));
        return;
      }
      this.#close();
    });
  }

  /** Leaves a lock's queue unless this client has another waiter for it. */
  leaveQueue(lock: string): void {
    if (this.waiters.has(lock)) return;
    const target = resolveTarget(this.#redis, [lock]);
    if (target.queues.length > 0) runScript(target, LEAVE, [this.#channel]).catch(() => undefined);
  }

  readonly #onWakeUp = (fullKey: string): void => {
    const lock = fullKey.slice(this.#redis.keyPrefix.length);
    this.waiters.wake(lock);
    this.leaveQueue(lock);
  };
}

const subscribers = new WeakMap<RedisAdapter, Subscriber>();

export const subscriberOf = (redis: RedisAdapter): Subscriber =>
  getOrCreate(subscribers, redis, () => new Subscriber(redis));
