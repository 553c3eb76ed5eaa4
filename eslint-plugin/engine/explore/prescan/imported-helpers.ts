/**
 * Connects the prescan across files. Each module is summarised once, as the lock helpers that its exports lead to. A file that
 * imports one of these exports gives the helper's calls its role, whatever it is called.
 */
import { constructedIn, identifiersIn } from '../../interpreter/facts.ts';
import type { SourceFile } from '../../interpreter/files.ts';
import { isLibrary } from '../../knowledge/libraries.ts';
import {
  calledName,
  childrenOf,
  contains,
  isFunction,
  listResults,
  unwrapExpression,
  type Node,
} from '../../syntax.ts';
import type { Helper, ProjectView } from '../host.ts';
import { prescanWith, type Prescan } from './index.ts';
import { bindingsIn, exportsIn, importsOf, type Import } from './module-bindings.ts';
import { rolesOf } from './roles.ts';
import { typeNameIn } from './type-names.ts';

type HelperHost = Pick<ProjectView, 'annotationAt' | 'helpersOf' | 'helpersReceivedBy' | 'names'>;

/** Prescans a file with the roles of its imported, received and configured helpers. */
export function linkFile(file: SourceFile, host: HelperHost): Prescan {
  const imported = importHelpers(file, host, 'imports');
  const helpers = [...(host.helpersReceivedBy?.(file.program) ?? []), ...imported];
  const roles = helpers.map(({ name, role }) => [name, role] as const);
  return prescanWith(file.program, {
    roles: new Map([...roles, ...rolesOf(host.names.wrappers)]),
    holders: imported.map(({ holder }) => holder),
    hasLockKeys: !!host.names.lockKeys?.length,
    annotationAt: host.annotationAt,
  });
}

/** The helpers that a module's exports lead to: its own, and the imported ones that it passes on. */
export function listExportedHelpers(file: SourceFile, host: HelperHost): Helper[] {
  const { program } = file;
  const bindings = bindingsIn(program);
  const own = linkFile(file, host).helpers.flatMap(({ node, name, role }): Helper[] => {
    const holders = bindings.filter(({ value }) => contains(value, node));
    // `Lock.prototype.take = …`, or a module inside a function
    if (holders.length === 0) return [{ name: name === 'exports' ? 'default' : name, role, holder: '*' }];
    return holders.map(({ name: holder, value }) => ({
      name: unwrapExpression(value) === node ? holder : name,
      role,
      holder,
    }));
  });
  // Until the exports are applied, a holder is a local name.
  const held = new Map<string, Helper>();
  const add = (helper: Helper): unknown => held.set(`${helper.holder} ${helper.name}`, helper);
  [...own, ...importHelpers(file, host, 'imports')].forEach(add);
  for (const helper of held.values())
    for (const { name, value } of bindings)
      if (givesAccess(value, helper))
        add(
          unwrapExpression(value).type === 'Identifier' ? rename(helper, name) : { ...helper, holder: name },
        );
  const exported = exportsIn(program).flatMap(([binding, name]) =>
    [...held.values()].flatMap((helper) => (helper.holder === binding ? rename(helper, name) : [])),
  );
  return [
    ...own.filter(({ holder }) => holder === '*'),
    ...exported,
    ...importHelpers(file, host, 'reExports'),
  ];
}

function importHelpers(
  { path, program }: SourceFile,
  host: HelperHost,
  kind: 'imports' | 'reExports',
): Helper[] {
  return importsOf(program).flatMap(({ source, aliases, isReexport }) =>
    isReexport === (kind === 'reExports') && !isLibrary(source)
      ? (host.helpersOf?.(path, source) ?? []).flatMap((helper) => bindHelper(helper, aliases) ?? [])
      : [],
  );
}

/** The helper under the importing file's names; null if the import does not lead to it. */
function bindHelper(helper: Helper, aliases: Import['aliases']): Helper | null {
  const { name, holder } = helper;
  const alias = aliases.get(holder === '*' ? name : holder);
  if (alias !== undefined) return rename(holder === '*' ? { ...helper, holder: name } : helper, alias);
  if (aliases.get('*') === '*') return helper;
  // The default export of CommonJS is the whole module, whose members a named import may take.
  const isMember = holder === '*' || (holder === 'default' && aliases.has(name));
  const whole =
    aliases.get('*') ?? aliases.get('default') ?? (isMember ? [...aliases.values()][0] : undefined);
  return whole === undefined ? null : { ...helper, holder: whole };
}

/** A function that is its own holder is called by the new name. */
const rename = ({ name, role, holder }: Helper, to: string): Helper => ({
  name: name === holder ? to : name,
  role,
  holder: to,
});

/**
 * True if a value hands a helper's holder on: `{ withLock }`, `new Locks(redis)`, a subclass, or a function that returns one of these.
 * A call of the helper does not.
 */
function givesAccess(value: Node, helper: Helper): boolean {
  const { name, holder } = helper;
  const node = unwrapExpression(value);
  if (node.type === 'Identifier') return node.name === holder || typeNameIn(node.typeAnnotation) === holder;
  if (isFunction(node) && typeNameIn(node.returnType) === holder) return true;
  if (!identifiersIn(node).has(holder)) return false;
  if (isFunction(node) && constructedIn(node).has(holder) && !identifiersIn(node).has(name))
    return listResults(node).length > 0;
  if (node.type === 'CallExpression') {
    // The result of `service.find(id)` is no service, but that of `Service.instance()` may be.
    const isQuery = node.callee.type === 'MemberExpression' && node.arguments.length > 0;
    return !isQuery && name !== holder && calledName(node) !== name && givesAccess(node.callee, helper);
  }
  const parts = isFunction(node) ? listResults(node) : childrenOf(node);
  return parts.some((part) => givesAccess(part, helper));
}
