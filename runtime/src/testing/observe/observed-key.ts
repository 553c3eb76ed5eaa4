/**
 * Applies replies to the ownership of one key. Replies on different connections can be read in another order than Redis sent
 * them, so a command counts as earlier than another client's only if its reply was read before the other was sent.
 */
import type { Operation } from '../operations.ts';
import { Ownership, type StaleClaim } from '../ownership.ts';
import type { CallStack } from './call-stack.ts';

/** A completed command. Times are from `performance.now()`. */
export interface Exchange {
  readonly client: object;
  readonly command: string;
  readonly stack: CallStack;
  readonly sentAt: number;
  readonly repliedAt: number;
}

interface Claim extends Exchange {
  /** The earliest time at which the lease can expire. */
  validUntil: number;
  /** When the reply to the next successful acquire was read. */
  supersededAt: number;
}

/** A command that changed another request's lock, and the stale claim of its sender. */
export interface Violation extends StaleClaim<Exchange> {
  readonly offender: Exchange;
  readonly holder: Exchange;
  /** Two requests on one client sent the same delete, and either may have been the holder. */
  readonly isAmbiguous: boolean;
}

export class ObservedKey {
  readonly #ownership = new Ownership<Claim>();
  /** The last delete that was taken for a rightful release. */
  #lastRelease: { readonly exchange: Exchange; readonly claim: Claim } | null = null;

  /** @param succeeded null if the reply does not say, as for a DEL that found only some of its keys */
  apply(operation: Operation, exchange: Exchange, succeeded: boolean | null): Violation | null {
    switch (operation.type) {
      case 'acquire':
        this.#acquire(exchange, operation.ttlMs, succeeded === true);
        return null;
      case 'delete':
        if (operation.ifEquals === undefined) return this.#delete(exchange, succeeded);
        if (succeeded) this.#release(exchange, this.#findTarget(exchange));
        return null;
      case 'expire':
        return succeeded ? this.#renew(exchange, operation.ttlMs) : null;
      default:
        // A script or an overwrite may have made the sender the holder.
        if (succeeded) this.#ownership.dropStale(({ client }) => client === exchange.client);
        return null;
    }
  }

  #acquire(exchange: Exchange, ttlMs: number | null, succeeded: boolean): void {
    const claim = { ...exchange, validUntil: exchange.sentAt + (ttlMs ?? Infinity), supersededAt: Infinity };
    const { holder } = this.#ownership;
    if (succeeded && holder) holder.supersededAt = exchange.repliedAt;
    if (succeeded) this.#ownership.acquire(claim);
    else this.#ownership.refuse(claim);
  }

  #renew(exchange: Exchange, ttlMs: number | null): Violation | null {
    const target = this.#findTarget(exchange);
    if (!target) return null;
    target.validUntil = exchange.sentAt + (ttlMs ?? Infinity);
    return this.#checkForeignChange(exchange, target);
  }

  #delete(exchange: Exchange, succeeded: boolean | null): Violation | null {
    const target = this.#findTarget(exchange);
    const isUnexpired = target !== undefined && exchange.repliedAt < target.validUntil;
    if (succeeded === null && !isUnexpired) return null;
    if (succeeded !== false) {
      const violation = target ? this.#checkForeignChange(exchange, target) : null;
      this.#release(exchange, target);
      if (violation) this.#lastRelease = null;
      return violation;
    }
    if (!target) return this.#checkSecondRelease(exchange);
    const violation = this.#checkOverlappingRelease(exchange, target);
    this.#ownership.settle(target);
    this.#lastRelease = null;
    return violation;
  }

  #release(exchange: Exchange, claim: Claim | undefined): void {
    if (claim) this.#ownership.settle(claim);
    this.#lastRelease = claim ? { exchange, claim } : null;
  }

  /** Finds the lease that a command acted on. If the order is uncertain, that is the sender's own. */
  #findTarget({ client, sentAt }: Exchange): Claim | undefined {
    const { lost, holder } = this.#ownership;
    const leases = holder ? [...lost, holder] : lost;
    const current = leases.findLast((lease) => lease.repliedAt <= sentAt && sentAt < lease.supersededAt);
    const own = leases.findLast((lease) => lease.client === client && lease.sentAt <= sentAt);
    return own && own.repliedAt > (current?.sentAt ?? sentAt) ? own : current;
  }

  /** A sender without a stale claim from the same function is cleaning up, or was handed the lock. */
  #checkForeignChange(offender: Exchange, holder: Claim): Violation | null {
    if (holder.client === offender.client) return null;
    const stale = this.#takeStale(offender, (stack) => stack.sharesFunctionWith(offender.stack));
    return stale && { ...stale, offender, holder, isAmbiguous: false };
  }

  /** Requests that share a client cannot be told apart, but one lease that the same line releases twice had two senders. */
  #checkSecondRelease(exchange: Exchange): Violation | null {
    const first = this.#lastRelease;
    if (first?.exchange.client !== exchange.client) return null;
    const stale = this.#takeStale(exchange, (stack) =>
      exchange.stack.repeatsCall(first.exchange.stack, stack),
    );
    return stale && { ...stale, offender: first.exchange, holder: first.claim, isAmbiguous: true };
  }

  /** A holder finds its unexpired lock gone: the overdue release that overlapped its acquire ran second after all. */
  #checkOverlappingRelease(exchange: Exchange, holder: Claim): Violation | null {
    if (!this.#lastRelease || holder.client !== exchange.client || exchange.repliedAt >= holder.validUntil)
      return null;
    const { exchange: offender, claim } = this.#lastRelease;
    const overlapped = offender.client !== holder.client && offender.repliedAt > holder.sentAt;
    return overlapped && offender.sentAt > claim.validUntil
      ? { claim, reason: 'lost', offender, holder, isAmbiguous: false }
      : null;
  }

  #takeStale(sender: Exchange, matches: (stack: CallStack) => boolean): StaleClaim<Claim> | null {
    const stale = this.#ownership.findStale(
      ({ client, stack }) => client === sender.client && matches(stack),
    );
    if (stale) this.#ownership.settle(stale.claim);
    return stale;
  }
}
