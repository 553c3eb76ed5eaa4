/**
 * Finds the calls that receive a helper as a value, where no import and no name leads to it. It arrives as an argument, or through a
 * **registry**: unread code that takes a value under a name, and hands it out under that name.
 *
 *     createJobs(take)                                 (acquire) => acquire(key)
 *     app.decorate('mutex', take)                      request.server.mutex(key)
 *     app.context.mutex = take                         ctx.mutex(key)
 *     container.register({ turns: asValue(locks) })    ({ turns }) => turns.take(key)
 *
 * The objects of a registry cannot be told from other unread ones, so each read of a registered name from such an object counts.
 */
import {
  ancestorsInFunction,
  ancestorsOf,
  contains,
  memberDefinedBy,
  propertyName,
} from 'lockproof-engine/syntax';
import { traceValue, type Flow } from '../../semantic/flow/trace.ts';
import { PROJECT } from '../../semantic/reach.ts';
import {
  evaluateResult,
  functionsAmong,
  instantiate,
  select,
  targetOf,
  valuesOf,
  type Definition,
} from '../../semantic/resolution/definitions.ts';
import { REGISTERS } from '../../semantic/resolution/injection.ts';
import { callersOf, isForeignCall } from '../../semantic/resolution/references.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import { nodesByName, searchPrograms } from '../../semantic/sources.ts';
import { calledOn, calleeName, isCallOf, stringValue } from '../../semantic/syntax/ast.ts';
import { chainedCall, invocationOf, patternOf } from '../../semantic/syntax/functions.ts';
import { bindingOf, readsOfName } from '../../semantic/syntax/variables.ts';
import type { FunctionNode, Node } from '../../support/types.ts';
import type { TextFilter } from '../../workspace/source-index.ts';
import { matching } from '../../workspace/text-facts.ts';

/** @throws SearchTooLarge */
export function listInjectedCalls(helper: FunctionNode): Node[] {
  const { passedOn, possible } = callersOf(helper);
  const ends = followFunction(passedOn);
  const names = ends.flatMap(({ node }) =>
    ancestorsInFunction(node)
      .flatMap(listRegistered)
      .flatMap(({ name, value }) => (contains(value, node) ? name : [])),
  );
  const reads = [...new Set(names)].flatMap((name) => listMentions(helper, name)).flatMap(listReadsAt);
  const supplied = [...possible, ...reads].filter((read) =>
    suppliedTo(read).some(({ node }) => node === helper),
  );
  return [...ends, ...followFunction(supplied)].flatMap(({ node }) => invocationOf(node) ?? []);
}

/** The places that call a function, or at which it is lost from sight. */
const followFunction = (references: readonly Node[]): Flow[] =>
  traceValue(
    references.map(withBinding),
    () => false,
    ({ node, path }) => path.length === 0 && !!invocationOf(node),
  );

function withBinding(reference: Node): Node {
  const call = chainedCall(reference);
  return call && calleeName(call) === 'bind' ? call : reference;
}

const listMentions = (from: Node, name: string, filter?: TextFilter): Node[] =>
  searchPrograms(from, name, filter).flatMap((program) => nodesByName(program).get(name) ?? []);

/** The expressions that hold what `app.mutex`, `{ mutex } = app` or `app.get('mutex')` reads. */
function listReadsAt(mention: Node): Node[] {
  if (mention.type === 'Literal') return lookedUpBy(mention.parent) ? [mention.parent] : [];
  if (mention.type === 'MemberExpression') return [mention];
  const isDestructured = mention.type === 'Property' && mention.parent.type === 'ObjectPattern';
  return isDestructured ? readsOfName(patternOf(mention.value)) : [];
}

const lookedUpBy = (node: Node): string | null =>
  node.type === 'CallExpression' && isCallOf(node, ['get', 'resolve'])
    ? stringValue(node.arguments[0])
    : null;

/** What an expression or a pattern may get from a registry, directly or as a member of a registered object. */
function suppliedTo(expression: Node, seen: readonly Node[] = []): readonly Definition[] {
  const node = resolve(expression);
  if (seen.includes(node)) return [];
  const follow = (source: Node): readonly Definition[] => suppliedTo(source, [...seen, node]);
  const declared = bindingOf(node)?.identifiers[0] ?? node;
  const { parent } = declared;
  const field = parent?.type === 'Property' && parent.parent.type === 'ObjectPattern' ? parent : null;
  const name = field || node.type === 'MemberExpression' ? propertyName(field ?? node) : lookedUpBy(node);
  const isPattern = node.type === 'ObjectPattern';
  if (isPattern && parent?.type === 'VariableDeclarator' && parent.init) return follow(parent.init);
  if (name === null || !(isPattern || valuesOf(node).some(isUnread))) return [];
  const object = field?.parent ?? (node.type === 'MemberExpression' ? node.object : null);
  return [...registeredAs(node, name), ...select(object ? follow(object) : [], name, PROJECT)];
}

/** False also for the export of a package, such as the `take` of lodash. */
const isUnread = (value: Definition): boolean =>
  value.kind === 'unknown' || (value.kind === 'package' && value.member === null);

const registeredAs = (from: Node, name: string): Definition[] =>
  listMentions(from, name, mayRegister(name))
    .flatMap((mention) => ancestorsOf(mention).slice(0, 2))
    .flatMap(listRegistered)
    .flatMap((entry) => (entry.name === name ? evaluateEntry(entry.value) : []));

/** A name such as `server` stands in most files, and few of them register it. */
function mayRegister(name: string): TextFilter {
  const word = RegExp.escape(name);
  return matching(new RegExp(String.raw`\(\s*.${word}.\s*,|\.${word}\s*=[^=]|register\([^]*\b${word}\b`));
}

/** What a call or an assignment puts into a registry. */
function listRegistered(node: Node): { name: string; value: Node }[] {
  const entry = (name: string | null, value?: Node) => (name && value ? [{ name, value }] : []);
  if (node.type === 'AssignmentExpression' && node.left.type === 'MemberExpression')
    return valuesOf(node.left.object).some(isUnread) ? entry(propertyName(node.left), node.right) : [];
  if (node.type !== 'CallExpression') return [];
  if (!(memberDefinedBy(node) ?? isCallOf(node, REGISTERS)) || !isForeignCall(node)) return [];
  const [first, second] = node.arguments;
  if (stringValue(first)) return entry(stringValue(first), second);
  return (calleeName(node) === 'register' ? node.arguments : [])
    .flatMap((argument) => (argument.type === 'ObjectExpression' ? argument.properties : []))
    .flatMap((one) => (one.type === 'Property' ? entry(propertyName(one), one.value) : []));
}

/** Looks through `take.bind(locks)` and `asClass(Locks).singleton()`. A container may hand out a class's instance or a function's result. */
function evaluateEntry(node: Node): readonly Definition[] {
  if (node.type === 'CallExpression' && !targetOf(node.callee)) {
    const [first] = node.arguments;
    const inner = first && calleeName(node) !== 'bind' ? first : calledOn(node);
    return inner ? evaluateEntry(inner) : [];
  }
  const values = valuesOf(node);
  const results = functionsAmong(values).flatMap((fn) => evaluateResult(fn, PROJECT));
  return [...values, ...instantiate(values, PROJECT), ...results];
}
