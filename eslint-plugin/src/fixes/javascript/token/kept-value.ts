/**
 * Gives a token to a lock whose value other code reads. The value stays in front of a random part, which each reader removes again:
 *
 *     await redis.set(key, user, …);            await redis.set(key, `${user}:${randomUUID()}`, …);
 *     const holder = await redis.get(key);      const holder = withoutToken(await redis.get(key));
 */
import { functionOf } from '../../../semantic/ast.js';
import { isEmptyValue } from '../../../semantic/definitions.js';
import { resultsOf } from '../../../semantic/functions.js';
import { isDistinctive } from '../../../semantic/key-patterns.js';
import { outcomeAt, testsOf } from '../../../semantic/reply-uses.js';
import { isTypeScript, textOf } from '../../../semantic/sources.js';
import { evaluateString, identityOf, keyPatternOf } from '../../../semantic/strings.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { catchObstacle, Obstacle, type DraftEdit } from '../../plan/draft.js';
import { append, replaceRange, stringLiteral, withParentheses } from '../text/edits.js';
import type { Names } from '../text/names.js';
import { identifyClient } from '../command/client.js';
import { repliesWithText } from '../command/custom-client.js';
import { mayConvertValue, serialisedOperandOf } from '../../../project/description/uses/generic-wrappers.js';
import { chainOf, isAcquire, pairedSitesOf, type Site } from '../../../project/description/sites/index.js';
import { isRecord, type TokenPlan } from './plan.js';
import type { JavaScriptUse } from '../../../project/description/uses/index.js';

const PASSES_PROMISE = new Set(['ArrowFunctionExpression', 'AwaitExpression', 'ReturnStatement']);

/** True for an awaited or returned GET whose reply is the stored text. Upstash parses it. */
export function readsRawText({ call, command, wrappers, role }: JavaScriptUse): boolean {
  if (wrappers.length > 0 || role === 'testExists' || command.callback || !repliesWithText(command))
    return false;
  const client = catchObstacle(() => identifyClient(command));
  return (
    PASSES_PROMISE.has(call.parent.type) && !(client instanceof Obstacle) && client.library !== 'upstash'
  );
}

/** @param changed the sites that get the token */
export function mayKeepValue(
  readers: readonly JavaScriptUse[],
  changed: readonly Site[],
  all: readonly Site[],
): boolean {
  const acquires = all.filter(isAcquire);
  return (
    readers.length > 0 &&
    // The fix makes an owner check compare the whole token, so its reply cannot be shortened.
    !changed.some(
      ({ use: { guard } }) => guard?.owner && readers.some(({ call }) => call === guard.read.call),
    ) &&
    // A value that got no random part could end in something like one.
    acquires.every((site) => changed.includes(site)) &&
    acquires.every(
      ({ use }) => use.value && !isRecord(use.value) && !serialisedOperandOf(use) && !mayConvertValue(use),
    ) &&
    readers.every((use) => readsRawText(use) && acquires.some((site) => namesSameKeys(site.use, use))) &&
    changed.every((site) => isAcquire(site) || followsOwnAcquire(site))
  );
}

/** A function that reads any key would also shorten other values. */
function namesSameKeys(acquire: JavaScriptUse, reader: JavaScriptUse): boolean {
  const [stored, read] = [evaluateString(acquire.key), evaluateString(reader.key)];
  const pattern = keyPatternOf(stored);
  return isDistinctive(pattern) ? pattern === keyPatternOf(read) : identityOf(stored) === identityOf(read);
}

/** False if a refused request may go on, as after finding its own name in the key. It has no token for the lock that it then releases. */
function followsOwnAcquire(site: Site): boolean {
  const paired = pairedSitesOf(site);
  return (
    paired.length > 0 &&
    paired.every(({ call, partners }) =>
      partners.every(
        (acquire) =>
          outcomeAt(call, acquire.call) === true &&
          chainOf(acquire)
            .slice(1)
            .every((inner) => returnsOnlyOutcome(inner.call)),
      ),
    )
  );
}

function returnsOnlyOutcome(acquire: CallExpression): boolean {
  const fn = functionOf(acquire);
  const isSuccess = (node: Node): boolean =>
    testsOf(acquire).some((test) => test.node === node && test.isPositive);
  const isOutcome = (result: Node): boolean =>
    result.type === 'ConditionalExpression'
      ? [result.consequent, result.alternate].every(isOutcome)
      : isEmptyValue(result) || isSuccess(result) || outcomeAt(result, acquire) === true;
  return !!fn && resultsOf(fn).every(isOutcome);
}

export const hasKeptValue = ({ oldValues }: TokenPlan): boolean =>
  oldValues.size > 0 && ![...oldValues.values()].includes(null);

/** The edits with each token as its readers see it. */
export const restoreOldValues = ({ oldValues }: TokenPlan, edits: readonly DraftEdit[]): DraftEdit[] =>
  edits.map((edit) => ({
    ...edit,
    text: [...oldValues].reduce(
      (text, [token, old]) => text.replaceAll(token, () => old ?? token),
      edit.text,
    ),
  }));

export function removeTokenFromReply(names: Names, { call }: JavaScriptUse): DraftEdit {
  const parameter = isTypeScript(call) ? 'value: string | null' : 'value';
  const strip = `(${parameter}) => value && value.replace(/:[\\da-f-]{32,36}$/, ${stringLiteral(call, '')})`;
  const name = names.constant(
    call,
    'withoutToken',
    strip,
    'The value of a lock ends in the random token of its holder.',
  );
  const reply = call.parent;
  if (reply.type !== 'AwaitExpression') return append(call, `.then(${name})`);
  return replaceRange(reply, withParentheses(reply), `${name}(${textOf(reply)})`);
}
