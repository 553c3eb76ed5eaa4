/** Finds the client library behind a module or a type of the project, also through re-exports. */
import type { Host } from 'lockproof-engine';
import { childrenOf, propertyName } from 'lockproof-engine/syntax';
import { fieldType, importedType, namedType, type ImportedType } from './type-annotations.js';
import { unwrap } from './ast.js';
import type { Client } from './clients.js';
import { libraryOfPackage, STORES, type Library } from './libraries.js';
import { originOf } from './values.js';
import type { Node, Program, SourceCode } from '../support/types.js';

const MAX_DEPTH = 4;

/**
 * Null if it is unknown or ambiguous.
 * @param method of the client; a module that defines its own `eval` exports an adapter
 */
export function libraryBehind(
  { path, resolve }: Pick<Host, 'path' | 'resolve'>,
  source: string,
  method: string | null = null,
  depth = MAX_DEPTH,
): Library | null {
  const known = libraryOfPackage(source);
  const file = known || depth === 0 ? null : resolve(path, source);
  if (!file) return known;
  if (method !== null && definesMethod(file.program, method)) return null;
  const libraries = new Set(
    file.program.body.flatMap((statement) => {
      const isReExport = /^Export(?:All|Named)Declaration$/.test(statement.type);
      return sourcesOf(statement).flatMap(
        (from) =>
          (isReExport
            ? libraryBehind({ ...file, resolve }, from, method, depth - 1)
            : libraryOfPackage(from)) ?? [],
      );
    }),
  );
  const [library, another] = libraries;
  return another ? null : (library ?? null);
}

/** True if a class, object or type below `part` declares the method. */
const definesMethod = (part: Node, method: string): boolean =>
  ((part.type === 'Property' || part.type === 'MethodDefinition' || part.type === 'TSMethodSignature') &&
    propertyName(part.key) === method) ||
  childrenOf(part).some((child) => definesMethod(child, method));

type Files = Pick<Host, 'path' | 'resolve'>;
type File = Files & { readonly program: Program };

/** The library of an imported type; false for a cache or the project's own interface, null if unknown. */
export function clientOfType(
  { path, resolve }: Files,
  { source, name, field }: ImportedType,
  depth = MAX_DEPTH,
): Client {
  if (STORES.has(source)) return false;
  const library = libraryOfPackage(source);
  if (library || depth === 0) return field === null ? library : null;
  const file = resolve(path, source);
  return file && clientOfName({ ...file, resolve }, name, field, depth - 1);
}

function clientOfName(file: File, name: string, field: string | null, depth: number): Client {
  const imported = importOf(file.program, name);
  if (imported) return clientOfType(file, { ...imported, field }, depth);
  const declared = declarationOf(file.program, name);
  if (!declared || depth === 0) return null;
  const type = field === null ? declared : fieldType(declared, field);
  const base = type && baseOf(type);
  const known = base ? clientOfName(file, base, null, depth - 1) : null;
  if (known !== null || !type) return known;
  if (type.type === 'ClassDeclaration') return type.superClass ? null : false;
  // An interface may describe a real client if its file imports one.
  const isShape = type.type === 'TSInterfaceDeclaration' || type.type === 'TSTypeLiteral';
  return isShape && !onlyLibrary(file.program) ? false : null;
}

/** The name that a type or class extends or aliases. */
function baseOf(type: Node): string | null {
  switch (type.type) {
    case 'ClassDeclaration':
      return type.superClass?.type === 'Identifier' ? type.superClass.name : null;
    case 'TSInterfaceDeclaration': {
      const base = type.extends[0]?.expression;
      return base?.type === 'Identifier' ? base.name : null;
    }
    case 'TSTypeAliasDeclaration':
      return namedType(type.typeAnnotation)?.name ?? null;
    case 'TSTypeReference':
    case 'TSUnionType':
      return namedType(type)?.name ?? null;
    default:
      return null;
  }
}

function declarationOf({ body }: Program, name: string): Node | null {
  const found = body
    .map((statement) => (statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement))
    .find((one) => one && 'id' in one && one.id?.type === 'Identifier' && one.id.name === name);
  return found ?? null;
}

/** The module that a name is imported from, and the name of its export. */
function importOf({ body }: Program, name: string): { source: string; name: string } | null {
  for (const statement of body) {
    if (statement.type !== 'ImportDeclaration') continue;
    const specifier = statement.specifiers.find(({ local }) => local.name === name);
    const imported = specifier?.type === 'ImportSpecifier' ? propertyName(specifier.imported) : 'default';
    if (specifier) return { source: statement.source.value, name: imported ?? '' };
  }
  return null;
}

/** The client library that a file imports, for values or for types; null unless there is exactly one. */
export function onlyLibrary({ body }: Program): Library | null {
  const found = body.flatMap((statement) =>
    sourcesOf(statement).flatMap((from) => libraryOfPackage(from) ?? []),
  );
  const [library, another] = new Set(found);
  return another ? null : (library ?? null);
}

/** The module that an expression, or its factory, is imported from. */
export function moduleOf(sourceCode: SourceCode, expression: Node, depth = MAX_DEPTH): string | null {
  if (depth === 0) return null;
  const node = unwrap(expression);
  switch (node.type) {
    case 'Identifier': {
      const origin = originOf(sourceCode, node);
      if (origin.kind === 'import') return origin.source;
      return origin.kind === 'value' ? moduleOf(sourceCode, origin.node, depth - 1) : null;
    }
    case 'CallExpression': {
      // `this.redisService.getClient()`
      const callee = unwrap(node.callee);
      const service = callee.type === 'MemberExpression' ? importedType(sourceCode, callee.object) : null;
      return service?.source ?? moduleOf(sourceCode, callee, depth);
    }
    case 'MemberExpression':
      return moduleOf(sourceCode, node.object, depth);
    default:
      return null;
  }
}

function sourcesOf(statement: Node): string[] {
  if ('source' in statement && statement.source?.type === 'Literal') return [String(statement.source.value)];
  return statement.type === 'VariableDeclaration'
    ? statement.declarations.flatMap(({ init }) => (init ? listRequired(init) : []))
    : [];
}

/** `require('ioredis')`, `require('ioredis').Redis` */
function listRequired(init: Node): string[] {
  const node = unwrap(init);
  if (node.type === 'MemberExpression') return listRequired(node.object);
  const [source] = node.type === 'CallExpression' ? node.arguments : [];
  const isRequire =
    node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === 'require';
  return isRequire && source?.type === 'Literal' ? [String(source.value)] : [];
}
