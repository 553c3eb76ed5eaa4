/** The names that one draft introduces: local variables, imports and module constants. */
import { tracked } from 'lockproof-engine/caches';
import { contains, declaratorsOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import { RUNTIME } from '../../../workspace/manifests.ts';
import { isInInstanceMethod } from '../../../project/description/sites/own-object.ts';
import { classOf } from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { listScriptConstants, shapeOfScript } from '../../../semantic/redis/script-constants.ts';
import { fileOf, nodesIn, nodesOfType, sourceOf } from '../../../semantic/sources.ts';
import { constantTextOf } from '../../../semantic/strings/evaluate.ts';
import { bindingOf, readsOf, variableNamed, variableNamesIn } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { mayImportRuntime } from '../../manifest.ts';
import { decline, tag, type Caveat, type DraftEdit, type TaggedEdit } from '../../draft/index.ts';
import { ensureImport, nameAt, type ImportedNames } from '../import/index.ts';
import { specifierOf } from '../import/syntax.ts';
import { insertParagraph } from './comments.ts';
import { lines } from './edits.ts';
import { prefersGlobalCrypto } from './global-crypto.ts';
import { getOrInsert } from '../../../support/groups.ts';

const UUID_FUNCTIONS = [
  ['node:crypto', 'randomUUID'],
  ['crypto', 'randomUUID'],
  ['uuid', 'v4'],
] as const;

interface Import {
  readonly at: [Node, ...Node[]];
  readonly source: string;
  readonly names: Set<string>;
}

const namesUsedIn = tracked((scope: Node) => new Set(variableNamesIn(scope).map(propertyName)));

/** A name with the edits that declare it. */
export interface Declaration {
  readonly name: string;
  readonly edits: readonly DraftEdit[];
}

export class Names {
  private readonly shared: { subject: Node; purpose: string; name: string }[] = [];
  private readonly locals: { name: string; scope: Node }[] = [];
  private readonly imports = new Map<string, Import>();
  private readonly constants = new Map<string, { name: string; code: string; firstUse: Node }>();
  private readonly notes: Caveat[] = [];

  /** Says why the draft declares a script. One reason is enough, if it is a command's own. */
  note(change: Caveat['change']): void {
    if (!this.notes[0] || this.notes[0].change === 'luaForOtherCommand') this.notes[0] = { change };
  }

  /** The first of the wanted names that neither shadows nor is shadowed within a block or function. */
  declare(place: Node, ...wanted: [string, ...string[]]): string {
    // The cases of a switch share one scope.
    const scope = place.type === 'SwitchCase' ? place.parent : place;
    const used = namesUsedIn(scope);
    const isFree = (name: string): boolean =>
      !used.has(name) &&
      !variableNamed(scope, name) &&
      !this.locals.some(
        (local) => local.name === name && (contains(scope, local.scope) || contains(local.scope, scope)),
      );
    let name = wanted.find(isFree);
    for (let count = 2; !name; count++) name = [`${wanted[0]}${count}`].find(isFree);
    this.locals.push({ name, scope });
    return name;
  }

  /** A declaration that several commands need. Only the first request for a subject and purpose gets its edits. */
  share(subject: Node, write: () => Declaration, purpose = ''): Declaration {
    const name = this.shared.find((one) => one.subject === subject && one.purpose === purpose)?.name;
    const declaration = name ? { name, edits: [] } : write();
    this.shared.push({ subject, purpose, name: declaration.name });
    return declaration;
  }

  import(at: Node, name: string, source = RUNTIME): string {
    const id = `${source} ${fileOf(at).path}`;
    const request = getOrInsert(this.imports, id, (): Import => ({ at: [at], source, names: new Set() }));
    request.at.push(at);
    request.names.add(name);
    return resolveImport(request)?.local[name] ?? name;
  }

  /** A call that makes a random token, by the function that the file already uses if there is one. */
  randomToken(at: Node): string {
    const source = sourceOf(at);
    const known = findUuidFunction(at);
    if (known) return `${known}()`;
    if (hasGlobalCrypto(at) || qualifiesCrypto(at)) return 'crypto.randomUUID()';
    const omitsPrefix = source.ast.body.some((statement) => specifierOf(statement)?.value === 'crypto');
    return `${this.import(at, 'randomUUID', omitsPrefix ? 'crypto' : 'node:crypto')}()`;
  }

  /** A module constant with this Lua script. One that the file already has or imports is used again. */
  script(at: Node, wanted: string, script: readonly string[]): string {
    const [shape, variable] = [shapeOfScript(script.join('\n')), variableNamed(at, wanted)];
    const isUsable = (id: Node): boolean => id.range[0] < at.range[0] && namesSameAt(id, at);
    const [read] = variable?.identifiers.some(isUsable) ? readsOf(variable) : [];
    if (read && shapeOfScript(constantTextOf(read)) === shape) return wanted;
    const known = listScriptConstants(fileOf(at)).find((one) => one.shape === shape && isUsable(one.id));
    return known?.name ?? this.define(at, wanted, (name) => `const ${name} = ${lines('`', ...script)}\`;`);
  }

  /** A declaration of the module, written once per file. */
  define(at: Node, wanted: string, write: (name: string) => string): string {
    const id = `${wanted} ${fileOf(at).path}`;
    const known = this.constants.get(id);
    const name = known?.name ?? this.declare(sourceOf(at).ast, wanted);
    this.constants.set(id, known ?? { name, code: write(name), firstUse: at });
    return name;
  }

  /** False if a file imports the runtime although its package does not allow that. */
  mayImport(): boolean {
    return [...this.imports.values()].every(
      ({ source, at }) => !source.startsWith(RUNTIME) || mayImportRuntime(fileOf(at[0])),
    );
  }

  /** The imports and constants in front of a draft's other edits, and the files that import the runtime. */
  finish(edits: readonly TaggedEdit[] = []): {
    edits: TaggedEdit[];
    importsRuntime: string[];
    notes: Caveat[];
  } {
    const imports = [...this.imports.values()].sort(
      (a, b) => Number(a.source === RUNTIME) - Number(b.source === RUNTIME),
    );
    const pathOf = ({ at }: Import): string => fileOf(at[0]).path;
    const byPlace = Map.groupBy([...this.constants.values()], ({ firstUse }) =>
      firstStatementWithCode(firstUse),
    );
    const constants = [...byPlace].map(([place, group]) =>
      insertParagraph(place, lines(...group.flatMap(({ code }) => ['', code]).slice(1))),
    );
    const importEdits = imports.flatMap((request) =>
      (resolveImport(request) ?? decline('importClash', request.at[0])).edits.map((edit) => ({
        ...edit,
        path: pathOf(request),
      })),
    );
    // Only imports above a file's first statement end in a line break. A blank line follows the last of them.
    const separate = (edit: DraftEdit): DraftEdit =>
      importEdits.findLast(({ path }) => path === edit.path) === edit
        ? { ...edit, text: edit.text.replace(/(\r?\n)$/, '$1$1') }
        : edit;
    return {
      edits: [...tag('support', [...importEdits.map(separate), ...constants]), ...edits],
      importsRuntime: imports.filter(({ source }) => source.startsWith(RUNTIME)).map(pathOf),
      notes: this.notes,
    };
  }
}

/** True if `crypto` names the whole module of Node.js here. */
function qualifiesCrypto(at: Node): boolean {
  const [name] = variableNamed(at, 'crypto')?.identifiers ?? [];
  return !!name && name.range[0] < at.range[0] && qualifiedNameOf(name) === 'crypto';
}

const callsRandomUuid = tracked((program: Node) =>
  nodesOfType(program, 'MemberExpression').some(
    (node) => propertyName(node) === 'randomUUID' && propertyName(node.object) === 'crypto',
  ),
);

const hasGlobalCrypto = (at: Node): boolean =>
  !variableNamed(at, 'crypto')?.defs.length &&
  (callsRandomUuid(sourceOf(at).ast) || prefersGlobalCrypto(fileOf(at)));

const findUuidFunction = (at: Node): string | null | undefined =>
  UUID_FUNCTIONS.map(([module, name]) => nameAt(sourceOf(at), module, name, at)).find(Boolean);

/** True if a new token here comes from a module, which a test may mock. */
export const importsRandomToken = (at: Node): boolean => !!findUuidFunction(at) || !hasGlobalCrypto(at);

/** Constants go above the module's first function or class, so that they are initialised before any use. */
function firstStatementWithCode(use: Node): Node {
  const { body } = sourceOf(use).ast;
  const startsCode = (node: Node): boolean =>
    node.type === 'ClassBody' ||
    (node.type === 'AwaitExpression' && node.parent.parent?.type !== 'Program') ||
    node.type === 'FunctionDeclaration' ||
    // An overload must stay directly above its implementation.
    node.type === 'TSDeclareFunction';
  const index = body.findIndex((one) => contains(one, use) || nodesIn(one).some(startsCode));
  let statement = body[index] ?? use;
  // Arrow functions on consecutive lines stay together.
  for (const above of body.slice(0, Math.max(0, index)).reverse()) {
    const [first = statement] = sourceOf(use).getCommentsBefore(statement);
    const declaresFunction = declaratorsOf(above).some(({ init }) => init && isFunction(init));
    if (above.loc.end.line + 1 < first.loc.start.line || !declaresFunction) break;
    statement = above;
  }
  // Decorators may stand before `export`, outside the statement's range.
  return nodesIn(statement).find(({ range }) => range[0] < statement.range[0]) ?? statement;
}

/** The exports that fixes write only in annotations. Rules such as `consistent-type-imports` want them marked. */
const RUNTIME_TYPES: ReadonlySet<string> = new Set(['LockLease']);

function resolveImport({ at, source, names }: Import): ImportedNames | null {
  const sourceCode = sourceOf(at[0]);
  // Every scope that declares one of the names counts, so that an alias does not depend on the order of requests.
  const written = [...names].filter((name) => namesUsedIn(sourceCode.ast).has(name));
  const shadowing =
    (written.length > 0 ? sourceCode.scopeManager : null)?.scopes.filter(
      ({ set, block }) => block.type !== 'Program' && written.some((name) => set.has(name)),
    ) ?? [];
  return ensureImport(sourceCode, {
    source,
    names: [...names].sort(
      (a, b) => Number(RUNTIME_TYPES.has(a)) - Number(RUNTIME_TYPES.has(b)) || (a < b ? -1 : 1),
    ),
    types: RUNTIME_TYPES,
    at: [...at, ...shadowing.map(({ block }) => block)],
    filename: fileOf(at[0]).path,
  });
}

/** True if `this` and each variable in an expression mean the same at another place. */
export const namesSameAt = (expression: Node, place: Node): boolean =>
  nodesIn(expression).every((node) => {
    if (node.type === 'ThisExpression')
      return classOf(node) === classOf(place) && isInInstanceMethod(node) && isInInstanceMethod(place);
    const variable = bindingOf(node);
    return !variable?.identifiers[0] || variableNamed(place, variable.name) === variable;
  });
