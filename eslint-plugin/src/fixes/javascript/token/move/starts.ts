/**
 * Finds the token with which a request starts a move. The request makes one, unless its helper already returns a unique value that it
 * has stored:
 *
 *     if (await lock(id)) await unlock(id);        const token = await lock(id);
 *                                                  if (token) await unlock(id, token);
 */
import { contains } from 'lockproof-engine/syntax';
import { isAcquire, type Site } from '../../../../project/description/sites/index.ts';
import { getsAcquiredKey } from '../../../../project/description/sites/same-key.ts';
import { functionOf, functionsAround } from '../../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { isEmptyValue } from '../../../../semantic/resolution/definitions.ts';
import { resultsOf } from '../../../../semantic/syntax/functions.ts';
import { holderOf, outcomeAt, testsOf, widenTest } from '../../../../semantic/flow/reply-uses.ts';
import { statementStartingWith } from '../../../../semantic/syntax/statements.ts';
import { bindingOf } from '../../../../semantic/syntax/variables.ts';
import type { CallExpression, Node, Variable } from '../../../../support/types.ts';
import { decline } from '../../../draft/index.ts';
import { matchDeclaration, tokenNamesAt } from '../declaration.ts';
import type { ResultBinding } from '../result-binding.ts';
import type { InputFinder } from './inputs.ts';
import type { TokenSource } from './match.ts';

/** The variable in which a caller keeps the helper's result. */
export interface TokenBinding extends ResultBinding {
  /** Set if a variable has the token already, and stays as it is. */
  readonly holder: Variable | null;
}

export interface ReturnedToken {
  readonly kind: 'returned';
  readonly binding: TokenBinding;
  /** True if the reading site may also run after a refusal, or TypeScript cannot see that it does not. */
  readonly isNullable: boolean;
}

export interface Needs {
  readonly findInput: InputFinder;
  /** True if the stored value already differs between acquisitions. */
  readonly isUnique: boolean;
  /** True if the request takes its token from the result of the acquire's helper. */
  readonly usesResult: boolean;
}

/** The token at each site of one request. A call that returns the token is passed none. */
export function matchStarts(request: readonly Site[], needs: Needs): [Site, TokenSource][] {
  const acquire = request.find(isAcquire);
  if (needs.usesResult && acquire?.inner) return matchReturnedToken(acquire, request);
  const declaration = matchDeclaration(request, needs);
  return request.map((site) => [site, declaration]);
}

function matchReturnedToken({ call }: Site, request: readonly Site[]): [Site, ReturnedToken][] {
  const acquires = request.filter(isAcquire);
  const others = request.filter((site) => !isAcquire(site));
  if (!acquires.every((one) => one.inner && one.partners.every((partner) => getsAcquiredKey(one, partner))))
    decline('severalKeys', call);
  const readers = others.map((site) => site.call);
  const holder = holderOf(replyNode(call));
  const isKept = !!holder && readers.every((reader) => contains(holder.scope.block, reader));
  // Each attempt of a request has to leave its token in the same variable.
  const stray = acquires.find(
    (one) => one.call !== call && !(isKept && holderOf(replyNode(one.call)) === holder),
  );
  if (stray) decline('noCommonScope', stray.call);
  const binding: TokenBinding = { call, readers, holder: isKept ? holder : null, wanted: tokenNamesAt(call) };
  const isTestedByFlag = testsOf(call)
    .slice(1)
    .some(({ node }) => holderOf(node));
  return others.map((site) => {
    const isNullable =
      isTestedByFlag || outcomeAt(site.call, call) !== true || !seesNarrowedType(site.call, call, readers);
    return [site, { kind: 'returned', binding, isNullable }];
  });
}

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

/** The results of the function around a site, with both sides of a conditional one. */
const listOutcomes = ({ helper }: Site): Node[] =>
  (helper ? resultsOf(helper.fn) : []).flatMap((result): Node | Node[] =>
    result.type === 'ConditionalExpression' ? [result.consequent, result.alternate] : result,
  );

/** True if the function around an acquire returns the stored value for a success, as does each helper below it. */
export function returnsStoredValue(site: Site): boolean {
  const { inner, call, use } = site;
  const variable = inner ? holderOf(replyNode(call)) : use.value && bindingOf(use.value);
  const isStored = (result: Node): boolean =>
    variable ? bindingOf(result) === variable : !!inner && result === replyNode(call);
  const successes = listOutcomes(site).filter((result) => !isEmptyValue(result));
  return successes.length > 0 && successes.every(isStored) && (!inner || returnsStoredValue(inner));
}
