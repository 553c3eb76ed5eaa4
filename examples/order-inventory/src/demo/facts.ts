/** What was observed in a race, as plain data, and what that proves. */
import type { Outcome } from '../shop.js';
import { callsOf, maskToken, type Call } from './calls.js';
import type { Buyer, Race, Version } from './race.js';
import type { SlowPayment } from './slow-payment.js';

export interface Facts {
  readonly version: Version;
  readonly key: string;
  readonly ttlMs: number;
  readonly calls: readonly Call[];
  /** A's lease expired during its work, and B held the lock when A released. */
  readonly bHeldTheLock: boolean;
  /** The command of A's release; null when none was sent. */
  readonly release: Call | null;
  /** The key's value right after that release; a token is hashed. */
  readonly keyAfterRelease: string | null;
  readonly keyIsBs: boolean;
  /** The loss that the runtime reported for A; null before the fix, where it goes unnoticed. */
  readonly loss: { readonly reason: string; readonly at: string } | null;
  readonly outcomes: Readonly<Partial<Record<Buyer, Outcome>>>;
  readonly unitsLeft: number;
  readonly orders: number;
}

export function factsOf({ version, report, exchanges, losses, outcomes, stock }: Race): Facts {
  const calls = callsOf(exchanges, (value) => valueText(version, value));
  const releaseAt = report.steps.findIndex(({ step }) => step.who === 'A' && step.what === 'release');
  const check = report.steps[releaseAt + 1];
  const bCame = calls.findIndex(({ who }) => who === 'B');
  const loss = losses.at(-1);
  return {
    version,
    key: report.key,
    ttlMs: report.ttlMs,
    calls,
    bHeldTheLock: report.steps.slice(0, releaseAt).every(({ ok }) => ok),
    release: calls.find(({ who, from }, i) => i > bCame && who === 'A' && from !== null) ?? null,
    keyAfterRelease: valueText(version, check?.reply),
    keyIsBs: check?.observed === 'B',
    loss: loss ? { reason: loss.reason, at: loss.at } : null,
    outcomes: Object.fromEntries(outcomes),
    unitsLeft: stock.units,
    orders: stock.orders,
  };
}

/** Formats the key's value: a token is hashed, and a missing key is null. */
export function valueText(version: Version, value: unknown): string | null {
  if (typeof value !== 'string') return null;
  return version === 'after' ? maskToken(value) : value;
}

export interface Verdict {
  /** The claims that were confirmed. */
  readonly shown: readonly string[];
  /** The other claims, with what was observed instead. */
  readonly missing: readonly string[];
}

interface Claim {
  readonly line: string;
  readonly observed: string;
  readonly seen: boolean;
}

/** Checks each claim against the observations of the three stages. */
export function verdictOf(before: Facts, after: Facts, renewed: SlowPayment): Verdict {
  const sales: Claim[] = [
    {
      line: 'before: two orders for the last unit',
      observed: describe(before),
      seen: before.orders === 2 && before.unitsLeft === -1,
    },
    {
      line: 'after: one order for the last unit',
      observed: describe(after),
      seen: after.orders === 1 && after.unitsLeft === 0,
    },
  ];
  const locks: Claim[] = [
    {
      line: "before: A's release deleted B's lock",
      observed: describe(before),
      seen: before.bHeldTheLock && before.release?.reply === 1 && before.keyAfterRelease === null,
    },
    {
      line: "after: A's release returned 0, B's lock is kept",
      observed: describe(after),
      seen: after.bHeldTheLock && after.release?.reply === 0 && after.keyIsBs && after.loss !== null,
    },
    {
      line: "renewed: A's payment outlasted the TTL and succeeded, nothing is oversold",
      observed: JSON.stringify(renewed),
      seen: renewed.outcomes.A === 'placed' && renewed.outcomes.B === 'busy' && renewed.unitsLeft === 0,
    },
  ];
  return {
    shown: locks.filter(({ seen }) => seen).map(({ line }) => line),
    missing: [...sales, ...locks]
      .filter(({ seen }) => !seen)
      .map(({ line, observed }) => `not shown: "${line}"; observed: ${observed}`),
  };
}

function describe({ bHeldTheLock, release, keyAfterRelease, unitsLeft, orders }: Facts): string {
  const answer = release ? `returned ${String(release.reply)}` : 'sent nothing';
  return [
    `B ${bHeldTheLock ? 'held' : 'did not hold'} the lock`,
    `A's release ${answer}`,
    `GET returned ${keyAfterRelease ?? 'null'}`,
    `${String(orders)} orders`,
    `stock ${String(unitsLeft)}`,
  ].join(', ');
}
