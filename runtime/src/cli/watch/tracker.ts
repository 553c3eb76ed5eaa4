/** Replays one server's commands on a model of its lock keys, and passes each delete and renewal to the checker. */
import { RESERVED_INFIX } from '../../companion.ts';
import { BoundedMap } from '../../testing/bounded-map.ts';
import type { Operation } from '../../testing/operations.ts';
import { Checker } from './checker.ts';
import type { Hold } from './finding.ts';
import { setTtl, WatchedKey } from './key.ts';
import type { MonitoredCommand } from './monitor-parser.ts';
import type { Reporter } from './reporter.ts';
import { StepDecoder, toKeyId, type Step } from './steps.ts';

const MAX_KEYS = 100_000;
const MAX_RECENT_MISSES = 10_000;
/** A pattern with this many acquires and few releases is evicted as a marker. */
const MARKER_SAMPLE = 1_000;

export interface TrackerOptions {
  readonly includes?: (db: number, key: string) => boolean;
  readonly maxKeys?: number;
}

export class Tracker {
  /** Possible locks that were evicted while a release was outstanding. */
  droppedLocks = 0;
  readonly #reporter: Reporter;
  readonly #options: TrackerOptions;
  readonly #checker: Checker;
  readonly #decoder: StepDecoder;
  readonly #keys = new Map<string, WatchedKey>();
  /** Reads of absent keys, by connection and key id. */
  readonly #misses = new BoundedMap<string, true>(MAX_RECENT_MISSES);
  #startMs = 0;
  #nowMs = 0;

  constructor(reporter: Reporter, options: TrackerOptions = {}) {
    this.#reporter = reporter;
    this.#options = options;
    this.#checker = new Checker(reporter);
    this.#decoder = new StepDecoder(reporter.clients);
  }

  apply(command: MonitoredCommand): void {
    this.#startMs ||= command.atMs;
    this.#nowMs = command.atMs;
    if (command.from !== 'lua') this.#endScript();
    this.#applyFlush(command);
    for (const step of this.#decoder.decode(command)) {
      if (isBookkeeping(step.operation.key)) continue;
      if (this.#options.includes?.(step.db, step.operation.key) ?? true) this.#applyStep(step);
    }
  }

  /** Runs the checks that depend on elapsed time. Call it periodically. */
  sweep(): void {
    for (const key of this.#keys.values()) {
      this.#expire(key, this.#nowMs);
      this.#checker.checkMissingExpiry(key, this.#nowMs);
    }
  }

  finish(): void {
    this.#endScript();
    this.sweep();
    for (const key of this.#keys.values()) this.#checker.checkUnreleased(key);
  }

  #applyFlush({ args, db }: MonitoredCommand): void {
    const name = args[0]?.toUpperCase();
    if (name === 'FLUSHALL') this.#keys.clear();
    if (name !== 'FLUSHDB' && name !== 'SWAPDB') return;
    const databases = name === 'FLUSHDB' ? [db] : args.slice(1).map(Number);
    for (const [id, key] of this.#keys) if (databases.includes(key.db)) this.#keys.delete(id);
  }

  #applyStep(step: Step): void {
    const { operation } = step;
    const id = toKeyId(step.db, operation.key);
    const key = this.#keys.get(id) ?? (this.#isAcquire(step) ? this.#addKey(id, step) : null);
    if (key) this.#expire(key, step.atMs);
    if (operation.type === 'read') {
      if (operation.returnsValue && !step.script && !key?.holder) this.#misses.set(`${step.by} ${id}`, true);
      return;
    }
    const followsMiss = this.#misses.size > 0 && this.#misses.delete(`${step.by} ${id}`);
    if (!key) return;
    if (
      'ifEquals' in operation &&
      operation.ifEquals !== undefined &&
      operation.ifEquals !== key.holder?.value
    ) {
      this.#checker.checkMissingLease(key, step, step.tokens);
      // The comparison may have matched a lease from before the watch.
      if (key.holder?.isSure === false) this.#keys.delete(id);
      return;
    }
    switch (operation.type) {
      case 'acquire':
        this.#acquire(key, key.createHold(step, operation.value, operation.ttlMs, followsMiss));
        break;
      case 'overwrite':
        this.#overwrite(key, operation, step);
        break;
      case 'delete':
        this.#delete(key, step);
        break;
      case 'expire':
        if (key.holder && meetsCondition(operation, key.holder, step.atMs))
          this.#renew(key, key.holder, operation.ttlMs, step);
        break;
      case 'mutate':
        if (key.holder) key.holder.state = 'ignored';
        key.dropStale(() => true);
        break;
      case 'unknown':
        this.#keys.delete(id);
    }
  }

  /** A plain SET acquires if the sender checked the key atomically, or if the key is a declared lock. */
  #isAcquire({ operation, guard }: Step): boolean {
    if (operation.type !== 'overwrite') return operation.type === 'acquire';
    return this.#reporter.hasDeclaredKeys || (guard !== null && operation.ttlMs !== null);
  }

