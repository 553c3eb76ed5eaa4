/** A document that is open in an editor. */
import {
  CodeActionRequest,
  CodeActionTriggerKind,
  DidChangeTextDocumentNotification,
  DidCloseTextDocumentNotification,
  DidSaveTextDocumentNotification,
  DocumentDiagnosticRequest,
  HoverRequest,
  type CodeAction,
  type Diagnostic,
  type DocumentDiagnosticReport,
  type Hover,
  type ProtocolConnection,
  type Range,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';

export class OpenDocument {
  readonly #connection: ProtocolConnection;
  #document: TextDocument;

  constructor(connection: ProtocolConnection, uri: string, languageId: string, text: string) {
    this.#connection = connection;
    this.#document = TextDocument.create(uri, languageId, 1, text);
  }

  get uri(): string {
    return this.#document.uri;
  }

  get text(): string {
    return this.#document.getText();
  }

  textAt(range: Range): string {
    return this.#document.getText(range);
  }

  rangeOf(part: string): Range {
    const start = this.text.indexOf(part);
    if (start < 0) throw new Error(`the text does not hold ${part}`);
    return { start: this.#document.positionAt(start), end: this.#document.positionAt(start + part.length) };
  }

  async diagnostics(): Promise<Diagnostic[]> {
    const report = await this.report();
    if (report.kind !== 'full') throw new Error(`asked for no earlier result, got ${report.kind}`);
    return report.items;
  }

  report(previousResultId?: string): Promise<DocumentDiagnosticReport> {
    return this.#connection.sendRequest(DocumentDiagnosticRequest.type, {
      textDocument: { uri: this.uri },
      ...(previousResultId !== undefined && { previousResultId }),
    });
  }

  async codeActions(
    range: Range,
    only?: string[],
    triggerKind: CodeActionTriggerKind = CodeActionTriggerKind.Automatic,
  ): Promise<CodeAction[]> {
    const actions = await this.#connection.sendRequest(CodeActionRequest.type, {
      textDocument: { uri: this.uri },
      range,
      context: { diagnostics: [], triggerKind, ...(only && { only }) },
    });
    return (actions ?? []).filter((action): action is CodeAction => 'kind' in action);
  }

  /** The edits of fix on save, without its time limit. */
  fixAll(): Promise<CodeAction[]> {
    return this.codeActions(this.rangeOf(''), ['source.fixAll.lockproof'], CodeActionTriggerKind.Invoked);
  }

  hover(part: string): Promise<Hover | null> {
    const { start } = this.rangeOf(part);
    return this.#connection.sendRequest(HoverRequest.type, {
      textDocument: { uri: this.uri },
      position: start,
    });
  }

  /** Replaces the whole text, as typing would, step by step. */
  async change(text: string): Promise<void> {
    const { uri, languageId, version } = this.#document;
    this.#document = TextDocument.create(uri, languageId, version + 1, text);
    await this.#connection.sendNotification(DidChangeTextDocumentNotification.type, {
      textDocument: { uri, version: version + 1 },
      contentChanges: [{ text }],
    });
  }

  /** Does what an editor does when its user chooses the action. */
  async apply(action: CodeAction): Promise<void> {
    for (const change of action.edit?.documentChanges ?? []) {
      if (!('edits' in change)) throw new Error(`unexpected ${change.kind}`);
      const { uri, version } = change.textDocument;
      if (uri !== this.uri || version !== this.#document.version) {
        throw new Error(`the edit is for ${uri} in version ${version ?? 'unknown'}`);
      }
      const edits = change.edits.filter((edit) => 'newText' in edit);
      await this.change(TextDocument.applyEdits(this.#document, edits));
    }
  }

  async save(): Promise<void> {
    await this.#connection.sendNotification(DidSaveTextDocumentNotification.type, {
      textDocument: { uri: this.uri },
    });
  }

  async close(): Promise<void> {
    await this.#connection.sendNotification(DidCloseTextDocumentNotification.type, {
      textDocument: { uri: this.uri },
    });
  }
}
