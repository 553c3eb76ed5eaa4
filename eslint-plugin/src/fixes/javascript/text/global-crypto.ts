/** Decides between the global `crypto` and the module of Node.js, which an edge runtime lacks. */
import { defineSearch } from '../../../semantic/searches.ts';
import type { SourceFile } from '../../../semantic/sources.ts';
import { foldersAbove, join } from '../../../workspace/files.ts';
import { isObject, parseJsonObject } from '../../../workspace/json.ts';
import { dependsOn, findVersion } from '../../../workspace/packages.ts';
import { definePathFilter, matching } from '../../../workspace/text-facts.ts';
import { mayLackRandomUuid, needsModernNode, targetsEdge } from '../../manifest.ts';
import { followImports, packageFolderOf } from '../../../project/description/tests/test-files.ts';

/** From these versions on, each package provides or declares the global `crypto.randomUUID`. */
const FIRST_VERSION = {
  jest: '28',
  'jest-environment-jsdom': '30',
  '@types/node': '20.12',
  typescript: '4.6',
};

/** For a package that is not installed, the start of its range counts. */
function isTooOld(path: string, name: keyof typeof FIRST_VERSION): boolean {
  const version = findVersion(path, name)?.replace(/^\D*/, '');
  return version !== undefined && version.localeCompare(FIRST_VERSION[name], 'en', { numeric: true }) < 0;
}

export const prefersGlobalCrypto = (file: SourceFile): boolean =>
  (needsModernNode(file) && !mayLackRandomUuid(file) && isInTypes(file) && isInTests(file)) ||
  targetsEdge(file.path) ||
  isLoadedOnEdge(file.project, file.path);

function isInTypes({ path, project: { files } }: SourceFile): boolean {
  if (!isTooOld(path, '@types/node')) return true;
  const config = foldersAbove(path)
    .map((folder) => join(folder, 'tsconfig.json'))
    .find((each) => files.exists(each));
  if (!config) return true;
  const { compilerOptions, extends: base } = parseJsonObject(files.readText(config)) ?? {};
  const lib = isObject(compilerOptions) ? compilerOptions.lib : undefined;
  // The default libraries include the DOM, but a base may name others.
  const hasDom = Array.isArray(lib) ? lib.some((name) => /^(?:dom|webworker)$/i.test(String(name))) : !base;
  return hasDom && !isTooOld(path, 'typescript');
}

const isInTests = ({ path, project }: SourceFile): boolean =>
  !isTooOld(path, 'jest') &&
  !isTooOld(path, 'jest-environment-jsdom') &&
  !isGlobalReplaced(project, packageFolderOf(project, path));

const REPLACES_GLOBAL = matching(
  /(?:stubGlobal\(|\(\s*(?:global|window|self)[\w. ]*,)\s*['"]crypto['"]|\b(?:global|window|self)[\w ]*\)?\.crypto\s*=[^=]/,
);

const isGlobalReplaced = defineSearch('replaces the global crypto', (project, folder: string) =>
  project
    .filesContaining('crypto', REPLACES_GLOBAL)
    .some((path) => packageFolderOf(project, path) === folder),
);

const SELECTS_EDGE = matching(/^export const (?:config\b[^;]*?)?runtime\b.*['"](?:experimental-)?edge['"]/m);
const IS_MIDDLEWARE = definePathFilter('is middleware', (path) => /[\\/]middleware\.[jt]s$/.test(path));

/** True for an edge route, for the middleware of Next.js, and for all that they import. */
const isLoadedOnEdge = defineSearch('is loaded on the edge', (project, path: string) => {
  const entries = [
    ...project.codeContaining('edge', SELECTS_EDGE),
    ...project.codeContaining('', IS_MIDDLEWARE).filter((entry) => dependsOn(entry, 'next')),
  ];
  return followImports(project, entries, () => true).has(path);
});
