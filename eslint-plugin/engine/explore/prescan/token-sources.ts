/** Syntactic signs of code that makes or keeps a lock's token. They decide only what is executed, never a verdict. */
import { tracked } from '../../caches.ts';
import { hasDecorators } from '../../interpreter/class-layout.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import { uniquenessOf } from '../../knowledge/generators.ts';
import { isOwnerName } from '../../knowledge/vocabulary.ts';
import { defineScan } from '../../scans.ts';
import {
  ancestorsOf,
  calledName,
  childrenOf,
  inferredName,
  isFunction,
  parameterNames,
  unwrapExpression,
  type FunctionNode,
  type Node,
  type Program,
  type TSESTree,
} from '../../syntax.ts';
import { bindingsIn } from './module-bindings.ts';

/** The sizes, in characters, up to which code is executed only because it may generate a token. */
const MAX_MODULE = 4_000;
const MAX_PART = 1_000;

const sizeOf = ({ range }: Node): number => range[1] - range[0];

const namesGenerator = tracked((node: Node) =>
  [...identifiersIn(node)].some((name) => uniquenessOf(name) === 'known'),
);

/** True for a small module, function or class that calls a generator of unique values. */
export const mayGenerateToken = defineScan(
  'may generate token',
  (node: Node): boolean =>
    sizeOf(node) <= (node.type === 'Program' ? MAX_MODULE : MAX_PART) && namesGenerator(node),
);

/**
 * In a module that generates tokens, a synchronous function may return one that has been kept.
 * @param original the module before a fix. A generator that the fix imports must not change which other functions are executed.
 */
export const mayReturnToken = (fn: FunctionNode, program: Program, original: Program): boolean =>
  !fn.async &&
  (mayGenerateToken(fn) ||
    readsGeneratedValue(fn, original) ||
    (mayGenerateToken(original) && mayReadState(fn, program)));

/** True for a small function that builds on a module's `const SEED = randomUUID()`. */
const readsGeneratedValue = (fn: FunctionNode, program: Program): boolean =>
  sizeOf(fn) <= MAX_PART &&
  bindingsIn(program).some(
    ({ name, value }) =>
      value.type === 'CallExpression' && identifiersIn(fn).has(name) && namesGenerator(value),
  );

/** False for a plain function of the module that names nothing else which the module declares. */
function mayReadState(fn: FunctionNode, program: Program): boolean {
  const bindings = bindingsIn(program);
  return (
    !bindings.some(({ value }) => value === fn) ||
    bindings.some(
      ({ name, value }) => value !== fn && value.type !== 'ImportDeclaration' && identifiersIn(fn).has(name),
    )
  );
}

/** True if a critical section stores one of its parameters, or is a method of an object that has a token and that its callers create. */
export function leavesTokenToCaller(section: Node, acquires: readonly TSESTree.CallExpression[]): boolean {
  if (!isFunction(section)) return false;
  const parameters = parameterNames(section);
  const storesParameter = acquires.some(({ arguments: [, value] }) => {
    // With `tokens.get(job)`, the caller chooses the token as well.
    const source =
      value?.type === 'CallExpression' && calledName(value) === 'get' ? value.arguments[0] : value;
    const root = source && rootOf(source);
    return root?.type === 'Identifier' && parameters.includes(root.name);
  });
  const [, body, owner] = ancestorsOf(section);
  // A container creates the instances of a decorated class.
  const isInjected = !!owner && hasDecorators(owner);
  return storesParameter || (body?.type === 'ClassBody' && !isInjected && keepsToken(body));
}

function rootOf(expression: Node): Node {
  const node = unwrapExpression(expression);
  return node.type === 'MemberExpression' ? rootOf(node.object) : node;
}

const keepsToken = defineScan('keeps token', (node: Node): boolean => {
  const isField = node.type === 'AssignmentExpression' && rootOf(node.left).type === 'ThisExpression';
  const value = node.type === 'PropertyDefinition' ? node.value : isField ? node.right : null;
  if (value && !isFunction(value)) return namesGenerator(value) || isOwnerName(inferredName(node, value));
  return childrenOf(node).some((child) => keepsToken(child));
});
