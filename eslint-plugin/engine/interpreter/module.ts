/**
 * A file in one run. Its top-level bindings are evaluated on first read. Unrelated code would otherwise use up the budget.
 */
import { getOrInsert } from '../groups.ts';
import { boundNames, type Node, type Program, type TSESTree } from '../syntax.ts';
import { keyName } from './classes.ts';
import { exportLazily } from './common-exports.ts';
import { define } from './definitions.ts';
import { exportOf, hasOnlyDefault } from './exports.ts';
import { evaluate } from './expressions.ts';
import { factoriesIn, mayHaveChanged, writtenIn } from './facts.ts';
import type { Files, SourceFile } from './files.ts';
import type { Flow } from './flow.ts';
import { propertyOf } from './members.ts';
import { bind } from './patterns.ts';
import { finish } from './promises.ts';
import type { Run } from './run.ts';
import { Activation, Scope } from './scope.ts';
import { addAssignedProperties, widenFields } from './services.ts';
import { executeStatement, functionValue } from './statements.ts';
import { bindingsOf, type Declaration } from './top-level.ts';
import { constant, hasFresh, isNullish, plainObject, UNDEFINED, unknown, type Value } from './values.ts';

export class Module {
  /** Prefixes the ids of this file's values. It is empty for the analysed file. */
  readonly tag: string;
  readonly scope: Scope;
  /** The names whose declaration and updates have started to run. */
  private readonly loaded = new Set<string>();
  private readonly bindings: ReturnType<typeof bindingsOf>;
  private readonly evaluated = new Map<Node, Value>();
  /** The number of its bindings and expressions whose evaluation has not ended. */
  private unfinished = 0;

  readonly run: Run;
  readonly path: string;
  readonly program: Program;
  readonly files: Files;

  constructor(run: Run, path: string, program: Program, files: Files) {
    this.run = run;
    this.path = path;
    this.program = program;
    this.files = files;
    this.tag = files.tagOf(path);
    run.modules.set(path, this);
    const self = unknown(`${this.tag}this`, 'global');
    this.scope = new Scope(null, new Activation(this, self, null));
    this.bindings = bindingsOf(program);
    if (this.bindings.get('module')?.declaration !== null) return;
    const exports = plainObject(`${this.tag}exports`);
    this.scope.declare('exports', exports);
    this.scope.declare('module', plainObject(`${this.tag}module`, [['exports', exports]]));
  }

  declares(name: string): boolean {
    return this.bindings.has(name);
  }

  read(name: string): Value {
    if (!this.loaded.has(name) || this.isLiveImport(name))
      // Another file's binding may have been loaded for an import, which later runs take from the cache.
      this.run[this.tag === '' ? 'whileLoading' : 'untraced'](() => {
        this.whileUnfinished(() => {
          this.load(name);
        });
      });
    return this.scope.names.get(name) ?? UNDEFINED;
  }

  /** An exporting module may assign its variable again, as in `export let isLeader`. Only a process lives long enough to see that. */
  private isLiveImport(name: string): boolean {
    return (
      !!this.run.steering.process &&
      this.bindings.get(name)?.declaration?.type === 'Import' &&
      this.scope.names.get(name)?.kind === 'constant'
    );
  }

  /** The imported factory whose result the file assigns to a variable or property (`.client`), if any. */
  factoryResultsFor(name: string): Value[] {
    const factory = factoriesIn(this.program).get(name);
    const value = factory && this.declares(factory) ? this.read(factory) : null;
    return value?.kind === 'unknown' ? [value] : [];
  }

  /** A write by a request makes the initialiser irrelevant. */
  write(name: string, value: Value): void {
    if (!this.run.loading) this.loaded.add(name);
    this.scope.declare(name, value);
  }

  /** The value of an export, or the namespace for `*`; null if there is no such export. */
  exported(name: string, searched?: Set<Module>): Value | null {
    if (this.unfinished > 0) this.files.circularImports++;
    const found = exportOf(this, name, searched);
    if (found || !this.declares('module')) return found;
    const common = this.commonExports();
    if (name === 'default' || name === '*') return common;
    return common.kind === 'object' && common.properties.has(name)
      ? propertyOf(common, name, this.scope)
      : null;
  }

  /** `module.exports` after all top-level assignments. */
  private commonExports(): Value {
    this.read('exports');
    const module = this.read('module');
    return (module.kind === 'object' ? module.properties.get('exports') : undefined) ?? UNDEFINED;
  }

  /** Evaluates a top-level expression once per run. */
  evaluate(node: Node): Value {
    return getOrInsert(this.evaluated, node, () =>
      this.run.whileLoading(() => this.whileUnfinished(() => finish(this.run, evaluate(node, this.scope)))),
    );
  }

