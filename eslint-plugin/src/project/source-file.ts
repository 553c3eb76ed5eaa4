/** Connects a parsed file to its project, which is all that the semantic layer needs. */
import type { ParsedFile } from '../frontends/parse/index.js';
import { readFile } from '../semantic/file.js';
import { registerFile, type SourceFile, type Sources } from '../semantic/sources.js';
import { isScript } from '../workspace/languages.js';
import type { ProjectModel } from './model.js';

export function createSourceFile(model: ProjectModel, parsed: ParsedFile): SourceFile {
  const settings = model.settingsFor(parsed.path);
  return registerFile({
    ...parsed,
    settings,
    project: createSources(model, parsed.path),
    facts: model.workspace.inputs.lazy(() => readFile(parsed.sourceCode, parsed.calls, settings)),
  });
}

function createSources(model: ProjectModel, from: string): Sources {
  const { workspace } = model;
  return {
    parse(path) {
      const parsed = model.parse(path);
      return parsed instanceof Error ? null : parsed;
    },
    files: workspace.store,
    textOf: workspace.store.readText,
    resolve: (importer, specifier) => workspace.resolver.resolve(importer, specifier),
    importsOf: (path) => workspace.index.importsOf(path),
    mayExport: (path, name) => !isScript(path) || workspace.index.mayExport(path, name),
    mayUse: (path, module) => model.mayUse(path, module),
    filesContaining: (text, filter) => workspace.search(from, [text], filter),
    codeContaining: (text, filter) => model.search(from, [text], filter),
    passes: (path, filter) => workspace.index.passes(path, filter),
    listForeignSources: () => workspace.list(from).foreignSources,
    isIndexComplete: () => workspace.list(from).isComplete,
    isTest: (path) => workspace.isTest(path),
    isChecked: (path) => model.isApplicationCode(path) && model.mayContainLock(path),
    inputs: workspace.inputs,
    generation: () => model.generation(),
  };
}
