/**
 * Holds every draft to the extent of a safe fix. It gives the project's own state only a value that the project gives it when it holds
 * no lock, and it prints nothing new without a race.
 */
import { propertyName } from 'lockproof-engine/syntax';
import { asEmptyValue, listIdleValues } from '../../project/description/sites/idle-values.js';
import { nodesIn, nodesOfType } from '../../semantic/sources.js';
import { classOf, functionOf, isOfThis } from '../../semantic/syntax/ast.js';
import { bindingOf } from '../../semantic/syntax/variables.js';
import type { Node, TSESTree } from '../../support/types.js';
import type { FixRequest } from '../request.js';
import type { FileChange } from '../result.js';
import type { Caveat, Draft } from './draft.js';
import { verifyOutput } from './output.js';
import { spanBeforeFix, type Verifiers } from './verify.js';

type Write = TSESTree.AssignmentExpression | TSESTree.UpdateExpression;

export function verifyExtent(
  subject: Pick<FixRequest, 'file' | 'lock'>,
  draft: Draft,
  verifiers: Verifiers,
  files: readonly FileChange[],
): Caveat[] {
  const writes = files.flatMap((change) => listForeignWrites(change, draft, verifiers));
  return [
    ...writes.map((write): Caveat => ({ change: 'writesState', at: spanBeforeFix(write) })),
    ...verifyOutput(subject, draft, verifiers),
  ];
}

const listWrites = (code: Node): Write[] => [
  ...nodesOfType(code, 'AssignmentExpression'),
  ...nodesOfType(code, 'UpdateExpression'),
];

const targetOfWrite = (write: Write): Node => ('left' in write ? write.left : write.argument);

/** Names a variable or a field alike before and after a fix, because the nodes of a fixed program keep their offsets. */
function identify(state: Node): string {
  if (state.type !== 'MemberExpression') {
    const name = bindingOf(state)?.identifiers[0] ?? state;
    return [propertyName(name), name.range[0]].join();
  }
  return [
    isOfThis(state) ? classOf(state)?.body.range[0] : identify(state.object),
    propertyName(state),
  ].join();
}

/**
 * The assignments that a fix adds to a variable or field of the project, with a value that is none of its idle ones. They stand in
 * branches for a lost lock, which no run of the old code has, so the fixed tree is searched for them.
 */
function listForeignWrites({ path, edits }: FileChange, draft: Draft, verifiers: Verifiers): Write[] {
  const trees = verifiers.treesOf(path);
  if (!trees) return [];
  const copies = draft.edits.filter((edit) => edit.isCopy && edit.path === path);
  return listWrites(trees.after).filter((write) => {
    const [start] = write.range;
    // Inserted code has the fractional offsets below its place.
    const edit = edits.find(({ range }) => range[0] - 1 < start && start < range[1]);
    if (!edit || copies.some(({ range }) => Math.ceil(start) === range[0])) return false;
    const target = targetOfWrite(write);
    const isTarget = (node: Node): boolean =>
      node.type === target.type && identify(node) === identify(target);
    const state = nodesIn(trees.before).find(
      (node) => propertyName(node) === propertyName(target) && isTarget(node),
    );
    // An edit may rewrite or move a write of the project, or turn a declaration into one. The runs compare those.
    const isRewritten = (old: Node): boolean =>
      edits.some(({ range }) => range[0] <= old.range[0] && old.range[0] < range[1]) && isTarget(old);
    if (!state || isOwnLocal(target) || listWrites(trees.before).map(targetOfWrite).some(isRewritten))
      return false;
    const value = write.operator === '=' && asEmptyValue(write.right);
    return !value || !listIdleValues(state).includes(value);
  });
}

const isOwnLocal = (target: Node): boolean =>
  bindingOf(target)?.scope.variableScope.block === functionOf(target);
