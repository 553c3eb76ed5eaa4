/** Clauses that catch errors by their types, as the one `catch` of the tree. */
import type { Node } from '../types.js';
import type { Span, Tree } from './tree.js';

export interface Clause {
  readonly at: Span;
  /** As they are written. */
  readonly types: string;
  /** Of the error. */
  readonly name: string;
  readonly body: Node;
}

/** Whoever catches these goes on without Redis, but lets pass what the program throws when the lock is busy. */
const OF_CLIENT = /[RJ]edis\w*(?:Error|Exception)|Connection|DataAccess/;
const OF_ALL = /\b(?:(?:Base|Runtime)?Exception|Throwable)\b/;

/** The types of errors are not known. The last clause catches most and is the usual one; each other one is a way that may be taken. */
export function catching(clauses: readonly Clause[], tree: Tree): Node | null {
  const last = clauses.at(-1);
  if (!last) return null;
  const error = (at: Span): Node => tree.name(at, last.name);
  const label = (at: Span): Node => tree.name(at, `catch@${last.at.startIndex}`);
  const others = clauses.slice(0, -1).map(({ at, name, body }) => {
    const named = name === last.name ? [] : [tree.declare(at, tree.name(at, name), error(at))];
    const end = tree.make(at, 'BreakStatement', { label: label(at) });
    return tree.when(at, tree.unread(at), tree.block(at, [...named, body, end]), null);
  });
  const { at, types } = last;
  if (OF_CLIENT.test(types) && !OF_ALL.test(types))
    others.push(
      tree.when(at, tree.unread(at), tree.make(at, 'ThrowStatement', { argument: error(at) }), null),
    );
  if (others.length === 0) return tree.make(at, 'CatchClause', { param: error(at), body: last.body });
  const all = tree.make(at, 'LabeledStatement', {
    label: label(at),
    body: tree.block(at, [...others, last.body]),
  });
  return tree.make(at, 'CatchClause', { param: error(at), body: tree.block(at, [all]) });
}
