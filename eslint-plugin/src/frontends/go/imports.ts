/** Lowers Go imports, including the implicit ones between files of a package. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.ts';
import { type GoFile } from './file.ts';
import { packageOf } from './package.ts';
import { startOf } from '../tree.ts';
import { importNode } from '../declarations.ts';

export const importsOf = (root: Syntax, file: GoFile): Node[] => [
  ...file.imports.map(({ at, path, name }) => importNode(at, { source: path, local: name }, file.tree)),
  ...importsFromPackage(root, file),
  ...importsFromModule(root, file),
];

/** `lock.Acquire` and `*lock.Locker`, where `lock` is another package of the module. */
function importsFromModule(root: Syntax, file: GoFile): Node[] {
  const used = root.descendantsOfType(['selector_expression', 'qualified_type']).map(({ text }) => text);
  return [...new Set(used)].flatMap((text) => {
    const [owner = '', name = ''] = text.split('.');
    const found = file.packages.get(owner);
    const from = found?.names.get(name);
    return found && from ? [importFrom(root, `${found.folder}/${from}`, name, text, file)] : [];
  });
}

/** Imports the names that other files of the package declare. */
function importsFromPackage(root: Syntax, file: GoFile): Node[] {
  const { names, methods } = file.others;
  const own = packageOf(new Map([['', root.text]])).names;
  const used = new Set(root.descendantsOfType(['identifier', 'type_identifier']).map(({ text }) => text));
  const types = [...file.methods.keys()].flatMap((type) =>
    [...new Set(methods.get(type)?.values())].map((from) =>
      importFrom(root, `./${from}`, type, partOf(type, from), file),
    ),
  );
  return [
    ...types,
    ...[...used].flatMap((name) => {
      const from = names.get(name);
      return from === undefined || own.has(name) ? [] : [importFrom(root, `./${from}`, name, name, file)];
    }),
  ];
}

/** Local name for the part of a type whose methods are in another file. */
export const partOf = (type: string, from: string): string => `${type} in ${from}`;

/** @param source a path relative to this file */
const importFrom = (root: Syntax, source: string, name: string, local: string, { tree }: GoFile): Node =>
  importNode(startOf(root), { source, name, local }, tree);