  /** Imports a name, or the namespace for `*`. It is unknown if the module is not loaded. */
  import(source: string, name: string): Value {
    const { run, files } = this;
    const isWhole = name === 'default' || name === '*';
    const script = isWhole ? files.scripts?.read(this.path, source) : null;
    if (script) return constant(script);
    const outside = unknown(`${source}#${name}`, 'import', {
      name: isWhole ? (source.split('/').at(-1) ?? '') : name,
      path: isWhole ? [source] : [source, name],
      module: source,
    });
    const file = files.find(this.path, source);
    if (!file || !run.externals.shouldLoad(file.program, name)) return outside;
    const value = this.loadOnce(`${file.path}#${name}`, () => this.open(source)?.exported(name) ?? null);
    // An export that is null or undefined comes from a guess about its module's configuration, such as a client that is turned off.
    return value && !isNullish(value) ? value : outside;
  }

  /** Evaluates an export outside the trace. Later runs reuse an immutable one. */
  loadOnce(id: string, load: () => Value | null): Value | null {
    const { run, files } = this;
    // A process has state of its own, also in what a module exports.
    if (run.steering.process) return run.untraced(load);
    const isExtended = (value: Value): boolean =>
      [...run.expandos.keys()].some((key) => key.startsWith(`${value.id}.`));
    return files.onceForAllRuns(id, () => run.untraced(load), isExtended);
  }

  /** The call's parent distinguishes `require(…)` from `require(…).default`. */
  require(source: string, { parent }: Node): Value {
    const file = this.files.find(this.path, source);
    const asksForAll = parent?.type === 'MemberExpression' && keyName(parent.property) === 'default';
    return this.import(source, file && !asksForAll && hasOnlyDefault(file.program) ? 'default' : '*');
  }

  /** The file behind an import, loaded in this run; null for packages. */
  open(source: string): Module | null {
    const file = this.files.find(this.path, source);
    return file && this.openFile(file);
  }

  openFile({ path, program }: SourceFile): Module {
    return this.run.modules.get(path) ?? new Module(this.run, path, program, this.files);
  }

  private whileUnfinished<T>(action: () => T): T {
    this.unfinished++;
    try {
      return action();
    } finally {
      this.unfinished--;
    }
  }

  private load(name: string): void {
    this.loaded.add(name);
    const { declaration, updates = [] } = this.bindings.get(name) ?? {};
    if (declaration) this.runDeclaration(name, declaration);
    for (const statement of updates) {
      if (this.evaluated.has(statement)) continue;
      this.evaluated.set(statement, UNDEFINED);
      if (this.tag === '' || !exportLazily(this, statement))
        finish(this.run, executeStatement(statement, this.scope));
    }
  }

  private runDeclaration(name: string, declaration: Declaration): void {
    const { scope, run, tag } = this;
    if (declaration.type === 'FunctionDeclaration') {
      if (!scope.names.has(name)) scope.declare(name, functionValue(declaration, scope));
      return;
    }
    for (const each of declaration.type === 'VariableDeclarator' ? boundNames(declaration.id) : [name]) {
      this.loaded.add(each);
      // A binding that is read during its own initialisation is unknown.
      scope.declare(each, unknown(`${tag}${each}`, 'global', { name: each }));
    }
    if (declaration.type === 'Import') {
      const { source, imported } = declaration;
      const value = this.import(source, imported);
      // In `import uuid from 'uuid'`, the local name says more than `default`.
      const isWhole = imported === 'default' || imported === '*';
      scope.declare(name, value.kind === 'unknown' && isWhole ? { ...value, name } : value);
    } else
      finish(
        run,
        declaration.type === 'VariableDeclarator' ? this.initialise(declaration) : define(declaration, scope),
      );
  }

  /** A variable that the file reassigns starts as unknown, because an earlier request may have changed it. */
  private *initialise({ id, init }: TSESTree.VariableDeclarator): Flow {
    const { program, scope, tag } = this;
    const value = init ? yield* evaluate(init, scope) : UNDEFINED;
    if (id.type === 'Identifier' && value.kind !== 'object' && this.run.isInitial(id.name))
      return yield* bind(id, value, scope, 'declare');
    if (value.kind === 'object') {
      if (id.type === 'Identifier') addAssignedProperties(value, id.name, this);
      widenFields(value, this);
    }
    if (value.kind === 'collection') value.open = true;
    const now =
      id.type === 'Identifier' &&
      (value.kind === 'constant'
        ? mayHaveChanged(program, id.name, value.value)
        : isGenerated(value) && writtenIn(program).has(id.name))
        ? unknown(`${tag}${id.name}`, 'state', { name: id.name, from: this.factoryResultsFor(id.name) })
        : value;
    return yield* bind(id, now, scope, 'declare');
  }
}

const isGenerated = (value: Value): boolean =>
  value.kind !== 'object' && value.kind !== 'list' && hasFresh(value);
