/** What the repairs of one Go file share. */
import type { Node as Syntax } from 'web-tree-sitter';
import { apply } from '../../../fixes/applied.js';
import type { Edit, Repair } from '../../../fixes/repair.js';
import type { Neighbours } from '../../files.js';
import { helpersFor, type Helpers } from '../../repairs/helpers.js';
import type { GoFile } from '../file.js';
import type { Module } from '../module.js';
import { tokenMaker } from './helpers.js';
import { importsOf, type Imports } from './imports.js';

const LOGRUS = 'github.com/sirupsen/logrus';
const UUID = 'github.com/google/uuid';

export interface Setting {
  readonly root: Syntax;
  readonly file: GoFile;
  readonly others: Neighbours;
  readonly module: Module;
  readonly imports: Imports;
  readonly helpers: Helpers;
}

export const settingOf = (root: Syntax, file: GoFile, others: Neighbours, module: Module): Setting => ({
  root,
  file,
  others,
  module,
  imports: importsOf(root),
  helpers: helpersFor(root.text, { texts: [...others.values()], names: new Set(file.others.names.keys()) }),
});

/** Writes a text that no other request has. */
export const newToken = ({ module, imports, helpers }: Setting): string =>
  module.hasUuid || imports.has(UUID)
    ? `${imports.use(UUID)}.NewString()`
    : helpers.call(tokenMaker(imports), []);

/** Writes a context that goes on when another one ends. */
export const lastingContext = (context: string, { module, imports }: Setting): string => {
  const name = imports.use('context');
  return module.hasWithoutCancel ? `${name}.WithoutCancel(${context})` : `${name}.Background()`;
};

/** Writes a statement that tells of `err`; without the key where only a helper knows that. */
export function tellOf(key: string | null, { imports }: Setting): string {
  const log = imports.use(imports.has(LOGRUS) ? LOGRUS : 'log');
  return key === null
    ? `${log}.Printf("lock lost or not released: %v", err)`
    : `${log}.Printf("lock %s lost or not released: %v", ${key}, err)`;
}

/** Null for edits that overlap. */
export function repairWith(
  title: Repair['title'],
  edits: readonly Edit[],
  { root: { text }, imports, helpers }: Setting,
): Repair | null {
  const added = helpers.added().map((one) => `\n${one}`);
  const all = [...edits, { range: [text.length, text.length] as const, text: added.join('') }];
  const repaired = apply(text, all);
  return (
    repaired && { edits: [...imports.edits(repaired.text), ...all], safe: false, runtimeFound: true, title }
  );
}
