/**
 * A fault that lies wholly in a helper is reported there, once. The run of each caller shows it again, which makes the caller's lock
 * wrong, but a caller gets a finding only for what it adds.
 */
import { BASES, obligationRefutedBy, type Defect, type Finding } from 'lockproof-engine';
import { analyzeScript, effectName, keyName, type ScriptEffect } from 'lockproof-engine/lua';
import { contains } from 'lockproof-engine/syntax';
import type { FileLock } from '../../locks/index.js';
import { findFile, locate, spanOf } from '../../semantic/sources.js';
import { placeOf } from '../../semantic/syntax/place.js';
import type { Node, Span } from '../../support/types.js';
import { attempt } from '../../workspace/errors.js';
import { defineQuery } from '../cache/queries.js';
import { modelOf } from '../cache/source-file.js';
import { listUserFiles } from '../helpers/user-files.js';
import type { OpenFile } from '../interfaces.js';

/**
 * The engine places these defects in the analysed file, so a place inside a helper becomes the helper's call. Each row names the place
 * that has to change. The other defects are placed in their helper from the start, or are about what a caller does with a result.
 */
const FAULTY_PLACES: Partial<Record<Defect, 'counterpart' | 'release' | 'site'>> = {
  abandonedWait: 'site',
  exitsLocked: 'site',
  otherKeyReleased: 'site',
  privateKey: 'site',
  purgedLock: 'site',
  releasedOnTimeout: 'counterpart',
  waitExceedsTtl: 'site',
  workOutsideLock: 'release',
  wrongUnit: 'site',
};

function findFaultyPlace({ defect, site, details }: Finding): Node | null | undefined {
  const name = FAULTY_PLACES[defect];
  return name && (name === 'site' ? site : details?.[name]);
}

/** The same for the nodes of two parses of a file. */
export const idOfNode = (node: Node): string => `${findFile(node)?.path ?? ''} ${node.range.join()}`;

/** True if a helper has the report of this fault. */
export function repeatsHelper(file: OpenFile, finding: Finding): boolean {
  if (file.language) return false;
  const { defect, keyState, details, baselineTrace } = finding;
  const someHelper = (calls: readonly Node[], test: (helper: OpenFile) => boolean): boolean =>
    [...new Set(calls.flatMap((call) => findFile(call)?.path ?? []))].some((path) => {
      const helper = path === file.path ? file : file.project.isChecked(path) && file.open(path);
      return !!helper && attempt(() => test(helper)) === true;
    });
  const listAdopted = SHOWN_BY_CALLERS[defect];
  const cause =
    listAdopted &&
    file
      .locks()
      .findingsOf(defect)
      .find((each) => each.finding === finding)?.cause;
  if (cause)
    return someHelper([cause], (helper) =>
      listAdopted(helper).some(({ node }) => idOfNode(node) === idOfNode(cause)),
    );
  const place = findFaultyPlace(finding);
  if (!place) return false;
  const calls = keyState.acquire.callStack;
  // A TTL is reported at its argument.
  const isPlace = (call: Node): boolean => (defect === 'wrongUnit' ? contains(call, place) : call === place);
  const commands = place === details?.release ? baselineTrace.commands : [keyState.acquire];
  const isAtHelperCall = commands.some(({ callStack }) => callStack.slice(1).some(isPlace));
  return someHelper(isAtHelperCall ? calls : [place], (helper) => {
    const { analysis, findingsOf } = helper.locks();
    return analysis.sightings.some(
      (own) =>
        (own.defect === defect || (defect === 'workOutsideLock' && returnsRunningWork(own))) &&
        own.site !== finding.site &&
        (isAtHelperCall || findFaultyPlace(own) === place) &&
        startsInHelperOf(own, calls) &&
        ['confirmed', finding.confidence].includes(own.confidence) &&
        findingsOf(own.defect).some((reported) => reported.finding.site === own.site),
    );
  });
}

/** In its own run, a helper with `return work()` before its `finally` has this defect. Every preset reports it. */
const returnsRunningWork = ({ defect, site }: Finding): boolean =>
  defect === 'unawaitedWork' && site.parent?.type === 'ReturnStatement';

/** True if a run has started at a function that the calls go through. It knew none of their arguments, so its defect needs none. */
const startsInHelperOf = ({ keyState: { acquire } }: Finding, calls: readonly Node[]): boolean =>
  acquire.callStack.length < calls.length &&
  acquire.callStack.map(idOfNode).join() === calls.slice(0, acquire.callStack.length).map(idOfNode).join();

interface HiddenRefusal {
  readonly lock: FileLock;
  /** The call in the helper whose result is the last to tell of the refusal. */
  readonly node: Node;
  /** The calls of the helper whose requests then work without the lock. */
  readonly callers: readonly Span[];
}

/**
 * A helper may give up after some attempts, and return as if it held the lock. Its own run has no work to let through, and so says
 * nothing about a refusal. The fault is the helper's if the runs of all its callers show it at the same place.
 */
