/** Finds the files that may call a lock helper. */
import type { SourceFile } from 'lockproof-engine';
import { propertyName } from 'lockproof-engine/syntax';
import type { Model, OpenFile } from '../interfaces.js';
import { classOf } from '../../semantic/syntax/ast.js';
import { placeOf } from '../../semantic/syntax/place.js';
import type { FileLock } from '../../locks/index.js';
import type { Node, Program } from '../../support/types.js';
import { callsByName } from '../../semantic/redis/file.js';
import { defineQuery } from '../cache/queries.js';
import { mayUse, modelOf } from '../cache/source-file.js';

/** The other files that mention every name of a helper, and whose imports lead to its file or that name the class around its command. */
export function listUserFiles(
  { path, project, sourceCode }: Pick<OpenFile, 'path' | 'project' | 'sourceCode'>,
  command: Node,
  names: readonly string[],
): string[] {
  const owner = classOf(command)?.id?.name;
  const namingOwner = new Set(owner ? project.codeContaining(owner) : []);
  const [first = [], ...others] = names.map((name) => [
    ...new Set(
      [name, ...listExportAliases(sourceCode.ast, name)].flatMap((each) => project.codeContaining(each)),
    ),
  ]);
  return first.filter(
    (other) =>
      other !== path &&
      others.every((files) => files.includes(other)) &&
      (!project.isTest(other) || project.isChecked(other)) &&
      (namingOwner.has(other) || project.mayUse(other, path)),
  );
}

const MAX_USERS = 6;

const askUsers = defineQuery('users', (model, module: string, name: string): string[] =>
  model.files
    .search(module, [name])
    .filter((path) => path !== module && model.files.isApplicationCode(path) && mayUse(model, path, module)),
);

/** The other application files that mention a name, and whose imports lead to a module. */
export const listUsers = (model: Model, module: string, name: string): SourceFile[] =>
  askUsers(model, module, name)
    .slice(0, MAX_USERS)
    .flatMap((path) => model.parseModule(path) ?? []);

/** `release` for `free` in `export { free as release }`. */
const listExportAliases = ({ body }: Program, name: string): string[] =>
  body
    .flatMap((node) => (node.type === 'ExportNamedDeclaration' ? node.specifiers : []))
    .flatMap(({ local, exported }) => (propertyName(local) === name ? (propertyName(exported) ?? []) : []));

const callsName = defineQuery('calls', (model, path: string, name: string): boolean => {
  const file = model.parse(path);
  return file instanceof Error || callsByName(file.sourceCode.ast).has(name);
});

/** The application files among them that call the function around the acquire by its name. */
export function listCallerFiles(
  file: OpenFile,
  { acquire }: FileLock,
  name = acquire && placeOf(acquire.call).names.at(-1),
): string[] {
  const { project } = file;
  if (!acquire || !name) return [];
  return listUserFiles(file, acquire.call, [name]).filter(
    (other) => !project.isTest(other) && callsName(modelOf(file), other, name),
  );
}

/** Opens the caller files that have a lock, apart from the skipped ones. */
export const openCallers = (
  file: OpenFile,
  lock: FileLock,
  skipped: readonly { path: string }[],
): OpenFile[] =>
  listCallerFiles(file, lock)
    .flatMap((path) => (skipped.some((other) => other.path === path) ? [] : (file.open(path) ?? [])))
    .filter((caller) => caller.locks().locks.length > 0);
