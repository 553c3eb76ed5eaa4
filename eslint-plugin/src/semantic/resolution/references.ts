/** Finds the references to a function or constant in the whole project: the text index proposes, points-to analysis decides. */
import { propertyName } from 'lockproof-engine/syntax';
import { LIBRARY_NAMES } from 'lockproof-engine/libraries';
import { defineScan } from 'lockproof-engine/scans';
import { stored } from '../../workspace/stored.ts';
import { recursive } from '../recursive.ts';
import { classOf, isCallOf, isClass, parentOf, wrapped } from '../syntax/ast.ts';
import { resolve } from './values.ts';
import type { ClassNode, FunctionNode, Node, Span } from '../../support/types.ts';
import { signaturesOf } from '../types/contracts.ts';
import { targetOf, valuesOf } from './definitions.ts';
import {
  asParameter,
  invocationOf,
  isInvocation,
  isOptional,
  parametersOf,
  type Invocation,
} from '../syntax/functions.ts';
import {
  fileOf,
  limitSearch,
  nodesIn,
  openProgram,
  searchFiles,
  sourceOf,
  spanOf,
  type SourceFile,
  type Sources,
} from '../sources.ts';
import type { TextFilter } from '../../workspace/source-index.ts';
import { isScript } from '../../workspace/languages.ts';
import { dottedNameOf } from './members.ts';
import { bindingOf, readsOf } from '../syntax/variables.ts';
import { IMPORTS, PROJECT, type Reach } from '../reach.ts';
import { matching } from '../../workspace/text-facts.ts';

/** Which files a search reads: the likely ones, all that have the name, or those of a list. */
type Extent = 'quick' | 'exhaustive' | readonly string[];

/** Follows a value through every name that it is bound, exported or imported under. */
class ReferenceSearch {
  /** Expressions that use the value, other than to give it another name. */
  readonly references = new Set<Node>();
  /** Expressions and type members with one of its names that could not be resolved. */
  readonly unresolved = new Set<Node>();
  unreadable: string | null = null;
  isExported = false;
  private readonly reach: Reach;
  private readonly extent: Extent;
  private readonly targets: ReadonlySet<Node>;
  private readonly visited = new Set<Node | string>();

  constructor(value: Node, reach: Reach, extent: Extent) {
    this.reach = reach;
    this.extent = extent;
    this.targets = new Set([value, ...valuesOf(value, reach).flatMap(({ node }) => node ?? [])]);
    if (
      (value.type === 'FunctionDeclaration' || value.type === 'FunctionExpression' || isClass(value)) &&
      value.id
    )
      this.followVariable(value.id, value);
    if (!value.type.endsWith('Declaration') || value.parent?.type === 'ExportDefaultDeclaration')
      this.follow(value);
  }

  private follow(expression: Node): void {
    const node = wrapped(expression);
    const parent = parentOf(node);
    if (this.visited.has(node)) return;
    this.visited.add(node);
    // An object that is passed to a call takes its members where no search by name can follow.
    if (parent?.type === 'Property' && isForeignCall(parent.parent.parent)) this.references.add(node);
    if (parent?.type === 'VariableDeclarator' && parent.id.type === 'Identifier')
      this.followVariable(parent.id, parent.parent);
    else if (parent?.type === 'ExportSpecifier') this.search(node, propertyName(parent.exported));
    else if (parent?.type === 'ExportDefaultDeclaration') this.search(node, 'default');
    else if (parent?.type === 'TSEnumMember') this.search(node, propertyName(parent.id));
    else if (
      parent?.type === 'Property' ||
      parent?.type === 'MethodDefinition' ||
      parent?.type === 'PropertyDefinition'
    )
      this.search(node, propertyName(parent), isFileLocal(parent));
    else if (parent?.type !== 'AssignmentExpression') this.references.add(node);
    else if (parent.right === node)
      this.search(
        node,
        dottedNameOf(parent.left) === 'module.exports' ? 'default' : propertyName(parent.left),
      );
  }

