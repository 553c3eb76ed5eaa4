/** Queries on the syntax tree (ESTree with TypeScript). The host owns the tree, so the engine never modifies it. */
import type { TSESTree } from '@typescript-eslint/utils';
import { untracked } from './reads.ts';

export type { TSESTree };
export type Node = TSESTree.Node;
export type Program = TSESTree.Program;
export type Statement = TSESTree.Statement;
export type FunctionNode =
  TSESTree.ArrowFunctionExpression | TSESTree.FunctionDeclaration | TSESTree.FunctionExpression;
export type ClassNode = TSESTree.ClassDeclaration | TSESTree.ClassExpression;

type NodeType = `${Node['type']}`;
type NodeOfType<Type extends NodeType> = Extract<Node, { type: Type }>;

export const isOfType = <Type extends NodeType>(
  node: Node | null | undefined,
  ...types: Type[]
): node is NodeOfType<Type> => types.includes(node?.type as Type);

const WRAPPERS: ReadonlySet<string> = new Set([
  'ChainExpression',
  'ParenthesizedExpression',
  'TSAsExpression',
  'TSInstantiationExpression',
  'TSNonNullExpression',
  'TSSatisfiesExpression',
  'TSTypeAssertion',
]);

/** True if the node only changes the type of its operand, or groups it. */
export const isTransparent = ({ type }: Node): boolean => WRAPPERS.has(type);

/** Strips type assertions, parentheses and optional-chain wrappers. */
export function unwrapExpression(node: Node): Node {
  let inner = node;
  while (isTransparent(inner)) inner = (inner as unknown as { expression: Node }).expression;
  return inner;
}

export const isFunction = (node: Node): node is FunctionNode =>
  node.type === 'FunctionDeclaration' ||
  node.type === 'FunctionExpression' ||
  node.type === 'ArrowFunctionExpression';

export const isLoop = (node: Node): boolean =>
  isOfType(node, 'DoWhileStatement', 'ForInStatement', 'ForOfStatement', 'ForStatement', 'WhileStatement');

export const isJump = (node: Node): boolean =>
  isOfType(node, 'BreakStatement', 'ContinueStatement', 'ReturnStatement', 'ThrowStatement');

/** Innermost first. */
export function ancestorsOf(node: Node): Node[] {
  const ancestors: Node[] = [];
  for (let at = node.parent; at; at = at.parent) ancestors.push(at);
  return ancestors;
}

/** The statement that a `break` or `continue` leaves; undefined for any other node. */
export function findJumpTarget(jump: Node): Node | undefined {
  if (jump.type !== 'BreakStatement' && jump.type !== 'ContinueStatement') return undefined;
  const isTarget = (node: Node): boolean =>
    jump.label
      ? node.parent?.type === 'LabeledStatement' && node.parent.label.name === jump.label.name
      : isLoop(node) || (jump.type === 'BreakStatement' && node.type === 'SwitchStatement');
  return ancestorsOf(jump).find(isTarget);
}

export const functionAround = (node: Node): FunctionNode | undefined => ancestorsOf(node).find(isFunction);

export const outermostFunction = (node: Node): FunctionNode | undefined =>
  ancestorsOf(node).findLast(isFunction);

/** Innermost first, within the node's own function. */
export const ancestorsInFunction = ({ parent }: Node): Node[] =>
  parent && !isFunction(parent) ? [parent, ...ancestorsInFunction(parent)] : [];

/** Tests a node and all below it. */
export const someNode = (root: Node, test: (node: Node) => boolean): boolean =>
  test(root) || childrenOf(root).some((child) => someNode(child, test));

/** As `someNode`, but does not enter functions. */
export const someOwnNode = (root: Node, test: (node: Node) => boolean): boolean =>
  test(root) || (!isFunction(root) && childrenOf(root).some((child) => someOwnNode(child, test)));

/** The nodes of some types in a subtree, parents first. */
export function nodesOfType<Type extends NodeType>(root: Node, ...types: Type[]): NodeOfType<Type>[] {
  const found: NodeOfType<Type>[] = [];
  const visit = (node: Node): void => {
    if (types.includes(node.type as Type)) found.push(node as NodeOfType<Type>);
    for (const child of childrenOf(node)) visit(child);
  };
  visit(root);
  return found;
}

