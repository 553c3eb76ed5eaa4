/** Converts a file's analysis, which holds syntax nodes and traces, to plain data. */
import { blameSite, localSite } from 'lockproof-engine';
import { distinct } from '../groups.js';
import type { Lock, TracedCommand } from '../locks/index.js';
import type { OpenFile } from '../open-file.js';
import { findEscapes } from './escapes.js';
import { locate } from './parse/index.js';
import type { Confidence, Location, LockFragment, Role, Use } from './records.js';

const ROLES: Readonly<Record<string, Role>> = {
  delete: 'release',
  miss: 'release',
  extend: 'renew',
  read: 'readValue',
};

export function describeUse({ path }: OpenFile, { command, key }: TracedCommand): Use[] {
  const blamed = locate(blameSite(command, key));
  const location = blamed?.path === path ? blamed : locate(localSite(command));
  const callStack = [...new Set([command.site, localSite(command)])].flatMap((call) => locate(call) ?? []);
  const role = ROLES[command.effects.at(-1)?.kind ?? ''] ?? 'acquire';
  return location ? [{ ...location, role, callStack }] : [];
}

const firstCall = ({ acquire, releases, renewals, reads }: Lock) =>
  acquire ?? releases[0] ?? renewals[0] ?? reads[0];

/** A key without a literal part is identified by its release, which several acquires may share. */
export const idOfLock = ({ path }: OpenFile, lock: Lock): string =>
  firstCall(lock)?.pattern ?? `${path}:${(lock.releases[0] ?? firstCall(lock))?.call.range[0] ?? 0}`;

export const describeLock = (file: OpenFile, lock: Lock): LockFragment =>
  mergeFragments({
    id: idOfLock(file, lock),
    keyPattern: firstCall(lock)?.pattern ?? null,
    key: firstCall(lock)?.key ?? '',
    ttlMs: lock.ttl?.ms ?? null,
    confidence: lock.confidence,
    evidence: [],
    uses: lock.commands.flatMap((traced) => describeUse(file, traced)),
    gaps: findEscapes(file, lock),
  });

export const idOfLocation = ({ path, range }: Location): string => `${path}:${range[0]}:${range[1]}`;

export const compareLocations = (a: Location, b: Location): number =>
  a.path === b.path ? a.range[0] - b.range[0] : a.path < b.path ? -1 : 1;

const CONFIDENCES: readonly Confidence[] = ['confirmed', 'likely', 'undecided'];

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
    confidence,
    evidence: distinct(evidence, ({ name }) => name),
    uses: uses.sort(
      (a, b) => Number(b.role === 'acquire') - Number(a.role === 'acquire') || compareLocations(a, b),
    ),
    gaps: distinct(
      all.flatMap((each) => each.gaps),
      (gap) => gap.kind + idOfLocation(gap),
    ),
  };
}
