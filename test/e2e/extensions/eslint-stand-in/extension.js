/** Runs the workspace's own ESLint on each TypeScript document, and shows and fixes its messages as the ESLint extension does. */
const { createRequire } = require('node:module');
const vscode = require('vscode');

const FIX_ALL = vscode.CodeActionKind.SourceFixAll.append('eslint');

exports.activate = ({ subscriptions }) => {
  const collection = vscode.languages.createDiagnosticCollection('eslint');
  const show = async (document) => collection.set(document.uri, (await lint(document)).map(toDiagnostic));
  let provider = provideFixAll();
  vscode.workspace.textDocuments.forEach(show);
  subscriptions.push(
    collection,
    vscode.workspace.onDidOpenTextDocument(show),
    vscode.workspace.onDidChangeTextDocument(({ document }) => show(document)),
    // VS Code applies the edits of the latest provider first.
    vscode.commands.registerCommand('eslint-stand-in.restart', () => {
      provider.dispose();
      provider = provideFixAll();
    }),
  );
};

async function lint(document) {
  const folder = vscode.workspace.getWorkspaceFolder(document.uri);
  if (document.languageId !== 'typescript' || !folder) return [];
  const cwd = folder.uri.fsPath;
  const { ESLint } = createRequire(`${cwd}/package.json`)('eslint');
  const [{ messages }] = await new ESLint({ cwd }).lintText(document.getText(), {
    filePath: document.uri.fsPath,
  });
  return messages;
}

function provideFixAll() {
  const provideCodeActions = async (document, _range, { only }) => {
    if (!only?.contains(FIX_ALL)) return [];
    const action = new vscode.CodeAction('Fix all', FIX_ALL);
    action.edit = new vscode.WorkspaceEdit();
    for (const { range, text } of (await lint(document)).flatMap(({ fix }) => fix ?? []))
      action.edit.replace(
        document.uri,
        new vscode.Range(...range.map((at) => document.positionAt(at))),
        text,
      );
    return [action];
  };
  return vscode.languages.registerCodeActionsProvider(
    { scheme: 'file', language: 'typescript' },
    { provideCodeActions },
    { providedCodeActionKinds: [FIX_ALL] },
  );
}

function toDiagnostic({ message, ruleId, line, column, endLine = line, endColumn = column }) {
  const range = new vscode.Range(line - 1, column - 1, endLine - 1, endColumn - 1);
  const diagnostic = new vscode.Diagnostic(range, message, vscode.DiagnosticSeverity.Error);
  diagnostic.source = 'eslint';
  diagnostic.code = { value: ruleId, target: vscode.Uri.parse('https://eslint.org') };
  return diagnostic;
}
