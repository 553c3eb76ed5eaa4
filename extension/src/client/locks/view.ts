/** The "Redis Locks" view. It appears once a scan has something to list. */
import { commands, EventEmitter, TreeItem, window, type Disposable } from 'vscode';
import type { ScanUpdate } from '../../protocol/messages.js';
import { LOCKPROOF } from '../../protocol/names.js';
import { createLockRow, createUncheckedRow, type Row } from './rows.js';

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

  update({ locks, unchecked }: Omit<ScanUpdate, 'results'>): void {
    this.#rows = [
      ...locks.map(createLockRow),
      ...(unchecked.length > 0 ? [createUncheckedRow(unchecked)] : []),
    ];
    this.#changed.fire();
    void this.#updateVisibility();
  }

  async reveal(): Promise<void> {
    await this.#updateVisibility();
    if (this.#rows.length > 0) await commands.executeCommand(`${VIEW}.focus`, { preserveFocus: true });
  }

  dispose(): void {
    this.#view.dispose();
    this.#changed.dispose();
  }

  async #updateVisibility(): Promise<void> {
    await commands.executeCommand('setContext', `${LOCKPROOF}.hasLocks`, this.#rows.length > 0);
  }
}
