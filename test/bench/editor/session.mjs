// A language server as a process, driven as an editor drives it.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { pathToFileURL } from 'node:url';
import {
  createProtocolConnection,
  StreamMessageReader,
  StreamMessageWriter,
} from 'vscode-languageserver/node';

const CAPABILITIES = {
  textDocument: { diagnostic: { dynamicRegistration: true } },
  workspace: { configuration: true, workspaceFolders: true, diagnostics: { refreshSupport: true } },
};

/**
 * @param {string} server the script that speaks over standard input and output
 * @param {string} folder the project
 * @param {(item: { section?: string }) => unknown} configure answers the server's questions for settings
 */
export async function startSession(server, folder, configure) {
  const child = spawn(process.execPath, [server, '--stdio'], {
    cwd: folder,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const connection = createProtocolConnection(
    new StreamMessageReader(child.stdout),
    new StreamMessageWriter(child.stdin),
  );
  connection.onRequest('workspace/configuration', ({ items }) => items.map(configure));
  connection.onRequest('client/registerCapability', () => null);
  connection.onRequest('workspace/diagnostic/refresh', () => null);
  connection.listen();
  const uri = pathToFileURL(folder).href;
  await connection.sendRequest('initialize', {
    processId: process.pid,
    rootUri: uri,
    workspaceFolders: [{ uri, name: 'shop' }],
    capabilities: CAPABILITIES,
  });
  await connection.sendNotification('initialized', {});

  const diagnosticsOf = async (document) => {
    const report = await connection.sendRequest('textDocument/diagnostic', {
      textDocument: { uri: document },
    });
    return report.items;
  };
  let version = 1;
  return {
    async open(name, text) {
      const document = `${uri}/${name}`;
      await connection.sendNotification('textDocument/didOpen', {
        textDocument: { uri: document, languageId: 'typescript', version, text },
      });
      return diagnosticsOf(document);
    },
    /** Types one character, and waits for what the server says of it. */
    async type(name, { line, character }, text) {
      const document = `${uri}/${name}`;
      const position = { line, character };
      await connection.sendNotification('textDocument/didChange', {
        textDocument: { uri: document, version: ++version },
        contentChanges: [{ range: { start: position, end: position }, text }],
      });
      return diagnosticsOf(document);
    },
    memoryMb: () =>
      Number(execFileSync('ps', ['-o', 'rss=', '-p', String(child.pid)], { encoding: 'utf8' })) / 1024,
    async end() {
      const exited = once(child, 'exit');
      connection.dispose();
      child.kill('SIGKILL');
      await exited;
    },
  };
}
