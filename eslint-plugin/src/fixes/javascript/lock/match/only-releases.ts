/** A fix may skip a call only if the release is all that the call does. */
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import type { Site } from '../../../../project/description/sites/index.js';
import { calleeName, functionOf } from '../../../../semantic/ast.js';
import { listEffects } from '../../../../semantic/effects.js';
import { listChain } from '../../../../semantic/functions.js';
import { nodesIn } from '../../../../semantic/sources.js';
import { bindingOf } from '../../../../semantic/variables.js';
import type { Node } from '../../../../support/types.js';

/** True if the function around a release does nothing else but find its client and key, check the owner, handle its error and log. */
export function onlyReleases({ call, use }: Site): boolean {
  const fn = functionOf(call);
  if (!fn) return false;
  const operands = nodesIn(call)
    .flatMap((name): Node | Node[] => bindingOf(name)?.defs[0]?.node ?? [])
    .filter((node) => node.type === 'VariableDeclarator' && contains(fn, node));
  const chain = listChain(call);
  const errorHandlers = [
    ...chain.flatMap((link) => (calleeName(link) === 'catch' ? link.arguments : [])),
    ...ancestorsOf(call).flatMap((node) =>
      node.type === 'TryStatement' && contains(node.block, call) ? (node.handler ?? []) : [],
    ),
  ];
  const own = [call, ...operands, ...errorHandlers, ...(use.guard ? [use.guard.read.call] : [])];
  return listEffects(fn.body).every(
    (effect) => chain.some((link) => link === effect) || own.some((part) => contains(part, effect)),
  );
}
