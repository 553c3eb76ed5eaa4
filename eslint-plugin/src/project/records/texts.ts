/** Messages for file outcomes and gaps. */
import { BASES } from 'lockproof-engine';
import { locationOf } from '../../frontends/parse/lines.ts';
import { fill, type Text, type Texts } from '../../support/text.ts';
import type { FailureReason, Gap, Location, Obligation, SkipReason } from './index.ts';

export const OUTCOMES: Texts<FailureReason | SkipReason> = {
  encoding: {
    en: 'The file is neither UTF-8 nor UTF-16 with a byte order mark: save it as UTF-8',
    zh: '文件既不是 UTF-8，也不是带字节顺序标记的 UTF-16：请将它另存为 UTF-8',
  },
  excluded: { en: 'Excluded by lockproof.config.json', zh: '已被 lockproof.config.json 排除' },
  generated: { en: 'Written by a bundler, minifier or other tool', zh: '由打包、压缩等工具生成' },
  internal: {
    en: 'Lockproof could not analyse this file: {{detail}}',
    zh: 'Lockproof 无法分析该文件：{{detail}}',
  },
  searchTooLarge: {
    en: "The file's locks were not checked, because reading `{{detail}}` reached the step limit",
    zh: '读取 `{{detail}}` 时达到了步数上限，因此没有检查该文件中的锁',
  },
  syntax: { en: 'Parsing error: {{detail}}', zh: '语法错误：{{detail}}' },
  test: {
    en: 'Tests are not checked unless the `tests` setting is on',
    zh: '测试文件默认不检查，除非开启 `tests` 设置',
  },
  tooLarge: { en: 'The file exceeds the limit of {{detail}} MB', zh: '文件超过 {{detail}} MB 的上限' },
  unknownSyntax: {
    en: "The file's locks were not checked: this line is invalid, or its syntax is unknown to Lockproof",
    zh: '没有检查该文件中的锁：这一行有语法错误，或者用了 Lockproof 不认识的语法',
  },
  unreadable: { en: 'The file cannot be read: {{detail}}', zh: '无法读取文件：{{detail}}' },
  unsupported: { en: 'Not a supported language', zh: '不支持该语言' },
};

const GAPS = {
  annotationUnused: {
    en: 'This comment declares a lock, but no acquire was recognised here. If the call is a lock helper, add it to the `wrappers` setting',
    zh: '注释声明这里是锁，但没有识别到加锁操作。如果调用的是加锁函数，请把它加入 `wrappers` 配置',
  },
  budgetExhausted: {
    en: 'Cannot tell whether this lock is right, because the analysis reached its step limit',
    zh: '分析达到了步数上限，无法判断这把锁是否正确',
  },
  commandNotChecked: {
    en: "Cannot tell whether this command can delete, renew or overwrite another request's lock",
    zh: '无法判断这条命令是否会删除、续期或覆盖其他请求的锁',
  },
  commandNotReached: {
    en: 'Cannot tell when this command on the key is sent, or whether its sender holds the lock',
    zh: '无法判断这条操作该键的命令何时发送，也无法判断发送方是否持有锁',
  },
  defectNotReported: {
    en: 'In a simulated run, {{detail}}',
    zh: '在一次模拟运行中，{{detail}}',
  },
  helperNotRead: {
    en: 'Cannot tell what this lock helper does, because its code could not be read',
    zh: '无法读取这个锁函数的代码，因此无法判断它的行为',
  },
  indexIncomplete: {
    en: 'Not every file could be searched for the key: the repository has more than 50,000 source files, or a folder that cannot be read',
    zh: '未能在所有文件中查找该键：仓库的源文件超过 50,000 个，或有目录无法读取',
  },
  keyEscapes: { en: 'The key is passed to code that was not analysed', zh: '键被传给了未经分析的代码' },
  keyMentioned: {
    en: 'This file contains the key, but could not be analysed',
    zh: '该文件包含这个键，但无法分析',
  },
  mayNotBeLock: {
    en: 'Cannot tell whether this key is a lock. {{detail}}',
    zh: '无法判断这个键是不是锁。{{detail}}',
  },
  notShown: { en: '{{detail}}', zh: '{{detail}}' },
  scriptNotRead: {
    en: 'Cannot tell whether this Lua script compares the token, because its text could not be read',
    zh: '无法读取这段 Lua 脚本的内容，因此无法判断它是否会比较令牌',
  },
  searchTooLarge: {
    en: 'Cannot tell whether the locks of this file are right, because reading `{{detail}}` reached the step limit',
    zh: '读取 `{{detail}}` 时达到了步数上限，无法判断该文件中的锁是否正确',
  },
  unconfirmed: {
    en: '`{{detail}}` may apply here; only `strict` reports it',
    zh: '这里可能违反了 `{{detail}}`；只有 `strict` 会报告它',
  },
  unreachedAcquire: { en: 'No analysed path reaches this acquire', zh: '分析过的路径都没有执行到这次加锁' },
  unresolvedImport: {
    en: 'The import `{{detail}}` could not be resolved or parsed',
    zh: '无法解析导入 `{{detail}}`',
  },
  unresolvedReceiver: {
    en: 'Cannot tell which function this calls, and it may be a lock helper of the project',
    zh: '无法判断这里调用的是哪个函数，它可能是项目中的加锁函数',
  },
  valueEscapes: {
    en: 'The stored value is passed to code that was not analysed',
    zh: '锁的值被传给了未经分析的代码',
  },
} satisfies Texts<string>;

export type ProjectGap = keyof typeof GAPS;

/** The gaps that are about reaching the acquire. */
const BEFORE_ACQUIRE: ReadonlySet<string> = new Set<keyof typeof GAPS>([
  'unconfirmed',
  'unreachedAcquire',
  'unresolvedReceiver',
]);

/** Code that was not read leaves open all that it would have to do. Any other gap is a command that may change the next holder's key. */
export function obligationsOfGap(kind: string): readonly Obligation[] {
  if (kind === 'helperNotRead') return BASES.acceptedHelper.obligations;
  if (kind === 'scriptNotRead') return BASES.acceptedScript.obligations;
  return [BEFORE_ACQUIRE.has(kind) ? 'excludes' : 'sparesSuccessor'];
}

export const wordGap = (kind: ProjectGap, language: keyof Text, detail = ''): string =>
  fill(GAPS[kind][language], { detail });

export function createGap(kind: keyof typeof GAPS, place: Location, language: keyof Text, detail = ''): Gap {
  return { ...locationOf(place), kind, message: wordGap(kind, language, detail) };
}

/** Gaps that limit what a fix may assume. The lock's own commands were still checked. */
export const isAdvisory = (kind: string): boolean =>
  /^(?:indexIncomplete|keyEscapes|valueEscapes)$/.test(kind);

/** Gaps that `// lockproof: lock` closes. */
export const isAssumption = (kind: string): boolean =>
  /Not(?:Read|Followed)$|^(?:notShown|releaseFailed|releaseSkipped)$/.test(kind);
