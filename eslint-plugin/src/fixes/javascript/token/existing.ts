/** The route that the code already has: a value that reaches each release, in a variable, a parameter, a handle or a field. */
import { contains, propertyName } from 'lockproof-engine/syntax';
import { words } from 'lockproof-engine/vocabulary';
import { isAcquire, isPaired, type Site } from '../../../project/description/sites/index.ts';
import { isSharedState, sharesValue } from '../../../project/description/sites/shared-state.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import {
  classOf,
  functionOf,
  functionsAround,
  isOfThis,
  parentOf,
  unwrap,
} from '../../../semantic/syntax/ast.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { activationOf, asParameter, invocationOf } from '../../../semantic/syntax/functions.ts';
import { storedIn } from '../../../semantic/resolution/members.ts';
import { isUncalledParameter } from '../../../semantic/resolution/references.ts';
import { testsPresence } from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript, nodesIn, sourceOf } from '../../../semantic/sources.ts';
import { logCallAround, traceValue, type Flow } from '../../../semantic/flow/trace.ts';
import { acceptsString, hasType, mayHaveType } from '../../../semantic/types/infer.ts';
import { soleValueOf } from '../../../semantic/resolution/values.ts';
import { bindingOf, variableNamed } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { existingRef, type TokenRef } from '../command/token-ref.ts';
import { replace } from '../text/edits.ts';
import { isNeverEmpty } from '../../../semantic/strings/generated.ts';
import { joinToken, TokenPlan, writeToken } from './plan.ts';
import type { SelectedLock } from './selection.ts';
import { findSeparator } from './split-readers.ts';
import { caveatAt, tag } from '../../draft/index.ts';

/**
 * @param owner the class, function or module whose instance serves one holder
 */
export function carryExisting(
  { sites, isUnique, listOtherUses }: SelectedLock,
  owner: Node | null,
): TokenPlan | null {
  if (sites.some(sharesValue)) return null;
  const plan = new TokenPlan();
  const acquires = sites.filter(isAcquire).map(({ use }) => use);
  const [origin = null, another] = new Set(
    acquires.map((use) => use.value && findOrigin(use.value, use, owner)),
  );
  if (another !== undefined) return null;
  for (const site of sites.filter((one) => !isAcquire(one))) {
    const { use } = site;
    if (use.value && !owner && isSharedState(use.value)) return null;
    const ref = use.value
      ? existingRef(use.value, use.call)
      : findTokenInScope(plan, site, acquires[0]?.value ?? null, origin, owner);
    if (!ref) return null;
    plan.refs.set(use, isUnique ? ref : { ...ref, isString: true });
  }
  if (isUnique) return plan;
  if (!origin || !acquires[0] || !mayReplace(origin, sites)) return null;
  plan.changesValue = true;
  const [separator] = listOtherUses().flatMap((use) => findSeparator(use, origin) ?? []);
  plan.unaffected = listOtherUses().filter((use) => findSeparator(use, origin) === separator);
  const token = separator
    ? joinToken(origin, plan.names.randomToken(origin), separator)
    : writeToken(plan, origin, acquires[0].key);
  plan.edits.push(...tag('support', [replace(origin, token)]));
  return plan;
}

/** The expression that is evaluated anew for each acquisition and then stored under a name. */
function findOrigin(value: Node, acquire: JavaScriptUse, owner: Node | null): Node | null {
  const origin = soleValueOf(value);
  if (!origin || isParameterProperty(origin) || (!owner && isSharedState(value))) return null;
  const isOwn = activationOf(origin) === activationOf(acquire.call) || (owner && contains(owner, origin));
  return isOwn ? (findOrigin(origin, acquire, owner) ?? origin) : null;
}

