/** Which operands of a lock's acquire the work's function can name again. */
import { contains } from 'lockproof-engine/syntax';
import type { WorkSection } from '../../../locks/work/index.ts';
import { liftOperand } from '../../../project/description/uses/generic-wrappers.ts';
import { isInvocation } from '../../../semantic/syntax/functions.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { variableNamed, variablesIn } from '../../../semantic/syntax/variables.ts';
import type { Node, Variable } from '../../../support/types.ts';

/** An operand of the acquiring command, as the work's function writes it. Null unless each helper passes it on unchanged. */
export function liftToOwner({ key, acquire }: WorkSection, operand: Node | undefined): Node | null {
  const { callStack } = key.keyState.acquire;
  return liftOperand(operand, callStack.slice(1, callStack.indexOf(acquire) + 1).filter(isInvocation));
}

/** A pattern counts if it can take another property. */
export function isReadableAt(node: Node, place: Node): boolean {
  const isPlain = node.type === 'ObjectPattern' ? node.properties.at(-1)?.type === 'Property' : isPure(node);
  const isDeclared = (variable: Variable): boolean =>
    variableNamed(place, variable.name) === variable &&
    !variable.identifiers.some((id) => contains(place, id));
  return isPlain && variablesIn(node).every(isDeclared);
}
