/**
 * Makes the command behind a client-side check atomic, whatever the check does with the value:
 *
 *     const raw = await redis.get(key);                 const raw = await redis.get(key);
 *     if (isMine(raw)) await redis.del(key);            if (isMine(raw)) await releaseLease(redis, key, raw);
 *
 * What the code concluded from a value holds while the key still has that value. The new code does nothing that the old could not, so
 * no reader, writer or caller is an obstacle. A token that two requests share stays a finding of its own.
 */
import { shareKey, type Finding } from 'lockproof-engine';
import { commandSpec } from 'lockproof-engine/commands';
import { contains } from 'lockproof-engine/syntax';
import type { FileLock } from '../../../locks/index.ts';
import type { Site } from '../../../project/description/sites/index.ts';
import { searchSites } from '../../../project/description/sites/origins.ts';
import { liftKey, haveOneKeyValue } from '../../../project/description/uses/generic-wrappers.ts';
import {
  findOwnUses,
  findTracedUses,
  findUses,
  type JavaScriptUse,
} from '../../../project/description/uses/index.ts';
import { isParsedAsJson } from '../../../project/description/uses/roles.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { activationOf, isErrorHandled } from '../../../semantic/syntax/functions.ts';
import { readsOfReply } from '../../../semantic/flow/reply-uses.ts';
import { nodesOfType, spanOf, textOf } from '../../../semantic/sources.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { mayHaveType } from '../../../semantic/types/infer.ts';
import { isOneKey } from '../../../semantic/strings/evaluate.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import {
  catchObstacle,
  decline,
  Obstacle,
  tag,
  unlessDeclined,
  type Candidate,
  type Draft,
  type DraftEdit,
} from '../../draft/index.ts';
import { makeAtomic } from '../command/make-atomic.ts';
import { isReachedIfRefused } from '../command/match/held.ts';
import { findConcurrentUpdate, listWritesBetween } from '../../../project/description/uses/value-updates.ts';
import { recordLossInGuard } from '../command/write/check.ts';
import { writeLossWarning } from '../command/write/loss.ts';
import { listCaveats } from '../token/caveats.ts';
import { TokenPlan } from '../token/plan.ts';
import { mergeChainedCheck } from './chained-check.ts';
import { CHECKED_VALUES, findCallBeside, type Check, type CheckedValue } from './checked-value.ts';

/** Null unless the reported call sends a release or renewal behind this GET. */
export function findCheck(
  file: OpenFile,
  lock: FileLock,
  reported: Node,
  get: CallExpression,
  finding: Finding,
): Check | null {
  const found = unlessDeclined(() => findUses(file, lock));
  // Other uses matter only in that an acquire may store bytes, which JSON is not.
  const searched =
    found?.uses ?? (lock.acquire || readsOfReply(get).some(isParsedAsJson) ? findOwnUses(lock) : []);
  const [toRead, toCommand] = [finding.related?.callStack ?? [], listCallsToCommand(finding, reported)];
  // If another file spells the key and sends all commands, only the run leads to them.
  const isSearched = searched.some(({ call }) => call === reported || toCommand.includes(call));
  const uses = isSearched || toCommand.length < 2 ? searched : findTracedUses(lock, lock.commands);
  const useAt = (...calls: Node[]): JavaScriptUse | undefined =>
    uses.find(({ call }) => calls.includes(call));
  const own = useAt(reported) ?? useAt(...toCommand);
  if (!own || !['overwrite', 'release', 'renew'].includes(own.role) || own.isAtomic) return null;
  const read = own.guard?.read ?? findLastRead(own, uses) ?? useAt(get) ?? useAt(...toRead);
  if (!read) return null;
  const calls = toRead.includes(read.call) ? toRead : [read.command.call, ...read.wrappers];
  const use = liftToCheck(own, toCommand, calls);
  const acquires = uses.filter(({ role }) => role === 'acquire');
  const findRefusedSite = (): Site | null =>
    searchSites(file, lock).find((site) => site.call === use.call && isReachedIfRefused(site)) ?? null;
  return { use, read, uses, acquires, calls, findRefusedSite, isOfSection: lock.lifetime === 'section' };
}

/** The command that follows the finding's GET on its key, then the calls that have led to it. */
function listCallsToCommand(
  { related, baselineTrace, faultTrace }: Finding,
  reported: Node,
): readonly Node[] {
  if (!related) return [];
  const { commands = [] } =
    [faultTrace, baselineTrace].find((trace) => trace?.commands.includes(related)) ?? {};
  const sent = commands.find(
    (command) =>
      command.number > related.number &&
      command.callStack.includes(reported) &&
      commandSpec(command.name)?.kind !== 'read' &&
      shareKey(command, related),
  );
  return sent?.callStack ?? [];
}

/**
 * A helper that only sends the command has no value to compare, because its caller makes the check. It is treated as a wrapper, so
 * that the caller gets a copy which takes that value.
 */
