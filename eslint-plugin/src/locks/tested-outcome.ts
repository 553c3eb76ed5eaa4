/**
 * Finds code that takes the result of the runtime's release for a boolean or a count. That result is an object, so such a test
 * has the same answer whether or not the lock was lost.
 *
 *     const released = await releaseLease(redis, key, token);
 *     if (!released) log.warn('lost');   // never runs
 */
import { listCallsWithOutcome } from 'lockproof-engine';
import { isFunction, isOfType } from 'lockproof-engine/syntax';
import { isLogCall } from '../semantic/effects/logging.ts';
import { holderOf, otherOperand } from '../semantic/flow/reply-uses.ts';
import { calleeName, isCallOf, unwrap, wrapped } from '../semantic/syntax/ast.ts';
import { chainedCall, resultsOf } from '../semantic/syntax/functions.ts';
import { bindingOf, declaratorOf, readsOf, writesOf } from '../semantic/syntax/variables.ts';
import type { Node } from '../support/types.ts';
import type { FileLock } from './index.ts';

/** The calls, in any file, that yield the result of this lock's release: the release itself, and helpers that return it. */
export const listReleasesWithOutcome = ({ commands }: FileLock): Node[] =>
  commands.flatMap(({ command }) => listCallsWithOutcome(command));

/** The first expression that tests the result of a call, if that test cannot be meant to find out whether there is a result. */
export function findTestOfOutcome(call: Node): Node | undefined {
  const uses = listUsesOfPromise(call);
  const compared = uses.find(isComparedWithFlag);
  if (compared) return compared.parent;
  // In `outcome && !outcome.released`, the first test is for a release that was not sent.
  return uses.every((use) => isTested(use) || isLogged(use)) ? uses.find(isTested) : undefined;
}

function listUsesOfPromise(promise: Node): Node[] {
  const node = wrapped(promise);
  if (node.parent?.type === 'AwaitExpression') return listUsesOfValue(node.parent);
  const next = chainedCall(node);
  if (!next) return listReadsOfHolder(node)?.flatMap(listUsesOfPromise) ?? [];
  const [handler] = next.arguments;
  if (!handler || !isFunction(handler)) return [];
  if (calleeName(next) === 'then') {
    const parameter = handler.params[0] && bindingOf(handler.params[0]);
    return parameter ? readsOf(parameter).flatMap(listUsesOfValue) : [];
  }
  // After `.catch(() => null)`, a test tells an error from a reply.
  const results = resultsOf(handler);
  const keepsMeaning = calleeName(next) === 'finally' || (results.length > 0 && results.every(isFlag));
  return keepsMeaning ? listUsesOfPromise(next) : [];
}

function listUsesOfValue(value: Node): Node[] {
  const node = wrapped(value);
  const { parent } = node;
  const isBesideFlag =
    parent?.type === 'ConditionalExpression' &&
    parent.test !== node &&
    [parent.consequent, parent.alternate].some(isFlag);
  if (isBesideFlag || (parent?.type === 'LogicalExpression' && parent.right === node))
    return listUsesOfValue(parent);
  return listReadsOfHolder(node)?.flatMap(listUsesOfValue) ?? [node];
}

/** Null unless the expression goes into a variable that otherwise holds only booleans and numbers. */
function listReadsOfHolder(node: Node): Node[] | null {
  const variable = holderOf(node);
  const isOwn =
    variable &&
    declaratorOf(variable)?.init &&
    writesOf(variable).every(({ writeExpr }) => writeExpr === node || isFlag(writeExpr));
  return isOwn ? readsOf(variable).filter(({ range }) => range[0] >= node.range[1]) : null;
}

function isFlag(node: Node | null | undefined): boolean {
  const literal = node && unwrap(node);
  return literal?.type === 'Literal' && ['boolean', 'number', 'string'].includes(typeof literal.value);
}

function isComparedWithFlag(node: Node): boolean {
  const { parent } = node;
  return (
    parent?.type === 'BinaryExpression' &&
    /^(?:[!=]==?|[<>]=?)$/.test(parent.operator) &&
    isFlag(otherOperand(parent, node))
  );
}

function isTested(node: Node): boolean {
  const { parent } = node;
  if (!parent) return false;
  if (parent.type === 'UnaryExpression') return parent.operator === '!';
  if (parent.type === 'LogicalExpression') return parent.operator !== '??';
  return isCallOf(parent, ['Boolean', 'Number', 'assert']) || ('test' in parent && parent.test === node);
}

function isLogged(node: Node): boolean {
  const { parent } = node;
  if (parent && isOfType(parent, 'Property', 'ObjectExpression', 'TemplateLiteral')) return isLogged(parent);
  return parent?.type === 'CallExpression' && isLogCall(parent);
}
