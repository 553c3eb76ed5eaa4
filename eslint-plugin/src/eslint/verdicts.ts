/** The verdicts that `lockproof check` gives to the locks of the linted file. */
import { layerRules } from '../api/rule-layers.js';
import { summarizeFile } from '../api/summarize.js';
import { joinLock, omitHelpers } from '../project/verdict/join.js';
import { listLockImporters } from '../project/helpers/lock-importers.js';
import type { Model } from '../project/interfaces.js';
import type { FileSummary, Lock } from '../project/records/index.js';
import type { Verdicts } from '../rules/define-rule.js';
import { groupBy } from '../support/groups.js';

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
    const groups = [...groupBy(fragments, ({ id }) => id).values()];
    return omitHelpers(groups.flatMap((group) => joinLock(model, group, summaryOf) ?? []));
  };
  const own = locksIn([linted]);
  // A helper's own record may be undecided although those of its callers, which replace it, are not.
  const callers = own.some(({ verdict }) => verdict === 'undecided') ? listLockImporters(model, linted) : [];
  return { summary: summaryOf(linted), locks: callers.length > 0 ? locksIn([linted, ...callers]) : own };
}
