/** Finds the lock helpers that a file imports, by the commands that they send rather than by their names. */
import { keyName } from '../../interpreter/classes.js';
import type { SourceFile } from '../../interpreter/files.js';
import { importedName } from '../../interpreter/top-level.js';
import { isLibrary } from '../../knowledge/libraries.js';
import { calledName, lastName, propertyName, type Node, type Program, type TSESTree } from '../../syntax.js';
import type { Host } from '../trace.js';
import { prescan, prescanWith } from './index.js';
import { rolesOf, type CallRole, type CallRoles } from './roles.js';

/** How many modules may lie between a caller and the command, counting re-exports. */
const MAX_DEPTH = 4;

/** Returns a function that prescans a file with the roles of its imported helpers. One linker serves one analysis. */
export function createLinker({
  resolve,
  mayProvideLock,
  annotationAt,
  names,
}: Host): (file: SourceFile) => void {
  const configured = rolesOf(names.wrappers);
  const linked = new Map<string, CallRoles>();
  const link = ({ path, program }: SourceFile, depth = 0): CallRoles => {
    const known = linked.get(path);
    if (known) return known;
    const reexported = new Map<string, CallRole>();
    const imported = new Map<string, CallRole>();
    linked.set(path, reexported);
    for (const { source, aliases, isReexport } of depth < MAX_DEPTH ? importsOf(program) : []) {
      const file = !isLibrary(source) && mayProvideLock?.(path, source) && resolve(path, source);
      if (!file) continue;
      for (const [name, role] of [...link(file, depth + 1), ...prescan(file.program).helpers])
        (isReexport ? reexported : imported).set(aliases.get(name) ?? name, role);
    }
    for (const [local, exported] of imported.size > 0 ? exportedNames(program) : []) {
      const role = imported.get(local);
      if (role) reexported.set(exported, role);
    }
    prescanWith(program, {
      roles: new Map([...imported, ...configured]),
      hasLockKeys: !!names.lockKeys?.length,
      annotationAt,
    });
    return reexported;
  };
  return link;
}

interface Import {
  readonly source: string;
  /** The names that this file gives to the module's exports. */
  readonly aliases: ReadonlyMap<string, string>;
  readonly isReexport: boolean;
}

const importsOf = ({ body }: Program): Import[] =>
  body.flatMap((statement) => {
    if (statement.type === 'VariableDeclaration') return statement.declarations.flatMap(requiredBy);
    if (statement.type === 'TSImportEqualsDeclaration' && 'expression' in statement.moduleReference)
      return bind(statement.id, statement.moduleReference.expression);
    if (!('source' in statement) || !statement.source) return [];
    const aliases = new Map('specifiers' in statement ? statement.specifiers.map(aliasOf) : []);
    return { source: statement.source.value, aliases, isReexport: statement.type !== 'ImportDeclaration' };
  });

function aliasOf(specifier: TSESTree.ImportClause | TSESTree.ExportSpecifier): [string, string] {
  if (specifier.type === 'ExportSpecifier') return [keyName(specifier.local), keyName(specifier.exported)];
  return [importedName(specifier), specifier.local.name];
}

function requiredBy({ id, init }: TSESTree.VariableDeclarator): Import[] {
  const loaded = init?.type === 'AwaitExpression' ? init.argument : init;
  if (loaded?.type === 'ImportExpression') return bind(id, loaded.source);
  return init?.type === 'CallExpression' && calledName(init) === 'require' ? bind(id, init.arguments[0]) : [];
}

/** The import of a whole module into a variable or a pattern. */
function bind(id: Node, source: Node | undefined): Import[] {
  if (source?.type !== 'Literal') return [];
  const aliases = new Map([['default', lastName(id)]]);
  for (const property of id.type === 'ObjectPattern' ? id.properties : [])
    if (property.type === 'Property') aliases.set(propertyName(property) ?? '', lastName(property.value));
  return [{ source: String(source.value), aliases, isReexport: false }];
}

/** The local and the exported name of each entry in `export { … }` and `module.exports = { … }`. */
const exportedNames = ({ body }: Program): [string, string][] =>
  body.flatMap((statement) => {
    if (statement.type === 'ExportNamedDeclaration' && !statement.source)
      return statement.specifiers.map(aliasOf);
    const assignment = statement.type === 'ExpressionStatement' ? statement.expression : null;
    if (assignment?.type !== 'AssignmentExpression' || lastName(assignment.left) !== 'exports') return [];
    const properties = assignment.right.type === 'ObjectExpression' ? assignment.right.properties : [];
    return properties.flatMap((property): [string, string][] =>
      property.type === 'Property' ? [[lastName(property.value), propertyName(property) ?? '']] : [],
    );
  });
