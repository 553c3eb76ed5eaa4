/** Finds where a helper can take a token without any effect on the callers that pass none. */
import { propertyName } from 'lockproof-engine/syntax';
import { familyOf, rivalsOf, type Search } from '../../../../project/description/sites/callers.ts';
import { isAcquire, withCallers, type Site } from '../../../../project/description/sites/index.ts';
import { helperAround, isRecursive } from '../../../../project/description/sites/requests.ts';
import { calledOn, calleeName, isCallOf, unwrap } from '../../../../semantic/syntax/ast.ts';
import { listSignatures, ownerOf, type Signature } from '../../../../semantic/types/contracts.ts';
import { valuesOf } from '../../../../semantic/resolution/definitions.ts';
import {
  chainedCall,
  hasSpreadArgument,
  invocationOf,
  isOptional,
  parametersOf,
  patternOf,
  type Invocation,
} from '../../../../semantic/syntax/functions.ts';
import { argumentFor, isSameInput, listProperties, type Input } from '../../../../semantic/syntax/inputs.ts';
import { findForwardedInput } from '../../../../semantic/redis/optional-token.ts';
import { WITH_TESTS } from '../../../../semantic/reach.ts';
import { callersOf, findCallers, type Callers } from '../../../../semantic/resolution/references.ts';
import { testsPresence } from '../../../../semantic/flow/reply-uses.ts';
import { fileOf, isTypeScript, nodesIn, projectOf, textOf } from '../../../../semantic/sources.ts';
import { listMixedOverrides, targetsOf } from '../../../../semantic/resolution/targets.ts';
import { annotationOf, namedType } from '../../../../semantic/types/type-annotations.ts';
import { acceptsString } from '../../../../semantic/types/infer.ts';
import { bindingOf, variableNamed } from '../../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.ts';
import { caveatAt, decline, type Caveat } from '../../../draft/index.ts';
import { mayShiftParameters } from '../signature.ts';
import { findOtherDeclaration, takesAnyCount } from '../../../../project/description/premises/dependents.ts';
import { findOwnShape, type Shape } from '../../../../project/description/shapes.ts';
import { TOKEN_NAMES } from '../declaration.ts';

export interface Widening extends Input {
  readonly kind: 'widening';
  /** True if every caller moves with it, so that no call is left without a token. */
  readonly isRequired: boolean;
  /** True if the declarations have the parameter already, and the calls through them pass it. */
  readonly isGiven?: boolean;
  /** The name of a parameter that takes the lock's stored owner, and no new token. */
  readonly owner?: string;
  /** The declarations that repeat the signature. */
  readonly signatures: readonly (FunctionNode | Signature)[];
  /** For an option: the pattern or the parameter that has it, and the type that lists it. */
  readonly options?: { readonly pattern: Node; readonly type: Shape | null } | null;
  /** The references such as `keys.forEach(unlock)`, which would get an index in place of the token. */
  readonly callbacks?: readonly Node[];
  readonly doubts?: readonly Caveat[];
}

export const OPTION = 'token';

const PASSES_INDEX = ['every', 'filter', 'find', 'flatMap', 'forEach', 'map', 'some'];
const PASSES_ONE_VALUE = ['catch', 'finally', 'then'];

