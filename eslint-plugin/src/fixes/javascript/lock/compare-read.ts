/**
 * Makes the command behind a client-side check atomic, whatever the check does with the value:
 *
 *     const raw = await redis.get(key);                 const raw = await redis.get(key);
 *     if (isMine(raw)) await redis.del(key);            if (isMine(raw)) await releaseLease(redis, key, raw);
 *
 * What the code concluded from a value holds while the key still has that value. The new code does nothing that the old could not, so
 * no reader, writer or caller is an obstacle. A token that two requests share stays a finding of its own.
 */
import type { Finding } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import type { FileLock } from '../../../locks/index.js';
import type { OpenFile } from '../../../project/open-file.js';
import { functionOf } from '../../../semantic/ast.js';
import { isErrorHandled } from '../../../semantic/functions.js';
import { readsOfReply } from '../../../semantic/reply-uses.js';
import { textOf } from '../../../semantic/sources.js';
import { statementOf } from '../../../semantic/statements.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { catchObstacle, decline, Obstacle, type Candidate, type Draft } from '../../plan/draft.js';
import { listCaveats } from './caveats.js';
import { CHECKED_VALUES, type Check, type CheckedValue } from './checked-value.js';
import { namesSameKey } from '../../../project/description/uses/generic-wrappers.js';
import { makeAtomic } from './make-atomic.js';
import { assertValueFits } from './stored-value.js';
import { TokenPlan } from './token.js';
import { findOwnUses, findUses, type JavaScriptUse } from '../../../project/description/uses/index.js';
import { isParsedAsJson } from '../../../project/description/uses/roles.js';
import { findConcurrentUpdate } from './match/value-updates.js';

/** Null unless the command is a release or renewal behind this GET. */
export function findCheck(
  file: OpenFile,
  lock: FileLock,
  command: Node,
  get: CallExpression,
  { related }: Finding,
): Check | null {
  const found = catchObstacle(() => findUses(file, lock));
  // Other uses matter only in that an acquire may store bytes, which JSON is not.
  const uses = !(found instanceof Obstacle)
    ? found.uses
    : lock.acquire || readsOfReply(get).some(isParsedAsJson)
      ? findOwnUses(lock)
      : [];
  const use = uses.find(({ call }) => call === command);
  const read =
    use &&
    (use.guard?.read ??
      findLastRead(use, uses) ??
      uses.find(({ call }) => call === get) ??
      uses.find(({ call }) => related?.callStack.includes(call)));
  if (!use || !read || !['overwrite', 'release', 'renew'].includes(use.role) || use.isAtomic) return null;
  const acquires = uses.filter(({ role }) => role === 'acquire');
  // A wrapper may store the value in another form than its caller passes.
  if (use.wrappers.length > 0 && acquires.some(({ value }) => !value)) return null;
  return {
    use,
    read,
    uses,
    acquires,
    calls: related?.callStack.includes(read.call) ? related.callStack : [],
  };
}

/** True if the check parses the value and so has to stay. Passing the token as well would leave its GET without a purpose. */
export const parsesValue = ({ use, read }: Check): boolean => read.role === 'readValue' && !use.guard?.owner;

/** One for each value that the command could compare, best first. */
export function* listCheckFixes(check: Check): Generator<Candidate> {
  for (const nameValue of CHECKED_VALUES)
    // The verifier may see code that depends on the command's error, although no handler is in sight.
    for (const keepsRedisErrors of new Set([isErrorHandled(check.use.call), true]))
      yield catchObstacle(() => {
        const plan = new TokenPlan();
        const value = nameValue(check, plan);
        return value && writeCheckFix(check, value, plan, keepsRedisErrors);
      });
}

/** A finding names the first GET of a request, and a release may have its own. */
const findLastRead = (use: JavaScriptUse, uses: readonly JavaScriptUse[]): JavaScriptUse | undefined =>
  uses.findLast(
    (read) =>
      read.command.op === 'get' &&
      functionOf(read.call) === functionOf(use.call) &&
      read.range[1] <= use.range[0] &&
      contains(statementOf(read.call)?.parent ?? read.call, use.call) &&
      textOf(read.key) === textOf(use.key) &&
      (use.wrappers.length === 0 || namesSameKey(read, use)),
  );

function writeCheckFix(
  { use, read, uses, acquires }: Check,
  { token, source, helperCall }: CheckedValue,
  plan: TokenPlan,
  keepsRedisErrors: boolean,
): Draft {
  // With XX, a missing key stays missing.
  if (token.isNullable && use.command.options.xx) decline('checkApart', use.call);
  plan.comparesReply = source === 'reply' || source === 'parsedReply';
  const update = plan.comparesReply && findConcurrentUpdate(use, uses);
  if (update) plan.caveats.push({ change: 'holderUpdatesValue', at: update });
  if (plan.comparesReply) assertValueFits(plan, [use, ...acquires]);
  // A SET that stores anything but the value that was compared is more than a renewal.
  const { value } = use.command;
  const role = value && textOf(value) !== token.text ? 'overwrite' : use.role;
  const changed = { ...use, role, guard: source === 'merged' ? use.guard : null };
  const edits = makeAtomic(plan, changed, token, {
    all: [],
    keepsRedisErrors: keepsRedisErrors || source === 'merged',
    needsScript: source === 'parsedReply',
    read: helperCall ?? read.call,
  });
  const { edits: imports, importsRuntime } = plan.names.finish();
  return {
    title: use.role === 'release' ? 'releaseByToken' : 'renewByToken',
    edits: [...imports, ...plan.edits, ...edits],
    caveats: listCaveats(plan, [], [changed]),
    importsRuntime,
    onlyNarrows: true,
  };
}
