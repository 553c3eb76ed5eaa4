/** Lowers declarative database transactions to the manual form that the engine models. */
import type { Node } from '../support/types.ts';
import type { Span, Tree } from './tree.ts';

interface TransactionOptions {
  /** It commits on its own, even inside another transaction. */
  readonly independent?: boolean;
  /** Changes to loaded entities are written at the commit, without a call. */
  readonly implicit?: boolean;
}

/** `const tx = await database.transaction(); try { body } finally { await tx.commit(); }` */
export function inTransaction(
  at: Span,
  body: readonly Node[],
  tree: Tree,
  options: TransactionOptions = {},
): Node[] {
  const transaction = (): Node => tree.name(at, `transaction@${at.startIndex}`);
  const flags = Object.entries(options).flatMap(([name, value]) =>
    value ? [[name, tree.literal(at, true)] as const] : [],
  );
  // The space keeps a variable of the program from shadowing the name.
  const begin = tree.send(at, tree.name(at, 'the database'), 'transaction', [tree.object(at, flags)]);
  const commit = tree.run(at, tree.send(at, transaction(), 'commit', []));
  return [
    tree.declare(at, transaction(), begin, 'const'),
    tree.tryFinally(at, tree.block(at, body), tree.block(at, [commit])),
  ];
}

/** Runs a callback in a transaction and returns its result. */
export const callInTransaction = (at: Span, callback: Node, tree: Tree, options?: TransactionOptions): Node =>
  tree.withTemporary(at, callback, (run) => {
    const argument = tree.invoke(at, run(), [tree.name(at, 'the database')]);
    return inTransaction(at, [tree.returns(at, argument)], tree, options);
  });
