/** `npm run init -- PROJECT`: packs the built clone, installs it into a project, and runs `lockproof init` there. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { languageOf, localize } from 'eslint-plugin-lockproof/text';
import { COMMON, EXIT, limitArguments, Problem, readArguments } from '../../runtime/src/cli/command.js';
import { messageOf } from '../../runtime/src/cli/errors.js';
import { showChanges } from '../../runtime/src/cli/init/edits.js';
import { commandsOf } from '../../runtime/src/cli/init/jobs.js';
import { findInstallObstacle } from '../../runtime/src/cli/install/manager.js';
import { listTarballFolders } from '../../runtime/src/cli/install/tarball.js';
import { version } from '../../runtime/src/cli/installation.js';
import { quote } from '../../runtime/src/cli/invocation.js';
import { findRuntimeSpec, RUNTIME } from '../../runtime/src/cli/manifest.js';
import { relativePath } from '../../runtime/src/cli/paths.js';
import { PLUGIN } from '../../runtime/src/cli/plugin.js';
import { installingAll } from '../../runtime/src/cli/project.js';
import { selectTexts } from '../../runtime/src/cli/run.js';
import { Terminal } from '../../runtime/src/cli/terminal.js';
import { textsFor } from '../../runtime/src/cli/texts/index.js';
import { packTarball } from '../package/tarball.js';
import { installTarballs } from './install.js';
import { planManifests, readTarget, type Target } from './manifests.js';
import { catalog, type Texts } from './texts.js';

const CLONE = realpathSync.native(join(import.meta.dirname, '../..'));
const FLAGS = {
  yes: { type: 'boolean', short: 'y' },
  ci: { type: 'boolean' },
  lang: COMMON.lang,
  help: COMMON.help,
} as const;

const terminal = new Terminal(false);
const cancellation = new AbortController();

async function init(args: readonly string[]): Promise<void> {
  const common = selectTexts(args, textsFor(process.env));
  const texts = localize(catalog, languageOf(common.language));
  const { paths, values } = readArguments(args, FLAGS, common);
  if (values.help) {
    terminal.say(texts.usage);
    return;
  }
  limitArguments({ paths, texts: common }, 1);
  if (paths[0] === undefined) throw new Problem(texts.usage);
  const target = checkTarget(resolve(process.env.INIT_CWD ?? '.', paths[0]), texts);
  const folder = dirname(target.manifest);
  process.chdir(folder);

  // An upgrade keeps the project's preset, and must not put new findings into a baseline.
  const setUp = `${commandsOf(folder).run} lockproof init${values.ci || !target.isUpgrade ? ' --ci' : ''}`;
  showPlan(target, setUp, texts);
  const answer = values.yes ?? (await terminal.ask(texts.question));
  if (answer === null)
    throw new Problem(common.init.notInteractive(`npm run init -- ${args.map(quote).join(' ')} --yes`));
  if (!answer) {
    terminal.say(common.init.cancelled);
    return;
  }

  const vendor = await packAndInstall(target, texts);
  terminal.say();
  const flags = `--lang ${common.language}${values.yes ? ' --yes' : ''}`;
  const { status } = spawnSync(`${setUp} ${flags}`, { shell: true, stdio: 'inherit' });
  if (status !== 0) throw new Problem(texts.unconfigured(folder, setUp));
  terminal.say(`\n${texts.done(relativePath(vendor))}`);
}

/** @throws Problem if Lockproof cannot be installed there */
function checkTarget(folder: string, texts: Texts): Target {
  if (!existsSync(join(folder, 'package.json'))) throw new Problem(texts.noManifest(folder));
  const target = readTarget(realpathSync.native(folder));
  if (target.root === CLONE) throw new Problem(texts.isClone);
  const obstacle = findInstallObstacle(target.manifest);
  if (obstacle) throw new Problem(texts.obstacles[obstacle](target.manifest));
  // After an install from git, the configuration imports `lockproof/eslint-plugin`, which the tarball lacks.
  const spec = findRuntimeSpec(target.manifest) ?? '';
  if (/[:/]/.test(spec) && !spec.endsWith('.tgz')) throw new Problem(texts.otherSource(spec));
  return target;
}

function showPlan(target: Target, setUp: string, texts: Texts): void {
  const { root } = target;
  const [folder = ''] = listTarballFolders(root);
  const pathOf = (name: string): string => join(root, folder, `${name}-${version}.tgz`);
  terminal.say(texts.plan(root, folder, installingAll(root), setUp));
  showChanges(planManifests(target, { [RUNTIME]: pathOf(RUNTIME), [PLUGIN]: pathOf(PLUGIN) }), terminal);
}

async function packAndInstall(target: Target, texts: Texts): Promise<string> {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.on(signal, () => {
      cancellation.abort();
    });
  const folder = mkdtempSync(join(tmpdir(), 'lockproof-init-'));
  try {
    const [runtime, plugin] = await Promise.all([
      packTarball('runtime', folder),
      packTarball('eslint-plugin', folder),
    ]);
    forgetClone();
    const onLine = (line: string): void => {
      terminal.say(terminal.styled('dim', line));
    };
    return await installTarballs(
      target,
      { [RUNTIME]: runtime, [PLUGIN]: plugin },
      { texts, signal: cancellation.signal, onLine },
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** `npm run` hands down the clone's settings and programs, which the project's package manager must not take for its own. */
function forgetClone(): void {
  const handedDown = /^npm_(?!config_)|^npm_config_(?:local_prefix|loglevel|user_agent)$|^INIT_CWD$/;
  for (const name of Object.keys(process.env))
    if (handedDown.test(name)) Reflect.deleteProperty(process.env, name);
  const programs = join(CLONE, 'node_modules', '.bin');
  process.env.PATH = process.env.PATH?.split(delimiter)
    .filter((path) => path !== programs)
    .join(delimiter);
}

await init(process.argv.slice(2)).catch((error: unknown) => {
  terminal.aside(`lockproof: ${messageOf(error)}`);
  process.exitCode = cancellation.signal.aborted ? EXIT.interrupted : EXIT.failed;
});
