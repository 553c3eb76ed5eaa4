/**
 * Turns incidents into findings. Statistics over a key pattern set the confidence, but never discard an observed accident: if
 * the key may be no lock at all, the accident is counted as undecided.
 */
import type { StaleClaim } from '../../testing/ownership.ts';
import { Clients } from './clients.ts';
import type { Fault, Finding, Hold } from './finding.ts';
import { KeyGroups } from './key-groups.ts';
import type { WatchedKey } from './key.ts';
import { Measures, type PatternStats } from './measures.ts';
import type { Origin } from './steps.ts';

export interface Incident {
  readonly fault: Fault;
  readonly key: WatchedKey;
  readonly origin: Origin;
  readonly hold: Hold;
  readonly stale?: StaleClaim<Hold> | null;
  /** The commands have no other explanation, provided that the key is a lock. */
  readonly isConclusive: boolean;
}

/** Per pattern. When so many incidents wait, the pattern's statistics are large enough to decide them. */
const MAX_DEFERRED = 50;
/** The other faults describe how a key expires, which is no accident in itself. */
const ACCIDENTS: ReadonlySet<Fault> = new Set(['deleted', 'extended', 'late']);
const LOCK_WORD = /(?<![a-z])(?:(?:red)?locks?|mutex|lease)(?![a-z])|锁/i;

/** A cache is read before it is filled, but so is a lock whose code checks before it acquires. */
const isFilledLikeCache = ({ hold, stale }: Incident): boolean =>
  hold.followsMiss && stale?.claim.followsMiss !== false;

class Deferred {
  readonly incidents: Incident[] = [];

  merge({ incidents }: Deferred): void {
    this.incidents.push(...incidents);
  }
}

/** All primaries of a deployment share one reporter, with its client names and statistics. */
export class Reporter {
  /** The user has named the lock keys, and only those are tracked. */
  readonly hasDeclaredKeys: boolean;
  readonly clients = new Clients();
  readonly measures = new Measures();
  readonly #onFinding: (finding: Finding) => void;
  readonly #deferred = new KeyGroups(() => new Deferred());

  constructor(hasDeclaredKeys: boolean, onFinding: (finding: Finding) => void) {
    this.hasDeclaredKeys = hasDeclaredKeys;
    this.#onFinding = onFinding;
  }

  statsOf({ pattern }: WatchedKey): PatternStats {
    return this.measures.get(pattern);
  }

  /** True if the key was declared or, as a heuristic, is named like a lock. */
  isNamedLock({ name }: WatchedKey): boolean {
    return this.hasDeclaredKeys || LOCK_WORD.test(name.replace(/(?<=[a-z])(?=[A-Z])/g, ' '));
  }

  /** Reports at once, unless this key was filled like a cache. */
  report(incident: Incident): void {
    if (isFilledLikeCache(incident)) this.reportUnlessMarker(incident);
    else this.#emit(incident);
  }

  #emit({ fault, key, origin, hold, stale = null, isConclusive }: Incident): void {
    const isLock = this.hasDeclaredKeys || this.statsOf(key).isNormallyReleased;
    this.#onFinding({
      fault,
      isSure: isConclusive && isLock && hold.isSure,
      key: key.name,
      db: key.db,
      atMs: origin.atMs,
      command: origin.command,
      by: this.clients.nameOf(origin.by),
      holder: this.clients.nameOf(hold.by),
      hold: { ...hold },
      stale,
    });
  }

  /** For sequences that are normal on a deduplication mark, a cooldown or a cache: waits for evidence of what the key is. */
  reportUnlessMarker(incident: Incident): void {
    if (this.isNamedLock(incident.key)) {
      this.#emit(incident);
      return;
    }
    const { incidents } = this.#deferred.get(incident.key.pattern);
    incidents.push(incident);
    // Locks that are still held look like markers, so an early decision needs evidence for a lock.
    const { isNormallyReleased, isRarelyReleased } = this.statsOf(incident.key);
    if (incidents.length >= MAX_DEFERRED || (isNormallyReleased && !isRarelyReleased))
      this.#decide(incidents);
  }

  flush(): void {
    for (const [, { incidents }] of this.#deferred.entries) this.#decide(incidents);
  }

  #decide(incidents: Incident[]): void {
    for (const incident of incidents.splice(0)) {
      const stats = this.statsOf(incident.key);
      const isLock = isFilledLikeCache(incident) ? stats.isReleasedOnlyByHolders : !stats.isRarelyReleased;
      if (isLock) this.#emit(incident);
      else if (ACCIDENTS.has(incident.fault)) stats.counts.undecided += 1;
    }
  }
}
