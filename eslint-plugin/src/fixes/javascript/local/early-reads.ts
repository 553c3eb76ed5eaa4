/** A merged SET evaluates its operands earlier than before, and for refused requests too. These tests find where that shows. */
import { alwaysExits, ancestorsOf, contains, propertyName } from 'lockproof-engine/syntax';
import { isSharedState } from '../../../project/description/sites/shared-state.ts';
import { calledOn, functionOf, isWriteTarget, rootOf } from '../../../semantic/syntax/ast.ts';
import { resultOfBuiltIn } from '../../../semantic/effects/built-ins.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { invocationOf, isInvocation } from '../../../semantic/syntax/functions.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { outcomeAt } from '../../../semantic/flow/reply-uses.ts';
import { commandAt, isTypeScript, nodesIn, sourceOf, textOf } from '../../../semantic/sources.ts';
import { logCallAround } from '../../../semantic/flow/trace.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import { bindingOf, isReassigned } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';

const nodesAround = (node: Node): readonly Node[] => nodesIn(functionOf(node) ?? sourceOf(node).ast);

/** True if code that a holder runs between the acquire and the statement may change what the operand reads. */
export function mayChangeBefore(operand: Node, acquire: CallExpression, statement: Node): boolean {
  const changeable = nodesIn(operand).filter((node) => {
    const variable = bindingOf(node);
    if (variable) return isReassigned(variable);
    const call = node.type === 'CallExpression' ? node : invocationOf(node);
    if (call?.type === 'CallExpression' && resultOfBuiltIn(call)) return false;
    return node.type === 'MemberExpression' || isInvocation(node);
  });
  const names = new Set(changeable.map(propertyName));
  const isChange = (node: Node): boolean =>
    isInvocation(node)
      ? !isPure(node) && !isLogCall(node) && !logCallAround(node) && !commandAt(node)
      : isWriteTarget(node) && (changeable.some(isInvocation) || names.has(propertyName(node)));
  return (
    changeable.length > 0 &&
    nodesAround(acquire).some(
      (node) =>
        node.range[0] >= acquire.range[1] &&
        node.range[1] <= statement.range[0] &&
        isChange(node) &&
        !leavesBefore(node, statement) &&
        outcomeAt(node, acquire) !== false,
    )
  );
}

/** True in a branch that returns or throws without reaching the statement. */
const leavesBefore = (node: Node, statement: Node): boolean =>
  ancestorsOf(node)
    .flatMap((one) => (one.type === 'IfStatement' ? [one.consequent, one.alternate ?? []].flat() : []))
    .some((branch) => contains(branch, node) && !contains(branch, statement) && alwaysExits(branch));

/** True if the code has a call with effects, or in JavaScript reads from an object that only some requests may have. */
export const mayThrowAt = (code: Node, place: Node): boolean =>
  nodesIn(code).some((node) => {
    if (node.type === 'CallExpression') return !isPure(node);
    const object = objectReadBy(node);
    return !!object && !isTypeScript(object) && variesByRequest(object) && !isReadBefore(object, place);
  });

/** True if the code reads a variable or copies a list that other requests may change while this one waits for Redis. */
export const readsSharedState = (code: Node): boolean =>
  nodesIn(code).some((node) => {
    const receiver = node.type === 'CallExpression' ? calledOn(node) : null;
    const list = receiver ?? (node.type === 'SpreadElement' ? node.argument : null);
    return (
      isSharedState(node) ||
      (!!list && !isLocal(list) && valuesOf(list).some((one) => one.node?.type === 'ArrayExpression'))
    );
  });

function isLocal(expression: Node): boolean {
  const scope = bindingOf(rootOf(expression))?.scope.variableScope;
  return !!scope && scope.block.type !== 'Program';
}

/** The operand of a member access or a destructuring, which throws if it is missing. */
function objectReadBy(node: Node): Node | null {
  if (node.type === 'MemberExpression') return node.optional ? null : node.object;
  return node.type === 'VariableDeclarator' && node.id.type !== 'Identifier' ? node.init : null;
}

function variesByRequest(object: Node): boolean {
  if (hasType(object, 'bytes', 'number', 'object', 'string')) return false;
  return isLocal(object) || nodesIn(object).some((node) => node.type === 'MemberExpression' && node.computed);
}

const isReadBefore = (object: Node, place: Node): boolean =>
  nodesAround(place).some((earlier) => {
    const read = earlier.range[1] <= place.range[1] && objectReadBy(earlier);
    return !!read && textOf(read) === textOf(object);
  });
