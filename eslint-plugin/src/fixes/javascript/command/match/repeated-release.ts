/** Finds a release that one request sends twice. */
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { pairedSitesOf, type Site } from '../../../../project/description/sites/index.ts';
import { getsAcquiredKey } from '../../../../project/description/sites/same-key.ts';
import {
  calledOn,
  calleeName,
  functionOf,
  functionsAround,
  isCallOf,
  parentOf,
} from '../../../../semantic/syntax/ast.ts';
import { asParameter, invocationOf, isInTryHandler } from '../../../../semantic/syntax/functions.ts';
import { referencesTo } from '../../../../semantic/resolution/references.ts';
import { conditionsAround } from '../../../../semantic/flow/reply-uses.ts';
import { statementOf } from '../../../../semantic/syntax/statements.ts';
import { constantTextOf } from '../../../../semantic/strings/evaluate.ts';
import { resolve } from '../../../../semantic/resolution/values.ts';
import { bindingOf } from '../../../../semantic/syntax/variables.ts';
import type { Node } from '../../../../support/types.ts';
import { caveatAt, decline, type Caveat } from '../../../draft/index.ts';
import { testsFlagSetAfter } from './held.ts';

/** @throws {Obstacle} if every successful request would log a lost lease */
export function findRepeatedRelease(site: Site): Caveat[] {
  const listener = pairedSitesOf(site).find(repeatsCallback);
  if (listener) decline('releasedAgainAtEnd', listener.call);
  const repeated = pairedSitesOf(site).find(isReleasedAgain);
  return repeated ? [caveatAt('releasesTwice', repeated.call)] : [];
}

const listReleasesOf = (site: Site): Site[] =>
  site.partners
    .flatMap(({ partners }) => partners)
    .filter((other) => other.use.role === 'release' && getsAcquiredKey(site, other));

/** True for a release at the end of every response, if another callback of the request, such as a patched `res.json`, releases too. */
function repeatsCallback(site: Site): boolean {
  const isInCallback = ({ call, partners }: Site): boolean =>
    listUnguardedSenders(call).length > 0 &&
    listUnguardedEvents(call).length === 0 &&
    partners.some((acquire) =>
      functionsAround(call).some((fn) => fn !== functionOf(call) && fn === functionOf(acquire.call)),
    );
  return (
    listUnguardedEvents(site.call).some((event) => event === 'finish' || event === 'close') &&
    listReleasesOf(site).some(isInCallback)
  );
}

/** True if a request sends this release twice, so that the second would report a lost lease. */
export function isReleasedAgain(site: Site): boolean {
  const releases = listReleasesOf(site);
  const events = new Set(releases.flatMap(({ call }) => listUnguardedEvents(call)));
  // A stream emits `close` after its `finish`, `end` or `error`.
  return (
    (events.has('close') && events.size > 1) ||
    isRepeatedInFinally(site, releases) ||
    isHandedToWork(site.call)
  );
}

/** The references to the function that sends the release, unless a condition in it may skip that. */
function listUnguardedSenders(release: Node): Node[] {
  const fn = functionOf(release);
  const isGuarded = conditionsAround(release).some(([condition]) => fn && contains(fn.body, condition));
  return !fn || isGuarded ? [] : [fn, ...referencesTo(fn)];
}

/** True if the work gets the release function, which a `finally` calls as well. */
function isHandedToWork(release: Node): boolean {
  const senders =
    functionOf(release)?.parent.type === 'VariableDeclarator' ? listUnguardedSenders(release) : [];
  const isPassedToParameter = ({ parent }: Node): boolean =>
    parent?.type === 'CallExpression' && !!asParameter(parent.callee);
  const runsAtEnd = (sender: Node): boolean =>
    (!!invocationOf(sender) && isInTryHandler(sender)) ||
    [sender, ...functionsAround(sender)].some(({ parent }) => isCallOf(parent, ['finally']));
  return senders.some(isPassedToParameter) && senders.some(runsAtEnd);
}

/** The events whose listeners run the release. */
export function listUnguardedEvents(release: Node): string[] {
  return listUnguardedSenders(release).flatMap((listener) => {
    const call = parentOf(listener);
    return call?.type === 'CallExpression' && /^(?:on|once)$/.test(calleeName(call) ?? '')
      ? listEventNames(call.arguments[0] ?? call)
      : [];
  });
}

/** A constant, or each item of the array that a `for…of` or a `forEach` walks through. */
function listEventNames(event: Node): string[] {
  const { node, parent } = bindingOf(event)?.defs[0] ?? {};
  const walk = (parent ?? node)?.parent;
  const list =
    walk?.type === 'ForOfStatement' ? walk.right : walk?.type === 'CallExpression' ? calledOn(walk) : null;
  const items = list && resolve(list);
  return (items?.type === 'ArrayExpression' ? items.elements : [event]).flatMap(
    (one) => (one && constantTextOf(one)) ?? [],
  );
}

/** The `finally` blocks that run after a statement, innermost first. */
export const listFinalizers = (statement: Node): Node[] =>
  ancestorsOf(statement).flatMap((node) =>
    node.type === 'TryStatement' && node.finalizer && !contains(node.finalizer, statement)
      ? node.finalizer
      : [],
  );

/** True if a `finally` around this release repeats it, under no condition that the release changes. */
function isRepeatedInFinally(site: Site, releases: readonly Site[]): boolean {
  const block = statementOf(site.call)?.parent ?? site.call;
  return listFinalizers(site.call).some((finalizer) =>
    releases.some(({ call }) => contains(finalizer, call) && !testsFlagSetAfter(block, call, finalizer)),
  );
}
