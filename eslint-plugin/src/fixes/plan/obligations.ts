/** Applies the table of obligations to a fix. What a run refutes declines the fix, and what no run shows makes it unsafe. */
import {
  obligationRefutedBy,
  OBLIGATIONS,
  type Defect,
  type FixJudgement,
  type FixVerifier,
} from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { recall, remember, type Remembered } from 'lockproof-engine/reads';
import type { Locks } from '../../locks/index.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { calledAs } from '../../semantic/syntax/place.ts';
import { findFile } from '../../semantic/sources.ts';
import type { Node, Span } from '../../support/types.ts';
import type { FixRequest } from '../request.ts';
import type { FileChange } from '../result.ts';
import { isWithin } from '../draft/apply.ts';
import { Obstacle, type Caveat, type Draft } from '../draft/index.ts';
import { spanBeforeFix, type Verifiers } from '../draft/verify.ts';
import { listUserFiles } from '../../project/helpers/uses.ts';
import { functionsAround } from '../../semantic/syntax/ast.ts';

export function declineIfRefuted(judgement: FixJudgement): FixJudgement {
  const { refuted } = judgement;
  if (refuted) throw describeRefutation(refuted.defect, spanBeforeFix(refuted.site));
  return judgement;
}

function describeRefutation(defect: Defect, at: Span | null): Obstacle {
  const obligation = obligationRefutedBy(defect);
  const { en, zh } = obligation
    ? OBLIGATIONS[obligation].failure
    : { en: 'the lock would have a finding', zh: '这把锁仍有问题' };
  return new Obstacle('defectRemains', at, {
    en: `even with the fix, ${en}: repair this line first`,
    zh: `即使修复之后，${zh}：请先修好这一行`,
  });
}

/** A lock that passes today must still pass, in the files of the fix and in those that call a helper which it edits. */
export function verifyOtherLocks(
  { file, lock }: Pick<FixRequest, 'file' | 'lock'>,
  { signatures = [], moved }: Draft,
  verifiers: Verifiers,
  files: readonly FileChange[],
): Caveat[] {
  if (file.language || !lock) return [];
  const editsHelper = (call: Node): boolean =>
    signatures.some(({ path, range }) => path === findFile(call)?.path && isWithin(call.range, range));
  const helpers = [...new Set(lock.commands.flatMap(({ command }) => command.callStack))].filter(editsHelper);
  const callers = new Set(helpers.flatMap(listCallersOf));
  for (const { path } of [file, ...files]) callers.delete(path);
  let worsening: Worsening | null = null;
  for (const verifier of verifiers.changed) worsening ??= findWorsening(verifier);
  for (const path of callers) {
    const caller: OpenFile | null = !worsening && file.project.isChecked(path) ? file.open(path) : null;
    if (caller?.locks().locks.length) worsening = checkCaller(caller, verifiers, files, !!moved);
  }
  if (worsening?.defect) throw describeRefutation(worsening.defect, worsening.at);
  return worsening ? [{ change: 'leavesOtherUndecided', ...(worsening.at && { at: worsening.at }) }] : [];
}

/** The defect that a fix gives a sound lock, or without one a gap. It holds no node, so it keeps no fixed tree alive. */
interface Worsening {
  readonly defect: Defect | null;
  readonly at: Span | null;
}

function findWorsening(verifier: FixVerifier): Worsening | null {
  const worsened = verifier.findWorsenedLock();
  return worsened && { defect: worsened.defect, at: spanBeforeFix(worsened.site) };
}

interface CallerCheck {
  readonly isMove: boolean;
  /** The fixed text of each file that the check has consulted; undefined for one without edits. */
  readonly texts: readonly (readonly [path: string, after: string | undefined])[];
  readonly result: Remembered<Worsening | null>;
}

/** The checks of a caller's analysis, until any file changes. */
const checksOf = tracked<object, (locks: Locks) => CallerCheck[]>(() => tracked(() => []));

/** The moves of a helper's requests all edit the helper alike. So a caller is run once for them, unless it imports the moved request. */
function checkCaller(
  caller: OpenFile,
  verifiers: Verifiers,
  files: readonly FileChange[],
  isMove: boolean,
): Worsening | null {
  const textOf = (path: string): string | undefined => files.find((change) => change.path === path)?.after;
  const checks = checksOf(caller.project.generation())(caller.locks());
  const known = checks.find(
    (check) => check.isMove === isMove && check.texts.every(([path, after]) => textOf(path) === after),
  );
  if (known) return recall(known.result);
  const consulted = new Set<string>();
  const result = remember((file) => findWorsening(verifiers.watchCaller(file, consulted)), caller);
  checks.push({ isMove, texts: Array.from(consulted, (path) => [path, textOf(path)]), result });
  return result.value;
}

/** The files that may call the function around a helper's call. */
export function listCallersOf(call: Node): string[] {
  const helper = functionsAround(call).findLast(calledAs);
  return helper && findFile(call) ? listUserFiles(helper) : [];
}