/** The node that receives the result of an expression, after any `await` or type assertion. */
export const consumerOf = (node: Node): Node | undefined =>
  ancestorsOf(node).find((outer) => outer.type !== 'AwaitExpression' && !isTransparent(outer));

export const isResultDiscarded = (call: Node): boolean => consumerOf(call)?.type === 'ExpressionStatement';

/** A function's own name, or that of its variable, property, route or event. */
export function functionName(fn: FunctionNode): string | null {
  if (fn.id?.type === 'Identifier') return fn.id.name;
  let value: Node = fn;
  while (value.parent && isTransparent(value.parent)) value = value.parent;
  const { parent } = value;
  // `router.post('/unlock', …)`, `socket.on('unlock', …)`
  if (parent?.type === 'CallExpression') return routeOf(parent);
  return parent ? inferredName(parent, value) : null;
}

/** The name of the variable or property that `node` assigns its child to. */
export function inferredName(node: Node, child: Node): string | null {
  switch (node.type) {
    case 'VariableDeclarator':
      return propertyName(node.id);
    case 'MethodDefinition':
    case 'PropertyDefinition':
    case 'Property':
      return node.value === child ? propertyName(node) : null;
    case 'AssignmentExpression':
      return propertyName(node.left);
    case 'CallExpression':
      return node.arguments[1] === child ? memberDefinedBy(node) : null;
    default:
      return null;
  }
}

/** The name in Fastify's `decorate(name, fn)` and hapi's `method(name, fn)`, which store the function and do not call it. */
export function memberDefinedBy(call: Node): string | null {
  if (call.type !== 'CallExpression' || call.callee.type !== 'MemberExpression') return null;
  const [name] = call.arguments;
  const isNamed = name?.type === 'Literal' && typeof name.value === 'string';
  return isNamed && /^(?:decorate(?:Request|Reply)?|method)$/.test(calledName(call)) ? name.value : null;
}

/** The route or event name in a call that registers a handler. */
export function routeOf({ arguments: [first] }: TSESTree.CallExpression): string | null {
  const text = first?.type === 'Literal' ? String(first.value) : '';
  return /^(?:\/.*|[\w-]+)$/.test(text) ? text : null;
}

const NO_CHILDREN: ReadonlySet<string> = new Set([
  'parent',
  'loc',
  'range',
  'type',
  'typeAnnotation',
  'typeParameters',
  'typeArguments',
  'returnType',
  'tokens',
  'comments',
]);

const isNode = (value: unknown): value is Node => typeof (value as Node | null)?.type === 'string';

/** The child nodes, without type annotations. */
export function childrenOf(node: Node): Node[] {
  // The commonest nodes avoid the reflective loop below.
  switch (node.type) {
    case 'Identifier':
    case 'Literal':
    case 'TemplateElement':
    case 'ThisExpression':
      return [];
    case 'MemberExpression':
      return [node.object, node.property];
    case 'Property':
      return [node.key, node.value];
    case 'BinaryExpression':
    case 'LogicalExpression':
    case 'AssignmentExpression':
      return [node.left, node.right];
    case 'CallExpression':
      return [node.callee, ...node.arguments];
    case 'ExpressionStatement':
      return [node.expression];
    case 'AwaitExpression':
    case 'UnaryExpression':
      return [node.argument];
    case 'BlockStatement':
      return [...node.body];
    case 'ObjectExpression':
      return [...node.properties];
    case 'VariableDeclaration':
      return [...node.declarations];
    case 'VariableDeclarator':
      return node.init ? [node.id, node.init] : [node.id];
    case 'ReturnStatement':
      return node.argument ? [node.argument] : [];
    case 'IfStatement':
    case 'ConditionalExpression':
      return node.alternate ? [node.test, node.consequent, node.alternate] : [node.test, node.consequent];
    case 'ArrowFunctionExpression':
      return [...node.params, node.body];
    default:
  }
  const children: Node[] = [];
  for (const name of Object.keys(node)) {
    if (NO_CHILDREN.has(name)) continue;
    const child = (node as unknown as Record<string, unknown>)[name];
    if (typeof child !== 'object' || child === null) continue;
    if (!Array.isArray(child)) {
      if (isNode(child)) children.push(child);
      continue;
    }
    for (const item of child as unknown[]) if (isNode(item)) children.push(item);
  }
  return children;
}

