/** Chooses the configuration file that `init` writes, and computes its new text. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { tryOrNull } from '../errors.js';
import { createEslint, findEslintConfig, readsEslintrc, type ConfigKind } from '../eslint.js';
import { ancestorsOf, findRepository, readOrEmpty } from '../paths.js';
import { PLUGIN, type Model } from '../plugin.js';
import { findPackage } from '../project.js';
import { apply, type Edit } from './edits.js';
import { addToEslintrc, propertyOf } from './eslintrc.js';
import { addToFlat, newConfig } from './flat.js';
import { exported, type Node } from './syntax.js';

/** An install from git exports the plugin as a sub-path. */
const PLUGIN_SPECIFIERS = [PLUGIN, 'lockproof/eslint-plugin'];
const SCHEMAS = PLUGIN_SPECIFIERS.map((name) => `./node_modules/${name}/dist/config.schema.json`);

export const findSchema = (): string | undefined => SCHEMAS.find(existsSync);

type EslintPreset = 'ci' | 'recommended';

export interface ConfigPlan {
  readonly path: string;
  /** Null for `lockproof.config.json`. */
  readonly eslint: {
    readonly kind: ConfigKind;
    readonly plugin: string;
    readonly preset: EslintPreset;
  } | null;
  /** Null for a new file. */
  readonly before: string | null;
  /** Null if the file has to be edited by hand. */
  readonly after: string | null;
}

/** @param sources the project's source files */
export async function planConfig(
  model: Model,
  folder: string,
  preset: EslintPreset,
  sources: readonly string[],
): Promise<ConfigPlan> {
  const plugin = PLUGIN_SPECIFIERS.find((name) => findPackage(name) !== null);
  const folders = ancestorsOf(folder, findRepository(folder) ?? folder);
  const find = (kind: ConfigKind): string | undefined =>
    folders.map((each) => findEslintConfig(each, kind)).find(Boolean);
  // npm installs ESLint as the plugin's peer, also in a project that does not use it.
  const declaresEslint = folders.some((each) => /"eslint"\s*:/.test(readOrEmpty(join(each, 'package.json'))));
  const usesEslint =
    findPackage('eslint') !== null && (declaresEslint || !!find('flat') || !!find('eslintrc'));
  if (plugin === undefined || !usesEslint) return planOwnConfig(join(folder, model.CONFIG_FILE));
  const parse = (path: string, text: string): Node[] => model.parse(path, text).body as unknown as Node[];

  const eslint = { kind: 'flat', plugin, preset } as const;
  const flat = find('flat');
  if (flat) {
    const missing = (await skipsTypeScript(folder, sources)) ? ['typescript'] : [];
    return planEdit(flat, eslint, (text) => {
      const add = (names: string[]): Edit[] | null => addToFlat(text, parse(flat, text), plugin, ...names);
      if (!text.includes(plugin)) return add([...missing, preset]);
      const switched = switchPreset(text, preset);
      const added = missing.length > 0 ? add(missing) : [];
      return switched && added && [...switched, ...added];
    });
  }
  const eslintrc = readsEslintrc(folder) && find('eslintrc');
  if (eslintrc) {
    return planEdit(eslintrc, { kind: 'eslintrc', plugin: PLUGIN, preset }, (text) =>
      text.includes('plugin:lockproof/')
        ? switchPreset(text, preset)
        : editEslintrc(eslintrc, text, preset, (code) => parse('eslintrc.cjs', code)),
    );
  }
  return { path: join(folder, 'eslint.config.mjs'), eslint, before: null, after: newConfig(plugin, preset) };
}

/** True if the project has TypeScript, and ESLint lints none of it although it would with `configs.typescript`. */
async function skipsTypeScript(folder: string, sources: readonly string[]): Promise<boolean> {
  const typed = sources.filter((path) => /(?<!\.d|\.config)\.(?:[cm]?ts|tsx)$/.test(path));
  const lintsAny = async (overrideConfig?: { files: string[] }): Promise<boolean> => {
    const eslint = await createEslint(folder, 'flat', { overrideConfig });
    for (const path of typed) if (await eslint?.calculateConfigForFile(path)) return true;
    return false;
  };
  try {
    return !(await lintsAny()) && (await lintsAny({ files: ['**/*.{ts,tsx,mts,cts}'] }));
  } catch {
    // The command reports a configuration that does not load.
    return false;
  }
}

/** For a file that already uses the plugin. Null if `ci` is wanted, and the file names no preset that it can replace. */
function switchPreset(text: string, preset: EslintPreset): Edit[] | null {
  if (preset === 'recommended') return [];
  const names = [...text.matchAll(/(?<=lockproof(?:\.configs\.|\/legacy-))(?:recommended|ci)\b/g)];
  return names.length > 0
    ? names.map(({ 0: name, index }) => ({ range: [index, index + name.length], text: preset }))
    : null;
}

function planOwnConfig(path: string): ConfigPlan {
  const before = existsSync(path) ? readFileSync(path, 'utf8') : null;
  const config = { $schema: findSchema(), preset: 'recommended', exclude: [], rules: {} };
  return { path, eslint: null, before, after: before ?? `${JSON.stringify(config, null, 2)}\n` };
}

function planEdit(
  path: string,
  eslint: ConfigPlan['eslint'],
  edit: (text: string) => Edit[] | null,
): ConfigPlan {
  const before = readFileSync(path, 'utf8');
  const newline = before.includes('\r\n') ? '\r\n' : '\n';
  // The edit throws if the file does not parse as JavaScript, as with YAML.
  const edits = tryOrNull(() => edit(before));
  const converted = edits?.map(({ range, text }) => ({ range, text: text.replace(/\r?\n/g, newline) }));
  return { path, eslint, before, after: converted ? apply(before, converted) : null };
}

function editEslintrc(
  path: string,
  text: string,
  preset: EslintPreset,
  parse: (code: string) => Node[],
): Edit[] | null {
  if (/\.c?js$/.test(path)) {
    const config = exported(parse(text));
    return config?.type === 'ObjectExpression' ? addToEslintrc(text, config, false, preset) : null;
  }
  // In parentheses, JSON with comments parses as an expression; the edits then move back by one character.
  const code = `(${text}\n)`;
  const json = parse(code)[0]?.expression as Node;
  const config = basename(path) === 'package.json' ? propertyOf(json, 'eslintConfig') : json;
  const edits = config && addToEslintrc(code, config, true, preset);
  return (
    edits?.map(({ range: [start, end], text: added }) => ({ range: [start - 1, end - 1], text: added })) ??
    null
  );
}
