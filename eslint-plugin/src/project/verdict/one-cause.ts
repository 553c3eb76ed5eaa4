/**
 * A fault that lies wholly in a helper is reported there, once. The run of each caller shows it again, which makes the caller's lock
 * wrong, but a caller gets a finding only for what it adds.
 */
import type { Defect, Finding } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import type { FileLock } from '../../locks/index.ts';
import { findFile } from '../../semantic/sources.ts';
import type { Node } from '../../support/types.ts';
import { attempt } from '../../workspace/errors.ts';
import { isReportedAtHome } from './adopted.ts';
import { idOfNode, listCallers } from './caller-runs.ts';
import type { OpenFile } from '../interfaces.ts';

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

/** True if a helper has the report of this fault. */
export function repeatsHelper(file: OpenFile, finding: Finding): boolean {
  if (file.language) return false;
  const { defect, home, keyState, details, baselineTrace } = finding;
  const someHelper = (calls: readonly Node[], test: (helper: OpenFile) => boolean): boolean =>
    [...new Set(calls.flatMap((call) => findFile(call)?.path ?? []))].some((path) => {
      const helper = path === file.path ? file : file.project.isChecked(path) && file.open(path);
      return !!helper && attempt(() => test(helper)) === true;
    });
  if (home && home !== finding.site && someHelper([home], (helper) => isReportedAtHome(helper, defect, home)))
    return true;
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

/** A helper's own run does not know a timeout that its callers pass, or leave to a default. Their runs may all show a decision. */
export function isDeliberateForCallers(file: OpenFile, lock: FileLock, finding: Finding): boolean {
  const ofCallers = [
    ...lock.sightings.filter(({ keyState }) => startsInHelperOf(finding, keyState.acquire.callStack)),
    ...listCallers(file, lock).flatMap(({ sightings }) => sightings),
  ].filter(({ defect }) => defect === finding.defect);
  return ofCallers.length > 0 && ofCallers.every(({ confidence }) => confidence === 'likely');
}
