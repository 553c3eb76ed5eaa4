/** The refusals that a lock's own code already shows. They spare the search of the project, which is most of a fix's cost. */
import { tracked } from 'lockproof-engine/caches';
import type { FileLock, TracedCommand } from '../../../locks/index.ts';
import {
  findEvidentUses,
  findOwnUses,
  findUses,
  type JavaScriptUse,
} from '../../../project/description/uses/index.ts';
import { describeReader } from '../../../project/description/uses/readers.ts';
import { onlyShowsValue, readsOnlyFields } from '../../../project/description/uses/roles.ts';
import { isWrapper } from '../../../project/key-search/keys.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { commandAt, fileOf, findFile, spanOf } from '../../../semantic/sources.ts';
import { implementationsOf } from '../../../semantic/resolution/targets.ts';
import type { Node } from '../../../support/types.ts';
import { catchObstacle, decline, Obstacle } from '../../draft/index.ts';
import { channelOf } from '../command/channel.ts';
import { readsTypedReply } from '../command/match/in-place.ts';

/** A refusal is stored, since ESLint plans each report with an edit anew, and another strategy may supply that edit. */
export function findRefusal(file: OpenFile, lock: FileLock, reported: Node): Obstacle | null {
  const key = ['refusal', reported.range, lock.acquire?.call.range, file.locks().locks.indexOf(lock)].join(
    ' ',
  );
  const refuse = tracked(() =>
    catchObstacle(() => refuseEarly(file, lock, reported) ?? refuseByUses(file, lock, reported)),
  );
  const refusal = file.recall(key, () => {
    const found = refuse();
    return found && { reason: found.reason, at: found.at && { path: found.at.path, range: found.at.range } };
  });
  // The cache may rule a fix out, but never allow one.
  return refusal ? new Obstacle(refusal.reason, refusal.at) : refuse();
}

function refuseEarly(file: OpenFile, lock: FileLock, reported: Node): Obstacle | null {
  const fixed = file.locks().findingsOf('fixedValue');
  const isConstant = !!lock.acquire && (lock.token.followsFromKey || fixed.some((one) => one.lock === lock));
  const reader =
    isConstant &&
    findOwnUses(lock).find(
      (use) =>
        use.role === 'readValue' &&
        !readsOnlyFields(use) &&
        !onlyShowsValue(use) &&
        describeReader(use.command, use.wrappers) === 'readValue',
    );
  if (reader) return new Obstacle('ownerRead', reader);
  const releases = lock.commands.filter(({ effect }) => effect.kind === 'delete');
  const obstacles = releases
    .filter(({ command }) => reported === lock.acquire?.call || command.callStack.includes(reported))
    .map(findObstacleOfRelease);
  return obstacles.includes(null) ? null : (obstacles[0] ?? null);
}

/** The refusals that the uses of the key show. They spare the search for its requests. */
function refuseByUses(file: OpenFile, lock: FileLock, reported: Node): null {
  refuseOverwrite(findEvidentUses(file, lock), reported);
  const { uses } = findUses(file, lock);
  refuseOverwrite(uses, reported);
  const own = uses.find(({ call, role, isAtomic }) => call === reported && role === 'release' && !isAtomic);
  if (own?.wrappers.length === 0) channelOf({ ...own.command, queued: false, keys: [own.key] }, true);
  return null;
}

function refuseOverwrite(uses: readonly JavaScriptUse[], reported: Node): void {
  const overwrite = uses.find(({ role }) => role === 'overwrite');
  if (!overwrite) return;
  // The lock's own acquire and the holder's own renewal are not other code.
  if (!uses.some(mayExclude)) decline('withoutNx', overwrite.call);
  const own = overwrite.command.queued ? 'inPipeline' : 'newValue';
  decline(overwrite.call === reported ? own : 'valueOverwritten', overwrite.call);
}

/** True for a use that may take the key only while it is free. */
function mayExclude({ role, command: { op, options } }: JavaScriptUse): boolean {
  if (op === 'set' || op === 'setex') return options.nx || (role === 'acquire' && options.hidden);
  return role === 'acquire' || role === 'unknown' || op === 'acquireLease' || op === 'withLock';
}

/** A fix rewrites a command that it can read as written. It copies a generic wrapper only if its caller reaches no other. */
function findObstacleOfRelease({ command: { site, activation } }: TracedCommand): Obstacle | null {
  const facts = findFile(site)?.facts();
  const command = facts?.commandOf.get(site);
  if (!command) return facts ? new Obstacle('otherCommand', spanOf(site)) : null;
  if (command.op === 'del' && readsTypedReply(command)) return new Obstacle('answersCallback', spanOf(site));
  const [key] = command.keys;
  if (!key) return null;
  const [fn, call] = [functionOf(site), activation.site];
  return call?.type === 'CallExpression' &&
    isWrapper(fn, key) &&
    fileOf(call) !== fileOf(site) &&
    !commandAt(call) &&
    !implementationsOf(call.callee).some((one) => one === fn)
    ? new Obstacle('sentElsewhere', spanOf(call))
    : null;
}
