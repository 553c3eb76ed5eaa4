/** Public commits of large projects that have Redis locks. `lint` is the folder that ESLint is timed on. */
import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { checkOut } from '../../scripts/quality/checkout.ts';
import { root } from './check-timing.ts';

const PROJECTS = [
  { name: 'daytonaio/daytona', commit: 'b5a5d9e78d76c8bcf351f2049620250e0f34eea4', lint: 'apps/api/src' },
  { name: 'NangoHQ/nango', commit: '2f4c0af671e2ca1c43dd4e78f3c369218bf3fc87', lint: 'packages' },
  { name: 'simstudioai/sim', commit: '0b232eb876e2e0a474dbabd1e53b370cd643076a', lint: 'apps/sim/lib' },
  {
    name: 'useautumn/autumn',
    commit: '187c0a7fd818d970358c6e7ec3b423d669879cd0',
    lint: 'server/src/external',
  },
  { name: 'postalsys/emailengine', commit: 'aea4535093276c90d942e0e1723088f316b23754', lint: 'lib' },
  { name: 'langfuse/langfuse', commit: '62751446149b702b419a9292ddfc2280cdf74b8c', lint: 'worker/src' },
];

/** The option that names the folder of the checkouts, each as `owner+name`. A missing one is fetched. */
export const CHECKOUTS_OPTION = {
  type: 'string',
  default: join(root, 'node_modules/.cache/bench-check'),
} as const;

/** True if a benchmark's arguments are paths, and not parts of the projects' names. */
export const arePaths = (given: readonly string[]): boolean =>
  given.length > 0 && given.every((path) => existsSync(path));

/** @param only parts of the names of the projects to take; all if empty */
export const selectProjects = (only: readonly string[]): typeof PROJECTS =>
  PROJECTS.filter(({ name }) => only.length === 0 || only.some((part) => name.includes(part)));

export const checkOutProjects = (
  cache: string,
  only: readonly string[] = [],
): { folder: string; lint: string }[] =>
  selectProjects(only).map((project) => {
    const folder = checkOut(project, resolve(cache));
    // Without a repository, a file's searches would end at its own package.
    mkdirSync(join(folder, '.git'), { recursive: true });
    return { folder, lint: project.lint };
  });
