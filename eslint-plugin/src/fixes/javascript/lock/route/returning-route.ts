/**
 * The route as most code writes it by hand: the acquire helper makes the token, and returns it instead of `true`. From the request
 * down to the releases, it is the general route.
 *
 *     const token = await lock(id);
 *     if (token) await unlock(id, token);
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
import { isTypeScript, nodesIn, spanOf, textOf } from '../../../../semantic/sources.js';
import { statementStartingWith } from '../../../../semantic/statements.js';
import { bindingOf, isReassigned } from '../../../../semantic/variables.js';
import type { CallExpression, FunctionNode, Node } from '../../../../support/types.js';
import { decline, Obstacle, type DraftEdit } from '../../../plan/draft.js';
import { append, insertAfter, prepend, replace, replaceRange } from '../../text/edits.js';
import { bindResult } from '../result-binding.js';
import { isRecord, stringRef, type TokenRef } from '../token.js';
import { TOKEN_NAMES } from './declaration.js';
import { findTokenParameter } from './operands.js';
import { leadsBack } from '../../../../project/description/sites/requests.js';
import { findNestedAcquire, Route } from './route.js';
import { hasSameKey } from '../../../../project/description/sites/same-key.js';
import { isAcquire, isPaired, withCallers, type Site } from '../../../../project/description/sites/index.js';

export class ReturningRoute extends Route {
  private readonly returning = new Set<FunctionNode>();

  protected override supply(request: readonly Site[]): void {
    if (request.some((site) => isAcquire(site) && site.inner)) this.receiveToken(request);
    else super.supply(request);
  }

  protected override tokenAtCommand(root: Site): TokenRef {
    const nested = isAcquire(root) && withCallers(root).find(findNestedAcquire);
    if (nested) decline('callersToken', nested.call);
    if (isAcquire(root) && root.partners.length === 0) this.returnToken(root);
    return super.tokenAtCommand(root);
  }

  /** Binds the result of the acquire helper in one of its callers. */
  private receiveToken(sites: readonly Site[], readers: readonly Node[] = []): TokenRef {
    const acquires = sites.filter(isAcquire);
    const [acquire] = acquires;
    if (
      !acquire ||
      !acquires.every((one) => one.inner && one.partners.every((partner) => hasSameKey(one, partner)))
    )
      throw new Obstacle('severalKeys', acquire && spanOf(acquire.call));
    const others = sites.filter((site) => !isAcquire(site)).map(({ call }) => call);
    const calls = [...new Set(acquires.map(({ call }) => call))];
    const holder = holderOf(replyNode(acquire.call));
    const isTokenAlready =
      !!holder &&
      returnsStoredValue(acquire.inner) &&
      others.every((call) => contains(holder.scope.block, call));
    const name = isTokenAlready
      ? holder.name
      : bindResult(this.plan, acquire.call, {
          calls,
          readers: [...others, ...readers],
          wanted: namesFor(holder?.name),
        });
    for (const site of sites) {
      const isAssigned =
        !!acquire.inner && !!findSilentEnd(acquire.inner) && isDeclaredBefore(acquire.call, others);
      const isNarrowed =
        outcomeAt(site.call, acquire.call) === true &&
        seesNarrowedType(site.call, acquire.call, others) &&
        !testsOf(acquire.call)
          .slice(1)
          .some(({ node }) => holderOf(node));
      this.supplied.set(site, stringRef(name, !isNarrowed && !isAssigned));
    }
    return stringRef(name, true);
  }

  /** Makes the helper around an acquire return the token for success, and null otherwise. */
  private returnToken(site: Site): void {
    const { helper, call, inner } = site;
    if (
      !helper?.fn.async ||
      functionOf(call) !== helper.fn ||
      this.returning.has(helper.fn) ||
      findTokenParameter(site)
    )
      decline('callersToken', call);
    const { fn, callers } = helper;
    if (reportsRefusal(fn)) decline('callersToken', call);
    if (callers.some(leadsBack)) decline('recursiveHelper', call);
    this.returning.add(fn);
    if (returnsStoredValue(site)) {
      if (!site.use.value || this.declareToken([site]).text !== textOf(site.use.value))
        decline('callersToken', call);
      return;
    }
    const results = resultsOf(fn);
    const successes = results.filter((result) => !isEmptyValue(result));
    const last = findSilentEnd(site);
    if (successes.length === 0 && !last) decline('callersToken', call);
    if (!last && isTypeScript(fn) && mayReturnNothing(fn)) decline('callersToken', call);
    this.signatures.returnToken(fn, !last);
    if (last) {
      this.plan.edits.push(insertAfter(last, `return ${this.declareToken([site], [last]).text};`));
      return;
    }
    this.plan.edits.push(...results.filter(isEmptyValue).map((result) => replace(result, 'null')));
    if (!inner || successes.some((result) => result !== replyNode(call))) {
      const { text } = inner ? this.receiveToken([site], successes) : this.declareToken([site], successes);
      for (const result of successes) this.returnOnSuccess(result, site, text);
    }
    for (const caller of callers.filter(({ partners }) => partners.length === 0)) {
      if (isPaired(caller)) this.returnToken(caller);
      else if (!onlyTestsTruthiness(caller)) this.keepBoolean(caller);
    }
  }

  /** For a caller that never releases, and so needs no token. */
  private keepBoolean(caller: Site): void {
    const reply = replyNode(caller.call);
    const returnedBoolean =
      reply.type === 'AwaitExpression' &&
      !testsOf(caller.call).some(({ node }) => nodesIn(node).some(isReplyOfSet));
    if (returnedBoolean) this.plan.edits.push(prepend(reply, 'Boolean('), append(reply, ')'));
    else this.receiveToken([caller]);
  }

  private returnOnSuccess(result: Node, { call, inner }: Site, token: string): void {
    const isTest = testsOf(call).some(({ node, isPositive }) => node === result && isPositive);
    const isTrue = result.type === 'Literal' && result.value === true;
    // `true` without Redis fails open and may return any token. After a refusal it means re-entry, which needs the holder's token.
    if (isTrue ? (outcomeAt(result, call) ?? !inner) : isTest && inner)
      this.plan.edits.push(replace(result, token));
    else if (!isTest || (result === call && isErrorHandled(call))) decline('replyPassedOn', result);
    else if (unwrap(result) === call)
      this.plan.edits.push(
        prepend(result, result === call ? '(await ' : '('),
        append(result, `) ? ${token} : null`),
      );
    else this.plan.edits.push(...removeCoercion(result), append(result, ` ? ${token} : null`));
  }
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

export function returnsStoredValue(site: Site | null): boolean {
  const stored = site?.use.value && !site.inner ? bindingOf(site.use.value) : null;
  const results = (site?.helper ? resultsOf(site.helper.fn) : [])
    .flatMap((result): Node | Node[] =>
      result.type === 'ConditionalExpression' ? [result.consequent, result.alternate] : result,
    )
    .filter((result) => !isEmptyValue(result));
  return !!stored && results.length > 0 && results.every((result) => bindingOf(result) === stored);
}

function onlyTestsTruthiness({ call }: Site): boolean {
  const reply = replyNode(call);
  const variable = holderOf(reply);
  if (variable && isTypeScript(call) && (isReassigned(variable) || variable.identifiers[0]?.typeAnnotation))
    return false;
  return reply.parent?.type === 'ExpressionStatement' || readsOfReply(call).every(isCondition);
}
