/**
 * Tracks the ownership of one lock key, for `watch` and `observe`. A claim is one attempt to acquire: it holds the lock, was
 * refused, or lost its lease before it released. The callers decide what a claim records and which sender it belongs to.
 */

/** A claim that does not hold the lock, although its sender may act as if it did. */
export interface StaleClaim<Claim> {
  readonly claim: Claim;
  readonly reason: 'lost' | 'refused';
}

type Matcher<Claim> = (claim: Claim) => boolean;

/** Per key and reason; the oldest are dropped. */
const MAX_STALE_CLAIMS = 100;
const NONE: readonly never[] = [];

const append = <Claim>(claims: readonly Claim[], claim: Claim): Claim[] =>
  claims.slice(1 - MAX_STALE_CLAIMS).concat([claim]);

export class Ownership<Claim> {
  holder: Claim | null = null;
  /** Former holders whose release may still arrive, oldest first. */
  lost: readonly Claim[] = NONE;
  /** Attempts refused since the last acquisition. */
  refused: readonly Claim[] = NONE;

  /** A successful acquire implies that a previous holder has lost its lease. */
  acquire(claim: Claim): void {
    this.loseLease();
    this.holder = claim;
    this.refused = NONE;
  }

  refuse(claim: Claim): void {
    this.refused = append(this.refused, claim);
  }

  /** The holder's key expired, or another client deleted it. */
  loseLease(): void {
    if (this.holder) this.lost = append(this.lost, this.holder);
    this.holder = null;
  }

  /** Removes a claim whose sender has released or given up. */
  settle(claim: Claim): void {
    if (this.holder === claim) this.holder = null;
    else this.dropStale((other) => other === claim);
  }

  dropStale(matches: Matcher<Claim>): void {
    if (this.lost.some(matches)) this.lost = this.lost.filter((claim) => !matches(claim));
    if (this.refused.some(matches)) this.refused = this.refused.filter((claim) => !matches(claim));
  }

  /** Explains why a sender would change a lock that it does not hold. A lost lease is stronger evidence than a refusal. */
  findStale(matches: Matcher<Claim>): StaleClaim<Claim> | null {
    const lost = this.lost.findLast(matches);
    if (lost) return { claim: lost, reason: 'lost' };
    const refused = this.refused.findLast(matches);
    return refused ? { claim: refused, reason: 'refused' } : null;
  }
}
