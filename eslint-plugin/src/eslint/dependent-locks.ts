/**
 * Reports, in the linted file, the findings that it causes in other files. `eslint --cache` and lint-staged lint only what has
 * changed, so they would miss a lock that an edit to its token module, script or helper has broken.
 */
import { nameLock } from '../api/summarize.ts';
import { directivesIn } from '../frontends/parse/observed.ts';
import type { FileLock } from '../locks/index.ts';
import { listCauses, type Cause } from '../project/verdict/causes.ts';
import { listLockImporters } from '../project/helpers/lock-importers.ts';
import type { Model } from '../project/interfaces.ts';
import type { Finding, Location } from '../project/records/index.ts';
import {
  hasExcludedCause,
  locateCause,
  meetsConfidence,
  runRule,
  type Message,
  type RuleDefinition,
  type RuleOptions,
} from '../rules/define-rule.ts';
import { readDirectives } from '../rules/directives.ts';
import { resolveRule } from '../rules/levels.ts';
import { findFile } from '../semantic/sources.ts';
import { distinct } from '../support/groups.ts';
import type { Text, Texts } from '../support/text.ts';
import { attemptOr } from '../workspace/errors.ts';
import { isRecording, quotePlace, type Suppressions } from './bulk-suppressions.ts';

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

/** The rules that run on the linted file, with ESLint's options. ESLint does not tell those of other files. */
export type EnabledRules = ReadonlyMap<RuleDefinition, RuleOptions>;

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
  return model.deriveMovable(`examined ${variant}`, path, () => {
    const config = model.workspace.configOf(path);
    const file = config.excludes(path) ? null : model.open(path);
    if (!file) return { isClean: false, findings: [], helpers: [] };
    const { text, comments } = directivesIn(file.sourceCode);
    const directives = readDirectives(text, comments);
    const reports = [...rules].flatMap(([rule, given]) => {
      const options = { ...given, ...resolveRule(rule, [config.rules]).options };
      return runRule(rule, file, options).flatMap((report) =>
        meetsConfidence(report, file) && !hasExcludedCause(model, report) ? { rule, report } : [],
      );
    });
    const findings = reports
      .filter(({ rule }) =>
        [config, directives].every((each) => resolveRule(rule, [each.rules]).severity !== 'off'),
      )
      .filter(({ rule, report }) => directives.findDisabledRule(rule.name, report) === undefined)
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
  suppressions: Suppressions,
  isInBaseline: (finding: ExaminedFinding) => boolean,
): (Message & { rule: string })[] {
  const { root } = model.workspace;
  const countOwn = (rule: string): number =>
    examineFile(model, path, rules).findings.filter((each) => each.rule === rule).length;
  const messages = listLockImporters(model, path).flatMap((importer) => {
    model.trim();
    const findings = findingsIn(model, importer, rules);
    // ESLint fails on a suppression that nothing uses, so a report that has its own stays.
    const isSuppressed = (rule: string): boolean =>
      !isRecording(rule) &&
      (suppressions(rule).get(importer) ?? 0) >= findings.filter((each) => each.rule === rule).length &&
      (suppressions(rule).get(path) ?? 0) <= countOwn(rule);
    return findings.flatMap((finding) => {
      const cause = finding.causes.find((each) => each.path === path);
      if (!cause || isSuppressed(finding.rule) || isInBaseline(finding)) return [];
      const data = { place: quotePlace(root, finding), part: PARTS[cause.part] };
      return { rule: finding.rule, range: cause.range, messageId: 'breaksLock', data };
    });
  });
  return distinct(messages, ({ rule, range }) => `${rule} ${range[0]}`);
}
