/** `npm run` hands down the clone's settings and programs, which the project's package manager must not take for its own. */
import { execSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { ancestorsOf } from '../../eslint-plugin/src/cli/shared/paths.ts';

const OF_THIS_RUN = /^npm_(?!config_)|^npm_config_(?:local_prefix|loglevel|user_agent)$|^INIT_CWD$/;
/** The settings that tell npm where its other settings are. */
const LOCATIONS = /^npm_config_(?:userconfig|globalconfig|prefix)$/;

/** The variables that npm gives to a script, if the shell has only these of its settings. */
function askNpm(cwd: string, settings: readonly string[]): NodeJS.ProcessEnv {
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !name.startsWith('npm_') || settings.includes(name)),
  );
  const output = execSync('npm exec --call "node --print"', {
    cwd,
    env,
    input: 'JSON.stringify(process.env)',
    stdio: 'pipe',
  });
  return JSON.parse(output.toString()) as NodeJS.ProcessEnv;
}

/**
 * npm exports what it has read from the user's `.npmrc`, and as a variable that outranks the project's file. A setting that the user has
 * exported in the shell looks the same, but has to stay. So npm is asked which values it would export by itself.
 */
function listExportedSettings(): string[] {
  const { env } = process;
  const folder = env.npm_config_local_prefix;
  if (folder === undefined) return [];
  const names = Object.keys(env).filter((name) => name.startsWith('npm_config_'));
  const usual = askNpm(folder, []);
  const moved = names.filter((name) => LOCATIONS.test(name) && env[name] !== usual[name]);
  const exported = moved.length > 0 ? askNpm(folder, moved) : usual;
  return names.filter((name) => !moved.includes(name) && env[name] === exported[name]);
}

/** Gives this process the environment of the user's shell back. */
export function restoreShellEnvironment(clone: string): void {
  const ofThisRun = Object.keys(process.env).filter((name) => OF_THIS_RUN.test(name));
  for (const name of [...listExportedSettings(), ...ofThisRun]) Reflect.deleteProperty(process.env, name);
  const programs = ancestorsOf(clone).map((folder) => join(folder, 'node_modules', '.bin'));
  process.env.PATH = process.env.PATH?.split(delimiter)
    .filter((path) => !programs.includes(path))
    .join(delimiter);
}
