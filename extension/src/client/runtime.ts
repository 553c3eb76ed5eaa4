/** Installs the runtime, and then fixes a lock with it. */
import { CancellationTokenSource, commands, l10n, window, workspace } from 'vscode';
import { AddRuntimeRequest, type FindingParams } from '../protocol/messages.ts';
import { LOCKPROOF, withoutLinks } from '../protocol/names.ts';
import { fixFinding } from './fixes.ts';
import { showProgress } from './progress.ts';
import type { Server } from './server.ts';

export async function addRuntime(server: Server, finding: FindingParams): Promise<void> {
  const source = new CancellationTokenSource();
  const options = { title: l10n.t('Installing the lockproof runtime'), work: 'install', source } as const;
  const failure = await showProgress(server, options, (token) =>
    server.client.sendRequest(AddRuntimeRequest, finding, token),
  );
  if (failure === 'cancelled') return;
  if (failure === null)
    await fixFinding(server, finding.textDocument.uri, finding.position, finding.findingId);
  else if (source.token.isCancellationRequested) void window.showInformationMessage(withoutLinks(failure));
  else await showFailure(withoutLinks(failure));
}

async function showFailure(message: string): Promise<void> {
  const [button, command] = workspace.isTrusted
    ? [l10n.t('Show Output'), `${LOCKPROOF}.showOutput`]
    : [l10n.t('Manage Workspace Trust'), 'workbench.trust.manage'];
  if (await window.showErrorMessage(message, button)) await commands.executeCommand(command);
}
