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
  FixWorkspaceRequest,
  ScanFilesNotification,
  ScanRequest,
  ScanUpdateNotification,
  StatusNotification,
} from '../protocol/messages.js';
import { ADD_RUNTIME, EXPLAIN, FIX_ALL, FIX_LOCKS, LOCKPROOF } from '../protocol/names.js';
import { AnalysisThread } from './analysis/thread.js';
import { withPreview } from './answers/code-actions.js';
import { collectDebugInfo } from './answers/debug-info.js';
import { ConfigProblems } from './config-problems.js';
import { handleFindingRequests } from './finding-requests.js';
import { Publisher } from './publisher.js';
import { Reports } from './reports.js';
import { Scan } from './scan.js';
import { followDocuments, propagateDiskChange, type Session } from './session.js';
import { textsIn } from './texts.js';
import { VERSION } from './version.js';
import { Window } from './window.js';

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
  const { documents, window, thread, reports, publisher } = session;
  connection.onInitialize((params) => {
    window.initialize(params);
    return { serverInfo: { name: LOCKPROOF, version: VERSION }, capabilities: listCapabilities(window) };
  });
  connection.onInitialized(() => {
    window.subscribe();
  });
  connection.languages.diagnostics.on((params, token) => publisher.pull(params, token));
  connection.onRequest(DebugInfoRequest.type, () =>
    collectDebugInfo(
      window,
      documents.all().flatMap((document) => reports.statusOf(document) ?? []),
    ),
  );
  handleFindingRequests({
    connection,
    documents,
    window,
    thread,
    reportOf: async (uri, token) => {
      const document = documents.get(uri);
      return document ? reports.of(document, { token }) : { findings: [] };
    },
    estimateOf: (uri) => {
      const document = documents.get(uri);
      return document ? publisher.estimate(document) : null;
    },
    mayHaveFindings: (uri) => {
      const document = documents.get(uri);
      return document !== undefined && reports.statusOf(document)?.findings !== 0;
    },
  });
  handleScanRequests(connection, session);
  followDocuments(session);
  documents.listen(connection);
}

function createSession(connection: Connection): Session {
  const documents = new TextDocuments(TextDocument);
  const configProblems = new ConfigProblems(connection);
  const thread = new AnalysisThread({
    log: (line) => {
      connection.console.error(line);
    },
    onConfigRead: (path, mistake) => {
      configProblems.update(path, mistake, window.language);
    },
  });
  const window = new Window(connection, {
    onSettingsChanged: () => {
      configProblems.clear();
      thread.invalidate('settings');
      publisher.refresh();
      scan.markChanged();
    },
    onFilesChanged: (paths) => {
      propagateDiskChange(session, paths);
    },
  });
  const reports = new Reports(thread, window, {
    onStatus: (status, document) => {
      const { uri, state, reason = '' } = status;
      // An analysis can finish after its document was closed, and then describes the disk.
      if (documents.get(uri) !== document) return;
      void connection.sendNotification(StatusNotification.type, status);
      if (state === 'failed' || state === 'quarantined')
        connection.console.error(`Checking ${uri} failed: ${reason}`);
    },
  });
  const publisher = new Publisher(connection, documents, reports, window);
  const scan = new Scan(
    thread,
    window,
    (update) => void connection.sendNotification(ScanUpdateNotification.type, update),
  );
  const session = { documents, thread, window, reports, publisher, scan };
  return session;
}

function handleScanRequests(connection: Connection, { scan, publisher, thread, window }: Session): void {
  connection.onRequest(ScanRequest.type, ({ uris, partialResultToken }, token) => {
    publisher.schedule();
    return scan.run(uris, token, (part) => {
      if (partialResultToken !== undefined)
        void connection.sendProgress(ScanRequest.partialResult, partialResultToken, part);
    });
  });
  connection.onNotification(ScanFilesNotification.type, ({ uris }) => {
    scan.setFiles(uris);
  });
  connection.onRequest(FixWorkspaceRequest.type, async (token) => {
    const edits = await thread.run('fixWorkspace', { targets: scan.listTargets() }, { token });
    const title = textsIn(window.language).fixAll;
    return edits.length > 0 ? withPreview({ title, caveats: [], edits, raceTest: null }, window) : null;
  });
  connection.onRequest(AnnotateRequest.type, async (params) => {
    const edits = await scan.annotate(params);
    if (edits.length <= 1) return edits[0] ? { documentChanges: edits } : null;
    return withPreview(
      { title: `lockproof: ${params.annotation}`, caveats: [], edits, raceTest: null },
      window,
    );
  });
}
