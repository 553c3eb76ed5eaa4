/**
 * ESLint's bulk suppressions count reports by file, so a helper's suppressed finding would also accept each lock that is added
 * later. `--suppress-all` therefore gets one further report at each call of such a helper, and one at the helper itself. A later
 * run sees from these spare counts that the calls are recorded, and repeats the reports, of which ESLint shows only the new ones.
 * Suppressions of earlier releases have no spare counts, and go on covering every call.
 */
import { patternOfKey } from '../project/records/uses.ts';
import { describeHelperCalls, listHelperCallers } from '../project/helpers/helper-callers.ts';
import { listLockImporters } from '../project/helpers/lock-importers.ts';
import type { Model } from '../project/interfaces.ts';
import type { HelperCall } from '../project/records/index.ts';
import type { Message } from '../rules/define-rule.ts';
import { distinct } from '../support/groups.ts';
import { overlaps } from '../support/spans.ts';
import type { Texts } from '../support/text.ts';
import { attemptOr } from '../workspace/errors.ts';
import { isRecording, quotePlace, type Suppressions } from './bulk-suppressions.ts';
import { findingsIn, type EnabledRules, type ExaminedFinding } from './dependent-locks.ts';

/** Every rule has these messages under ESLint. */
export const SUPPRESSED_HELPER: Texts<'callsSuppressedHelper' | 'hasSuppressedCallers'> = {
  callsSuppressedHelper: {
    en: 'This lock shares the finding of its helper in {{place}}, which is suppressed only for the calls that `eslint --suppress-all` has recorded.',
    zh: '这把锁带有 {{place}} 处辅助函数的问题，而该问题只对 `eslint --suppress-all` 已记录的调用豁免。',
  },
  hasSuppressedCallers: {
    en: 'Other locks share this finding. `eslint --suppress-all` records their calls one by one.',
    zh: '其他锁也带有这个问题。`eslint --suppress-all` 会逐一记录它们的调用。',
  },
};

/** The suppressions of one rule. */
export class SuppressedHelpers {
  readonly #model: Model;
  readonly #rules: EnabledRules;
  readonly #rule: string;
  readonly #counts: ReadonlyMap<string, number>;

  constructor(model: Model, rules: EnabledRules, rule: string, suppressions: Suppressions) {
    this.#model = model;
    this.#rules = rules;
    this.#rule = rule;
    this.#counts = suppressions(rule);
  }

  /** True if a helper's suppression has to cover the reports of its callers, because it is older than they are. */
  coversCallers(helper: string): boolean {
    if (isRecording(this.#rule) || this.#count(helper) === 0) return false;
    const hasOwnRecord = (path: string): boolean => {
      const findings = this.#findingsIn(path);
      return (
        findings.some(({ cause }) => cause?.path === helper) &&
        this.#count(path) > findings.filter(({ cause }) => !cause).length
      );
    };
    return !this.#recordsCalls(helper) && ![...this.#counts.keys()].some(hasOwnRecord);
  }

  listReports(path: string): Message[] {
    if (!isRecording(this.#rule) && this.#counts.size === 0) return [];
    const isRecorded = (helper: string): boolean =>
      isRecording(this.#rule) || (this.#count(helper) > 0 && this.#recordsCalls(helper));
    const helpers = new Set(this.#callsIn(path).flatMap(({ reaches }) => reaches.map((call) => call.path)));
    const calls = [...helpers]
      .flatMap((helper) => this.#listUses(path, helper))
      // A helper whose rule is off in ESLint has no suppression, although its callers were recorded.
      .filter(({ finding }) => this.#hasSpare(path) || isRecorded(finding.path))
      .filter(({ call }) => !this.#findingsIn(path).some((own) => overlaps(own, call)))
      .map(({ call, finding }) => ({
        range: [...call.range] as Message['range'],
        messageId: 'callsSuppressedHelper',
        data: { place: quotePlace(this.#model.workspace.root, finding) },
      }));
    const [used] = this.#findingsIn(path).length > 0 && isRecorded(path) ? this.#findUses(path) : [];
    const reports: Message[] = distinct(calls, ({ range }) => range.join());
    if (used) reports.push({ range: used.finding.range, messageId: 'hasSuppressedCallers', data: {} });
    return reports;
  }

  /** A new finding can use up the spare count of one file, so the helper and each of its callers is asked. */
  #recordsCalls(helper: string): boolean {
    return (
      this.#hasSpare(helper) ||
      [...this.#counts.keys()].some((path) => this.#hasSpare(path) && this.#listUses(path, helper).length > 0)
    );
  }

  /** The uses of a helper's findings in the first file that has any. */
  #findUses(helper: string): { call: HelperCall; finding: ExaminedFinding }[] {
    for (const path of [helper, ...listLockImporters(this.#model, helper)]) {
      const uses = this.#listUses(path, helper);
      if (uses.length > 0) return uses;
    }
    return [];
  }

  #listUses(path: string, helper: string): { call: HelperCall; finding: ExaminedFinding }[] {
    return this.#findingsIn(helper).flatMap((finding) =>
      listHelperCallers(finding, this.#callsIn(path)).map((call) => ({ call, finding })),
    );
  }

  #hasSpare(path: string): boolean {
    return this.#count(path) > 0 && this.#count(path) > this.#findingsIn(path).length;
  }

  #count(path: string): number {
    return this.#counts.get(path) ?? 0;
  }

  #findingsIn(path: string): ExaminedFinding[] {
    return findingsIn(this.#model, path, this.#rules).filter(({ rule }) => rule === this.#rule);
  }

  #callsIn(path: string): readonly HelperCall[] {
    return attemptOr([], () =>
      this.#model.deriveMovable('helper calls', path, () => {
        const file = this.#model.open(path);
        return file?.locks().locks.flatMap((lock) => describeHelperCalls(file, lock, patternOfKey)) ?? [];
      }),
    );
  }
}
