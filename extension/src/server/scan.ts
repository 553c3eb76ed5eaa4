/** Analyses the workspace in the background, and keeps the results current as buffers and files change. */
import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { Range, type CancellationToken } from 'vscode-languageserver/node';
import {
  ScanUpdateNotification,
  type Note,
  type ScannedFile,
  type ScanPart,
  type ScanResult,
  type ScanUpdate,
  type SkippedFiles,
} from '../protocol/messages.ts';
import { toPlainText } from './analysis/messages.ts';
import { isCancellation } from './analysis/thread.ts';
import type { AnalysisThreads } from './analysis/threads.ts';
import type { Target } from './analysis/types.ts';
import { toDiagnostic } from './answers/diagnostics.ts';
import { debounced } from './debounced.ts';
import { pathOf } from './folders.ts';
import { resolveTarget } from './target.ts';
import type { Window } from './window.ts';

const PROGRESS_MS = 100;
const PAUSE_MS = 500;
/** An edit to a helper makes the analysis of all its callers stale, which takes seconds to repeat. */
const TYPING_PAUSE_MS = 3_000;

interface Result extends Pick<ScannedFile, 'diagnostics'> {
  readonly dependencies?: readonly string[];
  /** Set if the file takes part in a lock. */
  readonly target?: Target;
  readonly unchecked?: Note;
  /** Why the file was not analysed. */
  readonly skipped?: string;
  readonly isChecked?: boolean;
  /** The number of its hidden findings. */
  readonly suppressed?: number;
}

const EMPTY: Result = { diagnostics: [] };

export class Scan {
  readonly #threads: AnalysisThreads;
  readonly #window: Window;
  /** The client's URI for each path. */
  #files = new Map<string, string>();
  readonly #results = new Map<string, Result>();
  readonly #changed = new Set<string>();
  readonly #stale = new Set<string>();
  /** By URI. */
  readonly #unsent = new Map<string, ScannedFile>();
  #lastSent: ScanUpdate | undefined;
  #isComplete = false;
  readonly #schedule = debounced(PAUSE_MS, (token) => this.#update(token));

  constructor(threads: AnalysisThreads, window: Window) {
    this.#threads = threads;
    this.#window = window;
  }

  get isActive(): boolean {
    return this.#files.size > 0;
  }

