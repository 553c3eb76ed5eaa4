/** The names that a file imports, declares at its top level and exports, in ES module and CommonJS syntax. */
import { tracked } from '../../caches.ts';
import { keyName } from '../../interpreter/classes.ts';
import { declaredBy } from '../../interpreter/definitions.ts';
import { importedName, requiredSource } from '../../interpreter/top-level.ts';
import {
  boundNames,
  calledName,
  lastName,
  propertyName,
  unwrapExpression,
  type Node,
  type Program,
  type TSESTree,
} from '../../syntax.ts';

export interface Import {
  readonly source: string;
  /** The names that this file gives to the module's exports, with `*` for all of them. `export *` maps `*` to `*`. */
  readonly aliases: ReadonlyMap<string, string>;
  readonly isReexport: boolean;
}

export const importsOf = tracked(({ body }: Program): readonly Import[] => body.flatMap(importsIn));

function importsIn(statement: Node): Import[] {
  if (statement.type === 'VariableDeclaration') return statement.declarations.flatMap(requiredBy);
  if (statement.type === 'TSImportEqualsDeclaration' && 'expression' in statement.moduleReference)
    return bind(statement.id, statement.moduleReference.expression);
  if (!('source' in statement) || statement.source?.type !== 'Literal')
    return exportedValuesIn(statement).flatMap(({ name, value }) => {
      const source = name === 'default' && requiredSource(value);
      const imports = source ? [{ source, aliases: new Map([['*', '*']]) }] : requiredAs(name, value);
      return imports.map((one) => ({ ...one, isReexport: true }));
    });
  const aliases = new Map(
    'specifiers' in statement
      ? statement.specifiers.map(aliasOf)
      : [['*', statement.type === 'ExportAllDeclaration' ? (statement.exported?.name ?? '*') : '']],
  );
  return [
    { source: String(statement.source.value), aliases, isReexport: statement.type !== 'ImportDeclaration' },
  ];
}

function aliasOf(specifier: TSESTree.ImportClause | TSESTree.ExportSpecifier): [string, string] {
  if (specifier.type === 'ExportSpecifier') return [keyName(specifier.local), keyName(specifier.exported)];
  return [importedName(specifier), specifier.local.name];
}

function requiredBy({ id, init }: TSESTree.VariableDeclarator): Import[] {
  const loaded = init?.type === 'AwaitExpression' ? init.argument : init;
  if (loaded?.type === 'ImportExpression') return bind(id, loaded.source);
  if (init?.type === 'ObjectExpression')
    return init.properties.flatMap((one) =>
      one.type === 'Property' ? requiredAs(propertyName(one), one.value) : [],
    );
  if (init?.type === 'MemberExpression' && id.type === 'Identifier') return requiredAs(id.name, init);
  return init?.type === 'CallExpression' && calledName(init) === 'require' ? bind(id, init.arguments[0]) : [];
}

/** The import of `require('./locks')` or `require('./locks').take` under a name. */
function requiredAs(name: string | null, value: Node): Import[] {
  const isMember = value.type === 'MemberExpression';
  const [source, exported] = isMember
    ? [requiredSource(value.object), propertyName(value)]
    : [requiredSource(value), 'default'];
  return source && exported && name
    ? [{ source, aliases: new Map([[exported, name]]), isReexport: false }]
    : [];
}

/** The import of a whole module into a variable or a pattern. */
function bind(id: Node, source: Node | undefined): Import[] {
  if (source?.type !== 'Literal') return [];
  const aliases = new Map(id.type === 'Identifier' ? [['default', id.name]] : []);
  for (const property of id.type === 'ObjectPattern' ? id.properties : [])
    if (property.type === 'Property') aliases.set(propertyName(property) ?? '', lastName(property.value));
  return [{ source: String(source.value), aliases, isReexport: false }];
}

export interface Binding {
  readonly name: string;
  readonly value: Node;
}

/** The top-level names, each with the declaration or expression that it stands for. An export without a local name has its own. */
export const bindingsIn = ({ body }: Program): Binding[] =>
  body.flatMap((statement) => [...declarationsIn(statement), ...exportedValuesIn(statement)]);

function declarationsIn(node: Node): Binding[] {
  switch (node.type) {
    case 'ExportNamedDeclaration':
    case 'ExportDefaultDeclaration':
      return node.declaration ? declarationsIn(node.declaration) : [];
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id, init }) =>
        boundNames(id).map((name) => ({ name, value: init ?? id })),
      );
    default:
      return node.type.endsWith('Declaration') ? declaredBy(node).map((name) => ({ name, value: node })) : [];
  }
}

/** `export default value`, `export = value`, `exports.name = value` and `module.exports = { name: value }` */
function exportedValuesIn(statement: Node): Binding[] {
  if (statement.type === 'ExportDefaultDeclaration')
    return [{ name: 'default', value: statement.declaration }];
  if (statement.type === 'TSExportAssignment') return [{ name: 'default', value: statement.expression }];
  const assignment = statement.type === 'ExpressionStatement' ? statement.expression : null;
  if (assignment?.type !== 'AssignmentExpression') return [];
  const { left } = assignment;
  const value = unwrapExpression(assignment.right);
  if (left.type === 'MemberExpression' && lastName(left.object) === 'exports')
    return [{ name: lastName(left), value }];
  if (lastName(left) !== 'exports') return [];
  if (value.type !== 'ObjectExpression') return [{ name: 'default', value }];
  return value.properties.map((property) =>
    property.type === 'Property'
      ? { name: propertyName(property) ?? '', value: property.value }
      : { name: 'default', value: property.argument },
  );
}

/** The binding and the exported name of each export, other than re-exports. */
export const exportsIn = ({ body }: Program): [binding: string, exported: string][] =>
  body.flatMap((statement) => {
    const isNamed = statement.type === 'ExportNamedDeclaration' && !statement.source;
    if (isNamed && !statement.declaration) return statement.specifiers.map(aliasOf);
    return (isNamed ? declarationsIn : exportedValuesIn)(statement).map(({ name }): [string, string] => [
      name,
      name,
    ]);
  });
