/** A fix stores a token of its own, so what the old value was made of may lose its last reader. `withoutDeadCode` removes most of that. */
import { isFunction } from 'lockproof-engine/syntax';
import { calleeName, unwrap } from '../../../semantic/ast.js';
import { fileOf, nodesIn, sourceOf } from '../../../semantic/sources.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import type { Node, Variable } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { removeWithComments } from './comments.js';
import { isReadAgain, isRemovedBy, withoutDeadCode } from './dead-code.js';
import { isPure } from './purity.js';
import { removeImport } from './unused-import.js';
import { prepend, replaceRange, statementsIn } from './edits.js';
import { isPrivate, membersNamed, usesOfMember } from './private-members.js';

/** Also marks a parameter as unused, which its callers still pass. Declines if a variable with side effects or a private member would be left over. */
export function withoutUnreadNames(edits: readonly DraftEdit[], replaced: readonly Node[]): DraftEdit[] {
  const cleaned = withoutDeadCode(edits, replaced);
  const isGone = (node: Node): boolean => isRemovedBy(cleaned, node);
  const unread = [...new Set(replaced.map(sourceOf))]
    .flatMap(({ scopeManager }) => scopeManager?.scopes ?? [])
    .flatMap(({ variables }) => variables as Variable[])
    .flatMap((variable) => {
      const [reads, [name]] = [readsOf(variable), variable.identifiers as Node[]];
      const isUnread = reads.length > 0 && reads.every((read) => isGone(read) && !isReadAgain(edits, read));
      return name && isUnread && !isEdited(cleaned, name) ? name : [];
    });
  const retired = unread.map((name) => retire(name, cleaned)).filter((one) => one !== null);
  if (retired.length === 0) {
    assertMembersRead(cleaned, replaced);
    return cleaned;
  }
  return withoutUnreadNames(
    [...edits, ...retired.map(({ edit }) => edit)],
    [...replaced, ...retired.flatMap(({ dropped }) => dropped ?? [])],
  );
}

/** A parameter property cannot go, because callers pass it, nor can a field whose value has side effects. */
function assertMembersRead(edits: readonly DraftEdit[], replaced: readonly Node[]): void {
  const isGone = (node: Node): boolean => isRemovedBy(edits, node);
  const isWrite = (use: Node): boolean =>
    use.parent?.type === 'AssignmentExpression' && use.parent.left === use;
  for (const access of [...new Set(replaced.map(sourceOf))].flatMap(({ ast }) => nodesIn(ast))) {
    if (access.type !== 'MemberExpression' || !isGone(access) || isReadAgain(edits, access)) continue;
    const member = membersNamed(access).find((one) => isPrivate(one) && !isGone(one));
    if (member && usesOfMember(access).every((use) => isGone(use) || isWrite(use)))
      decline('valueLeftOver', member);
  }
}

const isEdited = (edits: readonly DraftEdit[], name: Node): boolean =>
  edits.some(
    ({ path, range }) =>
      path === fileOf(name).path &&
      range[0] <= name.range[0] &&
      name.range[0] <= range[1] &&
      (range[0] === range[1] || name.range[1] <= range[1]),
  );

const DECLARES_TYPE = /^TS(?:Enum|Interface|TypeAlias)Declaration$/;

/** Null for a declaration that other code may use. */
function retire(name: Node, edits: readonly DraftEdit[]): { edit: DraftEdit; dropped?: Node } | null {
  const target = name.parent?.type === 'AssignmentPattern' ? name.parent : name;
  const { parent } = target;
  if (parent && isFunction(parent)) {
    const own = bindingOf(name)?.name ?? '_';
    const isTaken = nodesIn(parent).some((node) => node.type === 'Identifier' && node.name === `_${own}`);
    return parent.params.some((one) => one === target) && !own.startsWith('_') && !isTaken
      ? { edit: prepend(name, '_') }
      : null;
  }
  if (parent?.type === 'ImportSpecifier' && parent.parent.type === 'ImportDeclaration') {
    const isLast = parent.parent.specifiers.every((one) => one === parent || isEdited(edits, one));
    return isLast ? { edit: removeImport(parent.parent) } : null;
  }
  if (parent && DECLARES_TYPE.test(parent.type))
    return statementsIn(parent.parent) && isPure(parent)
      ? { edit: removeWithComments(parent), dropped: parent }
      : null;
  const pattern = parent?.type === 'Property' ? parent.parent : null;
  const items: readonly Node[] = pattern?.properties ?? [];
  if (parent && items.length > 1 && isPure(parent) && items.every(({ type }) => type === 'Property')) {
    const index = items.indexOf(parent);
    const [previous, next] = [items[index - 1], items[index + 1]];
    const [start, end] = next ? [parent.range[0], next.range[0]] : [previous?.range[1] ?? 0, parent.range[1]];
    return { edit: replaceRange(parent, [start, end], ''), dropped: parent };
  }
  const declarator = (pattern ?? name).parent;
  if (declarator?.type !== 'VariableDeclarator')
    return pattern || parent?.type === 'ArrayPattern' ? decline('valueLeftOver', name) : null;
  const { init, parent: declaration } = declarator;
  if (declaration.parent.type === 'ExportNamedDeclaration') return null;
  const value = init && unwrap(init);
  const isRequired = value?.type === 'CallExpression' && calleeName(value) === 'require';
  return isRequired && declaration.declarations.length === 1
    ? { edit: removeImport(declaration) }
    : decline('valueLeftOver', name);
}
