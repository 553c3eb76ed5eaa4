/** Keeps a fixed file as the project's own Prettier or Biome formats it. That runs the project's code, so the caller must trust it. */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { attempt } from '../workspace/errors.ts';
import { foldersAbove, join, namesIn, realPath } from '../workspace/files.ts';
import { isObject, jsonAt } from '../workspace/json.ts';
import type { Edit } from './result.ts';

interface Options {
  readonly filepath?: string;
  readonly plugins?: readonly unknown[];
}

/** What versions 2 and 3 have in common. */
interface Prettier {
  readonly format: (text: string, options: Options) => string | Promise<string>;
  readonly resolveConfig: (
    path: string,
    options: { editorconfig: true; useCache: false },
  ) => Promise<Options | null>;
  readonly getFileInfo: (
    path: string,
    options: { ignorePath: string; resolveConfig: false },
  ) => Promise<{ ignored: boolean }>;
}

type Format = (text: string) => string | Promise<string>;

export interface TextChange {
  readonly path: string;
  /** Null for a new file. */
  readonly before: string | null;
  readonly after: string;
}

/** Returns the new text as it is unless the file was formatted before, so that no line changes which the fix has not touched. */
export async function formatChange(change: TextChange): Promise<string> {
  const before = change.before ?? '';
  for (const load of FORMATTERS) {
    try {
      const format = await load(change.path);
      if (!format) continue;
      const after = await format(change.after);
      if (after === change.after) break;
      if ((await format(before)) === before) return after;
    } catch {
      // The formatter or one of its plugins is not installed, or has no parser for the file. The fix is right without it.
    }
  }
  return change.after;
}

const FORMATTERS: readonly ((path: string) => Format | null | Promise<Format | null>)[] = [
  loadPrettier,
  // `biome check` also wants imports sorted, if they were before.
  (path) => loadBiome(path, ['check', '--write', '--linter-enabled=false']),
  (path) => loadBiome(path, ['format']),
];

const BIOME_TIMEOUT_MS = 20_000;

function loadBiome(path: string, command: readonly string[]): Format | null {
  const cwd = foldersAbove(path).find((folder) =>
    namesIn(folder).some((name) => /^biome\.jsonc?$/.test(name)),
  );
  if (!cwd) return null;
  const args = [
    createRequire(path).resolve('@biomejs/biome/bin/biome'),
    ...command,
    `--stdin-file-path=${path}`,
  ];
  // Biome is a native program without an API of its own. In VS Code, `execPath` is Electron.
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: '1' };
  return (input) =>
    execFileSync(process.execPath, args, {
      cwd,
      env,
      input,
      encoding: 'utf8',
      stdio: 'pipe',
      timeout: BIOME_TIMEOUT_MS,
    }) || input;
}

async function loadPrettier(path: string): Promise<Format | null> {
  const folders = foldersAbove(path);
  if (!folders.some(usesPrettier)) return null;
  const load = createRequire(path);
  const prettier = load('prettier') as Prettier;
  for (const ignorePath of folders.map((folder) => join(folder, '.prettierignore')).filter(realPath))
    if ((await prettier.getFileInfo(path, { ignorePath, resolveConfig: false })).ignored) return null;
  const options = await prettier.resolveConfig(path, { editorconfig: true, useCache: false });
  // Prettier looks for a plugin from the working folder, which need not be the project's.
  const plugins = options?.plugins?.map((plugin) => {
    const found = typeof plugin === 'string' ? attempt(() => load.resolve(plugin)) : plugin;
    return found instanceof Error ? plugin : found;
  });
  return async (text) => prettier.format(text, { ...options, ...(plugins && { plugins }), filepath: path });
}

/** A copy of Prettier that only another package depends on is not the project's formatter. */
function usesPrettier(folder: string): boolean {
  const manifest = jsonAt(join(folder, 'package.json'))?.json;
  return (
    [manifest, manifest?.dependencies, manifest?.devDependencies].some(
      (each) => isObject(each) && 'prettier' in each,
    ) || namesIn(folder).some((name) => /^(?:\.prettierrc|prettier\.config\.)/.test(name))
  );
}

/** One edit from the first to the last line that differs. */
export function editBetween(before: string, after: string): Edit {
  const [old, fresh] = [before.split(/(?<=\n)/), after.split(/(?<=\n)/)];
  while (old.length > 0 && old.at(-1) === fresh.at(-1)) {
    old.pop();
    fresh.pop();
  }
  let same = 0;
  while (same < old.length && old[same] === fresh[same]) same++;
  return {
    range: [old.slice(0, same).join('').length, old.join('').length],
    text: fresh.slice(same).join(''),
  };
}
