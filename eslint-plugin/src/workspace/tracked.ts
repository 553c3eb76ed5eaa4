/**
 * Tells whether git tracks a path. It reads git's index (see `man gitformat-index`) and starts no git, which many CI images
 * lack, which refuses a checkout of another user, and which the configuration of an untrusted repository can make run programs.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';

/** The stat data with which each entry begins. */
const STAT_BYTES = 40;
const HEADER_BYTES = 12;
const HAS_EXTENDED_FLAGS = 0x4000;

/** By the path of the index. `paths` has the tracked files and their folders. */
const indexes = new Map<string, { readonly stamp: string; readonly paths: ReadonlySet<string> }>();

/** True for a file that is committed or staged, and for a folder that has such a file. */
export function isTracked(path: string): boolean {
  let root = dirname(path);
  for (; !existsSync(join(root, '.git')); root = dirname(root)) if (root === dirname(root)) return false;
  try {
    return listTracked(findGitFolder(root)).has(relative(root, path).replaceAll(sep, '/'));
  } catch {
    // A repository has no index until its first file is added.
    return false;
  }
}

/** In a worktree and a submodule, `.git` is a file that names the folder. */
function findGitFolder(root: string): string {
  const git = join(root, '.git');
  return statSync(git).isFile()
    ? resolve(root, readFileSync(git, 'utf8').replace('gitdir:', '').trim())
    : git;
}

function listTracked(gitFolder: string): ReadonlySet<string> {
  const index = join(gitFolder, 'index');
  const { size, ctimeMs, ino } = statSync(index);
  const stamp = [size, ctimeMs, ino].join();
  const known = indexes.get(index);
  if (known?.stamp === stamp) return known.paths;
  const paths = new Set<string>();
  for (const file of readIndex(index, readHashBytes(gitFolder))) {
    for (let end = file.length; end > 0; end = file.lastIndexOf('/', end - 1)) paths.add(file.slice(0, end));
  }
  indexes.set(index, { stamp, paths });
  return paths;
}

/** A worktree shares the configuration of its repository. */
function readHashBytes(gitFolder: string): number {
  const link = join(gitFolder, 'commondir');
  const common = existsSync(link) ? resolve(gitFolder, readFileSync(link, 'utf8').trim()) : gitFolder;
  return /objectformat\s*=\s*sha256/i.test(readFileSync(join(common, 'config'), 'utf8')) ? 32 : 20;
}

function readIndex(path: string, hashBytes: number): string[] {
  const bytes = readFileSync(path);
  const isCompressed = bytes.readUInt32BE(4) === 4;
  const files: string[] = [];
  let name = Buffer.alloc(0);
  let at = HEADER_BYTES;
  for (let left = bytes.readUInt32BE(8); left > 0; left--) {
    const start = at;
    at += STAT_BYTES + hashBytes;
    at += bytes.readUInt16BE(at) & HAS_EXTENDED_FLAGS ? 4 : 2;
    // Version 4 stores how many bytes to drop from the name before, in 7 bits per byte, and then what to append.
    let dropped = isCompressed ? -1 : name.length;
    for (let hasMore = isCompressed; hasMore; at++) {
      dropped = (dropped + 1) * 128 + (bytes.readUInt8(at) & 127);
      hasMore = bytes.readUInt8(at) > 127;
    }
    const end = bytes.indexOf(0, at);
    if (end < 0) break;
    name = Buffer.concat([name.subarray(0, name.length - dropped), bytes.subarray(at, end)]);
    files.push(name.toString());
    // Earlier versions pad each entry to a multiple of 8 bytes.
    at = isCompressed ? end + 1 : end + 8 - ((end - start) % 8);
  }
  // A split index has most entries in a second file. Those that it marks as removed count as tracked too.
  if (bytes.toString('latin1', at, at + 4) !== 'link') return files;
  const shared = join(dirname(path), `sharedindex.${bytes.toString('hex', at + 8, at + 8 + hashBytes)}`);
  return [...files, ...readIndex(shared, hashBytes)];
}
