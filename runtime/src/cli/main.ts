/** The program `lockproof`. It hands the commands that need the analyser to the plugin, and loads nothing else for them. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isPluginCommand, splitArguments } from '../../../eslint-plugin/src/cli/shared/commands.ts';
import { packageFolder } from './installation.ts';

/** Prefers the project's plugin, so that `check` and ESLint agree. An install from git has the plugin in a sibling folder. */
function findPlugin(args: readonly string[]): string | null {
  // With this flag, no code of the project may run.
  const project = args.some((arg) => arg.startsWith('--no-eslint-config')) ? [] : [process.cwd()];
  for (const folder of [...project, join(packageFolder, '../eslint-plugin'), packageFolder]) {
    try {
      return createRequire(join(folder, 'here.js')).resolve('eslint-plugin-lockproof/cli');
    } catch {
      // The next folder may have it.
    }
  }
  return null;
}

const args = process.argv.slice(2);
const plugin = isPluginCommand(splitArguments(args).name) ? findPlugin(args) : null;
if (plugin === null) await (await import('./run.ts')).main();
else await import(pathToFileURL(plugin).href);
