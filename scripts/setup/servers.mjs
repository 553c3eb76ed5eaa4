/**
 * Newer servers than the system's own Redis, for the tests: packages of Debian's development suites, unpacked into a cache with the
 * libraries that they need, not installed.
 */
import { chmodSync, existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder, prepareFolder } from './cache.mjs';
import { run, say } from './run.mjs';

const SUITE = 'sid';
const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** One program is server and checks in one, told apart by the name that it is called by. */
const SERVERS = {
  'redis-8': { package: 'redis-tools', program: 'redis-check-rdb', calledAs: 'redis-server' },
  'valkey-9': { package: 'valkey-tools', program: 'valkey-check-rdb', calledAs: 'valkey-server' },
};

const home = join(cacheFolder('lockproof-servers'), `debian-${SUITE}-${process.arch}-r2`);

/**
 * The program of a server, which takes the arguments of redis-server. On Debian it is fetched where missing.
 * @param {string} name `redis-8` or `valkey-9`
 * @returns {string} a path: `$LOCKPROOF_REDIS_8` or `$LOCKPROOF_VALKEY_9` where set, else what {@link prepareServers} has made
 * @throws when there is none
 */
export function requireServer(name) {
  const variable = `LOCKPROOF_${name.toUpperCase().replace('-', '_')}`;
  if (!process.env[variable]) prepareServers();
  const program = process.env[variable] ?? join(home, name);
  if (existsSync(program)) return program;
  throw new Error(`no ${name} server: set ${variable} to its program`);
}

/** Gets the servers unless they are there. */
export function prepareServers() {
  if (existsSync(home)) return;
  const mirror = debianMirror();
  if (!mirror) {
    say(
      'Redis 8 and Valkey 9 are fetched on Debian only; the tests on them name the variables that say where they are',
    );
    return;
  }
  say(`fetching Redis 8 and Valkey 9 from Debian ${SUITE} into ${home} (about 35 MB)`);
  prepareFolder(home, (work, built) => {
    const root = unpack(mirror, work);
    const libraries = join(root, 'usr/lib');
    const triplet = readdirSync(libraries).find((name) => name.endsWith('-linux-gnu'));
    renameSync(join(libraries, triplet), join(built, 'lib'));
    for (const [name, { program, calledAs }] of Object.entries(SERVERS)) {
      renameSync(join(root, 'usr/bin', program), join(built, calledAs));
      writeFileSync(join(built, name), launcher(calledAs));
      chmodSync(join(built, name), 0o755);
      say(run(join(built, name), ['--version']).trim());
    }
  });
}

/** Starts a program with the libraries beside it, whatever the system's are. */
const launcher = (program) => `#!/bin/sh
here=$(dirname "$0")
exec "$here"/lib/ld-linux*.so.* --library-path "$here/lib" --argv0 ${program} "$here/${program}" "$@"
`;

/** The mirror that this machine's own apt uses, or undefined where it has no Debian. */
export function debianMirror() {
  if (!existsSync(KEYRING)) return undefined;
  const format = '$(ORIGIN) $(REPO_URI)';
  return run('apt-get', ['indextargets', '--format', format, 'Created-By: Packages'])
    .split('\n')
    .find((line) => /^Debian .*\/debian\/?$/.test(line))
    ?.replace('Debian ', '');
}

/**
 * Fetches the package lists of Debian's next release into `work`, and returns the options that make apt use them.
 * @param {string} [newest] a package to take from `experimental` if that has a newer version
 */
export function prepareApt(mirror, work, newest) {
  const [lists, archives] = ['lists', 'archives'].map((name) => join(work, name));
  for (const folder of [join(lists, 'partial'), join(archives, 'partial')])
    mkdirSync(folder, { recursive: true });
  const [sources, status] = [join(work, 'sources.list'), join(work, 'status')];
  const suites = newest ? [SUITE, 'experimental'] : [SUITE];
  writeFileSync(
    sources,
    suites.map((suite) => `deb [signed-by=${KEYRING}] ${mirror} ${suite} main\n`).join(''),
  );
  const preferences = join(work, 'preferences');
  writeFileSync(
    preferences,
    newest ? `Package: ${newest}\nPin: release a=experimental\nPin-Priority: 500\n` : '',
  );
  writeFileSync(status, '');
  const settings = {
    'Dir::State::Lists': lists,
    'Dir::State::status': status,
    'Dir::Cache': work,
    'Dir::Etc::sourcelist': sources,
    'Dir::Etc::preferences': preferences,
    'Dir::Etc::sourceparts': '-',
    'Acquire::Languages': 'none',
    'APT::Sandbox::User': 'root',
  };
  const options = Object.entries(settings).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
  run('apt-get', [...options, 'update']);
  return options;
}

/** Lets apt find the packages with all that they need, for a system that has nothing yet. */
function unpack(mirror, work) {
  // DELEX and MSETEX need Redis 8.4.
  const options = prepareApt(mirror, work, SERVERS['redis-8'].package);
  const [archives, root] = ['archives', 'root'].map((name) => join(work, name));
  const packages = Object.values(SERVERS).map((server) => server.package);
  run('apt-get', [...options, 'install', '--yes', '--download-only', '--no-install-recommends', ...packages]);
  for (const file of readdirSync(archives).filter((name) => name.endsWith('.deb')))
    run('dpkg-deb', ['--extract', join(archives, file), root]);
  return root;
}
