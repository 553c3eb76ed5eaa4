/**
 * Lets a blind release or renewal compare the value that the acquire stores already, such as the user of a hold or the process of a
 * leadership. That value stays as it is, so the code that reads it is no obstacle. A helper that lacks it gets it from its callers.
 *
 *     await redis.set(`seat:${id}`, userId, 'EX', 600, 'NX');
 *
 *     async function free(id) {              async function free(id, userId) {
 *       await redis.del(`seat:${id}`);         await releaseLease(redis, `seat:${id}`, userId);
 *     }                                      }
 *     await free(hold.seatId);               await free(hold.seatId, hold.userId);
 */
import { contains } from 'lockproof-engine/syntax';
import { followsFromKey } from '../../../project/description/uses/key-operands.ts';
import type { FileLock } from '../../../locks/index.ts';
import { describeFromUses, descriptionOf, type LockDescription } from '../../../project/description/lock.ts';
import {
  holdsOnEveryPath,
  isAcquire,
  isPaired,
  withCallers,
  type Site,
} from '../../../project/description/sites/index.ts';
import { leadsBack } from '../../../project/description/sites/requests.ts';
import { isLoopItem, keyAt } from '../../../project/description/sites/same-key.ts';
import { mayConvertValue, serialisedOperandOf } from '../../../project/description/uses/generic-wrappers.ts';
import { findUses, type JavaScriptUse, type KeyUses } from '../../../project/description/uses/index.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { lifetimeOf } from '../../../project/helpers/token-callers.ts';
import { rootOf } from '../../../semantic/syntax/ast.ts';
import { activationOf, asParameter } from '../../../semantic/syntax/functions.ts';
import { inputOf } from '../../../semantic/syntax/inputs.ts';
import { findTokenBranch } from '../../../semantic/redis/optional-token.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { fileOf, isTypeScript } from '../../../semantic/sources.ts';
import { hasType, mayHaveType } from '../../../semantic/types/infer.ts';
import { bindingOf, variableNamed } from '../../../semantic/syntax/variables.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import { weighUses } from '../../draft/concerns.ts';
import { catchObstacle, caveatAt, unlessDeclined, type Candidate, type Draft } from '../../draft/index.ts';
import { makeAtomic } from '../command/make-atomic.ts';
import { existingRef, stringRef } from '../command/token-ref.ts';
import { checkSignatures } from '../token/signature.ts';
import { listCaveats } from '../token/caveats.ts';
import { listSignatureChanges, matchMove, type TokenSource } from '../token/move/match.ts';
import { matchRequiredWidening } from '../token/move/required.ts';
import type { Widening } from '../token/move/widening.ts';
import { writeMove } from '../token/move/write.ts';
import { findOwnerOfInstance } from './instance.ts';
import {
  findNamesake,
  findOwnerOfRequest,
  isAlwaysPaired,
  listRecords,
  nameOwner,
  type Owner,
} from './value.ts';

/** How the owner gets to a command. */
interface Route {
  readonly lock: KeyUses & LockDescription;
  readonly command: Site;
  /** The sites that have the owner. The others on the way get a parameter for it. */
  readonly owners: ReadonlyMap<Site, Owner>;
  /** The name of that parameter; null for a token. */
  readonly parameter: string | null;
}

/** @param isChecked true if the client checks the owner before the command. Its callers then need no further parameter for it. */
export function* listOwnerComparisons(
  file: OpenFile,
  lock: FileLock,
  reported: Node,
  { isChecked }: { isChecked: boolean },
): Generator<Candidate> {
  const route = unlessDeclined(() => matchRoute(file, lock, reported, isChecked));
  if (!route) return;
  // The verifier may see code that depends on the command's error, although no handler is in sight.
  for (const keepsRedisErrors of [false, true])
    yield catchObstacle(() => writeRoute(route, keepsRedisErrors));
}

