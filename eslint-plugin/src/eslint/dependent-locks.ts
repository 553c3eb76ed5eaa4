/**
 * Reports, in the linted file, the findings that it causes in other files. `eslint --cache` and lint-staged lint only what has
 * changed, so they would miss a lock that an edit to its token module, script or helper has broken.
 */
import { relative, sep } from 'node:path';
import { nameLock } from '../api/summarize.ts';
import type { FileLock } from '../locks/index.ts';
import { listCauses, type Cause } from '../project/verdict/causes.ts';
import { listLockImporters } from '../project/helpers/lock-importers.ts';
import type { Model } from '../project/interfaces.ts';
import type { Finding, Location } from '../project/records/index.ts';
import { locateCause, type Message } from '../rules/define-rule.ts';
import { findFile } from '../semantic/sources.ts';
import { distinct } from '../support/groups.ts';
import type { LineOfFile, Text, Texts } from '../support/text.ts';
import { attemptOr } from '../workspace/errors.ts';
import { listReports, type EnabledRules } from './findings.ts';

/** Every rule has this message under ESLint. */
export const BREAKS_LOCK: Text = {
  en: 'This breaks the lock in {{place}}: {{part}}.',
  zh: '这里导致 {{place}} 的锁出错：{{part}}。',
};

const PARTS: Texts<Cause['part']> = {
  acquire: {
    en: 'its SET lacks NX or a TTL, so it excludes nobody or never expires',
    zh: '它的 SET 缺少 NX 或 TTL，因此无法互斥或永不过期',
  },
  comparison: {
    en: "its token is not compared in one step, so A can delete or renew B's lock",
    zh: '令牌没有被原子地比较，A 可能删除或续期 B 的锁',
  },
  key: {
    en: 'each request gets a key of its own, so all of them work at once',
    zh: '每个请求得到的键都不同，所有请求会同时执行',
  },
  releasedKey: {
    en: 'its release names another key than its acquire, so the lock stays until it expires',
    zh: '它释放的键与加锁的键不同，锁会一直保留到过期',
  },
  releasedValue: {
    en: 'its release compares another value than its acquire stores, so the lock stays until it expires',
    zh: '它释放时比较的值与加锁时写入的值不同，锁会一直保留到过期',
  },
  result: {
    en: 'its check takes this result for a success even after a refusal, so two requests work at once',
    zh: '即使加锁失败，它的判断也会把这个返回值当作成功，两个请求会同时执行',
  },
  script: {
    en: 'its script fails, or changes the key without checking who owns it',
    zh: '它的脚本会执行失败，或者不校验持有者就修改键',
  },
  token: {
    en: "two requests can get the same token, and A then deletes B's lock",
    zh: '两个请求可能得到同一个令牌，A 就会删掉 B 的锁',
  },
  ttl: {
    en: 'its TTL ends during the work, or long after a crash',
    zh: '它的 TTL 会在任务执行期间到期，或在崩溃很久之后才到期',
  },
};

/** A place for a message, with its path as ESLint writes it. */
export const quotePlace = (root: string, { path, line }: LineOfFile): string =>
  `\`${relative(root, path).replaceAll(sep, '/')}:${line}\``;

export interface ExaminedFinding extends Location, Pick<Finding, 'keyPattern' | 'messageId' | 'within'> {
  /** Without its prefix. */
  readonly rule: string;
  /** The command of a helper that has a finding of its own. */
  readonly cause: Location | null;
  readonly causes: readonly Cause[];
}

interface Examined {
  /** True if no rule has a report, not even a disabled one. */
  readonly isClean: boolean;
  readonly findings: readonly ExaminedFinding[];
  /** The files through which the commands of its locks go. */
  readonly helpers: readonly string[];
}

/** A file's findings with their causes. Its own lint asks too, so that a clean file is analysed once. */
export function examineFile(model: Model, path: string, rules: EnabledRules): Examined {
  const variant = JSON.stringify(Array.from(rules, ([{ name }, options]) => [name, options]));
  return model.store('movable', `examined ${variant}`, path, () => {
    const file = model.workspace.configOf(path).excludes(path) ? null : model.open(path);
    if (!file) return { isClean: false, findings: [], helpers: [] };
    const reports = listReports(model, file, rules);
    const findings = reports
      .filter(({ isDisabled }) => !isDisabled)
      .map(({ rule, report }) => ({
        rule: rule.name,
        ...file.lines.locate(path, report.range),
        messageId: report.messageId,
        ...nameLock(file, report),
        cause: locateCause(report),
        causes: report.cause ? [] : listCauses(file, report),
      }));
    return { isClean: reports.length === 0, findings, helpers: file.locks().locks.flatMap(listFilesOf) };
  });
}

/** The findings of another file than the linted one. A failure is reported where that file itself is linted. */
export const findingsIn = (model: Model, path: string, rules: EnabledRules): Examined['findings'] =>
  attemptOr([], () => examineFile(model, path, rules).findings);

function listFilesOf({ commands }: FileLock): string[] {
  const calls = commands.flatMap(({ command }) => command.callStack);
  return [...new Set(calls.flatMap((call) => findFile(call)?.path ?? []))];
}

/** One message for each rule and place of the file, however many locks it breaks. Drops the linter's tree from the model. */
export function listBrokenLocks(
  model: Model,
  path: string,
  rules: EnabledRules,
  isInBaseline: (finding: ExaminedFinding) => boolean,
): (Message & { rule: string })[] {
  const { root } = model.workspace;
  const messages = listLockImporters(model, path).flatMap((importer) => {
    model.trim();
    return findingsIn(model, importer, rules).flatMap((finding) => {
      const cause = finding.causes.find((each) => each.path === path);
      if (!cause || isInBaseline(finding)) return [];
      const data = { place: quotePlace(root, finding), part: PARTS[cause.part] };
      return { rule: finding.rule, range: cause.range, messageId: 'breaksLock', data };
    });
  });
  return distinct(messages, ({ rule, range }) => `${rule} ${range[0]}`);
}
