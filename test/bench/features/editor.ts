/** The features of the editor. Each gets a new language server, so that none profits from the work of another. */
import { readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { EDITOR_LANGUAGES } from '../../../extension/src/protocol/languages.ts';
import {
  FixRequest,
  ListFilesRequest,
  ScanRequest,
  ScanUpdateNotification,
} from '../../../extension/src/protocol/messages.ts';
import { LanguageServer } from '../../extension/support/language-server.ts';
import type { OpenDocument } from '../../extension/support/open-document.ts';
import { buildProject } from '../../support/project.ts';
import { cpuMsOf, peakMemoryMbOf } from '../editor/cpu.ts';
import type { Feature, ProjectCopy } from './copy.ts';

/** @param restartClock leaves the work so far out of the result */
type Action = (server: LanguageServer, copy: ProjectCopy, restartClock: () => void) => Promise<unknown>;

const inNewServer =
  (act: Action): Feature =>
  async (copy, checkout) => {
    using cache = buildProject();
    let start = { cpuMs: 0, wallMs: performance.now() };
    const server = await LanguageServer.start(copy.folder, {
      bundle: join(checkout, 'extension/dist/server.js'),
      env: { ...process.env, LOCKPROOF_CACHE_DIR: cache.folder },
      isExtension: true,
    });
    const pid = server.process.pid ?? 0;
    try {
      await act(server, copy, () => {
        start = { cpuMs: cpuMsOf(pid), wallMs: performance.now() };
      });
      return {
        cpu: (cpuMsOf(pid) - start.cpuMs) / 1000,
        wall: (performance.now() - start.wallMs) / 1000,
        megabytes: peakMemoryMbOf(pid),
      };
    } finally {
      await server.stop();
    }
  };

async function showFindings(server: LanguageServer, { folder, finding }: ProjectCopy): Promise<OpenDocument> {
  const { file } = finding;
  const [language = 'javascript'] =
    Object.entries(EDITOR_LANGUAGES).find(([, end]) => extname(file) === `.${end}`) ?? [];
  const document = await server.open(folder, file, language, readFileSync(join(folder, file), 'utf8'));
  if ((await document.diagnostics()).length === 0) throw new Error(`The editor shows no finding in ${file}`);
  return document;
}

export const EDITOR: Record<string, Feature> = {
  'first finding': inNewServer(showFindings),
  'quick fix': inNewServer(async (server, copy, restartClock) => {
    const { uri } = await showFindings(server, copy);
    const position = { line: copy.finding.line - 1, character: copy.finding.column - 1 };
    restartClock();
    const action = await server.connection.sendRequest(FixRequest, { textDocument: { uri }, position });
    if (!action && copy.finding.fixable) throw new Error(`The editor has no fix in ${copy.finding.file}`);
  }),
  'Fix All': inNewServer(async (server, copy, restartClock) => {
    const document = await showFindings(server, copy);
    restartClock();
    await document.fixAll();
  }),
  scan: inNewServer(async ({ connection }) => {
    connection.onNotification(ScanUpdateNotification, () => undefined);
    await connection.sendRequest(ScanRequest, { uris: await connection.sendRequest(ListFilesRequest) });
  }),
};
