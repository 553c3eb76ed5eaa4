/** Scans the workspace on demand: says how far it is, can be cancelled, and tells what came out. */
import { commands, l10n, ProgressLocation, window } from 'vscode';
import type { ScanResult } from '../../protocol/messages.js';
import type { Findings } from '../findings.js';
import type { LockMap } from '../locks/lock-map.js';
import type { LocksView } from '../locks/tree.js';
import type { Server } from '../server.js';
import type { ScannedFiles } from './files.js';
import { lintFiles, type Listener } from './lint-files.js';

/** What a scan fills. */
export interface Scanned {
  readonly findings: Findings;
  readonly locks: LockMap;
  /** Opens with what was found. */
  readonly view: LocksView;
  readonly files: ScannedFiles;
}

/** Notes what a file holds now. */
export const keeperOf =
  ({ findings: { scanned }, locks }: Pick<Scanned, 'findings' | 'locks'>): Listener['onFile'] =>
  (uri, found, own) => {
    scanned.set(uri, found);
    locks.set(uri, own);
  };

export function clearScanResults({ findings, locks }: Scanned): void {
  findings.scanned.clear();
  locks.clear();
}

export async function scanWorkspace(server: Server, scanned: Scanned): Promise<void> {
  const title = l10n.t('Looking for wrong locks');
  const options = { location: ProgressLocation.Notification, title, cancellable: true };
  const result = await window.withProgress(options, async (progress, token) => {
    const files = await scanned.files.find(token);
    if (token.isCancellationRequested) return undefined;
    if (files.length === 0) {
      void window.showInformationMessage(
        l10n.t('No JavaScript, TypeScript, Go, Java, Python or Lua files in this window.'),
      );
      return undefined;
    }
    clearScanResults(scanned);
    let before = 0;
    return lintFiles(server, files, {
      token,
      onFile: keeperOf(scanned),
      onProgress: (looked) => {
        const increment = ((looked - before) / files.length) * 100;
        progress.report({ increment, message: l10n.t('{0} of {1} files', looked, files.length) });
        before = looked;
      },
    });
  });
  if (!result) return;
  await scanned.view.open();
  await tell(result);
}

async function tell({ findings, files, looked, ms, cancelled }: ScanResult): Promise<void> {
  const facts = [findings, files, looked, (ms / 1000).toFixed(1)];
  const message = cancelled
    ? l10n.t('Cancelled. Findings so far: {0}, in {1} of {2} files ({3} s).', ...facts)
    : l10n.t('Findings: {0}, in {1} of {2} files ({3} s).', ...facts);
  const show = l10n.t('Show Problems');
  const choice = await window.showInformationMessage(message, ...(findings > 0 ? [show] : []));
  if (choice === show) await commands.executeCommand('workbench.actions.view.problems');
}
