/**
 * Baselines hold accepted findings by their code, so that they survive moved lines and formatters.
 *
 * Version 1 stores a finding's line, with paths from the folder where `check` ran. Version 2 adds the reported expression, and its
 * paths start at the baseline file. Its entries may also name the lock, so that `redis.del(key)` does not stand for every lock of a file.
 */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Problem } from '../command.js';
import { ancestorsOf, relativePath } from '../paths.js';
import type { Model } from '../plugin.js';
import { writeInto } from '../project.js';
import type { Texts } from '../texts/index.js';
import { ruleName, type BaselineSummary, type ReportedFinding } from './result.js';

const VERSION = 2;

interface Code {
  readonly code: string;
  readonly expression?: string;
}

/** Absent in entries of earlier releases. */
interface LockName {
  /** The key's pattern; null if it has none. */
  readonly key?: string | null;
  /** The function around the finding. */
  readonly within?: string | null;
}

interface Entry extends Code, LockName {
  readonly file: string;
  readonly rule: string;
  count: number;
}

/** Drops what formatters change: white space, quotes, parentheses, separators and the case of numbers. */
const normalize = (code: string): string =>
  code.replace(/[\s'"`\\(),;]/g, '').replace(/\b\d\w*/g, (number) => number.toLowerCase());

/** The key survives renamed functions, so the function counts only where a key is unknown. */
function isSameLock({ key, within }: LockName, finding: ReportedFinding): boolean {
  if (key && finding.keyPattern) return key === finding.keyPattern;
  return within === undefined || within === finding.within;
}

/** From strict to lenient, so that an unchanged finding claims its entry before a similar new one can. */
const MATCHERS: readonly ((entry: Code, finding: Required<Code>) => boolean)[] = [
  (entry, { code, expression }) => entry.code === code && (entry.expression ?? expression) === expression,
  (entry, { expression }) => entry.expression === expression,
  // Version 1, after a formatter has split or joined the line.
  (entry, { code, expression }) =>
    entry.expression === undefined && (entry.code.includes(expression) || code.includes(entry.code)),
];

/**
 * @returns the entries, with absolute paths; null if the file does not exist
 * @throws Problem if it is not a baseline
 */
export function readBaseline(file: string, { decode }: Model, { check }: Texts): Entry[] | null {
  if (!existsSync(file)) return null;
  if (statSync(file).isDirectory())
    throw new Problem(check.folderAsBaseline(file, join(file, 'baseline.json')));
  const text = decode(readFileSync(file))?.text ?? '';
  let stored: { version?: number; findings?: unknown } | null;
  try {
    stored = JSON.parse(text) as typeof stored;
  } catch (error) {
    throw new Problem(check.invalidJson(file, (error as Error).message));
  }
  const { version = 1, findings } = stored ?? {};
  if (version > VERSION) throw new Problem(check.newerBaseline(file, version));
  if (!Array.isArray(findings)) throw new Problem(check.noBaseline(file));
  if (!findings.every(isEntry)) {
    throw new Problem(check.invalidEntry(file, findings.findIndex((entry) => !isEntry(entry)) + 1));
  }
  const base = version === VERSION ? folderOf(file) : inferBase(findings, folderOf(file));
  return findings.map((entry) => ({ ...entry, file: realPathOf(resolve(base, entry.file)) }));
}

const realPathOf = (path: string): string =>
  existsSync(path) ? realpathSync(path) : join(realPathOf(dirname(path)), relativePath(path, dirname(path)));
const folderOf = (file: string): string => realPathOf(dirname(resolve(file)));

function isEntry(value: unknown): value is Entry {
  const { file, rule, code, expression = '', count } = (value ?? {}) as Record<string, unknown>;
  return (
    [file, rule, code, expression].every((field) => typeof field === 'string') && Number.isInteger(count)
  );
}

/** Version 1 does not record where its paths start: this picks the folder in which most of them exist. */
function inferBase(entries: readonly Entry[], folder: string): string {
  const countFiles = (base: string): number =>
    entries.filter(({ file }) => existsSync(resolve(base, file))).length;
  return [process.cwd(), ...ancestorsOf(folder), ...ancestorsOf(process.cwd())].reduce((best, base) =>
    countFiles(base) > countFiles(best) ? base : best,
  );
}

export function writeBaseline(file: string, findings: readonly ReportedFinding[]): BaselineSummary {
  const base = folderOf(file);
  const entries = new Map<string, Entry>();
  for (const { path, rule, code, expression, keyPattern: key, within } of findings) {
    const entry = {
      file: relativePath(path, base),
      rule,
      code,
      expression: normalize(expression),
      key,
      within,
    };
    const id = JSON.stringify(entry);
    entries.set(id, { ...entry, count: (entries.get(id)?.count ?? 0) + 1 });
  }
  const sorted = [...entries.keys()].sort().map((id) => entries.get(id));
  writeInto(file, `${JSON.stringify({ version: VERSION, findings: sorted }, null, 2)}\n`);
  return { file, written: findings.length, old: 0, repaired: 0 };
}

const placeOf = ({ path, range }: Pick<ReportedFinding, 'path' | 'range'>): string => `${path}:${range[0]}`;

/** Only entries of the `analysed` files, and of the `rules` that ran, can count as repaired. */
export function subtractBaseline(
  findings: readonly ReportedFinding[],
  entries: readonly Entry[],
  analysed: ReadonlySet<string>,
  rules?: readonly string[],
): { fresh: readonly ReportedFinding[]; repaired: number } {
  const groups = new Map<string, Entry[]>();
  for (const entry of entries) {
    const group = groups.get(entry.rule + entry.file) ?? [];
    group.push({ ...entry, code: normalize(entry.code) });
    groups.set(entry.rule + entry.file, group);
  }
  let fresh = findings;
  const passes = MATCHERS.flatMap((matches) =>
    [false, true].map((byFormerRule) => ({ matches, byFormerRule })),
  );
  for (const { matches, byFormerRule } of passes) {
    fresh = fresh.filter((finding) => {
      const { path, rule, formerRules = [], code, expression } = finding;
      const normalized = { code: normalize(code), expression: normalize(expression) };
      const entry = (byFormerRule ? formerRules : [rule])
        .flatMap((name) => groups.get(name + path) ?? [])
        .find((each) => each.count > 0 && isSameLock(each, finding) && matches(each, normalized));
      if (entry) entry.count -= 1;
      return !entry;
    });
  }
  // An entry for a helper covers the callers that pass it no token.
  const accepted = new Set(findings.flatMap((finding) => (fresh.includes(finding) ? [] : placeOf(finding))));
  fresh = fresh.filter(({ cause }) => !cause || !accepted.has(placeOf(cause)));
  const unmatched = [...groups.values()]
    .flat()
    .filter((entry) => analysed.has(entry.file) && (rules?.includes(ruleName(entry)) ?? true));
  return { fresh, repaired: unmatched.reduce((sum, { count }) => sum + count, 0) };
}
