/** Presents fixes to ESLint: a safe one for `--fix`, the others as suggestions. */
import type { Rule } from 'eslint';
import type { Text } from '../support/text.js';
import { planFixes } from './plan/index.js';
import type { FixRequest } from './request.js';
import type { Declined, Rewrite } from './result.js';
import { SUGGESTIONS } from './texts.js';

interface Offer {
  readonly fix?: Rule.ReportFixer;
  readonly suggest?: object[];
  /** Why there is neither. */
  readonly reason?: Declined;
}

/** @param mayApply false makes a suggestion of a safe fix */
export function offerFix(request: FixRequest, mayApply: (fix: Rewrite) => boolean): Offer {
  const { fixes, language } = request.file.settings;
  if (fixes === 'none') return {};
  const planned = planFixes(request, { singleFile: true });
  const [best] = planned;
  if (best?.kind === 'declined') return { reason: best };
  const automatic = best?.kind === 'safe' && mayApply(best) ? best : null;
  const suggest = planned.flatMap((fix) =>
    fix === automatic || fix.kind === 'declined' ? [] : toSuggestion(fix, language),
  );
  return { ...(automatic && { fix: toFixer(automatic) }), ...(suggest.length > 0 && { suggest }) };
}

const toFixer =
  ({ files }: Rewrite): Rule.ReportFixer =>
  (fixer) =>
    files.flatMap(({ edits }) => edits.map(({ range, text }) => fixer.replaceTextRange([...range], text)));

function toSuggestion(fix: Rewrite, language: keyof Text): object {
  const id = fix.needsRuntime.length > 0 ? 'installRuntime' : fix.id;
  const text = language === 'en' ? { messageId: id } : { desc: SUGGESTIONS[id][language] };
  return { ...text, data: { title: fix.title[language] }, fix: toFixer(fix) };
}
