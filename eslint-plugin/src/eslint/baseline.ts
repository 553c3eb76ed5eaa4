/**
 * Leaves out the reports that the baseline of `lockproof check` accepts. For a new call of a recorded helper, `check` reports the
 * helper. ESLint reports the call, because a commit hook lints only the changed file.
 */
import { isTokenDefect } from 'lockproof-engine';
import { quoteCode, type BareFinding, type Findings } from '../api/baseline/candidates.ts';
import { consultBaseline, readConfiguredBaseline, type Acceptance } from '../api/baseline/configured.ts';
import { subtractBaseline } from '../api/baseline/subtract.ts';
import { listLocks } from '../api/summarize.ts';
import { LineMap } from '../frontends/parse/lines.ts';
import { describeLock } from '../project/verdict/fragments.ts';
import type { Model } from '../project/interfaces.ts';
import { runRule, type Message, type RuleDefinition } from '../rules/define-rule.ts';
import { RULE_PREFIX } from '../rules/prefix.ts';
import { distinct, getOrInsert } from '../support/groups.ts';
import type { Phrase, Texts } from '../support/text.ts';
import type { ProjectConfig } from '../workspace/config.ts';
import { attemptOr } from '../workspace/errors.ts';
import { PROGRAM } from './advice.ts';
import { examineFile, quotePlace, type ExaminedFinding } from './dependent-locks.ts';
import type { EnabledRules } from './findings.ts';

/** Every rule has these messages under ESLint. */
export const RECORDED_HELPER: Texts<'baselineConflict' | 'callsRecordedHelper'> = {
  callsRecordedHelper: {
    en: `The baseline does not list this use of the helper in {{place}}, which has a finding: {{defect}} Run \`${PROGRAM} check\` for the repair. If you have only moved this lock here, change its file in the baseline too.`,
    zh: `基线没有记录对 {{place}} 处辅助函数的这次使用，而它有问题：{{defect}}请运行 \`${PROGRAM} check\` 查看修复方法。如果只是把这把锁移到了这里，请同时修改基线中的文件名。`,
  },
  baselineConflict: { en: '{{conflict}}.', zh: '{{conflict}}。' },
};

type Reported = Pick<ExaminedFinding, 'messageId' | 'path' | 'range' | 'rule'>;

const NO_FINDINGS: Findings<BareFinding> = { findings: [], fragments: [] };

/** The baseline as it applies to the rules that run on one linted file. */
export class Baseline {
  readonly #model: Model;
  readonly #rules: EnabledRules;
  readonly #acceptances = new Map<string, Acceptance>();

  constructor(model: Model, rules: EnabledRules) {
    this.#model = model;
    this.#rules = rules;
  }

  readonly accepts = ({ path, rule, messageId, range }: Reported): boolean =>
    this.listAccepted(path, rule).includes(idOf({ messageId, range }));

  /** Identifies the accepted reports of one rule. */
  listAccepted(path: string, rule: string): string[] {
    return this.#consult(path)
      .accepted.filter((finding) => finding.path === path && finding.rule === RULE_PREFIX + rule)
      .map(idOf);
  }

  /** One message for each new lock, however many findings its helper has. The first rule also reports a merge conflict. */
  listNewCalls(path: string, rule: string): Message[] {
    const { newCalls, conflict } = this.#consult(path);
    const rules = [...this.#rules.keys()];
    if (conflict && rules[0]?.name === rule)
      return [{ range: [0, 0], messageId: 'baselineConflict', data: { conflict: conflict.text } }];
    const isLesser = ({ finding }: Acceptance['newCalls'][number]): boolean =>
      isTokenDefect(finding.messageId) || this.#ruleOf(finding)?.level === 'warn';
    const ranked = newCalls.toSorted((a, b) => Number(isLesser(a)) - Number(isLesser(b)));
    return distinct(ranked, ({ call }) =>
      (call.within === null ? call.anchor.range : [call.within, call.keyPattern]).join(),
    )
      .filter(({ finding }) => finding.rule === RULE_PREFIX + rule)
      .map(({ call, finding }) => ({
        range: [...call.range],
        messageId: 'callsRecordedHelper',
        data: { place: quotePlace(this.#model.workspace.root, finding), defect: this.#word(finding) },
      }));
  }

  #ruleOf({ rule }: BareFinding): RuleDefinition | undefined {
    return [...this.#rules.keys()].find(({ name }) => RULE_PREFIX + name === rule);
  }

  /** The message that a helper's finding has in its own file. */
  #word(finding: BareFinding): Phrase | string {
    const [rule, file] = [this.#ruleOf(finding), this.#model.open(finding.path)];
    const reports = rule && file ? runRule(rule, file, this.#rules.get(rule) ?? {}) : [];
    const data = reports.find((report) => idOf(report) === idOf(finding))?.data;
    const text = rule?.messages[finding.messageId];
    return text && data ? { ...text, data } : `${finding.rule}.`;
  }

  #consult(path: string): Acceptance {
    const hasLocks = (file: string): boolean => this.#model.files.mayContainLock(file);
    return getOrInsert(this.#acceptances, path, () =>
      consultBaseline(this.#model, path, {
        helpers: hasLocks(path) ? examineFile(this.#model, path, this.#rules).helpers : [],
        // A failure is reported where that file itself is linted.
        resultOf: (file) =>
          hasLocks(file) ? attemptOr(NO_FINDINGS, () => this.#describe(file)) : NO_FINDINGS,
      }),
    );
  }

  #describe(path: string): Findings<BareFinding> {
    const findings = examineFile(this.#model, path, this.#rules).findings.map(({ cause, ...finding }) => ({
      ...finding,
      rule: RULE_PREFIX + finding.rule,
      ...(cause && { cause }),
    }));
    const fragments = this.#model.store('movable', 'fragments', path, () => {
      const file = this.#model.open(path);
      const locks = file ? listLocks(file).map((lock) => describeLock(file, lock)) : [];
      return locks.map(({ key, keyPattern, uses, helperCalls }) => ({ key, keyPattern, uses, helperCalls }));
    });
    return { findings, fragments };
  }
}

const idOf = ({ messageId, range }: Pick<Reported, 'messageId' | 'range'>): string =>
  `${messageId} ${range.join()}`;

/** For a `.lua` file, which has neither a model nor locks. */
export function omitAcceptedInScript(
  { name }: RuleDefinition,
  messages: readonly Message[],
  { path, text, config }: { path: string; text: string; config: ProjectConfig },
): readonly Message[] {
  if (!config.baseline) return messages;
  const lines = new LineMap(text);
  const findings = messages.map((message) => {
    const { messageId, range } = message;
    const place = lines.locate(path, range);
    const names = { rule: RULE_PREFIX + name, keyPattern: null, within: null };
    return { message, messageId, ...place, ...names, ...quoteCode(place, text) };
  });
  const { fresh } = subtractBaseline(
    { findings, fragments: [], analysed: [] },
    readConfiguredBaseline(config),
  );
  return findings.filter((finding) => fresh.has(finding)).map(({ message }) => message);
}
