/**
 * Keeps several locks whose callers cannot be told apart, as when a batch gives all its locks one token and `keepLease` gets no key:
 *
 *     await Promise.all(ids.map((id) => settle(id, runId)));
 *
 * Any attempt may be a caller's own, or a SET that Redis refused. So all are renewed until the last caller has finished, and every
 * caller has lost its lease as soon as fewer locks are left than callers.
 */
import type { ReleaseOutcome } from '../commands/release.js';
import { LeaseLostError } from '../errors.js';
import type { LockEvent } from '../events/publish.js';
import { createLeaseSignal, type LeaseSignal } from '../lease-signal.js';
import { LeaseState } from '../lease-state.js';
import { LockLease } from '../lease.js';
import { announce } from '../losses.js';
import type { SendAs } from '../scripts/run.js';
import { releaseLease } from '../token-calls.js';
import { findAttempts, forgetAttempt, toAcquisition, type Attempt } from './attempts.js';
import { askHolder, findCandidates, pickOwnAttempt, type Candidates } from './own-attempt.js';

/** By the id of their attempts. A batch that has lost a lock takes no more callers. */
const batches = new Map<string, Batch>();

/** The attempts that finished batches have left for a late caller: the last lease of each, and how many batches have left it. */
const leftovers = new WeakMap<Attempt, { lease: LeaseState; batchCount: number }>();

/**
 * A sweep leaves one attempt for each item that it skips, so Redis is asked about those that this many batches have left. On a
 * connection pool, an earlier question could overtake a SET that is still under way.
 */
const ASK_AFTER_BATCHES = 3;

const NOT_RELEASED: ReleaseOutcome = { released: false, reason: 'unconfirmed' };

export const hasBatch = (id: string): boolean => batches.has(id);

export function joinBatch(id: string, maxHoldMs: number): LockLease | null {
  const batch = batches.get(id) ?? new Batch(id);
  return batch.join(maxHoldMs);
}

/** Forgets the attempt, and returns false, if Redis says that its key lacks its token. */
async function mayHold(attempt: Attempt, lease: LeaseState): Promise<boolean> {
  if ((await askHolder(lease)) === 'renewed') return true;
  forgetAttempt(attempt);
  leftovers.get(attempt)?.lease.end();
  return false;
}

class Batch {
  /** The leases that are still held. */
  readonly members = new Map<Attempt, LeaseState>();
  /** The callers that have not finished, each with its signal if it has asked for one. */
  readonly callers = new Map<LockLease, LeaseSignal | null>();
  readonly #id: string;
  /** How many attempts no caller has come for. Their SETs were refused, or are still under way. */
  #unclaimed = 0;
  #joinCount = 0;
  /** The attempts that may be the first caller's, as far as Redis could tell when it joined. */
  #candidates: Promise<Candidates | null> | undefined;
  /** The attempts whose release by the runtime Redis has confirmed. */
  readonly #released = new WeakSet<Attempt>();
  #loss: LeaseLostError | null = null;

  constructor(id: string) {
    this.#id = id;
  }

