/** Tells a backend that keeps its keys in the process from a Redis client, although the two have the same methods. */
import { isFunction } from 'lockproof-engine/syntax';
import type { Node } from '../../support/types.ts';
import { resultOfBuiltIn } from '../effects/built-ins.ts';
import { isLogCall } from '../effects/logging.ts';
import { IMPLEMENTERS, RECEIVERS, type Reach } from '../reach.ts';
import { recursive } from '../recursive.ts';
import { select, valuesOf, type Definition } from '../resolution/definitions.ts';
import { nodesIn } from '../sources.ts';
import { calledOn, calleeName } from '../syntax/ast.ts';
import { isCollection } from './clients.ts';

/** True if the receiver is of a class of the project, and neither that class nor a subclass lets the method leave the process. */
export function isMemoryStore(receiver: Node, method: string): boolean {
  const runsInMemory = (reach: Reach): boolean => {
    const objects = valuesOf(receiver, reach);
    return (
      objects.every(({ kind }) => kind === 'instance') && changeOnlyMemory(select(objects, method, reach))
    );
  };
  // The search for subclasses reads more files, so it comes second.
  return runsInMemory(RECEIVERS) && runsInMemory(IMPLEMENTERS);
}

const changeOnlyMemory = (methods: readonly Definition[]): boolean =>
  methods.length > 0 && methods.every(({ node }) => !!node && accessOf(node) === 'memory');

/** A method that touches nothing is `none`. It may be a placeholder that other code replaces. */
type Access = 'memory' | 'none' | 'other';

const accessOf: (fn: Node) => Access = recursive<Node, Access>((fn) => {
  if (!isFunction(fn)) return 'other';
  const accesses = nodesIn(fn.body).flatMap(listAccesses);
  return (['other', 'memory'] as const).find((access) => accesses.includes(access)) ?? 'none';
}, 'none');

function listAccesses(node: Node): Access[] {
  if (node.type === 'UnaryExpression') return node.operator === 'delete' ? ['memory'] : [];
  if (node.type !== 'CallExpression') return [];
  const receiver = calledOn(node);
  if (receiver && isCollection(receiver, RECEIVERS)) return ['memory'];
  if (calleeName(node) === 'clearTimeout' || resultOfBuiltIn(node) !== null || isLogCall(node)) return [];
  const targets = valuesOf(node.callee, RECEIVERS);
  return targets.length > 0 ? targets.map(({ node: fn }) => (fn ? accessOf(fn) : 'other')) : ['other'];
}