  private followVariable(id: Node, declaration: Node): void {
    for (const variable of sourceOf(id).getDeclaredVariables(declaration))
      if (variable.identifiers.some((one) => one === id))
        for (const read of readsOf(variable)) this.follow(read);
    if (declaration.parent?.type === 'ExportNamedDeclaration') this.search(id, propertyName(id));
  }

  private search(from: Node, name: string | null, isLocal = false): void {
    const { path: home } = fileOf(from);
    if (name === null) return void this.references.add(from);
    this.isExported ||= !isLocal;
    for (const path of isLocal ? [home] : limitSearch(listCandidates(from, name, this.reach, this.extent))) {
      if (this.visited.has(`${name} ${path}`)) continue;
      this.visited.add(`${name} ${path}`);
      const program = openProgram(from, path);
      if (!program) this.unreadable ??= path;
      else for (const node of candidatesByName(program).get(name) ?? []) this.examine(node, name);
    }
  }

  /** @param node one that `candidatesByName` lists under the name */
  private examine(node: Node, name: string): void {
    if (node.type === 'ExportSpecifier' && propertyName(node.exported) !== name)
      this.search(node, propertyName(node.exported));
    if (/^TS(?:Method|Property)Signature$|^TSAbstractMethod/.test(node.type)) this.unresolved.add(node);
    const candidate = accessOf(node);
    if (!candidate) return;
    const variable = bindingOf(candidate);
    const expressions = variable ? readsOf(variable) : [candidate];
    const definitions = valuesOf(candidate, this.reach);
    if (definitions.some((one) => one.kind !== 'instance' && one.node && this.targets.has(one.node))) {
      for (const expression of expressions) this.follow(expression);
      // A call that may also reach another implementation cannot change its arguments.
      if (definitions.every((one) => one.node && this.targets.has(one.node))) return;
    } else if (
      name === 'default' ||
      (definitions.length > 0 && definitions.every(({ kind }) => kind === 'value'))
    )
      return;
    for (const expression of expressions) this.unresolved.add(expression);
  }
}

/** By the export or member that a node may refer to, so that a search does not walk the whole file. */
const candidatesByName = defineScan('references', (program: Node) =>
  Map.groupBy(nodesIn(program), (node) => {
    if (node.type === 'MemberExpression' || node.type === 'Property') return propertyName(node);
    if (node.type === 'ExportSpecifier') return propertyName(node.local);
    if (node.type === 'ImportSpecifier') return propertyName(node.imported);
    return 'key' in node ? propertyName(node.key) : accessOf(node) && 'default';
  }),
);

/** True for a call whose target is not in the project. The functions of `Object` do not count. */
export const isForeignCall = (node: Node | undefined): node is Invocation =>
  isInvocation(node) && !dottedNameOf(node.callee)?.startsWith('Object.') && !targetOf(node.callee);

/** The member expression or local name through which a node reads an export or a property. */
function accessOf(node: Node): Node | null {
  if (node.type === 'MemberExpression') return node;
  if (node.type === 'ImportSpecifier' || node.type === 'ImportDefaultSpecifier') return node.local;
  if (node.type === 'CallExpression') return propertyName(node.callee) === 'require' ? node : null;
  return node.type === 'Property' && node.parent.type === 'ObjectPattern' ? node.value : null;
}

const MAX_FILES_PER_NAME = 20;

function listCandidates(from: Node, name: string, reach: Reach, extent: Extent): readonly string[] {
  const file = fileOf(from);
  if (typeof extent !== 'string') {
    const filter = referenceFilter(name);
    return filter ? extent.filter((path) => file.project.passes(path, filter)) : extent;
  }
  if (extent === 'exhaustive' || !reach.searches) return listNamingFiles(file, name, reach);
  const owner = classOf(from)?.id?.name ?? '';
  return searchQuickly(file.project, file.path, name, owner, reach.tests ? 'with tests' : 'code');
}

