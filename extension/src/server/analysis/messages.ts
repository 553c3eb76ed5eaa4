/** Adapts the rules' messages to a list of problems, which shows one line of plain text. */
import type { Finding } from 'eslint-plugin-lockproof/project';
import { withoutPrefix } from '../../protocol/names.js';
import { raceTextsIn } from '../answers/race-texts.js';
import type { Language } from '../texts.js';

/** The clause that retells the race, which the hover and the panel show instead. */
const RETELLING = /: if request A .*(?=\.$)|：如果请求 A.*(?=。$)/s;

/** Puts the harm first, because the end of a long message is cut off. */
export function formatMessage({ message, race, rule }: Finding, language: Language): string {
  const harm = race?.steps.find(({ isHarm }) => isHarm);
  const {
    headlines,
    ruleHeadlines,
  }: Record<'headlines' | 'ruleHeadlines', Partial<Record<string, string>>> = raceTextsIn(language);
  // A step with its own wording only approximates its `deed`.
  const headline = harm && !harm.text && headlines[harm.deed];
  if (headline) return toPlainText(headline + message.replace(RETELLING, ''));
  return toPlainText((ruleHeadlines[withoutPrefix(rule)] ?? '') + message);
}

/** Replaces Markdown code spans with quotation marks. String and template literals keep their own delimiters. */
export const toPlainText = (message: string): string =>
  message.replaceAll(/(`+)(.+?)\1(?!`)/g, (_span, _fence, content: string) => {
    const code = content.trim();
    if (/^(['"`]).*\1$/.test(code)) return code;
    return code.includes('${') && !code.includes('`') ? `\`${code}\`` : `“${code}”`;
  });
