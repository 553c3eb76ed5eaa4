/**
 * Compilers and Redis clients for the tests that run fixed Go, Java and Python code. Go and the clients are unpacked
 * from Debian's next release into a cache, because the stable one lacks go-redis 9. Debian has no Java client.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder, prepareFolder } from './cache.mjs';
import { installPackages } from './packages.mjs';
import { debianMirror, prepareApt } from './servers.mjs';

/** Listed with their imports: apt would add 300 MB that only the packages' own tests need. */
const CLIENTS = [
  'golang-github-redis-go-redis-dev',
  'golang-github-cespare-xxhash-v2-dev',
  'golang-github-dgryski-go-rendezvous-dev',
  'golang-github-go-redis-redis-dev',
  'golang-github-gomodule-redigo-dev',
  'golang-github-google-uuid-dev',
  'python3-redis',
  'python3-async-timeout',
];

const SYSTEM_TOOLS = { javac: 'default-jdk-headless', python3: 'python3' };

const home = join(cacheFolder('lockproof-toolchains'), `${process.arch}-r1`);

/** Installs what is missing, and returns an environment in which `go`, `javac` and `python3` find the clients. */
export function requireToolchains(): NodeJS.ProcessEnv {
  for (const [command, name] of Object.entries(SYSTEM_TOOLS))
    if (spawnSync(command, ['--version']).status !== 0)
      installPackages([{ commands: [command], apt: [name], brew: [] }]);
  prepareFolder(home, unpackPackages);
  const libraries = join(home, 'usr/lib');
  const goRoot = join(libraries, readdirSync(libraries).find((name) => name.startsWith('go-')) ?? 'go');
  return {
    ...process.env,
    PATH: `${join(goRoot, 'bin')}:${process.env.PATH ?? ''}`,
    GOROOT: goRoot,
    GOPATH: join(home, 'usr/share/gocode'),
    GO111MODULE: 'off',
    GOTOOLCHAIN: 'local',
    CGO_ENABLED: '0',
    PYTHONPATH: join(libraries, 'python3/dist-packages'),
  };
}

function unpackPackages(work: string, target: string): void {
  const mirror = debianMirror();
  if (!mirror) throw new Error('The Go and Python clients are fetched with apt, so these tests need Debian.');
  const options = prepareApt(mirror, work);
  const run = (command: string, ...args: string[]): string =>
    execFileSync(command, args, { cwd: work, encoding: 'utf8' });
  const go = /golang-[\d.]+(?=-go)/.exec(run('apt-cache', ...options, 'depends', 'golang-go'))?.[0];
  if (!go) throw new Error('The package golang-go names no Go version.');
  run('apt-get', ...options, 'download', `${go}-go`, `${go}-src`, ...CLIENTS);
  for (const file of readdirSync(work).filter((name) => name.endsWith('.deb')))
    run('dpkg-deb', '--extract', file, target);
}
