/**
 * A release helper may read and compare the value only if it is given a token. The atomic call takes the place of that check, and the
 * DEL stays for the callers without a token:
 *
 *     if (token) {                                          if (token) {
 *       if ((await redis.get(key)) !== token) return;         await releaseLease(redis, key, token, { throws: true });
 *     }                                                     } else {
 *     await redis.del(key);                                   await redis.del(key);
 *                                                           }
 */
import { sourceOf, textOf } from '../../../../semantic/sources.js';
import { onlyStatementOf, statementsIn } from '../../../../semantic/statements.js';
import type { TSESTree } from '../../../../support/types.js';
import type { DraftEdit } from '../../../plan/draft.js';
import { startWithComments } from '../../import/header.js';
import { endOfLine } from '../../import/text.js';
import {
  asCode,
  block,
  ifStatement,
  insertAfter,
  lines,
  removeStatement,
  replaceKeepingComments,
  replaceRange,
} from '../../text/edits.js';
import { findNeedlessReturn, handlesLoss } from '../../../../project/description/uses/check-branches.js';
import type { OptionalCheck } from '../../../../project/description/uses/optional-check.js';
import { removeRead, testOutcomeInstead } from './check.js';
import { declareOutcome, writeStatements, type OutcomeContext } from './reply.js';

export function mergeOptionalCheck(outcome: OutcomeContext, check: OptionalCheck): DraftEdit[] {
  const { outer, guard, deletion } = check;
  const { branch, removable } = guard;
  if (outer === branch) return splitConjunction(outcome, check);
  if (deletion.type === 'ReturnStatement')
    return [
      ...testOutcomeInstead(outcome, guard),
      insertAfter(branch, `return ${check.isCounted ? '1' : 'true'};`),
    ];
  const exit = findNeedlessReturn(branch, deletion, outer);
  const onlyExits = branch.type === 'IfStatement' && onlyStatementOf(branch.consequent) === exit;
  const merged = onlyExits
    ? [
        ...(removable ?? []).map(removeRead),
        ...replaceKeepingComments([branch], writeStatements(outcome, branch)),
      ]
    : [...testOutcomeInstead(outcome, guard), ...(exit ? [removeStatement(exit)] : [])];
  return [...merged, moveIntoElse(check)];
}

/** Turns `if (token && value !== token) exit` into a test for the token around the atomic call. */
function splitConjunction(outcome: OutcomeContext, check: OptionalCheck): DraftEdit[] {
  const { outer, tokenTest, guard, deletion, isCounted } = check;
  const result = deletion.type === 'ReturnStatement' ? [`return ${isCounted ? '1' : 'true'};`] : [];
  const onlyExits =
    result.length === 0 && onlyStatementOf(outer.consequent) === findNeedlessReturn(outer, deletion);
  const body = onlyExits ? writeStatements(outcome, outer) : writeRefusal(outcome, outer);
  return [
    ...(guard.removable ?? []).map(removeRead),
    ...replaceKeepingComments([outer], block(`if (${textOf(tokenTest)})`, body, ...result)),
    ...(result.length > 0 ? [] : [moveIntoElse(check)]),
  ];
}

function writeRefusal(outcome: OutcomeContext, branch: TSESTree.IfStatement): string {
  const { name, code } = declareOutcome(outcome, branch);
  const warning = outcome.onLoss && !handlesLoss(branch, false) ? [outcome.onLoss] : [];
  const exit = (statementsIn(branch.consequent) ?? [branch.consequent]).map((one) =>
    asCode(textOf(one), one),
  );
  return lines(code, ifStatement(branch, `!${name}`, lines(...warning, ...exit), 1));
}

function moveIntoElse({ outer, deletion }: OptionalCheck): DraftEdit {
  const source = sourceOf(deletion);
  const end = endOfLine(source, deletion.range[1]) ?? deletion.range[1];
  const moved = source.text.slice(startWithComments(source, deletion), end);
  return replaceRange(outer, [outer.range[1], end], block(' else', asCode(moved, deletion)));
}
