/** Fixes for the ownership of a lock: the whole lock where possible, otherwise the one command. */
import { TOKEN_DEFECTS, type BasisName, type Defect } from 'lockproof-engine';
import type { Lock } from '../../../locks/index.js';
import { replyNode, type RedisCommand } from '../../../semantic/commands.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { mayImportRuntime } from '../../manifest.js';
import { attempt, decline, Obstacle, type Candidate, type Draft } from '../../plan/draft.js';
import { planLock, rewriteLock } from '../../plan/lock.js';
import { holderOf, outcomeAt } from '../../../semantic/reply-uses.js';
import { isReassigned } from '../../../semantic/variables.js';
import { identifyClient } from './client.js';
import { JavaScriptEmitter, type LockFacts } from './emitter.js';
import { perAcquisitionClass } from './route/field.js';
import { RouteRecord } from './route/record.js';
import { isPaired } from './route/sites.js';
import { findRequests } from './route/requests.js';
import { once } from '../../../support/once.js';
import { carryInLease, findSection, isValuePrivate, wrapInWithLock } from './lease.js';
import { makeAtomic } from './make-atomic.js';
import { existingRef, TokenPlan, type TokenRef } from './token.js';
import { findUses, type KeyUses, type Use } from './uses.js';
import { PROJECT, WITH_TESTS, type Reach } from '../../../semantic/reach.js';
import type { OpenFile } from '../../../project/open-file.js';
import { outlineScript } from 'lockproof-engine/lua';

const findingOf = (file: OpenFile, lock: Lock, ...defects: readonly Defect[]): Node | null =>
  file
    .locks()
    .findingsOf(...defects)
    .find((one) => one.lock === lock)?.act.call ?? null;

const hasValueFinding = (file: OpenFile, lock: Lock): boolean => !!findingOf(file, lock, ...TOKEN_DEFECTS);

/** The findings of one lock share its uses, and so the search for its requests. */
const factsByUses = once<KeyUses, Map<Reach, LockFacts>>(() => new Map());

function factsOf(file: OpenFile, lock: Lock, reach: Reach): LockFacts {
  const found = findUses(file, lock);
  const known = factsByUses(found).get(reach);
  if (known) return known;
  const search = { reach, record: new RouteRecord(file) };
  const isAccepted = !hasValueFinding(file, lock) && !(lock.acquire && lock.token.followsFromKey);
  const all = findRequests(found.uses, search);
  // One id for the process is enough only while its requests do not overlap, and a request can have its own.
  const restsOn = (basis: BasisName): boolean =>
    lock.bases.some(({ name }) => name === basis) &&
    all.some((site) => site.use.role === 'release' && isPaired(site));
  const isShared = restsOn('objectPerRequest') && !perAcquisitionClass(all);
  const value = {
    isAccepted,
    isUnique: isAccepted && (!lock.acquire || lock.token.isOwn) && !restsOn('singleHolder') && !isShared,
    isShared,
    isMisplaced:
      !!findingOf(file, lock, 'sharedSlot') &&
      !findingOf(
        file,
        lock,
        ...TOKEN_DEFECTS.filter((defect) => defect !== 'sharedSlot' && defect !== 'lostRelease'),
      ),
    plainSet: findingOf(file, lock, 'checkThenSet', 'setWithoutNx') && (lock.acquire?.call ?? null),
  };
  const facts = { ...found, all, search, value };
  factsByUses(found).set(reach, facts);
  return facts;
}

/** @param read the GET of a client-side check, which can be made atomic whatever the lock stores */
export function* fixOwnership(
  file: OpenFile,
  lock: Lock,
  reported: Node,
  read?: CallExpression,
): Generator<Candidate> {
  let breaksTests = false;
  for (const candidate of planOwnership(file, lock, reported, PROJECT, read)) {
    breaksTests ||=
      !(candidate instanceof Obstacle) &&
      !!candidate?.caveats?.some(({ change }) => change === 'testsSignature');
    yield candidate;
  }
  if (breaksTests) yield* planOwnership(file, lock, reported, WITH_TESTS);
}

