/** `lockproof init`: configures the rules, makes the runtime a production dependency, and runs the first check. */
import { dirname, resolve } from 'node:path';
import { formatChange } from '../../api/index.ts';
import { Discovery } from '../check/discover.ts';
import { planRuntime, type RuntimePlan } from '../check/add-runtime.ts';
import { formatRerun } from '../check/formats/hints.ts';
import { toJson } from '../check/formats/json.ts';
import { printSummary } from '../check/formats/summary.ts';
import { readOptions } from '../check/options.ts';
import type { Session } from '../check/progress.ts';
import { hasFailed } from '../check/result.ts';
import { runCheck } from '../check/run.ts';
import { countSafeFixes } from '../check/shown-fixes.ts';
import { defineCommand, type Call } from '../command.ts';
import { EXIT, limitArguments, Problem } from '../shared/command.ts';
import { usesLockproof } from '../eslint-levels.ts';
import { chooseManager } from '../install/choose-manager.ts';
import { formatCommand } from '../shared/invocation.ts';
import { findRepository, relativePath } from '../shared/paths.ts';
import type { Replacement } from '../shared/replace-files.ts';
import { writeFiles } from '../shared/write-files.ts';
import { NO_CI_SETUP, setUpCi } from './ci.ts';
import { showChanges } from './edits.ts';
import { checkTarballs, listFollowUps } from './follow-ups.ts';
import { findNodeVersion } from './job-node.ts';
import { planJobs } from './jobs.ts';
import { planConfig, planOwnConfig, type ConfigPlan } from './plan.ts';
import { findObstacle, writeConfig } from './write-config.ts';

const FLAGS = { yes: { type: 'boolean', short: 'y' }, ci: { type: 'boolean' } } as const;

export const command = defineCommand(FLAGS, async (call) => {
  const { texts, terminal, values } = call;
  limitArguments(call, 0);
  if (values.ci && planJobs(process.cwd()).length > 0)
    await chooseManager(process.cwd(), terminal, texts.init.install);
  const { manifests } = planDependency(call);
  const discovery = new Discovery(() => false, texts);
  discovery.add('.');
  const sources = [...discovery.files.keys()];
  const plan = await choosePlan(call, sources);
  let problem = await findObstacle(plan, texts);
  const editsConfig = problem === null && plan.after !== plan.before;
  if (!(await confirm([...(editsConfig ? [plan] : []), ...manifests], values, call))) {
    terminal.say(texts.init.cancelled);
    return EXIT.fine;
  }
  if (editsConfig) problem = await writeConfig(plan, sources, call);
  const install = await writeDependency(call);

  const config = relativePath(plan.path);
  const changed = editsConfig && problem === null;
  const { unconfigured, written, configured } = texts.init;
  if (problem !== null) terminal.aside(`lockproof: ${problem}\n`);
  terminal.say(problem === null ? (changed ? written : configured)(config) : unconfigured);
  // The check would load a configuration that uses Lockproof, and fail on a broken one.
  const hasSkippedSettings = problem !== null && usesLockproof(plan.path);
  const options = readOptions([], { 'no-eslint-config': hasSkippedSettings }, texts);
  const run = await runCheck({ ...call, options });
  // Neither findings nor a project without code are a failure of the set-up.
  const isChecked = !hasFailed(run.result);
  const safeFixes = await countSafeFixes(run.beforeBaseline, run);
  printSummary(run, { offersFix: false });
  // Rules that are added by hand need the baseline too. It must not come from a check that has skipped the project's settings.
  const ci =
    values.ci && isChecked && !hasSkippedSettings ? await setUpCi(run, values.yes ?? false) : NO_CI_SETUP;
  if (!values.ci && run.result.findings.length > 0)
    terminal.say(`\n${texts.init.offerBaseline(formatCommand('check'), formatCommand('init', '--ci'))}`);
  const faults = await checkTarballs();
  if (terminal.json)
    terminal.result({ config, changed, problem, install, safeFixes, ...ci, ...faults, check: toJson(run) });
  for (const followUp of listFollowUps(plan, faults, texts))
    terminal.say(`\n${terminal.styled('yellow', followUp)}`);
  // A baseline hides these findings from `eslint --fix`.
  if (safeFixes > 0) terminal.say(`\n${texts.init.safeFixes(safeFixes, formatRerun(options, '--fix'))}`);
  return problem === null && isChecked ? EXIT.fine : EXIT.failed;
});

async function choosePlan(call: Call<typeof FLAGS>, sources: readonly string[]): Promise<ConfigPlan> {
  let plan = await planConfig(process.cwd(), sources, { replacesPreset: call.values.ci ?? false });
  if (plan.after !== plan.before && (await wouldFailOtherPackages(plan, call))) {
    call.terminal.say(`${call.texts.init.sharedConfig(relativePath(plan.path))}\n`);
    plan = planOwnConfig(process.cwd());
  }
  const { after } = plan;
  return after === null || after === plan.before
    ? plan
    : { ...plan, after: await formatChange({ ...plan, after }) };
}

/** A configuration above this folder also covers other packages, whose findings this folder's baseline does not accept. */
async function wouldFailOtherPackages({ path }: ConfigPlan, call: Call<typeof FLAGS>): Promise<boolean> {
  const isOutside = (file: string): boolean => relativePath(file).startsWith('../');
  if (!isOutside(path) || usesLockproof(path)) return false;
  const { result } = await runCheck({
    ...call,
    options: readOptions([dirname(path)], {}, call.texts),
  });
  return result.findings.some((finding) => isOutside(finding.path));
}

async function confirm(
  changes: readonly (ConfigPlan | Replacement)[],
  { yes, ci }: Call<typeof FLAGS>['values'],
  { terminal, texts }: Session,
): Promise<boolean> {
  const files = changes.map(({ path }) => relativePath(path)).join(', ');
  terminal.sayFirst([[texts.writes, files || texts.nothing]]);
  showChanges(changes, terminal);
  const answer = changes.length === 0 || (yes ?? (await terminal.ask(texts.init.question(files))));
  if (answer === null)
    throw new Problem(texts.init.notInteractive(formatCommand('init', ...(ci ? ['--ci'] : []), '--yes')));
  return answer;
}

/** No fix imports the runtime where the project pins an older Node, so production does without it there. */
function planDependency({ texts }: Session): RuntimePlan {
  const folder = process.cwd();
  const { isNewer } = findNodeVersion(folder, findRepository(folder) ?? folder);
  return planRuntime(isNewer ? [] : [resolve('package.json')], texts);
}

/** Plans again, because `package.json` may also hold the ESLint configuration. Returns the command that updates the lock file. */
async function writeDependency(session: Session): Promise<string | null> {
  const { terminal, texts } = session;
  const { manifests, install } = planDependency(session);
  if (install === null) return null;
  await writeFiles(manifests, session);
  terminal.say(
    texts.check.runtimeAdded(
      manifests.map(({ path }) => relativePath(path)),
      install,
    ),
  );
  return install;
}
