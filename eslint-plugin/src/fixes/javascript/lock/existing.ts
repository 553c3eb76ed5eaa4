/** Carriers that need no new variable or parameter: a value that already reaches the release, and a field of a per-acquisition object. */
import { calledOn, classOf, functionOf, functionsAround, unwrap } from '../../../semantic/ast.js';
import { bindingOf, isReassigned, variableNamed } from '../../../semantic/variables.js';
import { contains, propertyName } from 'lockproof-engine/syntax';
import { soleValueOf } from '../../../semantic/values.js';
import type { ClassNode, Node } from '../../../support/types.js';
import { targetOf, valuesOf } from '../../../semantic/definitions.js';
import { activationOf, asParameter, invocationOf, resultsOf } from '../../../semantic/functions.js';
import { storedIn } from '../../../semantic/members.js';
import { callersOf } from '../../../semantic/references.js';
import { testsPresence } from '../../../semantic/reply-uses.js';
import { traceValue } from '../../../semantic/trace.js';
import { acceptsString, hasType, mayHaveType } from '../../../semantic/types.js';
import { isTypeScript, nodesIn, sourceOf, spanOf, textOf } from '../../../semantic/sources.js';
import { insertAfter, insertBefore, lines, replace } from '../text/edits.js';
import { isAcquire, pairedSitesOf, type Site } from './pairing.js';
import { isSharedByIterations, isSharedState, sharesValue } from './shared-state.js';
import { existingRef, stringRef, TokenPlan, writeToken, type TokenRef } from './token.js';
import type { Use } from './uses.js';

/** @param isUnique whether the stored value already differs between acquisitions */
export function carryExisting(sites: readonly Site[], isUnique: boolean): TokenPlan | null {
  if (sites.some(sharesValue)) return null;
  const plan = new TokenPlan();
  const owner = perAcquisitionClass(sites);
  const acquires = sites.filter(isAcquire).map(({ use }) => use);
  const [origin = null, another] = new Set(
    acquires.map((use) => use.value && findOrigin(use.value, use, owner)),
  );
  if (another !== undefined) return null;
  for (const { use } of sites.filter((site) => !isAcquire(site))) {
    if (use.value && !owner && isSharedState(use.value)) return null;
    const ref = use.value
      ? existingRef(use.value, use.call)
      : findTokenInScope(plan, use, acquires[0]?.value ?? null, origin, owner);
    if (!ref) return null;
    plan.refs.set(use, isUnique ? ref : { ...ref, isString: true });
  }
  if (isUnique) return plan;
  if (!origin || !acquires[0] || !mayReplace(origin, sites)) return null;
  plan.changesValue = true;
  plan.replaced.push(origin);
  plan.edits.push(replace(origin, writeToken(plan, origin, acquires[0].key)));
  return plan;
}

/** The expression that is evaluated anew for each acquisition and then stored under a name. */
function findOrigin(value: Node, acquire: Use, owner: ClassNode | null): Node | null {
  const origin = soleValueOf(value);
  if (!origin || isParameterProperty(origin) || (!owner && isSharedState(value))) return null;
  const isOwn =
    activationOf(origin) === activationOf(acquire.call) ||
    (owner && classOf(origin) === owner && !('static' in origin && origin.static));
  return isOwn ? (findOrigin(origin, acquire, owner) ?? origin) : null;
}

