/** Connects the editor's events and requests to the parts of the server. */
import {
  CodeActionKind,
  TextDocuments,
  TextDocumentSyncKind,
  type Connection,
  type ServerCapabilities,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import {
  AnnotateRequest,
  DebugInfoRequest,
  ListFilesRequest,
  OpenLocksRequest,
  ScanFilesNotification,
  ScanProgress,
  ScanRequest,
  StatusNotification,
} from '../protocol/messages.ts';
import { ADD_RUNTIME, EXPLAIN, FIX_ALL, FIX_LOCKS, LOCKPROOF } from '../protocol/names.ts';
import { AnalysisThreads } from './analysis/threads.ts';
import { withPreview } from './answers/code-actions.ts';
import { collectDebugInfo } from './answers/debug-info.ts';
import { ConfigProblems } from './config-problems.ts';
import { handleFindingRequests } from './finding-requests.ts';
import { handleFixCommands } from './fix-commands.ts';
import { uriOf } from './folders.ts';
import { Publisher } from './publisher.ts';
import { Replays } from './replays.ts';
import { Reports } from './reports.ts';
import { Scan } from './scan.ts';
import { followDocuments, listOpenTargets, propagateDiskChange, type Session } from './session.ts';
import { VERSION } from './version.ts';
import { Window } from './window.ts';

const listCapabilities = ({ pullsDiagnostics, isExtension }: Window): ServerCapabilities => ({
  textDocumentSync: { openClose: true, change: TextDocumentSyncKind.Incremental, save: true },
  codeActionProvider: { codeActionKinds: [CodeActionKind.QuickFix, FIX_ALL] },
  hoverProvider: true,
  workspace: { workspaceFolders: { supported: true, changeNotifications: true } },
  ...(pullsDiagnostics && {
    // VS Code would pull all tabs again during typing. The publisher asks for that once it has stopped.
    diagnosticProvider: {
      identifier: LOCKPROOF,
      interFileDependencies: !isExtension,
      workspaceDiagnostics: false,
    },
  }),
  // The extension registers the commands itself, so that a restarted server cannot register them twice.
  ...(!isExtension && { executeCommandProvider: { commands: [EXPLAIN, ADD_RUNTIME, FIX_LOCKS] } }),
});

/** The caller starts the connection. */
export function serve(connection: Connection): void {
  const session = createSession(connection);
  const { documents, window, reports, publisher } = session;
  connection.onInitialize((params) => {
    window.initialize(params);
    return { serverInfo: { name: LOCKPROOF, version: VERSION }, capabilities: listCapabilities(window) };
  });
  connection.onInitialized(() => {
    window.subscribe();
  });
  connection.languages.diagnostics.on((params, token) => publisher.pull(params, token));
  connection.onRequest(DebugInfoRequest, () =>
    collectDebugInfo(
      window,
      documents.all().flatMap((document) => reports.statusOf(document) ?? []),
    ),
  );
  handleFindingRequests(session);
  handleFixCommands(session);
  handleScanRequests(session);
  followDocuments(session);
  documents.listen(connection);
}

function createSession(connection: Connection): Session {
  const documents = new TextDocuments(TextDocument);
  const configProblems = new ConfigProblems(connection, (path): string => uriOf(path, window.folders));
  const replays = new Replays(connection);
  const threads = new AnalysisThreads({
    log: (line) => {
      connection.console.error(line);
    },
    onConfigRead: (path, mistake) => {
      configProblems.update(path, mistake, window.texts);
    },
  });
  const window = new Window(connection, {
    onSettingsChanged: () => {
      configProblems.clear();
      replays.clear();
      threads.invalidate('settings');
      publisher.refresh();
      scan.markChanged();
    },
    onFilesChanged: (paths) => {
      replays.clear();
      propagateDiskChange(session, paths);
    },
  });
  const reports = new Reports(threads, window, (status, document) => {
    const { uri, state, reason = '' } = status;
    // An analysis can finish after its document was closed, and then describes the disk.
    if (documents.get(uri) !== document) return;
    void connection.sendNotification(StatusNotification, status);
    if (state === 'failed' || state === 'quarantined')
      connection.console.error(`Checking ${uri} failed: ${reason}`);
  });
  const publisher = new Publisher(documents, reports, window);
  const scan = new Scan(threads, window);
  const session = { connection, documents, threads, window, reports, replays, publisher, scan };
  return session;
}

function handleScanRequests(session: Session): void {
  const { connection, scan, publisher, threads, window } = session;
  connection.onRequest(ListFilesRequest, () =>
    threads.run('listFiles', { folders: window.folders, language: window.language }),
  );
  connection.onRequest(ScanRequest, ({ uris, partialResultToken }, token) => {
    publisher.schedule();
    return scan.run(uris, token, (part) => {
      if (partialResultToken !== undefined)
        void connection.sendProgress(ScanProgress, partialResultToken, part);
    });
  });
  connection.onNotification(ScanFilesNotification, ({ uris }) => {
    scan.setFiles(uris);
  });
  connection.onRequest(OpenLocksRequest, async (token) =>
    threads.run(
      'listLocks',
      { targets: await listOpenTargets(session, token) },
      { token, isBackground: true },
    ),
  );
  connection.onRequest(AnnotateRequest, async (params, token) => {
    threads.invalidate('disk');
    const targets = scan.isActive ? scan.listTargets() : await listOpenTargets(session, token);
    const edits = await threads.run('annotateLock', { ...params, targets }, { token });
    if (edits.length <= 1) return edits[0] ? { documentChanges: edits } : null;
    return withPreview({ title: `lockproof: ${params.annotation}`, edits }, window);
  });
}