export const listHiddenRefusals = (file: OpenFile): HiddenRefusal[] =>
  (file.language ? [] : file.locks().locks).flatMap((lock) => {
    const isJudged =
      lock.bases.some(({ name }) => BASES[name].obligations.includes('excludes')) ||
      lock.sightings.some(({ defect }) => obligationRefutedBy(defect) === 'excludes');
    if (isJudged || lock.confidence !== 'confirmed') return [];
    const callers = listCallers(file, lock);
    const isLostAt = (call: Node): boolean =>
      callers.every(({ sightings }) =>
        sightings.some(
          ({ defect, confidence, site }) =>
            defect === 'uncheckedAcquire' && confidence === 'confirmed' && isAt(site, call),
        ),
      );
    const node = callers.length > 0 && listAcquireCalls(file, lock).find(isLostAt);
    return node ? { lock, node, callers: callers.map(({ call }) => call) } : [];
  });

interface IdleScript extends Pick<Sighted, 'fault' | 'expires'> {
  readonly node: Node;
}

/** Only a caller shows that a script which changes no lock is meant as the release. The fault lies in the helper that has its text. */
export function listIdleScripts(file: OpenFile): IdleScript[] {
  const reported = file
    .locks()
    .findingsOf('failedRelease')
    .map(({ finding }) => finding.site);
  return (file.language ? [] : file.facts().commands).flatMap(({ call: node, script }) => {
    if (!script || reported.includes(node) || !mayBeIdleRelease(script.text)) return [];
    const sighted = listAcquiresOfUsers(file, [node]).flatMap(({ sightings }) =>
      sightings.filter(
        ({ defect, confidence, site, isOfUsualRun }) =>
          defect === 'failedRelease' && confidence === 'confirmed' && isOfUsualRun && isAt(site, node),
      ),
    );
    return sighted.slice(0, 1).map(({ fault, expires }) => ({ node, fault, expires }));
  });
}

/** Spares the analysis of the callers for a script that writes, and for one that is a plain compare-and-delete. */
function mayBeIdleRelease(script: string): boolean {
  const { effects, acquisitions } = analyzeScript(script);
  const isDoubtfulDelete = (effect: ScriptEffect): boolean =>
    effectName(effect) === 'deletes' && (effect.guard === 'unguarded' || !keyName(effect).startsWith('KEYS'));
  return acquisitions.length === 0 && effects.every(isDoubtfulDelete);
}

/** The defects that a helper reports although only the runs of its callers show them. */
const SHOWN_BY_CALLERS: Partial<Record<Defect, (helper: OpenFile) => readonly { node: Node }[]>> = {
  failedRelease: listIdleScripts,
  uncheckedAcquire: listHiddenRefusals,
};

/** A helper's own run does not know a timeout that its callers pass, or leave to a default. Their runs may all show a decision. */
export function isDeliberateForCallers(file: OpenFile, lock: FileLock, finding: Finding): boolean {
  const ofCallers = [
    ...lock.sightings.filter(({ keyState }) => startsInHelperOf(finding, keyState.acquire.callStack)),
    ...listCallers(file, lock).flatMap(({ sightings }) => sightings),
  ].filter(({ defect }) => defect === finding.defect);
  return ofCallers.length > 0 && ofCallers.every(({ confidence }) => confidence === 'likely');
}

/** The calls of a file that lead to a lock's acquire. */
const listAcquireCalls = ({ path }: OpenFile, { acquire, commands }: FileLock): Node[] =>
  commands
    .flatMap(({ command: { callStack } }) => (acquire && callStack.includes(acquire.call) ? callStack : []))
    .filter((call) => findFile(call)?.path === path);

/** The acquires of other files that go through that of a lock. */
function listCallers(file: OpenFile, lock: FileLock): Acquire[] {
  const own = lock.acquire?.call;
  return listAcquiresOfUsers(file, listAcquireCalls(file, lock)).filter(
    ({ through }) => own && through.some((call) => isAt(call, own)),
  );
}

/** The acquires of the other files that name a function around one of the calls. */
function listAcquiresOfUsers(file: OpenFile, calls: readonly Node[]): Acquire[] {
  const users = [...new Set(file.settings.imports ? calls : [])].flatMap((call) =>
    placeOf(call).names.flatMap((name) => listUserFiles(call, name)),
  );
  return [...new Set(users)]
    .filter(file.project.isChecked)
    .flatMap((path) => listAcquires(modelOf(file), path));
}

const isAt = ({ path, range }: Span, node: Node): boolean => `${path} ${range.join()}` === idOfNode(node);

interface Sighted extends Pick<Finding, 'confidence' | 'defect'> {
  readonly site: Span;
  readonly fault: NonNullable<Finding['details']>['fault'] | undefined;
  /** True if the key has a TTL. */
  readonly expires: boolean;
  /** False if it takes a fault or a later request to show the defect. */
  readonly isOfUsualRun: boolean;
}

interface Acquire {
  readonly call: Span;
  /** The calls that lead to its command, in all files. */
  readonly through: readonly Span[];
  readonly sightings: readonly Sighted[];
}

const listAcquires = defineQuery('acquires', (model, path: string): Acquire[] => {
  const locks = attempt(
    () => (model.files.mayContainLock(path) ? model.open(path) : null)?.locks().locks ?? [],
  );
  return (locks instanceof Error ? [] : locks).flatMap(({ acquire, commands: [first], sightings }) =>
    acquire && first
      ? {
          call: spanOf(acquire.call),
          through: first.command.callStack.flatMap((call) => locate(call) ?? []),
          sightings: sightings.map(({ defect, confidence, site, details, keyState, faultTrace }) => ({
            defect,
            confidence,
            site: spanOf(site),
            fault: details?.fault,
            expires: !!keyState.expiry,
            isOfUsualRun: !faultTrace,
          })),
        }
      : [],
  );
});
