/** Plans fixes on request, for the findings that the user points at. */
import { basename, dirname } from 'node:path';
import type { Declined, Fix } from 'eslint-plugin-lockproof/project';
import type { FindingParams, FixableRace } from '../../protocol/messages.js';
import { ADD_RUNTIME, CHOOSE_FIX, FIX_LOCKS, withoutPrefix } from '../../protocol/names.js';
import { installingAll, manifestFor } from '../cli.js';
import { textsIn } from '../texts.js';
import { addRuntimeTo, planRaceTest, runtimeStateOf } from './additions.js';
import { disableFile, disableLine, findCommentStyle } from './comments.js';
import { formatResult, hasLegacyEncoding, toFormattedEdit } from './file-changes.js';
import { describeFile, type Described } from './findings.js';
import { toPlainText } from './messages.js';
import type { Context, Projects } from './projects.js';
import { describeRace } from './race.js';
import { movesOneLock, planFixesOf, type Planned } from './shared-helper.js';
import type { EditOffer, Explanation, FindingTarget, Offers, Scope, Target } from './types.js';

/** The fixes of a finding, best first. While the lock's acquire lacks NX, the acquire's fix stands in for them. */
async function planFinding(
  context: Context,
  { path, findingId }: FindingTarget,
): Promise<(Planned & { described: Described }) | null> {
  const { project, options } = context;
  const all = (await describeFile(context, path)).described;
  const described = all.find(({ finding }) => finding.id === findingId);
  if (!described) return null;
  const planned = await planFixesOf(context, described);
  const { fixes } = planned;
  if (fixes[0]?.kind !== 'declined' || fixes[0].reason !== 'withoutNx') return { ...planned, described };
  const acquire = all.find(
    ({ record }) =>
      record.lockId === described.record.lockId && withoutPrefix(record.rule) === 'no-unchecked-acquire',
  );
  const first = acquire && (await project.planFix(acquire.record, options));
  return { described, fixes: first && first.kind !== 'declined' ? [first] : fixes };
}

export async function listOffers(projects: Projects, target: FindingTarget): Promise<Offers | null> {
  const context = projects.openFresh(target.scope);
  const planned = await planFinding(context, target);
  if (!planned) return null;
  const { described, fixes, locksToMove } = planned;
  const title = locksToMove && textsIn(target.scope.language).fixAllLocks(locksToMove);
  const offers = await Promise.all(fixes.map((fix) => describeFix(context, described, fix)));
  const moveAll = title ? [{ title, command: FIX_LOCKS, finding: toParams(context, target, described) }] : [];
  const withRuntime = fixes.some(inlinesScript) ? await offerRuntime(projects, target, described) : [];
  return {
    finding: described.finding,
    // The planner's safe fix is the first of those moves.
    fixes: [...moveAll, ...offers.slice(title && fixes[0]?.kind === 'safe' ? 1 : 0), ...withRuntime],
    ...offerDisabling(context, described),
  };
}

/** The entries of a menu. Planning searches the whole repository, so above `maxSources` files it waits for the user's click. */
export async function listMenuOffers(
  projects: Projects,
  { maxSources, ...target }: FindingTarget & { readonly maxSources: number },
): Promise<Offers | null> {
  const context = projects.open(target.scope);
  if (context.project.countSources(target.path) <= maxSources) return listOffers(projects, target);
  const described = (await describeFile(context, target.path)).described.find(
    ({ finding }) => finding.id === target.findingId,
  );
  if (!described) return null;
  const { finding } = described;
  const title = textsIn(target.scope.language).chooseFix(withoutPrefix(finding.rule));
  return {
    finding,
    fixes: [{ title, command: CHOOSE_FIX, finding: toParams(context, target, described) }],
    ...offerDisabling(context, described),
  };
}

const toParams = ({ sources }: Context, { path }: Target, { finding }: Described): FindingParams => ({
  textDocument: { uri: sources.uriOf(path) },
  position: finding.range.start,
  findingId: finding.id,
});

function offerDisabling(
  { scope, sources }: Context,
  { record, finding }: Described,
): Omit<Offers, 'finding' | 'fixes'> {
  if (finding.isInHelper) return { disableLine: null, disableFile: null };
  const text = sources.textOf(record.path);
  const tool = scope.onlyListedRules ? 'eslint' : 'lockproof';
  const line = disableLine(text, record, findCommentStyle(text, record), tool);
  const file = disableFile(text, record, tool);
  return {
    disableLine: line && sources.toEdit(record.path, [line]),
    disableFile: file && sources.toEdit(record.path, [file]),
  };
}

/** True for a fix that writes out Lua which the runtime would provide. */
const inlinesScript = (fix: Fix): boolean =>
  fix.kind !== 'declined' &&
  fix.files.some(({ edits }) => edits.some(({ text }) => text.includes('redis.call')));

