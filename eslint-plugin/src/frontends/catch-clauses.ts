/** Lowers typed catch clauses to the single `catch` of ESTree. */
import type { Node } from '../support/types.ts';
import type { Span, Tree } from './tree.ts';

export interface CatchClause {
  readonly at: Span;
  /** The exception types, as source text. */
  readonly types: string;
  /** The exception variable. */
  readonly name: string;
  readonly body: Node;
}

/** A handler for client errors does not catch the application's own "lock busy" exception. */
const CLIENT_ERROR = /[RJ]edis\w*(?:Error|Exception)|Connection|DataAccess/;
const ANY_ERROR = /\b(?:(?:Base|Runtime)?Exception|Throwable)\b/;

/**
 * Exception types are unknown. The last clause is the broadest and the default path; the others are
 * optional branches.
 */
export function lowerCatchClauses(clauses: readonly CatchClause[], tree: Tree): Node | null {
  const last = clauses.at(-1);
  if (!last) return null;
  const error = (at: Span): Node => tree.name(at, last.name);
  const label = `catch@${last.at.startIndex}`;
  const others = clauses.slice(0, -1).map(({ at, name, body }) => {
    const named = name === last.name ? [] : [tree.declare(at, tree.name(at, name), error(at))];
    return tree.when(at, tree.unknown(at), tree.block(at, [...named, body, tree.breaks(at, label)]));
  });
  const { at, types } = last;
  if (CLIENT_ERROR.test(types) && !ANY_ERROR.test(types))
    others.push(tree.when(at, tree.unknown(at), tree.throws(at, error(at))));
  if (others.length === 0) return tree.make(at, 'CatchClause', { param: error(at), body: last.body });
  const all = tree.labelled(at, label, tree.block(at, [...others, last.body]));
  return tree.make(at, 'CatchClause', { param: error(at), body: tree.block(at, [all]) });
}
