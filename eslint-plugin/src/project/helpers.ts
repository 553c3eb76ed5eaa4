/**
 * Which modules export lock helpers, and which files use them. A file's imports are followed to their end, without a limit. Only the
 * modules that may send an acquire are parsed, and then those that mention what these export, until no summary changes. The
 * result does not depend on the order in which files are asked for.
 */
import { listExportedHelpers, MAP_METHODS, type Helper, type SourceFile } from 'lockproof-engine';
import { addTo, distinct } from '../support/groups.js';
import { OPEN_CALL, SENDS_ACQUIRE } from '../workspace/prefilter.js';
import { escapeRegExp } from '../support/regexp.js';
import { containsWords } from '../workspace/words.js';
import { findAnnotation } from '../semantic/annotations.js';
import { isScript } from '../workspace/languages.js';
import type { ProjectModel } from './model.js';
import { LAYOUT } from '../workspace/store.js';
import { inputOfFact } from '../workspace/text-facts.js';

/** The input that stands for all summaries. */
const HELPERS = '<helpers>';

interface Module {
  imports: readonly string[];
  readonly sendsAcquire: boolean;
  helpers: readonly Helper[];
}

export type HelpersState = ReadonlyMap<string, Module>;

export class HelperGraph {
  private readonly model: ProjectModel;
  private readonly modules = new Map<string, Module>();
  private readonly importers = new Map<string, string[]>();
  /** The work that remains. An entry is removed when it is done, so an interrupted request loses nothing. */
  private readonly unread = new Set<string>();
  private readonly unsettled = new Set<string>();
  /** Matches a call of any helper method that is known so far, other than those that every Map has. */
  private methodCall: RegExp | null = null;
  private revision = 0;

  constructor(model: ProjectModel) {
    this.model = model;
  }

  /** The helpers that a module's exports lead to. */
  exportedBy(path: string): readonly Helper[] {
    const { inputs } = this.model.workspace;
    inputs.markRead(HELPERS);
    // This lists the module among the caller's dependencies, without tying the caller to its whole text.
    inputs.markRead(inputOfFact(path, HELPERS));
    if (!this.modules.has(path)) this.unread.add(path);
    if (this.unread.size + this.unsettled.size > 0)
      inputs.untracked(() => {
        this.settle();
      });
    return this.known(path);
  }

  /** True if a module exports a helper of this name. The module does not become one of the caller's dependencies. */
  hasHelper(path: string, name: string): boolean {
    const { inputs } = this.model.workspace;
    inputs.markRead(HELPERS);
    return inputs.untracked(() => this.exportedBy(path)).some((helper) => helper.name === name);
  }

  /** True if a text may call a helper that one of its imports leads to. */
  isUsedIn(text: string, imports: readonly string[]): boolean {
    return imports.some((path) =>
      this.exportedBy(path).some(({ name, holder }) => mentions(text, name) && mentions(text, holder)),
    );
  }

  /** The helpers that a text calls by name: functions of the modules that it imports, and methods of any module that these lead to. */
  calledIn(text: string, imports: readonly string[]): Helper[] {
    if (imports.length === 0) return [];
    const imported = imports.flatMap((path) => this.exportedBy(path));
    const functions = imported.filter(({ name, holder }) => name === holder && text.includes(`${name}(`));
    this.methodCall ??= this.buildMethodPattern();
    const called = new Set(Array.from(text.matchAll(this.methodCall), ([, name]) => name));
    const behind = called.size > 0 ? this.listLockModules(imports).flatMap((path) => this.known(path)) : [];
    return [...functions, ...behind.filter(({ name, holder }) => name !== holder && called.has(name))];
  }

  /** True if imports lead to a module that may send an acquire, or uses a lock library. */
  leadsToAcquire(imports: readonly string[]): boolean {
    for (const path of imports) this.exportedBy(path);
    return this.listLockModules(imports).some((path) => this.modules.get(path)?.sendsAcquire);
  }

  /** Starts again if a changed file has other helpers than before, or its imports lead to others. Call it before each request. */
  refresh(): void {
    const { inputs } = this.model.workspace;
    const changed = inputs.changedSince(this.revision);
    if (
      changed.includes(LAYOUT) ||
      inputs.untracked(() => this.listAffected(changed).some((path) => !this.tryUpdate(path)))
    ) {
      for (const collection of [this.modules, this.importers, this.unread, this.unsettled])
        collection.clear();
      inputs.markChanged(HELPERS);
    }
    this.revision = inputs.revision;
  }

  exportState(): HelpersState {
    this.settle();
    return this.modules;
  }

  /** @param revision at which the state was current; `refresh` looks at every file that has changed since */
  importState(modules: HelpersState, revision: number): void {
    for (const [path, module] of modules) {
      if (this.modules.has(path)) continue;
      this.modules.set(path, module);
      for (const imported of module.imports) addTo(this.importers, imported, path);
    }
    this.methodCall = null;
    this.revision = Math.min(this.revision, revision);
  }

