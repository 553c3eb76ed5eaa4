/** Runs MONITOR on every primary of a deployment, and detects when commands may have been missed. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../redis/address.ts';
import { RedisConnection } from '../redis/connection.ts';
import { Deployment, isReplica, readServerInfo, type Primary } from '../redis/deployment.ts';
import type { Finding } from './finding.ts';
import { MonitorParser } from './monitor-parser.ts';
import { Reporter } from './reporter.ts';
import { Tracker } from './tracker.ts';

const HEALTH_CHECK_MS = 2_000;
/** The server buffers unread MONITOR output in memory, so the watch stops when it lags this far. */
const MAX_LAG_MS = 15_000;
/** Redis blocks for seconds while it escapes a large value for MONITOR. That is neither a backlog nor a lost connection. */
const MAX_LAGGING_COMMANDS = 100;
const TIMEOUT_MS = 20_000;
/** The health check sends these, so they are not counted as traffic. */
const HOUSEKEEPING = /^(?:ping|info|hello|cluster)$/i;

/** Why a watch stopped early. */
export type Interruption = 'lagging' | 'failover' | 'replica' | Error;

export class Watch {
  readonly reporter: Reporter;
  /** The `lockKeys` that no command has matched yet. */
  readonly unmatchedKeys: Set<RegExp>;
  readonly interrupted: Promise<void>;
  interruption: Interruption | null = null;
  commands = 0;
  readonly #deployment: Deployment;
  readonly #lockKeys: readonly RegExp[];
  readonly #nodes: { control: RedisConnection; stream: RedisConnection; tracker: Tracker }[] = [];
  readonly #closed = new AbortController();
  #topology = '';
  #onInterrupt = (): void => undefined;

  /** @param lockKeys if there are any, only matching keys are tracked, and all of them count as locks */
  constructor(deployment: Deployment, onFinding: (finding: Finding) => void, lockKeys: readonly RegExp[]) {
    this.#deployment = deployment;
    this.#lockKeys = lockKeys;
    this.unmatchedKeys = new Set(lockKeys);
    this.reporter = new Reporter(lockKeys.length > 0, onFinding);
    this.interrupted = new Promise((resolve) => (this.#onInterrupt = resolve));
  }

  get droppedLocks(): number {
    return this.#nodes.reduce((sum, { tracker }) => sum + tracker.droppedLocks, 0);
  }

  /** @throws ReplyError if the server refuses MONITOR, NoConnectionError if it is unreachable */
  async start(): Promise<void> {
    const primaries = await this.#deployment.findPrimaries();
    this.#topology = describeTopology(primaries);
    for (const { address } of primaries) await this.#monitor(address);
    this.#checkPeriodically().catch(this.#interrupt);
  }

  /** Reads the commands that are still in transit, disconnects, and reports what only the end can show. */
  async finish(): Promise<void> {
    if (!this.interruption)
      await Promise.race([this.#checkHealth().catch(this.#interrupt), this.interrupted]);
    this.close();
    for (const { tracker } of this.#nodes) tracker.finish();
    this.reporter.flush();
  }

  readonly close = (): void => {
    this.#closed.abort();
    for (const { stream } of this.#nodes) stream.close();
    this.#deployment.close();
  };

  readonly #interrupt = (cause: unknown): void => {
    if (!this.#closed.signal.aborted) this.interruption ??= cause as Interruption;
    this.#onInterrupt();
  };

  async #monitor(address: Address): Promise<void> {
    const control = await this.#deployment.connect(address);
    if (isReplica(await readServerInfo(control))) {
      this.#interrupt('replica');
      return;
    }
    const stream = await RedisConnection.open(address);
    const tracker = new Tracker(this.reporter, {
      includes: (db, key) => (address.db ?? db) === db && this.#matchKey(key),
    });
    for (const connection of [control, stream, this.#deployment.seed]) connection.setTimeout(TIMEOUT_MS);
    this.#nodes.push({ control, stream, tracker });
    // The clocks may differ, so lag is measured against the smallest offset seen.
    let minOffsetMs = Infinity;
    let lagging = 0;
    const parser = new MonitorParser((command) => {
      if (!HOUSEKEEPING.test(command.args[0] ?? '')) this.commands += 1;
      tracker.apply(command);
      const offsetMs = performance.now() - command.atMs;
      minOffsetMs = Math.min(minOffsetMs, offsetMs);
      lagging = offsetMs - minOffsetMs > MAX_LAG_MS ? lagging + 1 : 0;
      if (lagging > MAX_LAGGING_COMMANDS) this.#interrupt('lagging');
    });
    await this.#readClientNames(control);
    await stream.monitor(parser, this.#interrupt);
    // Covers clients that connected in between; later ones name themselves in the stream.
    await this.#readClientNames(control).catch(this.#interrupt);
  }

  /** If CLIENT LIST is denied, clients are shown by address. */
  async #readClientNames(control: RedisConnection): Promise<void> {
    this.reporter.clients.addList(String(await control.trySend('CLIENT', 'LIST')));
  }

  #matchKey(key: string): boolean {
    const matches = this.#lockKeys.filter((pattern) => pattern.test(key));
    for (const pattern of matches) this.unmatchedKeys.delete(pattern);
    return matches.length > 0 || this.#lockKeys.length === 0;
  }

  /** Rejects when the watch is closed or a connection fails. */
  async #checkPeriodically(): Promise<never> {
    for (;;) {
      await sleep(HEALTH_CHECK_MS, null, { signal: this.#closed.signal });
      await this.#checkHealth();
      for (const { tracker } of this.#nodes) tracker.sweep();
    }
  }

  async #checkHealth(): Promise<void> {
    // The reply follows all earlier MONITOR output, and a silently dropped connection times out.
    await Promise.all(this.#nodes.map(({ stream }) => stream.trySend('PING')));
    const infos = await Promise.all(this.#nodes.map(({ control }) => readServerInfo(control)));
    const topology = describeTopology(await this.#deployment.findPrimaries());
    if (infos.some(isReplica) || topology !== this.#topology) this.#interrupt('failover');
  }
}

const describeTopology = (primaries: readonly Primary[]): string =>
  primaries
    .map(({ address }) => address.shown)
    .sort()
    .join();
