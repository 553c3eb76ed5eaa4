/** The messages of `lockproof check`. */
import { message } from '../../support/text.ts';
import { help } from './help-texts.ts';

const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

export const catalog = {
  ...help,

  needsFlag: message({
    en: (flag: string, needed: string) => `${flag} needs ${needed}`,
    zh: (flag, needed) => `${flag} 需要与 ${needed} 一起使用`,
  }),
  noMatch: message({
    en: (pattern: string) => `no source file matches ${pattern}`,
    zh: (pattern) => `没有与 ${pattern} 匹配的源文件`,
  }),
  gitFailed: message({
    en: (ref: string, cause: string) =>
      `--since cannot compare with ${ref} (${cause}). In a shallow clone, fetch its history first`,
    zh: (ref, cause) => `--since 无法与 ${ref} 比较（${cause}）。如果是浅克隆，请先拉取它的历史`,
  }),
  noMergeBase: { en: 'no common ancestor', zh: '没有共同祖先' },
  noEslint: { en: 'ESLint 8.57 or later is not installed', zh: '未安装 ESLint 8.57 或更高版本' },
  brokenEslintConfig: message({
    en: (cause: string) =>
      `its Lockproof settings cannot be read (${cause}). Correct that, or pass --no-eslint-config to check without them`,
    zh: (cause) =>
      `无法读取其中的 Lockproof 设置（${cause}）；请改正它，或加上 --no-eslint-config 跳过该配置`,
  }),
  ignoredSetting: message({
    en: (cause: string) => `ignored in settings.lockproof of the ESLint configuration: ${cause}`,
    zh: (cause) => `已忽略 ESLint 配置中 settings.lockproof 的无效项：${cause}`,
  }),
  invalidJson: message({
    en: (file: string, cause: string) => `${file} is not valid JSON: ${cause}`,
    zh: (file, cause) => `${file} 不是有效的 JSON：${cause}`,
  }),
  outOfMemory: message({
    en: (megabytes: number) =>
      `the analysis needs more than Node's heap of ${megabytes} MB, and nothing was written. Raise the limit, as with NODE_OPTIONS=--max-old-space-size=${Math.max(1_024, 2 * megabytes)}, or check fewer files at a time`,
    zh: (megabytes) =>
      `Node 的 ${megabytes} MB 堆内存不足以完成分析，没有写入任何文件。请提高上限（例如 NODE_OPTIONS=--max-old-space-size=${Math.max(1_024, 2 * megabytes)}），或每次检查更少的文件`,
  }),

  levels: {
    error: { en: 'error', zh: '错误' },
    warning: { en: 'warning', zh: '警告' },
    undecided: { en: 'undecided', zh: '待确认' },
  },
  comma: { en: ', ', zh: '，' },
  semicolon: { en: '; ', zh: '；' },
  colon: { en: ': ', zh: '：' },
  withNote: message({
    en: (text: string, note: string) => `${text} (${note})`,
    zh: (text, note) => `${text}（${note}）`,
  }),
  alsoAt: message({
    en: (places: readonly string[]) => `Also at ${places.join(', ')}`,
    zh: (places) => `同样的问题还出现在 ${places.join('、')}`,
  }),
  also: message({
    en: (fault: string, rule: string) => `Also: ${fault} (${rule})`,
    zh: (fault, rule) => `另外：${fault}（${rule}）`,
  }),
  usedBy: message({
    en: (locks: number, first: readonly string[]) =>
      `Used by ${plural(locks, 'lock')}: ${first.join(', ')}${locks > first.length ? ', …' : ''}`,
    zh: (locks, first) => `有 ${locks} 把锁用到这里：${first.join('、')}${locks > first.length ? ' 等' : ''}`,
  }),
  usedFor: message({
    en: (pattern: string, place: string) => `Used for \`${pattern}\`: ${place}`,
    zh: (pattern, place) => `\`${pattern}\` 用到这里：${place}`,
  }),
  moreLines: message({
    en: (lines: number, files: number) =>
      `… and ${plural(lines, 'more line')}${files > 1 ? `, in ${files} files` : ''}; --fix-dry-run shows all`,
    zh: (lines, files) =>
      `……另有 ${lines} 行${files > 1 ? `，共涉及 ${files} 个文件` : ''}；--fix-dry-run 可显示全部`,
  }),
  verdicts: {
    pass: { en: 'Passing lock', zh: '通过的锁' },
    wrong: { en: 'Wrong lock', zh: '错误的锁' },
    undecided: { en: 'Undecided', zh: '待确认' },
    suppressed: { en: 'Suppressed', zh: '已忽略' },
    unchecked: { en: 'Other rules not checked', zh: '未检查其他规则' },
  },
  ruleOff: message({ en: (rule: string) => `${rule} is turned off`, zh: (rule) => `${rule} 已关闭` }),
  disabledRule: message({
    en: (rule: string) => `a comment or an exclusion hides ${rule}`,
    zh: (rule) => `${rule} 已被注释或排除规则隐藏`,
  }),
  confidence: {
    likely: { en: 'probably a lock', zh: '很可能是锁' },
    undecided: { en: 'may be a lock', zh: '可能是锁' },
  },
  atLine: message({
    en: (line: number) => ` (line ${line})`,
    zh: (line) => `（第 ${line} 行）`,
  }),
  unknownTtl: { en: 'no known TTL', zh: 'TTL 未知' },
  lifetimes: {
    hold: { en: 'a hold that a later request ends', zh: '占位，由后续请求结束' },
    leadership: { en: 'the leadership of a process', zh: '进程的主节点身份' },
  },
  roles: {
    acquire: { en: 'acquire', zh: '加锁' },
    compareOwner: { en: 'owner check', zh: '校验持有者' },
    forceRelease: { en: 'forced release', zh: '强制释放' },
    overwrite: { en: 'overwrite', zh: '覆盖写入' },
    readValue: { en: 'read', zh: '读取值' },
    release: { en: 'release', zh: '释放锁' },
    renew: { en: 'renew', zh: '续期' },
    testExists: { en: 'existence check', zh: '检查是否存在' },
    unknown: { en: 'other use', zh: '其他用法' },
  },
  obligationStatuses: {
    shown: { en: 'shown', zh: '已验证' },
    assumed: { en: 'assumed', zh: '基于假设' },
    refuted: { en: 'refuted', zh: '不成立' },
    notShown: { en: 'cannot tell', zh: '无法判断' },
    notApplicable: { en: 'does not apply without the acquire', zh: '没有加锁操作，不适用' },
  },
  next: {
    fix: { en: '--fix fixes it', zh: '--fix 可以自动修复' },
    offer: message({
      en: (title: string) => `Fix with --fix: ${title}`,
      zh: (title) => `用 --fix 修复：${title}`,
    }),
    offerUnsafe: message({
      en: (title: string) => `Fix with --fix --unsafe-fixes: ${title}`,
      zh: (title) => `用 --fix --unsafe-fixes 修复：${title}`,
    }),
    unsafeFix: message({
      en: (title: string) => `${title} (--fix --unsafe-fixes)`,
      zh: (title) => `${title}（运行 --fix --unsafe-fixes）`,
    }),
    withHelp: message({
      en: (step: string, command: string) => `${step}; see ${command}`,
      zh: (step, command) => `${step}；见 ${command}`,
    }),
    notApplied: {
      en: 'the fix was not applied: it also edits a file that this run leaves out',
      zh: '未应用修复：它还需要修改本次检查范围之外的文件',
    },
    dismiss: message({
      en: (isNotLock: string) =>
        `Review the command that the analysis did not reach. If it does not acquire a lock, write \`${isNotLock}\` above it`,
      zh: (isNotLock) => `请人工检查未执行到的语句；如果它并不是加锁，可在它上方写 \`${isNotLock}\``,
    }),
  },
  byHand: message({
    en: (repair: string, decision: string | null) =>
      `Repair by hand: ${repair}${decision ? `; ${decision}` : ''}`,
    zh: (repair, decision) => `手动修复：${repair}${decision ? `；${decision}` : ''}`,
  }),
  atTopOfClass: { en: 'At the top of the class:', zh: '在类的开头：' },
  atTop: { en: 'At the top of the file:', zh: '在文件顶部：' },
  sentence: message({ en: (clause: string) => `${clause}.`, zh: (clause) => `${clause}。` }),
  withSentence: message({
    en: (text: string, clause: string) => `${text} ${clause}.`,
    zh: (text, clause) => `${text}${clause}。`,
  }),
  swallowsRefusal: { en: 'goes on without the lock', zh: '没有拿到锁却继续执行' },
  /** The label of the other place that a fault needs, by message id. */
  counterparts: {
    lockOrder: { en: 'takes them in the opposite order', zh: '按相反的顺序加锁' },
    nonAtomicExpiry: { en: 'sets the TTL', zh: '设置 TTL' },
    releaseBeforeCommit: { en: 'commits after the release', zh: '在释放锁之后才提交' },
    staleRead: { en: 'writes what the read has decided', zh: '按读到的旧值写入' },
    throwsLocked: { en: 'may throw', zh: '可能抛出异常' },
    uncheckedAcquire: { en: 'runs after a refusal', zh: '加锁被拒绝后仍会执行' },
    unrenewedLease: { en: 'may write after the TTL', zh: '可能在 TTL 到期后写入' },
  },

  commentFaults: {
    unknownRule: message({
      en: (rule: string, command: string) =>
        `the disable comment names ${rule}, which is no rule; ${command} lists them`,
      zh: (rule, command) => `禁用注释中的 ${rule} 不是规则名；用 ${command} 查看全部规则`,
    }),
    unused: message({
      en: (rule: string | null) =>
        rule
          ? `the disable comment is unused: ${rule} reports nothing there`
          : 'the disable comment is unused: no rule reports anything there',
      zh: (rule) => `禁用注释没有起作用：${rule ? `${rule} 在那里没有报告问题` : '没有规则在那里报告问题'}`,
    }),
  },

  statuses: {
    partial: { en: 'partly analysed', zh: '仅部分分析' },
    skipped: { en: 'skipped', zh: '已跳过' },
    failed: { en: 'not analysed', zh: '未能分析' },
  },
  excluded: { en: 'excluded', zh: '已排除' },
  danglingLink: { en: "the link's target does not exist", zh: '链接目标不存在' },
  folderLink: { en: 'links to folders are not followed', zh: '不跟随指向目录的链接' },
  languageOff: message({
    en: (language: string) => `--languages leaves out ${language}`,
    zh: (language) => `--languages 未包含 ${language}`,
  }),
  skipped: message({
    en: (files: number, first: string, reason: string) =>
      `${plural(files, 'file')} skipped (${first}${files > 1 ? ', …' : ''}): ${reason}`,
    zh: (files, first, reason) => `跳过 ${files} 个文件（${first}${files > 1 ? ' 等' : ''}）：${reason}`,
  }),

  missingBaseline: message({
    en: (file: string, command: string) =>
      `the baseline ${file} does not exist. To accept all current findings, record it with: ${command}`,
    zh: (file, command) => `基线文件 ${file} 不存在。要接受当前的全部问题，请用这条命令记录：${command}`,
  }),
  reportOverInput: message({
    en: (path: string) =>
      `--output-file needs the name of a report to write, and ${path} is a folder or a source file`,
    zh: (path) => `--output-file 后面应是要生成的报告文件名，而 ${path} 是目录或源文件`,
  }),
  baselineKnows: message({
    en: (file: string, count: number) =>
      `${plural(count, 'known finding')} in ${file} ${count === 1 ? 'is' : 'are'} not shown.`,
    zh: (file, count) => `已隐藏 ${file} 中记录的 ${count} 个问题。`,
  }),
  newCallers: message({
    en: (places: readonly string[]) =>
      ` The baseline has this finding, but not its use at ${places.join(', ')}.`,
    zh: (places) => `基线记录了这个问题，但没有记录 ${places.join('、')} 处的调用。`,
  }),
  atNewCall: message({
    en: (fault: string, helper: string, key: string | null, ttl: string | null) =>
      `${fault} (in the helper at ${helper}). The baseline has this finding, but not this call${key ? ` for \`${key}\`` : ''}${ttl ? `, whose TTL is ${ttl}` : ''}.`,
    zh: (fault, helper, key, ttl) =>
      `${fault}（位于 ${helper} 的辅助函数中）。基线记录了这个问题，但没有记录这次${key ? `针对 \`${key}\` 的` : ''}调用${ttl ? `，它的 TTL 是 ${ttl}` : ''}。`,
  }),
  baselinePruned: message({
    en: (file: string) => `Removed from ${file} what no longer occurs. Commit the file.`,
    zh: (file) => `已从 ${file} 中删除不再出现的记录，请提交该文件。`,
  }),
  baselineOutdated: message({
    en: (file: string) =>
      `${file} has entries in an old format, which also accept new uses of a wrong helper. Run --prune-baseline on the whole project to rewrite them.`,
    zh: (file) =>
      `${file} 中有旧格式的记录，它们也会接受对错误辅助函数的新调用。请对整个项目运行 --prune-baseline 重写这些记录。`,
  }),
  baselineUpgraded: message({
    en: (file: string) => `Rewrote the old entries of ${file} in today's format. Commit the file.`,
    zh: (file) => `已将 ${file} 中的旧记录重写为当前格式，请提交该文件。`,
  }),
  baselineRenamed: message({
    en: (file: string, count: number) => `${file} now has the new name of ${plural(count, 'renamed file')}.`,
    zh: (file, count) => `已在 ${file} 中更新 ${count} 个改名文件的名称。`,
  }),
  baselineKept: message({
    en: (reason: string) => `Kept baseline entries that may still be needed, because ${reason}.`,
    zh: (reason) => `${reason}，因此保留了可能仍然需要的基线记录。`,
  }),
  pruneDoubts: {
    missingImport: message({
      en: (file: string) => `${file} imports a file that does not exist`,
      zh: (file) => `${file} 导入的文件不存在`,
    }),
    undecided: message({
      en: (file: string) => `a lock in ${file} could not be analysed completely`,
      zh: (file) => `无法完整分析 ${file} 中的锁`,
    }),
    unread: message({
      en: (file: string) => `${file} could not be read or parsed`,
      zh: (file) => `无法读取或解析 ${file}`,
    }),
  },
  cannotCombine: message({
    en: (flag: string, other: string) => `${flag} cannot be combined with ${other}`,
    zh: (flag, other) => `${flag} 不能与 ${other} 同时使用`,
  }),
  noBaseline: message({
    en: (command: string) =>
      `lockproof.config.json names no baseline to update. Add --baseline FILE, or set one up with: ${command}`,
    zh: (command) =>
      `lockproof.config.json 没有指定可更新的基线。请加上 --baseline FILE，或用这条命令创建：${command}`,
  }),
  cannotUpdateAfter: message({
    en: (file: string) => `the baseline was not updated, because ${file} could not be checked`,
    zh: (file) => `无法检查 ${file}，因此没有更新基线`,
  }),
  updateMisses: message({
    en: (baseline: string, file: string) =>
      `${baseline} was not updated, because this run leaves out ${file}, whose entries would be lost. Check that file too, or remove its entries`,
    zh: (baseline, file) =>
      `本次运行不包含 ${file}，它的记录会丢失，因此没有更新 ${baseline}。请同时检查该文件，或删除它的记录`,
  }),
  baselineUpdated: message({
    en: (file: string, count: number) =>
      `${plural(count, 'finding')} written to ${file}. Review the change, and commit it.`,
    zh: (file, count) => `${count} 个问题已写入 ${file}。请检查这些改动并提交。`,
  }),
  cannotPruneAfter: message({
    en: (file: string) => `the baseline was not pruned, because ${file} could not be checked`,
    zh: (file) => `无法检查 ${file}，因此没有清理基线`,
  }),
  baselineFixed: message({
    en: (file: string, count: number) =>
      `${plural(count, 'known finding')} no longer ${count === 1 ? 'occurs' : 'occur'}: add --prune-baseline to remove ${count === 1 ? 'it' : 'them'} from ${file}.`,
    zh: (file, count) => `基线中的 ${count} 个问题已不再出现：加上 --prune-baseline 即可从 ${file} 中删除。`,
  }),

  fixKinds: {
    safe: { en: 'fix', zh: '修复' },
    unsafe: { en: 'unsafe fix', zh: '不安全修复' },
  },
  runtimeAdded: message({
    en: (manifests: readonly string[], install: string) =>
      `lockproof was added to the dependencies in ${manifests.join(', ')}. Install it before you run the code: ${install}`,
    zh: (manifests, install) =>
      `已把 lockproof 加入 ${manifests.join('、')} 的 dependencies。运行代码之前请先安装：${install}`,
  }),
  notWritten: message({
    en: (files: number) =>
      files === 0
        ? '--fix would change nothing.'
        : `--fix would change ${plural(files, 'file')} like this. Nothing was written.`,
    zh: (files) =>
      files === 0
        ? '--fix 没有可修改的内容。'
        : `--fix 将按上述内容修改 ${files} 个文件。本次未写入任何文件。`,
  }),

  fixed: message({
    en: (files: readonly string[]) => `Fixed ${plural(files.length, 'file')}: ${files.join(', ')}`,
    zh: (files) => `已修复 ${files.length} 个文件：${files.join('、')}`,
  }),
  left: message({
    en: (first: readonly string[], locks: number) =>
      `Still wrong: ${first.join(', ')}${locks > first.length ? `, and ${locks - first.length} more` : ''}`,
    zh: (first, locks) =>
      `仍有错误：${first.join('、')}${locks > first.length ? `，另有 ${locks - first.length} 把锁` : ''}`,
  }),
  needsRenewal: message({
    en: (command: string) => `Work that can outlast the TTL still needs renewal; see ${command}`,
    zh: (command) => `可能超过 TTL 的任务仍然需要续期；见 ${command}`,
  }),
  stoppedAfterWriting: message({
    en: (files: readonly string[]) => `stopped after these files were written: ${files.join(', ')}`,
    zh: (files) => `已停止，停止前已写入以下文件：${files.join('、')}`,
  }),
  noFixesPlanned: message({
    en: (command: string) =>
      `To save time, no fix was planned. Before you repair by hand, see which entries have one: ${command}`,
    zh: (command) => `为节省时间，没有生成修复。手动修改之前，请先查看哪些条目可以自动修复：${command}`,
  }),
  moreFixes: message({
    en: (count: number, command: string) =>
      `To save time, no fix was planned for the last ${count === 1 ? 'entry' : `${count} entries`}. To see all fixes, run: ${command}`,
    zh: (count, command) => `为节省时间，最后 ${count} 项尚未生成修复。要查看全部修复，请运行：${command}`,
  }),
  fewerPreviews: message({
    en: (command: string) =>
      `To save time, a fix is shown without its changes. To see all fixes, run: ${command}`,
    zh: (command) => `为节省时间，部分修复没有显示改动。要查看全部修复，请运行：${command}`,
  }),
  fixable: message({
    en: (command: string) => `To apply the safe fixes, run: ${command}`,
    zh: (command) => `要应用安全修复，请运行：${command}`,
  }),
  unsafeLeft: message({
    en: (command: string) => `Unsafe fixes are left. Review what they change, then run: ${command}`,
    zh: (command) => `还有不安全的修复没有应用。请先确认它们的改动，再运行：${command}`,
  }),
  unsafeForBaseline: message({
    en: (command: string) =>
      `Unsafe fixes may repair findings that are still in the baseline. To see them, run: ${command}`,
    zh: (command) => `不安全的修复也许能修复基线中剩下的问题。要查看它们，请运行：${command}`,
  }),
  noFiles: { en: 'No file to check.', zh: '没有可检查的文件。' },
  checked: message({
    en: (files: number, counts: readonly string[]) =>
      `Checked ${plural(files, 'file')}: ${counts.join('; ')}.`,
    zh: (files, counts) => `检查了 ${files} 个文件：${counts.join('；')}。`,
  }),
  noLocks: { en: 'no Redis lock found', zh: '没有找到 Redis 锁' },
  findingCount: message({
    en: (count: number) => (count === 0 ? 'no findings' : plural(count, 'finding')),
    zh: (count) => (count === 0 ? '没有发现问题' : `发现 ${count} 个问题`),
  }),
  newFindingCount: message({
    en: (count: number, known: number) =>
      `${count === 0 ? 'no new findings' : plural(count, 'new finding')}, ${known} in the baseline`,
    zh: (count, known) => `${count === 0 ? '没有新问题' : `发现 ${count} 个新问题`}，基线中有 ${known} 个`,
  }),
  lockCount: message({
    en: (pass: number, wrong: number, undecided: number, suppressed: number) =>
      `${plural(pass + wrong + undecided + suppressed, 'lock')}: ${pass} pass, ${wrong} wrong, ${undecided} undecided` +
      (suppressed > 0 ? `, ${suppressed} suppressed` : ''),
    zh: (pass, wrong, undecided, suppressed) =>
      `共 ${pass + wrong + undecided + suppressed} 把锁：${pass} 把通过，${wrong} 把有错误，${undecided} 把待确认` +
      (suppressed > 0 ? `，${suppressed} 把已忽略` : ''),
  }),
  failedCount: message({
    en: (files: number) => `${plural(files, 'file')} not analysed`,
    zh: (files) => `${files} 个文件未能分析`,
  }),
  partialCount: message({
    en: (files: number) => `${plural(files, 'file')} partly analysed`,
    zh: (files) => `${files} 个文件仅部分分析`,
  }),
};
