/** Selects the files that a request reads: those of the application, those that may hold a lock, and those with a text. */
import { tracked } from 'lockproof-engine/caches';
import { untracked } from 'lockproof-engine/reads';
import { codeOf } from '../../frontends/parse/components.ts';
import { ConfigError, recoverFrom } from '../../workspace/errors.ts';
import { isGenerated } from '../../workspace/generated.ts';
import { isScript } from '../../workspace/languages.ts';
import { mayCheckOwner } from '../../workspace/owner-checks.ts';
import { hasAnnotation, mayContainLock, maySetAndDelete, namesIn } from '../../workspace/prefilter.ts';
import type { SearchScope } from '../../workspace/searches.ts';
import type { TextFilter } from '../../workspace/source-index.ts';
import { stored } from '../../workspace/stored.ts';
import { defineFact, findFact } from '../../workspace/text-facts.ts';
import { firstFileOf } from '../cache/keys.ts';
import type { Files, Model } from '../interfaces.ts';
import { mayCallHelper } from './providers.ts';

const IS_GENERATED = defineFact('generated', (text, path) => isGenerated(path, codeOf(text, path)));

const askPrefilter = stored('prefilter', (model: Model, path: string) =>
  model.files.isRelevant(path, model.readCode(path), () => model.workspace.index.importsOf(path)),
);

const askSearch = stored('search', (model: Model, from: string, filter: string, ...needles: string[]) =>
  model.files.searchAnew(from, needles, findFact(filter) as TextFilter | undefined),
);

export class FileSelection implements Files {
  private readonly model: Model;

  constructor(model: Model) {
    this.model = model;
  }

  mayContainLock(path: string): boolean {
    return askPrefilter(this.model, path);
  }

  isRelevant(path: string, text: string, listImports: () => readonly string[]): boolean {
    const { model } = this;
    const settings = model.settingsFor(path);
    return (
      mayContainLock(text, [...namesIn(settings), ...settings.lockKeys]) ||
      (settings.lockKeys.length > 0 && maySetAndDelete(text)) ||
      hasAnnotation(text) ||
      (settings.imports && isScript(path) && mayCheckOwner(text)) ||
      (settings.imports && isScript(path) && mayCallHelper(model, { path, text, imports: listImports() }))
    );
  }

  readonly isApplicationCode = (path: string): boolean =>
    !this.isSkippedTest(path) && !this.isGenerated(path);

  isSkippedTest(path: string): boolean {
    return this.model.workspace.isTest(path) && !this.model.settingsFor(path).tests;
  }

  isGenerated(path: string): boolean {
    const { buildOutput, index } = this.model.workspace;
    return buildOutput.includes(path) || index.read(path, IS_GENERATED);
  }

  search(from: string, needles: readonly string[], filter?: TextFilter): string[] {
    // The previews are a bundle of their own, so their filters are not among the facts of this one.
    return filter && findFact(filter.id) !== filter
      ? this.searchAnew(from, needles, filter)
      : [...askSearch(this.model, firstFileOf(this.model, from), filter?.id ?? '', ...needles)];
  }

  searchAnew(from: string, needles: readonly string[], filter?: TextFilter): string[] {
    const listing = this.model.workspace.list(from);
    const scope = untracked(() => this.withoutTests(listing));
    return this.model.workspace.index.searches.find(scope, needles, filter);
  }

  /** Tests are often half of a project's text. */
  private readonly withoutTests = tracked((listing: SearchScope): SearchScope => {
    // An invalid configuration is reported only if a search finds one of its files.
    const tests = listing.sources.filter((path) =>
      recoverFrom(ConfigError, false, () => this.isSkippedTest(path)),
    );
    const omitted = new Set(tests);
    const sources = listing.sources.filter((path) => !omitted.has(path));
    return { id: `${listing.id}\0code ${this.model.id}`, sources, omitted };
  });
}
