/** Whether a call runs exactly the function that the source shows. */
import { functionName } from 'lockproof-engine/syntax';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import { calleeName } from '../../../semantic/syntax/ast.ts';
import { parametersOf } from '../../../semantic/syntax/functions.ts';
import { ownerOf } from '../../../semantic/types/contracts.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import type { Objection } from './objection.ts';

/** The overrides and other implementations that a call may run in place of a function. */
export const listOtherImplementations = (call: CallExpression, fn: FunctionNode | undefined): Objection[] =>
  targetsOf(call).functions.flatMap((other, _, [first]) =>
    other === (fn ?? first) ? [] : { at: other, name: calleeName(call) },
  );

/** The place from which a call may get a function that cannot be read, beside those that can. */
export function listUnknownTargets(call: CallExpression): Objection[] {
  const { functions, gap } = targetsOf(call);
  return gap && functions.length > 0 ? [{ at: gap, name: calleeName(call) }] : [];
}

const decoratorsOf = (node: Node | null): readonly Node[] =>
  (node && 'decorators' in node ? node.decorators : null) ?? [];

/** A class decorator may wrap each method. Those of packages, such as `@Injectable()`, are taken to register the class. */
export function listDecorators(fn: FunctionNode): Objection[] {
  const isOfPackage = (decorator: Node): boolean => {
    const named = decorator.type === 'Decorator' ? decorator.expression : decorator;
    const values = valuesOf(named.type === 'CallExpression' ? named.callee : named);
    return values.length > 0 && values.every(({ kind }) => kind === 'package');
  };
  return [
    ...[fn.parent, ...parametersOf(fn)].flatMap(decoratorsOf),
    ...decoratorsOf(ownerOf(fn)).filter((one) => !isOfPackage(one)),
  ].map((at) => ({ at, name: functionName(fn) }));
}
