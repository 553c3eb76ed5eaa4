/** Declares the token ahead of a request's sites, unless the acquire already stores a unique local constant. */
import { tracked } from 'lockproof-engine/caches';
import { contains, isFunction } from 'lockproof-engine/syntax';
import { hasLockWord } from 'lockproof-engine/vocabulary';
import { listPathIn } from '../ordering/work.ts';
import { isAcquire, type Site } from '../../../project/description/sites/index.ts';
import { helperAround } from '../../../project/description/sites/requests.ts';
import { isSharedByIterations, isSharedState } from '../../../project/description/sites/shared-state.ts';
import { calleeName, functionsAround, rootOf } from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { activationOf, invocationOf, isInvocation } from '../../../semantic/syntax/functions.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { conditionsOf } from '../../../semantic/flow/reply-uses.ts';
import { nodesByName, nodesIn, sourceOf, spanOf, textOf } from '../../../semantic/sources.ts';
import { firstCommonStatement } from '../../../semantic/syntax/statements.ts';
import { implementationsOf } from '../../../semantic/resolution/targets.ts';
import { asConstant, bindingOf, isReassigned, variableNamed } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { decline, Obstacle, tag } from '../../draft/index.ts';
import { existingRef } from '../command/token-ref.ts';
import { declareBefore, lines, prepend } from '../text/edits.ts';
import { OF_NEXT_LINE } from '../import/header.ts';
import { findOperand } from './move/inputs.ts';
import type { Needs } from './move/starts.ts';
import { isRandomId, makesRandomId, writeToken, type TokenPlan } from './plan.ts';

export const TOKEN_NAMES: [string, string] = ['token', 'lockToken'];

/** Beside an `accessToken` or a `refresh_token`, a bare `token` would be taken for one of those. */
export const tokenNamesAt = (place: Node): [string, string] =>
  namesOtherTokens(sourceOf(place).ast) ? ['lockToken', 'token'] : TOKEN_NAMES;

const namesOtherTokens = tracked((program: Node) =>
  [...nodesByName(program).keys()].some(
    (name) => !!name && /^\w*(?:\wtoken|token\w\w)\w*$/i.test(name) && !hasLockWord(name),
  ),
);

export type TokenDeclaration =
  | { readonly kind: 'kept'; readonly value: Node }
  | {
      readonly kind: 'new';
      readonly acquire: Site;
      readonly statement: Node;
      readonly scope: Node;
      /** What the request passed so far. */
      readonly value: Node | null;
      /** The old value becomes the token or its label, if it can be evaluated in front of the statement. */
      readonly keeps: 'label' | 'nothing' | 'value';
    };

export function matchDeclaration(sites: readonly Site[], { findInput, isUnique }: Needs): TokenDeclaration {
  const acquires = sites.filter(isAcquire);
  const [acquire] = acquires;
  const places = sites.flatMap(({ call, use, inner }) =>
    inner ? [call] : [call, use.guard?.read.call ?? call],
  );
  const statement = acquire && findDeclarationSite(places, acquire);
  if (!acquire || !statement?.parent) throw new Obstacle('noCommonScope', acquire && spanOf(acquire.call));
  const value = findOperand(acquire, findInput);
  const isKept =
    value &&
    (isUnique || (isRandomId(value) && !acquires.some((one) => isSharedByIterations(value, one)))) &&
    acquires.every((one) => textOf(findOperand(one, findInput) ?? one.call) === textOf(value)) &&
    isLocalConstant(value, places);
  if (!isKept || isRandomId(value)) assertOneStep(sites, statement);
  if (isKept) return { kind: 'kept', value };
  const isMovable = value && acquires.length === 1 && mayMoveBefore(value, statement);
  const isToken =
    value?.type === 'TemplateLiteral'
      ? value.expressions.some(makesRandomId)
      : isUnique && value?.type === 'CallExpression';
  const keeps = !isMovable ? 'nothing' : isToken ? 'value' : 'label';
  return { kind: 'new', acquire, statement, scope: statement.parent, value, keeps };
}

/** @param replacesValue false if the helper keeps its own value for other callers */
export function writeDeclaration(
  plan: TokenPlan,
  declaration: TokenDeclaration,
  replacesValue: boolean,
): string {
  if (declaration.kind === 'kept') return existingRef(declaration.value, declaration.value).text;
  const { acquire, statement, scope, value, keeps } = declaration;
  const name = plan.names.declare(scope, ...tokenNamesAt(scope));
  const old = value ?? (replacesValue ? (acquire.use.value ?? acquire.call) : null);
  const made = !old
    ? plan.names.randomToken(statement)
    : keeps === 'value'
      ? textOf(old)
      : writeToken(plan, old, acquire.use.key, keeps === 'label' ? old : statement);
  const code = `const ${name} = ${made};`;
  plan.edits.push(
    ...tag(
      'support',
      hasHeading(statement) ? [prepend(statement, lines(code, ''))] : declareBefore(statement, code),
    ),
  );
  plan.changesValue ||= !value || made !== textOf(value);
  return name;
}

