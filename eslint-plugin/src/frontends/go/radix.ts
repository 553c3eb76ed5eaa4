/** radix writes the reply through a pointer: `pool.Do(radix.Cmd(&reply, "SET", key, token, "NX"))`. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, field, type Syntax } from '../syntax.ts';
import { asTarget } from '../tree.ts';
import { methodOf } from './commands.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import type { GoFile } from './file.ts';
import { resolveValue, fieldsIn, definitionOf } from './definitions.ts';

/** Lowers a radix call to an assignment followed by a nil error; null for other calls. */
export function lowerRadixCall(call: Syntax, file: GoFile): Node | null {
  const { tree } = file;
  const method = methodOf(call, file);
  const [given] = method?.name === 'Do' ? method.args : [];
  const made = given && resolveValue(given, file);
  const action = made && methodOf(made, file);
  if (!method || !action || !/^(?:Flat)?Cmd$/.test(action.name)) return null;
  const [receiver, ...rest] = argumentsOf(made);
  const isScript = action.on.text !== 'radix';
  const words = lowerAll(isScript ? [action.on, ...rest] : rest, file);
  const filled = targetsOf(receiver, file).reduce(
    (right, place) => tree.assign(call, asTarget(lowerExpression(place, file)), right),
    tree.send(call, lowerExpression(method.on, file), isScript ? 'eval' : 'customCommand', words),
  );
  return tree.sequence(call, [filled, tree.literal(call, null)]);
}

/** The targets of `&reply`, or of `&maybe` with `radix.Maybe{Rcv: &reply}`. */
function targetsOf(pointer: Syntax | undefined, file: GoFile): Syntax[] {
  const place = pointer?.type === 'unary_expression' ? field(pointer, 'operand') : null;
  if (!place) return [];
  const inner = targetsOf(fieldsIn(resolveValue(place, file)).get('Rcv'), file);
  return place.type === 'composite_literal' ? inner : [place, ...inner];
}

/** `maybe.Nil`, since version 4 `maybe.Null` */
export function isRadixNilTest(on: Syntax, name: string, file: GoFile): boolean {
  const origin = /^(?:Nil|Null)$/.test(name) ? definitionOf(on, file) : undefined;
  return (origin?.value?.text ?? origin?.type ?? '').startsWith('radix.Maybe');
}
