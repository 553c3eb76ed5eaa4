/** The messages that the commands of both packages share. */
import { languageOf, localize, message, type Localized, type Text } from '../../support/text.ts';

export const catalog = {
  /** The BCP 47 tag. */
  language: { en: 'en', zh: 'zh-CN' },
  usage: { en: 'Usage', zh: '用法' },
  options: { en: 'Options', zh: '选项' },
  examples: { en: 'Examples', zh: '示例' },
  exits: {
    en: 'Exit codes: 0 success; 1 a check has findings; 2 incomplete (wrong argument, unreadable file, missing package); 130 stopped by Ctrl-C.',
    zh: '退出码：0 成功；1 检查发现了问题；2 未能完成（参数错误、文件无法读取或缺少依赖）；130 被 Ctrl-C 停止。',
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

  writes: { en: 'writes', zh: '写入' },
  nothing: { en: 'nothing', zh: '不写任何文件' },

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
  changedMeanwhile: message({
    en: (file: string) => `nothing was written: ${file} has changed since it was read. Run the command again`,
    zh: (file) => `没有写入任何文件：${file} 在读取后被修改过。请重新运行`,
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
  invalidChoice: message({
    en: (name: string, value: string, choices: string) =>
      `${name} does not accept ${value}; choose from ${choices}`,
    zh: (name, value, choices) => `${name} 不支持 ${value}；可选值：${choices}`,
  }),
  noFile: message({
    en: (path: string) => `there is no file ${path}`,
    zh: (path) => `文件 ${path} 不存在`,
  }),
  notOneFile: message({
    en: (what: string) => `name one ${what}`,
    zh: (what) => `请指定一个 ${what}`,
  }),
};

export type CommonTexts = Localized<typeof catalog>;

export const COMMON_TEXTS = { en: localize(catalog, 'en'), zh: localize(catalog, 'zh') };

/** Windows sets none of these variables, so there the system's locale decides. */
export const findLanguage = (env: NodeJS.ProcessEnv): keyof Text =>
  languageOf(
    [env.LC_ALL, env.LC_MESSAGES, env.LANG].find(Boolean) ?? new Intl.NumberFormat().resolvedOptions().locale,
  );
