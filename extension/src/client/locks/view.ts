/** The "Redis Locks" view. While it has no rows, the manifest's welcome text offers a scan. */
import { commands, EventEmitter, TreeItem, window, type Disposable } from 'vscode';
import type { ScanUpdate } from '../../protocol/messages.js';
import { LOCKPROOF } from '../../protocol/names.js';
import { createLockRows, createUncheckedRow, type Row } from './rows.js';

const VIEW = `${LOCKPROOF}.locks`;

export class LocksView implements Disposable {
  #rows: Row[] = [];
  readonly #changed = new EventEmitter<void>();
  readonly #view = window.createTreeView<Row>(VIEW, {
    showCollapseAll: true,
    treeDataProvider: {
      onDidChangeTreeData: this.#changed.event,
      getChildren: (row) => (row ? row.children : this.#rows),
      getTreeItem: (row) => Object.assign(new TreeItem(''), row),
    },
  });

  /** @param update null until a scan has finished */
  update(update: Omit<ScanUpdate, 'results'> | null): void {
    const { locks = [], unchecked = [] } = update ?? {};
    this.#rows = [...createLockRows(locks), ...(unchecked.length > 0 ? [createUncheckedRow(unchecked)] : [])];
    this.#changed.fire();
    void commands.executeCommand('setContext', `${LOCKPROOF}.isScanned`, update !== null);
  }

  async reveal(): Promise<void> {
    if (this.#rows.length > 0) await commands.executeCommand(`${VIEW}.focus`, { preserveFocus: true });
  }

  dispose(): void {
    this.#view.dispose();
    this.#changed.dispose();
  }
}
