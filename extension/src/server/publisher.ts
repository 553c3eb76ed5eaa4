/**
 * Keeps the editor's diagnostics current. After each change, every open document is compared with what the editor has: the
 * difference is pushed, or the editor is asked to pull. This also recovers a VS Code that has stopped pulling
 * (https://github.com/microsoft/vscode/issues/280515).
 */
import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type {
  CancellationToken,
  Diagnostic,
  DocumentDiagnosticParams,
  DocumentDiagnosticReport,
  TextDocuments,
} from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { RunOptions } from './analysis/thread.ts';
import type { EditorFinding } from './analysis/types.ts';
import { toDiagnostic } from './answers/diagnostics.ts';
import { debounced, type Debounced } from './debounced.ts';
import type { Reports } from './reports.ts';
import type { Window } from './window.ts';

const PAUSE_MS = 200;
const MAX_PAUSE_MS = 750;
/** Typing has stopped. This is awaited by the other open documents, which an edit to a helper makes stale, and by a long one. */
const TYPING_PAUSE_MS = 1_500;
/** A slower analysis would not finish between two keystrokes. */
const SLOW_MS = 100;

const hash = (items: readonly Diagnostic[]): string =>
  createHash('sha1').update(JSON.stringify(items)).digest('base64url');

export class Publisher {
  readonly #documents: TextDocuments<TextDocument>;
  readonly #reports: Reports;
  readonly #window: Window;
  readonly #delivered = new WeakMap<TextDocument, string>();
  /** The ids of the findings that the editor was last given. */
  readonly #shown = new WeakMap<TextDocument, readonly string[]>();
  readonly #lastPull = new WeakMap<TextDocument, { version: number; ms: number }>();

  readonly #edited = new Set<TextDocument>();
  readonly #scheduleEdited = debounced(PAUSE_MS, (token) => this.#deliverChanges([...this.#edited], token));

  /** True from an edit until the next delivery of all documents, which replaces every estimate. */
  #isTyping = false;

  readonly schedule: Debounced = debounced(PAUSE_MS, (token) => {
    this.#isTyping = false;
    return this.#deliverChanges(this.#documents.all(), token);
  });

  constructor(documents: TextDocuments<TextDocument>, reports: Reports, window: Window) {
    this.#documents = documents;
    this.#reports = reports;
    this.#window = window;
    documents.onDidClose(({ document }) => {
      this.#edited.delete(document);
      if (!window.pullsDiagnostics)
        void window.connection.sendDiagnostics({ uri: document.uri, diagnostics: [] });
    });
  }

  markEdited(document: TextDocument): void {
    this.#isTyping = true;
    this.#edited.add(document);
    this.#scheduleEdited(this.#pauseFor(document));
    this.schedule(TYPING_PAUSE_MS);
  }

  /** True if an edit that no delivery has followed has ended a finding that the editor shows. */
  async showsEndedFinding(token: CancellationToken): Promise<boolean> {
    for (const document of this.#documents.all()) {
      const shown = this.#shown.get(document) ?? [];
      if (shown.length === 0) continue;
      const { findings, target } = await this.#reports.of(document, { token, isBackground: true });
      if (target && shown.some((id) => !findings.some((finding) => finding.id === id))) return true;
    }
    return false;
  }

  /** The findings to show while the user types; null if the document is to be analysed. */
  estimate(document: TextDocument): readonly EditorFinding[] | null {
    return this.#isTyping ? this.#reports.estimate(document) : null;
  }

  async pull(
    { textDocument, previousResultId }: DocumentDiagnosticParams,
    token: CancellationToken,
  ): Promise<DocumentDiagnosticReport> {
    const document = this.#documents.get(textDocument.uri);
    if (!document) return { kind: 'full', items: [] };
    const items = await this.#diagnoseWhileTyping(document, token);
    const resultId = hash(items);
    if (this.#window.pullsDiagnostics) this.#delivered.set(document, resultId);
    return resultId === previousResultId
      ? { kind: 'unchanged', resultId }
      : { kind: 'full', resultId, items };
  }

  /** Delivers all documents again, after the settings have changed. */
  refresh(): void {
    this.schedule.cancel();
    this.#isTyping = false;
    if (this.#window.pullsDiagnostics) void this.#window.connection.languages.diagnostics.refresh();
    else this.schedule();
  }

  /** A document that is slow to analyse waits longer, because the next key would throw more work away. */
  #pauseFor(document: TextDocument): number {
    return Math.min(Math.max(this.#reports.statusOf(document)?.ms ?? 0, PAUSE_MS), MAX_PAUSE_MS);
  }

  async #diagnose(document: TextDocument, options: RunOptions): Promise<Diagnostic[]> {
    const findings = this.estimate(document) ?? (await this.#reports.of(document, options)).findings;
    this.#shown.set(
      document,
      findings.map(({ id }) => id),
    );
    return findings.map((finding) => toDiagnostic(finding, this.#window.language));
  }

  /** Waits for a pause if the document is slow to analyse, so that a burst of keystrokes costs one analysis. */
  async #diagnoseWhileTyping(document: TextDocument, token: CancellationToken): Promise<Diagnostic[]> {
    if (this.estimate(document)) return this.#diagnose(document, { token });
    const last = this.#lastPull.get(document);
    let version = last && last.ms > SLOW_MS ? last.version : document.version;
    while (version !== document.version) {
      ({ version } = document);
      await delay(this.#pauseFor(document));
    }
    const isNew = version !== last?.version && !token.isCancellationRequested;
    const started = performance.now();
    try {
      return await this.#diagnose(document, { token });
    } finally {
      if (isNew) this.#lastPull.set(document, { version, ms: performance.now() - started });
    }
  }

  async #deliverChanges(documents: readonly TextDocument[], token: CancellationToken): Promise<void> {
    for (const document of documents) {
      const diagnostics = await this.#diagnose(document, { token, isBackground: true });
      if (token.isCancellationRequested) return;
      this.#edited.delete(document);
      const { uri, version } = document;
      if (this.#documents.get(uri) !== document) continue;
      const { pullsDiagnostics } = this.#window;
      // An editor may drop a push for a version that it has left behind, so each version gets its own.
      const id = pullsDiagnostics ? hash(diagnostics) : `${version} ${hash(diagnostics)}`;
      if (id === (this.#delivered.get(document) ?? hash([]))) continue;
      this.#delivered.set(document, id);
      if (pullsDiagnostics) void this.#window.connection.languages.diagnostics.refresh();
      else void this.#window.connection.sendDiagnostics({ uri, version, diagnostics });
    }
  }
}
