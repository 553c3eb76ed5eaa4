/** `lockproof.config.json`, and how it combines with a preset and with ESLint's configuration. */
import { dirname, resolve } from 'node:path';
import type { Preset } from './settings.ts';
import { NOT_UTF8 } from './encoding.ts';
import { ConfigError } from './errors.ts';
import { isObject, parseJsonc } from './json.ts';
import type { FileStore } from './store.ts';
import { validate, type Schema } from './validate.ts';
import { compilePatterns } from './patterns.ts';

export const CONFIG_FILE = 'lockproof.config.json';

/** Entries in ESLint's format: a level, or a list of a level and options. */
export type RuleEntries = Readonly<Record<string, unknown>>;

export interface ProjectConfig {
  readonly preset: Preset;
  readonly rules: RuleEntries;
  /** In the format of `settings.lockproof`. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly excludes: (path: string) => boolean;
  /** The absolute paths of the baseline, and of the configuration file. */
  readonly baseline: { readonly file: string; readonly namedIn: string } | null;
}

type WrittenConfig = Partial<
  Pick<ProjectConfig, 'preset' | 'rules'> & { exclude: string[]; baseline: string }
>;

export const NO_CONFIG: ProjectConfig = {
  preset: 'recommended',
  rules: {},
  settings: {},
  excludes: () => false,
  baseline: null,
};

/** @throws ConfigError */
export function readConfig(store: FileStore, path: string, schema: Schema): ProjectConfig {
  const json = parseConfig(store, path);
  if (!isObject(json))
    throw new ConfigError(path, { en: 'the file must hold a JSON object', zh: '文件内容必须是 JSON 对象' });
  const [violation] = validate(json, schema);
  if (violation) throw new ConfigError(path, violation);
  const { preset = NO_CONFIG.preset, rules = {}, exclude, baseline, ...settings } = json as WrittenConfig;
  // macOS may spell an accent in a file's name as a separate character, and a name that is copied from there keeps that spelling.
  const patterns = exclude?.map((each) => each.replace(/^(!?)\.\//, '$1/').normalize());
  const match = patterns && compilePatterns(dirname(path).normalize(), patterns);
  return {
    preset,
    rules,
    settings,
    excludes: (file) => match?.(file.normalize()) === true,
    baseline: baseline === undefined ? null : { file: resolve(dirname(path), baseline), namedIn: path },
  };
}

function parseConfig(store: FileStore, path: string): unknown {
  const content = store.readConfiguration(path);
  if ('failure' in content)
    throw new ConfigError(
      path,
      content.failure === 'encoding' ? NOT_UTF8 : { en: 'the file cannot be read', zh: '无法读取该文件' },
    );
  const json = parseText(path, content.text);
  // A comment may be in any encoding, but a key or a path with lost characters would match nothing.
  if (!content.isUtf8 && JSON.stringify(json).includes('\uFFFD')) throw new ConfigError(path, NOT_UTF8);
  return json;
}

function parseText(path: string, text: string): unknown {
  try {
    return parseJsonc(text);
  } catch (error) {
    const { message } = error as Error;
    throw new ConfigError(path, { en: `invalid JSON: ${message}`, zh: `不是有效的 JSON：${message}` });
  }
}
