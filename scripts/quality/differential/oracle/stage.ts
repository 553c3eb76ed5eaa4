/**
 * Runs the processes of one scenario. Nothing happens by itself: the scenario decides when a timer fires, when a call of the work
 * ends and when the keys expire. The work is `fulfil` of the package `shop`, or a callback that is passed to the request.
 */
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { createHash } from 'node:crypto';
import { setImmediate as nextTick } from 'node:timers/promises';
import type { Files } from '../seeds.ts';
import { createClientPackages, type Send } from './clients.ts';
import { loadProgram, type Environment, type Exports } from './loader.ts';
import type { Store } from './store.ts';

/** An endless recursion reaches this before it overflows the stack. */
const MAX_STEPS = 3_000;
/** A request that retries without a pause would otherwise never let the scenario go on. */
const MAX_COMMANDS_IN_A_ROW = 20;
/** Enough for the retries of every seed, and for a mutant that repeats its work. */
const MAX_TURNS = 6;

interface Timer {
  readonly fire: () => void;
  readonly delayMs: number;
  readonly repeats: boolean;
  dueAt: number;
}

export interface Process {
  readonly exports: Exports;
  readonly timers: Set<Timer>;
}

/** A call of an exported function, with all that it starts in the background. */
export interface Request {
  readonly process: Process;
  /** Ends each call of the work that is under way. */
  readonly openWork: ((error: Error | null) => void)[];
  workCount: number;
  /** Set once it has returned. */
  result?: { readonly value: unknown };
}

const currentRequest = new AsyncLocalStorage<Request>();

const work = (): Promise<string> =>
  new Promise((resolve, reject) => {
    const request = currentRequest.getStore();
    if (!request) throw new Error('work outside a request');
    request.workCount += 1;
    request.openWork.push((error) => {
      if (error) reject(error);
      else resolve('done');
    });
  });

export class Stage {
  readonly store: Store;
  readonly #files: Files;
  readonly #url: string;
  /** Each executes a command that was sent, and delivers its reply. */
  readonly #commands: (() => Promise<void>)[] = [];
  #now = Date.UTC(2030, 0);
  #stepCount = 0;
  #randomCount = 0;

  constructor(files: Files, store: Store, url: string) {
    this.#files = files;
    this.store = store;
    this.#url = url;
  }

  get isEndless(): boolean {
    return this.#stepCount > MAX_STEPS;
  }

  get isLocked(): boolean {
    return this.store.locks.size > 0;
  }

  /** A program that throws while it loads has no exports, so each of its requests fails. */
  startProcess(): Process {
    const timers = new Set<Timer>();
    const { globals, packages } = this.#createPlatform(timers);
    const clients = createClientPackages(this.#url, this.#send);
    try {
      const environment = { globals, packages: { ...packages, ...clients, shop: { fulfil: work } } };
      return { timers, exports: loadProgram(this.#files, environment) };
    } catch {
      return { timers, exports: {} };
    }
  }

  /** Calls an exported function, and runs it until it waits for its work or a timer. The work is its last argument. */
  async call(process: Process, name: string, ...args: unknown[]): Promise<Request> {
    const request: Request = { process, openWork: [], workCount: 0 };
    const run = async (): Promise<void> => {
      const entry = process.exports[name] as (...args: unknown[]) => unknown;
      request.result = { value: await entry(...args, work) };
    };
    currentRequest.run(request, run).catch(() => undefined);
    await this.#settle();
    return request;
  }

  /** Fires each pending timer of a process once. */
  async passTime({ timers }: Process): Promise<void> {
    for (const timer of [...timers].sort((a, b) => a.dueAt - b.dueAt)) {
      if (!timers.has(timer)) continue;
      this.#now = Math.max(this.#now, timer.dueAt);
      timer.dueAt = this.#now + timer.delayMs;
      if (!timer.repeats) timers.delete(timer);
      // An error of the callback becomes an unhandled rejection, which the oracle counts as a crash.
      void Promise.resolve().then(timer.fire);
      await this.#settle();
    }
  }

  /** Ends the calls of the work that are under way. */
  async endWork({ openWork }: Request, error: Error | null = null): Promise<void> {
    for (const end of openWork.splice(0)) end(error);
    await this.#settle();
  }

  /** Lets a request run out. `duringWork` is called whenever it is in its work, which then ends with `error`. */
  async finish(
    request: Request,
    { duringWork, error }: { duringWork?: () => Promise<void>; error?: Error | null } = {},
  ): Promise<Request> {
    for (let turn = 0; turn < MAX_TURNS; turn++) {
      if (request.openWork.length === 0) await this.passTime(request.process);
      else {
        await duringWork?.();
        await this.endWork(request, error);
      }
    }
    return request;
  }

  /** All keys expire while the processes are paused. */
  async expireLocks(): Promise<void> {
    this.#now += 86_400_000;
    await this.store.expireAll();
  }

  readonly #send: Send = (command) =>
    new Promise((resolve, reject) => {
      this.#commands.push(async () => {
        const [error, reply] = await this.store.execute(command);
        if (error) reject(error);
        else resolve(reply);
      });
    });

  async #settle(): Promise<void> {
    await nextTick();
    for (let count = 0; count < MAX_COMMANDS_IN_A_ROW && this.#commands.length > 0; count++) {
      this.#now += 1;
      await this.#commands.shift()?.();
      await nextTick();
    }
  }

  /** Random values repeat from run to run, because some mutants compare tokens by their order. */
  #randomBytes(size: number): Buffer {
    return createHash('shake256', { outputLength: size }).update(String(this.#randomCount++)).digest();
  }

  /** The globals and Node modules of one process. As in containers, processes differ in their host name and not in their pid. */
  #createPlatform(timers: Set<Timer>): Environment {
    const startTimer = (repeats: boolean) => (callback: () => void, ms?: unknown) => {
      const delayMs = Math.max(1, Number(ms) || 0);
      const fire = AsyncResource.bind(callback);
      const timer = { fire, delayMs, repeats, dueAt: this.#now + delayMs, unref: () => timer };
      timers.add(timer);
      return timer;
    };
    const stopTimer = (timer: Timer): void => void timers.delete(timer);
    const now = (): number => this.#now;
    const ignore = (): void => undefined;
    const crypto = {
      randomBytes: (size: number) => this.#randomBytes(size),
      randomUUID: () =>
        this.#randomBytes(16)
          .toString('hex')
          .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
    };
    const host = crypto.randomUUID();
    const sleep = (ms: unknown) => new Promise<void>((resolve) => startTimer(false)(resolve, ms));
    const countStep = (): void => {
      if (++this.#stepCount > MAX_STEPS) throw new Error('endless loop');
    };
    const globals = {
      countStep,
      crypto,
      setTimeout: startTimer(false),
      setInterval: startTimer(true),
      clearTimeout: stopTimer,
      clearInterval: stopTimer,
      Date: { now },
      performance: { now },
      Math: Object.create(Math, {
        random: { value: () => this.#randomBytes(4).readUInt32BE() / 2 ** 32 },
      }) as Math,
      console: { log: ignore, info: ignore, warn: ignore, error: ignore },
      process: { pid: 1, env: {} },
    };
    const packages = {
      'node:crypto': crypto,
      'node:os': { hostname: () => host },
      'node:timers/promises': { setTimeout: sleep },
    };
    return { globals, packages };
  }
}
