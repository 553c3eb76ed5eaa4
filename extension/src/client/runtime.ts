/** Installs the runtime, and then fixes a lock with it. */
import { commands, l10n, ProgressLocation, window } from 'vscode';
import { AddRuntimeRequest, type FindingParams } from '../protocol/messages.js';
import { LOCKPROOF } from '../protocol/names.js';
import { fixFinding } from './fixes.js';
import type { Server } from './server.js';

export async function addRuntime(server: Server, finding: FindingParams): Promise<void> {
  const failure = await window.withProgress(
    { location: ProgressLocation.Notification, title: l10n.t('Installing the lockproof runtime') },
    () => server.client.sendRequest(AddRuntimeRequest.type, finding),
  );
  if (failure === null)
    await fixFinding(server, finding.textDocument.uri, finding.position, finding.findingId);
  // A notification would turn `[text](target)` in the package manager's output into a link.
  else if (await window.showErrorMessage(failure.replaceAll('](', '] ('), l10n.t('Show Output')))
    await commands.executeCommand(`${LOCKPROOF}.showOutput`);
}
