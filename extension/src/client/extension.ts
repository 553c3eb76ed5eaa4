/** Entry point of the extension. The analysis runs in the server's process. */
import { window, type ExtensionContext } from 'vscode';
import { registerCommands } from './commands.js';
import { Findings } from './findings.js';
import { fixOnSave } from './fix-on-save.js';
import { RacePanel } from './race/panel.js';
import { WorkspaceScan } from './scan.js';
import { Server } from './server.js';
import { showStatus } from './status.js';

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
