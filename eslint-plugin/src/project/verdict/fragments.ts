/** Converts a file's analysis, which holds syntax nodes and traces, to plain data. */
import { relative, sep } from 'node:path';
import { EVIDENCE_TEXTS } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { joinLifetimes } from 'lockproof-engine/lifetimes';
import { distinct } from '../../support/groups.ts';
import type { FileLock } from '../../locks/index.ts';
import type { OpenFile } from '../interfaces.ts';
import { listUnusedAnnotations } from '../../semantic/syntax/annotations.ts';
import { describeBases, listUnfollowed, mergeBases } from './basis.ts';
import { findEscapes } from '../key-search/escapes.ts';
import { describeHelperCalls } from '../helpers/helper-callers.ts';
import { findSolePassedKey } from '../helpers/passed-key.ts';
import { fileOf, locate } from '../../semantic/sources.ts';
import type { Confidence, Gap, Location, LockFragment } from '../records/index.ts';
import { createGap } from '../records/texts.ts';
import { describeUses, listAcquirers, patternOfKey } from '../records/uses.ts';
import { listWritten } from '../records/written.ts';

/** The places where the engine gave up, each with the lock that it affects. */
export const listEngineGaps = tracked(({ locks, settings }: OpenFile) =>
  locks().analysis.gaps.flatMap(({ kind, site, detail }) => {
    const location = locate(site);
    return location
      ? { lock: locks().at(site), gap: createGap(kind, location, settings.language, detail) }
      : [];
  }),
);

/** The comments that declare a lock where the engine found none. */
export function listAnnotationGaps(file: OpenFile): Gap[] {
  const parsed = fileOf(file.facts().sourceCode.ast);
  const { locks, undecided } = file.locks();
  const calls = [...locks, ...undecided].flatMap(({ commands }) =>
    commands.flatMap(({ command }) => command.callStack),
  );
  return listUnusedAnnotations(parsed, calls).map((range) =>
    createGap('annotationUnused', parsed.lines.locate(file.path, range), file.settings.language),
  );
}

const firstCall = ({ acquire, releases, renewals, reads }: FileLock) =>
  acquire ?? releases[0] ?? renewals[0] ?? reads[0];

const patternOfLock = (lock: FileLock): string | null => firstCall(lock)?.pattern ?? findSolePassedKey(lock);

/** A key without a literal part is identified by its release, which several acquires may share. Null for any other key. */
export function findAnchor(lock: FileLock): Location | null {
  const first = firstCall(lock);
  return first && patternOfLock(lock) === null ? locate((lock.releases[0] ?? first).call) : null;
}

export const idOfAnchor = (
  root: string,
  { path, line, column }: Pick<Location, 'column' | 'line' | 'path'>,
): string => `${relative(root, path).replaceAll(sep, '/')}:${line}:${column}`;

export const idOfLock = ({ path, root }: OpenFile, lock: FileLock): string =>
  patternOfLock(lock) ?? idOfAnchor(root, findAnchor(lock) ?? { path, line: 0, column: 1 });

export const describeLock = (file: OpenFile, lock: FileLock): LockFragment =>
  mergeFragments({
    id: idOfLock(file, lock),
    keyPattern: patternOfLock(lock),
    key: firstCall(lock)?.key ?? '',
    ttlMs: lock.ttl?.ms ?? null,
    lifetime: lock.confidence === 'undecided' ? 'section' : lock.lifetime,
    confidence: lock.confidence,
    evidence: lock.evidence.map(({ name, site }) => ({
      name,
      message: EVIDENCE_TEXTS[name][file.settings.language],
      location: site && locate(site),
    })),
    uses: describeUses(file, lock.commands),
    acquirers: listAcquirers(lock.commands),
    helperCalls: describeHelperCalls(file, lock, patternOfKey),
    written: listWritten(lock.commands),
    defects:
      lock.confidence !== 'undecided' && lock.acquire && lock.releases.length > 0
        ? lock.sightings.map(({ defect }) => defect)
        : null,
    refutations: [],
    basis: describeBases(lock, file.settings.language),
    gaps: [
      ...listUnfollowed(lock, file.settings.language),
      ...listEngineGaps(file).flatMap((each) => (each.lock === lock ? each.gap : [])),
      ...findEscapes(file, lock),
    ],
  });

export const idOfLocation = ({ path, range }: Location): string => `${path}:${range[0]}:${range[1]}`;

export const compareLocations = (a: Location, b: Location): number =>
  a.path === b.path ? a.range[0] - b.range[0] : a.path < b.path ? -1 : 1;

const CONFIDENCES: readonly Confidence[] = ['confirmed', 'likely', 'undecided'];

const depthOfAcquire = ({ uses }: LockFragment): number =>
  Math.max(0, ...uses.flatMap(({ role, callStack }) => (role === 'acquire' ? callStack.length : [])));

/** Joins fragments of one lock. The most confident ones supply the evidence. */
export function mergeFragments(first: LockFragment, others: readonly LockFragment[] = []): LockFragment {
  const all = [first, ...others];
  const confidence =
    CONFIDENCES.find((level) => all.some((each) => each.confidence === level)) ?? 'undecided';
  const evidence = all.flatMap((each) => (each.confidence === confidence ? each.evidence : []));
  const uses = distinct(
    all.flatMap((each) => each.uses),
    (use) => [use, ...use.callStack.slice(0, 1)].map(idOfLocation).join(),
  );
  return {
    ...first,
    ttlMs: all.find(({ ttlMs }) => ttlMs !== null)?.ttlMs ?? null,
    lifetime: joinLifetimes(all.map((each) => ({ lifetime: each.lifetime, depth: depthOfAcquire(each) }))),
    confidence,
    defects: all.some(({ defects }) => defects)
      ? [...new Set(all.flatMap(({ defects }) => defects ?? []))]
      : null,
    acquirers: distinct(
      all.flatMap((each) => each.acquirers),
      ({ path, range, keyPattern }) => [path, range, keyPattern].join(),
    ),
    helperCalls: [...new Set(all.flatMap((each) => each.helperCalls))],
    written: [...new Set(all.flatMap((each) => each.written))],
    refutations: distinct(
      all.flatMap((each) => each.refutations),
      ({ defect }) => defect,
    ),
    evidence: distinct(evidence, ({ name }) => name),
    uses: uses.sort(
      (a, b) => Number(b.role === 'acquire') - Number(a.role === 'acquire') || compareLocations(a, b),
    ),
    basis: mergeBases(
      all.flatMap((each) => each.basis),
      uses,
    ),
    gaps: distinct(
      all.flatMap((each) => each.gaps),
      (gap) => gap.kind + idOfLocation(gap),
    ),
  };
}
