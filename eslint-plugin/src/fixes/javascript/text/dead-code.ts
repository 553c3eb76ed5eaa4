/** Removes the variables, functions, private members and imports whose last reader a draft replaces. */
import { calleeName, classOf, unwrap } from '../../../semantic/ast.js';
import { contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import type { Node, TSESTree } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { qualifiedNameOf } from '../../../semantic/built-ins.js';
import { targetOf } from '../../../semantic/definitions.js';
import { fileOf, nodesIn, sourceOf } from '../../../semantic/sources.js';
import { bindingOf, readsOf, writesOf } from '../../../semantic/variables.js';
import { replaceRange, statementsIn } from './edits.js';
import { isPure } from './purity.js';
import { removeImport } from './unused-import.js';
import { removeWithComments } from './comments.js';
import {
  isKeptToClass,
  isPrivate,
  membersNamed,
  usesOfMember,
  withBareConstructor,
} from './private-members.js';
import { takenMethod } from '../../../semantic/commands.js';
import { scriptOf } from '../../../semantic/scripts.js';

/** True if an edit replaces the node, and the new code does not name it again. */
export const isRemovedBy = (edits: readonly DraftEdit[], node: Node): boolean =>
  edits.some(
    ({ path, range, text }) =>
      path === fileOf(node).path &&
      range[0] <= node.range[0] &&
      node.range[1] <= range[1] &&
      !mentions(text, node),
  );

/** True if new code within the scope of a name mentions it. */
export function isReadAgain(edits: readonly DraftEdit[], name: Node): boolean {
  const scope: Node | undefined = bindingOf(name)?.scope.block;
  const [start, end] = scope && scope.type !== 'Program' ? scope.range : [0, Infinity];
  return edits.some(
    ({ path, range, text }) =>
      path === fileOf(name).path && start <= range[0] && range[1] <= end && mentions(text, name),
  );
}

/** @param replaced the expressions that the edits drop */
export function withoutDeadCode(edits: readonly DraftEdit[], replaced: readonly Node[]): DraftEdit[] {
  const all = [...edits];
  const isGone = (node: Node): boolean => isRemovedBy(all, node);
  const pending = replaced.flatMap(nodesIn);
  for (const node of pending) {
    const found =
      node.type === 'MemberExpression' ? (findMethod(node) ?? findField(node)) : findVariable(node);
    if (!found?.reads.includes(node) || !found.reads.every(isGone) || found.declarations.some(isGone))
      continue;
    if (isReadAgain(edits, node)) continue;
    if (replaceOnlySpecifier(found.declarations[0], all)) continue;
    const removals = found.declarations.map(removeDeclaration);
    if (
      removals.some(({ path, range }) =>
        all.some(
          (edit) =>
            edit.path === path &&
            edit.range[0] < range[1] &&
            edit.range[1] > range[0] &&
            edit.range[0] !== edit.range[1],
        ),
      )
    )
      continue;
    all.push(...removals);
    pending.push(...found.declarations.flatMap(nodesIn));
  }
  return all.map((edit) => makeRoom(edit, all));
}

/** If the edits add a name to an import or `require` whose only name is dead, the new one takes its place. */
function replaceOnlySpecifier(declaration: Node | undefined, edits: DraftEdit[]): boolean {
  const pattern = declaration?.type === 'VariableDeclaration' ? declaration.declarations[0].id : undefined;
  const list =
    pattern?.type === 'ObjectPattern'
      ? pattern
      : declaration?.type === 'ImportDeclaration'
        ? declaration
        : null;
  if (!list) return false;
  const [start, end] = list.range;
  const [specifier] = list.type === 'ObjectPattern' ? list.properties : list.specifiers;
  const added = edits.find(
    ({ path, range }) => path === fileOf(list).path && start < range[0] && range[1] < end,
  );
  if (!added || !specifier) return false;
  if (specifier.type === 'ImportSpecifier' || specifier.type === 'Property')
    edits[edits.indexOf(added)] = replaceRange(
      specifier,
      specifier.range,
      added.text.replaceAll(/^[\s,]+|[\s,]+$/g, ''),
    );
  return true;
}

/** A line that is inserted before or after a removed statement takes its place. */
function makeRoom(edit: DraftEdit, all: readonly DraftEdit[]): DraftEdit {
  const [at, end] = edit.range;
  const removal =
    at === end &&
    all.find(({ path, range, text }) => path === edit.path && text === '' && range[0] < at && at < range[1]);
  if (!removal) return edit;
  const [, lineEnd, paragraph] = /^(\r?\n)[ \t]*\r?\n(.*)$/s.exec(edit.text) ?? [];
  if (lineEnd && paragraph) {
    const tail = lineEnd.repeat(removal.range[1] - at > lineEnd.length ? 2 : 1);
    return { ...edit, range: [removal.range[0], removal.range[0]], text: paragraph + tail };
  }
  const text = /^\r?\n/.test(edit.text)
    ? edit.text.replace(/^(\r?\n)(.*)$/s, '$2$1')
    : edit.text.replace(/^(.*\n)([ \t]*)$/s, '$2$1');
  return { ...edit, range: [removal.range[0], removal.range[0]], text };
}

const PROSE = /\/\*.*?\*\/|\/\/[^\n]*|(['"])(?:\\.|(?!\1)[^\\\n])*\1|`(?:\\.|\$\{[^}]*\}|[^`\\])*`/gs;

/** A script or a message may have the name of a function, such as `del` or `release`, as a word. The holes of templates stay. */
const withoutProse = (code: string): string =>
  code.replaceAll(PROSE, (prose) => ` ${/\$\{.*\}/s.exec(prose)?.[0] ?? ''} `);

const mentions = (code: string, node: Node): boolean =>
  (node.type === 'Identifier' && targetOf(node) ? withoutProse(code) : code)
    .split(/\.{3}|[^\p{ID_Continue}$.#]+/u)
    .some((word) => `${word}.`.startsWith(`${sourceOf(node).getText(node)}.`));

interface Binding {
  readonly declarations: readonly Node[];
  readonly reads: readonly Node[];
}

function findVariable(node: Node): Binding | null {
  const variable = bindingOf(node);
  const declared: Node | undefined = variable?.defs[0]?.node;
  const [name, another] = variable?.identifiers ?? [];
  if (!variable || !declared || !name || another) return null;
  const reads = readsOf(variable);
  if (declared.parent.type === 'ImportDeclaration') {
    if (declared.parent.specifiers.length === 1) return { reads, declarations: [declared.parent] };
    return declared.type === 'ImportSpecifier' ? { reads, declarations: [declared] } : null;
  }
  if (declared.type === 'FunctionDeclaration')
    return declared.id === name && statementsIn(declared.parent) && writesOf(variable).length === 0
      ? { reads: reads.filter((read) => !contains(declared, read)), declarations: [declared] }
      : null;
  if (declared.type !== 'VariableDeclarator' || !statementsIn(declared.parent.parent)) return null;
  const declaration = findRemovablePart(declared, name);
  const writes = writesOf(variable).flatMap(({ identifier, init }) =>
    init ? [] : [removableWriteOf(identifier)],
  );
  return declaration && writes.every((write) => write !== null)
    ? { reads, declarations: [declaration, ...writes] }
    : null;
}

/** What can go from a declaration together with one of its names. */
function findRemovablePart(declarator: TSESTree.VariableDeclarator, name: Node): Node | null {
  const { id, init, parent: declaration } = declarator;
  const isAlone = declaration.declarations.length === 1;
  if (id !== name) {
    if (id.type !== 'ObjectPattern' || name.parent?.parent !== id) return null;
    if (id.properties.some(({ type }) => type === 'RestElement')) return null;
    if (id.properties.length > 1) return name.parent;
  }
  if (
    !init ||
    isFunction(init) ||
    isPure(init) ||
    loadsScript(init) ||
    requiresBuiltIn(init) ||
    takesMethod(init)
  )
    return isAlone ? declaration : declarator;
  return id !== name && isAlone && init.type === 'AwaitExpression' ? id : null;
}

const requiresBuiltIn = (expression: Node): boolean =>
  expression.type === 'CallExpression' &&
  ['crypto', 'os', 'util'].includes(qualifiedNameOf(expression) ?? '');

const takesMethod = (expression: Node): boolean =>
  expression.type === 'CallExpression' &&
  !!takenMethod(expression) &&
  nodesIn(expression).every((node) => node.type !== 'CallExpression' || !!takenMethod(node));

/** Loading a script changes nothing that other code could see. */
const loadsScript = (expression: Node): boolean => {
  const call = unwrap(expression);
  return (
    call.type === 'CallExpression' && /^script(?:Load)?$/.test(calleeName(call) ?? '') && !!scriptOf(call)
  );
};

/** The statement that does nothing but assign to this variable or field. */
function removableWriteOf(target: Node): Node | null {
  const { parent } = target;
  return parent?.type === 'AssignmentExpression' &&
    parent.left === target &&
    isPure(parent.right) &&
    parent.parent.type === 'ExpressionStatement' &&
    statementsIn(parent.parent.parent)
    ? withBareConstructor(parent.parent)
    : null;
}

/** A private method, getter or field that holds a function, with its overloads. A decorator may hand it to a framework. */
function findMethod(access: Node): Binding | null {
  const declarations = membersNamed(access);
  const isRemovable = (member: Node): boolean =>
    isPrivate(member) &&
    (member.type === 'MethodDefinition' ||
      (member.type === 'PropertyDefinition' && !!member.value && isFunction(member.value))) &&
    !nodesIn(member).some(({ type }) => type === 'Decorator');
  if (declarations.length === 0 || !declarations.every(isRemovable)) return null;
  const reads = usesOfMember(access).filter((use) => !declarations.some((member) => contains(member, use)));
  return { reads, declarations };
}

function findField(node: Node): Binding | null {
  const owner = classOf(node);
  const field = owner?.body.body.find((member) => propertyName(member) === propertyName(node));
  if (!owner || (field && (field.type !== 'PropertyDefinition' || (field.value && !isPure(field.value)))))
    return null;
  if (!(field && isPrivate(field)) && !isKeptToClass(node, owner)) return null;
  const accesses = usesOfMember(node);
  return {
    reads: accesses.filter((access) => !removableWriteOf(access)),
    declarations: [
      ...(field ? [field] : []),
      ...accesses.flatMap((access) => removableWriteOf(access) ?? []),
    ],
  };
}

function removeDeclaration(node: Node): DraftEdit {
  if (node.type === 'ImportSpecifier' && node.parent.type === 'ImportDeclaration')
    return removeListItem(node, node.parent.specifiers);
  if (node.type === 'VariableDeclarator') return removeListItem(node, node.parent.declarations);
  // `const { id } = await ready` still has to wait.
  if (node.type === 'ObjectPattern' && node.parent.type === 'VariableDeclarator' && node.parent.init)
    return replaceRange(node, [node.parent.parent.range[0], node.parent.init.range[0]], '');
  if (node.type === 'Property') return removeListItem(node, node.parent.properties);
  return node.type === 'ImportDeclaration' ? removeImport(node) : removeWithComments(node);
}

function removeListItem(item: Node, items: readonly Node[]): DraftEdit {
  const index = items.indexOf(item);
  const [previous, next] = [items[index - 1], items[index + 1]];
  const start = previous?.type === item.type ? previous.range[1] : item.range[0];
  return replaceRange(item, next ? [item.range[0], next.range[0]] : [start, item.range[1]], '');
}
