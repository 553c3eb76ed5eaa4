/** radix writes an answer into a variable that it is given: `pool.Do(radix.Cmd(&reply, "SET", key, token, "NX"))`. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, field } from '../syntax.js';
import { placeIn } from '../tree.js';
import { methodOf } from './commands.js';
import { expression } from './expressions.js';
import type { GoFile } from './file.js';
import { behind, fieldsIn, originOf } from './origins.js';

/** The call as what it brings, an error; null for any other. */
export function radixCall(call: Syntax, file: GoFile): Node | null {
  const { tree } = file;
  const method = methodOf(call, file);
  const [given] = method?.name === 'Do' ? method.args : [];
  const made = given && behind(given, file);
  const action = made && methodOf(made, file);
  if (!method || !action || !/^(?:Flat)?Cmd$/.test(action.name)) return null;
  const [receiver, ...rest] = argumentsOf(made);
  const isScript = action.on.text !== 'radix';
  const words = (isScript ? [action.on, ...rest] : rest).map((word) => expression(word, file));
  const filled = placesOf(receiver, file).reduce(
    (right, place) =>
      tree.make(call, 'AssignmentExpression', {
        operator: '=',
        left: placeIn(expression(place, file)),
        right,
      }),
    tree.send(call, expression(method.on, file), isScript ? 'eval' : 'customCommand', words),
  );
  return tree.make(call, 'SequenceExpression', { expressions: [filled, tree.literal(call, null)] });
}

/** `&reply`; `&maybe` hands the answer on to what it was made with: `radix.Maybe{Rcv: &reply}`. */
function placesOf(pointer: Syntax | undefined, file: GoFile): Syntax[] {
  const place = pointer?.type === 'unary_expression' ? field(pointer, 'operand') : null;
  if (!place) return [];
  const inner = placesOf(fieldsIn(behind(place, file)).get('Rcv'), file);
  return place.type === 'composite_literal' ? inner : [place, ...inner];
}

/** `maybe.Nil`, since version 4 `maybe.Null` */
export function asksForNothing(on: Syntax, name: string, file: GoFile): boolean {
  const origin = /^(?:Nil|Null)$/.test(name) ? originOf(on, file) : undefined;
  return (origin?.value?.text ?? origin?.type ?? '').startsWith('radix.Maybe');
}
