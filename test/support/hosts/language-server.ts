/** Opens projects in the editor's language server: one server for a whole test file, and a new project for each test. */
import { existsSync } from 'node:fs';
import { extname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeEach, onTestFinished } from 'vitest';
import {
  DidChangeWatchedFilesNotification,
  FileChangeType,
  TextDocumentEdit,
  type FileEvent,
  type TextEdit,
  type WorkspaceEdit,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { EDITOR_LANGUAGES } from '../../../extension/src/protocol/languages.ts';
import { LanguageServer } from '../../extension/support/language-server.ts';
import { createProject } from '../../extension/support/project.ts';

export async function shareServer(
  options?: Parameters<typeof LanguageServer.start>[1],
): Promise<LanguageServer> {
  const server = await LanguageServer.start([], options);
  // A test must not see what another caused, such as the warning of a save that timed out on a busy machine.
  beforeEach(() => {
    server.messages.length = 0;
    server.shown.length = 0;
  });
  afterAll(() => server.stop());
  return server;
}

export function createWorkspace(
  server: LanguageServer,
  files: Record<string, string> = {},
  project = createProject(),
) {
  onTestFinished(project.remove);
  for (const [name, text] of Object.entries(files)) project.write(name, text);
  const uriOf = (name: string): string => pathToFileURL(join(project.folder, name)).href;
  return {
    ...project,
    uriOf,
    open: async (name: string, text = project.read(name)) => {
      const language = Object.entries(EDITOR_LANGUAGES).find(([, end]) => extname(name) === `.${end}`);
      const document = await server.openUri(uriOf(name), language?.[0] ?? 'javascript', text);
      onTestFinished(() => document.close());
      return document;
    },
    /** Writes a file and reports it as a file watcher would. */
    changeOnDisk: (name: string, text: string): Promise<void> => {
      project.write(name, text);
      const changes: FileEvent[] = [{ uri: uriOf(name), type: FileChangeType.Changed }];
      return server.connection.sendNotification(DidChangeWatchedFilesNotification.type, { changes });
    },
    /** Applies an edit on disk, and returns the names of its files. */
    apply: (edit: WorkspaceEdit | null | undefined): string[] => {
      const changes = (edit?.documentChanges ?? []).filter((change) => TextDocumentEdit.is(change));
      const names = changes.map(({ textDocument: { uri }, edits }) => {
        const name = relative(project.folder, fileURLToPath(uri));
        const before = TextDocument.create(
          uri,
          '',
          0,
          existsSync(fileURLToPath(uri)) ? project.read(name) : '',
        );
        project.write(name, TextDocument.applyEdits(before, edits as TextEdit[]));
        return name;
      });
      return [...new Set(names)].sort();
    },
  };
}
