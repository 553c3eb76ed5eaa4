/** The messages that several commands share. */
import { message } from 'eslint-plugin-lockproof/text';
export const catalog = {
  /** The BCP 47 tag. */
  language: { en: 'en', zh: 'zh-CN' },
  usage: { en: 'Usage', zh: '用法' },
  options: { en: 'Options', zh: '选项' },
  examples: { en: 'Examples', zh: '示例' },
  commands: { en: 'Commands', zh: '命令' },
  liveTools: { en: 'Tools for a running Redis', zh: '用于运行中的 Redis 的工具' },
  more: message({
    en: (command: string) => `${command} shows its options.`,
    zh: (command) => `${command} 显示每个命令的详细说明。`,
  }),
  exits: {
    en: 'Exit codes: 0 no findings; 1 findings; 2 incomplete (wrong argument, unreadable file, missing package); 130 stopped by Ctrl-C.',
    zh: '退出码：0 没有问题；1 有问题；2 未能完成（参数错误、文件无法读取或缺少依赖）；130 被 Ctrl-C 停止。',
  },
  common: {
    json: { en: 'print one JSON object and nothing else', zh: '只输出一个 JSON 对象' },
    lang: { en: 'the language of the output; by default from LANG', zh: '输出语言；默认取自 LANG' },
    help: { en: 'show this help', zh: '显示本帮助' },
    arg: {
      en: 'a value for a parameter, as text or JSON, once for each: --arg date=2026-01-01',
      zh: '指定参数值（文本或 JSON），可多次使用：--arg date=2026-01-01',
    },
  },

  reads: { en: 'reads', zh: '读取' },
  writes: { en: 'writes', zh: '写入' },
  nothing: { en: 'nothing', zh: '不写任何文件' },
  server: 'Redis',
  keys: { en: 'keys', zh: '键' },
  keysRemoved: message({
    en: (prefix: string) => `only ${prefix}…, removed at the end`,
    zh: (prefix) => `只写入 ${prefix}…，结束时删除`,
  }),

  unknownCommand: message({
    en: (name: string, command: string) => `unknown command ${name}; ${command} lists them`,
    zh: (name, command) => `未知命令 ${name}；用 ${command} 查看全部命令`,
  }),
  endedEarly: {
    en: 'the process ended before the command had finished. Project code that it loaded may have exited, crashed or never resolved',
    zh: '命令尚未完成，进程就已结束。可能是加载的项目代码主动退出、崩溃或一直没有返回',
  },
  outputFailed: message({
    en: (cause: string) => `the output could not be written: ${cause}`,
    zh: (cause) => `无法写入输出：${cause}`,
  }),
  writeFailed: message({
    en: (file: string, cause: string) => `${file} could not be written (${cause})`,
    zh: (file, cause) => `无法写入 ${file}（${cause}）`,
  }),
  nothingWritten: message({
    en: (file: string, cause: string) =>
      `no file was changed, because ${file} could not be written (${cause})`,
    zh: (file, cause) => `无法写入 ${file}（${cause}），因此没有修改任何文件`,
  }),
  extraArgument: message({
    en: (argument: string) => `unexpected argument ${argument}; --help shows the usage`,
    zh: (argument) => `多余的参数 ${argument}；用 --help 查看用法`,
  }),
  unknownOption: message({
    en: (name: string) => `unknown option ${name}; --help lists them`,
    zh: (name) => `未知选项 ${name}；用 --help 查看全部选项`,
  }),
  missingValue: message({
    en: (name: string, value: string) => `${name} needs a value: ${name} ${value}`,
    zh: (name, value) => `${name} 需要一个值：${name} ${value}`,
  }),
  needlessValue: message({
    en: (name: string) => `${name} takes no value`,
    zh: (name) => `${name} 不需要值`,
  }),
  unknownLanguage: message({
    en: (name: string) => `unknown language ${name}; choose en or zh-CN`,
    zh: (name) => `不支持语言 ${name}；请使用 en 或 zh-CN`,
  }),
  wrongArg: message({
    en: (text: string) =>
      `--arg needs the name of a parameter and its value, as in --arg date=2026-01-01, not ${text}`,
    zh: (text) => `--arg 需要参数名和值，例如 --arg date=2026-01-01，而不是 ${text}`,
  }),
  invalidChoice: message({
    en: (name: string, value: string, choices: string) =>
      `${name} does not accept ${value}; choose from ${choices}`,
    zh: (name, value, choices) => `${name} 不支持 ${value}；可选值：${choices}`,
  }),
  missingPackage: message({
    en: (name: string, guide: string) =>
      `${name} is not installed, or is too old. Install it from its tarball: see ${guide}`,
    zh: (name, guide) => `未安装 ${name}，或版本过旧。请用 tarball 安装，见 ${guide}`,
  }),
  noFile: message({
    en: (path: string) => `there is no file ${path}`,
    zh: (path) => `文件 ${path} 不存在`,
  }),
  notOneFile: message({
    en: (what: string) => `name one ${what}`,
    zh: (what) => `请指定一个 ${what}`,
  }),
  noAddress: message({
    en: (option: string) => `${option} needs the address of a Redis server, such as redis://127.0.0.1:6379`,
    zh: (option) => `${option} 需要 Redis 服务器的地址，例如 redis://127.0.0.1:6379`,
  }),
};
