/**
 * Decides who can notice that declarations have come, gone or changed their outline. Code finds a declaration by its name, so only
 * a result that has also read that name can. Scans and walks over all declarations have inputs of their own.
 */
import { buildsSchema } from 'lockproof-engine';
import { commandSpec } from 'lockproof-engine/commands';
import { calledName, childrenOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { membersIn, tableNameOf } from '../../frontends/parse/parts.js';
import type { Node } from '../../support/types.js';
import type { Alignment } from './align.js';
import { listBindings, namesDeclaredBy, specifierOf } from './names.js';

export interface ChangedName {
  readonly name: string;
  /** `local`: no other file can use it. `table`: it has other entries, which only a use of it as a whole can tell. */
  readonly kind: 'local' | 'shared' | 'table';
}

/** The analysis looks for these by itself. */
const isKnownName = (name: string): boolean =>
  /^(?:constructor|default|main|require|then|acquire|release)$/.test(name) ||
  hasLockWord(name) ||
  !!commandSpec(name.toLowerCase());

/**
 * Null if any reader of the file may notice.
 * @param isOwnModule true if a specifier names a file of the project
 */
export function listChangedNames(
  { removed, added }: Alignment,
  isOwnModule: (specifier: string) => boolean,
): ChangedName[] | null {
  const changed = new Set([...removed, ...added]);
  const namesOf = (node: Node, others: readonly Node[]): ChangedName[] | null => {
    const schema = describeSchema(node);
    if (schema !== null && others.some((other) => describeSchema(other) === schema)) return [];
    const specifier = specifierOf(node);
    // A list of imports or re-exports stays the same declaration when it gets other names.
    const counterparts = others.filter(
      (other) => specifier !== null && shapeOf(other) === shapeOf(node) && specifierOf(other) === specifier,
    );
    const kept = new Set(counterparts.flatMap(listBindings));
    const names = namesDeclaredBy(node).filter((_, index) => !kept.has(listBindings(node)[index] ?? ''));
    const isUnnoticed =
      counterparts.length > 0 ||
      ((specifier === null ? isPassive(node) : isOwnModule(specifier)) &&
        (names.length > 0 || node.type === 'ExportAllDeclaration') &&
        hasPeer(node, changed));
    if (!isUnnoticed || names.some(isKnownName)) return null;
    const kind = node.parent?.type === 'Program' && !node.type.startsWith('Export') ? 'local' : 'shared';
    const table = node.parent && tableNameOf(node.parent);
    return [
      ...names.map((name): ChangedName => ({ name, kind })),
      ...(table ? [{ name: table, kind: 'table' } as const] : []),
    ];
  };
  const lists = [
    ...removed.map((node) => namesOf(node, added)),
    ...added.map((node) => namesOf(node, removed)),
  ];
  return lists.every((names) => names !== null) ? lists.flat() : null;
}

/** All that a run can learn of a constant such as `const Job = z.object(…)`, whose initialiser it skips; null for other declarations. */
function describeSchema(node: Node): string | null {
  const declaration = node.type === 'ExportNamedDeclaration' ? node.declaration : node;
  if (declaration?.type !== 'VariableDeclaration' || declaration.kind !== 'const') return null;
  const [only, another] = declaration.declarations;
  if (!only || another) return null;
  const { id, init } = only;
  const isSchema = init?.type === 'CallExpression' && buildsSchema(init);
  return isSchema && id.type === 'Identifier' && !id.typeAnnotation
    ? [node.type, id.name, calledName(init)].join()
    : null;
}

/** True for a declaration that does nothing until its name is used. */
function isPassive(node: Node): boolean {
  switch (node.type) {
    case 'ExportNamedDeclaration':
      return !!node.declaration && isPassive(node.declaration);
    case 'VariableDeclaration':
      return (
        describeSchema(node) !== null ||
        node.declarations.every(({ init }) => !!init && (isFunction(init) || init.type === 'Literal'))
      );
    case 'MethodDefinition':
      return node.kind === 'method' && propertyName(node) !== null;
    case 'PropertyDefinition':
      return node.value === null && propertyName(node) !== null;
    case 'Property':
      return !callsAtLoad(node);
    case 'TSInterfaceDeclaration':
      return !(node as Partial<typeof node>).extends?.length;
    case 'FunctionDeclaration':
    case 'TSEnumMember':
    case 'TSMethodSignature':
    case 'TSPropertySignature':
    case 'TSTypeAliasDeclaration':
      return true;
    default:
      return false;
  }
}

const callsAtLoad = (node: Node): boolean =>
  node.type === 'CallExpression' ||
  node.type === 'NewExpression' ||
  (!isFunction(node) && childrenOf(node).some(callsAtLoad));

const shapeOf = (node: Node): string =>
  [node.type, 'importKind' in node && node.importKind, 'exportKind' in node && node.exportKind].join();

/** The first export turns a script into a module, and the first instance method a namespace into a class. */
function hasPeer(node: Node, changed: ReadonlySet<Node>): boolean {
  if (!node.parent || (node.parent.type === 'Program' && !node.type.startsWith('Export'))) return true;
  const kindOf = (each: Node): string => [each.type, 'static' in each && each.static].join();
  const isReplaced = [...changed].some(
    (other) =>
      other.parent !== node.parent &&
      kindOf(other) === kindOf(node) &&
      namesDeclaredBy(other).join() === namesDeclaredBy(node).join(),
  );
  return (
    isReplaced || membersIn(node.parent).some((each) => kindOf(each) === kindOf(node) && !changed.has(each))
  );
}
