/** Whether code depends on more than the fact of a failure or a loss. */
import { ancestorsOf, contains, isFunction } from 'lockproof-engine/syntax';
import { listEffects } from '../../../semantic/effects/index.js';
import { isLogCall } from '../../../semantic/effects/logging.js';
import { isCondition, isPresenceAt, outcomeAt } from '../../../semantic/flow/reply-uses.js';
import { targetOf } from '../../../semantic/resolution/definitions.js';
import { nodesOfType, textOf } from '../../../semantic/sources.js';
import { functionOf } from '../../../semantic/syntax/ast.js';
import { parametersOf } from '../../../semantic/syntax/functions.js';
import { readsOfName } from '../../../semantic/syntax/variables.js';
import { closureOf } from '../../../support/groups.js';
import type { Node } from '../../../support/types.js';
import { isAcquire, withCallers, type Site } from '../sites/index.js';
import type { Objection } from './objection.js';

/** The place at which a `catch` or a rejection handler tells one error from another, itself or in a function of the project. */
export function findErrorTest(handler: Node): Node | undefined {
  const fn = handler.type === 'CatchClause' || isFunction(handler) ? handler : targetOf(handler);
  const error = fn?.type === 'CatchClause' ? fn.param : fn?.params[0];
  return closureOf(listReadsOf(error), listDerived).find(isTested);
}

/** The reads of the names that a parameter or a pattern declares. */
const listReadsOf = (pattern: Node | null | undefined): Node[] =>
  pattern ? nodesOfType(pattern, 'Identifier').flatMap((name) => readsOfName(name)) : [];

/** The expressions around a read, within its statement. */
function listAround(read: Node): Node[] {
  const all = [read, ...ancestorsOf(read)];
  return all.slice(
    0,
    all.findIndex(({ type }) => /(?:Statement|Declaration)$/.test(type)),
  );
}

/** The reads of a variable or a parameter that gets something of the error. */
function listDerived(read: Node): Node[] {
  const around = listAround(read);
  if (around.some(isLogCall)) return [];
  return around.flatMap((node) => {
    const { parent } = node;
    if (parent?.type === 'VariableDeclarator' && parent.init === node) return listReadsOf(parent.id);
    const index = parent?.type === 'CallExpression' ? parent.arguments.findIndex((one) => one === node) : -1;
    const fn = index >= 0 && parent?.type === 'CallExpression' ? targetOf(parent.callee) : null;
    return listReadsOf(fn && parametersOf(fn)[index]);
  });
}

function isTested(read: Node): boolean {
  const around = listAround(read);
  // Every client's errors are instances of `Error`.
  if (around.some(isLogCall) || /^\w+ instanceof Error$/.test(textOf(read.parent ?? read))) return false;
  return (
    !isCondition(read) && around.some((node) => isCondition(node) || node.parent?.type === 'SwitchStatement')
  );
}

/**
 * What a leader starts when it wins, and what it ends only while its flag is up. If a fix lowers the flag alone, the first would be
 * started twice, and the second never ended.
 */
export function listDuties(flag: Node, all: readonly Site[]): Objection[] {
  const sites = all.flatMap(withCallers);
  const isOfLock = (effect: Node): boolean =>
    sites.some(({ call }) => contains(effect, call) || contains(call, effect)) ||
    (effect.type === 'AssignmentExpression' && textOf(effect.left) === textOf(flag));
  return sites
    .flatMap((site) =>
      listEffects(functionOf(site.call) ?? site.call).filter((effect) =>
        isAcquire(site)
          ? outcomeAt(effect, site.call) === true ||
            [true, false].every((isUp) => isPresenceAt(effect, textOf(flag), isUp))
          : site.use.role === 'release' && isPresenceAt(effect, textOf(flag), true),
      ),
    )
    .filter((effect) => !isOfLock(effect))
    .map((at) => ({ at, name: textOf(flag) }));
}
