/**
 * A file of the program. Its top-level names are worked out when somebody first reads them: a run costs what it uses.
 */
import {
  boundNames,
  isFunction,
  unwrapExpression,
  type Node,
  type Program,
  type TSESTree,
} from '../syntax.js';
import { addAssignedProperties, keyName, widenFields } from './classes.js';
import { declaredBy, define } from './definitions.js';
import { exportOf, hasOnlyDefault } from './exports.js';
import { evaluate } from './expressions.js';
import { factoriesIn, identifiersIn, mayHaveChanged, writtenIn } from './facts.js';
import type { Files } from './files.js';
import type { Flow } from './flow.js';
import { bind } from './patterns.js';
import { finish } from './promises.js';
import type { Run } from './run.js';
import { Activation, Scope } from './scope.js';
import { functionValue, runStatement } from './statements.js';
import { hasFresh, plainObject, UNDEFINED, unknown, type Value } from './values.js';

export class Module {
  /** Goes before the places in this file, so that two files don't share names for values. */
  readonly tag: string;
  readonly scope: Scope;
  /** What makes the names that nobody has read yet. */
  private readonly pending = new Map<string, () => void>();
  private readonly evaluated = new Map<Node, Value>();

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
    this.scope = new Scope(null, new Activation(run, this, self, null, null, null, false));
    for (const statement of program.body) this.declare(statement);
    for (const statement of program.body) for (const name of addedTo(statement)) this.add(name, statement);
  }

  read(name: string): Value {
    const make = this.pending.get(name);
    if (make) {
      this.pending.delete(name);
      this.run.whileLoading(make);
    }
    return this.scope.names.get(name) ?? UNDEFINED;
  }

  /** What others put into a variable, or into a property (`.client`), before this request: something that an import made. */
  factoryResultsFor(name: string): Value[] {
    const maker = factoriesIn(this.program).get(name);
    const value = maker && this.scope.names.has(maker) ? this.read(maker) : null;
    return value?.kind === 'unknown' ? [value] : [];
  }

  /** Once a request writes to it, what it held at first no longer matters. */
  write(name: string, value: Value): void {
    if (!this.run.loading) this.pending.delete(name);
    this.scope.declare(name, value);
  }

  /** What an export holds, `*` for all of them; null where this file has none of that name. */
  exported(name: string): Value | null {
    const found = exportOf(this, name);
    if (found || !this.scope.names.has('module')) return found;
    const common = this.commonExports();
    if (name === 'default' || name === '*') return common;
    return common.kind === 'object' ? (common.properties.get(name) ?? null) : null;
  }

  /** `module.exports`, after all that is put into it. */
  private commonExports(): Value {
    this.read('exports');
    const module = this.read('module');
    return (module.kind === 'object' ? module.properties.get('exports') : undefined) ?? UNDEFINED;
  }

  /** An expression at the top of the file, once. */
  evaluate(node: Node): Value {
    let value = this.evaluated.get(node);
    if (!value) {
      value = this.run.whileLoading(() => finish(this.run, evaluate(node, this.scope)));
      this.evaluated.set(node, value);
    }
    return value;
  }

  /** What another file or a package exports under a name; `*` for all of it. */
  import(source: string, name: string): Value {
    const { run, files } = this;
    const isWhole = name === 'default' || name === '*';
    const outside = unknown(`${source}#${name}`, 'import', {
      name: isWhole ? (source.split('/').at(-1) ?? '') : name,
      path: isWhole ? [source] : [source, name],
      module: source,
    });
    const file = files.find(this.path, source);
    if (!file || !run.externals.shouldLoad(file.program, name)) return outside;
    const load = (): Value | null => this.open(source)?.exported(name) ?? null;
    return files.onceForAllRuns(`${file.path}#${name}`, () => run.untraced(load)) ?? outside;
  }

  /** @param site `require(…)` and `require(…).default` ask for different things */
  require(source: string, { parent }: Node): Value {
    const file = this.files.find(this.path, source);
    const asksForAll = parent?.type === 'MemberExpression' && keyName(parent.property) === 'default';
    return this.import(source, file && !asksForAll && hasOnlyDefault(file.program) ? 'default' : '*');
  }

  /** The file behind an import, loaded in this run; null for packages. */
  open(source: string): Module | null {
    const { run, files } = this;
    const file = files.find(this.path, source);
    return file && (run.modules.get(file.path) ?? new Module(run, file.path, file.program, files));
  }

  private declareLazily(names: readonly string[], make: () => Flow): void {
    for (const name of names) {
      this.scope.declare(name);
      this.pending.set(name, () => {
        for (const other of names) {
          if (other !== name) this.pending.delete(other);
          // What reads itself while it is made gets its name.
          this.scope.declare(other, unknown(`${this.tag}${other}`, 'global', { name: other }));
        }
        finish(this.run, make());
      });
    }
  }

  private declare(statement: Node): void {
    const { scope } = this;
    // `declare const client: Redis` is told of something that is made elsewhere.
    if ('declare' in statement && statement.declare) return;
    switch (statement.type) {
      case 'ExportNamedDeclaration':
        if (statement.declaration) this.declare(statement.declaration);
        break;
      case 'ExportDefaultDeclaration':
        if ('id' in statement.declaration && statement.declaration.id) this.declare(statement.declaration);
        break;
      case 'FunctionDeclaration':
        if (statement.id) scope.declare(statement.id.name, functionValue(statement, scope));
        break;
      case 'ClassDeclaration':
      case 'TSEnumDeclaration':
      case 'TSModuleDeclaration':
        this.declareLazily(declaredBy(statement), () => define(statement, scope));
        break;
      case 'VariableDeclaration':
        for (const declarator of statement.declarations)
          this.declareLazily(boundNames(declarator.id), () => this.initialise(declarator));
        break;
      case 'ImportDeclaration':
        for (const specifier of statement.specifiers) this.importAs(statement, specifier);
        break;
      case 'TSImportEqualsDeclaration':
        if (statement.moduleReference.type === 'TSExternalModuleReference') {
          const source = String((statement.moduleReference.expression as TSESTree.Literal).value);
          const { name } = statement.id;
          this.declareLazily([name], () => this.set(name, this.import(source, 'default')));
        }
        break;
      default:
    }
  }

  /** A statement that changes what a name holds runs when the name is first read, after what made it. */
  private add(name: string, statement: Node): void {
    if (!this.scope.names.has(name)) {
      if (name !== 'module' && name !== 'exports') return;
      const exports = plainObject(`${this.tag}exports`);
      this.scope.declare('exports', exports);
      this.scope.declare('module', plainObject(`${this.tag}module`, [['exports', exports]]));
    }
    const make = this.pending.get(name);
    this.pending.set(name, () => {
      make?.();
      if (this.evaluated.has(statement)) return;
      this.evaluated.set(statement, UNDEFINED);
      finish(this.run, runStatement(statement, this.scope));
    });
  }

  private importAs({ source }: TSESTree.ImportDeclaration, specifier: TSESTree.ImportClause): void {
    const { name } = specifier.local;
    const wanted =
      specifier.type === 'ImportSpecifier'
        ? keyName(specifier.imported)
        : specifier.type === 'ImportDefaultSpecifier'
          ? 'default'
          : '*';
    this.declareLazily([name], () => {
      const value = this.import(source.value, wanted);
      // `uuid` of `import uuid from 'uuid'` is a better name than `default`.
      return this.set(
        name,
        value.kind === 'unknown' && (wanted === 'default' || wanted === '*') ? { ...value, name } : value,
      );
    });
  }

  private *set(name: string, value: Value): Flow {
    this.scope.declare(name, value);
    return value;
  }

  /** What a variable holds that this file writes to may have changed before this request. */
  private *initialise({ id, init }: TSESTree.VariableDeclarator): Flow {
    const { program, scope, tag } = this;
    const value = init ? yield* evaluate(init, scope) : UNDEFINED;
    if (value.kind === 'object') {
      if (id.type === 'Identifier') addAssignedProperties(value, id.name, this);
      widenFields(value, this);
    }
    if (value.kind === 'collection') value.open = true;
    const now =
      id.type === 'Identifier' &&
      (value.kind === 'constant'
        ? mayHaveChanged(program, id.name, value.value)
        : isMade(value) && writtenIn(program).has(id.name))
        ? unknown(`${tag}${id.name}`, 'state', { name: id.name, from: this.factoryResultsFor(id.name) })
        : value;
    return yield* bind(id, now, scope, 'declare');
  }
}

