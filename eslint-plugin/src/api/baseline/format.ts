/**
 * Baselines hold accepted findings by their code, so that they survive moved lines and formatters.
 *
 * Version 1 stores a finding's line, with paths from the folder where `check` ran. Version 2 adds the reported expression, and its
 * paths start at the baseline file. Its entries may also name the lock, so that `redis.del(key)` does not stand for every lock of a file,
 * and list the callers of a helper, so that its finding does not stand for locks that are added later.
 */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import type { Text } from '../../support/text.js';
import { decode } from '../../workspace/encoding.js';
import { ConfigError } from '../../workspace/errors.js';
import { foldersAbove } from '../../workspace/files.js';
import { isCaller, type Caller } from './callers.js';
import { listCandidates, type Findings } from './candidates.js';

const VERSION = 2;

/** Absent in entries of earlier releases. */
export interface LockName {
  /** The key's pattern; null if it has none. */
  readonly key?: string | null;
  /** The function around the finding. */
  readonly within?: string | null;
}

export interface Entry extends LockName {
  readonly file: string;
  readonly rule: string;
  readonly code: string;
  /** Absent in version 1. */
  readonly expression?: string;
  /** Absent, like `callers`, in entries of 0.3.0 and earlier. */
  readonly messageId?: string;
  readonly callers?: readonly Caller[];
  count: number;
}

/** Its texts name the file themselves. */
class BaselineError extends ConfigError {
  override readonly text: Text;

  constructor(file: string, text: Text) {
    super(file, text);
    this.text = text;
    this.message = text.en;
  }
}

/** ESLint and the editor ask again for each source file. */
const parsed = new Map<string, { readonly text: string; readonly entries: readonly Entry[] }>();

/**
 * @returns the entries, with absolute paths; null if the file does not exist
 * @throws ConfigError if it is not a baseline
 */
export function readBaseline(file: string): readonly Entry[] | null {
  if (!existsSync(file)) return null;
  if (statSync(file).isDirectory()) {
    const example = join(file, 'baseline.json');
    throw new BaselineError(file, {
      en: `--baseline needs a file, and ${file} is a folder: write --baseline ${example}`,
      zh: `--baseline 需要一个文件，而 ${file} 是目录：请写 --baseline ${example}`,
    });
  }
  const text = decode(readFileSync(file))?.text ?? '';
  let known = parsed.get(resolve(file));
  if (known?.text !== text) parsed.set(resolve(file), (known = { text, entries: parseBaseline(file, text) }));
  return known.entries;
}

function parseBaseline(file: string, text: string): Entry[] {
  let stored: { version?: number; findings?: unknown } | null;
  try {
    stored = JSON.parse(text) as typeof stored;
  } catch (error) {
    const { message } = error as Error;
    throw new BaselineError(file, {
      en: `${file} is not valid JSON: ${message}`,
      zh: `${file} 不是有效的 JSON：${message}`,
    });
  }
  const { version = 1, findings } = stored ?? {};
  if (version > VERSION)
    throw new BaselineError(file, {
      en: `${file} has format version ${version}, which needs a newer Lockproof`,
      zh: `${file} 的格式版本为 ${version}，请升级 Lockproof`,
    });
  if (!Array.isArray(findings))
    throw new BaselineError(file, {
      en: `${file} is not a baseline. Name a new file to create one`,
      zh: `${file} 不是基线文件。要创建基线，请指定一个新文件名`,
    });
  if (!findings.every(isEntry)) {
    const entry = findings.findIndex((each) => !isEntry(each)) + 1;
    throw new BaselineError(file, {
      en: `entry ${entry} of ${file} needs the strings "file", "rule" and "code", and an integer "count"`,
      zh: `${file} 的第 ${entry} 项必须包含字符串 "file"、"rule"、"code" 和整数 "count"`,
    });
  }
  const base = version === VERSION ? folderOf(file) : inferBase(findings, folderOf(file));
  return mapFiles(findings, (path) => realPathOf(resolve(base, path)));
}

/** Replaces the path of each entry, and of its callers. */
export const mapFiles = (entries: readonly Entry[], rename: (file: string) => string): Entry[] =>
  entries.map(({ file, callers, ...entry }) => ({
    file: rename(file),
    ...entry,
    ...(callers && { callers: callers.map((caller) => ({ ...caller, file: rename(caller.file) })) }),
  }));

export const realPathOf = (path: string): string =>
  existsSync(path) ? realpathSync(path) : join(realPathOf(dirname(path)), basename(path));
const folderOf = (file: string): string => realPathOf(dirname(resolve(file)));

function isEntry(value: unknown): value is Entry {
  const { file, rule, code, expression = '', callers = [], count } = (value ?? {}) as Record<string, unknown>;
  return (
    [file, rule, code, expression].every((field) => typeof field === 'string') &&
    Number.isInteger(count) &&
    Array.isArray(callers) &&
    callers.every(isCaller)
  );
}

/** Version 1 does not record where its paths start: this picks the folder in which most of them exist. */
function inferBase(entries: readonly Entry[], folder: string): string {
  const countFiles = (base: string): number =>
    entries.filter(({ file }) => existsSync(resolve(base, file))).length;
  const cwd = process.cwd();
  return [cwd, folder, ...foldersAbove(folder), ...foldersAbove(cwd)].reduce((best, base) =>
    countFiles(base) > countFiles(best) ? base : best,
  );
}

/** The text of a baseline at `file` that accepts these findings. */
export function formatBaseline(file: string, result: Findings): string {
  const base = folderOf(file);
  const nameOf = (path: string): string => relative(base, path).replaceAll(sep, '/');
  const entries = new Map<string, Entry>();
  for (const { finding, expression, calls } of listCandidates(result)) {
    const { path, rule, messageId, code, keyPattern: key, within } = finding;
    const callers = calls.map((call) => ({
      file: nameOf(call.path),
      key: call.keyPattern,
      within: call.within,
    }));
    const entry = { file: nameOf(path), rule, messageId, code, expression, key, within, callers };
    const id = JSON.stringify(entry);
    entries.set(id, { ...entry, count: (entries.get(id)?.count ?? 0) + 1 });
  }
  const sorted = [...entries.keys()].sort().map((id) => entries.get(id));
  return `${JSON.stringify({ version: VERSION, findings: sorted }, null, 2)}\n`;
}