  /** A frontend reads a file's neighbours to lower it, so a change in Go, Java or Python may affect any module of theirs. */
  private listAffected(changed: readonly string[]): readonly string[] {
    return changed.every(isScript)
      ? changed
      : [...changed, ...[...this.modules.keys()].filter((path) => !isScript(path))];
  }

  /** Records a module's new imports. False if the change may alter an answer that the graph has given. */
  private tryUpdate(path: string): boolean {
    const before = this.modules.get(path);
    if (!before) return true;
    const after = this.read(path);
    if (after.sendsAcquire !== before.sendsAcquire) return false;
    if (after.imports.join() !== before.imports.join()) {
      for (const imported of after.imports) this.exportedBy(imported);
      if (this.describeImports(path, after) !== this.describeImports(path, before)) return false;
      for (const imported of after.imports)
        if (!before.imports.includes(imported)) addTo(this.importers, imported, path);
      before.imports = after.imports;
    }
    return JSON.stringify(this.summarize(path, after)) === JSON.stringify(before.helpers);
  }

  /** The modules with lock code that a module imports directly, and those that it leads to. */
  private describeImports(path: string, { imports }: Module): string {
    return JSON.stringify([
      imports.filter((each) => this.hasLockCode(each)),
      this.listLockModules(imports, path),
    ]);
  }

  private hasLockCode(path: string): boolean {
    const module = this.modules.get(path);
    return !!module && (module.sendsAcquire || module.helpers.length > 0);
  }

  private settle(): void {
    for (const path of this.unread) {
      const module = this.read(path);
      this.modules.set(path, module);
      for (const imported of module.imports) {
        addTo(this.importers, imported, path);
        if (!this.modules.has(imported)) this.unread.add(imported);
      }
      if (module.sendsAcquire || module.imports.some((each) => this.known(each).length > 0))
        this.unsettled.add(path);
      this.unread.delete(path);
    }
    for (const path of this.unsettled) {
      const module = this.modules.get(path);
      const helpers = module ? this.summarize(path, module) : [];
      this.unsettled.delete(path);
      // Summaries only grow, so that a cycle of imports settles too.
      if (!module || helpers.length <= module.helpers.length) continue;
      module.helpers = helpers;
      this.methodCall = null;
      for (const importer of this.importers.get(path) ?? []) this.unsettled.add(importer);
    }
  }

  private read(path: string): Module {
    const { index, resolver } = this.model.workspace;
    const sendsAcquire = index.passes(path, SENDS_ACQUIRE);
    if (isScript(path)) return { imports: index.importsOf(path), sendsAcquire, helpers: [] };
    // Only a frontend knows the imports of its language.
    const body = (sendsAcquire ? this.model.parseModule(path)?.program.body : null) ?? [];
    const imports = body.flatMap((node) =>
      node.type === 'ImportDeclaration' ? (resolver.resolve(path, node.source.value) ?? []) : [],
    );
    return { imports, sendsAcquire, helpers: [] };
  }

  private summarize(path: string, module: Module): Helper[] {
    const file: SourceFile | null = this.mayExportHelper(path, module) ? this.model.parseModule(path) : null;
    if (!file) return [];
    const helpers = listExportedHelpers(file, {
      helpersOf: (from, specifier) =>
        this.known(this.model.workspace.resolver.resolve(from, specifier) ?? ''),
      names: this.model.settingsFor(path),
      annotationAt: findAnnotation,
    });
    return distinct(helpers, ({ holder, name }) => `${holder} ${name}`);
  }

  private mayExportHelper(path: string, { sendsAcquire, imports }: Module): boolean {
    if (sendsAcquire) return true;
    const providers = imports.filter((each) => this.known(each).length > 0);
    if (providers.length === 0) return false;
    const text = this.model.readCode(path);
    return providers.some(
      (provider) =>
        this.known(provider).some(({ name, holder }) => mentions(text, holder === '*' ? name : holder)) ||
        this.model.workspace.index.modulesBehind(path).has(provider),
    );
  }

  private buildMethodPattern(): RegExp {
    const helpers = [...this.modules.values()].flatMap((module) => module.helpers);
    const names = new Set(
      helpers.flatMap(({ name, holder }) =>
        name === holder || MAP_METHODS.has(name) ? [] : escapeRegExp(name),
      ),
    );
    return new RegExp(
      names.size > 0 ? String.raw`\.(${[...names].join('|')})${OPEN_CALL}(?!\))` : '^(?!)',
      'g',
    );
  }

  /** The modules with lock code that imports lead to, sorted. @param end a module whose own imports are not followed */
  private listLockModules(imports: readonly string[], end?: string): string[] {
    const closure = new Set(imports);
    for (const path of closure)
      if (path !== end) for (const next of this.modules.get(path)?.imports ?? []) closure.add(next);
    return [...closure].filter((path) => this.hasLockCode(path)).sort();
  }

  private known(path: string): readonly Helper[] {
    return this.modules.get(path)?.helpers ?? [];
  }
}

/** An importer chooses its own name for a default export. */
const mentions = (text: string, name: string): boolean =>
  name === 'default' || name === '*' || containsWords(text, name);
