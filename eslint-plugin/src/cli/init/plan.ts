/** Chooses the configuration file that `init` writes, and computes its new text. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { CONFIG_FILE, parse, type Edit } from '../../api/index.ts';
import { propertyValue } from '../../semantic/syntax/ast.ts';
import { NAME as PLUGIN } from '../../support/version.ts';
import { tryOrNull } from '../shared/errors.ts';
import { createEslint, findEslintConfig, readsEslintrc, type ConfigKind } from '../eslint.ts';
import { ancestorsOf, findRepository, readOrEmpty } from '../shared/paths.ts';
import { findPackage } from '../shared/project.ts';
import { findInstallRoot } from '../workspaces.ts';
import { apply } from './edits.ts';
import { addToEslintrc } from './eslintrc.ts';
import { addToFlat, newConfig } from './flat.ts';
import { hasLintSetup } from './linters.ts';
import { readOtherRules } from './other-rules.ts';
import { exported } from './syntax.ts';

/** An install from git exports the plugin as a sub-path. */
const PLUGIN_SPECIFIERS = [PLUGIN, 'lockproof/eslint-plugin'];
const SCHEMAS = PLUGIN_SPECIFIERS.map((name) => `./node_modules/${name}/dist/config.schema.json`);

export const findSchema = (): string | undefined => SCHEMAS.find(existsSync);

/** The preset with which ESLint fails wherever `check` does. */
export const PRESET = 'ci';

export interface ConfigPlan {
  readonly path: string;
  /** Null for `lockproof.config.json`. */
  readonly eslint: {
    readonly kind: ConfigKind;
    readonly plugin: string;
  } | null;
  /** Null for a new file. */
  readonly before: string | null;
  /** Null if the file has to be edited by hand. */
  readonly after: string | null;
}

/**
 * @param sources the project's source files
 * @param replacesPreset whether a configuration that uses `recommended` is switched
 */
export async function planConfig(
  folder: string,
  sources: readonly string[],
  { replacesPreset }: { replacesPreset: boolean },
): Promise<ConfigPlan> {
  const plugin = PLUGIN_SPECIFIERS.find((name) => findPackage(name) !== null);
  const folders = ancestorsOf(folder, findRepository(folder) ?? findInstallRoot(folder).root);
  const find = (kind: ConfigKind): string | undefined =>
    folders.map((each) => findEslintConfig(each, kind)).find(Boolean);
  // Another package may have brought ESLint into a project that does not use it.
  const declaresEslint = folders.some((each) => /"eslint"\s*:/.test(readOrEmpty(join(each, 'package.json'))));
  const usesEslint =
    findPackage('eslint') !== null && (declaresEslint || !!find('flat') || !!find('eslintrc'));
  if (plugin === undefined || !usesEslint) return planOwnConfig(folder);
  const update = (text: string): Edit[] | null => (replacesPreset ? switchPreset(text) : []);

  const eslint = { kind: 'flat', plugin } as const;
  const flat = find('flat');
  if (flat) {
    const missing = (await mayAddTypeScript(folder, sources)) ? ['typescript'] : [];
    return planEdit(flat, eslint, (text) => {
      const add = (names: string[]): Edit[] | null =>
        addToFlat(text, parse(flat, text).body, plugin, ...names);
      if (!text.includes(plugin)) return add([...missing, PRESET]);
      const switched = update(text);
      const added = missing.length > 0 ? add(missing) : [];
      return switched && added && [...switched, ...added];
    });
  }
  const eslintrc = readsEslintrc(folder) && find('eslintrc');
  if (eslintrc) {
    return planEdit(eslintrc, { kind: 'eslintrc', plugin: PLUGIN }, (text) =>
      text.includes('plugin:lockproof/') ? update(text) : editEslintrc(eslintrc, text),
    );
  }
  if (hasLintSetup(folder)) return planOwnConfig(folder);
  return { path: join(folder, 'eslint.config.mjs'), eslint, before: null, after: newConfig(plugin, PRESET) };
}

/** True if ESLint lints none of the project's TypeScript, and with `configs.typescript` would apply only our rules to it. */
async function mayAddTypeScript(folder: string, sources: readonly string[]): Promise<boolean> {
  const typed = sources.filter((path) => /(?<!\.d|\.config)\.(?:[cm]?ts|tsx)$/.test(path));
  const listLinted = async (overrideConfig?: { files: string[] }): Promise<{ otherRules: string[] }[]> => {
    const eslint = await createEslint(folder, 'flat', { overrideConfig });
    const linted = [];
    for (const path of typed)
      if (eslint && (await eslint.calculateConfigForFile(path)))
        linted.push({ otherRules: await readOtherRules(eslint, path) });
    return linted;
  };
  try {
    if ((await listLinted()).length > 0) return false;
    const gained = await listLinted({ files: ['**/*.{ts,tsx,mts,cts}'] });
    return gained.length > 0 && gained.every(({ otherRules }) => otherRules.length === 0);
  } catch {
    // The command reports a configuration that does not load.
    return false;
  }
}

/** For a file that already uses the plugin. Null if it names no preset that can be replaced. */
function switchPreset(text: string): Edit[] | null {
  const names = [...text.matchAll(/(?<=lockproof(?:\.configs\.|\/legacy-))(?:recommended|ci)\b/g)];
  return names.length > 0
    ? names.map(({ 0: name, index }) => ({ range: [index, index + name.length], text: PRESET }))
    : null;
}

/** Only the nearest file counts, so a new one in a package would hide the workspace's settings and its baseline. */
export function planOwnConfig(folder: string): ConfigPlan {
  const outer = ancestorsOf(folder, findInstallRoot(folder).root).map((each) => join(each, CONFIG_FILE));
  const path = outer.find(existsSync) ?? join(folder, CONFIG_FILE);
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

function editEslintrc(path: string, text: string): Edit[] | null {
  if (/\.c?js$/.test(path)) {
    const config = exported(parse('eslintrc.cjs', text).body);
    return config && addToEslintrc(text, config, false, PRESET);
  }
  // In parentheses, JSON with comments parses as an expression; the edits then move back by one character.
  const code = `(${text}\n)`;
  const [statement] = parse('eslintrc.cjs', code).body;
  const json = statement?.type === 'ExpressionStatement' ? statement.expression : null;
  const config = basename(path) === 'package.json' ? propertyValue(json, 'eslintConfig') : json;
  const edits = config && addToEslintrc(code, config, true, PRESET);
  return (
    edits?.map(({ range: [start, end], text: added }) => ({ range: [start - 1, end - 1], text: added })) ??
    null
  );
}
