/**
 * Which modules export lock helpers, and which files use them. A file's imports are followed to their end, without a limit. Only the
 * modules that may send an acquire are parsed, and then those that mention what these export, until no summary changes. The
 * result does not depend on the order in which files are asked for.
 */
import { listExportedHelpers, MAP_METHODS, type Helper, type SourceFile } from 'lockproof-engine';
import { markRead, untracked } from 'lockproof-engine/reads';
import { addTo, closureOf, distinct } from '../../support/groups.ts';
import { OPEN_CALL, SENDS_ACQUIRE } from '../../workspace/prefilter.ts';
import { containsWords } from '../../workspace/words.ts';
import { findAnnotation } from '../../semantic/syntax/annotations.ts';
import { isScript } from '../../workspace/languages.ts';
import type { Helpers, Model } from '../interfaces.ts';
import { LAYOUT } from '../../workspace/store.ts';
import { inputOfFact } from '../../workspace/inputs.ts';
import { IMPORTS } from '../../workspace/workspace.ts';

/** Stands for a module's helpers. It lists the module among a result's dependencies, without tying the result to its whole text. */
const helpersIn = (path: string): string => inputOfFact(path, '<helpers>');
/** Stands for them too, but names no dependency. */
const namesIn = (path: string): string => `<helpers> ${path}`;
/** Stands for a module's helpers, and for all lock code that its imports lead to. */
const lockCodeBehind = (path: string): string => inputOfFact(path, '<lock code>');

interface Module {
  imports: readonly string[];
  sendsAcquire: boolean;
  helpers: readonly Helper[];
}

export type HelpersState = ReadonlyMap<string, Module>;

export class HelperGraph implements Helpers {
  private readonly model: Model;
  private readonly modules = new Map<string, Module>();
  private readonly importers = new Map<string, string[]>();
  /** The work that remains. An entry is removed when it is done, so an interrupted request loses nothing. */
  private readonly unread = new Set<string>();
  private readonly unsettled = new Set<string>();
  private readonly edited = new Set<string>();
  /** The helpers that results have read, while those of some modules are found anew. */
  private published: Map<string, readonly Helper[]> | null = null;
  /** Matches a call of any helper method that is known so far, other than those that every Map has. */
  private methodCall: RegExp | null = null;
  private revision = 0;

  constructor(model: Model) {
    this.model = model;
  }

  exportedBy(path: string): readonly Helper[] {
    markRead(helpersIn(path));
    return this.explore(path);
  }

  hasHelper(path: string, name: string): boolean {
    markRead(namesIn(path));
    return this.explore(path).some((helper) => helper.name === name);
  }

  isUsedIn(text: string, imports: readonly string[]): boolean {
    return imports.some((path) =>
      this.reach(path).some(({ name, holder }) => mentions(text, name) && mentions(text, holder)),
    );
  }

  calledIn(text: string, imports: readonly string[]): Helper[] {
    if (imports.length === 0) return [];
    const imported = imports.flatMap((path) => this.reach(path));
    const functions = imported.filter(({ name, holder }) => name === holder && text.includes(`${name}(`));
    this.methodCall ??= this.buildMethodPattern();
    const called = new Set(Array.from(text.matchAll(this.methodCall), ([, name]) => name));
    const behind = called.size > 0 ? this.listLockModules(imports).flatMap((path) => this.known(path)) : [];
    return [...functions, ...behind.filter(({ name, holder }) => name !== holder && called.has(name))];
  }

  leadsToAcquire(imports: readonly string[]): boolean {
    for (const path of imports) this.reach(path);
    return this.listLockModules(imports).some((path) => this.modules.get(path)?.sendsAcquire);
  }

