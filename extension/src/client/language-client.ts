/** Configures the language client: documents, diagnostics, middleware and the restart policy. */
import { join } from 'node:path';
import {
  CodeAction,
  Uri,
  workspace,
  type Command,
  type Diagnostic,
  type DiagnosticCollection,
  type ExtensionContext,
  type LogOutputChannel,
} from 'vscode';
import {
  CloseAction,
  DiagnosticPullMode,
  ErrorAction,
  LanguageClient,
  TransportKind,
  vsdiag,
  type LanguageClientOptions,
} from 'vscode-languageclient/node';
import { EDITOR_LANGUAGES } from '../protocol/languages.ts';
import type { InitializationOptions } from '../protocol/messages.ts';
import { FIX_FINDING, LOCKPROOF, NOT_A_LOCK, REVIEW_FIX, SHOW_RACE, SHOW_REPAIR } from '../protocol/names.ts';
import type { Findings } from './findings.ts';
import { openRulePage, ruleOfPage } from './rule-pages.ts';

/** Editable documents: not the old side of a diff, nor a chat input. */
const SCHEMES = ['file', 'untitled', 'vscode-notebook-cell'];

export const DOCUMENTS = SCHEMES.flatMap((scheme) =>
  Object.keys(EDITOR_LANGUAGES).map((language) => ({ scheme, language })),
);

/** @param onGiveUp called when the server has crashed too often to restart */
export function createClient(
  context: ExtensionContext,
  log: LogOutputChannel,
  findings: Findings,
  onGiveUp: () => void,
): LanguageClient {
  const module = context.asAbsolutePath(join('dist', 'server.js'));
  const options: LanguageClientOptions = {
    documentSelector: DOCUMENTS,
    outputChannel: log,
    markdown: { isTrusted: { enabledCommands: [FIX_FINDING, SHOW_RACE, SHOW_REPAIR] } },
    initializationOptions: (): InitializationOptions => ({
      trusted: workspace.isTrusted,
      drawsRace: true,
    }),
    // The library decides whether to restart. Its own messages are not translated, so they are marked as handled.
    errorHandler: {
      error: () => ({ action: ErrorAction.Continue, handled: true }),
      async closed() {
        const { action } = await restartPolicy.closed();
        if (action === CloseAction.DoNotRestart) onGiveUp();
        return { action, handled: true };
      },
    },
    diagnosticCollectionProvider: {
      // The client calls only `set` and `delete` on a collection.
      create: () => findings.open as unknown as DiagnosticCollection,
      dispose: () => {
        findings.open.clear();
      },
    },
    diagnosticPullOptions: {
      onChange: true,
      onSave: true,
      filter: ({ uri }, mode) =>
        mode === DiagnosticPullMode.onType &&
        workspace.getConfiguration(LOCKPROOF, uri).get('run') === 'onSave',
    },
    middleware: {
      window: {
        async showDocument(params, token, next) {
          const rule = ruleOfPage(params.uri);
          if (rule === null) return next(params, token);
          await openRulePage(rule, context.extensionUri);
          return { success: true };
        },
      },
      // If a document closes during a pull while its tab stays, the client pulls again. That empty answer would hide the scan's findings.
      provideDiagnostics: (document, previousResultId, token, next) =>
        isOpen(document instanceof Uri ? document : document.uri)
          ? next(document, previousResultId, token)
          : { kind: vsdiag.DocumentDiagnosticReportKind.unChanged, resultId: '' },
      async provideCodeActions(document, range, context, token, next) {
        const actions = (await next(document, range, context, token)) ?? [];
        const isShown = (finding: Diagnostic) => findings.shows(document.uri, finding);
        // An extension that shows a finding also fixes it, but only within its file.
        const isDuplicate = (action: Command | CodeAction) =>
          action instanceof CodeAction &&
          action.kind?.value !== NOT_A_LOCK &&
          action.edit?.size === 1 &&
          action.edit.has(document.uri) &&
          action.diagnostics?.length &&
          !action.diagnostics.some(isShown);
        return actions.filter((action) => !isDuplicate(action)).map(withCommandFirst);
      },
    },
  };
  const server = { module, transport: TransportKind.ipc };
  const client = new LanguageClient(LOCKPROOF, 'Lockproof', server, options);
  const restartPolicy = client.createDefaultErrorHandler();
  return client;
}

function withCommandFirst(action: Command | CodeAction): Command | CodeAction {
  if (!(action instanceof CodeAction) || !action.edit || !action.command) return action;
  const command = { command: REVIEW_FIX, title: action.title, arguments: [action.command, action.edit] };
  return Object.assign(action, { command, edit: undefined });
}

const isOpen = (uri: Uri): boolean =>
  workspace.textDocuments.some((document) => document.uri.toString() === uri.toString());
