/**
 * The form of a move in which the acquire's helper makes the token, and returns it instead of `true`. From the request down to the
 * releases, the token goes as in any other move.
 *
 *     if (await lock(id)) await unlock(id);        const token = await lock(id);
 *                                                  if (token) await unlock(id, token);
 */
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import { functionOf, functionsAround, unwrap } from '../../../../semantic/ast.js';
import { replyNode } from '../../../../semantic/commands.js';
import { isEmptyValue } from '../../../../semantic/definitions.js';
import { isErrorHandled, resultsOf } from '../../../../semantic/functions.js';
import {
  holderOf,
  isCondition,
  outcomeAt,
  readsOfReply,
  reportsRefusal,
  testsOf,
  widenTest,
} from '../../../../semantic/reply-uses.js';
import { fileOf, isTypeScript, nodesIn, spanOf, textOf } from '../../../../semantic/sources.js';
import { statementStartingWith } from '../../../../semantic/statements.js';
import { bindingOf, isReassigned, readsOf } from '../../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node, Variable } from '../../../../support/types.js';
import { decline, Obstacle, type DraftEdit } from '../../../plan/draft.js';
import { append, insertAfter, prepend, replace, replaceRange } from '../../text/edits.js';
import { familyOf } from '../../../../project/description/sites/callers.js';
import { isAcquire, isPaired, type Site } from '../../../../project/description/sites/index.js';
import { leadsBack } from '../../../../project/description/sites/requests.js';
import { hasSameKey } from '../../../../project/description/sites/same-key.js';
import type { Declaration } from '../../signature/write.js';
import { redescribeResult } from '../../text/comments.js';
import type { ResultBinding } from '../result-binding.js';
import { TOKEN_NAMES } from '../declaration.js';
import { isRecord, type TokenPlan } from '../plan.js';
import type { NameToken, TokenSource } from './match.js';
import { findTokenInput } from './required.js';

/** The variable in which a caller keeps the helper's result. */
export interface TokenBinding extends ResultBinding {
  readonly first: CallExpression;
  /** Set if a variable has the token already, and stays as it is. */
  readonly holder: Variable | null;
}

export interface ReturnedToken {
  readonly kind: 'returned';
  readonly binding: TokenBinding;
  /** True if the reading site may also run after a refusal, or TypeScript cannot see that it does not. */
  readonly isNullable: boolean;
}

/** A helper whose result becomes the token. */
interface ReturningFunction {
  readonly fn: FunctionNode;
  /** Null if the helper only hands on the result of another. */
  readonly from: TokenSource | null;
  /** For a helper that throws when the lock is busy: the statement behind which it returns. */
  readonly last: Node | undefined;
  readonly failures: readonly Node[];
  readonly successes: readonly Success[];
}

/** `token` replaces a result that is only reached on success. The others choose by the reply, or by a test of it. */
interface Success {
  readonly node: Node;
  readonly kind: 'promise' | 'reply' | 'test' | 'token';
}

export interface Results {
  /** The commands that acquire, each with the token that its helper makes. */
  readonly starts: Map<Site, TokenSource>;
  readonly functions: ReturningFunction[];
  /** The callers that never release, but use the result as a boolean: the calls to convert, and the tests to adapt. */
  readonly booleans: Node[];
  readonly adapted: ReturnedToken[];
  /** True if no caller in another file has to change for the new result. */
  suitsOldCallers: boolean;
}

/**
 * Binds the result of the acquire's helper in one of its callers, and returns how each of the sites reads it.
 * @param renamesFlag true also renames a variable that has the token already, but is only tested
 */
