/** Queries that work on the Go, Java and Python grammars alike, whose node types hardly overlap. */
import type { Node as Syntax } from 'web-tree-sitter';
import { CALLS, childrenOf, closest, contains, field } from '../../frontends/syntax.ts';

const NAMED_FUNCTIONS = [
  'constructor_declaration',
  'function_declaration',
  'function_definition',
  'method_declaration',
];
const FUNCTIONS = [...NAMED_FUNCTIONS, 'func_literal', 'lambda', 'lambda_expression'];
const BLOCKS = ['block', 'constructor_body', 'module', 'statement_list'];

export const enclosingFunction = (node: Syntax): Syntax | null => closest(node, FUNCTIONS);

export const enclosingClass = (node: Syntax): Syntax | null =>
  closest(node, ['class_declaration', 'class_definition']);

/** The outermost function around a node, or the file. */
export function scopeOf(node: Syntax): Syntax {
  const fn = enclosingFunction(node);
  if (!fn) return node.tree.rootNode;
  return enclosingFunction(fn) ? scopeOf(fn) : fn;
}

/** The name of a declaration; empty if it has none. */
export const nameOf = (node: Syntax | null): string => (node && field(node, 'name')?.text) ?? '';

/** The nodes below `scope` that spell a name, by default as a variable or a field. */
export const findMentions = (
  name: string,
  scope: Syntax,
  types = ['identifier', 'field_identifier'],
): Syntax[] => scope.descendantsOfType(types).filter(({ text }) => text === name);

/** The functions and methods of a node's file that have a name. */
export const findFunctions = (name: string, { tree }: Syntax): Syntax[] =>
  tree.rootNode.descendantsOfType(NAMED_FUNCTIONS).filter((fn) => nameOf(fn) === name);

/** The call whose callee ends with this name. */
export function callOf(mention: Syntax): Syntax | null {
  const call = closest(mention, CALLS);
  return call && field(call, 'arguments')?.startIndex === mention.endIndex ? call : null;
}

export const inSameFunction = (a: Syntax, b: Syntax): boolean =>
  enclosingFunction(a)?.id === enclosingFunction(b)?.id;

export const isInBlock = ({ parent }: Syntax): boolean => BLOCKS.includes(parent?.type ?? '');

export function statementOf(node: Syntax): Syntax {
  return isInBlock(node) || !node.parent ? node : statementOf(node.parent);
}

/** The statements of a body, with or without braces. */
export function listStatements(body: Syntax | null): Syntax[] {
  if (!body) return [];
  return BLOCKS.includes(body.type)
    ? childrenOf(body).flatMap((each) => (each.type === 'statement_list' ? childrenOf(each) : [each]))
    : [body];
}

export const nextStatement = (statement: Syntax): Syntax | undefined =>
  childrenOf(statement.parent).find(({ startIndex }) => startIndex >= statement.endIndex);

/** The statement that contains `first`, in the smallest block that also contains all `others`. */
export function commonStatement(first: Syntax, others: readonly Syntax[]): Syntax {
  const statement = statementOf(first);
  const block = statement.parent;
  return !block || others.every((node) => contains(block, node)) ? statement : commonStatement(block, others);
}

export const isNull = ({ type }: Syntax): boolean => /^(?:nil|none|null_literal)$/.test(type);

export const isLiteral = ({ type, text }: Syntax): boolean =>
  /^(?:true|false|integer|\w*(?:string|int|integer)_literal)$/.test(type) ||
  (type === 'string' && !/^r?f/i.test(text));

export const withoutParentheses = (node: Syntax): Syntax =>
  node.type === 'parenthesized_expression' && node.firstNamedChild
    ? withoutParentheses(node.firstNamedChild)
    : node;

export const withAwait = (call: Syntax): Syntax => (call.parent?.type === 'await' ? call.parent : call);

/** The text of a call up to its arguments: `redis.opsForValue().get`. */
export const calleeText = (call: Syntax): string =>
  call.text.slice(0, (field(call, 'arguments') ?? call).startIndex - call.startIndex);

export const methodName = (call: Syntax): string => /\w+$/.exec(calleeText(call))?.[0] ?? '';

/** Clocks, ids, conversions and formatting. */
const PURE_CALL =
  /^(?:str|int|float|string|int64|uuid[14]|time|(?:time|datetime|uuid|UUID|strconv|String|Long|Instant|LocalDateTime)\..*|fmt\.Sprintf?|os\.[gG]etpid|System\.(?:currentTimeMillis|nanoTime)|Thread\.currentThread.*|.*\.(?:encode|toString|String|Unix\w*|isoformat|timestamp))$/s;

/** A function of the file may do anything, whatever it is called. Go and Java reserve two names for formatting. */
const callsOwnFunction = (call: Syntax): boolean =>
  !/^(?:toString|String)$/.test(methodName(call)) && findFunctions(methodName(call), call).length > 0;

/** True if evaluating the expression can be dropped or repeated. */
export const isPure = (node: Syntax): boolean =>
  !/\+\+|--|<-|:=|\b(?:await|new)\b/.test(node.text) &&
  node.descendantsOfType(CALLS).every((call) => PURE_CALL.test(calleeText(call)) && !callsOwnFunction(call));

/** The statement that evaluates a call and discards the result, if that is all it does. */
export function discardingStatement(call: Syntax): Syntax | null {
  const statement = closest(call, ['expression_statement', 'assignment_statement', 'defer_statement']);
  const rest = statement?.text.replace(call.text, '') ?? '';
  return /^(?:await |defer |(?:_, )?_ = )?(?:\.(?:Err|Result|Val)\(\))?;?$/.test(rest) ? statement : null;
}
