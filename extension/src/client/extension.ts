/** Entry point of the extension. The analysis runs in the server's process. */
import { window, type ExtensionContext } from 'vscode';
import { registerCommands } from './commands.ts';
import { Findings } from './findings.ts';
import { fixOnSave } from './fix-on-save.ts';
import { RacePanel } from './race/panel.ts';
import { WorkspaceScan } from './scan.ts';
import { Server } from './server.ts';
import { showStatus } from './status.ts';

let server: Server | undefined;

export function activate(context: ExtensionContext): void {
  const log = window.createOutputChannel('Lockproof', { log: true });
  const findings = new Findings(context.extensionUri);
  server = new Server(context, log, findings);
  const scan = new WorkspaceScan(server, findings);
  context.subscriptions.push(
    log,
    findings,
    scan,
    ...registerCommands(context, log, server, scan),
    fixOnSave(server),
    new RacePanel(server),
    ...showStatus(server, findings),
  );
  server.start();
}

export async function deactivate(): Promise<void> {
  await server?.stop();
}
