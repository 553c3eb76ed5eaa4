/** `npm run init -- PROJECT`: packs the built clone, installs it into a project, and runs `lockproof init` there. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { convertProcessSignalToExitCode } from 'node:util';
import { localize } from '../../eslint-plugin/src/support/text.ts';
import {
  COMMON,
  EXIT,
  limitArguments,
  Problem,
  readArguments,
} from '../../eslint-plugin/src/cli/shared/command.ts';
import { messageOf } from '../../eslint-plugin/src/cli/shared/errors.ts';
import { showChanges } from '../../eslint-plugin/src/cli/init/edits.ts';
import { chooseManager } from '../../eslint-plugin/src/cli/install/choose-manager.ts';
import { findManagerObstacle } from '../../eslint-plugin/src/cli/install/manager.ts';
import { tarballPathIn } from '../../eslint-plugin/src/cli/install/tarball.ts';
import { NAME as PLUGIN, VERSION } from '../../eslint-plugin/src/support/version.ts';
import { quote } from '../../eslint-plugin/src/cli/shared/invocation.ts';
import {
  findDeclaredRuntime,
  isPublished,
  listTarballs,
  RUNTIME,
} from '../../eslint-plugin/src/cli/shared/manifest.ts';
import { readOrEmpty, relativePath } from '../../eslint-plugin/src/cli/shared/paths.ts';
import { runningLockproof } from '../../eslint-plugin/src/cli/shared/project.ts';
import { installingAll } from '../../eslint-plugin/src/cli/workspaces.ts';
import { selectLanguage } from '../../eslint-plugin/src/cli/shared/run.ts';
import { STOP_SIGNALS, type StopSignal } from '../../eslint-plugin/src/cli/shared/signals.ts';
import { Terminal } from '../../eslint-plugin/src/cli/shared/terminal.ts';
import { TEXTS } from '../../eslint-plugin/src/cli/texts.ts';
import { packTarball } from '../package/tarball.ts';
import { restoreShellEnvironment } from './environment.ts';
import { installTarballs, rankFolders } from './install.ts';
import { findOldEslint, planManifests, readTarget, type Tarballs, type Target } from './manifests.ts';
import { catalog, type Texts } from './texts.ts';

const CLONE = realpathSync.native(join(import.meta.dirname, '../..'));
const FLAGS = {
  yes: { type: 'boolean', short: 'y' },
  ci: { type: 'boolean' },
  lang: COMMON.lang,
  help: COMMON.help,
} as const;

const terminal = new Terminal(false);
let received: StopSignal | null = null;
/** Ends the current step. Null while there is nothing to undo or to wait for. */
let stopStep: ((signal: StopSignal) => void) | null = null;

async function init(args: readonly string[]): Promise<void> {
  const language = selectLanguage(args);
  const common = TEXTS[language];
  const texts = localize(catalog, language);
  const { paths, values } = readArguments(args, FLAGS, common);
  if (values.help) {
    terminal.say(texts.usage);
    return;
  }
  limitArguments({ paths, texts: common }, 1);
  if (paths[0] === undefined) throw new Problem(texts.usage);
  const target = await checkTarget(resolve(process.env.INIT_CWD ?? '.', paths[0]), texts);
  const folder = dirname(target.manifest);
  process.chdir(folder);

  // An upgrade keeps the project's preset, and must not put new findings into a baseline.
  const setUp = `${runningLockproof(folder)} init${values.ci || !target.isUpgrade ? ' --ci' : ''}`;
  // Beside an earlier build, a tarball's name depends on its content. A first install need not wait for that.
  const packed = target.workspace.flatMap(listTarballs).length > 0 ? await pack() : null;
  showPlan(target, packed, setUp, texts);
  const answer = values.yes ?? (await terminal.ask(texts.question));
  if (answer === null)
    throw new Problem(common.init.notInteractive(`npm run init -- ${args.map(quote).join(' ')} --yes`));
  if (!answer) {
    terminal.say(common.init.cancelled);
    return;
  }

  const vendor = await install(target, packed ?? (await pack()), texts);
  terminal.say();
  const flags = `--lang ${common.language}${values.yes ? ' --yes' : ''}`;
  if (received !== null || !(await runSetUp(`${setUp} ${flags}`)))
    throw new Problem(texts.unconfigured(folder, setUp));
  terminal.say(`\n${texts.done(relativePath(vendor))}`);
  if (target.isUpgrade) terminal.warn(texts.upgradeSteps(join(CLONE, 'docs')));
}

