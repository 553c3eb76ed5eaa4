/** Plans fixes on request, for the findings that the user points at. */
import { basename } from 'node:path';
import type { Declined, Fix, Rewrite } from 'eslint-plugin-lockproof/project';
import type { TextDocumentEdit } from 'vscode-languageserver/node';
import type { FixableRace } from '../../protocol/messages.js';
import { textsIn } from '../texts.js';
import { VERSION } from '../version.js';
import { addRuntimeTo, planRaceTest, runtimeStateOf } from './additions.js';
import { disableFile, disableLine, findCommentStyle } from './comments.js';
import { editsBetween } from './edits.js';
import { describeFile, type Described } from './findings.js';
import { toPlainText } from './messages.js';
import type { Context, Projects } from './projects.js';
import { describeRace } from './race.js';
import type { EditOffer, Explanation, Offers, Target } from './types.js';

/** A fix may uncover another finding. The bound ends two fixes that undo each other. */
const MAX_FIXES_PER_FINDING = 4;

interface FindingTarget extends Target {
  readonly findingId: string;
}

/** Compares the caches with the disk first: an edit to a closed file has no version that would protect it. */
function openFresh(projects: Projects, scope: Target['scope']): Context {
  const context = projects.open(scope);
  context.project.invalidate();
  return context;
}

const findDescribed = async (
  context: Context,
  { path, findingId }: FindingTarget,
): Promise<Described | undefined> =>
  (await describeFile(context, path)).described.find(({ finding }) => finding.id === findingId);

export async function listOffers(projects: Projects, target: FindingTarget): Promise<Offers | null> {
  const context = openFresh(projects, target.scope);
  const described = await findDescribed(context, target);
  if (!described) return null;
  const { project, sources, options } = context;
  const { record, finding } = described;
  const fixes = await project.planFixes(record, options);
  const withRuntime = fixes.some(inlinesScript) ? await offerRuntime(projects, target, described) : [];
  const text = sources.textOf(record.path);
  const tool = target.scope.onlyListedRules ? 'eslint' : 'lockproof';
  const line = disableLine(text, record, findCommentStyle(text, record), tool);
  const file = disableFile(text, record, tool);
  return {
    finding,
    fixes: [...fixes.map((fix) => describeFix(context, described, fix)), ...withRuntime],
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
  { scope, path }: Target,
  described: Described,
): Promise<Offers['fixes']> {
  const texts = textsIn(scope.language);
  const state = runtimeStateOf(path);
  if (state === 'missing')
    return [{ title: texts.addRuntime, message: texts.howToInstall(VERSION), links: [] }];
  if (state !== 'declared') return [];
  const context = openFresh(projects, { ...scope, settings: { ...scope.settings, addsRuntime: true } });
  const fix = await context.project.planFix(described.record, context.options);
  const manifests = fix.kind === 'declined' ? [] : addRuntimeTo(fix.needsRuntime, context.sources);
  const offer = describeFix(context, described, fix);
  if (manifests.length === 0 || !('edits' in offer)) return [];
  const caveats = [...offer.caveats, texts.runInstall];
  return [{ ...offer, title: texts.fixWithRuntime, caveats, edits: [...offer.edits, ...manifests] }];
}

function describeFix(context: Context, described: Described, fix: Fix): EditOffer | Explanation {
  const { project, sources, scope } = context;
  const { language } = scope;
  if (fix.kind === 'declined')
    return explainRefusal(context, described, fix.message[language], fix.blockedAt);
  // The editor would open such a file as UTF-8 and save replacement characters.
  const legacy = fix.files.find(
    ({ path }) => !sources.isOpen(path) && project.read(path)?.encoding === 'latin1',
  );
  if (legacy) {
    const reason = textsIn(language).otherEncoding(basename(legacy.path));
    return explainRefusal(context, described, reason, { path: legacy.path, line: 1 });
  }
  return {
    title: fix.title[language],
    isSafe: fix.kind === 'safe',
    caveats: [...fix.changes, ...fix.notes].map((text) => toPlainText(text[language])),
    edits: fix.files.map(({ path, edits }) => sources.toEdit(path, edits)),
    raceTest: fix.files.length > 1 && !described.lock ? planRaceTest(described.record.path, language) : null,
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
  const described = await findDescribed(context, target);
  if (!described) return null;
  const { project, sources, options } = context;
  const { record, finding, lock } = described;
  if (!record.race || !finding.race) return null;
  const fix = await project.planFix(record, options);
  const current = {
    ...finding.race,
    findingId: finding.id,
    advice: describeFix(context, described, fix).title,
  };
  if (fix.kind === 'declined') return { ...current, fixed: null };
  const steps = await project.fixedRace(record, options);
  const race =
    steps && describeRace(context, { ...record, race: { ...record.race, steps } }, lock, fix.files);
  const texts = Object.fromEntries(fix.files.map(({ path, after }) => [sources.uriOf(path), after]));
  return { ...current, fixed: { texts, race } };
}

/** Applies the safe fixes that stay within the file, each planned on the result of the previous one. */
export async function fixAll(projects: Projects, { scope, path }: Target): Promise<TextDocumentEdit | null> {
  const context = openFresh(projects, scope);
  const { project, sources, options } = context;
  if (!sources.isOpen(path)) return null;
  const before = sources.textOf(path);
  let after = before;
  try {
    const { findings } = await project.summarize(path, { ...options, explicit: true });
    for (let budget = findings.length * MAX_FIXES_PER_FINDING; budget > 0; budget--) {
      const change = (await findSafeFix(context, path))?.files[0];
      if (!change) break;
      project.setText(path, (after = change.after));
    }
  } finally {
    project.setText(path, before);
  }
  return after === before ? null : sources.toEdit(path, editsBetween(before, after));
}

async function findSafeFix({ project, options }: Context, path: string): Promise<Rewrite | null> {
  for (const finding of (await project.summarize(path, { ...options, explicit: true })).findings) {
    const fix = await project.planFix(finding, { ...options, singleFile: true });
    if (fix.kind === 'safe') return fix;
  }
  return null;
}
