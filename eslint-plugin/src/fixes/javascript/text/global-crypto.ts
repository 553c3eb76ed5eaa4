/** Decides between the global `crypto` and the module of Node.js, which an edge runtime lacks. */
import type { SourceFile, Sources } from '../../../semantic/sources.ts';
import { dependsOn } from '../../../workspace/packages.ts';
import { stored } from '../../../workspace/stored.ts';
import { definePathFilter, matching } from '../../../workspace/text-facts.ts';
import { needsModernNode, targetsEdge } from '../../manifest.ts';
import { followImports, packageFolderOf } from '../../../project/description/tests/test-files.ts';

export const prefersGlobalCrypto = (file: SourceFile): boolean =>
  (needsModernNode(file) && !isGlobalReplaced(file.project, packageFolderOf(file.project, file.path))) ||
  targetsEdge(file.path) ||
  isLoadedOnEdge(file.project, file.path);

const REPLACES_GLOBAL = matching(
  /(?:stubGlobal\(|\(\s*(?:global|window|self)[\w. ]*,)\s*['"]crypto['"]|\b(?:global|window|self)[\w ]*\)?\.crypto\s*=[^=]/,
);

const isGlobalReplaced = stored('replaces the global crypto', (project: Sources, folder: string) =>
  project
    .filesContaining('crypto', REPLACES_GLOBAL)
    .some((path) => packageFolderOf(project, path) === folder),
);

const SELECTS_EDGE = matching(/^export const (?:config\b[^;]*?)?runtime\b.*['"](?:experimental-)?edge['"]/m);
const IS_MIDDLEWARE = definePathFilter('is middleware', (path) => /[\\/]middleware\.[jt]s$/.test(path));

/** True for an edge route, for the middleware of Next.js, and for all that they import. */
const isLoadedOnEdge = stored('is loaded on the edge', (project: Sources, path: string) => {
  const entries = [
    ...project.codeContaining('edge', SELECTS_EDGE),
    ...project.codeContaining('', IS_MIDDLEWARE).filter((entry) => dependsOn(entry, 'next')),
  ];
  return followImports(project, entries, () => true).has(path);
});
