/** The commands that edit code. */
import {
  commands,
  l10n,
  Range,
  Uri,
  ViewColumn,
  window,
  workspace,
  type CancellationToken,
  type Command,
  type TextDocument,
  type WorkspaceEdit as EditorEdit,
  type WorkspaceEditMetadata,
} from 'vscode';
import {
  CodeAction,
  CodeActionRequest,
  CodeActionTriggerKind,
  ExecuteCommandRequest,
  type LanguageClient,
  type Position,
  type WorkspaceEdit,
} from 'vscode-languageclient/node';
import {
  AnnotateRequest,
  FixesRequest,
  FixRequest,
  FixWorkspaceRequest,
  type AnnotateParams,
  type FindingParams,
} from '../protocol/messages.ts';
import { FIX_ALL, FIX_LOCKS } from '../protocol/names.ts';
import type { Row } from './locks/rows.ts';
import { showPlanning, showProgress } from './progress.ts';
import type { Server } from './server.ts';

/** `files.refactoring.autoSave` then saves an edit to several files, as it does for the menu of quick fixes. */
const LIKE_QUICK_FIX = { isRefactoring: true };

/** Asks the server itself, because `vscode.executeCodeActionProvider` drops an edit's request for a preview. */
export async function requestFixAll(
  client: LanguageClient,
  document: TextDocument,
  triggerKind: CodeActionTriggerKind,
  token?: CancellationToken,
): Promise<WorkspaceEdit | undefined> {
  const converter = client.code2ProtocolConverter;
  const params = {
    textDocument: converter.asTextDocumentIdentifier(document),
    range: converter.asRange(new Range(0, 0, document.lineCount, 0)),
    context: { diagnostics: [], only: [FIX_ALL], triggerKind },
  };
  const actions = await client.sendRequest(CodeActionRequest.type, params, token);
  return actions?.find((action) => CodeAction.is(action))?.edit;
}

export async function fixAll(server: Server): Promise<void> {
  const document = window.activeTextEditor?.document;
  if (!document) return;
  const edit = await showPlanning(server, (token) =>
    requestFixAll(server.client, document, CodeActionTriggerKind.Invoked, token),
  );
  // The server says what it has not fixed.
  if (edit && edit !== 'cancelled') await applyFix(server.client, edit);
}

/** Needs a complete scan. Leaves the files unsaved, so that each gets a tab and one undo reaches all of them. */
export async function fixWorkspace(server: Server): Promise<void> {
  const { client } = server;
  const edit = await showPlanning(server, (token) => client.sendRequest(FixWorkspaceRequest, token));
  if (edit && edit !== 'cancelled') await applyFix(client, edit);
}

/** The server sends the edit. */
export async function fixLocksOfHelper(server: Server, finding: FindingParams): Promise<void> {
  const params = { command: FIX_LOCKS, arguments: [finding] };
  await showPlanning(server, (token) => server.client.sendRequest(ExecuteCommandRequest.type, params, token));
}

async function applyFix(
  client: LanguageClient,
  edit: WorkspaceEdit | undefined,
  metadata?: WorkspaceEditMetadata,
): Promise<void> {
  if (edit && client.validateWorkspaceEdit(edit))
    await workspace.applyEdit(await client.protocol2CodeConverter.asWorkspaceEdit(edit), metadata);
  else void window.showInformationMessage(l10n.t('The code has changed. Choose the fix again.'));
}

/** "Fix" in the hover and in the race panel. */
export async function fixFinding(
  server: Server,
  uri: string,
  position: Position,
  findingId?: string,
): Promise<void> {
  await showSource(uri);
  await hideHover();
  const { client } = server;
  const params = { textDocument: { uri }, position, findingId };
  const action = await showPlanning(server, (token) => client.sendRequest(FixRequest, params, token));
  if (action !== 'cancelled') await runAction(client, action);
}

/** Stands in for the menu's fixes where planning them is costly. */
export async function chooseFix(server: Server, finding: FindingParams): Promise<void> {
  const { client } = server;
  const actions = await showPlanning(server, (token) => client.sendRequest(FixesRequest, finding, token));
  if (actions === 'cancelled') return;
  const items = actions.map((action) => ({ label: action.title, action }));
  const chosen = items.length > 1 ? await window.showQuickPick(items) : { action: actions[0] ?? null };
  if (chosen) await runAction(client, chosen.action);
}

async function runAction(client: LanguageClient, action: CodeAction | null): Promise<void> {
  if (action?.command) await runCommand(action.command);
  if (action?.edit || !action?.command) await applyFix(client, action?.edit, LIKE_QUICK_FIX);
}

/** For the menu. VS Code would run the command, which shows the caveats, only after the user has accepted the preview. */
export async function reviewFix(command: Command, edit: EditorEdit): Promise<void> {
  await runCommand(command);
  await workspace.applyEdit(edit, LIKE_QUICK_FIX);
}

const runCommand = ({ command, arguments: values }: Command) => commands.executeCommand(command, values?.[0]);

/** Runs a finding's command from a row of the view. The server answers for open documents only. */
export async function runOnLock(command: string, row: Row | undefined): Promise<void> {
  const finding = row?.finding;
  if (!finding) return;
  const { line, character } = finding.range.start;
  await showSource(finding.uri, new Range(line, character, line, character));
  await commands.executeCommand(command, finding.uri, finding.range.start);
}

/** "This is a lock" and "Not a lock" write a comment, so that ESLint and CI agree with the editor. */
export async function annotateLock(
  server: Server,
  row: Row | undefined,
  annotation: AnnotateParams['annotation'],
): Promise<void> {
  const first = row?.lock?.uses[0];
  if (!row?.lock || !first) return;
  const { client } = server;
  const converter = client.protocol2CodeConverter;
  await showSource(first.uri, converter.asRange(first.range));
  const params = { lockId: row.lock.id, annotation };
  const edit = await showProgress(server, { title: l10n.t('Analysing the lock') }, (token) =>
    client.sendRequest(AnnotateRequest, params, token),
  );
  if (edit === 'cancelled') return;
  if (edit && client.validateWorkspaceEdit(edit))
    await workspace.applyEdit(await converter.asWorkspaceEdit(edit));
  else
    void window.showInformationMessage(
      l10n.t('Add the comment “lockproof: {0}” above this statement by hand.', annotation),
    );
}

/** Shows a file where it is already visible, or else in the first column, which the race panel leaves free. */
export function showSource(uri: string, range?: Range): ReturnType<typeof window.showTextDocument> {
  const file = Uri.parse(uri);
  const visible = window.visibleTextEditors.find(
    ({ document }) => document.uri.toString() === file.toString(),
  );
  return window.showTextDocument(file, {
    viewColumn: visible?.viewColumn ?? ViewColumn.One,
    preview: false,
    ...(range && { selection: new Range(range.start, range.start) }),
  });
}

/** A hover stays open after a click on its link, and would cover the result. */
export async function hideHover(): Promise<void> {
  await commands.executeCommand('editor.action.hideHover');
}
