/** A function such as `acquireAdvisoryLock` is named like a Redis helper, but its body shows that it locks in the database. */
import { takesAdvisoryLock } from '../../knowledge/advisory-locks.js';
import { childrenOf, unwrapExpression, type Node, type TSESTree } from '../../syntax.js';
import { regionsReaching, type CallGraph } from './call-graph.js';
import type { CallRoles } from './roles.js';

/** Takes the role from the calls of this file's functions that send such a statement, and that lead to no call with a role. */
export function dropDatabaseLocks(graph: CallGraph, declared: CallRoles): void {
  const withRole = graph.calls.filter(({ role }) => role !== null);
  const guessed = withRole.filter(({ node, name }) => isOwnCall(node) && !declared.has(name));
  for (const name of new Set(guessed.map((call) => call.name))) {
    const targets = graph.regions.filter((region) => region.name === name);
    if (targets.length === 0 || !targets.every(({ node }) => sendsAdvisoryLock(node))) continue;
    const reaching = regionsReaching(graph, withRole);
    if (targets.some((target) => reaching.has(target))) continue;
    for (const call of guessed) if (call.name === name) call.role = null;
  }
}

const isOwnCall = ({ callee }: TSESTree.CallExpression): boolean =>
  callee.type === 'Identifier' ||
  (callee.type === 'MemberExpression' && unwrapExpression(callee.object).type === 'ThisExpression');

function sendsAdvisoryLock(node: Node): boolean {
  if (node.type === 'TemplateElement') return takesAdvisoryLock(node.value.raw);
  if (node.type === 'Literal') return typeof node.value === 'string' && takesAdvisoryLock(node.value);
  return childrenOf(node).some(sendsAdvisoryLock);
}
