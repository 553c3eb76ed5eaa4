/** Finds what a wrapper for one key or a list of them does not need for one key. */
import { contains } from 'lockproof-engine/syntax';
import { isCondition } from '../../../../semantic/reply-uses.js';
import { fileOf, nodesIn, sourceOf } from '../../../../semantic/sources.js';
import { statementsIn } from '../../../../semantic/statements.js';
import {
  branchOf,
  formOf,
  isSkipped,
  truthOf,
  type StringArgument,
} from '../../../../semantic/string-argument.js';
import { bindingOf, readsOf, variableNamed, writesOf } from '../../../../semantic/variables.js';
import type { CallExpression, Node, Variable } from '../../../../support/types.js';

export type Reduction = { readonly node: Node } & (
  | { readonly kind: 'removed' }
  /** A choice of which only this part runs. */
  | { readonly kind: 'narrowed'; readonly part: Node }
  /** A read of the key, or of a list with only the key. */
  | { readonly kind: 'key'; readonly isList: boolean }
);

/** Inner nodes come first. Null if code for lists would be left over. */
export function matchOneKey(argument: StringArgument, command: CallExpression): Reduction[] | null {
  const { fn } = argument;
  const holders = listHolders(argument);
  const reads = new Set(holders.flatMap(readsOf));
  const steps: Reduction[] = [];
  const isDropped = (inner: Node): boolean =>
    steps.some(
      (step) =>
        contains(step.node, inner) &&
        (step.kind === 'narrowed' ? !contains(step.part, inner) : step.kind === 'removed'),
    );
  const onlyWrites = (statement: Node): boolean =>
    holders.some((holder) => holder === bindingOf(findTarget(statement) ?? fn));
  const isEmptied = (part: Node): boolean =>
    onlyWrites(part) || (part.type === 'BlockStatement' && part.body.every(isDropped));
  for (const node of nodesIn(fn.body).toSorted(
    (a, b) => a.range[1] - b.range[1] || b.range[0] - a.range[0],
  )) {
    if (contains(command, node)) continue;
    const isListed = !!statementsIn(node.parent);
    const part = node.type === 'IfStatement' && !isListed ? undefined : findKeptPart(node, argument);
    const form = reads.has(node) && formOf(node, argument);
    const isNeedless = part === null || (part ? isEmptied(part) : onlyWrites(node));
    if (isListed && (isNeedless || isSkipped(node, argument))) steps.push({ kind: 'removed', node });
    else if (part) steps.push({ kind: 'narrowed', node, part });
    else if (form) steps.push({ kind: 'key', node, isList: form === 'list' });
  }
  const needless = [
    ...fileOf(fn)
      .facts()
      .commands.flatMap(({ call }) => (call === command ? [] : call)),
    ...holders.flatMap(writesOf).map(({ identifier }) => identifier),
    ...[...reads].filter((read) => !formOf(read, argument)),
  ];
  return needless.some((node) => contains(fn.body, node) && !isDropped(node)) || steps.some(wouldShadow)
    ? null
    : steps;
}

/** The parameter, and the variables that hold nothing but its key. */
function listHolders(argument: StringArgument): Variable[] {
  const holdsKey = (variable: Variable): boolean =>
    readsOf(variable).length > 0 &&
    readsOf(variable).every((read) => formOf(read, argument) ?? isSkipped(read, argument));
  const locals = nodesIn(argument.fn.body).flatMap((node) =>
    node.type === 'VariableDeclarator' ? (bindingOf(node.id) ?? []) : [],
  );
  return [argument.variable, ...locals.filter(holdsKey)];
}

const wouldShadow = (step: Reduction): boolean =>
  step.kind === 'narrowed' &&
  step.part.type === 'BlockStatement' &&
  sourceOf(step.part)
    .getScope(step.part)
    .variables.some(({ name }) => variableNamed(step.node, name));

/** The name that a statement declares or assigns, if that is all it does. */
function findTarget(statement: Node): Node | null {
  if (statement.type === 'VariableDeclaration')
    return statement.declarations.length === 1 ? statement.declarations[0].id : null;
  return statement.type === 'ExpressionStatement' && statement.expression.type === 'AssignmentExpression'
    ? statement.expression.left
    : null;
}

/** What remains of a choice: null for nothing, undefined if the node stays. */
function findKeptPart(node: Node, argument: StringArgument): Node | null | undefined {
  if (node.type === 'IfStatement' || node.type === 'ConditionalExpression') return branchOf(node, argument);
  if (node.type !== 'LogicalExpression' || !isCondition(node)) return undefined;
  const isNeutral = (operand: Node): boolean => truthOf(operand, argument) === (node.operator === '&&');
  return isNeutral(node.left) ? node.right : isNeutral(node.right) ? node.left : undefined;
}
