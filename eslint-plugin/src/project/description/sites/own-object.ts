/** Recognises a lock class of which each request makes its own object. */
import { calledOn, classOf, functionsAround, unwrap } from '../../../semantic/syntax/ast.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { referencesTo } from '../../../semantic/resolution/references.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { nodesIn } from '../../../semantic/sources.ts';
import { activationOf, asParameter, isResult, resultsOf } from '../../../semantic/syntax/functions.ts';
import { argumentFor } from '../../../semantic/syntax/inputs.ts';
import { asConstant, bindingOf, declaratorOf } from '../../../semantic/syntax/variables.ts';
import type { ClassNode, Node } from '../../../support/types.ts';
import { hasPairedCaller, isAcquire, isPaired, withCallers, type Site } from './index.ts';
import { isSharedByIterations } from './shared-state.ts';

/** The class of the lock, if every request makes its own object and releases through that object. */
export function perAcquisitionClass(sites: readonly Site[]): ClassNode | null {
  const [owner = null, another] = new Set(sites.map(({ call }) => classOf(call)));
  if (!owner || another !== undefined) return null;
  const usesOwnObject = (site: Site): boolean => {
    const receiver = site.inner && calledOn(site.call);
    if (site.inner && (receiver?.type !== 'ThisExpression' || classOf(site.call) !== owner))
      return !!receiver && isObjectOfRequest(receiver, site);
    return (
      isInInstanceMethod(site.call) &&
      (site.partners.length > 0 && !isAcquire(site)
        ? site.partners.every(hasPairedCaller)
        : !!site.helper && !site.helper.escape && site.helper.callers.every(usesOwnObject))
    );
  };
  return sites.some(isPaired) && sites.every(usesOwnObject) ? owner : null;
}

/** A request may also hand its object to a function, as in `finish(mutex)`, if every caller of that function does so. */
function isObjectOfRequest(object: Node, site: Site): boolean {
  const { call, helper, partners } = site;
  if (isAcquire(site) && isSharedByIterations(object, site)) return false;
  const parameter = partners.length === 0 && asParameter(object);
  if (!parameter)
    return isAcquire(site)
      ? isFreshObject(object, call)
      : partners.length > 0 && !isOtherObject(object, partners);
  if (helper?.fn !== parameter.fn || helper.escape || activationOf(call) !== helper.fn) return false;
  const passesOwnObject = (caller: Site): boolean => {
    const argument = argumentFor({ index: parameter.index, option: null }, caller.call);
    return typeof argument !== 'string' && isObjectOfRequest(argument, caller);
  };
  return helper.callers.length > 0 && helper.callers.every(passesOwnObject);
}

/** True for a second `new Mutex(key)`, or a variable with one, that no acquire names. It would have another token. */
function isOtherObject(object: Node, acquires: readonly Site[]): boolean {
  const made = resolve(object);
  const isMadeHere = made.type === 'NewExpression' || isFreshObject(made, made);
  return isMadeHere && !acquires.some(({ call }) => nodesIn(call).some((node) => resolve(node) === made));
}

/** The class of a lock that only a package calls, if the project makes a new object whenever that package asks for one. */
export function handedOutClass(sites: readonly Site[]): ClassNode | null {
  const [owner = null, another] = new Set(sites.flatMap(withCallers).map(({ call }) => classOf(call)));
  if (!owner || another !== undefined || sites.some(isPaired)) return null;
  const uses = referencesTo(owner).filter(({ parent }) => parent?.type !== 'TSTypeReference');
  const isReturnedNew = ({ parent }: Node): boolean => parent?.type === 'NewExpression' && isResult(parent);
  return uses.length > 0 && uses.every(isReturnedNew) ? owner : null;
}

function isFreshObject(expression: Node, use: Node, depth = 0): boolean {
  const node = unwrap(expression);
  if (node.type === 'NewExpression') return true;
  if (depth > 3) return false;
  const factory = node.type === 'CallExpression' ? targetOf(node.callee) : null;
  if (factory) return resultsOf(factory).every((result) => isFreshObject(result, result, depth + 1));
  const declarator = declaratorOf(asConstant(bindingOf(node)));
  if (!declarator?.init) return false;
  return activationOf(declarator) === activationOf(use) && isFreshObject(declarator.init, use, depth + 1);
}

/** True if `this` is the object there. */
export function isInInstanceMethod(node: Node): boolean {
  const functions = functionsAround(node).filter((fn) => classOf(fn) === classOf(node));
  const member = (functions.find(({ type }) => type !== 'ArrowFunctionExpression') ?? functions.at(-1))
    ?.parent;
  return (member?.type === 'MethodDefinition' || member?.type === 'PropertyDefinition') && !member.static;
}
