/** Makes one release or renewal atomic: matches its form, then writes it. */
import type { JavaScriptUse } from '../../../project/description/uses/index.js';
import type { Span } from '../../../support/types.js';
import type { Caveat, DraftEdit } from '../../plan/draft.js';
import { publishStage } from '../../plan/stages.js';
import { Names } from '../text/names.js';
import { matchCommand } from './match/command.js';
import type { LockContext } from './match/plain.js';
import type { TokenRef } from './token-ref.js';
import { writeInPlace } from './write/in-place.js';
import { writePlainCommand, writeTokenAsValue } from './write/plain.js';

/** Adds the form's doubts to the plan. @throws {Obstacle} if the command has no form */
export function makeAtomic(
  { names, caveats, signatures }: { names: Names; caveats: Caveat[]; signatures: readonly Span[] },
  use: JavaScriptUse,
  token: TokenRef,
  context: LockContext,
): DraftEdit[] {
  const form = matchCommand(use, token, { ...context, signatures });
  publishStage('match', () => ({ use, form }));
  caveats.push(...form.doubts);
  const target = { names, use, token };
  if (form.kind === 'plain') return writePlainCommand(form, target);
  // A check in front of a batch may decide about its other commands too, so it stays.
  return [...(use.guard?.owner ? writeTokenAsValue(use, token) : []), writeInPlace(form, target)];
}