async function offerRuntime(
  projects: Projects,
  target: Target,
  described: Described,
): Promise<Offers['fixes']> {
  const { scope } = target;
  const texts = textsIn(scope.language);
  const { path } = described.record;
  const state = runtimeStateOf(path);
  if (state === 'missing') {
    const title = texts.addRuntime(installingAll(dirname(path)));
    return [{ title, command: ADD_RUNTIME, finding: toParams(projects.open(scope), target, described) }];
  }
  if (state !== 'declared') return [];
  const context = openWithRuntime(projects, scope);
  const [fix] = (await planFixesOf(context, described)).fixes;
  if (!fix) return [];
  const manifests = fix.kind === 'declined' ? [] : addRuntimeTo(fix.needsRuntime, context.sources);
  const offer = await describeFix(context, described, fix);
  if (manifests.length === 0 || !('edits' in offer)) return [];
  const caveats = [...offer.caveats, texts.runInstall];
  return [{ ...offer, title: texts.fixWithRuntime, caveats, edits: [...offer.edits, ...manifests] }];
}

const openWithRuntime = (projects: Projects, scope: Scope): Context =>
  projects.openFresh({ ...scope, settings: { ...scope.settings, addsRuntime: true } });

/** The `package.json` of each package in which the finding's fix would import the runtime. */
export async function listRuntimeUsers(projects: Projects, target: FindingTarget): Promise<string[]> {
  const fix = (await planFinding(openWithRuntime(projects, target.scope), target))?.fixes[0];
  const paths = !fix || fix.kind === 'declined' ? [] : fix.needsRuntime;
  return [...new Set(paths.flatMap((path) => manifestFor(path) ?? []))];
}

async function describeFix(
  context: Context,
  described: Described,
  fix: Fix,
): Promise<EditOffer | Explanation> {
  const { language } = context.scope;
  if (fix.kind === 'declined')
    return explainRefusal(context, described, fix.message[language], fix.blockedAt);
  const legacy = fix.files.find(({ path }) => hasLegacyEncoding(context, path));
  if (legacy) {
    const reason = textsIn(language).otherEncoding(basename(legacy.path));
    return explainRefusal(context, described, reason, { path: legacy.path, line: 1 });
  }
  return {
    title: fix.title[language],
    isSafe: fix.kind === 'safe',
    caveats: [...fix.changes, ...fix.notes].map((text) => toPlainText(text[language])),
    edits: await Promise.all(fix.files.map((file) => toFormattedEdit(context, file))),
    // A widened helper still races for a caller without a token.
    raceTest:
      fix.files.length > 1 && !movesOneLock(fix) && !described.lock
        ? planRaceTest(described.record.path, language)
        : null,
  };
}

function explainRefusal(
  { scope, sources }: Context,
  { finding }: Described,
  reason: string,
  blockedAt: Declined['blockedAt'],
): Explanation {
  const texts = textsIn(scope.language);
  const title = texts.byHand(toPlainText(reason));
  const obstacle = blockedAt && {
    title: texts.open(`${basename(blockedAt.path)}:${blockedAt.line}`),
    uri: sources.uriOf(blockedAt.path),
    line: blockedAt.line - 1,
  };
  return {
    title,
    message: title,
    links: [...(obstacle ? [obstacle] : []), { title: texts.showHow, uri: finding.page }],
  };
}

/** The race of a finding, and the same race after its best fix. */
export async function replayRace(projects: Projects, target: FindingTarget): Promise<FixableRace | null> {
  const context = projects.open(target.scope);
  const planned = await planFinding(context, target);
  const fix = planned?.fixes[0];
  if (!planned || !fix) return null;
  const { described } = planned;
  const { project, sources, options } = context;
  const { racing: record, finding, lock } = described;
  if (!finding.race) return null;
  const current = {
    ...finding.race,
    findingId: finding.id,
    advice: (await describeFix(context, described, fix)).title,
  };
  if (fix.kind === 'declined') return { ...current, fixed: null };
  // The replay is that of the helper's own best fix, which need not be this caller's.
  const steps = described.call && movesOneLock(fix) ? null : await project.fixedRace(record, options);
  const files = await Promise.all(
    fix.files.map(async (file) => ({ ...file, formatted: await formatResult(context, file) })),
  );
  const race =
    steps &&
    record.race &&
    describeRace(context, { ...record, race: { ...record.race, steps } }, lock, files);
  const texts = Object.fromEntries(files.map(({ path, formatted }) => [sources.uriOf(path), formatted]));
  return { ...current, fixed: { texts, race: race && { ...race, key: current.key } } };
}