/** True if Redis holds the text of a value that tells one holder from another. */
function storesOwner(acquire: JavaScriptUse): boolean {
  const { value } = acquire;
  return (
    !!value &&
    !mayHaveType(value, 'bytes', 'object') &&
    !serialisedOperandOf(acquire) &&
    !mayConvertValue(acquire) &&
    !followsFromKey(acquire)
  );
}

function matchRoute(file: OpenFile, fileLock: FileLock, reported: Node, isChecked: boolean): Route | null {
  const stores = findUses(file, fileLock).uses.filter(({ role }) => role === 'acquire');
  if (stores.length === 0 || !stores.every(storesOwner)) return null;
  const lock = descriptionOf(file, fileLock, PROJECT);
  const command = lock.all.find((site) => withCallers(site).some(({ call }) => call === reported));
  if (!lock.value.isAccepted) return null;
  if (!command) return matchRenewalBySet(lock, fileLock, reported);
  if (!isBlind(command.use)) return null;
  const acquires = lock.all.filter(isAcquire);
  const isRenewal = command.use.role === 'renew';
  const own = findOwnerOfInstance(command, lock);
  if (own)
    return own.isSentByHolder ? { lock, command, owners: new Map([[command, own]]), parameter: null } : null;
  if (command.use.command.value || leadsBack(command)) return null;
  // The requests of a section get a token of their own. Only a renewal that none of them sends is left to follow.
  const isSection = lifetimeOf(file, fileLock) === 'section' && (!!fileLock.acquire || isPaired(command));
  const isUnused = !isChecked && isUnusedSibling(command, acquires);
  if (isSection && !(isRenewal && isUnused)) return null;
  const parameter = isSection ? null : (nameOwner(acquires) ?? 'owner');
  const owners = new Map<Site, Owner>();
  const getsOwner = (site: Site): boolean | null => {
    const owner = site.partners.length > 0 ? findOwnerOfRequest(site) : findNamesake(site, lock);
    // Two calls in one function belong to one request only if a run has made both.
    const isMet = site.partners.every((acquire) => lock.search.record.findMeeting(acquire, site));
    if (owner) return !!owners.set(site, { ...owner, isShown: owner.isShown && isMet });
    // A second parameter for the owner would stand beside one that some callers leave out.
    if (site.partners.length > 0 || !isHelperForKey(site) || variableNamed(site.call, parameter ?? 'token'))
      return false;
    return site === command && isUnused ? true : null;
  };
  return holdsOnEveryPath(command, getsOwner) ? { lock, command, owners, parameter } : null;
}

/**
 * For a helper such as `extend(key, owner)`, whose SET XX counts as an overwrite because its parameter may have any value. It renews if
 * each request passes what it has stored. Without callers, the lock's release has to compare a parameter of that name.
 */
function matchRenewalBySet(found: Route['lock'], fileLock: FileLock, reported: Node): Route | null {
  const set = found.uses.find(({ call, role }) => call === reported && role === 'overwrite');
  const stored = set?.value && asParameter(set.value)?.variable;
  if (!stored || !set.command.options.xx || !set.command.options.ttl) return null;
  const renewal: JavaScriptUse = { ...set, role: 'renew', value: null };
  const uses = found.uses.map((use) => (use === set ? renewal : use));
  const lock = { ...found, uses, ...describeFromUses(found.file, fileLock, uses, PROJECT) };
  const command = lock.all.find(({ call }) => call === reported);
  const owner = command && isBlind(renewal) && findNamesake(command, lock);
  if (!owner || bindingOf(owner.value) !== stored) return null;
  const isShown = isAlwaysPaired(command);
  const isCompared = uses.some(
    ({ role, value }) => role === 'release' && value && asParameter(value)?.variable.name === stored.name,
  );
  return isShown || (isCompared && command.helper?.callers.length === 0)
    ? { lock, command, owners: new Map([[command, { ...owner, isShown }]]), parameter: null }
    : null;
}

