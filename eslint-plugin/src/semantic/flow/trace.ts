/** Forward data flow: follows a value through variables, fields, containers, returns and parameters to the places that consume it. */
import { isDistinctive } from 'lockproof-engine/key-patterns';
import { ancestorsOf, propertyName } from 'lockproof-engine/syntax';
import {
  calledOn,
  calleeName,
  classOf,
  functionOf,
  isOfThis,
  parentOf,
  stringValue,
  textWithHoles,
  unwrap,
} from '../syntax/ast.ts';
import type { Node, TSESTree } from '../../support/types.ts';
import { implementationsOf } from '../resolution/targets.ts';
import { targetOf, valuesOf } from '../resolution/definitions.ts';
import {
  asParameter,
  invocationOf,
  isInvocation,
  parametersOf,
  patternOf,
  VISITS_ITEMS,
  type Invocation,
} from '../syntax/functions.ts';
import { isLogCall } from '../effects/logging.ts';
import { IMPORTS, PROJECT, WITH_TESTS, WITHOUT_CALLERS } from '../reach.ts';
import { recursive } from '../recursive.ts';
import { isUsedAssignment, testsContent } from './reply-uses.ts';
import { referencesTo } from '../resolution/references.ts';
import { isEverydayName } from '../everyday-names.ts';
import type { CallStack } from '../strings/evaluate.ts';
import { fileOf, nodesByName, projectOf, SearchTooLarge, spanOf } from '../sources.ts';
import { bindingOf, isAppendedTo, readsOf } from '../syntax/variables.ts';
import { qualifiedNameOf, TYPE_TESTS } from '../effects/built-ins.ts';

export interface Flow {
  readonly node: Node;
  readonly stack: CallStack;
  /** The properties under which `node` holds the value, outermost first. An array counts as its elements. */
  readonly path: readonly string[];
  /** The start of the flow, or the last string that was built from it. */
  readonly source: { readonly node: Node; readonly stack: CallStack };
}

const MAX_STEPS = 5_000;
/** Counted from where the string was last built. An id may have passed through several calls before it becomes a part of a key. */
const MAX_CALL_DEPTH = 5;
const ITERATES = new RegExp(`${VISITS_ITEMS.source}|^then$`);
const KEEPS_VALUE = new Set(['Array.from', 'Promise.all', 'Promise.resolve', 'Set', 'String', 'util.format']);
const CONVERTS =
  /^(?:toString|join|sort|toSorted|reverse|slice|filter|flat|values|catch|finally|trim|toLowerCase)$/;

/**
 * Returns the places where the value is consumed or lost from sight. Logging does not count.
 * @param follows decides whether to follow a string that is built from the value
 * @param consumes names further places that count, such as tests of the value
 */
export function traceValue(
  starts: readonly (Node | Flow['source'])[],
  follows: (built: Flow) => boolean,
  consumes: (flow: Flow) => boolean = () => false,
): Flow[] {
  const flows = starts
    .map((start) => ('type' in start ? { node: start, stack: [] } : start))
    .map((source): Flow => ({ ...source, path: [], source }));
  return followFlows(flows, follows, consumes);
}

function followFlows(
  pending: Flow[],
  follows: (built: Flow) => boolean,
  consumes: (flow: Flow) => boolean,
): Flow[] {
  const sinks: Flow[] = [];
  const seen = new Map<Node, Set<string>>();
  for (const flow of pending) {
    const context = `${flow.stack.map((call) => `${fileOf(call).path}:${call.range[0]}`).join()} ${flow.path.join()}`;
    const contexts = seen.get(flow.node) ?? new Set();
    if (contexts.has(context) || (logCallAround(flow.node, flow.path) && !consumes(flow))) continue;
    seen.set(flow.node, contexts.add(context));
    if (pending.length > MAX_STEPS) throw new SearchTooLarge(spanOf(flow.node));
    if (isConcatenation(flow.node) && !follows(flow)) continue;
    const next = !consumes(flow) && step(isConcatenation(flow.node) ? { ...flow, source: flow } : flow);
    if (next) pending.push(...next);
    else sinks.push(flow);
  }
  return sinks;
}

export const isConcatenation = (node: Node): boolean =>
  node.type === 'TemplateLiteral' || (node.type === 'BinaryExpression' && node.operator === '+');

/** The log call or error of whose message the node only becomes a part. */
export function logCallAround(node: Node, path: Flow['path'] = []): Node | null {
  const consumer = ancestorsOf(node).find((one) => !isPartOfMessage(one));
  return consumer && isLogCall(consumer) && !isTestedInLogger(node, path) ? consumer : null;
}