  #acquire(key: WatchedKey, attempt: Hold): void {
    const { by, value, takenAtMs } = attempt;
    if (key.holder) {
      key.refuse(attempt);
      // If all requests store one value, only the connection tells them apart.
      key.startWaiting(value === key.holder.value ? `${by} ${value}` : value, takenAtMs);
      return;
    }
    const sinceMs = key.stopWaiting(value) ?? key.stopWaiting(`${by} ${value}`) ?? takenAtMs;
    key.acquire(attempt);
    this.#reporter.statsOf(key).addAcquire(takenAtMs - sinceMs);
  }

  #overwrite(key: WatchedKey, operation: Operation<'overwrite'>, step: Step): void {
    const { holder } = key;
    const { value, ifExists, keepsTtl } = operation;
    if (!holder && ifExists) return;
    const ttlMs = keepsTtl && holder && holder.ttlMs !== null ? holder.untilMs - step.atMs : operation.ttlMs;
    if (holder?.value === value) {
      if (!keepsTtl) this.#renew(key, holder, ttlMs, step);
      return;
    }
    const isHeld = holder?.state === 'normal';
    // A script that is given the holder's token releases by reserving the key for a waiter.
    const isRelease = isHeld && step.guard === 'value' && step.tokens.includes(holder.value);
    if (isRelease) this.#checker.checkDelete(key, holder, step);
    else if (isHeld && key.lost.some((lost) => lost.value === value))
      this.#checker.checkRenewal(key, holder, step);
    key.markDeleted();
    const next = key.createHold(step, value, ttlMs);
    const wasOccupied = holder !== null || step.script?.deleted.has(toKeyId(key.db, key.name));
    // A reservation is not among the script's arguments; a new token is.
    const isReservation = step.script !== null && wasOccupied && !step.tokens.includes(value);
    if (this.#isAcquire(step) && !isReservation) this.#acquire(key, next);
    else key.acquire({ ...next, state: 'ignored' });
  }

  #delete(key: WatchedKey, step: Step): void {
    if (!key.holder) this.#checker.checkMissingLease(key, step, step.guard === 'value' ? step.tokens : []);
    else if (key.holder.state === 'normal') this.#checker.checkDelete(key, key.holder, step);
    key.markDeleted();
  }

  #renew(key: WatchedKey, hold: Hold, ttlMs: number | null, step: Step): void {
    // Another client's token matched, so the acquire that was taken for successful had been refused.
    if (step.script && step.guard === 'value' && step.by !== hold.by && !step.tokens.includes(hold.value))
      hold.state = 'ignored';
    if (hold.state === 'normal') {
      this.#checker.checkRenewal(key, hold, step);
      this.#reporter.statsOf(key).counts[hold.ttlMs === null ? 'expirySetLater' : 'renewed'] += 1;
    }
    setTtl(hold, ttlMs, step.atMs);
  }

  #endScript(): void {
    const script = this.#decoder.endScript();
    if (!script) return;
    const { tokens, atMs } = script;
    for (const id of script.mutatesData ? script.written : []) {
      const key = this.#keys.get(id);
      // A value that a script derives while it updates other data is bookkeeping, such as a job queue's deduplication id.
      if (
        key?.holder?.takenAtMs === atMs &&
        !tokens.includes(key.holder.value) &&
        !this.#reporter.hasDeclaredKeys
      )
        key.holder.state = 'ignored';
    }
    // A script that reads a key and leaves it unchanged is a refused acquire, or a release that came too late.
    for (const [id, guard] of script.guards) {
      const key = this.#keys.get(id);
      if (!key || script.written.has(id)) continue;
      if (key.holder) for (const token of tokens) key.startWaiting(token, atMs);
      const isHolder = key.holder !== null && tokens.includes(key.holder.value);
      if (guard === 'value' && tokens.length > 0 && !isHolder)
        this.#checker.checkMissingLease(key, script, tokens);
    }
  }

  #expire(key: WatchedKey, nowMs: number): void {
    if (key.expire(nowMs)) this.#reporter.statsOf(key).counts.abandoned += 1;
  }

  #addKey(id: string, { db, operation }: Step): WatchedKey {
    const { maxKeys = MAX_KEYS } = this.#options;
    if (this.#keys.size >= maxKeys) {
      const target = maxKeys * 0.75;
      this.#evict(target, (key) => key.isIdle || this.#isMarker(key));
      this.droppedLocks += this.#evict(target, () => true);
    }
    const key = new WatchedKey(db, operation.key, this.#startMs);
    this.#keys.set(id, key);
    return key;
  }

  #isMarker(key: WatchedKey): boolean {
    const { counts, isRarelyReleased } = this.#reporter.statsOf(key);
    return counts.acquired >= MARKER_SAMPLE && isRarelyReleased && !this.#reporter.isNamedLock(key);
  }

  /** Evicts matching keys, oldest first, until `targetSize` remain. Returns their number. */
  #evict(targetSize: number, matches: (key: WatchedKey) => boolean): number {
    const { size } = this.#keys;
    for (const [id, key] of this.#keys) {
      if (this.#keys.size <= targetSize) break;
      if (matches(key)) this.#keys.delete(id);
    }
    return size - this.#keys.size;
  }
}

/** The runtime's queues and receipts. They have a hash tag, unlike most keys that merely contain the package's name. */
const isBookkeeping = (key: string): boolean =>
  key.includes('}') && key.includes(RESERVED_INFIX, key.indexOf('}'));

function meetsCondition({ condition, ttlMs }: Operation<'expire'>, hold: Hold, nowMs: number): boolean {
  if (condition === 'NX' || condition === 'XX') return (hold.ttlMs === null) === (condition === 'NX');
  const isLonger = nowMs + (ttlMs ?? Infinity) > hold.untilMs;
  return condition === undefined || isLonger === (condition === 'GT');
}
