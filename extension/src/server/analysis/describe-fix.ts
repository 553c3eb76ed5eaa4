/** Describes a planned fix for the editor: its edits or the reason against it, and the race on its result. */
import {
  languageOfFile,
  leavesDecision,
  type Declined,
  type Fix,
  type Repair,
  type Rewrite,
} from 'eslint-plugin-lockproof/project';
import type { FixableRace, Place } from '../../protocol/messages.ts';
import { nameAmong } from '../../protocol/names.ts';
import { toParams } from '../answers/diagnostics.ts';
import { linkTo } from '../answers/explanations.ts';
import { planRaceTest } from './additions.ts';
import { formatResult, toFormattedEdit } from './file-changes.ts';
import type { Described } from './findings.ts';
import { toPlainText, withFileName } from './messages.ts';
import type { Context } from './projects.ts';
import { findRepair } from './repair.ts';
import { describeRace } from './race.ts';
import { movesOneLock } from './plan-finding.ts';
import type { EditOffer, Explanation, Review } from './types.ts';

export async function describeFix(
  context: Context,
  described: Described,
  fix: Fix,
): Promise<EditOffer | Explanation> {
  const { language } = context.scope;
  const { record } = described;
  if (fix.kind === 'declined') {
    const repair = await findRepair(context, record);
    const decision = leavesDecision(fix.reason, repair) ? wordFor(context, described, fix.message) : null;
    return explainRepair(context, described, { repair, reason: decision, blockedAt: fix.blockedAt });
  }
  return {
    title: fix.title[language],
    ...reviewOf(context, described, fix),
    page: described.finding.page,
    edits: await Promise.all(fix.files.map((file) => toFormattedEdit(context, file))),
    // A widened helper still races for a caller without a token.
    raceTest:
      fix.files.length > 1 && !movesOneLock(fix) && !described.lock
        ? planRaceTest(record.path, language, context.sources)
        : undefined,
  };
}

const wordFor = (
  { scope: { language } }: Context,
  { call, record }: Described,
  text: Declined['message'],
): string => toPlainText(call ? withFileName(text[language], record.path) : text[language]);

export const reviewOf = (
  context: Context,
  described: Described,
  { kind, changes, notes }: Rewrite,
): Review => ({
  isSafe: kind === 'safe',
  caveats: [...changes, ...notes].map((text) => wordFor(context, described, text)),
});

interface Refusal extends Pick<Declined, 'blockedAt'> {
  readonly repair: Repair | null;
  /** Why there is no fix, if the user can act on that. */
  readonly reason: string | null;
}

function explainRepair(
  { texts, sources }: Context,
  { record, finding, call }: Described,
  { repair, reason, blockedAt }: Refusal,
): Explanation {
  const summary = texts.withReason(toPlainText(repair?.summary ?? ''), reason);
  const title = texts.byHand(summary);
  const numbered = repair?.steps ?? [];
  const all = [...numbered, repair?.example, repair?.unless].filter((step) => !!step);
  const paths = [record, blockedAt ?? record, ...all.flatMap(({ places }) => places)].map(({ path }) => path);
  const placeOf = (at: NonNullable<Refusal['blockedAt']>): Place => ({
    ...sources.placeOf(at),
    name: nameAmong(at.path, paths),
  });
  const steps = all.map((step) => ({
    ...step,
    places: step.places.map(placeOf),
    isAlternative: !numbered.includes(step),
  }));
  const obstacle = blockedAt && placeOf(blockedAt);
  const place = obstacle ?? steps.flatMap(({ places }) => places)[0];
  return {
    title,
    message: title,
    links: [...(place ? [linkTo(place, texts)] : []), { title: texts.showHow, uri: finding.page }],
    repair: {
      finding: toParams(sources.uriOf((call ?? record).path), finding),
      rule: record.rule,
      title,
      summary,
      obstacle,
      language: languageOfFile(record.path) ?? 'javascript',
      steps,
    },
  };
}

/**
 * The texts after a fix, and the finding's race on them.
 * @param step the finding's own plan, which ends the race
 */
export async function replayFix(
  context: Context,
  { racing, racingAtCall, call, lock, finding }: Described,
  step: Rewrite,
  fix: Rewrite,
): Promise<FixableRace['fixed']> {
  const { project, sources, options } = context;
  const caller = movesOneLock(step) ? call : undefined;
  const steps = finding.race && (await project.fixedRace(racing, { ...options, caller }));
  const files = await Promise.all(
    fix.files.map(async (file) => ({
      ...(step.files.find(({ path }) => path === file.path) ?? { ...file, after: file.before, edits: [] }),
      formatted: await formatResult(context, file),
    })),
  );
  const replayed = caller ? racingAtCall : racing;
  const race =
    steps && replayed?.race
      ? describeRace(context, { ...replayed, race: { ...replayed.race, steps } }, lock, files)
      : null;
  return {
    texts: Object.fromEntries(files.map(({ path, formatted }) => [sources.uriOf(path), formatted])),
    race: race && { ...race, key: finding.race?.key ?? race.key },
  };
}
