/** What the package around a file allows a fix to do. */
import type { SourceFile } from '../semantic/sources.ts';
import { majorOfNode, MIN_NODE_MAJOR } from '../support/node-version.ts';
import { join, realPath } from '../workspace/files.ts';
import { isObject, type JsonFile } from '../workspace/json.ts';
import { manifestsAbove, RUNTIME } from '../workspace/manifests.ts';
import { dependsOn } from '../workspace/packages.ts';
import { isRuntimeOffered } from './runtime-offer.ts';

export const supportsRuntime = (file: SourceFile): boolean => oldestNodeMajor(file) >= MIN_NODE_MAJOR;

export const mayImportRuntime = (file: SourceFile): boolean =>
  (file.settings.addsRuntime || isRuntimeOffered() || isRuntimeInProduction(file.path)) &&
  supportsRuntime(file);

/** True if the runtime is installed or about to be, if only for development or for another package of the repository. */
export const hasRuntime = (file: SourceFile): boolean =>
  file.settings.addsRuntime || dependsOn(file.path, RUNTIME);

const NODE_WITH_GLOBAL_CRYPTO = 20;

/** True if the package cannot run on a Node.js without the global `crypto`: it uses the runtime, or names a version. */
export function needsModernNode(file: SourceFile): boolean {
  const oldest = oldestNodeMajor(file);
  return oldest === Infinity ? mayImportRuntime(file) : oldest >= NODE_WITH_GLOBAL_CRYPTO;
}

/** True if the runtime is still there after `npm ci --omit=dev`: as a dependency, or as a workspace. */
export function isRuntimeInProduction(path: string): boolean {
  const [manifest] = manifestsAbove(path);
  if (!manifest) return false;
  const { dependencies, workspaces } = manifest.json;
  if (isObject(dependencies) && RUNTIME in dependencies) return true;
  const installed = Array.isArray(workspaces) && realPath(join(manifest.path, '../node_modules', RUNTIME));
  return (
    !!installed &&
    workspaces.some((folder) => realPath(join(manifest.path, '..', String(folder))) === installed)
  );
}

/** Files that pin the version of Node.js, each with the pattern of its major version or of the name of its line. */
const VERSION_FILES = {
  '.nvmrc': /^\s*(?:v?(?=\d)|lts\/)(\w+)/gm,
  '.node-version': /^\s*(?:v?(?=\d)|lts[/-])(\w+)/gm,
  '.tool-versions': /^node(?:js)? +(\d+)/gm,
  Dockerfile:
    /^(?:FROM +(?:\S+ +)?(?:\S+\/)?node:|ARG +NODE_VERSION=["']?)(\d+|erbium|fermium|gallium|hydrogen|iron|jod|krypton)/gim,
};

const nodeOf = (field: unknown): unknown => (isObject(field) ? field.node : undefined);

/** The places where a manifest names versions of Node.js. */
const NODE_RANGES: readonly ((json: JsonFile['json']) => unknown)[] = [
  (json) => nodeOf(json.engines),
  (json) => nodeOf(json.volta),
  ({ devEngines }) =>
    [isObject(devEngines) && devEngines.runtime]
      .flat()
      .filter(isObject)
      .find(({ name }) => name === 'node')?.version,
];

/** The oldest major version of Node.js that the package allows or pins; `Infinity` if it names none. */
function oldestNodeMajor({ path, project: { files } }: SourceFile): number {
  const manifests = manifestsAbove(path);
  const ranges = NODE_RANGES.map((read) =>
    manifests.map(({ json }) => read(json)).find((range) => typeof range === 'string'),
  );
  const allowed = ranges
    .flatMap((range) => range?.split('||') ?? [])
    .flatMap((part) => (/^\s*</.test(part) ? '0' : (/\d+/.exec(part)?.[0] ?? [])));
  const pinned = manifests.flatMap((manifest) =>
    Object.entries(VERSION_FILES).flatMap(([name, pattern]) => {
      const file = join(manifest.path, '..', name);
      const text = files.exists(file) ? (files.readText(file) ?? '') : '';
      return Array.from(text.matchAll(pattern), ([, version = '']) => version);
    }),
  );
  return Math.min(...[...allowed, ...pinned].map(majorOfNode));
}

/** Cloudflare Workers have a global `crypto`, and `node:crypto` only behind a flag. */
export function targetsEdge(path: string): boolean {
  const tools = manifestsAbove(path)[0]?.json.devDependencies;
  return isObject(tools) && 'wrangler' in tools;
}
