/** The fixes that rewrite a whole lock. */
import { outlineScript } from 'lockproof-engine/lua';
import type { FileLock } from '../../../locks/index.js';
import type { OpenFile } from '../../../project/open-file.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import { PROJECT, WITH_TESTS, type Reach } from '../../../semantic/reach.js';
import type { Node } from '../../../support/types.js';
import { mayImportRuntime } from '../../manifest.js';
import { catchObstacle, Obstacle, type Candidate, type Draft } from '../../plan/draft.js';
import { planLock, rewriteLock } from '../../plan/lock.js';
import { publishStage } from '../../plan/stages.js';
import { identifyClient } from '../command/client.js';
import { findRefusal } from './early-refusal.js';
import { JavaScriptEmitter } from './emitter.js';
import { descriptionOf } from '../../../project/description/lock.js';
import { scriptTextOf } from '../../../project/description/uses/roles.js';
import { isPaired, outlineSites, pairedSitesOf } from '../../../project/description/sites/index.js';
import { carryInLease, matchInlineLock, isValuePrivate, type Section } from './lease.js';
import type { TokenPlan } from './plan.js';

/** Lazily, best first. A later candidate is asked for only if no earlier one was safe. */
export function* fixOwnership(file: OpenFile, lock: FileLock, reported: Node): Generator<Candidate> {
  const refusal = findRefusal(file, lock, reported);
  if (refusal) {
    yield refusal;
    return;
  }
  const drafts: Draft[] = [];
  function* plan(reach: Reach, { keepsRedisErrors = false } = {}): Generator<Candidate> {
    const emitter = catchObstacle(() => {
      const facts = descriptionOf(file, lock, reach);
      publishStage('describe', () => ({
        sites: outlineSites(facts.all.flatMap((site) => (isPaired(site) ? pairedSitesOf(site) : site))),
        value: facts.value,
        readers: facts.findReaders(),
        gaps: facts.gaps,
      }));
      return new JavaScriptEmitter(facts, reported, keepsRedisErrors);
    });
    for (const candidate of emitter instanceof Obstacle
      ? [emitter]
      : planLock(emitter, emitter.listCarriers())) {
      if (candidate && !(candidate instanceof Obstacle)) drafts.push(candidate);
      yield candidate;
    }
  }
  for (const reach of [PROJECT, WITH_TESTS]) {
    yield* plan(reach);
    // The verifier may have seen a caller that depends on the release's error.
    if (drafts.length > 0) yield* plan(reach, { keepsRedisErrors: true });
    if (!drafts.some(({ caveats }) => caveats?.some(({ change }) => change === 'testsSignature'))) return;
  }
}

/** Replaces a lock by the runtime's own: a lease, or `withLock`. */
export function swapInRuntime(
  file: OpenFile,
  lock: FileLock,
  form: 'useLease' | 'useWithLock',
  write: (section: Section) => TokenPlan | null = carryInLease,
): Draft | null {
  if (form === 'useWithLock' && !mayImportRuntime(file)) return null;
  const emitter =
    lock.acquire && new JavaScriptEmitter(descriptionOf(file, lock, PROJECT), lock.acquire.call);
  const section = emitter && matchInlineLock(emitter.sites);
  if (!section || !isValuePrivate(section) || !onlyDeletes(section.release.command)) return null;
  if (identifyClient(section.acquire.command).certainty === 'guessed' && form === 'useWithLock') return null;
  const plan = write(section);
  const draft = plan && rewriteLock(emitter, plan);
  return draft && { ...draft, title: form, caveats: [...(draft.caveats ?? []), { change: 'runtimeErrors' }] };
}

/** A DEL of further keys has to stay, as has a script that does more than GET and DEL. */
const onlyDeletes = (command: RedisCommand): boolean =>
  command.op === 'script'
    ? outlineScript(scriptTextOf(command))?.commands.length === 2
    : command.keys.length === 1;
