/** Presents fixes to ESLint: a safe one for `--fix`, the others as suggestions. */
import type { Rule } from 'eslint';
import { hasTrait, isTokenDefect } from 'lockproof-engine';
import type { Text } from '../support/text.ts';
import { planFix, planFixes, planWithRuntime, SUGGESTIONS, type FixRequest } from '../fixes/index.ts';
import { mayImportRuntime, supportsRuntime } from '../fixes/manifest.ts';
import type { Fix, Rewrite } from '../fixes/result.ts';
import { findParserError } from '../frontends/parse/javascript.ts';
import { respectDisableComments } from '../rules/disabled-code.ts';
import { adviseByHand, adviseOn } from './advice.ts';
import { ignoresFixes } from './command-line.ts';
import type { FileLock } from '../locks/index.ts';
import { lazy, once } from '../support/once.ts';

interface Offer {
  readonly fix?: Rule.ReportFixer;
  readonly suggest?: object[];
  /** What to do, if there is no `fix`. */
  readonly advice?: Text;
}

interface Planned {
  readonly messageId: string;
  readonly fixes: readonly Fix[];
  readonly offer: Offer;
}

/** A lock's analysis may outlive an edit that outdates its plans, so these are shared only within one lint. */
const plansOf = once<object, (lock: FileLock) => (() => Planned)[]>(() => once(() => []));

/** The findings that one rewrite of a lock settles together. */
const isAboutOwnership = (messageId: string): boolean =>
  hasTrait(messageId, 'ofCommand') || isTokenDefect(messageId);

/** True if a plan for another finding of the lock rewrites this one's code too, or has refused a finding of its kind. */
function answers({ messageId, fixes: [best] }: Planned, request: FixRequest): boolean {
  if (!best || best.kind === 'declined') return messageId === request.messageId;
  // A new token may only change the declaration of the value, and not the acquire that is reported.
  if (best.id === 'ownToken' && isTokenDefect(request.messageId)) return true;
  const [start, end] = request.node.range;
  return (
    [messageId, request.messageId].every(isAboutOwnership) &&
    best.files.some(({ edits }) => edits.some(({ range }) => range[0] < end && start < range[1]))
  );
}

export function offerFix(request: FixRequest, sourceCode: object): Offer {
  const { file, lock, messageId } = request;
  if (file.settings.fixes === 'none' || ignoresFixes()) return {};
  const earlier = lock ? plansOf(sourceCode)(lock) : [];
  const known = earlier.find((plan) => answers(plan(), request));
  const plan =
    known ??
    lazy(() => {
      const fixes = withRuntimeOffer(request, planFixes(request, { singleFile: true })).map((fix) =>
        respectDisableComments(file, fix),
      );
      return { messageId, fixes, offer: describeFixes(request, fixes) };
    });
  if (!known) earlier.push(plan);
  return plan().offer;
}

/** Adds the fix that the runtime would allow, if the package lacks it and the best fix does without it. */
function withRuntimeOffer(request: FixRequest, planned: readonly Fix[]): readonly Fix[] {
  const { file, messageId } = request;
  const [best] = planned;
  const hasRuntimeFix = isAboutOwnership(messageId) || messageId === 'uncheckedRelease';
  if (!hasRuntimeFix || file.language || mayImportRuntime(file) || !supportsRuntime(file)) return planned;
  if (best?.kind !== 'declined' && best?.needsRuntime.length) return planned;
  const offer = planWithRuntime(request);
  return offer.kind === 'unsafe' ? [...planned, offer] : planned;
}

function describeFixes(request: FixRequest, planned: readonly Fix[]): Offer {
  const { language } = request.file.settings;
  const [best] = planned;
  const suggest = planned
    .slice(best?.kind === 'safe' ? 1 : 0)
    .flatMap((fix) => (fix.kind === 'declined' ? [] : toSuggestion(fix, language)));
  return {
    ...(best?.kind === 'safe' ? { fix: toFixer(best) } : { advice: adviseBeyondFile(request) }),
    ...(suggest.length > 0 && { suggest }),
  };
}

/** `lockproof check` may edit other files too, so it can have a fix where ESLint has none, or only an unsafe one. */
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
