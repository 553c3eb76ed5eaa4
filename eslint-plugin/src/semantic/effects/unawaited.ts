/** Work that a `finally` does not wait for. */
import type { CallExpression, Node } from '../../support/types.ts';
import { resultsOf } from '../syntax/functions.ts';
import { annotationOf, isPromiseType } from '../types/type-annotations.ts';
import { functionOf, unwrap } from '../syntax/ast.ts';
import {
  contains,
  isFunction,
  isPromiseMethod,
  listFinalizedTries,
  propertyName,
} from 'lockproof-engine/syntax';
import { targetOf } from '../resolution/definitions.ts';
import { FILE } from '../reach.ts';

/** `try { return run(async () => …); } finally { await release(); }` releases while `run` is at work. */
export function workLeftBehind(release: Node): CallExpression[] {
  const [[tried], fn] = [listFinalizedTries(release), functionOf(release)];
  if (!tried || !fn?.async || functionOf(tried) !== fn) return [];
  const returned = resultsOf(fn).filter((result) => result.type === 'CallExpression');
  return returned.filter((work) => contains(tried.block, work) && isAsync(work));
}

/** True if the call receives an async function, calls one, or continues a promise chain. */
function isAsync({ callee, arguments: args }: CallExpression): boolean {
  const called = targetOf(callee, FILE);
  const type = annotationOf(unwrap(callee));
  return (
    args.some((arg) => isFunction(arg) && arg.async) ||
    called?.async === true ||
    isPromiseMethod(propertyName(callee)) ||
    (type?.type === 'TSFunctionType' && isPromiseType(type.returnType?.typeAnnotation))
  );
}
