/** Plans fixes on request, for the findings that the user points at. */
import { basename } from 'node:path';
import { FIX_LOCKS } from '../../protocol/names.ts';
import { toParams } from '../answers/diagnostics.ts';
import { explainUnparsed, offerPlanning, wordFix } from '../answers/explanations.ts';
import { disableFile, disableLine, findCommentStyle } from './comments.ts';
import { describeFix, replayFix, reviewOf } from './describe-fix.ts';
import { describeFile, type Described } from './findings.ts';
import type { Context, Projects } from './projects.ts';
import { offerRuntime } from './runtime-offer.ts';
import { listChoices, planFinding } from './plan-finding.ts';
import type { FindingTarget, Offers } from './types.ts';

/**
 * Null if the finding is gone.
 * @param target `isBestOnly` leaves out the offer of the runtime, which needs a second plan
 */
export async function listOffers(
  projects: Projects,
  target: FindingTarget & { readonly isBestOnly?: boolean },
): Promise<Offers | null> {
  const context = projects.openFresh(target.scope);
  const planned = await planFinding(context, target);
  if (!planned) return offerUnparsed(context);
  const { described, step, alternatives } = planned;
  const { fixes, locksToMove, move } = await listChoices(context, planned);
  const title = locksToMove && context.texts.fixAllLocks(locksToMove);
  const finding = toParams(context.sources.uriOf(target.path), described.finding);
  const offers = await Promise.all(fixes.map((fix) => describeFix(context, described, fix)));
  const own =
    title && step.kind !== 'declined'
      ? [{ title, command: FIX_LOCKS, finding, ...reviewOf(context, described, step) }, ...offers]
      : offers;
  const [best = step] = fixes;
  const canReplay = described.finding.race && step.kind !== 'declined' && best.kind !== 'declined';
  const fixed = canReplay ? await replayFix(context, described, move ?? step, best) : null;
  const [first] = offers;
  const repair = first && 'repair' in first ? first.repair : undefined;
  return {
    fixes: [
      ...own,
      ...(target.isBestOnly ? [] : await offerRuntime(projects, target, described, [step, ...alternatives])),
    ],
    replay: { advice: own[0] ? wordFix(own[0], context.texts) : '', fixed, repair },
    ...offerDisabling(context, described),
  };
}

/** The entries of a menu. A costly plan waits for the user's click. */
export async function listMenuOffers(projects: Projects, target: FindingTarget): Promise<Offers | null> {
  const offers = await projects.planIfCheap('menu', target, () => listOffers(projects, target));
  if (offers !== 'costly') return offers;
  const context = projects.open(target.scope);
  const described = (await describeFile(context, target.path)).described.find(
    ({ finding }) => finding.id === target.findingId,
  );
  if (!described) return offerUnparsed(context);
  return {
    fixes: [offerPlanning(context.sources.uriOf(target.path), described.finding, context.texts)],
    ...offerDisabling(context, described),
  };
}

/** A finding stays underlined while its helper does not parse, but a plan has to work on the current texts. */
function offerUnparsed({ listUnparsed, texts }: Context): Offers | null {
  const places = listUnparsed();
  return places.length > 0 ? { fixes: [explainUnparsed(places, texts)] } : null;
}

function offerDisabling(
  { scope, sources }: Context,
  { record, finding }: Described,
): Pick<Offers, 'disableFile' | 'disableInHelper' | 'disableLine'> {
  const text = sources.textOf(record.path);
  const tool = scope.onlyListedRules ? 'eslint' : 'lockproof';
  const line = disableLine(text, record, findCommentStyle(text, record), tool);
  // A comment at the call would hide nothing from `check`, which reports the helper.
  if (finding.isInHelper) {
    const place = `${basename(record.path)}:${record.line}`;
    return line ? { disableInHelper: { place, edit: sources.toEdit(record.path, [line]) } } : {};
  }
  const file = disableFile(text, record, tool);
  return {
    disableLine: line && sources.toEdit(record.path, [line]),
    disableFile: file && sources.toEdit(record.path, [file]),
  };
}
