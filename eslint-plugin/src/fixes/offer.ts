/** What comes with a report: a fix for `--fix`, and suggestions for the editor. */
import type { Rule } from 'eslint';
import type { Finding } from 'lockproof-engine';
import type { LockproofSettings } from '../settings.js';
import type { Reason } from './by-hand.js';
import { collide, SUGGESTIONS, toFix, type Repair } from './repair.js';
import type { FixVerifier } from './trial.js';

export interface Wanted {
  /** What the engine found; null for what needs no run. */
  readonly finding: Finding | null;
  /** The best one first; a reason for what can't be repaired. */
  readonly repairs: Iterable<Repair | Reason | null>;
  /** Null where the linter shows no parser, as oxlint does. */
  readonly tester: FixVerifier | null;
}

export interface Offer {
  fix?: Rule.ReportFixer;
  suggest?: object[];
  /** Why there is neither. */
  reason?: Reason;
}

/** The first repair that `--fix` may apply, else the one that changes least; and the first in plain code. */
export function offerOf(
  { finding, repairs, tester }: Wanted,
  { fixes, addsRuntime, language }: Pick<LockproofSettings, 'fixes' | 'addsRuntime' | 'language'>,
  isFixable: boolean,
): Offer {
  const isAsked = isFixable && fixes === 'safe';
  let best: Repair | null = null;
  let keeping: Repair | null = null;
  let fix: Repair | null = null;
  let plain: Repair | null = null;
  let reason: Reason | null = null;
  let usual: Reason = 'largerEdit';
  for (const repair of repairs) {
    if (typeof repair === 'string') {
      reason ??= repair;
      continue;
    }
    if (!repair || collide(repair.edits) || (repair.isPlain ? plain : fix)) continue;
    const mayFix = isAsked && repair.safe && (repair.runtimeFound || addsRuntime);
    if (keeping && !mayFix && !repair.isPlain) continue;
    const trial = finding && tester?.(repair.edits);
    // No trial: the edits overlap, or what they leave does not parse.
    if (finding && tester && !trial?.removesFinding(finding)) {
      usual = 'wholeLock';
      continue;
    }
    if (repair.isPlain) plain = repair;
    else if (finding && !trial?.preservesBehaviour(finding)) best ??= repair;
    else if (mayFix) fix = repair;
    else keeping ??= repair;
  }
  const chosen = fix ? null : (keeping ?? best);
  const suggested = [chosen, chosen?.runtimeFound ? null : plain].filter((repair) => repair !== null);
  if (!fix && suggested.length === 0) return { reason: reason ?? usual };
  return {
    ...(fix ? { fix: toFix(fix.edits) } : {}),
    ...(suggested.length > 0 ? { suggest: suggested.map((repair) => suggestionOf(repair, language)) } : {}),
  };
}

function suggestionOf(
  { title, edits, isPlain, runtimeFound }: Repair,
  language: LockproofSettings['language'],
): object {
  const around = isPlain ? 'inPlainCode' : runtimeFound ? null : 'installRuntime';
  const id = around ?? title;
  const text = language === 'en' ? { messageId: id } : { desc: SUGGESTIONS[id][language] };
  return { ...text, data: { title: SUGGESTIONS[title][language] }, fix: toFix(edits) };
}
