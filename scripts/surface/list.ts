/** Lists the public surface of a built checkout, one line for each name that a user's program or configuration may depend on. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Rule } from 'eslint';
import { listExports } from './exports.ts';

export async function listSurface(root: string): Promise<Set<string>> {
  return new Set([
    ...listExports(join(root, 'runtime')),
    ...listExports(join(root, 'eslint-plugin')),
    ...(await listRules(root)),
    ...listCommandLine(root),
    ...listContributions(root),
  ]);
}

interface Plugin {
  readonly rules: Readonly<Record<string, Rule.RuleModule>>;
  readonly configs: object;
}

async function listRules(root: string): Promise<string[]> {
  const url = pathToFileURL(join(root, 'eslint-plugin/dist/plugin.js'));
  const { default: plugin } = (await import(url.href)) as { default: Plugin };
  return [
    ...Object.keys(plugin.configs).map((name) => `config ${name}`),
    ...Object.entries(plugin.rules).flatMap(([name, { meta = {} }]) => {
      const [options] = meta.schema as { properties: object }[];
      return [
        `rule ${name}`,
        ...Object.keys(meta.messages ?? {}).map((id) => `rule ${name} message ${id}`),
        ...Object.keys(options?.properties ?? {}).map((option) => `rule ${name} option ${option}`),
      ];
    }),
  ];
}

/** Reads the help, which the CLI generates from the same table that parses its arguments. */
function listCommandLine(root: string): string[] {
  const findInHelp = (args: readonly string[], pattern: RegExp): string[] =>
    execFileSync(process.execPath, [join(root, 'runtime/bin/lockproof.js'), ...args, '--help'], {
      encoding: 'utf8',
      env: { LANG: 'C' },
    }).match(pattern) ?? [];
  return findInHelp([], /(?<=^ {2})[a-z][\w-]*(?= {2})/gm).flatMap((command) =>
    findInHelp([command], /(?<=^ {2})--[\w-]+/gm).map((flag) => `cli ${command} ${flag}`),
  );
}

/** The help leaves out a deprecated flag, so this asks the parser about a line of the surface. */
export function isAcceptedFlag(name: string, root: string): boolean {
  const [kind, ...args] = name.split(' ');
  const program = join(root, 'runtime/bin/lockproof.js');
  return kind === 'cli' && spawnSync(process.execPath, [program, ...args, 'VALUE', '--help']).status === 0;
}

interface Contributions {
  readonly commands: readonly { command: string }[];
  readonly views: Readonly<Record<string, readonly { id: string }[]>>;
  readonly configuration: { properties: Readonly<Record<string, { enum?: readonly string[] }>> };
}

function listContributions(root: string): string[] {
  const manifest = readFileSync(join(root, 'extension/package.json'), 'utf8');
  const { commands, views, configuration } = (JSON.parse(manifest) as { contributes: Contributions })
    .contributes;
  return [
    ...commands.map(({ command }) => `editor command ${command}`),
    ...Object.values(views).flatMap((list) => list.map(({ id }) => `editor view ${id}`)),
    ...Object.entries(configuration.properties).flatMap(([name, { enum: choices = [] }]) => [
      `editor setting ${name}`,
      ...choices.map((choice) => `editor setting ${name} = ${choice}`),
    ]),
  ];
}