const isMade = (value: Value): boolean => value.kind !== 'object' && value.kind !== 'list' && hasFresh(value);

/** Calls that change what they are given first. */
const CHANGES_FIRST = new Set(['assign', 'defineProperties', 'defineProperty', 'inherits', 'setPrototypeOf']);
/** Calls that change what they are a method of. */
const CHANGES_ITSELF = new Set(['add', 'push', 'set', 'unshift']);

/** The names whose values a statement at the top of a file changes: `Lock.prototype.free = …`, `exports.lock = …`. */
function addedTo(statement: Node): readonly string[] {
  switch (statement.type) {
    case 'ExpressionStatement': {
      const expression = unwrapExpression(statement.expression);
      if (expression.type === 'AssignmentExpression') return rootsOf(expression);
      if (expression.type !== 'CallExpression') return [];
      const callee = unwrapExpression(expression.callee);
      // A function that is called where it is written is how files kept their names to themselves: `(function () { … }).call(this)`.
      const called = callee.type === 'MemberExpression' ? unwrapExpression(callee.object) : callee;
      if (isFunction(called))
        return ['module', 'exports'].filter((word) => identifiersIn(expression).has(word));
      const name = callee.type === 'MemberExpression' ? keyName(callee.property) : '';
      const [first] = expression.arguments;
      if (CHANGES_FIRST.has(name) && first) return rootsOf(first);
      return CHANGES_ITSELF.has(name) && callee.type === 'MemberExpression' ? rootsOf(callee.object) : [];
    }
    case 'IfStatement':
    case 'TryStatement':
    case 'ForOfStatement':
    case 'BlockStatement':
      return [...writtenIn(statement)].filter((name) => !name.startsWith('.'));
    default:
      return [];
  }
}

/** The first name of `a.b.c`; of `a.b = c.d = …`, each. */
function rootsOf(node: Node): string[] {
  const target = unwrapExpression(node);
  if (target.type === 'AssignmentExpression')
    return [...rootsOf(target.left), ...(target.right.type === target.type ? rootsOf(target.right) : [])];
  if (target.type === 'MemberExpression') return rootsOf(target.object);
  return target.type === 'Identifier' ? [target.name] : [];
}
