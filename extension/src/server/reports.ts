/** The current result of each open document. The project model caches the analysis, so asking again is cheap, except during a plan. */
import { basename } from 'node:path';
import { mayContainLock } from '../../../eslint-plugin/src/workspace/prefilter.ts';
import type { CancellationToken } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { ANALYSED, type StatusParams } from '../protocol/messages.ts';
import { isCancellation, QuarantinedError, type RunOptions } from './analysis/thread.ts';
import type { AnalysisThreads } from './analysis/threads.ts';
import type { Analysis, EditorFinding, Place, Target } from './analysis/types.ts';
import { carryOver, carryOverAll } from './carry-over.ts';
import { modelPathOf } from './folders.ts';
import { resolveTarget } from './target.ts';
import type { Window } from './window.ts';

export interface Report extends Pick<StatusParams, 'reason' | 'state'> {
  readonly findings: readonly EditorFinding[];
  /** Absent if the current text was not analysed. */
  readonly target?: Target;
  /** The syntax error of a text that does not parse. */
  readonly unparsed?: Place;
  readonly loneAcquires?: Analysis['loneAcquires'];
}

/** Undefined if the document has nothing to fix. */
export const targetToFix = ({ target, findings }: Report): Target | undefined =>
  findings.length > 0 ? target : undefined;

/** In characters, about 500 lines. A shorter text is analysed after every key. */
const LONG_TEXT = 16_000;
/** A larger document would slow typing down. A scan has the limit of `lockproof check`. */
const MAX_OPEN_FILE_KB = 512;

interface Entry {
  readonly path: string;
  status?: StatusParams;
  /** The report that `status` describes. */
  report?: Report;
  lastParsed?: { readonly text: string; readonly findings: readonly EditorFinding[] };
}

type OnStatus = (status: StatusParams, document: TextDocument) => void;

export class Reports {
  readonly #threads: AnalysisThreads;
  readonly #window: Window;
  readonly #onStatus: OnStatus;
  readonly #entries = new WeakMap<TextDocument, Entry>();

  constructor(threads: AnalysisThreads, window: Window, onStatus: OnStatus) {
    this.#threads = threads;
    this.#window = window;
    this.#onStatus = onStatus;
  }

  /** Rejects only if the request is cancelled. During a plan, an unchanged document keeps its last report. */
  async of(document: TextDocument, options: RunOptions): Promise<Report> {
    const entry = this.#entryOf(document);
    const isCurrent = entry.status?.version === document.version;
    if (entry.report && isCurrent && !options.isBackground && this.#threads.isPlanning) return entry.report;
    const started = performance.now();
    const report = await this.#analyze(document, options).catch((error: unknown) =>
      this.#describeError(error),
    );
    entry.report = report;
    const { state, reason } = report;
    const findings = report.findings.filter(({ isInHelper }) => !isInHelper).length;
    const { uri, version } = document;
    const last = entry.status;
    const isSameResult = last?.state === state && last.reason === reason && last.findings === findings;
    if (isSameResult && last.version === version) return report;
    const status = { uri, version, state, findings, ms: performance.now() - started, reason };
    entry.status = status;
    this.#onStatus(status, document);
    return report;
  }

  /** The findings to point at. During a plan, those of an edited document are the last ones, at their new positions. */
  async findingsOf(document: TextDocument, token: CancellationToken): Promise<readonly EditorFinding[]> {
    const { lastParsed, status } = this.#entryOf(document);
    if (lastParsed && status?.version !== document.version && this.#threads.isPlanning)
      return this.#carryOver(document);
    return (await this.of(document, { token })).findings;
  }

  /** The last findings of a long document whose edits since then are away from its locks; null if it needs an analysis now. */
  estimate(document: TextDocument): readonly EditorFinding[] | null {
    const { lastParsed, status } = this.#entryOf(document);
    const isCurrent = status?.version === document.version;
    if (!lastParsed || !status || isCurrent || !ANALYSED.has(status.state)) return null;
    const { findings, text } = lastParsed;
    return text.length > LONG_TEXT ? carryOverAll(findings, text, document) : null;
  }

  /** Stays the same while the document is open. */
  pathOf(document: TextDocument): string {
    return this.#entryOf(document).path;
  }

  statusOf(document: TextDocument): StatusParams | undefined {
    return this.#entryOf(document).status;
  }

  #entryOf(document: TextDocument): Entry {
    const entry = this.#entries.get(document) ?? {
      path: modelPathOf(document.uri, document.languageId),
    };
    this.#entries.set(document, entry);
    return entry;
  }

  async #analyze(document: TextDocument, options: RunOptions, needsExactLevels = false): Promise<Report> {
    const path = this.pathOf(document);
    if (document.getText().length > MAX_OPEN_FILE_KB * 1024)
      return { state: 'skipped', reason: this.#window.texts.tooLarge(MAX_OPEN_FILE_KB), findings: [] };
    const isExact = needsExactLevels || mayContainLock(document.getText());
    const target = await resolveTarget(this.#window, path, isExact);
    if ('skipped' in target) return { state: 'skipped', reason: target.skipped, findings: [] };
    const analysis = await this.#threads.run('analyze', { ...target, isOpen: true }, options);
    if (!isExact && (analysis.hasLocks || analysis.findings.length > 0))
      return this.#analyze(document, options, true);
    return { ...this.#toReport(document, target, analysis), loneAcquires: analysis.loneAcquires };
  }

  #toReport(document: TextDocument, target: Target, { outcome, findings, doubt, basis }: Analysis): Report {
    if (outcome.status === 'failed' && outcome.reason === 'syntax') {
      const unparsed = { uri: document.uri, name: basename(target.path), line: outcome.line ?? 1 };
      return { state: 'skipped', reason: outcome.message, findings: this.#carryOver(document), unparsed };
    }
    const entry = this.#entryOf(document);
    entry.lastParsed = { text: document.getText(), findings };
    if (outcome.status === 'failed' || outcome.status === 'skipped')
      return { state: outcome.status, reason: outcome.message, findings };
    const gap = outcome.status === 'partial' ? outcome.message : undefined;
    if (findings.some(({ isInHelper }) => !isInHelper))
      return { state: 'findings', reason: gap, findings, target };
    if (doubt) return { state: 'inconclusive', reason: doubt, findings, target };
    return { state: 'clean', reason: basis || undefined, findings, target };
  }

  #carryOver(document: TextDocument): EditorFinding[] {
    const { lastParsed } = this.#entryOf(document);
    return lastParsed ? carryOver(lastParsed.findings, lastParsed.text, document) : [];
  }

  #describeError(error: unknown): Report {
    if (isCancellation(error)) throw error;
    return error instanceof QuarantinedError
      ? { state: 'quarantined', reason: this.#window.texts.quarantined, findings: [] }
      : { state: 'failed', reason: (error as Error).message, findings: [] };
  }
}
