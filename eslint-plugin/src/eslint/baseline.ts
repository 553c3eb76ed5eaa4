/**
 * Leaves out the reports that the baseline of `lockproof check` accepts. For a new call of a recorded helper, `check` reports the
 * helper. ESLint reports the call, because a commit hook lints only the changed file.
 */
import { quoteCode, type BareFinding, type Findings } from '../api/baseline/candidates.js';
import { consultBaseline, readConfiguredBaseline, type Acceptance } from '../api/baseline/configured.js';
import { realPathOf } from '../api/baseline/format.js';
import { subtractBaseline } from '../api/baseline/subtract.js';
import { listLocks } from '../api/summarize.js';
import { LineMap } from '../frontends/parse/lines.js';
import { describeLock } from '../project/verdict/fragments.js';
import type { ProjectModel } from '../project/model.js';
import type { Message, RuleDefinition } from '../rules/define-rule.js';
import { formerRulesOf } from '../rules/former-rules.js';
import { RULE_PREFIX } from '../rules/prefix.js';
import { distinct, getOrInsert } from '../support/groups.js';
import type { Texts } from '../support/text.js';
import type { ProjectConfig } from '../workspace/config.js';
import { attempt } from '../workspace/errors.js';
import { quotePlace } from './bulk-suppressions.js';
import { examineFile, type EnabledRules, type ExaminedFinding } from './dependent-locks.js';

/** Every rule has this message under ESLint. */
export const RECORDED_HELPER: Texts<'callsRecordedHelper'> = {
  callsRecordedHelper: {
    en: 'This lock has the defect of its helper in {{place}}. The baseline accepts that only for the calls that it has recorded.',
    zh: '这把锁带有 {{place}} 处辅助函数的缺陷，而基线只接受已记录的调用。',
  },
};

type Reported = Pick<ExaminedFinding, 'messageId' | 'path' | 'range' | 'rule'>;

/** The baseline as it applies to the rules that run on one linted file. */
export class Baseline {
  readonly #model: ProjectModel;
  readonly #rules: EnabledRules;
  readonly #acceptances = new Map<string, Acceptance>();

  constructor(model: ProjectModel, rules: EnabledRules) {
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

  listNewCalls(path: string, rule: string): Message[] {
    const calls = this.#consult(path).newCalls.filter(({ finding }) => finding.rule === RULE_PREFIX + rule);
    return distinct(calls, ({ call }) => call.range.join()).map(({ call, finding }) => ({
      range: [...call.range],
      messageId: 'callsRecordedHelper',
      data: { place: quotePlace(this.#model.workspace.root, finding) },
    }));
  }

  #consult(path: string): Acceptance {
    return getOrInsert(this.#acceptances, path, () =>
      consultBaseline(this.#model, path, {
        helpers: examineFile(this.#model, path, this.#rules).helpers,
        resultOf: (file) => {
          const result = attempt(() => this.#describe(file));
          // A failure is reported where that file itself is linted.
          return result instanceof Error ? { findings: [], fragments: [] } : result;
        },
      }),
    );
  }

  #describe(path: string): Findings<BareFinding> {
    const findings = examineFile(this.#model, path, this.#rules).findings.map(({ cause, ...finding }) => ({
      ...finding,
      ...nameRules(finding.rule, finding.messageId),
      ...(cause && { cause }),
    }));
    const fragments = this.#model.deriveMovable('fragments', path, () => {
      const file = this.#model.open(path);
      const locks = file ? listLocks(file).map((lock) => describeLock(file, lock)) : [];
      return locks.map(({ key, uses, helperCalls }) => ({ key, uses, helperCalls }));
    });
    return { findings, fragments };
  }
}

const idOf = ({ messageId, range }: Pick<Reported, 'messageId' | 'range'>): string =>
  `${messageId} ${range.join()}`;

const nameRules = (rule: string, messageId: string): Pick<BareFinding, 'formerRules' | 'rule'> => ({
  rule: RULE_PREFIX + rule,
  formerRules: formerRulesOf(messageId).map((name) => RULE_PREFIX + name),
});

/** For a `.lua` file, which has neither a model nor locks. */
export function omitAcceptedInScript(
  { name }: RuleDefinition,
  messages: readonly Message[],
  { path, text, config }: { path: string; text: string; config: ProjectConfig },
): readonly Message[] {
  if (!config.baseline) return messages;
  const [lines, realPath] = [new LineMap(text), realPathOf(path)];
  const findings = messages.map((message) => {
    const { messageId, range } = message;
    const place = lines.locate(realPath, range);
    const names = { ...nameRules(name, messageId), keyPattern: null, within: null };
    return { message, messageId, ...place, ...names, ...quoteCode(place, text) };
  });
  const { fresh } = subtractBaseline(
    { findings, fragments: [], analysed: [] },
    readConfiguredBaseline(config),
  );
  return findings.filter((finding) => fresh.has(finding)).map(({ message }) => message);
}
