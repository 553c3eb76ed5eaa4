/** Adapts the rules' messages to a list of problems, which shows one line of plain text. */
import { basename } from 'node:path';
import type { Finding } from 'eslint-plugin-lockproof/project';
import { withoutPrefix } from '../../protocol/names.ts';
import type { Texts } from '../texts.ts';

/** Puts the harm first, because the end of a long message is cut off. The hover and the panel tell a race, so its message need not. */
export function formatMessage({ headline, message, race, rule }: Finding, texts: Texts): string {
  const harm = race?.steps.find(({ isHarm }) => isHarm);
  const { harms, ruleHarms }: Record<'harms' | 'ruleHarms', Partial<Record<string, string>>> = texts.race;
  // A step with its own wording only approximates its `deed`.
  const opening = harm && !harm.text && harms[harm.deed];
  return toPlainText(
    opening ? opening + texts.sentence(headline) : (ruleHarms[withoutPrefix(rule)] ?? '') + message,
  );
}

/** A fix's reason or caveat ends in a line of its finding's file. Shown anywhere else, that line needs the file's name. */
export const withFileName = (text: string, path: string): string =>
  text.replace(/(?:line (\d+)|第 (\d+) 行)(?=[)）]$)/, (_place, en?: string, zh?: string) =>
    [basename(path), en ?? zh].join(':'),
  );

/** Replaces Markdown code spans with quotation marks. String and template literals keep their own delimiters. */
export const toPlainText = (message: string): string =>
  message.replaceAll(/(`+)(.+?)\1(?!`)/g, (_span, _fence, content: string) => {
    const code = content.trim();
    if (/^(['"`]).*\1$/.test(code)) return code;
    return code.includes('${') && !code.includes('`') ? `\`${code}\`` : `“${code}”`;
  });