function listNamingFiles(
  file: Pick<SourceFile, 'path' | 'project'>,
  name: string,
  reach: Pick<Reach, 'searches' | 'tests'>,
): string[] {
  const text = name === 'default' ? moduleNameOf(file.path) : name;
  return searchFiles(file, text, referenceFilter(name), reach).filter(
    (path) => path === file.path || isScript(path),
  );
}

/** For a name as common as `run`, a quick search reads only files that also name its module, its class or a lock. */
const searchQuickly = stored(
  'files that may refer',
  (
    project: Sources,
    home: string,
    name: string,
    owner: string,
    scope: 'code' | 'with tests',
  ): readonly string[] => {
    const reach = { searches: true, tests: scope === 'with tests' };
    const paths = listNamingFiles({ path: home, project }, name, reach);
    if (paths.length <= MAX_FILES_PER_NAME) return paths;
    const word = RegExp.escape(name);
    const module = RegExp.escape(moduleNameOf(home));
    const hint = new RegExp(
      `/${module}(?:/index)?(?:\\.\\w+)?['"]|(?:lock|mutex|keys?|\\.${module})\\w*\\??\\.${word}\\b|import \\{[^}]*\\b${word}\\b`,
      'i',
    );
    const filters = [hint, ...(owner ? [new RegExp(RegExp.escape(owner))] : [])].map(matching);
    return paths.filter((path) => path === home || filters.some((filter) => project.passes(path, filter)));
  },
);

/** Rules out files that have the name only in prose. */
function referenceFilter(name: string): TextFilter | undefined {
  if (name === 'default' || /\W/.test(name)) return undefined;
  return matching(new RegExp(`${name}\\b(?<=(?:^|[.{,;/]|\\[['"]|abstract)[ \\t]*${name})`, 'm'));
}

/** The word by which import specifiers name a file. */
export const moduleNameOf = (path: string): string =>
  path.replace(/(?:[\\/]index)?\.\w+$/, '').replace(/^.*[\\/]/, '');

const hasExports = defineScan('has exports', (program: Node) =>
  nodesIn(program).some((node) =>
    node.type === 'Identifier'
      ? node.name === 'exports'
      : node.type.startsWith('Export') || node.type === 'TSExportAssignment',
  ),
);

const isFileLocal = (member: Node & { key: Node }): boolean =>
  member.key.type === 'PrivateIdentifier' ||
  ('accessibility' in member && member.accessibility === 'private') ||
  !hasExports(sourceOf(member).ast) ||
  isConfined(member.type === 'Property' ? member.parent : (classOf(member) ?? member));

const handsOutThis = defineScan('hands out this', (owner: ClassNode) =>
  nodesIn(owner).some((one) => one.type === 'ThisExpression' && one.parent.type !== 'MemberExpression'),
);

/** True for a class or object that is only instantiated, named and accessed by member, so that no other file can get it. */
const isConfined = recursive((node: Node): boolean => {
  const parent = parentOf(node);
  if (!parent) return false;
  if (parent.type === 'MemberExpression' || parent.type === 'TSTypeReference') return true;
  if (parent.type === 'NewExpression') return parent.callee === node && isConfined(parent);
  if (isClass(node) && handsOutThis(node)) return false;
  const declaration =
    node.type === 'ClassDeclaration'
      ? node
      : parent.type === 'VariableDeclarator' && node.type !== 'Identifier'
        ? parent.parent
        : null;
  if (!declaration || declaration.parent.type.startsWith('Export')) return false;
  return sourceOf(node)
    .getDeclaredVariables(declaration)
    .flatMap(readsOf)
    .every((read) => isConfined(read));
}, false);

export const referencesTo = (value: Node, reach = PROJECT, extent: Extent = 'quick'): Node[] =>
  [...new ReferenceSearch(value, reach, extent).references].filter((node) => node !== wrapped(value));

export const referencesIn = (paths: readonly string[], value: Node): Node[] =>
  referencesTo(value, IMPORTS, paths);