/** A function of the project that has no effect but a log line may still compare its argument, and warn about it. */
function testsInLogger(node: Node, inner: Flow['path']): boolean {
  // A logger that wraps its argument and calls itself asks again with a longer path each time.
  if (inner.length > MAX_CALL_DEPTH) return false;
  const around = ancestorsOf(node);
  const end = around.findIndex((one) => !isPartOfMessage(one));
  const [parts, call] = [[node, ...around.slice(0, end)], around[end]];
  const hasText = parts.some((one) => isConcatenation(one) && textWithHoles(one, ''));
  if (hasText || call?.type !== 'CallExpression' || !targetOf(call.callee, IMPORTS)) return false;
  const outer = parts.filter((one) => one.type === 'Property').map((one) => propertyName(one) ?? '');
  const source = { node: parts.at(-1) ?? node, stack: [] };
  const entered = stepIntoCall(call, { ...source, source, path: [...outer.reverse(), ...inner] }) ?? [];
  const isTested = (flow: Flow): boolean => flow.path.length === 0 && testsContent(flow.node);
  const ends = (flow: Flow): boolean => flow.node === call || isTested(flow);
  return followFlows(entered, () => true, ends).some(isTested);
}

const isTestedInLogger = recursive(testsInLogger, false, (path) => path.join());

const isPartOfMessage = (node: Node): boolean =>
  isConcatenation(node) || HOLDS_PARTS.has(node.type) || formatsText(node);

const HOLDS_PARTS = new Set(['ArrayExpression', 'ObjectExpression', 'Property']);

const formatsText = (node: Node): boolean =>
  node.type === 'CallExpression' &&
  /^(?:JSON\.stringify|String|util\.(?:format|inspect))$/.test(qualifiedNameOf(node.callee) ?? '');

/** Null where the value is consumed. */
function step(flow: Flow): Flow[] | null {
  const { node, path } = flow;
  const parent = parentOf(node);
  if (!parent) return [];
  // The value of a variable that grows by `+=` cannot be evaluated.
  if (isAppendedTo(bindingOf(node))) return null;
  const onward = [{ ...flow, node: parent }];
  if (unwrap(parent) !== parent || isConcatenation(parent)) return onward;
  switch (parent.type) {
    case 'ArrayExpression':
    case 'SpreadElement':
      return onward;
    case 'LogicalExpression':
      return parent.operator === '&&' && parent.left === node ? [] : onward;
    case 'ConditionalExpression':
      return parent.test === node ? [] : onward;
    case 'ExpressionStatement':
    case 'IfStatement':
    case 'WhileStatement':
    case 'TSLiteralType':
    case 'TSTypeQuery':
      return [];
    case 'UnaryExpression':
      return /^[+~-]$/.test(parent.operator) ? null : [];
    case 'VariableDeclarator':
      return functionOf(node) ? bind(parent.id, flow) : followName(flow);
    case 'AssignmentPattern':
      return bind(parent.left, flow);
    case 'AssignmentExpression':
      return parent.left === node
        ? []
        : /^(?:module\.)?exports\b/.test(qualifiedNameOf(parent.left) ?? '')
          ? followName(flow)
          : (bind(parent.left, flow)?.concat(isUsedAssignment(parent) ? onward : []) ?? null);
    case 'ForOfStatement':
      return bind(
        parent.left.type === 'VariableDeclaration' ? parent.left.declarations[0].id : parent.left,
        flow,
      );
    case 'Property':
      return functionOf(node) ||
        (isInvocation(parent.parent.parent) &&
          calleeName(parent.parent.parent as TSESTree.CallExpression) !== 'freeze')
        ? [{ ...flow, node: parent.parent, path: [propertyName(parent) ?? '', ...path] }]
        : followName(flow);
    case 'PropertyDefinition':
    case 'TSEnumMember':
    case 'ExportDefaultDeclaration':
      return followName(flow);
    case 'MemberExpression':
      return parent.object === node ? stepIntoMember(parent, flow) : [];
    case 'ReturnStatement':
    case 'ArrowFunctionExpression':
      return stepToCallers(flow);
    default:
      return isInvocation(parent) ? stepIntoCall(parent, flow) : null;
  }
}

function followName(flow: Flow): Flow[] {
  const reach = projectOf(flow.node).isTest(fileOf(flow.node).path) ? WITH_TESTS : PROJECT;
  return referencesTo(flow.node, isEverydayProperty(flow) ? WITHOUT_CALLERS : reach).map((node) => ({
    ...flow,
    node,
  }));
}

/** True for `{ value: 'job' }`. To rule out each `x.value` by the callers that pass `x` would search the whole project. */
function isEverydayProperty({ node }: Flow): boolean {
  const [word, name] = [stringValue(node), node.parent?.type === 'Property' && propertyName(node.parent)];
  return !!word && !!name && !isDistinctive(word) && isEverydayName(projectOf(node), name);
}

function bind(target: Node, flow: Flow): Flow[] | null {
  const pattern = patternOf(target);
  const variable = bindingOf(pattern);
  if (variable)
    return [
      ...readsOf(variable),
      ...(target.type === 'TSParameterProperty' ? fieldAccesses(pattern) : []),
    ].map((node) => ({ ...flow, node }));
  if (pattern.type === 'RestElement') return bind(pattern.argument, flow);
  if (isOfThis(pattern)) return fieldAccesses(pattern).map((node) => ({ ...flow, node }));
  if (
    pattern.type !== 'ObjectPattern' ||
    pattern.properties.some((one) => one.type === 'RestElement' || propertyName(one) === null)
  )
    return null;
  const property = pattern.properties.find((one) => propertyName(one) === flow.path[0]);
  return property?.value ? bind(property.value, { ...flow, path: flow.path.slice(1) }) : [];
}

