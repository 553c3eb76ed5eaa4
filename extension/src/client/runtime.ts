/** Helps to install the runtime, which is in no registry. */
import { env, l10n, Uri, window, workspace } from 'vscode';
import type { RuntimeInstall } from '../protocol/messages.js';

export async function addRuntime({ folder, tarball, command, instructions }: RuntimeInstall): Promise<void> {
  const choose = l10n.t('Choose the Tarball…');
  const copy = l10n.t('Copy the Command');
  const choice = await window.showInformationMessage(
    l10n.t('Add the lockproof runtime'),
    { modal: true, detail: instructions },
    choose,
    copy,
  );
  if (choice === copy) await env.clipboard.writeText(command);
  if (choice !== choose) return;
  const [source] = (await window.showOpenDialog({ filters: { npm: ['tgz'] } })) ?? [];
  if (!source) return;
  const cwd = Uri.parse(folder);
  const target = Uri.joinPath(cwd, tarball);
  if (source.path !== target.path) await workspace.fs.copy(source, target, { overwrite: true });
  const terminal = window.createTerminal({ name: 'Lockproof', cwd });
  terminal.show();
  terminal.sendText(command);
}
