/** Limits what a quorum sends to a dead or frozen member, whose client would keep every command until the member is back. */
import type { ClientAdapter } from './clients/adapter.ts';
import { getOrCreate } from './get-or-create.ts';

/** A member is stalled once it has missed this many votes in a row, over at least this time. A burst alone is no stall. */
const MAX_MISSED_VOTES = 100;
const MIN_SILENCE_MS = 500;
/** The owed replies may never come, so a stalled member gets one command whenever its silence has grown by this factor. */
const PROBE_FACTOR = 1.1;
/** A client that has timed out drops the reply that would show the member's return, so the next probe follows within this time. */
const PROBE_AFTER_TIMEOUT_MS = 1_000;

export interface QuorumCommand {
  /** The commands of one lease share this array. */
  locks: readonly string[];
  isRelease?: boolean;
}

class Backlog {
  #missedVotes = 0;
  #silentSince = 0;
  #probeAfterMs = 0;
  /** The locks that the member holds once it has caught up. Their releases are always sent. */
  readonly #unreleased = new WeakSet<readonly string[]>();

  /**
   * Returns whether to send the command, and records it if so.
   *
   * @param isNeeded the other members have not decided the vote
   */
  admit({ locks, isRelease }: QuorumCommand, now: number, isNeeded: boolean): boolean {
    if (isRelease && this.#unreleased.delete(locks)) return true;
    const silenceMs = now - this.#silentSince;
    if (!isNeeded && this.#missedVotes >= MAX_MISSED_VOTES && silenceMs >= MIN_SILENCE_MS) {
      if (silenceMs < this.#probeAfterMs) return false;
      this.#probeAfterMs = silenceMs * PROBE_FACTOR;
    }
    if (!isRelease) this.#unreleased.add(locks);
    return true;
  }

  recordMissedVote(now: number): void {
    if (this.#missedVotes === 0) this.#silentSince = now;
    this.#missedVotes += 1;
  }

  recordTimeout(now: number): void {
    this.#probeAfterMs = Math.min(this.#probeAfterMs, now - this.#silentSince + PROBE_AFTER_TIMEOUT_MS);
  }

  recordReply(): void {
    this.#missedVotes = 0;
    this.#probeAfterMs = 0;
  }
}

/** By client, because a caller may pass a new list of the same clients to each call. */
const backlogs = new WeakMap<ClientAdapter, Backlog>();

export const backlogOf = (member: ClientAdapter): Backlog =>
  getOrCreate(backlogs, member, () => new Backlog());
