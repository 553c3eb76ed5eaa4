/** Adapts the rules' messages to a list of problems, which shows one line of plain text. */
import type { Finding } from 'eslint-plugin-lockproof/project';
import { withoutPrefix } from '../../protocol/names.js';
import { raceTextsIn } from '../answers/race-texts.js';
import type { Language } from '../texts.js';

/** Puts the harm first, because the end of a long message is cut off. The hover and the panel tell a race, so its message need not. */
export function formatMessage({ headline, message, race, rule }: Finding, language: Language): string {
  const harm = race?.steps.find(({ isHarm }) => isHarm);
  const texts = raceTextsIn(language);
  const { harms, ruleHarms }: Record<'harms' | 'ruleHarms', Partial<Record<string, string>>> = texts;
  // A step with its own wording only approximates its `deed`.
  const opening = harm && !harm.text && harms[harm.deed];
  return toPlainText(
    opening ? opening + texts.sentence(headline) : (ruleHarms[withoutPrefix(rule)] ?? '') + message,
  );
}

/** Replaces Markdown code spans with quotation marks. String and template literals keep their own delimiters. */
export const toPlainText = (message: string): string =>
  message.replaceAll(/(`+)(.+?)\1(?!`)/g, (_span, _fence, content: string) => {
    const code = content.trim();
    if (/^(['"`]).*\1$/.test(code)) return code;
    return code.includes('${') && !code.includes('`') ? `\`${code}\`` : `“${code}”`;
  });
