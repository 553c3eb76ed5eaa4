/**
 * Recognises calls that only report their arguments: loggers and errors. What the callee resolves to decides, so a `warn` of an
 * unknown object is an unknown call, unless it is given a sentence.
 */
import { isLogApi, isLogMethod } from 'lockproof-engine/logging';
import { contains, isFunction, isOfType } from 'lockproof-engine/syntax';
import type { CallExpression, Node } from '../../support/types.ts';
import { recursive } from '../recursive.ts';
import {
  calledOn,
  calleeName,
  functionsAround,
  isClass,
  parentOf,
  stringValue,
  textWithHoles,
  unwrap,
  wrapped,
} from '../syntax/ast.ts';
import { qualifiedNameOf } from './built-ins.ts';
import { isCollection } from '../redis/clients.ts';
import { replyNode } from '../redis/commands.ts';
import { isEmptyValue, targetOf, valuesOf, type Definition } from '../resolution/definitions.ts';
import { isInvocation, resultsOf, type Invocation } from '../syntax/functions.ts';
import { IMPORTS, PROJECT, WITHOUT_CALLERS } from '../reach.ts';
import { nodesIn } from '../sources.ts';
import { resolve } from '../resolution/values.ts';
import { bindingOf } from '../syntax/variables.ts';

/** Heuristic: `logger.warn`, `Warnf` in Go, or a function `logRefusal`. Alone, it must not make a fix safe. */
export function isNamedAsLog(call: CallExpression): boolean {
  const name = calleeName(call) ?? '';
  return isLogMethod(name.replace(/(?:f|ln)$/, '')) || (!calledOn(call) && /^log[A-Z]/.test(name));
}

/** True for a call that does nothing but log, and for the creation of an error. */
export function isLogCall(node: Node): boolean {
  if (!isInvocation(node)) return false;
  if (createsError(node)) return true;
  return node.type === 'CallExpression' && effectOfCall(node) === 'log' && !passesResultOn(node);
}

const passesResultOn: (call: CallExpression) => boolean = recursive<CallExpression, boolean>((call) => {
  const fn = parentOf(replyNode(call))?.type === 'ExpressionStatement' ? null : targetOf(call.callee);
  return !!fn && !resultsOf(fn).every((result) => isEmptyValue(result) || isLogCall(unwrap(result)));
}, false);

/** An instance of a built-in error or its subclass, or a thrown value that a package makes. */
function createsError(call: Invocation): boolean {
  const isThrown = parentOf(wrapped(call))?.type === 'ThrowStatement';
  if (!isThrown && call.type !== 'NewExpression') return false;
  const seen = new Set<Node>();
  const isError = (callee: Node): boolean => {
    if (seen.has(callee)) return false;
    seen.add(callee);
    if (BUILT_IN_ERROR.test(qualifiedNameOf(callee) ?? '')) return true;
    const [made, another] = valuesOf(callee, IMPORTS);
    if (!made || another) return false;
    if (made.kind === 'package') return isThrown;
    if (!made.node || !isClass(made.node)) return false;
    const constructor = targetOf(callee, IMPORTS);
    const { superClass } = made.node;
    return !!superClass && (!constructor || effectOfCode(constructor) !== 'other') && isError(superClass);
  };
  return isError(call.callee) || (isThrown && effectOfCall(call) !== 'other');
}

/** `none` computes a value from its arguments. `other` may send them anywhere, or throw because of them. */
type Effect = 'log' | 'none' | 'other';

const strongest = (effects: readonly Effect[]): Effect =>
  effects.includes('other') ? 'other' : effects.includes('log') ? 'log' : 'none';

const BUILT_IN_ERROR = /^(?:Aggregate|Range|Syntax|Type)?Error$/;
const PLATFORM_LOG = /^(?:console\.[\w*]+|process\.(?:std(?:out|err)\.write|emitWarning))$/;
const PLATFORM_VALUE =
  /^(?:(?:Array|Boolean|Date|JSON|Map|Math|Number|Object|Set|String|WeakSet|\w*Error|util|performance)(?:\.|$)|parse(?:Int|Float)$)/;

/** Methods of strings, arrays, dates and regular expressions that change nothing. */
const READS_VALUE =
  /^(?:to[A-Z]\w*|at|charAt|concat|(?:starts|ends)With|every|filter|find|flatMap|forEach|getTime|includes|indexOf|join|map|match|pad(?:Start|End)|reduce|repeat|replace(?:All)?|slice|some|split|substring|test|trim)$/;

