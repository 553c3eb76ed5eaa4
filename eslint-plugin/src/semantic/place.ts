/** The names of the functions, class and object that enclose a command. */
import { once } from '../support/once.js';
import type { Node } from '../support/types.js';
import { classOf, functionName, functionsAround, isFunction, parentOf, propertyName } from './ast.js';

export interface Place {
  /** The enclosing functions' names, innermost first. */
  names: readonly string[];
  /** Every name around: functions, class, the variable an object literal is put in. */
  words: string;
}

export const placeOf: (node: Node) => Place = once(describePlace);

function describePlace(node: Node): Place {
  const functions = functionsAround(node);
  const cls = classOf(node);
  const names = functions.map(functionName).filter((name) => name !== null);
  const holders = [cls?.id?.name ?? null, holderName(functions.at(-1) ?? node)].filter(
    (name) => name !== null,
  );
  return { names, words: [...names, ...holders].join(' ') };
}

/** The name of the object or prototype that holds a function: `const locks = { acquire() {} }`, `Lock.prototype.free = …`. */
function holderName(node: Node): string | null {
  for (let up = parentOf(node); up; up = parentOf(up)) {
    if (isFunction(up)) return null;
    if (up.type === 'VariableDeclarator') return up.id.type === 'Identifier' ? up.id.name : null;
    if (up.type === 'AssignmentExpression' && up.left.type === 'MemberExpression') {
      const object = up.left.object;
      return object.type === 'MemberExpression' ? propertyName(object.object) : propertyName(object);
    }
  }
  return null;
}
