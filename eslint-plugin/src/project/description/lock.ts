/** Collects what a fix needs to know about a lock: its uses, its requests, and whether its value can stay. */
import { TOKEN_DEFECTS, type BasisName, type Defect } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import type { FileLock } from '../../locks/index.ts';
import type { Reach } from '../../semantic/reach.ts';
import { fileOf } from '../../semantic/sources.ts';
import { getOrInsert } from '../../support/groups.ts';
import type { Node } from '../../support/types.ts';
import type { OpenFile } from '../interfaces.ts';
import { isTokenJudgedAtCallers } from '../helpers/token-callers.ts';
import type { Search } from './sites/callers.ts';
import { isPaired, listAcquiring, type Site } from './sites/index.ts';
import { perAcquisitionClass } from './sites/own-object.ts';
import { RouteRecord } from './sites/record.ts';
import { findRequests } from './sites/requests.ts';
import { outlivesRequest } from './sites/shared-state.ts';
import { findUses, type JavaScriptUse, type KeyUses } from './uses/index.ts';

/** What is known about a lock before any finding is looked at. */
export interface LockDescription {
  readonly file: OpenFile;
  /** Every acquire, release and renewal of the key. */
  readonly all: readonly Site[];
  readonly search: Search;
  readonly value: {
    /** True if it differs between acquisitions. */
    readonly isUnique: boolean;
    /** True if no checker objects to it. That is enough for a leader, whose id may come from outside. */
    readonly isAccepted: boolean;
    /** True if each acquire has its own, but keeps it where the next one overwrites it. */
    readonly isMisplaced: boolean;
    /** The acquire, if the traces show that it has no NX. */
    readonly plainSet: Node | null;
  };
}

/** The findings of one lock share its uses, and so the search for its requests. */
const factsByUses = tracked<KeyUses, Map<Reach, KeyUses & LockDescription>>(() => new Map());

/** The description from every use that the search for the key finds. */
export function descriptionOf(file: OpenFile, lock: FileLock, reach: Reach): KeyUses & LockDescription {
  const found = findUses(file, lock);
  const describe = () => ({ ...found, ...describeFromUses(file, lock, found.uses, reach) });
  return getOrInsert(factsByUses(found), reach, describe);
}

export function describeFromUses(
  file: OpenFile,
  lock: FileLock,
  uses: readonly JavaScriptUse[],
  reach: Reach,
): LockDescription {
  const search = { reach, record: new RouteRecord(file) };
  const all = findRequests(uses, search);
  return { file, all, search, value: describeValue(file, lock, all) };
}

/** Under these, two requests would share the token if they overlapped in one object. */
const RESTS_ON_NO_OVERLAP: readonly BasisName[] = ['objectPerRequest', 'overlapNotFollowed'];
const ASSUMES_OWN_TOKEN: readonly BasisName[] = ['calledOnce', 'callerToken', 'tokenNotShared'];

const SLOT_DEFECTS: ReadonlySet<Defect> = new Set(['lostRelease', 'sharedSlot']);

/** A file that only releases does not see what is stored. The runs of the acquire's file, or of a caller's, do. */
function storesFaultyToken({ call }: Site, file: OpenFile): boolean {
  const locks = file.open(fileOf(call).path)?.locks();
  return !!locks
    ?.findingsOf(...TOKEN_DEFECTS)
    .some(({ lock }) => lock.commands.some(({ command }) => command.callStack.includes(call)));
}

function describeValue(file: OpenFile, lock: FileLock, sites: readonly Site[]): LockDescription['value'] {
  const { acquire, token, bases } = lock;
  const defectsAmong = (...defects: readonly Defect[]): Defect[] =>
    file
      .locks()
      .findingsOf(...defects)
      .flatMap((one) => (one.lock === lock ? one.defect : []));
  const defects = defectsAmong(...TOKEN_DEFECTS);
  // An id of the process or of an object is enough only while requests do not overlap, and a request can have its own.
  const restsOn = (basis: BasisName): boolean =>
    bases.some(({ name }) => name === basis) &&
    sites.some((site) => site.use.role === 'release' && isPaired(site));
  const isAccepted = defects.length === 0 && !(acquire && token.followsFromKey);
  const isShared =
    (RESTS_ON_NO_OVERLAP.some(restsOn) || (ASSUMES_OWN_TOKEN.some(restsOn) && sites.some(outlivesRequest))) &&
    !perAcquisitionClass(sites);
  // Only callers in the project can show that an argument is unique, and they have had no reason to if no release compares it.
  const isCompared = sites.some(({ use }) => use.role === 'release' && use.value);
  const isUnproven = restsOn('callerToken') && !(isCompared && isTokenJudgedAtCallers(file, lock));
  const isOwn = acquire ? token.isOwn : !listAcquiring(sites).some((site) => storesFaultyToken(site, file));
  return {
    isAccepted,
    isUnique: isAccepted && isOwn && !restsOn('singleHolder') && !isShared && !isUnproven,
    isMisplaced: defects.includes('sharedSlot') && defects.every((defect) => SLOT_DEFECTS.has(defect)),
    plainSet: acquire && defectsAmong('checkThenSet', 'setWithoutNx').length > 0 ? acquire.call : null,
  };
}
