/** Connects a parsed file to its project, which is all that the semantic layer needs. */
import { tracked } from 'lockproof-engine/caches';
import { untracked } from 'lockproof-engine/reads';
import type { ParsedFile } from '../../frontends/parse/index.ts';
import { collectFileFacts } from '../../semantic/redis/file.ts';
import { registerFile, type SourceFile, type Sources } from '../../semantic/sources.ts';
import { isScript } from '../../workspace/languages.ts';
import { computeStored, stored } from '../../workspace/stored.ts';
import type { Model } from '../interfaces.ts';
import { firstFileOf } from './keys.ts';

export function createSourceFile(model: Model, parsed: ParsedFile): SourceFile {
  const facts = tracked(() => collectFileFacts(file), model.workspace.inputs);
  const file = registerFile({
    ...parsed,
    settings: model.settingsFor(parsed.path),
    project: createSources(model, parsed.path),
    facts: () => facts()(),
  });
  return file;
}

/** The semantic layer does not know of the model. */
type ModelSources = Sources & { readonly model: Model };

/** For the queries that start from a node. */
export const modelOf = ({ project }: SourceFile): Model => (project as ModelSources).model;

/** True if a file imports a module, or an export that leads to one of that module's lock helpers. */
export const mayUse = stored(
  'uses',
  ({ helpers, workspace: { index } }: Model, path: string, module: string) => {
    const names = new Set(helpers.exportedBy(module).map(({ name }) => name));
    const passesOn = (each: string): boolean => helpers.exportedBy(each).some(({ name }) => names.has(name));
    return index.mayImport(path, module) || index.importsOf(path).some(passesOn);
  },
);

const askExport = stored('may export', (model: Model, path: string, name: string) =>
  model.workspace.index.mayExport(path, name),
);

const askStars = stored('stars', (model: Model, path: string, name: string) =>
  model.workspace.index.listStarsWith(path, name),
);

/** For one `export *`. Its caller does not depend on where the specifier leads, unless that module may have the name. */
export function maySupply(model: Model, from: string, specifier: string, name: string): boolean {
  const { index, resolver } = model.workspace;
  const isStar = untracked(() => index.listStars(from)).includes(specifier);
  // Any of the module's stars, a new one included, may come to supply the name.
  if (!askStars(model, from, name).includes(specifier) && isStar) return false;
  const module = resolver.resolve(from, specifier);
  return module !== null && (!isScript(module) || askExport(model, module, name));
}

const askStoredSearch = stored('stored search', (model: Model, from: string, id: string, ...rest: string[]) =>
  computeStored(createSources(model, from), id, rest),
);

function createSources(model: Model, from: string): ModelSources {
  const { workspace } = model;
  return {
    model,
    parse(path) {
      const parsed = model.parse(path);
      return parsed instanceof Error ? null : parsed;
    },
    files: workspace.store,
    textOf: workspace.store.readText,
    resolve: (importer, specifier) => workspace.resolver.resolve(importer, specifier),
    importsOf: (path) => workspace.index.importsOf(path),
    maySupply: (specifier, name) => maySupply(model, from, specifier, name),
    mayUse: (path, module) => mayUse(model, path, module),
    filesContaining: (text, filter) => workspace.search(from, [text], filter),
    codeContaining: (text, filter) => model.files.search(from, [text], filter),
    answer: (id, values) => askStoredSearch(model, firstFileOf(model, from), id, ...values),
    passes: (path, filter) => workspace.index.passes(path, filter),
    isIndexComplete: () => workspace.list(from).isComplete,
    isTest: (path) => workspace.isTest(path),
    isChecked: (path) => model.files.isApplicationCode(path) && model.files.mayContainLock(path),
    generation: () => model.generation(),
  };
}
