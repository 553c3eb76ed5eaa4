/** Lists what a built package exports, from the type declarations of each entry point. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

type ExportTarget = string | { readonly [condition: string]: ExportTarget };

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, ExportTarget>>;
}

/** Reaches the options of a method of an exported type, as in `Locks.withLock(1).ttlMs`. */
const MAX_DEPTH = 3;

/** Ends a name that exists, but that a new release does not promise. */
export const INTERNAL = ' @internal';

export function listExports(folder: string): string[] {
  const { name, exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
  const entries = Object.entries(exports).map(([subpath, target]) => ({
    specifier: name + subpath.slice(1),
    files: findDeclarations(target)
      .slice(0, 1)
      .map((file) => join(folder, file)),
  }));
  const program = ts.createProgram(
    entries.flatMap(({ files }) => files),
    { module: ts.ModuleKind.NodeNext, strict: true },
  );
  return entries.flatMap(({ specifier, files }) => [
    `entry ${specifier}`,
    ...files.flatMap((file) => listModule(program, file)).map((path) => `export ${specifier} ${path}`),
  ]);
}

function findDeclarations(target: ExportTarget): string[] {
  if (typeof target === 'string') return target.endsWith('.d.ts') ? [target] : [];
  return Object.values(target).flatMap(findDeclarations);
}

function listModule(program: ts.Program, file: string): string[] {
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (!module) throw new Error(`${file} is missing or exports nothing; run \`npm run build\``);
  return checker.getExportsOfModule(module).flatMap((exported) => {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    const paths: string[] = [];
    if (symbol.flags & ts.SymbolFlags.Value)
      paths.push(...listType(checker, checker.getTypeOfSymbol(symbol), exported.name, MAX_DEPTH - 1));
    if (symbol.flags & ts.SymbolFlags.Type)
      paths.push(
        ...listType(checker, checker.getDeclaredTypeOfSymbol(symbol), `type ${exported.name}`, MAX_DEPTH),
      );
    return paths;
  });
}

/** Lists a type's members and parameters. Parameters go by position, because renaming one breaks no caller. */
function listType(checker: ts.TypeChecker, type: ts.Type, path: string, depth: number): string[] {
  if (depth === 0) return [path];
  if (type.isUnion()) return type.types.flatMap((variant) => listType(checker, variant, path, depth));
  const listChild = (symbol: ts.Symbol, suffix: string): string[] =>
    listType(checker, checker.getTypeOfSymbol(symbol), path + suffix, depth - 1);
  return [
    path,
    ...type
      .getProperties()
      .filter(isOwnPublicMember)
      .flatMap((member) => listChild(member, `.${checker.symbolToString(member)}`)),
    ...[...type.getCallSignatures(), ...type.getConstructSignatures()].flatMap((signature) =>
      signature.parameters
        .flatMap((parameter, index) => listChild(parameter, `(${index})`))
        .map((name) => (isPublicSignature(signature) ? name : name + INTERNAL)),
    ),
  ];
}

const isPublicSignature = (signature: ts.Signature): boolean =>
  signature.getJsDocTags().every(({ name }) => name !== 'internal');

function isOwnPublicMember({ name, declarations = [] }: ts.Symbol): boolean {
  const isOwnPublic = (declaration: ts.Declaration): boolean =>
    !declaration.getSourceFile().fileName.includes('/node_modules/') &&
    !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier);
  return !name.startsWith('#') && declarations.some(isOwnPublic);
}