function* planOwnership(
  file: OpenFile,
  lock: Lock,
  reported: Node,
  reach: Reach,
  read?: CallExpression,
): Generator<Candidate> {
  const create = (alwaysThrows: boolean): JavaScriptEmitter | Obstacle =>
    attempt(() => new JavaScriptEmitter(factsOf(file, lock, reach), reported, alwaysThrows));
  const first = create(false);
  if (first instanceof Obstacle) {
    yield first;
    return;
  }
  // All holders store the same value. An atomic comparison would remove the finding but not the race.
  const hidesRace =
    !!lock.acquire && (lock.token.followsFromKey || first.value.isShared) && !hasValueFinding(file, lock);
  const plans: ((emitter: JavaScriptEmitter) => Iterable<Candidate>)[] = [
    planLock,
    (emitter) => (read && !hidesRace ? [attempt(() => makeCheckAtomic(emitter, reported, read))] : []),
  ];
  // A check that parses the value has to stay, and then the value that it read is the token at hand.
  if (first.uses.some((use) => use.role === 'readValue' && 'call' in use && use.call === read))
    plans.reverse();
  for (const plan of plans) {
    let hasDraft = false;
    for (const candidate of plan(first)) {
      hasDraft ||= !!candidate && !(candidate instanceof Obstacle);
      yield candidate;
    }
    // The verifier may have seen a caller that depends on the release's error.
    const throwing = hasDraft && create(true);
    if (throwing && !(throwing instanceof Obstacle)) yield* plan(throwing);
  }
}

function makeCheckAtomic(emitter: JavaScriptEmitter, reported: Node, read: CallExpression): Draft | null {
  const use = emitter.sites.find(({ call }) => call === reported)?.use;
  if (!use) return null;
  if (use.wrappers.length > 0 && emitter.all.some((site) => site.use.role === 'acquire' && !site.use.value))
    return null;
  const plan = new TokenPlan();
  const token = use.guard?.owner ? existingRef(use.guard.owner, use.call) : referToValueRead(use, read);
  plan.refs.set(use, token);
  plan.comparesReply = !use.guard?.owner;
  return emitter.finish(
    makeAtomic(plan, use.guard?.owner ? use : { ...use, guard: null }, token, emitter),
    plan,
  );
}

/** Whatever the code concluded from the value holds as long as that value is still there. */
function referToValueRead({ command, call, wrappers }: Use, read: CallExpression): TokenRef {
  const variable = holderOf(replyNode(read));
  const [name] = variable?.identifiers ?? [];
  if (command.value) decline('newValue', call);
  // Upstash and wrappers return what they have parsed.
  if (
    !variable ||
    !name ||
    isReassigned(variable) ||
    wrappers.length > 0 ||
    identifyClient(command).library === 'upstash'
  )
    decline('ownerRead', read);
  return { text: name.name, isString: true, isNullable: outcomeAt(call, read) !== true };
}

/** Replaces a lock by the runtime's own: a lease, or `withLock`. */
export function swapInRuntime(file: OpenFile, lock: Lock, form: 'useLease' | 'useWithLock'): Draft | null {
  if (form === 'useWithLock' && !mayImportRuntime(file)) return null;
  const emitter = lock.acquire && new JavaScriptEmitter(factsOf(file, lock, PROJECT), lock.acquire.call);
  const section = emitter && findSection(emitter.sites);
  if (!section || !isValuePrivate(section) || !onlyDeletes(section.release.command)) return null;
  if (identifyClient(section.acquire.command).certainty === 'guessed' && form === 'useWithLock') return null;
  const plan = form === 'useLease' ? carryInLease(section) : wrapInWithLock(section);
  const draft = plan && rewriteLock(emitter, plan);
  return draft && { ...draft, title: form, caveats: [...(draft.caveats ?? []), { change: 'runtimeErrors' }] };
}

/** A script that does more than GET and DEL has to stay. */
export const onlyDeletes = (command: RedisCommand): boolean =>
  command.op !== 'script' || outlineScript(command.script?.text ?? '')?.commands.length === 2;
