/** The "Redis Locks" view: the locks of the last scan, or else those of the open files. Without rows, the manifest's welcome text offers a scan. */
import {
  CancellationTokenSource,
  commands,
  Disposable,
  EventEmitter,
  l10n,
  languages,
  TreeItem,
  window,
  workspace,
} from 'vscode';
import { OpenLocksRequest, type ScanUpdate } from '../../protocol/messages.ts';
import { LOCKPROOF } from '../../protocol/names.ts';
import type { Server } from '../server.ts';
import { createLockRows, createSkippedRow, createUncheckedRow, type Row } from './rows.ts';

const VIEW = `${LOCKPROOF}.locks`;
/** Each keystroke has a document checked. */
const PAUSE_MS = 500;

export class LocksView implements Disposable {
  readonly #server: Server;
  #rows: Row[] = [];
  #isScanned = false;
  #timer: NodeJS.Timeout | undefined;
  #request: CancellationTokenSource | undefined;
  readonly #changed = new EventEmitter<void>();
  readonly #view = window.createTreeView<Row>(VIEW, {
    showCollapseAll: true,
    treeDataProvider: {
      onDidChangeTreeData: this.#changed.event,
      getChildren: (row) => (row ? row.children : this.#rows),
      getTreeItem: (row) => Object.assign(new TreeItem(''), row),
    },
  });
  readonly #subscriptions: Disposable;

  constructor(server: Server) {
    this.#server = server;
    const refresh = this.#scheduleOpenLocks.bind(this);
    this.#subscriptions = Disposable.from(
      this.#view,
      this.#changed,
      this.#view.onDidChangeVisibility(refresh),
      server.onDidCheck(refresh),
      languages.onDidChangeDiagnostics(refresh), // a helper may have changed on disk
      workspace.onDidCloseTextDocument(refresh),
    );
  }

  /** @param update null until a scan has finished */
  update(update: Omit<ScanUpdate, 'results'> | null): void {
    const { locks = [], unchecked = [], skipped = [], hasChecked } = update ?? {};
    this.#isScanned = update !== null;
    const others = [
      ...(unchecked.length > 0 ? [createUncheckedRow(unchecked)] : []),
      ...skipped.map(createSkippedRow),
    ];
    const summary = hasChecked
      ? l10n.t('The files that were checked have no Redis lock.')
      : l10n.t('No file was checked.');
    this.#show([...createLockRows(locks), ...others], locks.length === 0 ? summary : '');
    void commands.executeCommand('setContext', `${LOCKPROOF}.isScanned`, this.#isScanned);
    this.#scheduleOpenLocks();
  }

  async reveal(): Promise<void> {
    if (this.#rows.length > 0) await commands.executeCommand(`${VIEW}.focus`, { preserveFocus: true });
  }

  dispose(): void {
    this.#cancel();
    this.#subscriptions.dispose();
  }

  /** @param message stands above the rows, and would hide the welcome text if there are none */
  #show(rows: Row[], message: string): void {
    this.#rows = rows;
    this.#view.message = rows.length > 0 ? message : '';
    this.#changed.fire();
  }

  #cancel(): void {
    clearTimeout(this.#timer);
    this.#request?.cancel();
  }

  /** Joining the locks analyses further files, so a hidden view asks for nothing. */
  #scheduleOpenLocks(): void {
    this.#cancel();
    if (!this.#isScanned && this.#view.visible)
      this.#timer = setTimeout(() => void this.#showOpenLocks(), PAUSE_MS);
  }

  async #showOpenLocks(): Promise<void> {
    const { client } = this.#server;
    if (!client.isRunning()) return;
    const { token } = (this.#request = new CancellationTokenSource());
    try {
      const locks = await client.sendRequest(OpenLocksRequest, token);
      const message = l10n.t('Only the open files. Scan the workspace to list all locks.');
      if (!token.isCancellationRequested) this.#show(createLockRows(locks), message);
    } catch (error) {
      if (!token.isCancellationRequested) client.error('Listing the open locks failed', error, false);
    }
  }
}