  join(maxHoldMs: number): LockLease | null {
    const added = findAttempts(this.#id)
      .filter((attempt) => !this.members.has(attempt))
      .map((attempt) => ({ attempt, acquisition: toAcquisition(attempt, maxHoldMs) }));
    let latest = [...this.members.values()].at(-1);
    const leases = new Map<Attempt, LeaseState>();
    for (const { attempt, acquisition } of added) {
      const observe = (event: LockEvent): void => {
        this.#observe(attempt, event);
      };
      latest = new LeaseState(acquisition, observe, () => undefined);
      leases.set(attempt, latest);
      const leftover = leftovers.get(attempt);
      leftover?.lease.end();
      if (!latest.checkHeld()) continue;
      this.members.set(attempt, latest);
      if (leftover && leftover.batchCount % ASK_AFTER_BATCHES === 0) void this.#dropIfOver(attempt, latest);
    }
    if (!latest) return null;
    this.#unclaimed += added.length - 1;
    this.#joinCount += 1;
    this.#candidates ??= findCandidates(leases);
    batches.set(this.#id, this);
    const lease = new BatchLease(latest, this);
    this.callers.set(lease, null);
    if (this.members.size < this.callers.size) this.#lose(latest.owned.key, 'expired');
    return lease;
  }

  leave(caller: LockLease): void {
    if (!this.callers.delete(caller) || this.callers.size > 0) return;
    this.#close();
    for (const [attempt, member] of this.members) {
      member.letExpire();
      if (this.#unclaimed <= 0) forgetAttempt(attempt);
      leftovers.set(attempt, { lease: member, batchCount: (leftovers.get(attempt)?.batchCount ?? 0) + 1 });
    }
  }

  /** Releases the lock of a sole caller, if it is known and still held, and forgets the refused SETs. Any other lock may still be in use. */
  async release(caller: LockLease, throws: boolean): Promise<ReleaseOutcome> {
    const isAlone = this.#joinCount === 1 && this.callers.has(caller) && !this.checkLoss();
    caller.letExpire();
    if (!isAlone) return NOT_RELEASED;
    const members = [...this.members];
    const answers = await Promise.all(members.map(([attempt, member]) => mayHold(attempt, member)));
    const candidates = await this.#candidates;
    const own = candidates && pickOwnAttempt(candidates, this.#released);
    const isHeld = members.some(([attempt], index) => attempt === own && answers[index]);
    if (!own || !isHeld || hasBatch(this.#id)) return NOT_RELEASED;
    return releaseLease(own.client, own.key, own.token, { throws });
  }

  checkLoss(): LeaseLostError | null {
    for (const member of this.members.values()) member.checkHeld();
    return this.#loss;
  }

  /** Only Redis can show that an attempt was refused. One that reaches its deadline may be any caller's. */
  #observe(attempt: Attempt, event: LockEvent): void {
    if (event.type !== 'lost' || event.at === 'release') announce(event);
    if (event.type !== 'lost' && event.type !== 'released') return;
    forgetAttempt(attempt);
    if (event.type === 'released' && event.outcome === 'released') this.#released.add(attempt);
    if (!this.members.delete(attempt) || event.type === 'released') return;
    if (event.at === 'renewal' && this.members.size >= this.callers.size) return;
    announce(event);
    this.#lose(event.key, event.reason);
  }

  async #dropIfOver(attempt: Attempt, member: LeaseState): Promise<void> {
    if (await mayHold(attempt, member)) return;
    member.end();
    this.members.delete(attempt);
    if (this.members.size < this.callers.size) this.#lose(member.owned.key, 'expired');
  }

  #lose(key: string, reason: LeaseLostError['reason']): void {
    const detail = 'several locks have its token, so give keepLease the key to tell them apart';
    this.#loss ??= new LeaseLostError(key, reason, { detail });
    this.#close();
    for (const signal of this.callers.values()) signal?.abort(this.#loss);
  }

  #close(): void {
    if (batches.get(this.#id) === this) batches.delete(this.#id);
  }
}

/** Its own key is unknown, so it shows that of the latest attempt. */
class BatchLease extends LockLease {
  readonly #batch: Batch;
  #signal: LeaseSignal | undefined;
  #outcome: Promise<ReleaseOutcome> | undefined;

  constructor(latest: LeaseState, batch: Batch) {
    super(latest);
    this.#batch = batch;
  }

  override get held(): boolean {
    return this.#checkEnd() === null;
  }

  override get signal(): AbortSignal {
    this.#signal ??= createLeaseSignal(() => {
      this.#checkEnd();
    });
    if (this.#batch.callers.has(this)) this.#batch.callers.set(this, this.#signal);
    this.#checkEnd();
    return this.#signal.signal;
  }

  override throwIfLost(): void {
    const reason = this.#checkEnd();
    if (reason) throw reason;
  }

  override async renew(ttlMs: number | string = this.ttlMs): Promise<boolean> {
    await Promise.all([...this.#batch.members.values()].map((member) => new LockLease(member).renew(ttlMs)));
    return this.held;
  }

  /** @internal */
  override releaseAs(_sendAs: SendAs, throws: boolean): Promise<ReleaseOutcome> {
    return (this.#outcome ??= this.#batch.release(this, throws));
  }

  override letExpire(): void {
    this.#batch.leave(this);
    this.#checkEnd();
  }

  /** The lease ends with `letExpire()`, because the batch no longer counts a lock for it. */
  #checkEnd(): LeaseLostError | null {
    const batch = this.#batch;
    const reason =
      batch.checkLoss() ?? (batch.callers.has(this) ? null : new LeaseLostError(this.key, 'released'));
    if (reason) this.#signal?.abort(reason);
    return reason;
  }
}
