/** Recognises a release that no failure can skip, so that no failure has to be replayed. */
import { siteIn, type Section } from '../../checkers/section/section.ts';
import { callsBelow } from '../../explore/call-stack.ts';
import { identifiersIn, writtenIn } from '../../interpreter/facts.ts';
import { contains, type Node, type TSESTree } from '../../syntax.ts';

/**
 * True if a place in the lock's owner lies in a `try` whose `finally` starts with the release, and that release reads nothing which
 * the `try` or its `catch` assigns. Only the end of the process skips it.
 */
export function isAlwaysReleasedAfter(place: Node, { baselineTrace, owner, release }: Section): boolean {
  if (!owner || !release) return false;
  const site = siteIn(owner, release);
  const statement = findTryEndingWith(site);
  if (!statement || !contains(statement.block, place)) return false;
  if (identifiersIn(baselineTrace.context.program).has('exit')) return false;
  const code = [site, ...callsBelow(owner, release).flatMap(({ fn }) => fn ?? [])];
  return [statement.block, statement.handler ?? statement.block]
    .flatMap((part) => [...writtenIn(part)])
    .every((name) => !code.some((node) => identifiersIn(node).has(name.replace(/^\./, ''))));
}

/** The `try` statement whose `finally` makes this call first and without a condition. */
function findTryEndingWith(node: Node): TSESTree.TryStatement | null {
  const { parent } = node;
  switch (parent?.type) {
    case 'AwaitExpression':
    case 'ExpressionStatement':
      return findTryEndingWith(parent);
    case 'BlockStatement':
      return parent.body[0] === node ? findTryEndingWith(parent) : null;
    case 'TryStatement':
      return parent.finalizer === node ? parent : findTryEndingWith(parent);
    default:
      return null;
  }
}
