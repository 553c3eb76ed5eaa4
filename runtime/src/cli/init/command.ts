/** `lockproof init`: configures the rules, makes the runtime a production dependency, and runs the first check. */
import { rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Discovery } from '../check/discover.js';
import { planManifests, writeReplacements } from '../check/fix-plan.js';
import { toJson } from '../check/formats/json.js';
import { printSummary } from '../check/formats/summary.js';
import { readOptions } from '../check/options.js';
import type { Session } from '../check/progress.js';
import { exitCodeOf } from '../check/result.js';
import { runCheck } from '../check/run.js';
import { defineCommand, EXIT, limitArguments, Problem, type Call } from '../command.js';
import { findDockerFaults, type DockerFault } from '../docker/faults.js';
import { createEslint, describeConfigError, type ConfigKind } from '../eslint.js';
import { formatCommand, quote } from '../invocation.js';
import { listTarballs, manifestFor } from '../manifest.js';
import { relativePath } from '../paths.js';
import { loadModel } from '../plugin.js';
import { findInstallRoot, installingAll } from '../project.js';
import type { Replacement } from '../replace-files.js';
import type { Texts } from '../texts/index.js';
import { NO_CI_SETUP, setUpCi } from './ci.js';
import { showChanges } from './edits.js';
import { listIgnoredByGit } from './ignored.js';
import { planConfig, PRESET, type ConfigPlan } from './plan.js';

const FLAGS = { yes: { type: 'boolean', short: 'y' }, ci: { type: 'boolean' } } as const;

export const command = defineCommand(FLAGS, async (call) => {
  const { texts, terminal, values } = call;
  limitArguments(call, 0);
  const model = await loadModel(texts);
  const manifests = planManifests([resolve('package.json')], texts);
  const discovery = new Discovery(model, () => false, texts);
  discovery.add('.');
  const sources = [...discovery.files.keys()];
  const plan = await planConfig(model, process.cwd(), sources, { replacesPreset: values.ci ?? false });
  let problem = await findObstacle(plan, texts);
  const editsConfig = problem === null && plan.after !== plan.before;
  if (!(await confirm([...(editsConfig ? [plan] : []), ...manifests], values, call))) {
    terminal.say(texts.init.cancelled);
    return EXIT.fine;
  }
  if (editsConfig) problem = await writeConfig(plan, texts);
  const install = writeDependency(call);

  const config = relativePath(plan.path);
  const changed = editsConfig && problem === null;
  const { unconfigured, written, configured } = texts.init;
  if (problem !== null) terminal.aside(`lockproof: ${problem}\n`);
  terminal.say(problem === null ? (changed ? written : configured)(config) : unconfigured);
  const options = readOptions([], { 'no-eslint-config': problem !== null }, texts);
  const run = await runCheck({ ...call, model, options });
  // The findings of the first check are no failure of the set-up.
  const isSetUp = problem === null && exitCodeOf(run.result, run.options) !== EXIT.failed;
  printSummary(run);
  const ci = values.ci && isSetUp ? await setUpCi(run, values.yes ?? false) : NO_CI_SETUP;
  if (!values.ci && run.result.findings.length > 0)
    terminal.say(`\n${texts.init.offerBaseline(formatCommand('check'), formatCommand('init', '--ci'))}`);
  if (!plan.eslint && ci.jobs.length === 0) terminal.say(`\n${texts.init.runInCi(formatCommand('check'))}`);
  const { docker, ignored } = await checkTarballs();
  if (terminal.json)
    terminal.result({ config, changed, problem, install, ...ci, docker, ignored, check: toJson(run) });
  const warnings = [
    ...(ignored.length > 0 ? [texts.init.ignored(ignored.map(quote).join(' '))] : []),
    ...docker.map(({ kind, path, line, remedy }) => texts.init.docker[kind](`${path}:${line}`, remedy)),
  ];
  for (const warning of warnings) terminal.say(`\n${terminal.styled('yellow', warning)}`);
  return isSetUp ? EXIT.fine : EXIT.failed;
});

/** Finds the Docker builds and the commits that would lack Lockproof's tarballs. The paths are relative to the working directory. */
async function checkTarballs(): Promise<{ docker: DockerFault[]; ignored: string[] }> {
  const none = { docker: [], ignored: [] };
  const manifest = manifestFor(resolve('package.json'));
  if (manifest === null) return none;
  const { root } = findInstallRoot(dirname(manifest));
  // An install at the root of a workspace covers all of its packages.
  const tarballs = [...new Set([manifest, join(root, 'package.json')].flatMap(listTarballs))];
  if (tarballs.length === 0) return none;
  const faults = await findDockerFaults(root, tarballs, [manifest]);
  return {
    docker: faults.map((fault) => ({ ...fault, path: relativePath(fault.path) })),
    ignored: listIgnoredByGit(tarballs),
  };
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

/** Plans again, because `package.json` may also hold the ESLint configuration. Returns the command that updates the lock file. */
function writeDependency({ terminal, texts }: Session): string | null {
  const [manifest] = planManifests([resolve('package.json')], texts);
  if (!manifest) return null;
  writeReplacements([manifest], texts);
  const install = installingAll(dirname(manifest.path));
  terminal.say(texts.check.runtimeAdded([relativePath(manifest.path)], install));
  return install;
}

/** Returns why the configuration cannot be edited, or null. */
async function findObstacle(
  { path, eslint, before, after }: ConfigPlan,
  texts: Texts,
): Promise<string | null> {
  if (!eslint || before === null) return null;
  const file = relativePath(path);
  const error = await findLoadError(eslint.kind, texts);
  if (error !== null) return texts.init.broken(file, error);
  return after === null ? texts.init.byHand[eslint.kind](file, eslint.plugin, PRESET) : null;
}

/** If ESLint rejects the new configuration, restores the old one and returns the reason. */
async function writeConfig(
  { path, eslint, before, after }: ConfigPlan,
  texts: Texts,
): Promise<string | null> {
  if (after !== null) writeWithLaterTime(path, after);
  if (!eslint) return null;
  const error = await findLoadError(eslint.kind, texts, 'lockproof/no-blind-release');
  if (error === null) return null;
  if (before === null) rmSync(path);
  else writeWithLaterTime(path, before);
  return `${texts.init.rejected(error)} ${texts.init.byHand[eslint.kind](relativePath(path), eslint.plugin, PRESET)}`;
}

/** The coarsest step in which a common file system, FAT, counts modification times. */
const TIME_STEP_MS = 2000;

/** ESLint loads a configuration again only if its modification time has changed, which two quick writes do not ensure. */
function writeWithLaterTime(path: string, text: string): void {
  const previous = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  writeFileSync(path, text);
  const earliest = new Date(previous + TIME_STEP_MS);
  if (earliest > new Date()) utimesSync(path, earliest, earliest);
}

/** @param rule must be enabled by the configuration */
async function findLoadError(kind: ConfigKind, texts: Texts, rule?: string): Promise<string | null> {
  try {
    const eslint = await createEslint(process.cwd(), kind);
    if (!eslint) return texts.check.noEslint;
    const config = (await eslint.calculateConfigForFile('lock.js')) as { rules?: object } | undefined;
    return config && rule !== undefined && !Object.hasOwn(config.rules ?? {}, rule)
      ? texts.init.ruleOff(rule)
      : null;
  } catch (error) {
    return describeConfigError(error);
  }
}
