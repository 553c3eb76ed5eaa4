/** Finds the code that uses a function or a variable, in any file, as entries. Names only select that code: a run shows what it does. */
import { declaredBy } from '../interpreter/definitions.ts';
import type { SourceFile } from '../interpreter/files.ts';
import type { Flow } from '../interpreter/flow.ts';
import { start } from '../interpreter/promises.ts';
import type { Scope } from '../interpreter/scope.ts';
import { executeStatement } from '../interpreter/statements.ts';
import { UNDEFINED } from '../interpreter/values.ts';
import { defineScan } from '../scans.ts';
import {
  ancestorsOf,
  childrenOf,
  contains,
  functionAround,
  functionName,
  isFunction,
  listResults,
  nodesOfType,
  type FunctionNode,
  type Node,
  type Statement,
} from '../syntax.ts';
import { createEntry, findEntries, type Entry } from './entries.ts';
import { startRun } from './execute.ts';
import { lastSegment } from './path.ts';
import type { AnalysisContext } from './trace.ts';

/** A function, variable or field, and the file that declares it. */
export interface Subject {
  readonly name: string;
  readonly file: SourceFile;
}

/** An entry in any file. Its own name leads to its callers in turn. */
export interface Caller extends Subject {
  readonly entry: Entry;
  /** Where it uses the subject. */
  readonly use: Node;
}

export const subjectOf = (entry: Entry, file: SourceFile): Subject => ({
  name: isFunction(entry.node) ? lastSegment(entry.name) : '',
  file,
});

export function findCallers(context: AnalysisContext, { name, file }: Subject): Caller[] {
  if (name === '') return [];
  // During the verification of a fix, the analysis has newer versions of some files than the project.
  const users = (context.usersOf?.(file.path, name) ?? []).map((user) =>
    user.path === context.path ? context : (context.files.imported.get(user.path) ?? user),
  );
  return [file, ...users].flatMap((user) => findUsersIn(context, user, name));
}

/** The functions of its own file through which a variable is read, such as a getter or a method of a factory's result. */
export const listAccessors = ({ name, file }: Subject): Subject[] =>
  listUses(file.program, name).flatMap((use) => {
    const fn = functionAround(use);
    const isMember =
      fn?.parent.type === 'Property' || (fn?.parent.type === 'MethodDefinition' && fn.parent.kind === 'get');
    const isNested =
      !!fn && ancestorsOf(fn).some(isFunction) && listResults(fn).some((result) => contains(result, use));
    return fn && (isMember || isNested) ? [{ name: functionName(fn) ?? '', file }] : [];
  });

/** The entries of the analysed file whose function passes a test, whether or not it leads to Redis. */
export function findFunctions(context: AnalysisContext, test: (fn: FunctionNode) => boolean): Entry[] {
  const visit = (node: Node): Node[] =>
    isFunction(node) ? (test(node) ? [node] : []) : childrenOf(node).flatMap(visit);
  const functions = new Set(visit(context.program));
  const entries = functions.size > 0 ? findEntries(startRun(context, { steps: [] }).module, functions) : [];
  return entries.filter(({ node }) => functions.has(node));
}

/** The entries of one file that use a name. */
export function findUsersIn(context: AnalysisContext, file: SourceFile, name: string): Caller[] {
  const uses = listUses(file.program, name);
  if (uses.length === 0) return [];
  context.files.admit(file);
  const functions = new Set(uses.flatMap((use) => ancestorsOf(use).filter(isFunction)));
  const declared = findEntries(startRun(context, { steps: [] }).module.openFile(file), functions);
  const entries = [...declared.filter(({ node }) => isFunction(node)), ...file.program.body.map(entryAt)];
  const callers = uses.flatMap((use): Caller[] => {
    const entry = entries.find(({ node }) => contains(node, use));
    if (!entry || !(isFunction(entry.node) || ancestorsOf(use).some(isCall))) return [];
    const enter: Entry['enter'] = (module, args) => entry.enter(module.openFile(file), args);
    return [{ ...subjectOf(entry, file), entry: { ...entry, enter }, use }];
  });
  return callers.filter((caller) => caller.name !== name || isOfOtherObject(caller.use));
}

/** `start() { elector.start(); }` calls another function, whereas `start() { this.start(); }` calls itself. */
const isOfOtherObject = ({ parent }: Node): boolean =>
  parent?.type === 'MemberExpression' && parent.object.type !== 'ThisExpression';

const isCall = ({ type }: Node): boolean => type === 'CallExpression' || type === 'NewExpression';

/** An entry that runs one top-level statement, and does not wait for it. */
const entryAt = (statement: Statement): Entry =>
  createEntry(`line ${statement.loc.start.line}`, statement, ({ run, scope }) =>
    start(run, runTopLevel(statement, scope), `line ${statement.range[0]}`),
  );

function* runTopLevel(statement: Statement, scope: Scope): Flow {
  const declaration = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
  if (statement.type.endsWith('Statement')) yield* executeStatement(statement, scope);
  else if (declaration?.type === 'VariableDeclaration')
    for (const name of declaredBy(declaration)) scope.activation.module.read(name);
  return UNDEFINED;
}

/** The places that read a name. */
const listUses = defineScan('uses of a name', (program: Node, name: string): Node[] =>
  nodesOfType(program, 'Identifier', 'PrivateIdentifier').filter(
    (node) => node.name === name && isRead(node),
  ),
);

function isRead(name: Node): boolean {
  const node = name.parent?.type === 'MemberExpression' && name.parent.property === name ? name.parent : name;
  const { parent } = node;
  if (!parent || parent.type.endsWith('Specifier') || parent.type.startsWith('TS')) return false;
  if (parent.type === 'AssignmentExpression') return parent.left !== node;
  if (parent.type === 'Property' && parent.parent.type === 'ObjectPattern') return false;
  if ('value' in parent && parent.value === node) return true;
  return !('id' in parent && parent.id === node) && !('key' in parent && parent.key === node);
}
