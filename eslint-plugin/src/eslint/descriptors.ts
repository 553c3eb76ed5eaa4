/** Turns a report into what ESLint's `context.report` takes. */
import type { Rule } from 'eslint';
import type { Edit, Rewrite } from '../fixes/result.ts';
import { SUGGESTIONS } from '../fixes/texts/titles.ts';
import type { Message } from '../rules/define-rule.ts';
import { RULE_DEFINITIONS } from '../rules/index.ts';
import { inLanguage, type Text, type Texts } from '../support/text.ts';
import { RECORDED_HELPER } from './baseline.ts';
import { BREAKS_LOCK } from './dependent-locks.ts';

/** Ends each message: what to do if `--fix` leaves the finding, or nothing. */
export const ADVICE = '{{byHand}}';

/** Every rule has these messages under ESLint. */
export const SHARED_MESSAGES: Texts<string> = { breaksLock: BREAKS_LOCK, ...RECORDED_HELPER };

export interface LintReport extends Message {
  /** Without its prefix. */
  readonly rule: string;
  readonly advice?: Text | undefined;
  readonly fix?: Edit | undefined;
  readonly suggestions?: readonly Rewrite[] | undefined;
}

/** English messages are reported by id; Chinese ones as literal text. */
export function describeReport(
  { rule, range, messageId, data, advice, fix, suggestions = [] }: LintReport,
  sourceCode: Rule.RuleContext['sourceCode'],
  language: keyof Text,
): Rule.ReportDescriptor {
  const messages: Texts<string> = RULE_DEFINITIONS.find(({ name }) => name === rule)?.messages ?? {};
  const text = messages[messageId] ?? SHARED_MESSAGES[messageId];
  return {
    loc: { start: sourceCode.getLocFromIndex(range[0]), end: sourceCode.getLocFromIndex(range[1]) },
    ...(language === 'en' ? { messageId } : { message: (text?.[language] ?? '') + ADVICE }),
    data: inLanguage({ ...data, byHand: advice ?? '' }, language),
    ...(fix && { fix: toFixer([fix]) }),
    ...(suggestions.length > 0 && { suggest: suggestions.map((each) => toSuggestion(each, language)) }),
  };
}

const toFixer =
  (edits: readonly Edit[]): Rule.ReportFixer =>
  (fixer) =>
    edits.map(({ range, text }) => fixer.replaceTextRange([...range], text));

function toSuggestion(fix: Rewrite, language: keyof Text): Rule.SuggestionReportDescriptor {
  const id = fix.needsRuntime.length > 0 ? 'installRuntime' : fix.id;
  const text = language === 'en' ? { messageId: id } : { desc: SUGGESTIONS[id][language] };
  const edits = fix.files.flatMap((change) => change.edits);
  return { ...text, data: { title: fix.title[language] }, fix: toFixer(edits) };
}
