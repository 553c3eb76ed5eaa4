/** Puts together the rewrite of a plain release or renewal: its call, its reaction to a lost lease, and the code around it. */
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { textOf } from '../../../../semantic/sources.ts';
import type { DraftEdit } from '../../../draft/index.ts';
import { removeNotesOfRace, requoteValue } from '../../text/comments.ts';
import {
  asCode,
  editRange,
  insertBefore,
  lines,
  replace,
  replaceOperand,
  stringLiteral,
} from '../../text/edits.ts';
import type { PlainCommand } from '../match/plain.ts';
import { unquotedTextOf, type TokenRef } from '../token-ref.ts';
import { callRuntime, callScript, type AtomicCall, type Target } from './atomic-call.ts';
import { joinCheck, mergeCheck, recordLossInGuard } from './check.ts';
import { skipRefusedCallers, writeHeldFlag } from './held.ts';
import { writeInPlace } from './in-place.ts';
import { callLocalHelper } from './local-helper.ts';
import { checkReply, nameOutcome, writeLossWarning, writeWorkFailure } from './loss.ts';
import { writeClaims, writeReply, type Rewriting } from './reply.ts';
import { callOwnerCheckedCopy, callOwnRelease } from './wrapper.ts';

export function writePlainCommand(form: PlainCommand, target: Target): DraftEdit[] {
  const { names, use, element } = target;
  const { call, guard, key, role } = use;
  const atomic = writeSender(form, target);
  const held = form.held && writeHeldFlag(form.held, names);
  const conditions = [...(held ? [held.name] : []), ...form.sender.requires];
  const skipped = skipRefusedCallers(form.refusedCallers, names);
  const warning = writeLossWarning(call, element ?? key, role);
  const { statement, edits = [] } = writeLoss(form, target, atomic.recordsLoss ? [] : [warning]);
  const rewriting: Rewriting = {
    names,
    call,
    atomic,
    precondition: [...new Set(conditions)].join(' && '),
    flag: nameOutcome(role),
    onLoss: statement ?? (atomic.recordsLoss || form.servesNonHolders ? null : warning),
    replies: form.replies,
  };
  return [
    ...declareClient(form),
    ...atomic.edits,
    ...(held?.edits ?? []),
    ...skipped,
    ...edits,
    ...removeNotesOfRace([guard?.read.call ?? call, guard?.branch ?? call]),
    ...writePlace(form, target, rewriting, warning),
  ];
}

const declareClient = ({ sender }: PlainCommand): DraftEdit[] =>
  'lookup' in sender
    ? [insertBefore(sender.lookup.statement, `const ${sender.client} = ${textOf(sender.lookup.value)};`)]
    : [];

function writeSender({ sender }: PlainCommand, target: Target): AtomicCall {
  if (sender.kind === 'own') return callOwnRelease(sender.release, target);
  if (sender.kind === 'local') return callLocalHelper(sender.helper, target);
  if (sender.kind === 'runtime') return callRuntime(sender, target);
  if (sender.kind === 'script') return callScript(sender, target);
  return callOwnerCheckedCopy(sender.family, target, (copy, within) => {
    const inner = sender.inner.get(copy);
    if (!inner) return [];
    return inner.kind === 'plain' ? writePlainCommand(inner, within) : [writeInPlace(inner, within)];
  });
}

function writeLoss(
  { loss }: PlainCommand,
  { names, use }: Target,
  log: readonly string[],
): { statement?: string; edits?: readonly DraftEdit[] } {
  switch (loss?.kind) {
    case undefined:
      return {};
    case 'stepDown':
      return { statement: lines(`${loss.action};`, ...(loss.leaves ? ['return;'] : [])) };
    case 'denied': {
      const { result, success } = loss;
      const denial = editRange(result, result.range, [replace(success, 'false')]);
      return { statement: lines(...log, `return ${asCode(denial, result)};`) };
    }
    case 'refused':
      return { statement: textOf(loss.exit).replace(/;?$/, ';') };
    case 'flag':
    case 'return':
    case 'throw':
      return writeWorkFailure(loss, names, use.call);
    case 'inCaller': {
      const { statement, edits } = writeWorkFailure(loss.failure, names, loss.call);
      return { edits: [...edits, ...checkReply(names, loss.call, 'renewed', statement)] };
    }
  }
}

function writePlace(
  { place, servesNonHolders }: PlainCommand,
  { use, token, removed = [] }: Target,
  rewriting: Rewriting,
  warning: string,
): DraftEdit[] {
  if ('guard' in place) return mergeCheck(place, rewriting, removed);
  const { guard } = use;
  const compared = guard?.owner ? writeTokenAsValue(use, token) : [];
  if (place.kind === 'joinsCheck') return [...compared, ...joinCheck(place, rewriting)];
  const edits = place.kind === 'claimed' ? writeClaims(place, rewriting) : writeReply(place, rewriting);
  if (!guard) return edits;
  return [...compared, ...edits, ...(servesNonHolders ? [] : recordLossInGuard(guard, warning))];
}

/** Puts the token where a command stores or expects the old value. */
export function writeTokenAsValue({ value }: JavaScriptUse, token: TokenRef): DraftEdit[] {
  const text = unquotedTextOf(token);
  if (!value || textOf(value) === text) return [];
  return [
    token.isNullable ? replaceOperand(value, `${text} ?? ${stringLiteral(value, '')}`) : replace(value, text),
    ...requoteValue(value, text),
  ];
}
