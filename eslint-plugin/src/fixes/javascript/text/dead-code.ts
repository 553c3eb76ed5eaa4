/** Removes the constants, private fields and imports whose last reader a draft replaces. */
import { calledOn, calleeName, classOf } from '../../../semantic/ast.js';
import { propertyName } from 'lockproof-engine/syntax';
import type { CallExpression, Node } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { qualifiedNameOf, resultOfBuiltIn } from '../../../semantic/built-ins.js';
import { targetOf } from '../../../semantic/definitions.js';
import { fileOf, nodesIn, sourceOf } from '../../../semantic/sources.js';
import { memoize } from '../../../semantic/memoize.js';
import { bindingOf, isReassigned, readsOf } from '../../../semantic/variables.js';
import { startWithComments } from '../import/header.js';
import { removeStatement, replaceRange, statementsIn } from './edits.js';

/** True if evaluating the expression has no side effect, so that it may be moved or dropped. */
export const isPure = (expression: Node): boolean =>
  nodesIn(expression).every((node) => {
    if (node.type === 'CallExpression') return isPureCall(node);
    if (node.type === 'NewExpression') return qualifiedNameOf(node.callee) === 'Date';
    return !/^(?:Await|Yield|Assignment|Update|TaggedTemplate)Expression$/.test(node.type);
  });

const isPureCall: (call: CallExpression) => boolean = memoize<CallExpression, boolean>((call) => {
  const fn = targetOf(call.callee);
  if (fn)
    return !fn.async && isPure(fn.body) && !nodesIn(fn.body).some(({ type }) => type === 'ThrowStatement');
  return (
    resultOfBuiltIn(call) !== null || /^(?:slice|valueOf)$/.test((calledOn(call) && calleeName(call)) ?? '')
  );
}, false);

/** @param replaced the expressions that the edits drop */
export function withoutDeadCode(edits: readonly DraftEdit[], replaced: readonly Node[]): DraftEdit[] {
  const all = [...edits];
  const isGone = (node: Node): boolean =>
    all.some(
      ({ path, range, text }) =>
        path === fileOf(node).path &&
        range[0] <= node.range[0] &&
        node.range[1] <= range[1] &&
        !mentions(text, node),
    );
  const pending = replaced.flatMap(nodesIn);
  for (const node of pending) {
    const found = node.type === 'MemberExpression' ? findField(node) : findConstant(node);
    if (!found?.reads.includes(node) || !found.reads.every(isGone) || found.declarations.some(isGone))
      continue;
    if (edits.some(({ path, text }) => path === fileOf(node).path && mentions(text, node))) continue;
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

/** If the edits add a name to an import whose only name is dead, the new one takes its place. */
function replaceOnlySpecifier(declaration: Node | undefined, edits: DraftEdit[]): boolean {
  if (declaration?.type !== 'ImportDeclaration') return false;
  const [start, end] = declaration.range;
  const [specifier] = declaration.specifiers;
  const added = edits.find(
    ({ path, range }) => path === fileOf(declaration).path && start < range[0] && range[1] < end,
  );
  if (!added || !specifier) return false;
  if (specifier.type === 'ImportSpecifier')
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
  const text = /^\r?\n/.test(edit.text)
    ? edit.text.replace(/^(\r?\n)(.*)$/s, '$2$1')
    : edit.text.replace(/^(.*\n)([ \t]*)$/s, '$2$1');
  return { ...edit, range: [removal.range[0], removal.range[0]], text };
}

const mentions = (code: string, node: Node): boolean =>
  code
    .split(/[^\p{ID_Continue}$.#]+/u)
    .some((word) => `${word}.`.startsWith(`${sourceOf(node).getText(node)}.`));

interface Binding {
  readonly declarations: readonly Node[];
  readonly reads: readonly Node[];
}

function findConstant(node: Node): Binding | null {
  const variable = bindingOf(node);
  const declared: Node | undefined = variable?.defs[0]?.node;
  if (!variable || !declared || isReassigned(variable)) return null;
  const reads = readsOf(variable);
  if (declared.parent.type === 'ImportDeclaration') {
    if (declared.parent.specifiers.length === 1) return { reads, declarations: [declared.parent] };
    return declared.type === 'ImportSpecifier' ? { reads, declarations: [declared] } : null;
  }
  if (
    declared.type !== 'VariableDeclarator' ||
    declared.id.type !== 'Identifier' ||
    !declared.init ||
    !isPure(declared.init)
  )
    return null;
  return declared.parent.declarations.length === 1 && statementsIn(declared.parent.parent)
    ? { reads, declarations: [declared.parent] }
    : null;
}

function findField(node: Node): Binding | null {
  const owner = classOf(node);
  const field = owner?.body.body.find((member) => propertyName(member) === propertyName(node));
  if (!owner || field?.type !== 'PropertyDefinition' || (field.value && !isPure(field.value))) return null;
  if (field.accessibility !== 'private' && field.key.type !== 'PrivateIdentifier') return null;
  const accesses = nodesIn(owner).filter(
    (one) => one.type === 'MemberExpression' && propertyName(one) === propertyName(node),
  );
  const writeOf = (access: Node): Node | null => {
    const { parent } = access;
    return parent?.type === 'AssignmentExpression' &&
      parent.left === access &&
      isPure(parent.right) &&
      parent.parent.type === 'ExpressionStatement' &&
      statementsIn(parent.parent.parent)
      ? parent.parent
      : null;
  };
  return {
    reads: accesses.filter((access) => !writeOf(access)),
    declarations: [field, ...accesses.flatMap((access) => writeOf(access) ?? [])],
  };
}

function removeDeclaration(node: Node): DraftEdit {
  const source = sourceOf(node);
  if (node.type === 'ImportSpecifier' && node.parent.type === 'ImportDeclaration') {
    const { specifiers } = node.parent;
    const index = specifiers.indexOf(node);
    const [previous, next] = [specifiers[index - 1], specifiers[index + 1]];
    return replaceRange(
      node,
      next
        ? [node.range[0], next.range[0]]
        : [previous?.type === 'ImportSpecifier' ? previous.range[1] : node.range[0], node.range[1]],
      '',
    );
  }
  // A doc comment describes this declaration alone; any other comment may be about the lines that follow.
  const start = startWithComments(source, node);
  const hasDoc = start > 0 && source.text.startsWith('/**', start) && node.type !== 'ImportDeclaration';
  return removeStatement(node, hasDoc ? start : node.range[0]);
}