/** @param route the functions that get the token. A base method among them has a widening of its own. */
export function matchWidening(
  fn: FunctionNode,
  site: Site,
  route: ReadonlySet<Node>,
  search: Search,
): Widening {
  const parameters = parametersOf(fn);
  if (fn.generator || takesAnyCount(fn)) decline('fixedSignature', fn);
  const { signatures, overridden } = familyOf(fn);
  const repeated = findOtherDeclaration(fn);
  if (repeated && repeated.type !== 'Decorator') decline('declaredAgain', repeated);
  // Skip a declaration that an earlier fix has already given a token parameter.
  const narrow = [...signatures, ...overridden].filter(
    (one) => !route.has(one) && !takesTokenAt(one, parameters.length),
  );
  const other = narrow.find((one) => parametersOf(one).length !== parameters.length);
  if (other) decline('declaredAgain', other);
  const callers = findCallers(fn, WITH_TESTS, { isExhaustive: true });
  const { calls, passedOn } = callers;
  const values = passedOn.filter((node) => !projectOf(node).isTest(fileOf(node).path)).map(withBinding);
  const isOnlyCalled = signatures.length + overridden.length + values.length === 0;
  const options = isOnlyCalled ? matchOptions(fn, calls) : null;
  const long =
    !options &&
    calls.find((call) => argumentFor({ index: parameters.length, option: null }, call) !== 'omitted');
  if (long && !hasSpreadArgument(long)) decline('extraArgument', long);
  const callbacks = values.filter((node) => isCallOf(node.parent, PASSES_INDEX) && parameters.length === 1);
  const unseen = values.filter(
    (node) =>
      !callbacks.includes(node) &&
      !(isCallOf(node.parent, PASSES_ONE_VALUE) && parameters.length > 0) &&
      !testsPresence(node) &&
      node.parent?.type !== 'TSTypeQuery',
  );
  const early = isOnlyCalled && !options ? findOmittedParameter(fn, callers, site, search) : null;
  return {
    kind: 'widening',
    fn,
    index: early ?? parameters.length - (options ? 1 : 0),
    option: options && OPTION,
    isRequired: false,
    signatures: isTypeScript(fn) ? narrow : [],
    options,
    callbacks,
    doubts: [
      ...[...unseen, long, repeated].flatMap((node) => (node ? caveatAt('extraArguments', node) : [])),
      // A callback that acquires gets no token, and so stays behind.
      ...(isAcquire(site) ? callbacks : []).map((node) => ({
        ...caveatAt('otherRequest', node),
        name: textOf(node.parent ?? node),
      })),
    ],
  };
}

/** The calls by which the helper around a site runs itself again. They pass its token on. */
export const listRetries = (site: Site): Site[] =>
  withCallers(site).filter((caller) => isRecursive(caller) && helperAround(caller) === site.helper?.fn);

/**
 * The position from which every caller omits the parameters. A token there shifts no argument, and needs no `undefined` before it.
 * Null if there is none, or if the helper may have an unknown caller.
 */
function findOmittedParameter(fn: FunctionNode, callers: Callers, site: Site, search: Search): number | null {
  const retries = new Set<Node>(listRetries(site).map(({ call }) => call));
  // A call of a namesake counts too, because its receiver may be this helper's object.
  const counts = [...callers.calls, ...callers.possible.flatMap((node) => invocationOf(node) ?? [])]
    .filter((call) => !retries.has(call))
    .map((call) => (hasSpreadArgument(call) ? Infinity : call.arguments.length));
  const index = Math.max(parametersOf(fn).findLastIndex((one) => !isOptional(one)) + 1, ...counts);
  return index < parametersOf(fn).length && mayShiftParameters({ fn, index }, search) ? index : null;
}

export function takesTokenAt(fn: FunctionNode | Signature, index: number): boolean {
  const parameter = parametersOf(fn)[index];
  return (
    !!parameter && TOKEN_NAMES.includes(propertyName(patternOf(parameter)) ?? '') && acceptsString(parameter)
  );
}

/** Widens `gate.unlock` to `gate.unlock.bind(gate)`. */
function withBinding(reference: Node): Node {
  const call = chainedCall(reference);
  return call && calleeName(call) === 'bind' && call.arguments.length === 1 ? call : reference;
}