/** True if a comment opens the statement's paragraph, as `// Take the lock` does. The token belongs in that paragraph. */
function hasHeading(statement: Node): boolean {
  const comments = sourceOf(statement).getCommentsBefore(statement);
  const isHeading = comments[0] && sourceOf(statement).lines[comments[0].loc.start.line - 2]?.trim() === '';
  return (
    !!isHeading &&
    statement.parent?.type === 'BlockStatement' &&
    !comments.some(({ value }) => OF_NEXT_LINE.test(value) || /^\*|lockproof/.test(value))
  );
}

/** The statement of the request before which a variable is visible to all places, or the body of an arrow function without a block. */
function findDeclarationSite(places: readonly Node[], acquire: Site): Node | null {
  const own = activationOf(acquire.call);
  const request = places.every((place) => contains(own, place)) ? own : (helperAround(acquire) ?? own);
  const statement = firstCommonStatement(places);
  if (statement && contains(request, statement)) return statement;
  const body = request.type === 'ArrowFunctionExpression' && request.expression ? request.body : null;
  return body && places.every((place) => contains(body, place)) ? body : null;
}

/**
 * Declines if the acquire is in a step of a workflow, such as the callback of `step.run`, and a release is outside that step. The engine
 * runs the code around its steps again for each of them, so the release would get a new token. A step is the callback of an external
 * function that the workflow has been given, or that also runs the release.
 */
function assertOneStep(sites: readonly Site[], { parent: scope }: Node): void {
  const listSteps = ({ call }: Site): { callback: Node; runner: CallExpression }[] =>
    functionsAround(call).flatMap((callback) =>
      scope && contains(scope, callback) && callback.parent.type === 'CallExpression'
        ? { callback, runner: callback.parent }
        : [],
    );
  const releases = sites.filter(({ use }) => use.role === 'release');
  for (const { callback, runner } of sites.filter(isAcquire).flatMap(listSteps)) {
    const outside = releases.filter(({ call }) => !contains(callback, call));
    const other = outside
      .flatMap(listSteps)
      .find((step) => textOf(step.runner.callee) === textOf(runner.callee));
    const isGiven = bindingOf(rootOf(runner.callee))?.defs[0]?.type === 'Parameter';
    const place = other?.runner ?? (isGiven ? outside[0]?.call : undefined);
    if (place && isExternal(runner)) decline('callersToken', place);
  }
}

const ARRAY_AND_PROMISE_METHODS = /^(?:every|filter|find|flatMap|forEach|map|reduce|some|then)$/;

/** True if the callee is neither a function of the project nor a built-in one. */
function isExternal(call: CallExpression): boolean {
  const isBuiltIn =
    call.callee.type === 'Identifier'
      ? !bindingOf(call.callee)?.defs.length
      : ARRAY_AND_PROMISE_METHODS.test(calleeName(call) ?? '');
  return !isBuiltIn && implementationsOf(call.callee).length === 0;
}

/** Past a condition, a `try` or another statement, only a value may move that cannot throw and has not changed meanwhile. */
function mayMoveBefore(value: Node, statement: Node): boolean {
  const nodes = nodesIn(value);
  if (nodes.some((node) => contains(statement, bindingOf(node)?.identifiers[0] ?? activationOf(node))))
    return false;
  const between = listPathIn(statement, value);
  const isEvaluatedFirst =
    between.length > 0 &&
    between.every(
      (node) => conditionsOf(node).length === 0 && !isFunction(node) && !node.type.endsWith('Statement'),
    );
  const isStable = (node: Node): boolean => {
    const variable = bindingOf(node);
    if (node.type !== 'MemberExpression') return !variable || !isReassigned(variable);
    if (node.object.type === 'ThisExpression') return !isSharedState(node);
    return qualifiedNameOf(node) !== null || (!!invocationOf(node) && isInvocation(node.object));
  };
  return isEvaluatedFirst || (isPure(value) && nodes.every(isStable));
}

function isLocalConstant(value: Node, places: readonly Node[]): boolean {
  const variable = asConstant(bindingOf(value));
  return (
    !!variable &&
    variable.scope.variableScope.block === activationOf(value) &&
    places.every(
      (place) =>
        variableNamed(place, variable.name) === variable &&
        (variable.identifiers[0]?.range[0] ?? 0) < place.range[0],
    )
  );
}
