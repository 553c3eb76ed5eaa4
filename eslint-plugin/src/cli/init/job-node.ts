/** The version of Node for a CI job: the project's, as long as Lockproof runs on it. */
import { join } from 'node:path';
import satisfies from 'semver/functions/satisfies.js';
import { majorOfNode, MIN_NODE_MAJOR } from '../../support/node-version.ts';
import { readManifest, type Manifest } from '../shared/manifest.ts';
import { ancestorsOf, readOrEmpty, relativePath } from '../shared/paths.ts';
import { listIgnoredByGit } from './ignored.ts';

export interface NodeVersion {
  /** A whole or partial version, or an alias such as `lts/*`. */
  readonly version: string;
  /** The committed file that names it, from the root of the repository. */
  readonly file?: string;
  /** True if the project asks for an older one, which its package manager may insist on. */
  readonly isNewer?: boolean;
}

/** In the order in which a range is tried: the long-term lines first. */
const MAJORS = [0, 2, 1].map((offset) => MIN_NODE_MAJOR + offset);
const FOR_OLDER_PROJECT = { version: String(MIN_NODE_MAJOR), isNewer: true };

/** The files that `actions/setup-node` reads too. */
const VERSION_FILES = {
  '.nvmrc': /^\s*v?([^\s#]+)/m,
  '.node-version': /^\s*v?([^\s#]+)/m,
  '.tool-versions': /^node(?:js)?\s+v?([^\s#]+)/m,
};
const VERSION = /^(?:\d+(?:\.\d+){0,2}|node|lts\/(?:\*|[a-z]+))$/;

const isSupported = (version: string): boolean =>
  ['node', 'lts/*'].includes(version) || majorOfNode(version.replace('lts/', '')) >= MIN_NODE_MAJOR;

/** @param root the repository, above which CI sees no file */
export function findNodeVersion(folder: string, root: string): NodeVersion {
  for (const each of ancestorsOf(folder, root)) {
    for (const [name, pattern] of Object.entries(VERSION_FILES)) {
      const path = join(each, name);
      const version = pattern.exec(readOrEmpty(path))?.[1]?.toLowerCase() ?? '';
      if (!VERSION.test(version)) continue;
      if (!isSupported(version)) return FOR_OLDER_PROJECT;
      return listIgnoredByGit([path]).length === 0
        ? { version, file: relativePath(path, root) }
        : { version };
    }
    const range = readRange(readManifest(join(each, 'package.json')));
    if (range) return chooseFrom(range);
  }
  return { version: String(MIN_NODE_MAJOR) };
}

function readRange({ volta, devEngines, engines }: Manifest): string | undefined {
  const runtime = [devEngines?.runtime ?? []].flat().find(({ name }) => name === 'node');
  return [volta?.node, runtime?.version, engines?.node].find((range) => typeof range === 'string');
}

function chooseFrom(range: string): NodeVersion {
  // Yarn 1 refuses to install on another version, so a range within one line is kept.
  const pinned = /^[=~]?v?(\d+(?:\.\d+){0,2})(?:\.[x*])*$/.exec(range.trim())?.[1];
  // A job gets the newest version of its line.
  const version = pinned ?? MAJORS.find((major) => satisfies(`${major}.999.999`, range))?.toString();
  return version && isSupported(version) ? { version } : FOR_OLDER_PROJECT;
}
