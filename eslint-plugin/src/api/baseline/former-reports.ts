/** Finds the places at which a caller's runs show a fault. Up to 0.6.0, each had a report, even if the fault was a helper's. */
import { contains } from 'lockproof-engine/syntax';
import { findNode } from '../../project/helpers/uses.ts';
import type { Model } from '../../project/interfaces.ts';
import { describeRun } from '../../project/verdict/caller-runs.ts';
import { isSilencedAt } from '../../rules/define-rule.ts';
import { RULE_PREFIX } from '../../rules/prefix.ts';
import { spanOf } from '../../semantic/sources.ts';
import { placeOf } from '../../semantic/syntax/place.ts';
import type { Span } from '../../support/types.ts';
import { attemptOr } from '../../workspace/errors.ts';
import { isScript } from '../../workspace/languages.ts';

export interface FormerReport extends Span {
  readonly messageId: string;
  /** The name of the enclosing function. */
  readonly within: string | null;
  /** The file's calls that lead to the lock's acquire. */
  readonly acquires: readonly Span[];
  /** The place in a helper that has to change, if the run names one. */
  readonly home: Span | null;
  /** True if a comment or a setting has kept it out of the baseline. */
  readonly isSilenced: boolean;
}

/** A failure is reported where the file itself is checked. */
export const listFormerReports = (model: Model, path: string, rule: string): FormerReport[] =>
  attemptOr([], () =>
    model.store('fixed', `former reports ${rule}`, path, () =>
      describeSightings(model, path, rule.slice(RULE_PREFIX.length)),
    ),
  );

function describeSightings(model: Model, path: string, rule: string): FormerReport[] {
  const file = isScript(path) && model.files.mayContainLock(path) ? model.open(path) : null;
  if (!file) return [];
  const { ast } = file.facts().sourceCode;
  return file.locks().locks.flatMap((lock) => {
    const sites = describeRun(lock).sightings.map(({ site }) => site);
    return lock.sightings.flatMap(({ defect, confidence, keyState, home }, index) => {
      const site = sites[index];
      if (site?.path !== path) return [];
      const isWithheld = confidence !== 'confirmed' && file.settings.minConfidence !== 'likely';
      return {
        ...site,
        messageId: defect,
        within: placeOf(findNode(ast, site.range)).names[0] ?? null,
        acquires: keyState.acquire.callStack.filter((call) => contains(ast, call)).map(spanOf),
        home: home ? spanOf(home) : null,
        isSilenced: isWithheld || isSilencedAt(rule, site, file),
      };
    });
  });
}
