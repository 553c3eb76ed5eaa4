/** Selects the files that may use a name of a module, without parsing them. For a function, `uses.ts` tells which of them do. */
import { propertyName } from 'lockproof-engine/syntax';
import { fileOf } from '../../semantic/sources.ts';
import { classOf } from '../../semantic/syntax/ast.ts';
import type { Node, Program } from '../../support/types.ts';

/** The other files that mention a name, and whose imports lead to the file of `place` or that name the class around it. */
export function listFilesNaming(place: Node, name: string): string[] {
  const { path, project, sourceCode } = fileOf(place);
  const owner = classOf(place)?.id?.name;
  const namingOwner = new Set(owner ? project.codeContaining(owner) : []);
  const names = [name, ...listExportAliases(sourceCode.ast, name)];
  return [...new Set(names.flatMap((each) => project.codeContaining(each)))].filter(
    (other) =>
      other !== path &&
      (!project.isTest(other) || project.isChecked(other)) &&
      (namingOwner.has(other) || project.mayUse(other, path)),
  );
}

/** `release` for `free` in `export { free as release }`. */
const listExportAliases = ({ body }: Program, name: string): string[] =>
  body
    .flatMap((node) => (node.type === 'ExportNamedDeclaration' ? node.specifiers : []))
    .flatMap(({ local, exported }) => (propertyName(local) === name ? (propertyName(exported) ?? []) : []));
