/**
 * A file has one path inside Lockproof. With a second spelling it would count as two files, and the fix of a helper would miss the
 * callers that use the other one. So each path passes through here where it comes in: as an argument, a root, an import or a document.
 */
import { realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';

/**
 * Follows symbolic links, and gives each name the letter case that it has on disk. The part of a path that does not exist stays as it
 * is written, and so does a name that is no absolute path, such as `<input>`.
 */
export function canonicalPath(path: string): string {
  if (!isAbsolute(path)) return path;
  // Only the native call corrects the letter case, but some virtual drives of Windows do not support it.
  for (const follow of [realpathSync.native, realpathSync]) {
    try {
      return follow(path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') break;
    }
  }
  const folder = dirname(path);
  return folder === path ? path : join(canonicalPath(folder), basename(path));
}
