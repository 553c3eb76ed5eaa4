/** Indexes a file's top-level bindings once, so that a run pays only for those that it reads. */
import { tracked } from '../caches.ts';
import {
  boundNames,
  calledName,
  isFunction,
  lastName,
  unwrapExpression,
  type Node,
  type Program,
  type TSESTree,
} from '../syntax.ts';
import { keyName } from './classes.ts';
import { declaredBy, type Definition } from './definitions.ts';
import { identifiersIn, writtenIn } from './facts.ts';

export type Declaration =
  | Definition
  | TSESTree.FunctionDeclaration
  | TSESTree.VariableDeclarator
  | { readonly type: 'Import'; readonly source: string; readonly imported: string };

interface Binding {
  /** Null for CommonJS's `module` and `exports`. */
  readonly declaration: Declaration | null;
  /** The top-level statements that change its value. They run on the first read, after the declaration. */
  readonly updates: Node[];
}

export const bindingsOf = tracked(({ body }: Program): ReadonlyMap<string, Binding> => {
  const bindings = new Map<string, Binding>();
  for (const [name, declaration] of body.flatMap(declarationsIn))
    bindings.set(name, { declaration, updates: [] });
  for (const statement of body)
    for (const name of addedTo(statement)) {
      if (!bindings.has(name) && (name === 'module' || name === 'exports'))
        for (const each of ['module', 'exports']) bindings.set(each, { declaration: null, updates: [] });
      bindings.get(name)?.updates.push(statement);
    }
  return bindings;
});

function declarationsIn(node: Node): (readonly [string, Declaration])[] {
  // `declare const client: Redis` describes a value that is created elsewhere.
  if ('declare' in node && node.declare) return [];
  switch (node.type) {
    case 'ExportNamedDeclaration':
    case 'ExportDefaultDeclaration':
      return node.declaration ? declarationsIn(node.declaration) : [];
    case 'FunctionDeclaration':
    case 'ClassDeclaration':
    case 'TSEnumDeclaration':
    case 'TSModuleDeclaration':
      return declaredBy(node).map((name) => [name, node]);
    case 'VariableDeclaration':
      return node.declarations
        .flatMap(splitRequire)
        .flatMap((declarator) => boundNames(declarator.id).map((name) => [name, declarator] as const));
    case 'ImportDeclaration':
      return node.specifiers.map((each) => [
        each.local.name,
        { type: 'Import', source: node.source.value, imported: importedName(each) },
      ]);
    case 'TSImportEqualsDeclaration': {
      if (node.moduleReference.type !== 'TSExternalModuleReference') return [];
      return [
        [node.id.name, { type: 'Import', source: keyName(node.moduleReference.expression), imported: '*' }],
      ];
    }
    default:
      return [];
  }
}

/** One declarator for each name of `const { a, b } = require('./c')`, so that reading `a` does not evaluate `b`. */
function splitRequire(declarator: TSESTree.VariableDeclarator): TSESTree.VariableDeclarator[] {
  const { id, init } = declarator;
  if (
    calledName(init) !== 'require' ||
    id.type !== 'ObjectPattern' ||
    id.properties.some(({ type }) => type !== 'Property')
  )
    return [declarator];
  return id.properties.map(
    (property) => ({ ...declarator, id: { ...id, properties: [property] } }) as TSESTree.VariableDeclarator,
  );
}

/** The properties of `module.exports = { a, b: c }`; null for any other statement. */
export function listedExportsIn(statement: Node): TSESTree.Property[] | null {
  const assignment = statement.type === 'ExpressionStatement' ? statement.expression : null;
  if (assignment?.type !== 'AssignmentExpression' || assignment.right.type !== 'ObjectExpression')
    return null;
  const { left, right } = assignment;

  const plain = right.properties
    .filter((each) => each.type === 'Property')
    .filter(({ computed }) => !computed);
  return isModuleExports(left) && plain.length === right.properties.length ? plain : null;
}

/** The parts of `module.exports.a = b` and `exports.a = { … }`; null for any other statement. */
export function addedExportIn(statement: Node): { target: Node; name: string; value: Node } | null {
  const assignment = statement.type === 'ExpressionStatement' ? statement.expression : null;
  if (assignment?.type !== 'AssignmentExpression' || assignment.operator !== '=') return null;
  const { left, right: value } = assignment;
  if (left.type !== 'MemberExpression' || left.computed) return null;
  const { object: target, property } = left;
  const isExport = target.type === 'Identifier' ? target.name === 'exports' : isModuleExports(target);
  return isExport && (value.type === 'Identifier' || value.type === 'ObjectExpression')
    ? { target, name: keyName(property), value }
    : null;
}

const isModuleExports = (node: Node): boolean =>
  node.type === 'MemberExpression' && lastName(node.object) === 'module' && lastName(node) === 'exports';

export function importedName(specifier: TSESTree.ImportClause): string {
  if (specifier.type === 'ImportSpecifier') return keyName(specifier.imported);
  return specifier.type === 'ImportDefaultSpecifier' ? 'default' : '*';
}

/** Functions that mutate their first argument. */
const CHANGES_FIRST = new Set(['assign', 'defineProperties', 'defineProperty', 'inherits', 'setPrototypeOf']);

/** Methods that mutate their receiver. */
const CHANGES_ITSELF = new Set(['add', 'getOrInsert', 'getOrInsertComputed', 'push', 'set', 'unshift']);

/** The names whose values a statement at the top of a file changes: `Lock.prototype.free = …`, `exports.lock = …`. */
function addedTo(statement: Node): readonly string[] {
  switch (statement.type) {
    case 'ExpressionStatement': {
      const expression = unwrapExpression(statement.expression);
      if (expression.type === 'AssignmentExpression') return rootsOf(expression);
      if (expression.type !== 'CallExpression') return [];
      const callee = unwrapExpression(expression.callee);
      // A module wrapped in an IIFE: `(function () { … }).call(this)`.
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

/** The root identifier of `a.b.c`, and each root of `a.b = c.d = …`. */
function rootsOf(node: Node): string[] {
  const target = unwrapExpression(node);
  if (target.type === 'AssignmentExpression')
    return [...rootsOf(target.left), ...(target.right.type === target.type ? rootsOf(target.right) : [])];
  if (target.type === 'MemberExpression') return rootsOf(target.object);
  return target.type === 'Identifier' ? [target.name] : [];
}

/** The specifier in `require('./locks')`; null for any other node. */
export function requiredSource(value: Node): string | null {
  const [source] = value.type === 'CallExpression' && calledName(value) === 'require' ? value.arguments : [];
  return source?.type === 'Literal' ? String(source.value) : null;
}
