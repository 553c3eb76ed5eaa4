/**
 * Follows a key that is kept in the value of a `Map`, from which other code can fetch it again.
 *
 *     timers.set(id, { key, timer });
 *     for (const held of timers.values()) log.debug(`Stopped ${held.key}`);     only logs it
 */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { isCondition } from '../../../semantic/flow/reply-uses.ts';
import { traceValue } from '../../../semantic/flow/trace.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { referencesTo } from '../../../semantic/resolution/references.ts';
import { wrapped } from '../../../semantic/syntax/ast.ts';
import { invocationOf } from '../../../semantic/syntax/functions.ts';
import { bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';

/** @param path the properties under which each value holds the key, outermost first */
export function onlyLogsKeptKey(map: Node, path: readonly string[]): boolean {
  const [made, another] = valuesOf(map, PROJECT).filter(({ node }) => node?.type === 'NewExpression');
  const references = made?.node && !another ? referencesTo(made.node, PROJECT, 'exhaustive') : [];
  return references.includes(wrapped(map)) && references.every((one) => onlyLogsValues(one, path));
}

const LEAVES_VALUES = ['clear', 'delete', 'has', 'keys', 'set', 'size'];

function onlyLogsValues(map: Node, path: readonly string[]): boolean {
  const access = map.parent;
  if (access?.type !== 'MemberExpression') return onlyLogsItems(map, path, { isPair: true });
  const [name, call] = [propertyName(access) ?? '', invocationOf(access)];
  if (LEAVES_VALUES.includes(name) || !call) return LEAVES_VALUES.includes(name);
  if (name === 'get') return onlyLogs(call, path);
  if (name === 'values' || name === 'entries')
    return onlyLogsItems(call, path, { isPair: name === 'entries' });
  const [visit] = call.arguments;
  return name === 'forEach' && !!visit && isFunction(visit) && onlyLogsPattern(visit.params[0], path);
}

function onlyLogsItems({ parent }: Node, path: readonly string[], { isPair }: { isPair: boolean }): boolean {
  if (parent?.type !== 'ForOfStatement' || parent.left.type !== 'VariableDeclaration') return false;
  const [{ id }] = parent.left.declarations;
  return isPair
    ? id.type === 'ArrayPattern' && onlyLogsPattern(id.elements[1], path)
    : onlyLogsPattern(id, path);
}

function onlyLogsPattern(pattern: Node | null | undefined, path: readonly string[]): boolean {
  if (!pattern) return true;
  if (pattern.type !== 'ObjectPattern') {
    const variable = bindingOf(pattern);
    return !!variable && readsOf(variable).every((read) => onlyLogs(read, path));
  }
  return pattern.properties.every((one) => {
    const name = propertyName(one);
    return name !== null && (name !== path[0] || onlyLogsPattern(one.value, path.slice(1)));
  });
}

function onlyLogs(value: Node, path: readonly string[]): boolean {
  if (path.length === 0) return traceValue([value], () => true).length === 0;
  const { parent } = wrapped(value);
  if (parent?.type === 'VariableDeclarator') return onlyLogsPattern(parent.id, path);
  if (parent?.type !== 'MemberExpression') return isCondition(wrapped(value));
  const name = propertyName(parent);
  return name !== null && !invocationOf(parent) && (name !== path[0] || onlyLogs(parent, path.slice(1)));
}