export interface Callers {
  readonly calls: readonly Invocation[];
  /** The references that are no call. */
  readonly passedOn: readonly Node[];
  /** The namesakes that could not be resolved, and may stand for the function. */
  readonly possible: readonly Node[];
  /** A file that has its name but does not parse. */
  readonly unreadable: string | null;
  /** A place where the function is passed on, declared in a type, or possibly called. With one, `calls` is incomplete. */
  readonly escape: Span | null;
  readonly isExported: boolean;
}

export const callersOf = recursive(
  (fn: FunctionNode, reach: Reach = PROJECT): Callers => findCallers(fn, reach),
  {
    calls: [],
    passedOn: [],
    possible: [],
    unreadable: null,
    escape: null,
    isExported: false,
  },
  (reach = PROJECT) => reach,
);

/** A signature may change only after an exhaustive search. */
export function findCallers(fn: FunctionNode, reach: Reach, { isExhaustive = false } = {}): Callers {
  const owner =
    fn.parent.type === 'MethodDefinition' && fn.parent.kind === 'constructor' ? classOf(fn) : null;
  const extent = isExhaustive ? 'exhaustive' : 'quick';
  const { references, unresolved, unreadable, isExported } = new ReferenceSearch(owner ?? fn, reach, extent);
  const calls = [...references].flatMap((node) => invocationOf(node) ?? []);
  const passedOn = [...references].filter((node) => !invocationOf(node) && !isStaticAccess(node, owner));
  const possible = [...unresolved].filter((node) => mayStandFor(node, fn, reach));
  const first = passedOn[0] ?? possible[0];
  const escape: Span | null = first ? spanOf(first) : unreadable ? { path: unreadable, range: [0, 0] } : null;
  return { calls, passedOn, possible, unreadable, isExported, escape };
}

const isStaticAccess = ({ parent }: Node, owner: ClassNode | null): boolean =>
  !!owner && (parent?.type === 'MemberExpression' || parent?.type === 'TSTypeReference');

/** Packages with an `acquire` or `release` of their own. Any other one may be a container that returns the project's service. */
const HAS_OWN_LOCKS = new RegExp(
  `(?:^|/)(?:${LIBRARY_NAMES}|async-(?:lock|mutex|sema)|proper-lockfile|generic-pool|pg|mysql2?|typeorm)(?:/|$)`,
);

/** True for an object whose `acquire` and `release` are a package's. */
export const hasOwnLocks = (object: Node, reach = PROJECT): boolean =>
  valuesOf(object, reach).every((one) => one.kind === 'package' && HAS_OWN_LOCKS.test(one.name)) ||
  isPooledConnection(object);

/** True for what a database pool hands out. */
const isPooledConnection = (object: Node): boolean =>
  isCallOf(resolve(object), ['connect', 'getConnection', 'createQueryRunner']);

/** A namesake is ruled out by too few arguments, as in a pool's `client.release()`, or by not being a function at all. */
function mayStandFor(node: Node, fn: FunctionNode, reach: Reach): boolean {
  const required = parametersOf(fn).filter((parameter) => !isOptional(parameter)).length;
  const method = node.type === 'TSAbstractMethodDefinition' ? node.value : node;
  const signature = node.type === 'TSPropertySignature' ? node.typeAnnotation?.typeAnnotation : method;
  if (signature && 'params' in signature)
    return signature.params.length >= required && !signaturesOf(fn).some((own) => own === signature);
  const call = invocationOf(node);
  const isCalled = call
    ? call.arguments.length >= Math.min(required, 1)
    : node.parent?.type === 'MemberExpression' &&
      /^(?:bind|call|apply)$/.test(propertyName(node.parent) ?? '');
  // A wider reach would let each search of callers start another, without a bound.
  return isCalled && !(node.type === 'MemberExpression' && hasOwnLocks(node.object, reach));
}

/** True for a parameter that no code of the project gives a value. */
export function isUncalledParameter(node: Node): boolean {
  const fn = asParameter(node)?.fn;
  return !!fn && callersOf(fn).calls.length === 0 && !callersOf(fn).escape;
}
