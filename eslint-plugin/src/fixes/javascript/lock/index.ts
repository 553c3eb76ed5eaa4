/** Fixes for the ownership of a lock: the whole lock where possible, otherwise the one command. */
import { TOKEN_DEFECTS } from 'lockproof-engine';
import type { Lock } from '../../../locks/index.js';
import { replyNode, type RedisCommand } from '../../../semantic/commands.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { mayImportRuntime } from '../../manifest.js';
import { attempt, decline, Obstacle, type Candidate, type Draft } from '../../plan/draft.js';
import { planLock, rewriteLock } from '../../plan/lock.js';
import { holderOf, outcomeAt } from '../../../semantic/reply-uses.js';
import { isReassigned } from '../../../semantic/variables.js';
import { identifyClient } from './client.js';
import { JavaScriptEmitter } from './emitter.js';
import { carryInLease, findSection, isValuePrivate, wrapInWithLock } from './lease.js';
import { makeAtomic } from './make-atomic.js';
import { existingRef, TokenPlan, type TokenRef } from './token.js';
import { findUses, type Use } from './uses.js';
import { PROJECT, WITH_TESTS, type Reach } from '../../../semantic/reach.js';
import type { OpenFile } from '../../../project/open-file.js';
import { outlineScript } from 'lockproof-engine/lua';

const hasValueFinding = (file: OpenFile, lock: Lock): boolean =>
  file
    .locks()
    .findingsOf(...TOKEN_DEFECTS)
    .some((one) => one.lock === lock);

function createEmitter(file: OpenFile, lock: Lock, reported: Node, reach: Reach): JavaScriptEmitter {
  return new JavaScriptEmitter(
    findUses(file, lock, reported),
    reported,
    reach,
    !hasValueFinding(file, lock) && (!lock.acquire || (lock.token.isOwn && !lock.token.followsFromKey)),
  );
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
  const emitter = attempt(() => createEmitter(file, lock, reported, reach));
  if (emitter instanceof Obstacle) {
    yield emitter;
    return;
  }
  // All holders store the same value. An atomic comparison would remove the finding but not the race.
  const hidesRace = !!lock.acquire && lock.token.followsFromKey && !hasValueFinding(file, lock);
  const plans = [
    () => planLock(emitter),
    () => (read && !hidesRace ? [attempt(() => makeCheckAtomic(emitter, reported, read))] : []),
  ];
  // A check that parses the value has to stay, and then the value that it read is the token at hand.
  if (emitter.uses.some((use) => use.role === 'readValue' && 'call' in use && use.call === read))
    plans.reverse();
  for (const plan of plans)
    for (const alwaysThrows of [false, true]) {
      emitter.alwaysThrows = alwaysThrows;
      yield* plan();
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
  const emitter = lock.acquire && createEmitter(file, lock, lock.acquire.call, PROJECT);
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
