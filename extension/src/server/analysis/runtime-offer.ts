/** Offers the shorter fix that the runtime allows, where the project can get the runtime. */
import { dirname } from 'node:path';
import type { Fix } from 'eslint-plugin-lockproof/project';
import { ADD_RUNTIME } from '../../protocol/names.ts';
import { toParams } from '../answers/diagnostics.ts';
import { findInstallObstacle, installingAll, listManifests, manifestFor } from '../cli.ts';
import { addRuntimeTo, runtimeStateOf } from './additions.ts';
import { completeFix } from './complete-fix.ts';
import { describeFix, reviewOf } from './describe-fix.ts';
import type { Described } from './findings.ts';
import type { Context, Projects } from './projects.ts';
import { listChoices, planFinding } from './plan-finding.ts';
import type { FindingTarget, Offers, Place, Review, Scope } from './types.ts';

/** True for a fix that writes out Lua which the runtime would provide. */
const inlinesScript = (fix: Fix): boolean =>
  fix.kind !== 'declined' &&
  fix.files.some(({ edits }) => edits.some(({ text }) => text.includes('redis.call')));

const openWithRuntime = (projects: Projects, scope: Scope): Context =>
  projects.openFresh({ ...scope, settings: { ...scope.settings, addsRuntime: true } });

/** @param fixes the finding's fixes without the runtime */
export async function offerRuntime(
  projects: Projects,
  target: FindingTarget,
  described: Described,
  fixes: readonly Fix[],
): Promise<Offers['fixes']> {
  const state = fixes.some(inlinesScript) ? runtimeStateOf(described.record.path) : null;
  if (state === 'missing') return offerInstall(projects, target, described);
  return state === 'declared' ? offerDependency(projects, target) : [];
}

async function offerInstall(
  projects: Projects,
  target: FindingTarget,
  { record: { path }, finding }: Described,
): Promise<Offers['fixes']> {
  const { project, sources, options, texts } = projects.open(target.scope);
  const own = manifestFor(path);
  if (own === null || findInstallObstacle(own) || !(await project.supportsRuntime(path, options))) return [];
  // Only a second plan, in a model of its own, shows that the fix can use the runtime. Where that is costly, the click finds out.
  const users = await projects.planIfCheap('runtime', target, () => reviewWithRuntime(projects, target));
  if (users !== 'costly' && (users.manifests.length === 0 || users.manifests.some(findInstallObstacle)))
    return [];
  const title = texts.addRuntime(installingAll(dirname(path)));
  const review = users === 'costly' ? null : users.review;
  return [{ title, command: ADD_RUNTIME, finding: toParams(sources.uriOf(target.path), finding), ...review }];
}

/** The packages that need the runtime, and the review of the fix that follows its install. */
async function reviewWithRuntime(
  projects: Projects,
  target: FindingTarget,
): Promise<{ manifests: string[]; review?: Review }> {
  const context = openWithRuntime(projects, target.scope);
  const plan = await planFinding(context, target);
  if (!plan || plan.step.kind === 'declined') return { manifests: [] };
  const {
    fixes: [best],
    locksToMove,
  } = await listChoices(context, plan);
  const fix = best && best.kind !== 'declined' && !locksToMove ? best : plan.step;
  return { manifests: listManifests(plan.step.needsRuntime), review: reviewOf(context, plan.described, fix) };
}

async function offerDependency(projects: Projects, target: FindingTarget): Promise<Offers['fixes']> {
  const context = openWithRuntime(projects, target.scope);
  const { texts } = context;
  const plan = await planFinding(context, target);
  if (!plan || plan.step.kind === 'declined') return [];
  const fix = (await completeFix(context, plan.record, { planned: plan.step })) ?? plan.step;
  const manifests = addRuntimeTo(fix.needsRuntime, context.sources);
  const offer = await describeFix(context, plan.described, fix);
  if (manifests.length === 0 || !('edits' in offer)) return [];
  const caveats = [...offer.caveats, texts.runInstall];
  return [{ ...offer, title: texts.fixWithRuntime, caveats, edits: [...offer.edits, ...manifests] }];
}

/** The `package.json` of each package in which the finding's fix would import the runtime, and the syntax errors that may stop that fix. */
export async function listRuntimeUsers(
  projects: Projects,
  target: FindingTarget,
): Promise<{ manifests: string[]; unparsed: Place[] }> {
  const context = openWithRuntime(projects, target.scope);
  const fix = (await planFinding(context, target))?.step;
  const paths = !fix || fix.kind === 'declined' ? [] : fix.needsRuntime;
  return { manifests: listManifests(paths), unparsed: context.listUnparsed() };
}
