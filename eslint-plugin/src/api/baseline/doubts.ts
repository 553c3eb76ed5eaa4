/** A finding also vanishes if the analysis is incomplete. This finds the file that keeps a run from showing that one is gone. */
import { resolve } from 'node:path';
import type { Model } from '../../project/interfaces.ts';
import { MAX_FILE_BYTES } from '../../project/model.ts';
import type { FileSummary, Use } from '../../project/records/index.ts';
import { closureOf } from '../../support/groups.ts';
import { isScript } from '../../workspace/languages.ts';
import { listSpecifiers } from '../../workspace/module-facts.ts';
import { stored } from '../../workspace/stored.ts';
import type { Caller } from './callers.ts';
import { normalize } from './candidates.ts';
import type { Entry } from './format.ts';

export interface Doubt {
  readonly kind: 'missingImport' | 'undecided' | 'unread';
  readonly path: string;
}

export interface Analysis {
  readonly model: Model;
  readonly summaryOf: (path: string) => FileSummary;
  /** The uses of the undecided locks. */
  readonly undecided: readonly Use[];
}

/** @param record the entry itself, or one of its callers and references */
export function findDoubt(
  { model, summaryOf, undecided }: Analysis,
  entry: Entry,
  record: Caller | Entry,
): Doubt | null {
  const { store, index } = model.workspace;
  if (!store.isFile(record.file)) return null;
  const files = [...new Set([record.file, entry.file])].filter((path) => store.isFile(path));
  const summaries = files.map(summaryOf);
  const imported = closureOf(files, (path) => index.importsOf(path));
  // Some faults of a helper show only in the runs of its callers.
  const importers = index.dependentsOf(model.workspace.list(record.file), files);
  const isChecked = (path: string): boolean =>
    model.files.isApplicationCode(path) && !model.workspace.configOf(path).excludes(path);
  const related = [
    ...summaries.flatMap(({ dependencies }) => dependencies),
    ...imported,
    ...importers.filter(isChecked),
  ];
  const unread = related.find((path) => {
    model.trim();
    return isUnreadable(model, path);
  });
  if (unread) return { kind: 'unread', path: unread };

  // The remaining doubts may last for good, so they keep no entry whose code has been rewritten.
  if (!normalize(store.readText(entry.file) ?? '').includes(entry.expression ?? normalize(entry.code)))
    return null;
  const near = files.flatMap((path) => index.modulesUsedBy(path));
  const importer = [...files, ...near].find((path) => hasMissingImport(model, path));
  if (importer) return { kind: 'missingImport', path: importer };
  const unfinished =
    summaries.find(({ outcome }) => outcome.status !== 'analysed') ??
    undecided.find(({ path, within }) => path === record.file && within === (record.within ?? within));
  return unfinished ? { kind: 'undecided', path: unfinished.path } : null;
}

/** A file that is too large was not read for the baseline either. */
const isUnreadable = stored('unreadable', (model: Model, path: string): boolean => {
  const { store } = model.workspace;
  if (path.endsWith('.lua') || !store.isFile(path)) return false;
  const content = store.read(path);
  if ('failure' in content) return content.failure !== 'tooLarge';
  return content.text.length <= MAX_FILE_BYTES && model.parse(path) instanceof Error;
});

/** Only a relative import certainly names a file of the project. An asset such as a style sheet exists, but is not resolved. */
const hasMissingImport = (model: Model, path: string): boolean =>
  isScript(path) &&
  listSpecifiers(model.readCode(path)).some(
    (specifier) =>
      specifier.startsWith('.') &&
      model.workspace.resolver.resolve(path, specifier) === null &&
      !model.workspace.store.exists(resolve(path, '..', specifier.replace(/\?.*/, ''))),
  );
