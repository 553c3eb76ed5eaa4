/** The server's own messages. Those of findings and fixes come from the plugin. */
import { localize, message, type Localized, type Text } from '../../../eslint-plugin/src/support/text.ts';
import { catalog as race } from './answers/race-texts.ts';
import { catalog as install } from './install/texts.ts';

export type Language = keyof Text;

const catalog = {
  race,
  install,
  related: {
    acquire: { en: 'The lock is acquired here.', zh: '在这里加锁。' },
    check: { en: 'The owner is read here.', zh: '在这里读取持有者。' },
    release: { en: 'The lock is released here.', zh: '在这里释放锁。' },
    renewal: { en: 'The lock is renewed here.', zh: '在这里续期。' },
    script: { en: 'The script is defined here.', zh: '脚本在这里定义。' },
    helper: { en: 'The finding is here.', zh: '问题在这里。' },
  },
  inHelper: message({
    en: (finding: string, place: string, key: string | null) =>
      `${finding} The fault is in ${place}, which ${key === null ? 'this call' : `“${key}”`} goes through.`,
    zh: (finding, place, key) =>
      `${finding}问题位于 ${place}，${key === null ? '这个调用' : `“${key}”`}会经过那里。`,
  }),
  inBaseline: message({
    en: (finding: string) => `In the baseline: ${finding}`,
    zh: (finding) => `已记入基线：${finding}`,
  }),

  fix: { en: 'Fix', zh: '修复' },
  showRace: { en: 'Show the race', zh: '显示竞态' },
  showRaceOf: message({
    en: (rule: string) => `Show the race of ${rule}`,
    zh: (rule) => `显示 ${rule} 的竞态`,
  }),
  showRepair: message({
    en: (steps: number) =>
      `Repair by hand${steps > 0 ? ` (${steps} ${steps === 1 ? 'step' : 'steps'})` : ''}`,
    zh: (steps) => `手动修复${steps > 0 ? `（共 ${steps} 步）` : ''}`,
  }),
  atTop: { en: 'At the top of the file:', zh: '在文件顶部：' },
  openHelper: { en: 'Open the helper', zh: '打开辅助函数' },
  readMore: { en: 'Read more', zh: '了解更多' },
  showHow: { en: 'Show how', zh: '查看修复方法' },
  open: message({ en: (place: string) => `Open ${place}`, zh: (place) => `打开 ${place}` }),
  disableLine: message({
    en: (rule: string) => `Disable ${rule} for this line`,
    zh: (rule) => `在这一行禁用 ${rule}`,
  }),
  disableInHelper: message({
    en: (rule: string, place: string) => `Disable ${rule} in ${place}, for all its callers`,
    zh: (rule, place) => `在 ${place} 禁用 ${rule}（对所有调用方生效）`,
  }),
  disableFile: message({
    en: (rule: string) => `Disable ${rule} for this file`,
    zh: (rule) => `在这个文件中禁用 ${rule}`,
  }),
  notALock: { en: 'Not a lock', zh: '这不是锁' },
  nothingToFix: {
    en: 'Nothing here can be fixed automatically.',
    zh: '这里没有可以自动修复的问题。',
  },
  unparsed: message({
    en: (places: readonly string[]) =>
      `Correct the syntax error in ${places.join(' and ')} first, because a fix needs code that parses`,
    zh: (places) => `请先改正 ${places.join('、')} 的语法错误，修复需要能解析的代码`,
  }),
  chooseFix: message({
    en: (rule: string) => `Fix ${rule}…`,
    zh: (rule) => `修复 ${rule}…`,
  }),
  fixThisLock: { en: 'Fix this lock', zh: '修复这把锁' },
  fixAllLocks: message({
    en: (count: number) => `Fix all ${count} locks`,
    zh: (count) => `修复全部 ${count} 把锁`,
  }),
  locksLeft: message({
    en: (count: number) => `${count === 1 ? '1 lock has' : `${count} locks have`} no safe fix.`,
    zh: (count) => `有 ${count} 把锁没有安全的修复。`,
  }),
  leftBecause: message({
    en: (place: string, reason: string) => `${place} stays, because ${reason}.`,
    zh: (place, reason) => `${place} 未修复，因为${reason}。`,
  }),
  othersLeft: {
    en: 'The quick fix at each of the others says why.',
    zh: '其余各处的原因见各自的快速修复。',
  },
  needsRepair: {
    en: 'it needs a repair by hand, which its quick fix shows',
    zh: '它需要手动修复，步骤见该处的快速修复',
  },
  isUnsafe: message({
    en: (reasons: readonly string[]) => ['its fix is unsafe, and so only a quick fix', ...reasons].join('. '),
    zh: (reasons) => ['它的修复不安全，只在快速修复中提供', ...reasons].join('。'),
  }),
  editsForeignFile: message({
    en: (file: string) => `its fix edits ${file}, which is excluded, outside this window or not UTF-8`,
    zh: (file) => `它的修复要修改 ${file}，而该文件已被排除、不在本窗口中，或不是 UTF-8 编码`,
  }),
  sentence: message({ en: (clause: string) => `${clause}.`, zh: (clause) => `${clause}。` }),
  paragraph: message({
    en: (sentences: readonly string[]) => sentences.join(' '),
    zh: (sentences) => sentences.join(''),
  }),
  work: {
    plan: { en: 'Planning the fixes', zh: '正在生成修复' },
    install: { en: 'Installing the lockproof runtime', zh: '正在安装 lockproof 运行时' },
  },
  planStep: message({
    en: (fixes: number, file: string) => `${fixes} so far, now in ${file}`,
    zh: (fixes, file) => `已生成 ${fixes} 项，正在处理 ${file}`,
  }),
  fixAll: { en: 'Apply all safe lock fixes', zh: '应用所有安全的锁修复' },
  unsafe: message({
    en: (title: string) => `Unsafe: ${title}`,
    zh: (title) => `不安全：${title}`,
  }),
  inFiles: message({
    en: (title: string, files: number) => `${title} (${files} files)`,
    zh: (title, files) => `${title}（${files} 个文件）`,
  }),
  withCaveats: message({
    en: (title: string, caveats: readonly string[]) => [title, ...caveats].join('. '),
    zh: (title, caveats) => [title, ...caveats].join('。'),
  }),
  withPreview: message({
    en: (title: string) => `${title}… (review its changes first)`,
    zh: (title) => `${title}…（请先查看它的改动）`,
  }),
  review: { en: 'Apply all edits of this fix together', zh: '请同时应用这项修复的所有修改' },
  addTest: { en: 'Add a test that replays the race on this lock', zh: '添加一个测试，对这把锁重演竞态' },
  byHand: message({
    en: (repair: string) => `Repair by hand: ${repair}`,
    zh: (repair) => `手动修复：${repair}`,
  }),
  withReason: message({
    en: (repair: string, reason: string | null) => (reason ? `${repair}; ${reason}` : repair),
    zh: (repair, reason) => (reason ? `${repair}；${reason}` : repair),
  }),
  fixWithRuntime: {
    en: 'Fix with the lockproof runtime and add it to dependencies',
    zh: '用 lockproof 运行时修复，并把它加入 dependencies',
  },
  runInstall: { en: 'Install the dependencies again afterwards', zh: '之后请重新安装依赖' },
  addRuntime: message({
    en: (command: string) => `Add the lockproof runtime and fix with it (runs ${command})`,
    zh: (command) => `添加 lockproof 运行时并用它修复（会运行 ${command}）`,
  }),
  findingGone: { en: 'The finding is no longer there.', zh: '该问题已不存在。' },
  invalidConfig: message({
    en: (mistake: string) => `No locks are checked until this is corrected: ${mistake}`,
    zh: (mistake) => `改正之前不会检查任何锁：${mistake}`,
  }),
  fixOnSaveTimedOut: message({
    en: (file: string) =>
      `Lockproof ran out of time, so ${file} is saved without fixes. “Fix All in File” has no time limit.`,
    zh: (file) => `Lockproof 修复超时，${file} 已按原样保存。手动执行全部修复不受时间限制。`,
  }),
  otherVersion: message({
    en: (installed: string, own: string) =>
      `This project has eslint-plugin-lockproof ${installed}, but the editor uses Lockproof ${own}. Their findings may differ.`,
    zh: (installed, own) =>
      `项目安装的是 eslint-plugin-lockproof ${installed}，编辑器使用的是 Lockproof ${own}，两者的检查结果可能不同。`,
  }),

  switchedOff: { en: 'Lockproof is switched off here.', zh: 'Lockproof 在这里已关闭。' },
  installedPackage: { en: 'This file belongs to an installed package.', zh: '该文件属于已安装的依赖包。' },
  ignoredByEslint: { en: 'ESLint ignores this file.', zh: 'ESLint 忽略了这个文件。' },
  tooLarge: message({ en: (kb: number) => `Larger than ${kb} KB.`, zh: (kb) => `大于 ${kb} KB。` }),
  quarantined: {
    en: 'The analysis ran out of memory or time on this text twice. It is skipped until it changes.',
    zh: '分析该文件时两次耗尽内存或时间，文件修改之前不再检查。',
  },
  wrongElsewhere: message({
    en: (place: string) => `A lock of this file has a finding in ${place}.`,
    zh: (place) => `该文件使用的锁在 ${place} 有问题。`,
  }),
  suppressed: message({
    en: (place: string) => `A comment suppresses the finding in ${place}.`,
    zh: (place) => `${place} 的问题已被注释屏蔽。`,
  }),
  ruleOff: message({
    en: (place: string, rule: string) => `The finding in ${place} is suppressed, because ${rule} is off.`,
    zh: (place, rule) => `${place} 的问题已被屏蔽，因为 ${rule} 已关闭。`,
  }),
  undecided: message({
    en: (key: string) => `${key} may not be a lock, or was not fully checked.`,
    zh: (key) => `${key} 可能不是锁，或未能完整检查。`,
  }),

  usage: {
    en: `Usage: lockproof-language-server [option]

Finds wrong Redis locks. An editor starts it and speaks the Language Server Protocol.

  --stdio        use standard input and output (the default)
  --node-ipc     use Node's IPC channel
  --socket=PORT  connect to the editor's local port
  --pipe=NAME    connect to the editor's named pipe
  --version      print the version
  --help         print this help`,
    zh: `用法：lockproof-language-server [选项]

查找错误的 Redis 锁。由编辑器启动，通过语言服务器协议（LSP）通信。

  --stdio        使用标准输入输出（默认）
  --node-ipc     使用 Node 的 IPC 通道
  --socket=PORT  连接编辑器的本地端口
  --pipe=NAME    连接编辑器的命名管道
  --version      显示版本
  --help         显示本帮助`,
  },
  unknownOption: message({
    en: (option: string) => `Unknown option: ${option}`,
    zh: (option) => `未知选项：${option}`,
  }),
};

export type Texts = Localized<typeof catalog>;

const TEXTS = { en: localize(catalog, 'en'), zh: localize(catalog, 'zh') };

export const textsIn = (language: Language): Texts => TEXTS[language];
