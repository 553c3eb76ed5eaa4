/** Makes one release or renewal atomic: matches its form, then writes it. */
import { Obstacle, type DraftEdit } from '../../plan/draft.js';
import { publishStage } from '../../plan/stages.js';
import { matchCommand } from './match/command.js';
import type { LockContext } from './match/plain.js';
import type { TokenPlan, TokenRef } from '../token/plan.js';
import type { JavaScriptUse } from '../../../project/description/uses/index.js';
import { writeCommand } from './write/command.js';

/** Adds the form's doubts to the plan. @throws {Obstacle} if the command has no form */
export function makeAtomic(
  plan: TokenPlan,
  use: JavaScriptUse,
  token: TokenRef,
  context: LockContext,
): DraftEdit[] {
  const form = matchCommand(use, token, { ...context, signatures: plan.signatures });
  if (form instanceof Obstacle) throw form;
  publishStage('match', () => ({ use, form }));
  plan.caveats.push(...form.doubts);
  return writeCommand(form, { names: plan.names, use, token });
}