/** @throws Problem if Lockproof cannot be installed there */
async function checkTarget(folder: string, texts: Texts): Promise<Target> {
  if (!existsSync(join(folder, 'package.json'))) throw new Problem(texts.noManifest(folder));
  const target = readTarget(realpathSync.native(folder));
  if (target.root === CLONE) throw new Problem(texts.isClone);
  await chooseManager(dirname(target.manifest), terminal, texts);
  const obstacle = findManagerObstacle(target.manifest);
  if (obstacle) throw new Problem(texts.obstacles[obstacle](target.manifest));
  // After an install from git, the configuration imports `lockproof/eslint-plugin`, which the tarball lacks.
  const spec = findDeclaredRuntime(target.manifest) ?? '';
  if (/[:/]/.test(spec) && !spec.endsWith('.tgz')) throw new Problem(texts.otherSource(spec));
  const eslint = findOldEslint(target);
  if (eslint !== null) throw new Problem(texts.oldEslint(eslint));
  return target;
}

function showPlan(target: Target, packed: Tarballs | null, setUp: string, texts: Texts): void {
  const { root, manifest, isUpgrade } = target;
  const [folder = ''] = rankFolders(target);
  const pathOf = (name: keyof Tarballs): string =>
    packed ? tarballPathIn(join(root, folder), packed[name]) : join(root, folder, `${name}-${VERSION}.tgz`);
  terminal.say(texts.plan(root, folder, installingAll(root), setUp));
  showChanges(planManifests(target, { [RUNTIME]: pathOf(RUNTIME), [PLUGIN]: pathOf(PLUGIN) }), terminal);
  if (!isUpgrade && isPublished(manifest))
    terminal.warn(`${texts.obstacles.published(relativePath(manifest))}\n`);
  const pnpm = readOrEmpty(join(root, 'pnpm-workspace.yaml'));
  if (/^packages:/m.test(pnpm) && !/^forceLegacyDeploy: *true/m.test(pnpm))
    terminal.warn(`${texts.pnpmDeploy}\n`);
}

async function pack(): Promise<Tarballs> {
  const folder = mkdtempSync(join(tmpdir(), 'lockproof-init-'));
  process.once('exit', () => {
    rmSync(folder, { recursive: true, force: true });
  });
  const [runtime, plugin] = await Promise.all([
    packTarball('runtime', folder),
    packTarball('eslint-plugin', folder),
  ]);
  return { [RUNTIME]: runtime, [PLUGIN]: plugin };
}

function install(target: Target, packed: Tarballs, texts: Texts): Promise<string> {
  restoreShellEnvironment(CLONE);
  const cancellation = new AbortController();
  stopStep = () => {
    cancellation.abort();
  };
  const onLine = (line: string): void => {
    terminal.say(terminal.styled('dim', line));
  };
  return installTarballs(target, packed, { texts, signal: cancellation.signal, onLine });
}

/** The command may ask questions, so it shares the terminal and the process group. @returns true if it has exited with 0 */
async function runSetUp(command: string): Promise<boolean> {
  // A shell that stayed would not pass a signal on.
  const line = process.platform === 'win32' ? command : `exec ${command}`;
  const child = spawn(line, { shell: true, stdio: 'inherit' });
  stopStep = (signal) => child.kill(signal);
  const [code] = (await once(child, 'exit')) as [number | null];
  return code === 0;
}

for (const signal of STOP_SIGNALS)
  process.on(signal, () => {
    received = signal;
    if (stopStep) stopStep(signal);
    else process.exit(convertProcessSignalToExitCode(signal));
  });

await init(process.argv.slice(2)).catch((error: unknown) => {
  terminal.aside(`lockproof: ${messageOf(error)}`);
  process.exitCode = received === null ? EXIT.failed : convertProcessSignalToExitCode(received);
});
