/**
 * Some faults lie in a helper, although only a caller's run shows them. Taken by themselves, `lock(id)` and `unlock(id, token)` may well
 * add different prefixes to their keys. The engine names the home of such a fault, and the helper's file adopts the report.
 */
import { BASES, listUnmatchedReleases, obligationRefutedBy, type Defect } from 'lockproof-engine';
import { analyzeScript, effectName, keyName, type ScriptEffect } from 'lockproof-engine/lua';
import type { FileLock } from '../../locks/index.ts';
import { findFile } from '../../semantic/sources.ts';
import { distinct } from '../../support/groups.ts';
import type { Node } from '../../support/types.ts';
import type { OpenFile } from '../interfaces.ts';
import { describeRun, idOfNode, listAcquireCalls, listRunsOfUsers, type Sighted } from './caller-runs.ts';

export interface Adopted<D extends Defect> extends Pick<Sighted, 'expires' | 'fault' | 'values'> {
  readonly defect: D;
  readonly node: Node;
}

/** A fault is the helper's if each caller that comes to its home shows it. */
export function listAdopted<D extends Defect>(file: OpenFile, defect: D): Adopted<D>[] {
  if (file.language) return [];
  const { locks, analysis } = file.locks();
  const ofUsers = listRunsOfUsers(file, listDoubtfulCalls(file));
  const own = locks.filter(({ sightings }) => sightings.some(({ home }) => home)).map(describeRun);
  const sighted = [...own, ...ofUsers]
    .flatMap(({ sightings }) => sightings)
    .filter((each) => each.defect === defect && each.confidence === 'confirmed' && each.home);
  return distinct(sighted, ({ home }) => home).flatMap(({ home = '', fault, expires, values }) => {
    const node = analysis.traces
      .flatMap(({ run }) => [...run.reachedCalls])
      .find((call) => findFile(call)?.path === file.path && idOfNode(call) === home);
    const alike = sighted.filter((each) => each.home === home);
    const isShownByAll = ofUsers.every(
      ({ through, sightings }) => !through.includes(home) || sightings.some((each) => alike.includes(each)),
    );
    return node && isShownByAll && !hasOwnFinding(file, defect, home)
      ? { defect, node, fault, expires, values }
      : [];
  });
}

export const isReportedAtHome = (helper: OpenFile, defect: Defect, home: Node): boolean =>
  hasOwnFinding(helper, defect, idOfNode(home)) ||
  listAdopted(helper, defect).some(({ node }) => idOfNode(node) === idOfNode(home));

const hasOwnFinding = (file: OpenFile, defect: Defect, home: string): boolean =>
  file
    .locks()
    .analysis.findings.some(
      (own) =>
        own.confidence === 'confirmed' &&
        own.defect !== 'unawaitedWork' &&
        idOfNode(own.site) === home &&
        obligationRefutedBy(own.defect) === obligationRefutedBy(defect),
    );

/** The calls that the helper's own runs leave in doubt. A right helper has none, so its callers need no analysis for its sake. */
function listDoubtfulCalls(file: OpenFile): Node[] {
  const { locks, analysis } = file.locks();
  return [
    ...locks.filter(isInDoubt).flatMap(listAcquireCalls),
    ...listUnmatchedReleases(analysis).flatMap(({ callStack }) => callStack),
    ...file.facts().commands.flatMap(({ call, script }) => (script && isDoubtful(script.text) ? call : [])),
  ];
}

/** True if the lock's own runs have not seen how it excludes other requests, or have seen no release. */
function isInDoubt({ confidence, bases, sightings }: FileLock): boolean {
  const names = bases.map(({ name }) => name);
  const isJudged =
    names.some((name) => BASES[name].obligations.includes('excludes')) ||
    sightings.some(({ defect }) => obligationRefutedBy(defect) === 'excludes');
  const isOpen = names.some(
    (name) => BASES[name].kind === 'gap' || ['leftToExpire', 'refusalHandled'].includes(name),
  );
  return confidence === 'confirmed' && (!isJudged || isOpen);
}

/** True for a script that may be a release which deletes nothing, or a renewal which also acquires. */
function isDoubtful(script: string): boolean {
  const { effects, acquisitions } = analyzeScript(script);
  const isDoubtfulDelete = (effect: ScriptEffect): boolean =>
    effectName(effect) === 'deletes' && (effect.guard === 'unguarded' || !keyName(effect).startsWith('KEYS'));
  return acquisitions.length === 0
    ? effects.every(isDoubtfulDelete)
    : effects.some((effect) => effect.guard !== 'unguarded');
}
