/**
 * Baselines hold accepted findings by their code, so that they survive moved lines and formatters.
 *
 * Version 1 stores a finding's line, with paths from the folder where `check` ran. Version 2 adds the reported expression, and its
 * paths start at the baseline file. Its entries may also name the lock, so that `redis.del(key)` does not stand for every lock of a file,
 * and list the callers and references of a helper, so that its finding does not stand for locks that are added later.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import type { HelperReference } from '../../project/records/index.ts';
import type { Text } from '../../support/text.ts';
import { canonicalPath } from '../../workspace/canonical-path.ts';
import { decode, NOT_UTF8 } from '../../workspace/encoding.ts';
import { ConfigError } from '../../workspace/errors.ts';
import { foldersAbove } from '../../workspace/files.ts';
import { isCaller, type Caller } from './callers.ts';
import { listCandidates, listReferences, type Findings } from './candidates.ts';

const VERSION = 2;
/** Earlier releases refuse a higher version, and a merge mixes entries, so each entry says how complete its lists are. */
const REVISION = 1;

/** Absent in entries of earlier releases. */
interface LockName {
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
  readonly callers?: readonly Caller[] | undefined;
  /** Every reference to the helper, whether or not a run has followed it. Absent in entries of 0.6.0 and earlier. */
  readonly references?: readonly Caller[] | undefined;
  /** Absent in entries of 0.7.0 and earlier, which `outdated.ts` reads. */
  readonly revision?: number;
  /** The stored entry, if this one has followed renamed files. */
  readonly origin?: Entry;
  count: number;
}

/** How often an entry, or one of its callers or references, is recorded without occurring. */
export type Unused = ReadonlyMap<Caller | Entry, number>;

/** Its texts name the file themselves. */
class BaselineError extends ConfigError {
  override readonly text: Text;

  constructor(file: string, text: Text) {
    super(file, text);
    this.text = text;
    this.message = text.en;
  }
}

/** A linter or an editor goes on without such a baseline, since a merge is a part of daily work. */
export class BaselineConflict extends BaselineError {}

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
  const content = decode(readFileSync(file));
  // An entry with lost characters would no longer match its finding.
  if (!content || (!content.isUtf8 && content.text.includes('\uFFFD')))
    throw new BaselineError(file, { en: `${file}: ${NOT_UTF8.en}`, zh: `${file}：${NOT_UTF8.zh}` });
  const { text } = content;
  let known = parsed.get(resolve(file));
  if (known?.text !== text) parsed.set(resolve(file), (known = { text, entries: parseBaseline(file, text) }));
  return known.entries;
}

function parseBaseline(file: string, text: string): Entry[] {
  if (/^(?:<{7}|={7}|>{7})/m.test(text))
    throw new BaselineConflict(file, {
      en: `${file} has a merge conflict. Keep the entries of both sides, then run \`lockproof check --prune-baseline\``,
      zh: `${file} 有合并冲突。请保留双方的记录，然后运行 \`lockproof check --prune-baseline\``,
    });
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
  const base = baseOf(file, version, findings);
  const locate = <Item extends { file: string }>(item: Item): Item => ({
    ...item,
    file: canonicalPath(resolve(base, item.file)),
  });
  return findings.map((entry) => ({
    ...locate(entry),
    ...(entry.callers && { callers: entry.callers.map(locate) }),
    ...(entry.references && { references: entry.references.map(locate) }),
  }));
}

const folderOf = (file: string): string => canonicalPath(dirname(resolve(file)));

function isEntry(value: unknown): value is Entry {
  const {
    file,
    rule,
    code,
    expression = '',
    callers = [],
    references = [],
    count,
  } = (value ?? {}) as Record<string, unknown>;
  return (
    [file, rule, code, expression].every((field) => typeof field === 'string') &&
    Number.isInteger(count) &&
    [callers, references].every((list) => Array.isArray(list) && list.every(isCaller))
  );
}

/** Where the paths of a baseline start. Version 1 does not record that, so this picks the folder in which most of them exist. */
function baseOf(file: string, version: number | undefined, entries: readonly Entry[]): string {
  const folder = folderOf(file);
  if (version === VERSION) return folder;
  const countFiles = (base: string): number =>
    entries.filter(({ file }) => existsSync(resolve(base, file))).length;
  const cwd = process.cwd();
  return [cwd, folder, ...foldersAbove(folder), ...foldersAbove(cwd)].reduce((best, base) =>
    countFiles(base) > countFiles(best) ? base : best,
  );
}

