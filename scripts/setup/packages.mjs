/** Installs system packages where that needs no questions, or unpacks them without root, else says what to install. */
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cacheFolder, prepareFolder } from './cache.mjs';
import { run, say } from './run.mjs';

const POLICY = '/usr/sbin/policy-rc.d';
/** Tests that run beside each other may need packages at the same time. */
const LOCK = join(tmpdir(), 'lockproof-packages.lock');
/** npm puts this folder on the PATH of the demo and the tests. */
const NPM_PROGRAMS = join(import.meta.dirname, '../../node_modules/.bin');

/**
 * Installs the packages of the missing tools.
 * @param {{ commands: string[], apt: string[], brew: string[], unpacked?: string[] }[]} missing
 * @throws when a person has to do it; the message says what to type
 */
export function installPackages(missing) {
  const names = missing.map((tool) => tool.commands[0]).join(', ');
  if (process.platform === 'darwin' && has('brew')) {
    installByBrew(missing.flatMap((tool) => tool.brew));
    return;
  }
  if (!has('apt-get'))
    throw new Error(
      `missing: ${names}. Install them with this system's package manager, so that they are on PATH`,
    );
  const packages = missing.flatMap((tool) => tool.apt);
  if (process.getuid() === 0) return installByApt(packages);
  const advice = `missing: ${names}. Run: sudo apt-get install -y --no-install-recommends ${packages.join(' ')}`;
  if (!missing.every((tool) => tool.unpacked)) throw new Error(advice);
  try {
    provideUnpacked(
      packages,
      missing.flatMap((tool) => tool.unpacked),
    );
  } catch (error) {
    throw new Error(`${error.message}\n${advice}`, { cause: error });
  }
}

/** Unpacks the packages into the cache unless they are there, and links their programs into the workspace. */
function provideUnpacked(packages, programs) {
  const release = /^VERSION_CODENAME="?(\w+)/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1] ?? 'linux';
  const home = join(cacheFolder('lockproof-servers'), [release, process.arch, ...programs].join('-'));
  prepareFolder(home, (work, built) => {
    for (const archive of download(packages, work, home)) run('dpkg-deb', ['--extract', archive, built]);
    // A recursive `readdirSync` would follow the packages' links into the system's folders.
    const files = run('find', [built, '-printf', '%P\n']).split('\n');
    const libraries = files.filter((path) => /^(?:usr\/)?lib\/\w+-linux-\w+$/.test(path));
    for (const program of programs) {
      const path = files.find((file) => file.endsWith(`bin/${program}`));
      writeFileSync(join(built, program), launcher(path, libraries), { mode: 0o755 });
      say(run(join(built, program), ['--version']).trim());
    }
  });
  mkdirSync(NPM_PROGRAMS, { recursive: true });
  for (const program of programs) {
    rmSync(join(NPM_PROGRAMS, program), { force: true });
    symlinkSync(join(home, program), join(NPM_PROGRAMS, program));
  }
}

const launcher = (program, libraries) => `#!/bin/sh
here=$(command -p dirname "$(command -p readlink -f "$0")")
LD_LIBRARY_PATH="${libraries.map((folder) => `$here/${folder}`).join(':')}" exec "$here/${program}" "$@"
`;

/** Returns the archives of the packages and of what this system lacks for them. apt uses its usual sources, but writes only to `work`. */
function download(packages, work, home) {
  const [lists, archives] = ['lists', 'archives'].map((name) => join(work, name));
  for (const folder of [lists, archives]) mkdirSync(join(folder, 'partial'), { recursive: true });
  const settings = [
    `Dir::State::Lists=${lists}`,
    `Dir::Cache=${work}`,
    'Debug::NoLocking=true',
    'Acquire::Languages=none',
  ];
  const options = settings.flatMap((setting) => ['-o', setting]);
  const { stderr } = spawnSync('apt-get', [...options, 'update'], { encoding: 'utf8' });
  // One source that cannot be reached need not be the one that is needed.
  for (const warning of stderr.match(/^[EW]: .*/gm) ?? []) say(warning);
  // `postgresql` only depends on the package with the programs, whose name has the version.
  const server = run('apt-cache', [...options, 'depends', ...packages]).match(/postgresql-\d+$/m) ?? [];
  const fetch = [
    ...options,
    'install',
    '-y',
    '--download-only',
    '--reinstall',
    '--no-install-recommends',
    ...packages,
    ...server,
  ];
  const size = megabytes(run('apt-get', [...fetch, '--print-uris']));
  say(`unpacking into ${home}: ${packages.join(', ')} (${size} MB to download)`);
  run('apt-get', fetch);
  return readdirSync(archives)
    .filter((name) => name.endsWith('.deb'))
    .map((name) => join(archives, name));
}

function installByApt(packages) {
  const install = ['install', '-y', '-q', '--no-install-recommends', ...packages];
  try {
    apt('update', '-q');
  } catch {
    // One source that cannot be reached need not be the one that is needed.
  }
  say(
    `installing by apt-get: ${packages.join(', ')} (${megabytes(apt(...install, '--print-uris'))} MB to download)`,
  );
  withoutStartingServices(() => apt(...install));
}

function apt(...args) {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  return run('flock', [LOCK, 'apt-get', '-o', 'DPkg::Lock::Timeout=300', ...args], { env });
}

/** Adds up the sizes in apt's list of downloads: 'address' file size hash. */
function megabytes(list) {
  const sizes = [...list.matchAll(/^'\S+' \S+ (\d+) /gm)].map(([, bytes]) => Number(bytes));
  return (sizes.reduce((sum, bytes) => sum + bytes, 0) / 1e6).toFixed(1);
}

/** Debian starts a service as soon as it is installed; the tests start a Redis of their own, on a port of their own. */
function withoutStartingServices(action) {
  if (existsSync(POLICY)) return action();
  writeFileSync(POLICY, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  try {
    return action();
  } finally {
    rmSync(POLICY, { force: true });
  }
}

/** Homebrew shows the size of each download itself. */
function installByBrew(packages) {
  say(`installing by brew: ${packages.join(', ')}`);
  const { status } = spawnSync('brew', ['install', ...packages], { stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new Error('brew could not install them; what it says is above');
}

function has(command) {
  return spawnSync(command, ['--version'], { stdio: 'ignore' }).status === 0;
}
