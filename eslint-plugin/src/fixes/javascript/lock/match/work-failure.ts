/** Decides where a renewal that finds its lock lost can make the work fail. */
import { alwaysExits, ancestorsOf, contains, functionName, propertyName } from 'lockproof-engine/syntax';
import { calleeName, functionOf, functionsAround } from '../../../../semantic/ast.js';
import { isLogCall } from '../../../../semantic/logging.js';
import { isTypeScript, nodesIn, sourceOf, textOf } from '../../../../semantic/sources.js';
import { firstCommonStatement } from '../../../../semantic/statements.js';
import type { Node, TSESTree } from '../../../../support/types.js';

/** `throw` fails at the renewal. `flag` is for one whose error would not reach the work, which then fails at its end. */
export type WorkFailure =
  { readonly kind: 'throw' } | { readonly kind: 'flag'; readonly start: Node; readonly end: WorkEnd };

/** The place of the flag's test. `withinReturn` is between computing a result and returning it. */
export interface WorkEnd {
  readonly position: 'after' | 'before' | 'withinReturn';
  readonly statement: Node;
}

/** Null if the throw has to be deferred and no suitable `try` block encloses the work. */
export function matchWorkFailure(renewal: Node): WorkFailure | null {
  const isTimed = isOnTimer(renewal);
  const swallowing = isTimed ? null : findSwallowingTry(renewal);
  if (!isTimed && !swallowing) return { kind: 'throw' };
  const work = swallowing ?? findWorkBesideTimer(renewal);
  const start = work && firstCommonStatement([work, renewal]);
  // A handler that undoes or repeats the work would take the error for its failure, although it has succeeded by then.
  if (!work || !start || (!swallowing && work.handler && !logsAndRethrows(work.handler))) return null;
  const end: WorkEnd | null = swallowing
    ? { position: 'after', statement: swallowing }
    : findWorkEnd(work.block);
  return end && { kind: 'flag', start, end };
}

/** Null if the block ends in a promise that is not awaited, or in a result that cannot wait in a variable. */
function findWorkEnd(work: TSESTree.BlockStatement): WorkEnd | null {
  const statement = work.body.at(-1);
  if (!statement || statement.type === 'ThrowStatement') return null;
  if (statement.type !== 'ReturnStatement') return { position: 'after', statement };
  if (statement.argument?.type === 'CallExpression') return null;
  if (!nodesIn(statement).some(({ type }) => type === 'AwaitExpression'))
    return { position: 'before', statement };
  return statement.argument?.type === 'AwaitExpression' || mayBeStored(statement)
    ? { position: 'withinReturn', statement }
    : null;
}

const logsAndRethrows = ({ body: { body }, param }: TSESTree.CatchClause): boolean =>
  body.length > 0 &&
  body.every((one) =>
    one === body.at(-1)
      ? one.type === 'ThrowStatement' && !!param && textOf(one.argument) === propertyName(param)
      : one.type === 'ExpressionStatement' && isLogCall(one.expression),
  );

const isTimer = (node: Node): boolean =>
  node.type === 'CallExpression' && /^set(?:Interval|Timeout)$/.test(calleeName(node) ?? '');

/** True if a timer runs the node, directly or by the name of a function around it. */
export function isOnTimer(node: Node): boolean {
  const names = functionsAround(node).map(functionName);
  return nodesIn(sourceOf(node).ast).some(
    (timer) =>
      isTimer(timer) &&
      (contains(timer, node) ||
        nodesIn(timer).some((inner) => inner.type === 'Identifier' && names.includes(inner.name))),
  );
}

const findSwallowingTry = (node: Node): TSESTree.TryStatement | undefined =>
  ancestorsOf(node)
    .filter((one) => one.type === 'TryStatement')
    .findLast(
      (one) =>
        functionOf(one) === functionOf(node) &&
        contains(one.block, node) &&
        one.handler &&
        !alwaysExits(one.handler.body),
    );

const findWorkBesideTimer = (renewal: Node): TSESTree.TryStatement | undefined =>
  functionsAround(renewal)
    .slice(1)
    .flatMap((fn) =>
      nodesIn(fn)
        .filter((node) => node.type === 'TryStatement')
        .filter((node) => node.finalizer && functionOf(node) === fn && node.range[1] > renewal.range[1]),
    )[0];

/** In a variable, an object literal loses the narrow types that a declared or contextual result would give it. */
function mayBeStored(result: TSESTree.ReturnStatement): boolean {
  const fn = functionOf(result);
  return (
    result.argument?.type === 'ObjectExpression' &&
    (!isTypeScript(result) || (fn?.type === 'FunctionDeclaration' && !fn.returnType))
  );
}
