/**
 * Reads the levels of our rules from the workspace's ESLint. Its configuration is workspace code, so it runs in a short-lived
 * process, and only in a trusted workspace.
 */
import { once } from 'node:events';
import { fork, type ChildProcess } from 'node:child_process';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { createConfigFinder, usesLockproof, type ConfigFile, type EslintLevels } from '../cli.ts';
import { debounced } from '../debounced.ts';
import { findPluginManifest } from '../version.ts';

/** Includes the start of the process: a busy machine takes long to load many plugins. */
const TIMEOUT_MS = 30_000;
/** How long an analysis waits for ESLint before it uses the previous levels. */
const WAIT_MS = 2_000;
const IDLE_MS = 5_000;

export interface Question {
  readonly filename: string;
  readonly config: ConfigFile;
}

/** Null if the configuration does not use our rules. */
export type EslintAnswer = EslintLevels | 'ignored' | null;

/** Beside an installed plugin, a configuration's `ignores` count even if it never names Lockproof. */
const isWanted = (path: string): boolean => usesLockproof(path) || findPluginManifest(path) !== undefined;

export class EslintLevelReader {
  readonly #log: (line: string) => void;
  readonly #onLateAnswer: () => void;
  #findConfig = createConfigFinder(isWanted);
  /** By file; settled once ESLint has answered or the wait is over. */
  readonly #asked = new Map<string, Promise<unknown>>();
  /** By file. They outlive a change of the configuration, which may be broken halfway through an edit. */
  readonly #answers = new Map<string, EslintAnswer>();
  /** By the path of the configuration, like `#readers`: its first answer, which stands in for files without lock code. */
  readonly #samples = new Map<string, EslintLevels | null>();
  readonly #readers = new Map<string, Reader>();

  constructor(log: (line: string) => void, onLateAnswer: () => void) {
    this.#log = log;
    this.#onLateAnswer = onLateAnswer;
  }

  async read(path: string, isExact: boolean): Promise<EslintAnswer> {
    const config = this.#findConfig(path);
    if (!config) return null;
    if (!this.#asked.has(path)) {
      const sample = this.#samples.get(config.path);
      if (!isExact && sample !== undefined) return sample;
      this.#asked.set(path, this.#askBriefly(path, config));
    }
    await this.#asked.get(path);
    return this.#answers.get(path) ?? null;
  }

  clear(): void {
    for (const reader of this.#readers.values()) reader.end();
    this.#findConfig = createConfigFinder(isWanted);
    for (const cache of [this.#asked, this.#samples, this.#readers]) cache.clear();
  }

  async #askBriefly(path: string, config: ConfigFile): Promise<void> {
    const previous = this.#answers.get(path) ?? null;
    const asking = this.#ask(path, config);
    if ((await Promise.race([asking, delay(WAIT_MS, 'late', { ref: false })])) !== 'late') return;
    void asking.then(() => {
      if (!isDeepStrictEqual(previous, this.#answers.get(path) ?? null)) this.#onLateAnswer();
    });
  }

  async #ask(path: string, config: ConfigFile): Promise<void> {
    let reader = this.#readers.get(config.path);
    // A scan must not start a broken configuration once per file.
    if (reader?.hasFailed) return;
    if (!reader?.isAlive) this.#readers.set(config.path, (reader = new Reader(config)));
    try {
      const answer = await reader.ask(path);
      this.#answers.set(path, answer);
      if (answer !== 'ignored' && !this.#samples.has(config.path)) this.#samples.set(config.path, answer);
    } catch (error) {
      reader.hasFailed = !this.#samples.has(config.path);
      this.#log(`The ESLint configuration ${config.path} gave no levels: ${(error as Error).message}`);
    }
  }
}

type Reply = { readonly levels: EslintAnswer } | { readonly error: string };

/** The child process for one configuration. It handles requests in sequence. */
class Reader {
  readonly #config: ConfigFile;
  readonly #child: ChildProcess;
  readonly #exited = new AbortController();
  #last: Promise<unknown> = Promise.resolve();
  readonly #endWhenIdle = debounced(IDLE_MS, this.end.bind(this));
  isAlive = true;
  hasFailed = false;

  constructor(config: ConfigFile) {
    this.#config = config;
    this.#child = fork(join(__dirname, 'eslint-levels.js'), {
      cwd: dirname(config.path),
      silent: true,
      execArgv: [],
    });
    this.#child.once('exit', () => {
      this.isAlive = false;
      this.#exited.abort();
    });
  }

  ask(filename: string): Promise<EslintAnswer> {
    this.#endWhenIdle.cancel();
    const answer = this.#last.then(() => this.#exchange(filename));
    this.#last = answer.catch(() => undefined).finally(this.#endWhenIdle);
    return answer;
  }

  end(): void {
    this.isAlive = false;
    this.#child.kill('SIGKILL');
  }

  async #exchange(filename: string): Promise<EslintAnswer> {
    if (!this.isAlive || !this.#child.connected) throw new Error('its process ended');
    const limit = AbortSignal.timeout(TIMEOUT_MS);
    const signal = AbortSignal.any([this.#exited.signal, limit]);
    this.#child.send({ filename, config: this.#config } satisfies Question);
    const [reply] = (await once(this.#child, 'message', { signal }).catch(() => {
      this.end();
      throw new Error(limit.aborted ? `no answer within ${TIMEOUT_MS} ms` : 'its process ended');
    })) as [Reply];
    if ('error' in reply) throw new Error(reply.error);
    return reply.levels;
  }
}
