/** All commands. They exist from the start, whatever state the server is in. */
import {
  commands,
  env,
  l10n,
  version,
  window,
  type Disposable,
  type ExtensionContext,
  type LogOutputChannel,
} from 'vscode';
import { DebugInfoRequest } from '../protocol/messages.js';
import { LOCKPROOF } from '../protocol/names.js';
import { deprecatedCommands } from './deprecated.js';
import { openExample } from './example.js';
import { fixAll } from './fix-all.js';
import { scanWorkspace, type Scanned } from './scan/scan.js';
import type { Server } from './server.js';

const SAID_MS = 5_000;

export function registerCommands(
  context: ExtensionContext,
  log: LogOutputChannel,
  server: Server,
  scanned: Scanned,
): Disposable[] {
  const handlers: Record<string, (...values: never[]) => unknown> = {
    scanWorkspace: () => scanWorkspace(server, scanned),
    ...deprecatedCommands(context, scanned),
    fixAll,
    openExample,
    restartServer: () => server.restart(),
    showOutput: () => {
      log.show();
    },
    copyDebugInfo: async () => {
      await env.clipboard.writeText(await debugInfo(context, server));
      window.setStatusBarMessage(l10n.t('Lockproof: the debug information is in the clipboard'), SAID_MS);
    },
  };
  return Object.entries(handlers).map(([name, handler]) =>
    commands.registerCommand(`${LOCKPROOF}.${name}`, handler),
  );
}

/** A report to paste into an issue. It says something even when the server does not. */
async function debugInfo({ extension }: ExtensionContext, { client }: Server): Promise<string> {
  const { version: own } = extension.packageJSON as { version: string };
  const head = `Lockproof ${own}, ${env.appName} ${version}, ${env.language}`;
  const rest = await client.sendRequest(DebugInfoRequest.type).then(
    ({ markdown }) => markdown,
    (error: unknown) => `The server does not answer: ${String(error)}`,
  );
  return `${head}\n\n${rest}`;
}