/** A variable, parameter, handle property or own field that holds the stored value at a blind release. */
function findTokenInScope(
  plan: TokenPlan,
  site: Site,
  stored: Node | null,
  origin: Node | null,
  owner: Node | null,
): TokenRef | null {
  const { call } = site;
  const own = stored && bindingOf(unwrap(stored));
  if (
    own &&
    variableNamed(call, own.name) === own &&
    (origin ?? asParameter(stored) ?? (owner && !isSharedState(stored)))
  )
    return existingRef(stored, call);
  const values = origin ? valuesOf(origin).flatMap(({ node }) => node ?? []) : [];
  const made = new Set(values.filter((node) => node.type !== 'Literal' || node === origin));
  const holdsToken = (node: Node): boolean =>
    valuesOf(node).length > 0 && valuesOf(node).every((one) => one.node && made.has(one.node));
  const parameters = functionsAround(call)
    .flatMap((fn) => sourceOf(call).getDeclaredVariables(fn))
    .filter((variable) => variableNamed(call, variable.name) === variable);
  for (const name of parameters.flatMap(({ identifiers }) => identifiers)) {
    if (holdsToken(name)) return existingRef(name, call);
    // No run connects a later request with the acquire, so only a review can show that a namesake gets the stored value.
    if (name.name === own?.name && asParameter(name) && !isPaired(site)) {
      plan.caveats.push(caveatAt('ownerAssumed', name));
      return existingRef(name, call);
    }
    const [handle, another] = valuesOf(name);
    const property =
      !another && handle?.node?.type === 'ObjectExpression'
        ? handle.node.properties.find((one) => one.type === 'Property' && holdsToken(one.value))
        : null;
    if (property?.type === 'Property')
      return existingRef(property.value, call, `${name.name}.${propertyName(property) ?? ''}`);
  }
  const home = classOf(call);
  const field =
    home &&
    nodesIn(home).find(
      (node) => isOfThis(node) && !invocationOf(node) && (owner ?? !isSharedState(node)) && holdsToken(node),
    );
  // A release that clears the field first has nothing left to compare.
  const isCleared =
    field &&
    storedIn(home, propertyName(field) ?? '').some(
      (write) => functionOf(write) === functionOf(call) && write.range[0] < call.range[0],
    );
  return field && !isCleared ? existingRef(field, call) : null;
}

const namesTime = words('time\\w*|date|now|stamp|deadline|until|expir\\w+|at$');

/** True if the value reaches every comparison, and nothing but the lock reads it. */
function mayReplace(origin: Node, sites: readonly Site[]): boolean {
  const isLocal = sites.every(({ partners }) => partners.some(({ inner }) => !inner));
  const declared = origin.parent?.type === 'VariableDeclarator' ? origin.parent.id : null;
  // `const now = randomUUID()` would be right, but misleading.
  if (isLocal && declared?.type === 'Identifier' && namesTime(declared.name)) return false;
  if (mayHaveType(origin, 'bytes', 'object')) return false;
  if (
    isTypeScript(origin) &&
    ((declared && !acceptsString(declared)) || !(isLocal || hasType(origin, 'string')))
  )
    return false;
  // The request's data has to stay as it is for a validation such as `if (!userId) return`, and for messages.
  const isData = !isNeverEmpty(origin);
  const consumes = (flow: Flow): boolean => isInspected(flow) || (isData && !!logCallAround(flow.node));
  const sinks = traceValue([origin], () => true, consumes)
    .map(({ node }) => node)
    .filter((node) => isData || !testsEmptiness(node));
  const isOperand = (node: Node, { value, command }: JavaScriptUse): boolean =>
    !!value && (contains(node, value) || node === command.value);
  return (
    sinks.every((node) => sites.some(({ use }) => isOperand(node, use)) || isUncalledResult(node, origin)) &&
    sites.every(
      ({ use }) => !use.value || sinks.some((node) => isOperand(node, use)) || isUncalledParameter(use.value),
    )
  );

  /** An acquire helper without callers hands its token to a release helper without callers. */
  function isUncalledResult(node: Node, made: Node): boolean {
    return !isLocal && node.parent?.type === 'ReturnStatement' && functionOf(node) === functionOf(made);
  }
}

/** True if the value itself is tested, is used as an index, or gives one of its properties. */
function isInspected({ node, path }: Flow): boolean {
  const parent = parentOf(node);
  const isRead =
    parent?.type === 'MemberExpression' &&
    (parent.property === node || !invocationOf(parent) || propertyName(parent) === 'includes');
  return path.length === 0 && (isRead || parent?.type === 'UnaryExpression' || testsEmptiness(node));
}

const testsEmptiness = (node: Node): boolean =>
  testsPresence(node) || (node.parent?.type === 'LogicalExpression' && node.parent.left === node);

const isParameterProperty = ({ parent }: Node): boolean =>
  parent?.type === 'AssignmentPattern' ? isParameterProperty(parent) : parent?.type === 'TSParameterProperty';
