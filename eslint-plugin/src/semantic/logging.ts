/** Recognises calls that only report their arguments: loggers and error constructors. */
import { calledOn, calleeName, isClass, parentOf } from './ast.js';
import { replyNode } from './commands.js';
import type { CallExpression, Node } from '../support/types.js';
import { targetOf, valuesOf } from './definitions.js';
import { isInvocation } from './functions.js';
import { fileOf, nodesIn, textOf } from './sources.js';
import { memoize } from './memoize.js';
import { isLogMethod } from 'lockproof-engine/logging';

/** Heuristic, for loggers that are injected or come from a package: `logger.warn`, `Warnf` in Go, or a function `logRefusal`. */
export function isNamedAsLog(call: CallExpression): boolean {
  const name = calleeName(call) ?? '';
  return isLogMethod(name.replace(/(?:f|ln)$/, '')) || (!calledOn(call) && /^log[A-Z]/.test(name));
}

const ERROR_NAME = /(?:Error|Exception)$/;

/** The name alone does not decide: a call whose result is used, or whose code sends a command, is no logging. */
export function isLogCall(node: Node): boolean {
  if (!isInvocation(node)) return false;
  if (node.type === 'NewExpression') return isErrorClass(node.callee);
  const name = textOf(node.callee);
  const consumer = parentOf(replyNode(node))?.type ?? '';
  const isReport = ERROR_NAME.test(name) || (isNamedAsLog(node) && DROPS_RESULT.has(consumer));
  const fn = isReport && targetOf(node.callee);
  return isReport && !(fn && sendsCommand(fn));
}

const DROPS_RESULT = new Set([
  'ArrowFunctionExpression',
  'ExpressionStatement',
  'LogicalExpression',
  'ReturnStatement',
  'UnaryExpression',
]);

const isErrorClass: (name: Node) => boolean = memoize<Node, boolean>((name) => {
  const declared = valuesOf(name)[0]?.node;
  if (!declared || !isClass(declared)) return ERROR_NAME.test(textOf(name));
  return !!declared.superClass && isErrorClass(declared.superClass) && !sendsCommand(declared);
}, false);

const sendsCommand: (code: Node) => boolean = memoize<Node, boolean>(
  (code) =>
    nodesIn(code)
      .filter(isInvocation)
      .some((call) => {
        const fn = targetOf(call.callee);
        return fn ? sendsCommand(fn) : fileOf(call).facts().commandOf.has(call);
      }),
  false,
);
