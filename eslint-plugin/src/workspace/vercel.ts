/** The settings that a project's `vercel.json` gives one of its functions. */
import { dirname, relative, sep } from 'node:path';
import { foldersAbove, join } from './files.ts';
import { isObject, jsonAt } from './json.ts';
import { compilePatterns, isIgnored } from './patterns.ts';

/** In seconds, from the first entry of `functions` that names or matches the file; null if there is none. */
export function configuredMaxDuration(path: string): number | null {
  const [config] = foldersAbove(path).flatMap((folder) => jsonAt(join(folder, 'vercel.json')) ?? []);
  const functions = config?.json.functions;
  if (!config || !isObject(functions)) return null;
  const root = dirname(config.path);
  const name = relative(root, path).replaceAll(sep, '/');
  const matches = (glob: string): boolean =>
    glob === name || isIgnored([compilePatterns(root, expandBraces(`/${glob}`))], path);
  const [, settings] = Object.entries(functions).find(([glob]) => matches(glob)) ?? [];
  return isObject(settings) && typeof settings.maxDuration === 'number' ? settings.maxDuration : null;
}

/** Ignore patterns have no alternatives, so `*.{js,ts}` becomes two of them. Only the first pair of braces is expanded. */
function expandBraces(glob: string): string[] {
  const [braces, choices] = /\{([^{}]*)\}/.exec(glob) ?? [];
  return braces && choices ? choices.split(',').map((choice) => glob.replace(braces, () => choice)) : [glob];
}
