/** Finds the functions that acquire a hand-written lock, do work and release it, and the helpers that they use. */
import { contains } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/ast.js';
import { targetOf, valuesOf } from '../../../semantic/definitions.js';
import { nodesIn } from '../../../semantic/sources.js';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.js';
import { decline } from '../../plan/draft.js';
import { listCalls, type Search } from '../lock/route/callers.js';
import { findRequests } from '../lock/route/requests.js';
import { chainOf, isPaired, type Site } from '../lock/route/sites.js';
import type { JavaScriptUse } from '../lock/uses.js';
import { isBypassed } from './release.js';

export interface ReleasePath {
  readonly use: JavaScriptUse;
  /** From the call in the request down to the command. */
  readonly calls: readonly [CallExpression, ...CallExpression[]];
  /** A call of one of its helpers by code that has not acquired the lock. */
  readonly unpairedCaller: Node | null;
}

interface Request {
  readonly acquire: CallExpression;
  readonly releases: readonly ReleasePath[];
}

export interface Requests {
  readonly set: JavaScriptUse;
  /** The function that sends the SET for all of the requests; null if the only request sends it itself, or through a generic wrapper. */
  readonly helper: FunctionNode | null;
  readonly requests: readonly Request[];
}

/** @param reported the SET, or a call of the function that sends it */
export function listRequests(
  uses: readonly JavaScriptUse[],
  search: Search,
  reported: CallExpression,
): Requests {
  const sites = findRequests(uses, search).filter(({ use }) => use.role === 'acquire');
  const own = sites.find(({ call }) => call === reported);
  if (own) return { set: own.use, helper: null, requests: [requestAt(own)] };
  const site = sites.find(
    ({ call, helper }) =>
      helper?.callers.some((caller) => caller.call === reported) ??
      functionOf(call) === targetOf(reported.callee),
  );
  const helper = site && functionOf(site.call);
  if (!helper || site.use.wrappers.length > 0 || (site.helper && site.helper.fn !== helper))
    decline(targetOf(reported.callee) ? 'acquireTooDeep' : 'notPlainAcquire', reported);
  const closures = site.partners.filter(({ call }) => functionOf(call) !== helper);
  const requests =
    closures.length > 0
      ? listCalls(helper, search).calls.map((call) => requestWithClosure(call, closures))
      : (site.helper?.callers.map(requestAt) ?? decline('acquireTooDeep', reported));
  return { set: site.use, helper, requests };
}

function requestAt({ call, partners }: Site): Request {
  const other = partners.find(({ use }) => use.role !== 'release');
  if (other) decline('ownerRead', other.call);
  return { acquire: call, releases: partners.map(pathOf) };
}

function pathOf(site: Site): ReleasePath {
  const { use, call } = site;
  const wrapped = isBypassed(use) ? [] : [use.command.call, ...use.wrappers].slice(0, -1).reverse();
  const inner = [...chainOf(site).map((one) => one.call), ...wrapped].slice(1);
  const unpairedCaller = chainOf(site)
    .slice(1)
    .flatMap(({ helper }) => helper?.callers ?? [])
    .find((one) => !isPaired(one));
  return {
    use,
    calls: [call, ...inner.filter((one) => one.type === 'CallExpression')],
    unpairedCaller: unpairedCaller?.call ?? null,
  };
}

/** For a helper whose result has a function that releases the lock. */
function requestWithClosure(acquire: CallExpression, closures: readonly Site[]): Request {
  const runs = (callee: Node, { call }: Site): boolean =>
    valuesOf(callee).some(({ node }) => node === functionOf(call));
  const calls = nodesIn(functionOf(acquire) ?? acquire).filter((node) => node.type === 'CallExpression');
  const again = calls.find((call) => call !== acquire && targetOf(call.callee) === targetOf(acquire.callee));
  if (again) decline('releaseNotInFinally', again);
  const releases = calls
    .filter((call) => !contains(call, acquire))
    .flatMap((call) =>
      closures
        .filter((site) => site.use.role === 'release' && runs(call.callee, site))
        .map((site): ReleasePath => ({ ...pathOf(site), calls: [call, ...pathOf(site).calls] })),
    );
  return { acquire, releases };
}