/** The accesses to a field in its own file. */
function fieldAccesses(field: Node): Node[] {
  return (nodesByName(ancestorsOf(field).at(-1) ?? field).get(propertyName(field)) ?? []).filter(
    (node) =>
      node.type === 'MemberExpression' &&
      (node.object.type !== 'ThisExpression' || classOf(node) === classOf(field)),
  );
}

function stepIntoMember(member: TSESTree.MemberExpression, flow: Flow): Flow[] | null {
  const name = propertyName(member) ?? '';
  const call = invocationOf(member);
  if (name === flow.path[0]) return [{ ...flow, node: member, path: flow.path.slice(1) }];
  if (!call) return member.computed ? [{ ...flow, node: member }] : [];
  const callback = ITERATES.test(name) && call.arguments[0] ? targetOf(call.arguments[0]) : null;
  // The flow into a named function has no call to bind its parameter, but `keys.map(addPrefix)` can be evaluated as a whole.
  const isMappedByName = name === 'map' && !!callback && callback.parent !== call && flow.path.length === 0;
  const converted = CONVERTS.test(name) || isMappedByName ? [{ ...flow, node: call }] : [];
  if (callback)
    return callback.params[0] ? (bind(callback.params[0], flow)?.concat(converted) ?? null) : converted;
  return converted.length > 0 || flow.path.length > 0 || /^(?:push|add|has|includes|delete|clear)$/.test(name)
    ? converted
    : null;
}

function stepToCallers(flow: Flow): Flow[] | null {
  const fn = functionOf(flow.node);
  const [caller, ...stack] = flow.stack;
  if (!fn) return [];
  if (caller && implementationsOf(caller.callee).includes(fn)) return [{ ...flow, node: caller, stack }];
  if (fn.parent.type === 'CallExpression')
    return ITERATES.test(calleeName(fn.parent) ?? '') ? [{ ...flow, node: fn.parent }] : null;
  if (fn.parent.type === 'MethodDefinition' && fn.parent.kind === 'get')
    return fieldAccesses(fn.parent).map((node) => ({ ...flow, node }));
  const references = referencesTo(fn);
  if (references.length === 0) return null;
  return references.flatMap((reference) => {
    // A function that is passed on, as in `ids.map(keyOf)`, yields its results from that call.
    const call = parentOf(reference);
    return isInvocation(call) ? [{ ...flow, node: call }] : [];
  });
}

function stepIntoCall(call: Invocation, flow: Flow): Flow[] | null {
  const index = call.arguments.findIndex((argument) => argument === flow.node);
  if (index < 0 || flow.stack.includes(call)) return [];
  const promise = findResolvedPromise(call);
  if (promise) return [{ ...flow, node: promise }];
  const entered = implementationsOf(call.callee).map((fn, _, all) => {
    const parameter = parametersOf(fn)[index] ?? fn.params.find(({ type }) => type === 'RestElement');
    // A stand-in such as `async del() {}` ignores the value.
    if (!parameter && all.length > 1 && !nodesByName(fn).has('arguments')) return [];
    return parameter && flow.stack.length - flow.source.stack.length < MAX_CALL_DEPTH
      ? bind(parameter, { ...flow, stack: [call, ...flow.stack] })
      : null;
  });
  if (entered.length > 0) return entered.every((flows) => flows !== null) ? entered.flat() : null;
  const builtIn = qualifiedNameOf(call.callee) ?? '';
  if (TYPE_TESTS.has(builtIn)) return [];
  const joinsArrays =
    call.type === 'CallExpression' &&
    calleeName(call) === 'concat' &&
    calledOn(call)?.type === 'ArrayExpression';
  if (KEEPS_VALUE.has(builtIn) || joinsArrays) return [{ ...flow, node: call }];
  const collection =
    call.type === 'CallExpression' && /^(?:push|add)$/.test(calleeName(call) ?? '') && flow.path.length === 0
      ? calledOn(call)
      : null;
  return collection && stepIntoCollection(collection, flow);
}

/** The `new Promise((resolve) => …)` whose `resolve` a call invokes. */
function findResolvedPromise({ callee }: Invocation): Node | null {
  const parameter = asParameter(callee);
  const made = parameter?.index === 0 ? parameter.fn.parent : null;
  return made?.type === 'NewExpression' && qualifiedNameOf(made.callee) === 'Promise' ? made : null;
}

/** Other files may import a collection of the module. */
function stepIntoCollection(collection: Node, flow: Flow): Flow[] | null {
  const [made, another] = bindingOf(collection) ? valuesOf(collection) : [];
  const node = !another && made?.node?.parent?.type === 'VariableDeclarator' ? made.node : null;
  return node && !functionOf(node) ? followName({ ...flow, node }) : bind(collection, flow);
}
