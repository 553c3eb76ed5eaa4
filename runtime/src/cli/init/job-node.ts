/** The version of Node for a CI job: the project's, as long as Lockproof runs on it. */
import { join } from 'node:path';
import { readManifest, type Manifest } from '../manifest.js';
import { ancestorsOf, readOrEmpty, relativePath } from '../paths.js';
import { listIgnoredByGit } from './ignored.js';

export interface NodeVersion {
  /** A whole or partial version, or an alias such as `lts/*`. */
  readonly version: string;
  /** The committed file that names it, from the root of the repository. */
  readonly file?: string;
}

const DEFAULT_MAJOR = 26;
/** In the order in which a range is tried. Older lines are kept, because the job also installs the project's own packages. */
const MAJORS = [DEFAULT_MAJOR, 28, 27, 24, 22, 20, 25];
/** The oldest releases that ESLint and oxc-parser run on. Later lines have no minimum. */
const MIN_MINORS: Readonly<Partial<Record<number, number>>> = { 20: 19, 22: 13 };

/** The files that `actions/setup-node` reads too. */
const VERSION_FILES = {
  '.nvmrc': /^\s*v?([^\s#]+)/m,
  '.node-version': /^\s*v?([^\s#]+)/m,
  '.tool-versions': /^node(?:js)?\s+v?([^\s#]+)/m,
};
const VERSION = /^\d+(?:\.\d+){0,2}$/;
/** The lines up to Hydrogen, which is 18, are too old. */
const ALIAS = /^(?:node|lts\/(?:\*|[i-z][a-z]+))$/i;

/** @param root the repository, above which CI sees no file */
export function findNodeVersion(folder: string, root: string): NodeVersion {
  for (const each of ancestorsOf(folder, root)) {
    for (const [name, pattern] of Object.entries(VERSION_FILES)) {
      const path = join(each, name);
      const named = pattern.exec(readOrEmpty(path))?.[1] ?? '';
      const version = ALIAS.test(named) ? named.toLowerCase() : VERSION.test(named) && toSupported(named);
      if (!version) continue;
      const isUsable = version === named && listIgnoredByGit([path]).length === 0;
      return isUsable ? { version, file: relativePath(path, root) } : { version };
    }
    const range = readRange(readManifest(join(each, 'package.json')));
    if (range) return { version: chooseFrom(range) };
  }
  return { version: String(DEFAULT_MAJOR) };
}

function readRange({ volta, devEngines, engines }: Manifest): string | undefined {
  const runtime = [devEngines?.runtime ?? []].flat().find(({ name }) => name === 'node');
  return [volta?.node, runtime?.version, engines?.node].find((range) => typeof range === 'string');
}

/** The version itself, or else the newest of its line, or else the default. */
function toSupported(version: string): string {
  const [major = 0, minor = Infinity] = version.split('.').map(Number);
  if (major < 24 && !MAJORS.includes(major)) return String(DEFAULT_MAJOR);
  return minor >= (MIN_MINORS[major] ?? 0) ? version : String(major);
}

function chooseFrom(range: string): string {
  // Yarn 1 refuses to install on another version, so a range within one line is kept.
  const pinned = /^[=~]?v?(\d+(?:\.\d+){0,2})(?:\.[x*])*$/.exec(range.trim())?.[1];
  return pinned ? toSupported(pinned) : String(MAJORS.find((major) => allows(range, major)) ?? DEFAULT_MAJOR);
}

/** True if a semver range admits the newest versions of a line. */
function allows(range: string, major: number): boolean {
  return range.split('||').some((alternative) => {
    const bounds = alternative.replace(/(\S+)\s+-\s+(\S+)/, '>=$1 <=$2');
    return [...bounds.matchAll(/([<>]=?|[~^=]?)\s*v?(\d+)(\.\d+)?\S*/g)].every(
      ([, operator, bound, minor]) => {
        const distance = major - Number(bound);
        if (operator === '>=') return distance >= 0;
        if (operator === '>') return minor ? distance >= 0 : distance > 0;
        if (operator === '<=') return minor ? distance < 0 : distance <= 0;
        return operator === '<' ? distance < 0 : distance === 0;
      },
    );
  });
}