export function matchReturnedToken(
  sites: readonly Site[],
  {
    readers = [],
    renamesFlag = false,
  }: { readonly readers?: readonly Node[]; readonly renamesFlag?: boolean } = {},
): (site: Site) => ReturnedToken {
  const acquires = sites.filter(isAcquire);
  const [acquire] = acquires;
  if (
    !acquire ||
    !acquires.every((one) => one.inner && one.partners.every((partner) => hasSameKey(one, partner)))
  )
    throw new Obstacle('severalKeys', acquire && spanOf(acquire.call));
  const { call, inner } = acquire;
  const others = sites.filter((site) => !isAcquire(site)).map((site) => site.call);
  const holder = holderOf(replyNode(call));
  const isKept =
    !!holder &&
    returnsStoredValue(inner) &&
    others.every((other) => contains(holder.scope.block, other)) &&
    !(renamesFlag && readsOf(holder).every(isCondition));
  const failures =
    returnsStoredValue(inner) && inner?.helper ? listOutcomes(inner.helper.fn).filter(isEmptyValue) : [];
  const binding: TokenBinding = {
    first: call,
    holder: isKept ? holder : null,
    calls: [...new Set(acquires.map((one) => one.call))],
    readers: [...others, ...readers],
    wanted: namesFor(holder?.name),
  };
  const isAssigned = !!inner && !!findSilentEnd(inner) && isDeclaredBefore(call, others);
  return (site) => {
    const isNarrowed =
      outcomeAt(site.call, call) === true &&
      seesNarrowedType(site.call, call, others) &&
      !testsOf(call)
        .slice(1)
        .some(({ node }) => holderOf(node));
    const isNullable = !isNarrowed && !isAssigned;
    // The type of a new variable is `string | null`, which excludes the helper's own `false`.
    const other = !isKept && isTypeScript(call) && failures.find((one) => textOf(one) !== 'null');
    if (other && isNullable && site !== acquire) decline('replyPassedOn', other);
    return { kind: 'returned', binding, isNullable };
  };
}

type Declare = (sites: readonly Site[], readers?: readonly Node[]) => TokenSource;

/** Finds the helpers from each acquire up to the requests, which all have to return the token for success, and null otherwise. */
export function matchResults(roots: readonly Site[], declare: Declare): Results {
  const results: Results = {
    starts: new Map(),
    functions: [],
    booleans: [],
    adapted: [],
    suitsOldCallers: true,
  };
  const sites = new Set(roots.filter((root) => isAcquire(root) && root.partners.length === 0));
  const seen = new Set<FunctionNode>();
  for (const site of sites) {
    const { helper, call, use } = site;
    const fn = helper?.fn;
    if (!fn?.async || functionOf(call) !== fn || seen.has(fn) || findTokenInput(site) || reportsRefusal(fn))
      decline('callersToken', call);
    const callers = helper?.callers ?? [];
    if (callers.some(leadsBack)) decline('recursiveHelper', call);
    seen.add(fn);
    if (returnsStoredValue(site)) {
      const own = declare([site]);
      results.starts.set(
        site,
        own.kind === 'kept' && own.value === use.value ? own : decline('callersToken', call),
      );
      continue;
    }
    const returning = matchReturning(site, fn, declare);
    results.functions.push(returning);
    if (!site.inner && returning.from) results.starts.set(site, returning.from);
    results.suitsOldCallers &&= callers.every(
      (caller) =>
        fileOf(caller.call) === fileOf(fn) ||
        (onlyTestsTruthiness(caller) && !(isPaired(caller) && caller.partners.length === 0)),
    );
    for (const caller of callers.filter(({ partners }) => partners.length === 0)) {
      if (isPaired(caller)) sites.add(caller);
      else if (onlyTestsTruthiness(caller)) continue;
      else if (isComparedWithReply(caller.call)) results.adapted.push(matchReturnedToken([caller])(caller));
      else results.booleans.push(replyNode(caller.call));
    }
  }
  return results;
}

/** True unless `Boolean(await lock())` gives the caller what it had. */
const isComparedWithReply = (call: CallExpression): boolean =>
  replyNode(call).type !== 'AwaitExpression' ||
  testsOf(call).some(({ node }) => nodesIn(node).some(isReplyOfSet));

