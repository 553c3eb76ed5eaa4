/** The verdicts that `lockproof check` gives to the locks of the linted file. */
import { layerRules } from '../api/rule-layers.ts';
import { summarizeFile } from '../api/summarize.ts';
import { joinLock, omitHelpers } from '../project/verdict/join.ts';
import { listLockImporters } from '../project/helpers/lock-importers.ts';
import type { Model } from '../project/interfaces.ts';
import type { FileSummary, Lock } from '../project/records/index.ts';
import type { Verdicts } from '../rules/define-rule.ts';

export function judgeFile(model: Model, linted: string): Verdicts {
  const summaryOf = (path: string, asksCallers?: boolean): FileSummary => {
    const { preset, rules } = model.workspace.configOf(path);
    return summarizeFile(
      { model, path, explicit: false, rules: () => layerRules(preset, rules, {}) },
      asksCallers,
    );
  };
  const locksIn = (paths: readonly string[]): Lock[] => {
    const fragments = paths.toSorted().flatMap((path) => summaryOf(path).locks);
    const groups = [...Map.groupBy(fragments, ({ id }) => id).values()];
    return omitHelpers(groups.flatMap((group) => joinLock(model, group, summaryOf) ?? []));
  };
  const own = locksIn([linted]);
  // A helper's own record may be undecided although those of its callers, which replace it, are not.
  const callers = own.some(({ verdict }) => verdict === 'undecided') ? listLockImporters(model, linted) : [];
  return { summary: summaryOf(linted), locks: callers.length > 0 ? locksIn([linted, ...callers]) : own };
}
