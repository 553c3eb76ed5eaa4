/** A function such as `acquireAdvisoryLock` is named like a Redis helper, but its body shows that it locks in the database. */
import { takesAdvisoryLock } from '../../knowledge/advisory-locks.ts';
import { literalTextOf, someNode, unwrapExpression, type Node, type TSESTree } from '../../syntax.ts';
import { regionsReaching, type CallGraph } from './call-graph.ts';
import type { CallRoles } from './roles.ts';

/** Takes the role from the calls of this file's functions that send such a statement, and that lead to no call with a role. */
export function dropDatabaseLocks(graph: CallGraph, declared: CallRoles): void {
  const withRole = graph.calls.filter(({ role }) => role !== null);
  const guessed = withRole.filter(({ node, name }) => isOwnCall(node) && !declared.has(name));
  for (const name of new Set(guessed.map((call) => call.name))) {
    const targets = graph.regions.filter((region) => region.name === name);
    if (targets.length === 0 || !targets.every(({ node }) => someNode(node, isAdvisoryLock))) continue;
    const reaching = regionsReaching(graph, withRole);
    if (targets.some((target) => reaching.has(target))) continue;
    for (const call of guessed) if (call.name === name) call.role = null;
  }
}

const isOwnCall = ({ callee }: TSESTree.CallExpression): boolean =>
  callee.type === 'Identifier' ||
  (callee.type === 'MemberExpression' && unwrapExpression(callee.object).type === 'ThisExpression');

const isAdvisoryLock = (node: Node): boolean => !('regex' in node) && takesAdvisoryLock(literalTextOf(node));
