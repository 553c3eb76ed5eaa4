/** Starts workspace scans and shows their results. The server follows edits; the client tells it when files come and go. */
import {
  commands,
  Disposable,
  l10n,
  ProgressLocation,
  Uri,
  window,
  workspace,
  type CancellationToken,
  type Progress,
} from 'vscode';
import { State } from 'vscode-languageclient/node';
import { isInstalled } from '../protocol/languages.ts';
import {
  ListFilesRequest,
  ScanFilesNotification,
  ScanProgress,
  ScanRequest,
  type ScannedFile,
  type ScanResult,
} from '../protocol/messages.ts';
import type { Findings } from './findings.ts';
import { LocksView } from './locks/view.ts';
import type { Server } from './server.ts';

/** A change of branch creates and deletes many files at once. */
const PAUSE_MS = 300;

export class WorkspaceScan implements Disposable {
  readonly #server: Server;
  readonly #findings: Findings;
  readonly #view: LocksView;
  readonly #subscriptions: Disposable;
  #isActive = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(server: Server, findings: Findings) {
    this.#server = server;
    this.#findings = findings;
    this.#view = new LocksView(server);
    // Any name may be a folder, whose files get no events of their own.
    const watcher = workspace.createFileSystemWatcher('**/*');
    const relist = (uri?: Uri): void => {
      if (!this.#isActive || (uri && isInstalled(uri.path))) return;
      clearTimeout(this.#timer);
      // A request fails only if the server has ended, and its restart lists the files again.
      this.#timer = setTimeout(() => void this.#sendFiles().catch(() => undefined), PAUSE_MS);
    };
    this.#subscriptions = Disposable.from(
      this.#view,
      watcher,
      watcher.onDidCreate(relist),
      watcher.onDidDelete(relist),
      watcher.onDidChange((uri) => {
        if (uri.path.endsWith('/.gitignore')) relist(uri);
      }),
      workspace.onDidChangeWorkspaceFolders(() => {
        relist();
      }),
      server.onDidChangeState((state) => {
        if (state !== State.Running) return;
        this.#clearResults();
        relist();
      }),
      server.onDidUpdateScan((update) => {
        if (!this.#isActive) return;
        this.#showFindings(update.results);
        this.#view.update(update.isComplete ? update : null);
      }),
    );
  }

  /** Scans without a summary, which repeats no finished analysis. False if the scan was cancelled, or had no files. */
  async complete(): Promise<boolean> {
    return (await this.#scanWithProgress())?.cancelled === false;
  }

  async run(): Promise<void> {
    const result = await this.#scanWithProgress();
    if (!result) return;
    await this.#view.reveal();
    await showSummary(result);
  }

  dispose(): void {
    clearTimeout(this.#timer);
    this.#subscriptions.dispose();
  }

  async #scanWithProgress(): Promise<ScanResult | undefined> {
    const options = {
      location: ProgressLocation.Notification,
      title: l10n.t('Looking for wrong locks'),
      cancellable: true,
    };
    return window.withProgress(options, this.#scan.bind(this));
  }

  async #scan(
    progress: Progress<{ increment: number; message: string }>,
    token: CancellationToken,
  ): Promise<ScanResult | undefined> {
    if (!workspace.workspaceFolders?.length) {
      void askForFolder();
      return undefined;
    }
    const { client } = this.#server;
    await client.start();
    const uris = await client.sendRequest(ListFilesRequest);
    if (token.isCancellationRequested) return undefined;
    if (uris.length === 0) {
      void window.showInformationMessage(
        l10n.t('No JavaScript, TypeScript, Go, Java, Python or Lua files in this window.'),
      );
      return undefined;
    }
    this.#findings.scanned.clear();
    this.#isActive = true;
    let reported = 0;
    const partialResultToken = crypto.randomUUID();
    const listener = client.onProgress(ScanProgress, partialResultToken, ({ looked, results }) => {
      const increment = ((looked - reported) / uris.length) * 100;
      progress.report({ increment, message: l10n.t('{0} of {1} files', looked, uris.length) });
      reported = looked;
      this.#showFindings(results);
    });
    try {
      return await client.sendRequest(ScanRequest, { uris, partialResultToken }, token);
    } finally {
      listener.dispose();
    }
  }

  async #sendFiles(): Promise<void> {
    const { client } = this.#server;
    if (!client.isRunning()) return;
    const uris = this.#isActive ? await client.sendRequest(ListFilesRequest) : [];
    await client.sendNotification(ScanFilesNotification, { uris });
  }

  #showFindings(results: readonly ScannedFile[]): void {
    const converter = this.#server.client.protocol2CodeConverter;
    for (const { uri, diagnostics } of results)
      this.#findings.scanned.set(
        Uri.parse(uri),
        diagnostics.map((each) => converter.asDiagnostic(each)),
      );
  }

  #clearResults(): void {
    this.#findings.scanned.clear();
    this.#view.update(null);
  }
}

async function askForFolder(): Promise<void> {
  const message = l10n.t('Open a folder to scan it. Open files are checked as you type.');
  if (await window.showInformationMessage(message, l10n.t('Open Folder')))
    await commands.executeCommand('vscode.openFolder');
}

async function showSummary(result: ScanResult): Promise<void> {
  const { findings, files, looked, unchecked, suppressed, ms, cancelled } = result;
  const skipped = result.skipped.reduce((sum, { count }) => sum + count, 0);
  if (skipped === looked && !cancelled) {
    const reasons = result.skipped.map(({ reason }) => reason).join(' ');
    await window.showWarningMessage(l10n.t('No file was checked. {0}', reasons));
    return;
  }
  const facts = [findings, files, looked - skipped, (ms / 1000).toFixed(1)];
  let message = cancelled
    ? l10n.t('Cancelled. Findings so far: {0}, in {1} of {2} files ({3} s).', ...facts)
    : l10n.t('Findings: {0}, in {1} of {2} files ({3} s).', ...facts);
  if (suppressed > 0) message = l10n.t('{0} Suppressed findings: {1}.', message, suppressed);
  if (unchecked > 0) message = l10n.t('{0} Files not fully checked: {1}.', message, unchecked);
  if (skipped > 0) message = l10n.t('{0} Skipped files: {1}.', message, skipped);
  const show = l10n.t('Show Problems');
  const choice = await window.showInformationMessage(message, ...(findings > 0 ? [show] : []));
  if (choice === show) await commands.executeCommand('workbench.actions.view.problems');
}