/** True for a SET that a script can replace where it stands. */
const isDirectSet = ({ wrappers, command: { queued, callback, options } }: JavaScriptUse): boolean =>
  wrappers.length === 0 && !queued && !callback && !options.get && !options.hidden;

const isBlind = (use: JavaScriptUse): boolean =>
  (use.role === 'release' || use.role === 'renew') &&
  !use.guard?.owner &&
  !use.isAtomic &&
  (!use.command.value || (isDirectSet(use) && !use.guard)) &&
  !findTokenBranch(use.call);

/** True if the function around a site is told which key to act on. One that looks the key up would have to look the owner up too. */
function isHelperForKey(site: Site): boolean {
  const fn = site.helper?.fn;
  const isLookedUp = (node: Node): boolean => {
    const declared = bindingOf(rootOf(node))?.identifiers[0];
    return !!fn && !!declared && contains(fn, declared) && !inputOf(node) && !isLoopItem({ node });
  };
  const holes = keyAt(site).flatMap((part) => ('hole' in part ? part.node : []));
  return fn === activationOf(site.call) && ![...holes, ...listRecords(site)].some(isLookedUp);
}

/** True for a helper beside the acquire's. The handler of a framework has no caller either, but takes its key from an object. */
const isUnusedSibling = (site: Site, acquires: readonly Site[]): boolean =>
  site.helper?.callers.length === 0 &&
  acquires.some(({ call }) => fileOf(call) === fileOf(site.call)) &&
  keyAt(site).some(({ node }) => asParameter(node)) &&
  keyAt(site).every(({ node }) => !inputOf(node)?.option);

function asSource({ value, text = existingRef(value, value).text }: Owner, { inner }: Site): TokenSource {
  const needsString = !!inner && isTypeScript(inner.call) && !hasType(value, 'string');
  return { kind: 'owner', text: needsString ? `String(${text})` : text };
}

function writeRoute({ lock, command, owners, parameter }: Route, keepsRedisErrors: boolean): Draft {
  const { use } = command;
  const starts = new Map([...owners].map(([site, owner]) => [site, asSource(owner, site)]));
  const widen = (fn: FunctionNode, site: Site): Widening => ({
    ...matchRequiredWidening(fn, site, true),
    ...(parameter && { owner: parameter }),
  });
  const move = matchMove(starts, { findInput: () => null, widen, entersExisting: false }, [command]);
  const plan = writeMove(move);
  for (const { value, isShown, mayBeShared } of owners.values())
    if (!isShown) plan.caveats.push(caveatAt(mayBeShared ? 'idOfInstance' : 'ownerAssumed', value));
  plan.signatures.push(...listSignatureChanges(move));
  const name = plan.refs.get(use)?.text ?? '';
  const isText =
    (move.widenings.length > 0 && isTypeScript(use.call)) ||
    [...owners.values()].every(({ value }) => hasType(value, 'string'));
  // The client turns an ObjectId or a missing id into the same text as it did for the SET. `String()` would make `undefined` a word.
  const isLeftToClient =
    !isTypeScript(use.call) &&
    lock.all.filter(isAcquire).every(({ use: { value } }) => value && !mayHaveType(value, 'string'));
  const token = isLeftToClient
    ? { ...stringRef(name), isString: isText }
    : stringRef(isText ? name : `String(${name})`);
  const takesFreeKey = !!use.command.value && !use.command.options.xx;
  const edits = makeAtomic(plan, use, token, {
    all: lock.all,
    keepsRedisErrors,
    needsNoFlag: keepsRedisErrors,
    takesFreeKey,
  });
  return {
    title: use.role === 'release' ? 'releaseByToken' : 'renewByToken',
    ...plan.finish(edits),
    caveats: [
      ...listCaveats(plan, [], [use]),
      ...weighUses([...lock.uses, ...lock.gaps], false),
      ...checkSignatures(move.widenings, lock.search),
    ],
  };
}
