/** Makes one release or renewal atomic: matches its form, then writes it. */
import { outlineScript } from 'lockproof-engine/lua';
import { isAcquire, usesAt } from '../../../project/description/sites/index.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { scriptTextOf } from '../../../project/description/uses/roles.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { textOf } from '../../../semantic/sources.ts';
import type { Node, Span } from '../../../support/types.ts';
import {
  tag,
  unlessDeclined,
  type Caveat,
  type DraftEdit,
  type Tag,
  type TaggedEdit,
} from '../../draft/index.ts';
import { publishStage } from '../../draft/stages.ts';
import { editRange, lines, prepend, replace } from '../text/edits.ts';
import { matchCommand } from './match/command.ts';
import type { OtherKeys } from './match/other-keys.ts';
import type { LockContext, PlainCommand } from './match/plain.ts';
import type { TokenRef } from './token-ref.ts';
import { writeInPlace } from './write/in-place.ts';
import { writePlainCommand, writeTokenAsValue } from './write/plain.ts';
import type { Names } from '../text/names.ts';

/** The part of a fix that is planned already. */
interface Plan {
  readonly names: Names;
  readonly caveats: Caveat[];
  readonly signatures: readonly Span[];
  readonly removed: readonly Node[];
  readonly changesValue: boolean;
}

/** Adds the form's doubts to the plan. @throws {Obstacle} if the command has no form */
export function makeAtomic(
  { names, caveats, signatures, removed, changesValue }: Plan,
  use: JavaScriptUse,
  token: TokenRef,
  context: LockContext,
): TaggedEdit[] {
  const form = matchLikeOthers(use, token, { ...context, signatures, changesValue });
  publishStage('match', () => ({ use, form }));
  caveats.push(...form.doubts);
  const target = { names, use, token, removed };
  const kind: Tag = context.read
    ? { kind: 'narrow' }
    : { kind: 'compare', acquires: context.all.filter(isAcquire) };
  if (form.kind === 'plain')
    return tag(
      [kind, ...listTags(form, use, context)],
      [...(form.otherKeys ? [deleteOtherKeys(form.otherKeys, use)] : []), ...writePlainCommand(form, target)],
    );
  // A check in front of a batch may decide about its other commands too, so it stays.
  return tag(kind, [...(use.guard?.owner ? writeTokenAsValue(use, token) : []), writeInPlace(form, target)]);
}

/** A file sends the commands of one lock in one way. If one of them needs a script, the others do not call the runtime. */
function matchLikeOthers(
  use: JavaScriptUse,
  token: TokenRef,
  context: LockContext,
): ReturnType<typeof matchCommand> {
  const form = matchCommand(use, token, context);
  if (form.kind !== 'plain' || form.sender.kind !== 'runtime' || token.isLease) return form;
  const sendsScript = (other: JavaScriptUse): boolean => {
    // A plain release whose reply is dropped has a finding of its own, whose fix calls the runtime.
    if (other.isAtomic) return other.command.op === 'script' && !isDroppedRelease(other);
    const own = unlessDeclined(() => matchCommand(other, token, context));
    return !!own && (own.kind !== 'plain' || own.sender.kind === 'script' || own.sender.kind === 'local');
  };
  const hasScript = (context.uses ?? usesAt(context.all))
    .filter(({ call, path }) => call !== use.call && path === use.path)
    .some((other) => ['overwrite', 'release', 'renew'].includes(other.role) && sendsScript(other));
  const alike = { ...context, needsScript: 'luaForOtherCommand' } as const;
  return hasScript ? (unlessDeclined(() => matchCommand(use, token, alike)) ?? form) : form;
}

const isDroppedRelease = ({ call, command }: JavaScriptUse): boolean =>
  isDropped(call) && !!outlineScript(scriptTextOf(command))?.isCompareAndDelete;

/** The kinds of edit that a form makes besides its comparison. */
function listTags(form: PlainCommand, use: JavaScriptUse, { all }: LockContext): Tag[] {
  const { sender, loss, held, refusedCallers, place } = form;
  const [tags, at]: [Tag[], Node] = [[{ kind: 'recordLoss' }], use.call];
  const reused = sender.kind === 'own' ? [sender.release.fn] : [];
  const copies = sender.kind === 'copy' ? sender.family : { reused, gaining: [] };
  const isBypassed = sender.kind !== 'own' && sender.kind !== 'copy';
  if (use.wrappers.length > 0)
    tags.push({ kind: 'wrapper', use, isBypassed, reused: copies.reused, gaining: copies.gaining });
  if ((held ?? refusedCallers[0]) && 'guard' in place) tags.push({ kind: 'flagForCheck', at });
  const failure = loss?.kind === 'inCaller' ? loss.failure : loss;
  if (failure?.kind === 'throw' || failure?.kind === 'flag') tags.push({ kind: 'newThrow', at });
  if (loss?.kind === 'stepDown')
    tags.push(loss.flag ? { kind: 'stepDown', flag: loss.flag, all } : { kind: 'resetState', at });
  return tags;
}

/**
 * Deletes the other keys first, so that the next holder finds them gone.
 *
 *     await redis.del(lock, cache);        await redis.del(cache);
 *                                          await releaseLease(redis, lock, token);
 */
function deleteOtherKeys({ statement, sent, keys, isArray }: OtherKeys, { call }: JavaScriptUse): DraftEdit {
  const list = keys.map(textOf).join(', ');
  const deletion = replace(call, `${textOf(call.callee)}(${isArray ? `[${list}]` : list})`);
  return prepend(statement, lines(`await ${editRange(sent, sent.range, [deletion])};`, ''));
}