/** The text of a baseline at `file` that accepts these findings. */
export const formatBaseline = (file: string, result: Findings): string =>
  `${JSON.stringify({ version: VERSION, findings: describeEntries(file, result) }, null, 2)}\n`;

const nameFrom = (base: string, path: string): string => relative(base, path).replaceAll(sep, '/');

function sortEntries(entries: Iterable<Entry>): Entry[] {
  const byText = Array.from(entries, (entry) => ({ entry, text: JSON.stringify(entry) }));
  return byText.sort((a, b) => Number(a.text > b.text) - Number(a.text < b.text)).map(({ entry }) => entry);
}

function describeEntries(file: string, result: Findings): Entry[] {
  const base = folderOf(file);
  const entries = new Map<string, Entry>();
  const record = ({ path, keyPattern, within }: HelperReference): Caller => ({
    file: nameFrom(base, path),
    key: keyPattern,
    within,
  });
  for (const candidate of listCandidates(result)) {
    const { finding, expression, calls } = candidate;
    const { path, rule, messageId, code, keyPattern: key, within } = finding;
    const callers = calls.map(record);
    const references = result.referencesTo && {
      references: listReferences(result, candidate).map(record),
      revision: REVISION,
    };
    const entry = {
      file: nameFrom(base, path),
      rule,
      messageId,
      code,
      expression,
      key,
      within,
      callers,
      ...references,
    };
    const id = JSON.stringify(entry);
    entries.set(id, { ...entry, count: (entries.get(id)?.count ?? 0) + 1 });
  }
  return sortEntries(entries.values());
}

/**
 * The text of a baseline without its unused records; null if nothing changes. All else stays as it is written.
 * @param unused of the entries that `readBaseline` has returned
 * @param renames the new paths of files, by their old ones
 * @param added the findings that get entries in place of outdated ones. With any, the file gets today's version
 */
export function pruneBaseline(
  file: string,
  unused: Unused,
  renames: ReadonlyMap<string, string>,
  added: Findings,
): string | null {
  const entries = readBaseline(file);
  const text = parsed.get(resolve(file))?.text;
  if (!entries || !text) return null;
  const stored = JSON.parse(text) as { version?: number; findings: Entry[] };
  const countUnused = (record: Caller | Entry | undefined): number => (record && unused.get(record)) ?? 0;
  // The paths of version 1 start elsewhere, so the new name is found from the written one.
  const rename = <Item extends { file: string }>(written: Item, { file: old } = { file: '' }): Item => {
    const path = renames.get(old);
    if (path === undefined) return written;
    return {
      ...written,
      file: join(dirname(written.file), relative(dirname(old), path)).replaceAll(sep, '/'),
    };
  };
  const findings = stored.findings.flatMap((written, index): Entry | [] => {
    const entry = entries[index];
    const keep = (list: 'callers' | 'references'): Caller[] | undefined =>
      written[list]?.flatMap((caller, at) =>
        countUnused(entry?.[list]?.[at]) === 0 ? rename(caller, entry?.[list]?.[at]) : [],
      );
    const count = written.count - countUnused(entry);
    return count > 0
      ? { ...rename(written, entry), callers: keep('callers'), references: keep('references'), count }
      : [];
  });
  const upgraded = describeEntries(file, added);
  if (upgraded.length === 0 && JSON.stringify(findings) === JSON.stringify(stored.findings)) return null;
  const base = baseOf(file, stored.version, stored.findings);
  const rebase = (entry: Entry): Entry => ({
    ...entry,
    file: nameFrom(folderOf(file), resolve(base, entry.file)),
  });
  const content =
    upgraded.length > 0
      ? { ...stored, version: VERSION, findings: sortEntries([...findings.map(rebase), ...upgraded]) }
      : { ...stored, findings };
  const pruned = `${JSON.stringify(content, null, /^[\t ]+/m.exec(text)?.[0] ?? 2)}\n`;
  return text.includes('\r\n') ? pruned.replaceAll('\n', '\r\n') : pruned;
}
