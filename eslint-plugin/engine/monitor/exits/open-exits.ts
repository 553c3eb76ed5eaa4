/** Reads from the syntax by which statements a request can leave a critical section before its release. */
import { tracked } from '../../caches.ts';
import { findClosingCallback } from '../../checkers/section/closing-callback.ts';
import type { Section } from '../../checkers/section/section.ts';
import { callsBelow, callStack, siteWithin } from '../../explore/call-stack.ts';
import type { Activation } from '../../interpreter/scope.ts';
import {
  alwaysExits,
  childrenOf,
  contains,
  findJumpTarget,
  isFunction,
  isJump,
  listFinalizedTries,
  type FunctionNode,
  type Node,
  type TSESTree,
} from '../../syntax.ts';

/** A function whose own statements run between the acquire and the release, with its call that leads to the release. */
export interface Stretch {
  readonly fn: FunctionNode;
  /** The offset behind the acquire, or of the function's start. */
  readonly start: number;
  readonly release: Node;
}

/**
 * The lock's owner, its closing callback, and the inline callbacks through which it releases, as in `work().then(() => release())`. A
 * caller of the owner may have written them, as in `withLock(key, (done) => …)`.
 */
export function listStretches(section: Section): Stretch[] {
  const { owner, release, keyState } = section;
  if (!owner?.fn || !release) return [];
  const authors = callStack({ activation: owner }).flatMap(({ fn }) => fn ?? []);
  const isInline = ({ fn }: Activation): boolean =>
    fn?.parent.type === 'CallExpression' && authors.some((author) => contains(author, fn));
  const closing = findClosingCallback(section)?.call;
  const callbacks = callsBelow(owner, release).filter((call) => call === closing || isInline(call));
  return [owner, ...callbacks].flatMap((call) => {
    const start = call === owner ? siteWithin(call, keyState.acquire).range[1] : 0;
    return call.fn ? { fn: call.fn, start, release: siteWithin(call, release) } : [];
  });
}

/** The jumps after the acquire that the release neither precedes nor follows in a `finally`. */
export const listOpenExits = ({ fn, start, release }: Stretch): Node[] =>
  jumpsIn(fn).filter(
    (jump) =>
      jump.range[0] >= start &&
      contains(findJumpTarget(jump) ?? fn, release) &&
      !contains(jump, release) &&
      !followsRelease(jump, release) &&
      !listFinalizedTries(release).some((statement) => isProtectedBy(statement, jump)),
  );

const jumpsIn = tracked((fn: FunctionNode): readonly Node[] => {
  const collect = (node: Node): Node[] =>
    isJump(node) ? [node] : isFunction(node) ? [] : childrenOf(node).flatMap(collect);
  return collect(fn.body);
});

/** True if the jump lies in a statement that comes after the one with the release, and the release's path goes on to it. */
function followsRelease(jump: Node, release: Node): boolean {
  for (let at = release; at.parent && !isFunction(at); at = at.parent) {
    const { parent } = at;
    if (parent.type !== 'BlockStatement' && parent.type !== 'SwitchCase') continue;
    if (contains(parent, jump)) return jump.range[0] >= at.range[1];
    const statements = parent.type === 'BlockStatement' ? parent.body : parent.consequent;
    if (statements.some((statement) => alwaysExits(statement))) return false;
  }
  return false;
}

export const isProtectedBy = ({ block, handler }: TSESTree.TryStatement, node: Node): boolean =>
  contains(block, node) || (!!handler && contains(handler, node));