function liftToCheck(use: JavaScriptUse, toCommand: readonly Node[], toRead: readonly Node[]): JavaScriptUse {
  const call = toCommand.includes(use.call) ? toCommand[toCommand.indexOf(use.call) + 1] : null;
  const helper = activationOf(use.call);
  const doesMore = nodesOfType(helper, 'AwaitExpression').some((wait) => !contains(wait, use.call));
  const hasCheck = toRead.some((one) => contains(helper, one) || contains(one, helper));
  if (call?.type !== 'CallExpression' || doesMore || hasCheck) return use;
  const key = liftKey(use.key, [call]) ?? call.arguments[0] ?? use.key;
  return findCallBeside(call, toRead)
    ? { ...use, ...spanOf(call), call, key, wrappers: [...use.wrappers, call] }
    : use;
}

/** True if the check parses the value and so has to stay. Passing the token as well would leave its GET without a purpose. */
export const parsesValue = ({ use, read }: Check): boolean => read.role === 'readValue' && !use.guard?.owner;

/** One for each value that the command could compare, best first. */
export function* listCheckFixes(check: Check): Generator<Candidate> {
  if (check.use.hasOptionalCheck) {
    yield new Obstacle('optionalCheck', spanOf(check.use.call));
    return;
  }
  if (check.isOfSection) yield catchObstacle(() => mergeChainedCheck(check));
  for (const nameValue of CHECKED_VALUES)
    // The verifier may see code that depends on the command's error, although no handler is in sight.
    for (const keepsRedisErrors of new Set([isErrorHandled(check.use.call), true])) {
      const drafts = catchObstacle((): Draft[] => {
        const plan = new TokenPlan();
        const value = nameValue(check, plan);
        if (!value) return [];
        const draft = writeCheckFix(check, value, plan, keepsRedisErrors);
        const warning = value.source === 'merged' ? [] : recordLossInPlainCheck(check.use);
        // The verifier objects to the warning if a request that never held the lock reaches the check.
        return warning.length > 0
          ? [{ ...draft, edits: [...draft.edits, ...tag('recordLoss', warning)] }, draft]
          : [draft];
      });
      yield* drafts instanceof Obstacle ? [drafts] : drafts;
    }
}

/** A finding names the first GET of a request, and a release may have its own. */
const findLastRead = (use: JavaScriptUse, uses: readonly JavaScriptUse[]): JavaScriptUse | undefined =>
  uses.findLast(
    (read) =>
      read.command.op === 'get' &&
      functionOf(read.call) === functionOf(use.call) &&
      read.range[1] <= use.range[0] &&
      contains(statementOf(read.call)?.parent ?? read.call, use.call) &&
      isOneKey(read.key, use.key) &&
      (use.wrappers.length === 0 || haveOneKeyValue(read, use)),
  );

function writeCheckFix(
  { use, read, uses, acquires }: Check,
  { token, source, helperCall, ...ifRefused }: CheckedValue,
  plan: TokenPlan,
  keepsRedisErrors: boolean,
): Draft {
  const compared = [token.text, use.guard?.owner && textOf(use.guard.owner)];
  const write = listWritesBetween(helperCall ?? read.call, use.call, uses).find(
    ({ value }) => !value || !compared.includes(textOf(value)),
  );
  if (write) decline('writtenAfterRead', write.call);
  const comparesReply = source === 'reply' || source === 'parsedReply';
  const update = comparesReply && findConcurrentUpdate(use, uses);
  if (update) plan.caveats.push({ change: 'holderUpdatesValue', at: update });
  // GET decodes its reply, which then differs from the bytes.
  if (comparesReply && [use, ...acquires].some(({ value }) => value && mayHaveType(value, 'bytes')))
    decline('valueType', use.value ?? use.call);
  // A SET that stores anything but the value that was compared is more than a renewal.
  const { value } = use.command;
  const role = value && textOf(value) !== token.text ? 'overwrite' : use.role;
  const changed = { ...use, role, guard: source === 'merged' ? use.guard : null, keptRead: read };
  const edits = makeAtomic(plan, changed, token, {
    all: [],
    keepsRedisErrors: keepsRedisErrors || source === 'merged',
    uses,
    needsScript: source === 'parsedReply' ? 'luaForRecord' : null,
    read: helperCall ?? read.call,
    ...ifRefused,
  });
  return {
    title: use.role === 'release' ? 'releaseByToken' : 'renewByToken',
    ...plan.finish(edits),
    caveats: listCaveats(plan, [], [changed]),
  };
}

/** A check that only compares the owner records a lost lock, whether or not it could be merged into the command. */
const recordLossInPlainCheck = ({ call, guard, key, role }: JavaScriptUse): DraftEdit[] =>
  guard?.owner && guard.removable ? recordLossInGuard(guard, writeLossWarning(call, key, role)) : [];
