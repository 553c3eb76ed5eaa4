/** The names of the functions, class and object that enclose a command. */
import { tracked } from 'lockproof-engine/caches';
import type { FunctionNode, Node } from '../../support/types.ts';
import { classOf, functionsAround } from './ast.ts';
import { ancestorsInFunction, functionName, inferredName, propertyName } from 'lockproof-engine/syntax';

export interface Place {
  /** The enclosing functions' names, innermost first. */
  names: readonly string[];
  /** Every name around: functions, class, the variable an object literal is put in. */
  words: string;
}

export const placeOf: (node: Node) => Place = tracked((node: Node) => {
  const functions = functionsAround(node);
  const names = functions.flatMap((fn) => calledAs(fn) ?? []);
  const holders = [classOf(node)?.id?.name ?? [], holderName(functions.at(-1) ?? node) ?? []].flat();
  return { names, words: [...names, ...holders].join(' ') };
});

/** The name by which other code calls a function. */
export const calledAs = (fn: FunctionNode): string | null => functionName(fn) ?? wrapperName(fn);

/** `release` of `const release = traced(async () => …)`. */
const wrapperName = ({ parent: call }: FunctionNode): string | null =>
  call.type === 'CallExpression' ? inferredName(call.parent, call) : null;

/** The name of the object or prototype that holds a function: `const locks = { acquire() {} }`, `Lock.prototype.free = …`. */
function holderName(node: Node): string | null {
  for (const up of ancestorsInFunction(node)) {
    if (up.type === 'VariableDeclarator') return up.id.type === 'Identifier' ? up.id.name : null;
    if (up.type === 'AssignmentExpression' && up.left.type === 'MemberExpression') {
      const object = up.left.object;
      return object.type === 'MemberExpression' ? propertyName(object.object) : propertyName(object);
    }
  }
  return null;
}
