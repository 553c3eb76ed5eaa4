/** Writes the edits for the form of one release or renewal. Its matcher has ruled out whatever could not be written. */
import { fileOf, sourceOf, textOf } from '../../../../semantic/sources.js';
import type { Node } from '../../../../support/types.js';
import type { DraftEdit } from '../../../plan/draft.js';
import { newlineOf } from '../../import/text.js';
import { removeNotesOfRace } from '../../text/comments.js';
import {
  block,
  insertArgument,
  insertIntoList,
  lines,
  prepend,
  replace,
  replaceKeepingComments,
} from '../../text/edits.js';
import type { CommandForm } from '../match/command.js';
import type { OwnScript } from '../match/own-script.js';
import type { DirectSender } from '../match/sender.js';
import type { KeyList, OtherKeys } from '../match/several-keys.js';
import type { TokenRef } from '../../token/plan.js';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { writeAtomicCall, type Target } from './atomic-call.js';
import { writeInPlace } from './in-place.js';
import { writeLossWarning } from './loss.js';
import { mergeOptionalCheck } from './optional-check.js';
import { writePlainCommand, writeTokenAsValue } from './plain.js';
import { writeStatements, type OutcomeContext } from './reply.js';

export function writeCommand(form: CommandForm, target: Target): DraftEdit[] {
  const { use, token } = target;
  switch (form.kind) {
    case 'plain':
      return writePlainCommand(form, target);
    case 'besideOtherKeys':
      return [deleteOtherKeys(form.others, use), ...writePlainCommand(form.own, target)];
    case 'keyList':
      return releaseEach(form, target);
    case 'ownScript':
      return guardOwnScript(form, token);
    case 'optionalCheck': {
      const { read, branch } = form.check.guard;
      return [
        ...removeNotesOfRace([read.call, use.call]),
        ...mergeOptionalCheck(writeRelease(form.sender, target, branch), form.check),
      ];
    }
    case 'callback':
      return [writeInPlace(form, target)];
    case 'queued':
      // A check in front of a batch may decide about its other commands too, so it stays.
      return [...(use.guard?.owner ? writeTokenAsValue(use, token) : []), writeInPlace(form, target)];
  }
}

function writeRelease(sender: DirectSender, target: Target, at: Node): OutcomeContext {
  const atomic = writeAtomicCall(sender, target);
  const onLoss = atomic.recordsLoss ? null : writeLossWarning(at, target.element ?? target.use.key);
  return { names: target.names, atomic, flag: 'released', onLoss };
}

/**
 * Deletes the other keys first, so that the next holder finds them gone.
 *
 *     await redis.del(lock, cache);        await redis.del(cache);
 *                                          await releaseLease(redis, lock, token);
 */
function deleteOtherKeys({ statement, keys, isArray }: OtherKeys, { call }: JavaScriptUse): DraftEdit {
  const list = keys.map(textOf).join(', ');
  return prepend(statement, lines(`await ${textOf(call.callee)}(${isArray ? `[${list}]` : list});`, ''));
}

/**
 * Releases the locks of a list one by one.
 *
 *     await redis.del(...taken);        for (const key of taken) await releaseLease(redis, key, token);
 */
function releaseEach({ whole, sender }: KeyList, target: Target): DraftEdit[] {
  const { call, command, key } = target.use;
  const element = target.names.declare(whole, 'key', 'lockKey', 'heldKey');
  const release = writeStatements(writeRelease(sender, { ...target, element }, call), whole);
  const list = command.keys.length > 1 ? `[${command.keys.map(textOf).join(', ')}]` : textOf(key);
  return replaceKeepingComments([whole], block(`for (const ${element} of ${list})`, release));
}

const guardOwnScript = ({ literal, range, guarded, argv }: OwnScript, token: TokenRef): DraftEdit[] => [
  { path: fileOf(literal).path, range, text: guarded.replaceAll('\n', newlineOf(sourceOf(literal))) },
  ...(argv ? [appendToArgv(argv, token.isString ? token.text : `String(${token.text})`)] : []),
];

function appendToArgv(argv: NonNullable<OwnScript['argv']>, value: string): DraftEdit {
  if (argv.type === 'CallExpression') return insertArgument(argv, Infinity, value);
  if (argv.type === 'ObjectExpression')
    return insertIntoList(argv.properties, Infinity, `arguments: [${value}]`);
  const items = argv.elements.filter((one) => one !== null);
  return items.length > 0 ? insertIntoList(items, Infinity, value) : replace(argv, `[${value}]`);
}
