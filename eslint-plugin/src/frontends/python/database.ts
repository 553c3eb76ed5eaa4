/** Database transactions of Django and SQLAlchemy. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../support/types.ts';
import { inTransaction } from '../database.ts';
import type { Tree } from '../tree.ts';

export const startsTransaction = ({ text }: Syntax): boolean =>
  /^@?(?:[\w.]+\.)?atomic(?:\(|\s*$)|\.begin\(\)$/.test(text);

/** Wraps a body if one of its decorators or context managers starts a transaction. */
export function applyAtomic(managers: readonly Syntax[], body: Node[], tree: Tree): Node[] {
  const manager = managers.find(startsTransaction);
  return manager
    ? inTransaction(manager, body, tree, { independent: /durable\s*=\s*True/.test(manager.text) })
    : body;
}

/** Heuristic: a query's `get` and `update` are not those of a dictionary. */
export const isQuery = ({ text }: Syntax): boolean =>
  /\.(?:objects|query)\b|^(?:self\.|db\.)?session$/.test(text);
