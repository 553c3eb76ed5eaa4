/**
 * A release helper may compare a token only if it is given one. Once each caller passes it, the blind branch goes:
 *
 *     if (token) await redis.eval(RELEASE, 1, key, token);        await redis.eval(RELEASE, 1, key, token);
 *     else await redis.del(key);
 */
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/ast.js';
import { asParameter, isInvocation } from '../../../semantic/functions.js';
import { isLogCall } from '../../../semantic/logging.js';
import { findAbsentInput } from '../../../semantic/optional-token.js';
import { isEquality, testsPresence, widenTest } from '../../../semantic/reply-uses.js';
import { nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { readsOf } from '../../../semantic/variables.js';
import type { Node, TSESTree } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { removeStatement, replaceRange, statementsIn, unindentRange } from '../text/edits.js';
import type { JavaScriptUse } from './uses.js';

export interface TokenCheck {
  readonly check: TSESTree.IfStatement;
  /** The statements that run without a token. */
  readonly fallback: readonly Node[];
  /** The branch that runs with one; null if the statements behind the check do. */
  readonly kept: Node | null;
}

/** Gives both releases of such a helper its parameter as their value. */
export function attachTokenChecks(uses: readonly JavaScriptUse[]): JavaScriptUse[] {
  const pairs = uses.flatMap((atomic) => {
    const tokenCheck = atomic.role === 'release' && atomic.isAtomic ? findTokenCheck(atomic) : null;
    const blind = tokenCheck && uses.find((use) => isWholeFallback(use, atomic, tokenCheck));
    return blind ? { atomic, blind, tokenCheck } : [];
  });
  return uses.map((use) => {
    const pair = pairs.find(({ atomic, blind }) => use === atomic || use === blind);
    return pair ? { ...use, value: pair.atomic.value, tokenCheck: pair.tokenCheck } : use;
  });
}

function findTokenCheck({ value, call }: JavaScriptUse): TokenCheck | null {
  const parameter = value && asParameter(value);
  const [read, another] = parameter ? readsOf(parameter.variable).filter((one) => !contains(call, one)) : [];
  if (!read || another || !testsPresence(read) || parameter?.fn !== functionOf(call)) return null;
  const test = isEquality(read.parent) ? read.parent : read;
  const { node, isPositive } = widenTest(test, !findAbsentInput(test, true));
  const check = node.parent;
  const siblings = statementsIn(check?.parent);
  if (check?.type !== 'IfStatement' || !siblings) return null;
  const [kept, missing] = isPositive
    ? [check.consequent, check.alternate]
    : [check.alternate, check.consequent];
  const following = siblings.slice(siblings.indexOf(check) + 1);
  if (!(kept ? [kept] : following).some((one) => contains(one, call))) return null;
  if (!check.alternate && !alwaysExits(check.consequent)) return null;
  return { check, kept, fallback: missing ? (statementsIn(missing) ?? [missing]) : following };
}

/** True if the code for a missing token only deletes the same key, and perhaps logs. */
function isWholeFallback(use: JavaScriptUse, atomic: JavaScriptUse, { fallback }: TokenCheck): boolean {
  const calls = fallback.flatMap(nodesIn).filter(isInvocation);
  return (
    use.role === 'release' &&
    use.command.op === 'del' &&
    use.command.keys.length === 1 &&
    textOf(use.key) === textOf(atomic.key) &&
    calls.includes(use.call) &&
    calls.every((call) => contains(use.call, call) || isLogCall(call))
  );
}

export function removeTokenCheck({ check, fallback, kept }: TokenCheck): DraftEdit[] {
  if (!kept) return [removeStatement(check)];
  const source = sourceOf(check);
  const isBlock = kept.type === 'BlockStatement';
  const options = { includeComments: true };
  const first = isBlock ? source.getFirstToken(kept, { ...options, skip: 1 }) : kept;
  const last = isBlock ? source.getLastToken(kept, { ...options, skip: 1 }) : kept;
  // A name that leaves its block may meet another one.
  const { upper, variables } = source.getScope(kept);
  const outer = [...(upper?.variables ?? []), ...(upper?.through.map(({ identifier }) => identifier) ?? [])];
  const clashes = isBlock && variables.some(({ name }) => outer.some((other) => other.name === name));
  if (!first || !last || clashes) decline('optionalToken', check);
  const end = Math.max(check.range[1], fallback.at(-1)?.range[1] ?? 0);
  return [
    replaceRange(check, [check.range[0], first.range[0]], ''),
    ...(first.loc.start.line > check.loc.start.line
      ? unindentRange(check, [first.range[0], last.range[1]])
      : []),
    replaceRange(check, [last.range[1], end], ''),
  ];
}