function matchReturning(site: Site, fn: FunctionNode, declare: Declare): ReturningFunction {
  const { call, inner } = site;
  const last = findSilentEnd(site);
  if (last) return { fn, from: declare([site], [last]), last, failures: [], successes: [] };
  const failures = resultsOf(fn).filter(isEmptyValue);
  const readers = resultsOf(fn).filter((result) => !isEmptyValue(result));
  if (readers.length === 0 || (isTypeScript(fn) && mayReturnNothing(fn))) decline('callersToken', call);
  if (inner && readers.every((result) => result === replyNode(call)))
    return { fn, from: null, last, failures, successes: [] };
  const from = inner ? matchReturnedToken([site], { readers })(site) : declare([site], readers);
  return { fn, from, last, failures, successes: readers.map((node) => matchSuccess(node, site)) };
}

function matchSuccess(node: Node, { call, inner }: Site): Success {
  const isTest = testsOf(call).some((test) => test.node === node && test.isPositive);
  const isTrue = node.type === 'Literal' && node.value === true;
  // `true` without Redis fails open and may return any token. After a refusal it means re-entry, which needs the holder's token.
  if (isTrue ? (outcomeAt(node, call) ?? !inner) : isTest && inner) return { node, kind: 'token' };
  if (!isTest || (node === call && isErrorHandled(call))) decline('replyPassedOn', node);
  return { node, kind: node === call ? 'promise' : unwrap(node) === call ? 'reply' : 'test' };
}

export function writeResults(
  plan: TokenPlan,
  { functions, booleans, adapted }: Results,
  nameToken: NameToken,
): void {
  for (const { fn, from, last, failures, successes } of functions) {
    const token = from ? nameToken(from) : '';
    plan.edits.push(
      ...[fn, ...familyOf(fn).signatures].flatMap((one) =>
        retypeResult(one, last ? 'string' : 'string | null'),
      ),
      ...(last ? [insertAfter(last, `return ${token};`)] : []),
      ...failures.map((result) => replace(result, 'null')),
      ...successes.flatMap((success) => writeSuccess(success, token)),
    );
  }
  plan.edits.push(...booleans.flatMap((reply) => [prepend(reply, 'Boolean('), append(reply, ')')]));
  adapted.forEach(nameToken);
}

const retypeResult = (fn: Declaration, type: string): DraftEdit[] => [
  ...redescribeResult(fn),
  ...(fn.returnType ? [replace(fn.returnType.typeAnnotation, `Promise<${type}>`)] : []),
];

function writeSuccess({ node, kind }: Success, token: string): DraftEdit[] {
  if (kind === 'token') return [replace(node, token)];
  return kind === 'test'
    ? [...removeCoercion(node), append(node, ` ? ${token} : null`)]
    : [prepend(node, kind === 'promise' ? '(await ' : '('), append(node, `) ? ${token} : null`)];
}

/**
 * The last statement of a helper that returns nothing, because it throws if the lock is busy. Its callers would make the token, unless
 * that is a record which only the helper can fill.
 */
function findSilentEnd({ helper, inner, use }: Site): Node | undefined {
  const body = helper?.fn.body;
  if (inner || !use.value || !isRecord(use.value) || body?.type !== 'BlockStatement') return undefined;
  const isPlain = helper?.callers.every(({ partners }) => partners.length > 0);
  const returns = nodesIn(body).some(
    (node) => node.type === 'ReturnStatement' && functionOf(node) === helper?.fn,
  );
  return isPlain && !returns && body.body.length > 1 && !contains(body.body.at(-1) ?? body, use.call)
    ? body.body.at(-1)
    : undefined;
}

