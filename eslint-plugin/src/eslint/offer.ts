/** Presents fixes to ESLint: a safe one for `--fix`, the others as suggestions. */
import type { Rule } from 'eslint';
import type { Text } from '../support/text.js';
import { planFix, planFixes, SUGGESTIONS, type FixRequest } from '../fixes/index.js';
import type { Rewrite } from '../fixes/result.js';
import { findParserError } from '../frontends/parse/javascript.js';
import { respectDisableComments } from '../rules/disabled-code.js';
import { adviseByHand, adviseOn } from './advice.js';

interface Offer {
  readonly fix?: Rule.ReportFixer;
  readonly suggest?: object[];
  /** What to do, if there is no `fix`. */
  readonly advice?: Text;
}

export function offerFix(request: FixRequest): Offer {
  const { file } = request;
  const { fixes, language } = file.settings;
  if (fixes === 'none') return {};
  const planned = planFixes(request, { singleFile: true }).map((fix) => respectDisableComments(file, fix));
  const [best] = planned;
  if (!best || best.kind === 'declined') return { advice: adviseBeyondFile(request) };
  const suggest = planned
    .slice(best.kind === 'safe' ? 1 : 0)
    .flatMap((fix) => (fix.kind === 'declined' ? [] : toSuggestion(fix, language)));
  return {
    ...(best.kind === 'safe' ? { fix: toFixer(best) } : { advice: adviseOn(best) }),
    ...(suggest.length > 0 && { suggest }),
  };
}

/** `lockproof check` may edit other files too, so it can have a fix where ESLint has none. */
function adviseBeyondFile(request: FixRequest): Text {
  const error = request.file.language ? null : findParserError();
  return error ? adviseByHand(error.text) : adviseOn(respectDisableComments(request.file, planFix(request)));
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
