/**
 * VS Code drops `source.fixAll.lockproof` from `editor.codeActionsOnSave` if a wider kind, such as `source.fixAll`, is also set.
 * The server does not answer the wider kind, so the fixes are applied here: after all code actions, and to the text they left.
 */
import {
  languages,
  TextDocumentSaveReason,
  workspace,
  type Disposable,
  type TextDocument,
  type TextEdit,
} from 'vscode';
import { CodeActionTriggerKind, type LanguageClient } from 'vscode-languageclient/node';
import { requestFixAll } from './fixes.ts';
import { DOCUMENTS } from './language-client.ts';
import { isDroppedOnSave } from './save-actions.ts';
import type { Server } from './server.ts';

export const fixOnSave = (server: Server): Disposable =>
  workspace.onWillSaveTextDocument((event) => {
    const { document, reason } = event;
    if (reason === TextDocumentSaveReason.AfterDelay || !server.client.isRunning()) return;
    const setting = workspace.getConfiguration('editor', document).get('codeActionsOnSave');
    const isExplicit = reason === TextDocumentSaveReason.Manual;
    if (languages.match(DOCUMENTS, document) > 0 && isDroppedOnSave(setting, isExplicit))
      // VS Code stops calling a listener that has failed a few times.
      event.waitUntil(requestEdits(server.client, document).catch(() => []));
  });

async function requestEdits(client: LanguageClient, document: TextDocument): Promise<TextEdit[]> {
  const edit = await requestFixAll(client, document, CodeActionTriggerKind.Automatic);
  return edit ? (await client.protocol2CodeConverter.asWorkspaceEdit(edit)).get(document.uri) : [];
}
