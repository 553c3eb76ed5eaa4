/** Selects the requests that could print something new after a fix although they have lost no lock, and has the engine run them. */
import { chainOf, isPaired, withCallers, type Site } from '../../project/description/sites/index.ts';
import { searchSites } from '../../project/description/sites/origins.ts';
import { listPrecautions } from '../../project/description/sites/precautions.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { outcomeAt } from '../../semantic/flow/reply-uses.ts';
import { fileOf } from '../../semantic/sources.ts';
import { closureOf } from '../../support/groups.ts';
import type { Node } from '../../support/types.ts';
import type { FixRequest } from '../request.ts';
import type { Caveat, Draft } from '../draft/index.ts';
import { listCallersOf } from './obligations.ts';
import { spanBeforeFix, type Verifiers } from '../draft/verify.ts';

type Subject = Pick<FixRequest, 'file' | 'lock'>;

const doubtOutput = (site: Node): Caveat => ({ change: 'printsWithoutRace', at: spanBeforeFix(site) });

export function verifyOutput(subject: Subject, draft: Draft, verifiers: Verifiers): Caveat[] {
  const { precautions, requests } = listCallsWithoutLock(subject, draft, verifiers);
  const ofRequests = requests.flatMap(({ call }) => verifiers.forNode(call) ?? []);
  return [
    ...[...new Set([...verifiers.changed, ...ofRequests])].flatMap((one) => one.findNewOutput() ?? []),
    ...precautions.flatMap((site) => (isSilent(site, verifiers) ? [] : site.call)),
  ].map(doubtOutput);
}

/** Go, Java and Python have no search for sites. So each file is run that names an edited helper, or a function that a run has led there. */
export function verifyOutputOfCallers(file: OpenFile, verifiers: Verifiers): Caveat[] {
  const [own] = verifiers.changed;
  const listCallers = (path: string): string[] => {
    const stacks = ((path === file.path ? file : file.open(path))?.locks().commands ?? [])
      .map(({ command }) => command.callStack)
      .filter((calls) => own && calls.some(own.fixed.isInEditedFunction));
    return [...new Set(stacks.flat())]
      .flatMap(listCallersOf)
      .filter((caller) => !file.project.isTest(caller));
  };
  return closureOf([file.path], listCallers)
    .flatMap((path) => (path === file.path ? [] : (file.open(path) ?? [])))
    .flatMap((caller) => verifiers.forCaller(caller).findNewOutput() ?? [])
    .map(doubtOutput);
}

/** The calls of an edited release that may be made without the lock. They have to be run, even in a file that the fix leaves alone. */
function listCallsWithoutLock(
  { file, lock }: Subject,
  { moved }: Draft,
  { changed: [own] }: Verifiers,
): Record<'precautions' | 'requests', Site[]> {
  if (!lock || !own) return { precautions: [], requests: [] };
  const isEdited = (site: Site): boolean =>
    chainOf(site).some(({ call }) => own.fixed.isInEditedFunction(call));
  const all = searchSites(file, lock);
  // The move of one request leaves a blind command to the others.
  const releases = all.filter(({ use }) => use.role === 'release' && (!moved || use.value));
  return {
    precautions: releases.flatMap((release) => listPrecautions(release, { file, all })).filter(isEdited),
    requests: releases
      .flatMap(listDoubtfulSites)
      .filter((site) => isEdited(site) && !file.project.isTest(fileOf(site.call).path)),
  };
}

/** Where the paths to a release meet their acquire. If the search has found none on a path, any of its callers may have one. */
function listDoubtfulSites(site: Site): Site[] {
  if (site.partners.length > 0) return isOnlyReleaseOfHolder(site) ? [] : [site];
  return isPaired(site) ? (site.helper?.callers ?? []).flatMap(listDoubtfulSites) : withCallers(site);
}

/** True if a request gets here only after its acquire has succeeded, and has no other release. */
const isOnlyReleaseOfHolder = (site: Site): boolean =>
  site.partners.every(
    (acquire) =>
      outcomeAt(site.call, acquire.call) === true &&
      acquire.partners.every((other) => other.call === site.call || other.use.role !== 'release'),
  );

function isSilent({ call, inner, use }: Site, verifiers: Verifiers): boolean {
  // Without the key, a check in the client skips the command.
  const first = inner ? call : (use.guard?.read.call ?? call);
  return verifiers.forNode(call)?.followPrecaution(first) === 'silent';
}
