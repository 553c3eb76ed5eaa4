/** Finds values that overlapping acquisitions would share. Such a value cannot be their token. */
import {
  ancestorsOf,
  contains,
  isFunction,
  isLoop,
  isPromiseMethod,
  propertyName,
} from 'lockproof-engine/syntax';
import { calledOn, calleeName, classOf, functionOf, isOfThis, unwrap } from '../../../semantic/syntax/ast.ts';
import { activationOf, asParameter } from '../../../semantic/syntax/functions.ts';
import { storedIn } from '../../../semantic/resolution/members.ts';
import { evaluateString } from '../../../semantic/strings/evaluate.ts';
import {
  asConstant,
  bindingOf,
  declaratorOf,
  isReassigned,
  writesOf,
} from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { isAcquire, pairedSitesOf, storesValue, type Site } from './index.ts';

/** True for a field or outer variable that each acquire overwrites: a late request would find its successor's token there. */
export function isSharedState(expression: Node): boolean {
  const node = unwrap(expression);
  const variable = bindingOf(node);
  if (variable) {
    const { block } = variable.scope.variableScope;
    return (
      isReassigned(variable) &&
      writesOf(variable).some(({ identifier }) => activationOf(identifier) !== block)
    );
  }
  const owner = isOfThis(node) ? classOf(node) : null;
  return (
    !!owner &&
    storedIn(owner, propertyName(node) ?? '').some(
      (write) => functionOf(write) && propertyName(functionOf(write)?.parent ?? write) !== 'constructor',
    )
  );
}

/** True if a release looks its token up in the process, by the key or in a field of a service for many keys. */
export function isKeptPerProcess(token: Node, key: Node): boolean {
  const node = followConstants(token);
  if (isSharedState(node)) return evaluateString(key).some((part) => asParameter(part.node));
  const table =
    node.type === 'CallExpression' && calleeName(node) === 'get' && node.parent.type !== 'AwaitExpression'
      ? calledOn(node)
      : node.type === 'MemberExpression' && node.computed && node.object;
  if (!table) return false;
  const declared = bindingOf(table)?.identifiers[0];
  return declared ? !contains(activationOf(node), declared) : isOfThis(table);
}

function followConstants(expression: Node): Node {
  const node = unwrap(expression);
  const declarator = declaratorOf(asConstant(bindingOf(node)));
  const init = declarator?.id.type === 'Identifier' && declarator.init;
  return init && init.range[1] <= node.range[0] ? followConstants(init) : node;
}

/** True if `expression` is a variable that outlives an iteration, and the next iteration can acquire before this one releases. */
export function isSharedByIterations(expression: Node, site: Site): boolean {
  const declared = bindingOf(unwrap(expression))?.identifiers[0];
  if (!declared || !isAcquire(site)) return false;
  // Whether a value of the module names a leader or is shared by requests, only the engine's verdict says.
  const isOfModule = !functionOf(declared);
  return ancestorsOf(site.call)
    .filter(
      (region) =>
        !contains(region, declared) &&
        !(isOfModule && isFunction(region) && region.parent.type !== 'CallExpression'),
    )
    .some((region) =>
      site.partners.some(
        ({ call, use }) => use.role === 'release' && contains(region, call) && mayOverlap(region, call),
      ),
    );
}

/** True if overlapping requests may share the value that an acquire stores, or that its callers pass to it. */
export const sharesValue = (site: Site): boolean =>
  pairedSitesOf(site).some((paired) =>
    (paired.inner
      ? paired.call.arguments.filter((one) => storesValue(paired, evaluateString(one)))
      : [paired.use.value]
    ).some((value) => value && isSharedByIterations(value, paired)),
  );

/** True if an acquire stores a field, or a variable of a function around its request. */
export function outlivesRequest(site: Site): boolean {
  const value = isAcquire(site) && site.use.value && unwrap(site.use.value);
  if (!value) return false;
  if (value.type === 'MemberExpression') return value.object.type === 'ThisExpression';
  const home = bindingOf(value)?.scope.variableScope.block;
  return !!home && pairedSitesOf(site).some(({ call }) => ancestorsOf(activationOf(call)).includes(home));
}

function mayOverlap(region: Node, release: Node): boolean {
  if (isLoop(region)) return functionOf(release) !== functionOf(region);
  if (!isFunction(region)) return false;
  const { parent } = region;
  return (
    parent.type !== 'CallExpression' || (parent.callee !== region && !isPromiseMethod(calleeName(parent)))
  );
}