/** Such a helper would return `undefined`, which the type `string | null` of the token excludes. */
const mayReturnNothing = (fn: FunctionNode): boolean =>
  fn.returnType
    ? nodesIn(fn.returnType).some(({ type }) => /^TS(?:Any|Undefined|Unknown|Void)Keyword$/.test(type))
    : fn.body.type === 'BlockStatement' &&
      (!alwaysExits(fn.body) ||
        nodesIn(fn.body).some(
          (node) => node.type === 'ReturnStatement' && !node.argument && functionOf(node) === fn,
        ));

/** TypeScript narrows a variable within a closure only if it is a constant, and never within a function declaration. */
function seesNarrowedType(place: Node, acquire: CallExpression, readers: readonly Node[]): boolean {
  const closures = functionsAround(place).filter((fn) => !contains(fn, acquire));
  const [holder, statement] = [
    holderOf(widenTest(replyNode(acquire)).node),
    statementStartingWith(replyNode(acquire)),
  ];
  const isConstant =
    (!holder || (statement?.type === 'VariableDeclaration' && statement.kind === 'const')) &&
    readers.every((reader) => statement?.parent && contains(statement.parent, reader));
  return closures.length === 0
    ? functionOf(place) === functionOf(acquire)
    : isConstant && closures.every(({ type }) => type !== 'FunctionDeclaration');
}

/** True if the call is a statement of the block that has all the readers. */
function isDeclaredBefore(call: CallExpression, readers: readonly Node[]): boolean {
  const statement = replyNode(call).parent;
  return (
    statement?.type === 'ExpressionStatement' && readers.every((reader) => contains(statement.parent, reader))
  );
}

/** Removes the `!!` or `Boolean` of a result that becomes a condition. */
function removeCoercion(result: Node): DraftEdit[] {
  const [start] = result.range;
  if (result.type === 'CallExpression')
    return result.arguments[0]?.type === 'Identifier'
      ? [replace(result, result.arguments[0].name)]
      : [replaceRange(result, result.callee.range, '')];
  const isDoubled = result.type === 'UnaryExpression' && result.argument.type === 'UnaryExpression';
  return isDoubled ? [replaceRange(result, [start, result.argument.range[0] + 1], '')] : [];
}

const isReplyOfSet = (node: Node): boolean =>
  node.type === 'Literal' && (node.value === 'OK' || node.value === null);

/** `orderLockAcquired` becomes `orderLockToken`. */
function namesFor(flag = ''): [string, ...string[]] {
  const words = flag.split(/(?=[A-Z])|_/);
  const subject = words
    .filter(
      (word) =>
        !/^(?:is|has|have|was|can|did|ok|on|for|it|we|run|should|got(?:lock)?|acquired?|locked|obtained|held|success|res(?:ult)?|proceed|token)$/i.test(
          word,
        ),
    )
    .join('');
  return subject && words.length > 1
    ? [`${subject.replace(/^./, (letter) => letter.toLowerCase())}Token`, ...TOKEN_NAMES]
    : TOKEN_NAMES;
}

/** The results of a function, with both sides of a conditional one. */
export const listOutcomes = (fn: FunctionNode): Node[] =>
  resultsOf(fn).flatMap((result): Node | Node[] =>
    result.type === 'ConditionalExpression' ? [result.consequent, result.alternate] : result,
  );

export function returnsStoredValue(site: Site | null): boolean {
  const stored = site?.use.value && !site.inner ? bindingOf(site.use.value) : null;
  const results = (site?.helper ? listOutcomes(site.helper.fn) : []).filter(
    (result) => !isEmptyValue(result),
  );
  return !!stored && results.length > 0 && results.every((result) => bindingOf(result) === stored);
}

function onlyTestsTruthiness({ call }: Site): boolean {
  const reply = replyNode(call);
  const variable = holderOf(reply);
  if (variable && isTypeScript(call) && (isReassigned(variable) || variable.identifiers[0]?.typeAnnotation))
    return false;
  return reply.parent?.type === 'ExpressionStatement' || readsOfReply(call).every(isCondition);
}