  get hasChecked(): boolean {
    return [...this.#results.values()].some(({ isChecked }) => isChecked);
  }

  async run(
    uris: readonly string[],
    token: CancellationToken,
    report: (part: ScanPart) => void,
  ): Promise<ScanResult> {
    const started = performance.now();
    const files = indexByPath(uris);
    if (this.#threads.isOccupied && this.#isComplete && isDeepStrictEqual(files, this.#files)) {
      this.#resend(report);
      return this.#summarize(files.size, started, token);
    }
    this.#files = files;
    this.#isComplete = false;
    for (const collection of [this.#results, this.#changed, this.#stale, this.#unsent]) collection.clear();
    this.#threads.invalidate('disk');
    let looked = 0;
    let reportedAt = started;
    try {
      for (const uri of uris) {
        await this.#refresh(pathOf(uri) ?? uri, token);
        looked++;
        if (performance.now() - reportedAt < PROGRESS_MS) continue;
        report({ looked, results: this.#takeUnsent() });
        reportedAt = performance.now();
      }
      report({ looked, results: this.#takeUnsent() });
      this.#lastSent = undefined;
      this.#publish(await this.#listLocks(token));
      this.#isComplete = true;
    } catch (error) {
      if (!isCancellation(error)) throw error;
      this.#lastSent = undefined;
      this.#publish(null);
    }
    return this.#summarize(looked, started, token);
  }

  /** Answers a scan during a plan from the last results. Their update runs once the plan has ended. */
  #resend(report: (part: ScanPart) => void): void {
    const results = [...this.#files].flatMap(([path, uri]) => {
      const { diagnostics } = this.#results.get(path) ?? EMPTY;
      return diagnostics.length > 0 ? { uri, diagnostics } : [];
    });
    report({ looked: this.#files.size, results });
    if (this.#lastSent) void this.#window.connection.sendNotification(ScanUpdateNotification, this.#lastSent);
  }

  #summarize(looked: number, started: number, token: CancellationToken): ScanResult {
    const counts = [...this.#results.values()].map(({ diagnostics }) => diagnostics.length).filter(Boolean);
    return {
      looked,
      files: counts.length,
      findings: counts.reduce((sum, count) => sum + count, 0),
      unchecked: this.#listUnchecked().length,
      skipped: this.listSkipped(),
      suppressed: [...this.#results.values()].reduce((sum, { suppressed = 0 }) => sum + suppressed, 0),
      ms: performance.now() - started,
      cancelled: token.isCancellationRequested,
    };
  }

  /** Replaces the list of files, and analyses the new ones. */
  setFiles(uris: readonly string[]): void {
    const files = indexByPath(uris);
    for (const path of files.keys()) if (!this.#files.has(path)) this.#changed.add(path);
    for (const path of this.#files.keys()) {
      if (files.has(path)) continue;
      this.#store(path, EMPTY);
      this.#results.delete(path);
      this.#changed.add(path);
    }
    this.#files = files;
    this.#threads.invalidate('disk');
    this.#schedule();
  }

  /** @param paths by default, every file that was analysed */
  markChanged(paths: Iterable<string> = this.#results.keys(), pauseMs?: number): void {
    if (!this.isActive) return;
    for (const path of paths) this.#changed.add(path);
    this.#schedule(pauseMs);
  }

  markEdited(path: string): void {
    this.markChanged([path], TYPING_PAUSE_MS);
  }

  async #update(token: CancellationToken): Promise<void> {
    // A file with a lock also depends on which files contain its key, and `dependencies` does not say that.
    for (const [path, { target, unchecked, dependencies }] of this.#results)
      if (target || unchecked || dependencies?.some((each) => this.#changed.has(each))) this.#stale.add(path);
    for (const path of this.#changed) this.#stale.add(path);
    this.#changed.clear();
    for (const path of this.#stale) {
      await this.#refresh(path, token);
      this.#stale.delete(path);
    }
    const locks = await this.#listLocks(token);
    // A new acquire can turn a plain DEL in an unchanged file into a release.
    for (const path of new Set(locks.flatMap(({ uses }) => uses.flatMap(({ uri }) => pathOf(uri) ?? []))))
      if (!this.#results.get(path)?.target) await this.#refresh(path, token);
    if (!token.isCancellationRequested) this.#publish(locks);
  }

  async #refresh(path: string, token: CancellationToken): Promise<void> {
    const uri = this.#files.get(path);
    if (uri === undefined) return;
    const result = await this.#analyze(path, uri, token).catch((error: unknown) => {
      if (isCancellation(error)) throw error;
      return { ...EMPTY, unchecked: noteAt(uri, null, (error as Error).message) };
    });
    this.#store(path, result);
  }

  async #analyze(path: string, uri: string, token: CancellationToken): Promise<Result> {
    if (!existsSync(path)) return EMPTY;
    const target = await resolveTarget(this.#window, path);
    if ('skipped' in target) return { ...EMPTY, skipped: target.skipped };
    const { outcome, findings, hasLocks, dependencies, suppressed } = await this.#threads.run(
      'analyze',
      { ...target, isOpen: false },
      { token, isBackground: true },
    );
    const isUnchecked = outcome.status === 'failed' || outcome.status === 'partial';
    return {
      diagnostics: findings.map((finding) => toDiagnostic(finding, this.#window.language)),
      dependencies,
      ...(hasLocks && { target }),
      suppressed,
      isChecked: outcome.status === 'analysed' || outcome.status === 'partial',
      ...(outcome.status === 'skipped' && {
        skipped: this.#window.texts.sentence(toPlainText(outcome.message)),
      }),
      ...(isUnchecked && { unchecked: noteAt(uri, outcome.line, outcome.message) }),
    };
  }

  #store(path: string, result: Result): void {
    const uri = this.#files.get(path);
    if (uri === undefined) return;
    const { diagnostics } = result;
    if (!isDeepStrictEqual(diagnostics, this.#results.get(path)?.diagnostics ?? []))
      this.#unsent.set(uri, { uri, diagnostics });
    this.#results.set(path, result);
  }

  listTargets(): Target[] {
    return [...this.#results.values()].flatMap(({ target }) => target ?? []);
  }

  listSkipped(): SkippedFiles[] {
    const counts = new Map<string, number>();
    for (const { skipped } of this.#results.values())
      if (skipped !== undefined) counts.set(skipped, (counts.get(skipped) ?? 0) + 1);
    return [...counts].map(([reason, count]) => ({ reason, count }));
  }

  #listUnchecked(): Note[] {
    return [...this.#results.values()].flatMap(({ unchecked }) => unchecked ?? []);
  }

  #listLocks(token: CancellationToken): Promise<ScanUpdate['locks']> {
    return this.#threads.run('listLocks', { targets: this.listTargets() }, { token, isBackground: true });
  }

  #takeUnsent(): ScannedFile[] {
    const results = [...this.#unsent.values()];
    this.#unsent.clear();
    return results;
  }

  /** @param locks null if the scan was cancelled */
  #publish(locks: ScanUpdate['locks'] | null): void {
    const update = {
      results: this.#takeUnsent(),
      locks: locks ?? [],
      unchecked: this.#listUnchecked(),
      skipped: this.listSkipped(),
      hasChecked: this.hasChecked,
      isComplete: locks !== null && this.#results.size === this.#files.size,
    };
    if (!isDeepStrictEqual(update, this.#lastSent))
      void this.#window.connection.sendNotification(ScanUpdateNotification, update);
    this.#lastSent = { ...update, results: [] };
  }
}

const indexByPath = (uris: readonly string[]): Map<string, string> =>
  new Map(uris.map((uri) => [pathOf(uri) ?? uri, uri]));

function noteAt(uri: string, line: number | null, message: string): Note {
  const start = { line: (line ?? 1) - 1, character: 0 };
  return { uri, range: Range.create(start, start), message };
}