/** A variable, parameter, handle property or own field that holds the stored value at a blind release. */
function findTokenInScope(
  plan: TokenPlan,
  { call }: Use,
  stored: Node | null,
  origin: Node | null,
  owner: ClassNode | null,
): TokenRef | null {
  const source = sourceOf(call);
  const own = stored && bindingOf(unwrap(stored));
  if (own && variableNamed(call, own.name) === own && (origin ?? asParameter(stored)))
    return existingRef(stored, call);
  const made = new Set(
    origin
      ? valuesOf(origin).flatMap(({ node }) =>
          (node && node.type !== 'Literal') || node === origin ? node : [],
        )
      : [],
  );
  const holdsToken = (node: Node): boolean =>
    valuesOf(node).length > 0 && valuesOf(node).every((one) => one.node && made.has(one.node));
  const parameters = functionsAround(call)
    .flatMap((fn) => source.getDeclaredVariables(fn))
    .filter((variable) => variableNamed(call, variable.name) === variable);
  for (const name of parameters.flatMap(({ identifiers }) => identifiers)) {
    if (holdsToken(name)) return existingRef(name, call);
    // Only callers outside the project can show that a namesake gets the stored value.
    if (name.name === own?.name && isUncalledParameter(name)) {
      plan.caveats.push({ change: 'newSignature', at: spanOf(name) });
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
      (node) =>
        node.type === 'MemberExpression' &&
        node.object.type === 'ThisExpression' &&
        !invocationOf(node) &&
        (owner ?? !isSharedState(node)) &&
        holdsToken(node),
    );
  // A release that clears the field first has nothing left to compare.
  const isCleared =
    field &&
    storedIn(home, propertyName(field) ?? '').some(
      (write) => functionOf(write) === functionOf(call) && write.range[0] < call.range[0],
    );
  return field && !isCleared ? existingRef(field, call) : null;
}

function isUncalledParameter(node: Node): boolean {
  const fn = asParameter(node)?.fn;
  return !!fn && callersOf(fn).calls.length === 0 && !callersOf(fn).escape;
}

/** True if the value reaches every comparison, and nothing but the lock reads it. */
function mayReplace(origin: Node, sites: readonly Site[]): boolean {
  const isLocal = sites.every(({ partners }) => partners.some(({ inner }) => !inner));
  const name = origin.parent?.type === 'VariableDeclarator' ? textOf(origin.parent.id) : '';
  if (isLocal && /time|date|now|stamp|expir|At\b/i.test(name)) return false;
  if (mayHaveType(origin, 'bytes', 'object')) return false;
  const declared = origin.parent?.type === 'VariableDeclarator' ? origin.parent.id : null;
  if (
    isTypeScript(origin) &&
    ((declared && !acceptsString(declared)) || !(isLocal || hasType(origin, 'string')))
  )
    return false;
  const sinks = traceValue([origin], () => true)
    .map(({ node }) => node)
    .filter((node) => !testsPresence(node));
  const isOperand = (node: Node, { value, command }: Use): boolean =>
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

/** The class of the lock, if every request makes its own object and releases through that object. */
function perAcquisitionClass(sites: readonly Site[]): ClassNode | null {
  const [owner = null, another] = new Set(sites.map(({ call }) => classOf(call)));
  if (!owner || another !== undefined) return null;
  const usesOwnObject = (site: Site): boolean => {
    const receiver = site.inner && calledOn(site.call);
    if (site.inner && (receiver?.type !== 'ThisExpression' || classOf(site.call) !== owner))
      return (
        !!receiver &&
        (isAcquire(site)
          ? isFreshObject(receiver, site.call) && !isSharedByIterations(receiver, site)
          : site.partners.length > 0)
      );
    const isMethod =
      functionsAround(site.call).find(({ type }) => type !== 'ArrowFunctionExpression')?.parent.type ===
      'MethodDefinition';
    return (
      isMethod &&
      site.partners.length === 0 &&
      !!site.helper &&
      !site.helper.escape &&
      site.helper.callers.every(usesOwnObject)
    );
  };
  return sites.some((site) => pairedSitesOf(site).length > 0) && sites.every(usesOwnObject) ? owner : null;
}

function isFreshObject(expression: Node, use: Node, depth = 0): boolean {
  const node = unwrap(expression);
  if (node.type === 'NewExpression') return true;
  if (depth > 3) return false;
  const factory = node.type === 'CallExpression' ? targetOf(node.callee) : null;
  if (factory) return resultsOf(factory).every((result) => isFreshObject(result, result, depth + 1));
  const variable = bindingOf(node);
  const declarator: Node | undefined = variable?.defs[0]?.node;
  if (!variable || isReassigned(variable) || declarator?.type !== 'VariableDeclarator' || !declarator.init)
    return false;
  return activationOf(declarator) === activationOf(use) && isFreshObject(declarator.init, use, depth + 1);
}

export function carryInField(sites: readonly Site[]): TokenPlan | null {
  const owner = perAcquisitionClass(sites);
  const members = owner?.body.body ?? [];
  const [first] = members;
  const name = ['token', 'lockToken'].find(
    (wanted) =>
      owner && !nodesIn(owner).some((node) => node.type !== 'Identifier' && propertyName(node) === wanted),
  );
  if (!first || !name || owner?.superClass) return null;
  const plan = new TokenPlan();
  plan.changesValue = true;
  const field = `${isTypeScript(first) ? 'private readonly ' : ''}${name} = ${plan.names.randomToken(first)};`;
  const lastField = members.findLast(({ type }) => type === 'PropertyDefinition');
  plan.edits.push(lastField ? insertAfter(lastField, field) : insertBefore(first, lines(field, '')));
  for (const { use } of sites) plan.refs.set(use, stringRef(`this.${name}`));
  return plan;
}

const isParameterProperty = ({ parent }: Node): boolean =>
  parent?.type === 'AssignmentPattern' ? isParameterProperty(parent) : parent?.type === 'TSParameterProperty';