  /** Brings the changed modules up to date, and marks the answers that differ. */
  refresh(): void {
    const { inputs, index } = this.model.workspace;
    const { modules, importers, unread, unsettled, edited } = this;
    const changed = inputs.changedSince(this.revision);
    if (changed.includes(LAYOUT)) {
      for (const collection of [modules, importers, unread, unsettled, edited]) collection.clear();
      this.published = null;
    }
    untracked(() => {
      for (const path of this.listAffected(changed)) if (modules.has(path)) edited.add(path);
      for (const [path, { imports }] of changed.includes(IMPORTS) ? modules : [])
        if (!isScript(path) || index.importsOf(path).join() !== imports.join()) edited.add(path);
      this.revision = inputs.revision;
      for (const path of edited) {
        this.update(path);
        edited.delete(path);
      }
      this.publish();
    });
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

  private explore(path: string): readonly Helper[] {
    markRead(LAYOUT);
    if (!this.modules.has(path)) this.unread.add(path);
    if (this.unread.size + this.unsettled.size > 0)
      untracked(() => {
        this.settle();
      });
    return this.known(path);
  }

  /** For a caller that also looks at the modules behind this one. */
  private reach(path: string): readonly Helper[] {
    markRead(lockCodeBehind(path));
    return this.explore(path);
  }

  private update(path: string): void {
    const module = this.modules.get(path);
    if (!module) return;
    const after = this.read(path);
    for (const each of [path, ...after.imports]) this.explore(each);
    const hasOtherImports = after.imports.join() !== module.imports.join();
    if (
      after.sendsAcquire !== module.sendsAcquire ||
      (hasOtherImports && this.describeImports(path, after) !== this.describeImports(path, module))
    )
      this.markLockCode([path]);
    for (const imported of after.imports)
      if (!module.imports.includes(imported)) addTo(this.importers, imported, path);
    Object.assign(module, { imports: after.imports, sendsAcquire: after.sendsAcquire });
    if (JSON.stringify(this.summarize(path, module)) === JSON.stringify(module.helpers)) return;
    // Summaries only grow, so those that may rest on this one start from nothing again.
    this.published ??= new Map(Array.from(this.modules, ([each, { helpers }]) => [each, helpers]));
    for (const each of this.listImporters([path], (importer) => this.known(importer).length > 0)) {
      const affected = this.modules.get(each);
      if (affected) affected.helpers = [];
      this.unsettled.add(each);
    }
    this.methodCall = null;
  }

  private publish(): void {
    if (!this.published) return;
    this.settle();
    const changed = [...this.published].flatMap(([path, helpers]) =>
      helpers === this.known(path) || JSON.stringify(helpers) === JSON.stringify(this.known(path))
        ? []
        : path,
    );
    for (const input of changed.flatMap((path) => [helpersIn(path), namesIn(path)]))
      this.model.workspace.inputs.markChanged(input);
    this.markLockCode(changed);
    this.published = null;
  }

  private markLockCode(paths: readonly string[]): void {
    for (const path of this.listImporters(paths, () => true))
      this.model.workspace.inputs.markChanged(lockCodeBehind(path));
  }

  /** The modules themselves, and those that import them through a chain of modules which pass the test. */
  private listImporters(paths: readonly string[], test: (importer: string) => boolean): string[] {
    return closureOf(paths, (path) => this.importers.get(path)?.filter(test) ?? []);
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
    const { index } = this.model.workspace;
    const sendsAcquire = index.passes(path, SENDS_ACQUIRE);
    if (isScript(path)) return { imports: index.importsOf(path), sendsAcquire, helpers: [] };
    return { imports: sendsAcquire ? listLoweredImports(this.model, path) : [], sendsAcquire, helpers: [] };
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
        name === holder || MAP_METHODS.has(name) ? [] : RegExp.escape(name),
      ),
    );
    return new RegExp(
      names.size > 0 ? String.raw`\.(${[...names].join('|')})${OPEN_CALL}(?!\))` : '^(?!)',
      'g',
    );
  }

  /** The modules with lock code that imports lead to, sorted. @param end a module whose own imports are not followed */
  private listLockModules(imports: readonly string[], end?: string): string[] {
    const closure = closureOf(imports, (path) =>
      path === end ? [] : (this.modules.get(path)?.imports ?? []),
    );
    return closure.filter((path) => this.hasLockCode(path)).sort();
  }

  private known(path: string): readonly Helper[] {
    return this.modules.get(path)?.helpers ?? [];
  }
}

/** An importer chooses its own name for a default export. */
const mentions = (text: string, name: string): boolean =>
  name === 'default' || name === '*' || containsWords(text, name);

/** The imports of a Go, Java or Python file, which only its frontend knows. */
export const listLoweredImports = (model: Model, path: string): string[] =>
  (model.parseModule(path)?.program.body ?? []).flatMap((node) =>
    node.type === 'ImportDeclaration'
      ? (model.workspace.resolver.resolve(path, node.source.value) ?? [])
      : [],
  );