/** The expressions that a function returns. */
export function listResults({ body }: FunctionNode): Node[] {
  const returnedIn = (node: Node): Node[] => {
    if (node.type === 'ReturnStatement') return childrenOf(node);
    return isFunction(node) ? [] : childrenOf(node).flatMap(returnedIn);
  };
  return body.type === 'BlockStatement' ? returnedIn(body) : [body];
}

export function boundNames(pattern: Node | null): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ObjectPattern':
      return pattern.properties.flatMap((property) =>
        boundNames(property.type === 'RestElement' ? property.argument : property.value),
      );
    case 'ArrayPattern':
      return pattern.elements.flatMap(boundNames);
    case 'AssignmentPattern':
      return boundNames(pattern.left);
    case 'RestElement':
      return boundNames(pattern.argument);
    case 'TSParameterProperty':
      return boundNames(pattern.parameter);
    default:
      return [];
  }
}

/** The names that a function's parameters bind; none for any other node. */
export const parameterNames = (node: Node): string[] =>
  isFunction(node) ? node.params.flatMap(boundNames) : [];

export const endsWithThrow = (statement: Node): boolean =>
  statementsOf(statement).at(-1)?.type === 'ThrowStatement';

/** The statements of a block, or a single one that stands in its place. */
export const statementsOf = (node: Node): Node[] => (node.type === 'BlockStatement' ? node.body : [node]);

export function declaratorsOf(statement: Node): TSESTree.VariableDeclarator[] {
  const declaration = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
  return declaration?.type === 'VariableDeclaration' ? declaration.declarations : [];
}

/** The text of a literal, or of a fixed part of a template; empty for any other node. */
export const literalTextOf = (node: Node): string =>
  node.type === 'TemplateElement' ? node.value.raw : node.type === 'Literal' ? String(node.value) : '';

/**
 * True if a statement always ends in a return, throw, continue or break.
 * @param throws recognises calls that never return
 */
export function alwaysExits(
  statement: Statement | null | undefined,
  throws?: (expression: Node) => boolean,
): boolean {
  const exits = (inner: Statement | null): boolean => alwaysExits(inner, throws);
  if (statement && isJump(statement)) return true;
  switch (statement?.type) {
    case 'BlockStatement':
      return statement.body.some(exits);
    case 'IfStatement':
      return exits(statement.consequent) && exits(statement.alternate);
    case 'TryStatement':
      return (
        exits(statement.finalizer) ||
        (exits(statement.block) && (!statement.handler || exits(statement.handler.body)))
      );
    case 'ExpressionStatement':
      return throws?.(unwrapExpression(statement.expression)) ?? false;
    default:
      return false;
  }
}

/** Heuristic: also counts calls that are named as if they throw. */
export const exitsBlock = (statement: Statement | null): boolean => alwaysExits(statement, throwsByName);

/** `this.throwBlocked('SLOT_TAKEN')`, `process.exit(1)`, `notFound()` */
function throwsByName(node: Node): boolean {
  if (node.type !== 'CallExpression') return false;
  const { callee } = node;
  if (callee.type === 'Identifier') return /^(?:throw|fail|notFound$|redirect$)/.test(callee.name);
  if (callee.type !== 'MemberExpression' || callee.property.type !== 'Identifier') return false;
  return /^(?:throw|exit$)/.test(callee.property.name);
}

/** The code whose errors reach a catch clause or rejection handler; null for any other node. */
export function protectedBlockOf(handler: Node): Node | null {
  if (handler.type === 'CatchClause') return handler.parent.block;
  const call = handler.parent;
  const isHandler = call?.type === 'CallExpression' && rejectionHandlerOf(call) === handler;
  return isHandler ? call.callee : null;
}

export const isPromiseMethod = (name: string | null): boolean =>
  name === 'then' || name === 'catch' || name === 'finally';

/** `work.catch(handler)`, `work.then(next, handler)` */
export function rejectionHandlerOf(call: TSESTree.CallExpression): Node | undefined {
  return call.arguments[['catch', 'then'].indexOf(calledName(call))];
}

