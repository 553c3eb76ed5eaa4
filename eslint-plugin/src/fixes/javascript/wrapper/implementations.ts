/**
 * Sorts the functions that the call of a generic wrapper can run by what each does with the command.
 *
 *     del(key) { return this.client.del(key); }           sends it
 *     del(key) { return super.del(this.prefix + key); }   forwards it
 *     del(key) { this.items.delete(key); }                stands in for Redis
 */
import { functionName } from 'lockproof-engine/syntax';
import { isAcquire, pairedSitesOf, usesAt, type Site } from '../../../project/description/sites/index.ts';
import { valueParameterOf, wrapperAround } from '../../../project/description/uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { calledOn, calleeName } from '../../../semantic/syntax/ast.ts';
import { isCollection } from '../../../semantic/redis/clients.ts';
import { replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { isEmptyValue } from '../../../semantic/resolution/definitions.ts';
import { resultsOf } from '../../../semantic/syntax/functions.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { commandAt, commandsIn, nodesOfType, textOf } from '../../../semantic/sources.ts';
import { argumentOfSerialiser } from '../../../semantic/flow/string-argument.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { caveatAt, decline, type Caveat } from '../../draft/index.ts';

export type Implementation = { readonly fn: FunctionNode } & (
  | { readonly kind: 'sends'; readonly command: RedisCommand }
  | { readonly kind: 'forwards'; readonly calls: readonly CallExpression[] }
  | { readonly kind: 'standsIn' }
);

/** The calls of a use's wrappers, with the function that the analysis has followed each into. */
const listFollowed = ({
  command,
  wrappers,
}: JavaScriptUse): { call: CallExpression; fn: FunctionNode | null }[] =>
  wrappers.flatMap((call, index) =>
    call.type === 'CallExpression'
      ? { call, fn: wrapperAround(wrappers[index - 1] ?? command.call, command) }
      : [],
  );

/** The functions that a use's wrapper calls can run besides those that lead to its command. */
export const listOtherTargets = (use: JavaScriptUse): FunctionNode[] =>
  listFollowed(use).flatMap(({ call, fn }) => targetsOf(call).functions.filter((other) => other !== fn));

/** Declines for a function that may reach Redis in a way of its own. */
export function matchImplementation(fn: FunctionNode, use: JavaScriptUse): Implementation {
  if (fn === wrapperAround(use.command.call, use.command)) return { fn, kind: 'sends', command: use.command };
  const isOwnFunction = (call: CallExpression): boolean => !targetsOf(call).gap;
  const calls = nodesOfType(fn.body, 'CallExpression').filter(
    (call) =>
      use.wrappers.includes(call) ||
      ((calleeName(call) === functionName(fn) || commandAt(call)?.op === use.command.op) &&
        isOwnFunction(call)),
  );
  const [command, another] = commandsIn(fn).filter(({ call }) => !calls.includes(call) && !isLocal(call));
  // Of two calls with different arguments, only one can be about the lock.
  const argumentLists = new Set(calls.map((call) => call.arguments.map(textOf).join()));
  if (argumentLists.size === 1 && !command) return { fn, kind: 'forwards', calls };
  if (calls.length === 0 && command?.op === use.command.op && !another) return { fn, kind: 'sends', command };
  if (staysInProcess(fn)) return { fn, kind: 'standsIn' };
  return decline(listOtherTargets(use).length > 0 ? 'otherWrapper' : 'wrapperDoesMore', fn);
}

function isLocal(call: CallExpression): boolean {
  const receiver = calledOn(call);
  return (
    (!!receiver && isCollection(receiver, PROJECT)) ||
    isListener(call) ||
    isLogCall(call) ||
    isPure(call) ||
    !!argumentOfSerialiser(call) ||
    LOCAL_GLOBALS.test(textOf(call.callee))
  );
}

/** True for the call of a function that a collection keeps, as a stand-in tells its subscribers of a change. */
function isListener({ callee }: CallExpression): boolean {
  const lookup = resolve(callee);
  const collection = lookup.type === 'CallExpression' && calledOn(lookup);
  return !!collection && isCollection(collection, PROJECT);
}

/** The calls among their arguments are judged by themselves. */
const LOCAL_GLOBALS = /^(?:(?:set|clear)Timeout|Boolean|Number|String|Date\.now|Math\.\w+|Promise\.resolve)$/;

/** True if a function, and those that it calls, use nothing but collections, timers and logs. */
function staysInProcess(start: FunctionNode): boolean {
  const functions = new Set([start]);
  for (const fn of functions)
    for (const call of nodesOfType(fn.body, 'CallExpression').filter((one) => !isLocal(one))) {
      const targets = targetsOf(call);
      if (targets.gap) return false;
      for (const target of targets.functions) functions.add(target);
    }
  return true;
}

/** The other implementations of a use's wrappers, and those that they forward to. */
function listOtherImplementations(use: JavaScriptUse): Implementation[] {
  const followed = listFollowed(use).map(({ fn }) => fn);
  const [functions, found] = [new Set(listOtherTargets(use)), [] as Implementation[]];
  for (const fn of functions) {
    if (followed.includes(fn)) continue;
    const implementation = matchImplementation(fn, use);
    found.push(implementation);
    for (const call of implementation.kind === 'forwards' ? implementation.calls : [])
      for (const target of targetsOf(call).functions) functions.add(target);
  }
  return found;
}

/**
 * The followed functions in whose place their call may run another one that reaches Redis. A fix that changed what only one of them
 * stores would leave the other without the token.
 */
const listFollowedAlternatives = (use: JavaScriptUse): Implementation[] =>
  listFollowed(use).flatMap(({ call, fn }) =>
    fn && targetsOf(call).functions.some((other) => other !== fn && !staysInProcess(other))
      ? matchImplementation(fn, use)
      : [],
  );

/**
 * A script compares the token with the stored text, so every implementation of the acquire has to store it unchanged, and every one
 * of a check that the script replaces has to have read it unchanged. Returns a doubt if some implementation is not known.
 */
export function checkImplementations(
  use: JavaScriptUse,
  site: Site | undefined,
  all: readonly Site[],
): Caveat[] {
  const acquires = site ? listAcquires(site, all) : [];
  const reads = use.guard ? [use.guard.read] : [];
  const storing = acquires.flatMap((acquire) =>
    [...listOtherImplementations(acquire), ...listFollowedAlternatives(acquire)].filter(
      (one) => !storesUnchanged(one, acquire),
    ),
  );
  const converting =
    storing[0] ?? reads.flatMap(listOtherImplementations).find((one) => !readsUnchanged(one));
  if (converting) decline('otherWrapper', converting.fn);
  const [gap] = [use, ...reads, ...acquires]
    .flatMap(listFollowed)
    .flatMap(({ call }) => targetsOf(call).gap ?? []);
  return gap ? [caveatAt('unknownWrapper', gap)] : [];
}

/** The acquires of the requests that reach a site, also through helpers. A site that no request reaches may follow any acquire. */
function listAcquires(site: Site, all: readonly Site[]): JavaScriptUse[] {
  if (site.partners.length === 0) {
    const ofCallers = pairedSitesOf(site).flatMap(({ partners }) => partners);
    return usesAt(ofCallers.length > 0 ? ofCallers : all.filter(isAcquire));
  }
  // Beside a generic release, the acquire's function is generic too, whatever it is called.
  return site.partners.map(({ use: acquire, inner, call }) =>
    site.use.wrappers.length > 0 && inner && !inner.inner
      ? { ...acquire, wrappers: [...acquire.wrappers, call] }
      : acquire,
  );
}

function storesUnchanged(implementation: Implementation, { command }: JavaScriptUse): boolean {
  if (implementation.kind === 'standsIn') return true;
  const positionOf = (value: Node | null | undefined): number | undefined =>
    value ? valueParameterOf(value)?.index : undefined;
  const position = positionOf(command.value);
  const values =
    implementation.kind === 'sends'
      ? [implementation.command.value]
      : implementation.calls.map((call) => call.arguments[position ?? -1]);
  return position !== undefined && values.every((value) => positionOf(value) === position);
}

/** A stand-in's copy compares no token, so it cannot take the place of a check. */
function readsUnchanged(implementation: Implementation): boolean {
  if (implementation.kind === 'standsIn') return false;
  const calls = implementation.kind === 'sends' ? [implementation.command.call] : implementation.calls;
  return resultsOf(implementation.fn).every(
    (result) => isEmptyValue(result) || calls.map(replyNode).includes(result),
  );
}
