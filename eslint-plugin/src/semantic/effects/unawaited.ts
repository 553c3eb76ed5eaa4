/** Work that a `finally` does not wait for. */
import type { CallExpression, Node, TSESTree } from '../../support/types.js';
import { resultsOf } from '../syntax/functions.js';
import { annotationOf } from '../types/type-annotations.js';
import { functionOf, parentOf, unwrap } from '../syntax/ast.js';
import { contains, isFunction, isPromiseMethod, propertyName } from 'lockproof-engine/syntax';
import { targetOf } from '../resolution/definitions.js';
import { FILE } from '../reach.js';

/** `try { return run(async () => …); } finally { await release(); }` releases while `run` is at work. */
export function workLeftBehind(release: Node): CallExpression[] {
  const [block, fn] = [triedBefore(release), functionOf(release)];
  if (!block || !fn?.async) return [];
  const returned = resultsOf(fn).filter((result) => result.type === 'CallExpression');
  return returned.filter((work) => contains(block, work) && isAsync(work));
}

/** The `try` whose `finally` holds a node. */
function triedBefore(node: Node): TSESTree.BlockStatement | null {
  for (let up = parentOf(node); up && !isFunction(up); up = parentOf(up))
    if (up.type === 'TryStatement' && up.finalizer && contains(up.finalizer, node)) return up.block;
  return null;
}

/** True if the call receives an async function, calls one, or continues a promise chain. */
function isAsync({ callee, arguments: args }: CallExpression): boolean {
  const called = targetOf(callee, FILE);
  const type = annotationOf(unwrap(callee));
  return (
    args.some((arg) => isFunction(arg) && arg.async) ||
    called?.async === true ||
    isPromiseMethod(propertyName(callee)) ||
    (type?.type === 'TSFunctionType' && isPromise(type.returnType?.typeAnnotation))
  );
}

const isPromise = (type: Node | undefined): boolean =>
  type?.type === 'TSTypeReference' && propertyName(type.typeName) === 'Promise';