/** True for the root itself and every node below it. */
export function contains(root: Node, node: Node): boolean {
  if (root === node) return true;
  const isAround = root.range[0] <= node.range[0] && node.range[1] <= root.range[1];
  if (!isAround) return false;
  for (let at = node.parent; at; at = at.parent) if (at === root) return true;
  // In a fixed program, unchanged nodes still point to their old parents.
  return untracked(() => childrenOf(root).some((child) => contains(child, node)));
}

/** The name of the function or method that is called; empty if the node is no call. */
export function calledName(call: Node | null | undefined): string {
  if (call?.type !== 'CallExpression') return '';
  const called = unwrapExpression(call.callee);
  // The Go frontend lowers a package member such as `lock.Acquire` to one identifier.
  if (called.type === 'Identifier') return called.name.slice(called.name.lastIndexOf('.') + 1);
  return called.type === 'MemberExpression' ? (propertyName(called) ?? '') : '';
}

/** The name of the object whose method is called. */
export function receiverName(call: Node): string {
  const callee = call.type === 'CallExpression' ? call.callee : null;
  return callee?.type === 'MemberExpression' ? lastName(unwrapExpression(callee.object)) : '';
}

/** `redis` of `redis`, of `this.redis` and of `app.redis()`. */
export function lastName(node: Node): string {
  if (node.type === 'CallExpression') return calledName(node);
  return node.type === 'Identifier' || node.type === 'MemberExpression' ? (propertyName(node) ?? '') : '';
}

/** The name that an identifier, a literal key, a property access or a member's definition shows; null if it is computed. */
export function propertyName(node: Node): string | null {
  switch (node.type) {
    case 'Identifier':
    case 'PrivateIdentifier':
      return node.name;
    case 'Literal':
      return String(node.value);
    case 'MemberExpression':
      return node.computed && node.property.type !== 'Literal' ? null : propertyName(node.property);
    case 'AccessorProperty':
    case 'MethodDefinition':
    case 'Property':
    case 'PropertyDefinition':
    case 'TSPropertySignature':
      return node.computed && node.key.type !== 'Literal' ? null : propertyName(node.key);
    default:
      return null;
  }
}

export const isFinallyBlock = (node: Node): boolean =>
  node.parent?.type === 'TryStatement' && node.parent.finalizer === node;

/** True in a `catch` clause, and in the handler of a rejected promise. */
export const isInCatch = (site: Node): boolean =>
  ancestorsOf(site).some((node) => protectedBlockOf(node) !== null);

export const isInFinally = (site: Node): boolean => ancestorsOf(site).some(isFinallyBlock);

/** A `catch` or `finally`, as a clause or as the handler of a promise. */
export const isCleanUpBlock = (node: Node): boolean =>
  !!protectedBlockOf(node) ||
  isFinallyBlock(node) ||
  (isFunction(node) && calledName(node.parent) === 'finally');

/** True in such a block, apart from the functions that are written there. */
export const isInErrorHandler = (site: Node): boolean =>
  !isFunction(site) && [...ancestorsInFunction(site), functionAround(site) ?? site].some(isCleanUpBlock);

/** The `try` statements whose `finally` holds a node. */
export const listFinalizedTries = (site: Node): TSESTree.TryStatement[] =>
  ancestorsOf(site)
    .filter((node) => node.type === 'TryStatement')
    .filter(({ finalizer }) => finalizer && contains(finalizer, site));

const sortedCopies = new WeakMap<object, readonly Node[]>();

/** The nodes that lie in a range, in source order. The collection is indexed once, so it must not change. */
export function nodesBetween(nodes: readonly Node[] | ReadonlySet<Node>, start: number, end: number): Node[] {
  const sorted = sortedCopies.get(nodes) ?? [...nodes].sort((a, b) => a.range[0] - b.range[0]);
  sortedCopies.set(nodes, sorted);
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle]?.range[0] ?? start) < start) low = middle + 1;
    else high = middle;
  }
  const found: Node[] = [];
  for (let node = sorted[low]; node && node.range[0] <= end; node = sorted[++low])
    if (node.range[1] <= end) found.push(node);
  return found;
}

/** The nodes of some fixed collections that belong to a subtree. */
export const nodesWithin = (root: Node, ...collections: (readonly Node[] | ReadonlySet<Node>)[]): Node[] =>
  collections.flatMap((nodes) => nodesBetween(nodes, ...root.range)).filter((node) => contains(root, node));
