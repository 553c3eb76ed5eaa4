/** A fix may skip a call only if the release is all that the call does. */
import { contains } from 'lockproof-engine/syntax';
import { chainOf, pairedSitesOf, type Site } from './index.ts';
import { calleeName, functionOf } from '../../../semantic/syntax/ast.ts';
import { listEffects } from '../../../semantic/effects/index.ts';
import { listChain } from '../../../semantic/syntax/functions.ts';
import { findTokenBranch } from '../../../semantic/redis/optional-token.ts';
import { textOf } from '../../../semantic/sources.ts';
import { declaratorOf, variablesIn } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { listTriesAround } from '../errors.ts';

/** True if neither the arguments of a release's call nor the helpers below it do anything else. */
export const maySkipCall = (site: Site): boolean =>
  !findArgumentEffect(site) && chainOf(site).slice(1).every(onlyReleases);

/** A side effect in the arguments of a call, which a condition in front of the call would skip. */
export const findArgumentEffect = (site: Site): Node | undefined =>
  site.call.arguments.flatMap(listEffects).find((effect) => !buildsKey(effect, site));

/** True if the function around a release does nothing else but find its client and key, check the owner, handle its error and log. */
export function onlyReleases(site: Site): boolean {
  const { call, inner, use } = site;
  const fn = functionOf(call);
  if (!fn || use.command.callback) return false;
  const client = inner ? [] : withDeclarations(call.callee).filter((node) => contains(fn, node));
  const chain = [call, ...listChain(call)];
  const errorHandlers = [
    ...chain.flatMap((link) => (calleeName(link) === 'catch' ? link.arguments : [])),
    ...listTriesAround(call).flatMap(({ handler }) => handler ?? []),
  ];
  const otherBranch = [...(use.tokenCheck?.fallback ?? []), ...(findTokenBranch(call)?.calls ?? [])];
  const own = [...client, ...errorHandlers, ...otherBranch, ...(use.guard ? [use.guard.read.call] : [])];
  return listEffects(fn.body).every(
    (effect) =>
      chain.some((link) => link === effect) ||
      own.some((part) => contains(part, effect)) ||
      buildsKey(effect, site),
  );
}

/** True for a call that also builds the acquire's key. It need not be known to be pure, as with a hash. */
const buildsKey = (effect: Node, site: Site): boolean =>
  effect.type === 'CallExpression' &&
  pairedSitesOf(site)
    .flatMap(({ partners }) => partners)
    .flatMap(({ use }) => withDeclarations(use.key))
    .flatMap(listEffects)
    .some((other) => other.type === 'CallExpression' && textOf(other.callee) === textOf(effect.callee));

/** An expression, and the declarations of the variables in it. */
const withDeclarations = (expression: Node): Node[] => [
  expression,
  ...variablesIn(expression).flatMap((variable) => declaratorOf(variable) ?? []),
];
