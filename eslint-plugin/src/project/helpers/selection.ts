/** Selects the files that a request reads: those of the application, those that may hold a lock, and those with a text. */
import { untracked } from 'lockproof-engine/reads';
import { codeOf } from '../../frontends/parse/components.js';
import { once } from '../../support/once.js';
import { ConfigError } from '../../workspace/errors.js';
import { isGenerated } from '../../workspace/generated.js';
import { isScript } from '../../workspace/languages.js';
import { hasAnnotation, mayContainLock, maySetAndDelete, namesIn } from '../../workspace/prefilter.js';
import type { SearchScope } from '../../workspace/searches.js';
import type { TextFilter } from '../../workspace/source-index.js';
import { defineFact, findFact } from '../../workspace/text-facts.js';
import type { ProjectModel } from '../model.js';
import { mayCallHelper } from './providers.js';
import { defineQuery, defineRepositoryQuery } from '../cache/queries.js';

const IS_GENERATED = defineFact('generated', (text, path) => isGenerated(path, codeOf(text, path)));

const askPrefilter = defineQuery('prefilter', (model, path: string) =>
  model.files.isRelevant(path, model.readCode(path), () => model.workspace.index.importsOf(path)),
);

const askSearch = defineRepositoryQuery('search', (model, from, filter: string, ...needles: string[]) =>
  model.files.searchAnew(from, needles, findFact(filter) as TextFilter | undefined),
);

export class FileSelection {
  private readonly model: ProjectModel;

  constructor(model: ProjectModel) {
    this.model = model;
  }

  mayContainLock(path: string): boolean {
    return askPrefilter(this.model, path);
  }

  /** True if a file's text shows a lock, the user has declared one, or it may call a helper that it imports or receives. */
  isRelevant(path: string, text: string, listImports: () => readonly string[]): boolean {
    const { model } = this;
    const settings = model.settingsFor(path);
    return (
      mayContainLock(text, [...namesIn(settings), ...settings.lockKeys]) ||
      (settings.lockKeys.length > 0 && maySetAndDelete(text)) ||
      hasAnnotation(text) ||
      (settings.imports && isScript(path) && mayCallHelper(model, { path, text, imports: listImports() }))
    );
  }

  /** False for tests and generated files, whose commands are no part of the application's locks. */
  readonly isApplicationCode = (path: string): boolean =>
    !this.isSkippedTest(path) && !this.isGenerated(path);

  isSkippedTest(path: string): boolean {
    return this.model.workspace.isTest(path) && !this.model.settingsFor(path).tests;
  }

  /** True for the output of a compiler, bundler or minifier. */
  isGenerated(path: string): boolean {
    const { buildOutput, index } = this.model.workspace;
    return buildOutput.includes(path) || index.read(path, IS_GENERATED);
  }

  /** The files in the repository of `from` that contain every needle, apart from the tests that are not analysed. */
  search(from: string, needles: readonly string[], filter?: TextFilter): string[] {
    return filter && findFact(filter.id) !== filter
      ? this.searchAnew(from, needles, filter)
      : [...askSearch(this.model, from, filter?.id ?? '', ...needles)];
  }

  /** The caller depends on the search itself, which a new test with its words puts in doubt. */
  searchAnew(from: string, needles: readonly string[], filter?: TextFilter): string[] {
    const listing = this.model.workspace.list(from);
    const scope = untracked(() => this.withoutTests(listing));
    return this.model.workspace.index.searches.find(scope, needles, filter);
  }

  /** Tests are often half of a project's text. */
  private readonly withoutTests = once((listing: SearchScope): SearchScope => {
    const tests = listing.sources.filter((path) => {
      try {
        return this.isSkippedTest(path);
      } catch (error) {
        // An invalid configuration is reported only if a search finds one of its files.
        if (error instanceof ConfigError) return false;
        throw error;
      }
    });
    const omitted = new Set(tests);
    const sources = listing.sources.filter((path) => !omitted.has(path));
    return { id: `${listing.id}\0code ${this.model.id}`, sources, omitted };
  });
}