/** The last parameter, if every caller writes it as an object literal. Any other object may have a `token` of its own. */
function matchOptions(fn: FunctionNode, calls: readonly Invocation[]): Required<Widening>['options'] {
  const index = parametersOf(fn).length - 1;
  const parameter = parametersOf(fn)[index];
  const pattern = parameter && patternOf(parameter);
  const isFree = nodesIn(fn).every((node) => propertyName(node) !== OPTION) && !variableNamed(fn, OPTION);
  if (!pattern || !isFree || calls.some((call) => argumentFor({ index, option: OPTION }, call) !== 'omitted'))
    return null;
  if (parameter.type === 'AssignmentPattern' && listProperties(parameter.right)?.length !== 0) return null;
  if (pattern.type !== 'ObjectPattern' && pattern.type !== 'Identifier') return null;
  // An object that is handed on as a whole would take the token along.
  const isOnlyRead =
    pattern.type === 'ObjectPattern'
      ? pattern.properties.length > 0 && readsByName(pattern)
      : parameter !== pattern &&
        !!bindingOf(pattern)?.references.every(
          ({ init, identifier }) => init ?? readsByName(identifier.parent),
        );
  if (!isOnlyRead) return null;
  const type = findOwnShape(pattern.typeAnnotation?.typeAnnotation);
  return type || !isTypeScript(fn) ? { pattern, type } : null;
}

/** True for `options.ttl`, and for a pattern such as `{ ttl }` without a rest. */
function readsByName(node: Node): boolean {
  if (node.type === 'ObjectPattern') return node.properties.every(({ type }) => type === 'Property');
  return node.type === 'VariableDeclarator' ? readsByName(node.id) : node.type === 'MemberExpression';
}

/** Declines if the call may run another function that would drop the token, or has a type that does not take it. */
export function assertTokenArrives(
  call: CallExpression,
  input: Input,
  route: ReadonlySet<FunctionNode>,
): void {
  const { fn, index, option } = input;
  const targets = targetsOf(call);
  const owners = [...route].map(ownerOf);
  const dropsHalf = (other: FunctionNode): boolean =>
    familyOf(other).types.some((type) => owners.includes(type))
      ? !forwardsToken(other, input) && (!!targets.gap || targets.functions.includes(other))
      : option === null && parametersOf(other).length > index && parametersOf(fn).length <= index;
  const rival =
    listMixedOverrides(fn, [call])[0] ??
    rivalsOf(fn, [call]).find(
      (other) => !route.has(other) && !familyOf(fn).overridden.includes(other) && dropsHalf(other),
    );
  if (rival) decline('otherImplementation', rival);
  const type = isTypeScript(call) && findNarrowerType(call, input);
  if (type) decline('declaredAgain', type);
}

const forwardsToken = (override: FunctionNode, input: Input): boolean =>
  nodesIn(override).some(
    (node) =>
      node.type === 'CallExpression' &&
      calledOn(node)?.type === 'Super' &&
      isSameInput({ ...input, fn: override }, findForwardedInput(input, node)),
  );

/** A declaration of the callee that the helper satisfies by its shape alone, so that widening the helper does not widen it. */
function findNarrowerType({ callee }: CallExpression, { fn, index, option }: Input): Node | undefined {
  const member = unwrap(callee);
  const own = annotationOf(member);
  const receiver = member.type === 'MemberExpression' ? unwrap(member.object) : null;
  const declared = receiver && annotationOf(receiver);
  const shapes = [
    findOwnShape(namedType(declared)?.parent ?? declared ?? undefined),
    ...(receiver ? valuesOf(receiver) : []).map(({ node }) => node),
  ];
  const signatures = [
    ...(own?.type === 'TSFunctionType' ? [own] : []),
    ...shapes.flatMap((shape) => (shape ? listSignatures(shape, propertyName(member)) : [])),
    ...callersOf(fn).possible.filter(
      (node) =>
        !declared &&
        !invocationOf(node) &&
        !!receiver &&
        !bindingOf(receiver)?.defs[0]?.parent?.type.startsWith('Import') &&
        fileOf(node) === fileOf(callee),
    ),
  ];
  return signatures.find(
    (one) =>
      !familyOf(fn).signatures.some((known) => known === one) &&
      !('params' in one && option === null && one.params.length > index),
  );
}
