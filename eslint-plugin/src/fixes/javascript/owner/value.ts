/** Finds the expression with which a release or renewal can name the owner that the acquire has stored. */
import { ancestorsOf, contains, propertyName } from 'lockproof-engine/syntax';
import type { LockDescription } from '../../../project/description/lock.ts';
import {
  evaluateAt,
  isAcquire,
  isPaired,
  pairedSitesOf,
  storesValue,
  withCallers,
  type Site,
} from '../../../project/description/sites/index.ts';
import { keyAt } from '../../../project/description/sites/same-key.ts';
import { isSharedState } from '../../../project/description/sites/shared-state.ts';
import { functionOf, rootOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { isEmptyValue, targetOf } from '../../../semantic/resolution/definitions.ts';
import { activationOf, findLoopList, parametersOf } from '../../../semantic/syntax/functions.ts';
import { argumentFor, inputOf } from '../../../semantic/syntax/inputs.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { fileOf, nodesIn, textOf } from '../../../semantic/sources.ts';
import { mayHaveType } from '../../../semantic/types/infer.ts';
import { bindingOf, isReassigned, readsOf, variableNamed } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { convertedBy } from '../command/operands.ts';
import { namesSameAt } from '../text/names.ts';
import { readsClockOrChance } from '../../../semantic/strings/generated.ts';
import { isGivenAsOwner } from './origin.ts';

export interface Owner {
  readonly value: Node;
  /** Set if `value` stands in another function, which has its own name for the record. */
  readonly text?: string;
  /** False if only a review can show that the acquire has stored this value. */
  readonly isShown: boolean;
  /** True for the id of an instance in which several requests may take or end the lock. */
  readonly mayBeShared?: boolean;
}

/** The stored value as a site on the way to the acquire spells it; null if a helper below that site makes it. */
export function storedAt({ inner, use, call }: Site): Node | null {
  const below = inner && storedAt(inner);
  const input = below && inputOf(below);
  const given = inner ? input && input.fn === inner.helper?.fn && argumentFor(input, call) : use.value;
  return given && typeof given !== 'string' ? withoutConversion(given) : null;
}

/** The `id` of `String(id)` and `id.toString()`. */
function withoutConversion(value: Node): Node {
  const node = unwrap(value);
  const converted = node.type === 'CallExpression' && convertedBy(node);
  return converted ? withoutConversion(converted) : node;
}

/** True if the text of an expression yields the same value at another place. */
const isReadableAt = (value: Node, place: Node): boolean =>
  isPure(value) &&
  namesSameAt(value, place) &&
  nodesIn(value).every((node) => {
    if (isSharedState(node) || readsClockOrChance(node)) return false;
    const variable = bindingOf(node);
    const declared = variable?.identifiers[0];
    return (
      !variable ||
      !declared ||
      (!isReassigned(variable) &&
        (functionOf(declared) !== functionOf(place) || declared.range[1] <= place.range[0]))
    );
  });

/** The value of the acquire in the site's own request, as in the rollback of a hold. */
export function findOwnerOfRequest({ partners, call }: Site): Owner | null {
  const values = partners.map(storedAt);
  const [value] = values;
  return value && values.every((one) => one && textOf(one) === textOf(value) && isReadableAt(one, call))
    ? { value, isShown: true }
    : null;
}

/** True if only requests that have acquired the lock lead to a site. */
export const isAlwaysPaired = (site: Site): boolean =>
  withCallers(site).every((one) => isPaired(one) && !one.helper?.escape);

/** The last name of a variable or field. Any record has an `id`, which is seldom that of the owner. */
function nameOf(value: Node | null): string | null {
  const name =
    value?.type === 'Identifier' || value?.type === 'MemberExpression' ? propertyName(value) : null;
  return name === 'id' || name === '_id' ? null : name;
}

/** What the acquires call the owner: the name in their own function, or null if they have none or several. */
export function nameOwner(acquires: readonly Site[]): string | null {
  const [name = null, another] = new Set(acquires.map((acquire) => nameOf(storedAt(acquire))));
  return another === undefined ? name : null;
}

/**
 * Heuristic: a later request calls the owner what the acquiring one does. It prefers the field of the record that has the key, because
 * the user who sends the request may be an administrator.
 */
export function findNamesake(site: Site, lock: LockDescription): Owner | null {
  const { call } = site;
  const acquires = lock.all.filter(isAcquire);
  // The parameter of a helper, such as `value`, says something only about its sibling.
  const spellings = acquires.flatMap(withCallers).flatMap((acquire) => {
    const isForwarded = acquire.helper?.callers.some(storedAt) && fileOf(acquire.call) !== fileOf(call);
    return (isForwarded ? null : storedAt(acquire)) ?? [];
  });
  const names = spellings.flatMap((value) => nameOf(value) ?? []);
  const field = listRecords(site)
    .filter((record) => isReadableAt(record, call))
    .flatMap((record) =>
      listFields(record, names).map((value) => ({ value, text: `${textOf(record)}.${nameOf(value) ?? ''}` })),
    )
    .find(({ value }) => isAlwaysGiven(value) && !isPartOfKey(value, site));
  if (field && !isPaired(site)) return { ...field, isShown: false };
  const members = nodesIn(activationOf(call)).filter(
    (node) => node.type === 'MemberExpression' && !!bindingOf(rootOf(node)),
  );
  const value = [
    ...names.flatMap((name) => variableNamed(call, name)?.identifiers[0] ?? []).filter(functionOf),
    ...members.filter((node) => spellings.some((one) => textOf(one) === textOf(node))),
  ].find((node) => isReadableAt(node, call) && isAlwaysGiven(node) && !isPartOfKey(node, site));
  if (!value) return null;
  const input = inputOf(value);
  const isStored = (request: Site): boolean =>
    (!!input && lock.search.record.bringsToken(request, input)) ||
    request.partners.every((acquire) => storesValue(acquire, evaluateAt(request, value)));
  if (!pairedSitesOf(site).every(isStored)) return null;
  return { value, isShown: isAlwaysPaired(site) || (!site.inner && isGivenAsOwner(site, value, lock)) };
}

/** The objects from which a site takes its key, nearest first: `seat` and `booking` for the `seat.id` of each of `booking.seats`. */
export function listRecords(site: Site): Node[] {
  const follow = (expression: Node): Node[] => {
    const node = unwrap(expression);
    if (node.type === 'MemberExpression') return [unwrap(node.object), ...follow(node.object)];
    const list = findLoopList(node);
    return list ? follow(list) : [];
  };
  return keyAt(site).flatMap((part) => ('hole' in part ? follow(part.node) : []));
}

/** The reads of a record's field with one of these names, also in the functions that are given the record. */
function listFields(record: Node, names: readonly string[]): Node[] {
  const readsOfName = (name: Node | undefined): Node[] => {
    const variable = name && bindingOf(name);
    return variable && !isReassigned(variable) ? readsOf(variable) : [];
  };
  const own = readsOfName(rootOf(record)).flatMap(
    (read) =>
      [read, ...ancestorsOf(read)].find(
        (node) => node.type === record.type && textOf(node) === textOf(record),
      ) ?? [],
  );
  const passed = own.flatMap((read) => {
    const { parent } = read;
    if (parent?.type !== 'CallExpression') return [];
    const fn = targetOf(parent.callee);
    return fn ? readsOfName(parametersOf(fn)[parent.arguments.findIndex((one) => one === read)]) : [];
  });
  return [...own, ...passed].flatMap(({ parent }) =>
    parent?.type === 'MemberExpression' && !parent.optional && names.includes(nameOf(parent) ?? '')
      ? parent
      : [],
  );
}

const isPartOfKey = (value: Node, site: Site): boolean =>
  keyAt(site).some(
    ({ node }) => contains(value, node) || (!!bindingOf(node) && bindingOf(node) === bindingOf(value)),
  );

/** Without its owner, a call would no longer release anything. */
function isAlwaysGiven(value: Node): boolean {
  const input = inputOf(value);
  const given = input ? callersOf(input.fn).calls.map((call) => argumentFor(input, call)) : [];
  return (
    !mayHaveType(value, 'bytes', 'empty', 'object') &&
    given.every((argument) => argument === 'hidden' || (argument !== 'omitted' && !isEmptyValue(argument)))
  );
}
