/** Reads from the project's own code whether an awaited call can fail. */
import {
  ancestorsInFunction,
  contains,
  isFunction,
  isOfType,
  rejectionHandlerOf,
  someOwnNode,
} from 'lockproof-engine/syntax';
import type { CallExpression, FunctionNode, Node } from '../../support/types.ts';
import { IMPORTS } from '../reach.ts';
import { recursive } from '../recursive.ts';
import { valuesOf } from '../resolution/definitions.ts';
import { calleeName, unwrap } from '../syntax/ast.ts';
import { resultsOf } from '../syntax/functions.ts';
import { qualifiedNameOf } from './built-ins.ts';
import { isLogCall, isNamedAsLog } from './logging.ts';
import { isPure } from './purity.ts';

/** Null if the callee is no function of the project. A logger counts as one that cannot fail. */
export function mayReject(call: CallExpression): boolean | null {
  if (isNamedAsLog(call) || isLogCall(call)) return false;
  const targets = valuesOf(call.callee, IMPORTS).map(({ node }) => node);
  const functions = targets.filter((node) => !!node && isFunction(node));
  if (functions.some((fn) => letsErrorOut(fn))) return true;
  return functions.length > 0 && functions.length === targets.length ? false : null;
}

/** True if the callee does all of its work in a `try` whose `catch` lets no error out. Unlike `mayReject`, this rules out any failure. */
export function catchesEveryError(call: CallExpression): boolean {
  const targets = valuesOf(call.callee, IMPORTS).map(({ node }) => node);
  return targets.length > 0 && targets.every((node) => !!node && isFunction(node) && isAllInTry(node));
}

function isAllInTry(fn: FunctionNode): boolean {
  const statements = fn.body.type === 'BlockStatement' ? fn.body.body : [];
  const isGuarded = (node: Node): boolean => node.type === 'TryStatement' && !!node.handler;
  const isInert = (node: Node): boolean => node.type === 'VariableDeclaration' && isPure(node);
  return (
    statements.some(isGuarded) &&
    statements.every((node) => isGuarded(node) || isInert(node)) &&
    // A returned promise rejects after its `try` has ended.
    resultsOf(fn).every((result) => isAwaited(result) || isOfType(result, 'Literal', 'ObjectExpression')) &&
    !letsErrorOut(fn)
  );
}

/** True if a function throws, or waits for a call that may fail, outside of a `try` that catches the error. */
const letsErrorOut: (fn: FunctionNode) => boolean = recursive<FunctionNode, boolean>((fn) => {
  const raises = (node: Node): boolean =>
    node.type === 'ThrowStatement' || (node.type === 'AwaitExpression' && isFallible(node.argument));
  // No `catch` sees the failure of a promise that is returned.
  return (
    resultsOf(fn).some((result) => !isAwaited(result) && isFallible(result)) ||
    someOwnNode(fn.body, (node) => raises(node) && !isCaught(node))
  );
}, false);

const isAwaited = (result: Node): boolean =>
  result.type === 'AwaitExpression' || result.parent?.type === 'AwaitExpression';

const NEVER_REJECT: ReadonlySet<string | null> = new Set(['Promise.allSettled', 'Promise.resolve']);

function isFallible(promise: Node): boolean {
  const call = unwrap(promise);
  if (call.type !== 'CallExpression' || NEVER_REJECT.has(qualifiedNameOf(call.callee))) return false;
  const handler = calleeName(call) === 'finally' ? undefined : rejectionHandlerOf(call);
  if (handler) return isFunction(handler) && letsErrorOut(handler);
  return mayReject(call) ?? !isPure(call);
}

const isCaught = (node: Node): boolean =>
  ancestorsInFunction(node).some(
    (outer) => outer.type === 'TryStatement' && !!outer.handler && contains(outer.block, node),
  );
