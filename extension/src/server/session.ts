/** Propagates changes of buffers and files to the analysis, the diagnostics and the scan. */
import type { CancellationToken, Connection, TextDocuments } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { AnalysisThreads } from './analysis/threads.ts';
import type { Target } from './analysis/types.ts';
import { debounced } from './debounced.ts';
import type { Publisher } from './publisher.ts';
import type { Replays } from './replays.ts';
import type { Report, Reports } from './reports.ts';
import type { Scan } from './scan.ts';
import { findPluginVersion, VERSION } from './version.ts';
import type { Window } from './window.ts';

/** The thread's memory is freed this long after the last document was closed. */
const IDLE_MS = 30_000;
/** With `run` set to `onSave`, an edit is looked at only after this pause. */
const EDIT_PAUSE_MS = 750;

export interface Session {
  readonly connection: Connection;
  readonly documents: TextDocuments<TextDocument>;
  readonly threads: AnalysisThreads;
  readonly window: Window;
  readonly reports: Reports;
  readonly replays: Replays;
  readonly publisher: Publisher;
  readonly scan: Scan;
}

export async function reportOf(
  { documents, reports }: Session,
  uri: string,
  token: CancellationToken,
): Promise<Report> {
  const document = documents.get(uri);
  return document ? reports.of(document, { token }) : { state: 'skipped', findings: [] };
}

/** The open documents whose current text has been analysed. */
export async function listOpenTargets(
  { documents, reports }: Session,
  token: CancellationToken,
): Promise<Target[]> {
  const targets: Target[] = [];
  for (const document of documents.all()) {
    const { target } = await reports.of(document, { token, isBackground: true });
    if (target) targets.push(target);
  }
  return targets;
}

export function propagateDiskChange({ threads, publisher, scan }: Session, paths: readonly string[]): void {
  threads.invalidate('disk', paths);
  publisher.schedule();
  scan.markChanged(paths);
}

export function followDocuments(session: Session): void {
  const { documents, threads, window, reports, replays, publisher, scan } = session;
  const versions = new WeakMap<TextDocument, number>();
  const updateBuffer = (document: TextDocument): void => {
    const { uri, version } = document;
    versions.set(document, version);
    threads.setBuffer(reports.pathOf(document), { uri, version, text: document.getText() });
  };

  // The editor applies a fix without telling the server. A finding must not stay on the lines that its fix has written.
  const removeEndedFindings = debounced(EDIT_PAUSE_MS, async (token) => {
    if (!(await publisher.showsEndedFinding(token))) return;
    publisher.schedule();
    scan.markChanged(documents.all().map((document) => reports.pathOf(document)));
  });

  documents.onDidOpen(({ document }) => {
    updateBuffer(document);
    publisher.schedule();
    scan.markChanged([reports.pathOf(document)]);
    void warmUp(session, document);
    const installed = findPluginVersion(reports.pathOf(document));
    if (installed !== null && installed !== VERSION)
      window.warnOnce(window.texts.otherVersion(installed, VERSION));
  });

  documents.onDidChangeContent(({ document }) => {
    // The event also follows each `didOpen`.
    if (versions.get(document) === document.version) return;
    updateBuffer(document);
    replays.clear();
    const path = reports.pathOf(document);
    void window.settingsOf(path).then(({ run }) => {
      if (run === 'onSave') removeEndedFindings();
      else {
        publisher.markEdited(document);
        scan.markEdited(path);
      }
    });
  });

  documents.onDidSave(({ document }) => {
    propagateDiskChange(session, [reports.pathOf(document)]);
  });

  documents.onDidClose(({ document }) => {
    const path = reports.pathOf(document);
    // The file may still be open through a link.
    const twin = documents.all().find((other) => reports.pathOf(other) === path);
    if (twin) updateBuffer(twin);
    else threads.setBuffer(path, null);
    propagateDiskChange(session, [path]);
    setTimeout(() => {
      if (documents.all().length === 0 && !scan.isActive) threads.stopIfIdle();
    }, IDLE_MS).unref();
  });
}

/** Loads the parser ahead of time for a file that uses Redis, where a lock may be written next. */
async function warmUp({ reports, threads }: Session, document: TextDocument): Promise<void> {
  if (!/redis/i.test(document.getText())) return;
  const { state, target } = await reports.of(document, { isBackground: true });
  if (target && state === 'clean') await threads.run('warmUp', target, { isBackground: true });
}