const effectOfCall: (call: Invocation) => Effect = recursive<Invocation, Effect>((call) => {
  const { callee } = call;
  const [receiver, method] = call.type === 'CallExpression' ? [calledOn(call), calleeName(call) ?? ''] : [];
  const name =
    qualifiedNameOf(callee) ?? (receiver && `${qualifiedNameOf(resolve(receiver)) ?? ''}.${method}`);
  if (PLATFORM_LOG.test(name ?? '')) return 'log';
  // The base class is examined by `createsError`.
  if (callee.type === 'Super') return 'none';
  const own = targetOf(callee, IMPORTS);
  if (own) return effectOfCode(own);
  if (receiver && (method === 'has' || method === 'get') && isCollection(receiver, IMPORTS)) return 'none';
  if (PLATFORM_VALUE.test(name ?? '') || READS_VALUE.test(method ?? '') || (receiver && isScratch(receiver)))
    return strongest(call.arguments.flatMap((one) => targetOf(one, IMPORTS) ?? []).map(effectOfCode));
  // In `logger[level](…)`, only the receiver can be resolved.
  const logger = receiver && !method ? receiver : callee;
  // A logger with a declared type is often part of a context that the whole project passes around, so its callers are not searched.
  const isDeclared =
    !!receiver &&
    writesLogLine(call, method ?? '') &&
    valuesOf(receiver, IMPORTS).some(({ kind }) => kind === 'shape');
  // The receiver of a method that is no log level is not searched either, and its call then counts as unknown.
  const mayBeLogger = !receiver || !method || isLogMethod(method);
  const reach = mayBeLogger && !isDeclared ? PROJECT : WITHOUT_CALLERS;
  const sources = valuesOf(logger, reach);
  if (
    sources.length > 0 &&
    sources.every(
      (one) =>
        (one.kind === 'package' && isLogApi(one.name, method ?? '')) ||
        (mayBeLogMethod(one) && writesLogLine(call, method ?? '')),
    )
  )
    return 'log';
  const injected = targetOf(callee, reach);
  return injected ? effectOfCode(injected) : 'other';
}, 'none');

/** Code that cannot be read, or a default beside it that at most logs, as in `logger = silentLogger`. */
const mayBeLogMethod = ({ kind, node }: Definition): boolean =>
  kind === 'package' || kind === 'unknown' || (isFunction(node) && effectOfCode(node) !== 'other');

/** For any other package, and for an object that a framework passes in: a method for a log level that gets a message, or an event's name and its fields, and whose result is dropped. */
const writesLogLine = (call: Invocation, method: string): boolean =>
  isLogMethod(method) &&
  isWholeAction(call) &&
  (call.arguments.some((one) => isSentence(resolve(one))) || namesEvent(call));

const namesEvent = ({ arguments: args }: Invocation): boolean =>
  args.some((one) => stringValue(one) !== null) && args.some(({ type }) => type === 'ObjectExpression');

/** True for a statement, and for the body of a handler as in `.catch((error) => logger.error(…))`. */
function isWholeAction(call: Invocation): boolean {
  const parent = call.parent.type === 'ChainExpression' ? call.parent.parent : call.parent;
  const consumer = parent.type === 'ArrowFunctionExpression' ? parent.parent : parent;
  return consumer === parent
    ? parent.type === 'ExpressionStatement'
    : consumer.type === 'CallExpression' &&
        calleeName(consumer) === 'catch' &&
        replyNode(consumer).parent?.type === 'ExpressionStatement';
}

/** Words with a space between them, or Chinese. The holes of a template do not count. */
export const isSentence = (node: Node): boolean =>
  /\p{L}\s+\p{L}|\p{Script=Han}{2}/u.test(textWithHoles(node, '') ?? '');

const effectOfCode: (fn: Node) => Effect = recursive<Node, Effect>((fn) => {
  let effect: Effect = 'none';
  for (const node of nodesIn(fn)) {
    if (isOfType(node, 'AwaitExpression', 'ThrowStatement') || storesOutside(node)) return 'other';
    if (isInvocation(node)) effect = strongest([effect, effectOfCall(node)]);
    if (effect === 'other') break;
  }
  return effect;
}, 'none');

const isLocal = (name: Node): boolean =>
  !!bindingOf(name)?.identifiers.some((declared) => functionsAround(declared).length > 0);

/** True for an array or object that the function around it has made itself. */
function isScratch(expression: Node): boolean {
  const made = resolve(expression);
  const fn = functionsAround(made)[0];
  const isLiteral = made.type === 'ArrayExpression' || made.type === 'ObjectExpression';
  return isLiteral && isLocal(expression) && !!fn && contains(fn, expression);
}

/** True if an assignment keeps a local value beyond the call. An error may keep it in its own fields. */
function storesOutside(node: Node): boolean {
  if (node.type !== 'AssignmentExpression' || !nodesIn(node.right).some(isLocal)) return false;
  const target = unwrap(node.left);
  if (target.type !== 'MemberExpression') return !isLocal(target);
  const member = functionsAround(node)[0]?.parent;
  const isConstructor = member?.type === 'MethodDefinition' && member.kind === 'constructor';
  return target.object.type === 'ThisExpression' ? !isConstructor : !isScratch(target.object);
}
