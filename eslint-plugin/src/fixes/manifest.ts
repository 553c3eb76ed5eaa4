/** What the package around a file allows a fix to import. */
import { foldersAbove, join, realPath } from '../project/files.js';
import { jsonAt } from '../project/json.js';

export const RUNTIME = 'lockproof';

/** True if the runtime is still there after `npm ci --omit=dev`. */
export function isRuntimeInProduction(path: string): boolean {
  for (const folder of foldersAbove(path)) {
    const manifest = jsonAt(join(folder, 'package.json'))?.json;
    // A manifest such as `{ "type": "module" }` only sets the module format of a folder.
    if (!manifest || Object.keys(manifest).every((field) => field === 'type')) continue;
    return RUNTIME in Object(manifest.dependencies) || isRuntimeAWorkspace(folder, manifest.workspaces);
  }
  return false;
}

function isRuntimeAWorkspace(root: string, workspaces: unknown): boolean {
  const installed = Array.isArray(workspaces) && realPath(join(root, 'node_modules', RUNTIME));
  return !!installed && workspaces.some((folder) => realPath(join(root, String(folder))) === installed);
}
