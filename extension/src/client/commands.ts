/** Registers the commands at activation, so that they exist even if the server is down. */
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
import { ExecuteCommandRequest, type Position } from 'vscode-languageclient/node';
import { DebugInfoRequest, type FindingParams, type RepairByHand } from '../protocol/messages.ts';
import { EXPLAIN, FIX_FINDING, LOCKPROOF, SHOW_RACE, SHOW_REPAIR } from '../protocol/names.ts';
import { openExample } from './example.ts';
import {
  annotateLock,
  chooseFix,
  fixAll,
  fixFinding,
  fixLocksOfHelper,
  fixWorkspace,
  reviewFix,
  runOnLock,
} from './fixes.ts';
import type { Row } from './locks/rows.ts';
import { openRulePage } from './rule-pages.ts';
import { addRuntime } from './runtime.ts';
import type { WorkspaceScan } from './scan.ts';
import type { Server } from './server.ts';

const STATUS_MESSAGE_MS = 5_000;

export function registerCommands(
  context: ExtensionContext,
  log: LogOutputChannel,
  server: Server,
  scan: WorkspaceScan,
): Disposable[] {
  const handlers: Record<string, (...values: never[]) => unknown> = {
    scanWorkspace: () => scan.run(),
    fixAll: () => fixAll(server),
    fixWorkspace: async () => (await scan.complete()) && fixWorkspace(server),
    fixFinding: (uri: string, position: Position, id?: string) => fixFinding(server, uri, position, id),
    chooseFix: (finding: FindingParams) => chooseFix(server, finding),
    fixLocksOfHelper: (finding: FindingParams) => fixLocksOfHelper(server, finding),
    fixLock: (row?: Row) => runOnLock(FIX_FINDING, row),
    showLockRace: (row?: Row) => runOnLock(SHOW_RACE, row),
    addRuntime: (finding: FindingParams) => addRuntime(server, finding),
    markAsLock: (row?: Row) => annotateLock(server, row, 'lock'),
    markAsNotLock: (row?: Row) => annotateLock(server, row, 'not-a-lock'),
    explain: (explanation: { repair?: RepairByHand }) => explain(server, explanation),
    reviewFix,
    openExample,
    openRulePage: (rule: string) => openRulePage(rule, context.extensionUri),
    restartServer: () => server.restart(),
    showOutput: () => {
      log.show();
    },
    copyDebugInfo: async () => {
      await env.clipboard.writeText(await collectDebugInfo(context, server));
      window.setStatusBarMessage(
        l10n.t('Lockproof: debug information copied to the clipboard'),
        STATUS_MESSAGE_MS,
      );
    },
  };
  return Object.entries(handlers).map(([name, handler]) =>
    commands.registerCommand(`${LOCKPROOF}.${name}`, handler),
  );
}

async function explain({ client }: Server, explanation: { repair?: RepairByHand }): Promise<void> {
  const finding = explanation.repair?.finding;
  if (finding)
    await commands.executeCommand(SHOW_REPAIR, finding.textDocument.uri, finding.position, finding.findingId);
  else await client.sendRequest(ExecuteCommandRequest.type, { command: EXPLAIN, arguments: [explanation] });
}

/** A report to paste into an issue. It includes the versions even if the server is down. */
async function collectDebugInfo({ extension }: ExtensionContext, { client }: Server): Promise<string> {
  const { version: own } = extension.packageJSON as { version: string };
  const head = `Lockproof ${own}, ${env.appName} ${version}, ${env.language}`;
  const rest = await client.sendRequest(DebugInfoRequest).then(
    ({ markdown }) => markdown,
    (error: unknown) => `The server does not answer: ${String(error)}`,
  );
  return `${head}\n\n${rest}`;
}
