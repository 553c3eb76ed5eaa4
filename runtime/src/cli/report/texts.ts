/** What `lockproof report` says. */
import { message } from 'eslint-plugin-lockproof/text';

export const catalog = {
  summary: {
    en: 'print the code around a finding with your names replaced, to report a false alarm',
    zh: '替换名称后输出问题周围的代码，用来反馈误报',
  },
  usage: { en: 'lockproof report FILE:LINE [options]', zh: 'lockproof report FILE:LINE [选项]' },
  about: {
    en: 'Prints the functions that belong to the lock on this line, without comments, and the finding. Words that do not belong to JavaScript or to locks are replaced. Nothing is sent anywhere.',
    zh: '输出与这一行的锁有关的函数（去掉注释）和问题说明。不属于 JavaScript 或锁的单词都会被替换。不会发送任何内容。',
  },
  options: {},
  examples: ['lockproof report src/lock.js:10'],

  place: { en: 'place, such as src/lock.js:10', zh: '位置，例如 src/lock.js:10' },
  notRead: message({
    en: (file: string, reason: string) => `${file} can't be read: ${reason}`,
    zh: (file, reason) => `无法读取 ${file}：${reason}`,
  }),
  byHand: message({
    en: (file: string, page: string) =>
      `only code in JavaScript and TypeScript can be printed. Please shorten ${file} by hand, then paste it with the finding: ${page}`,
    zh: (file, page) =>
      `目前只能输出 JavaScript 和 TypeScript 代码。请手动精简 ${file}，再连同问题说明一起粘贴到：${page}`,
  }),
  nothingThere: message({
    en: (line: number) => `line ${line} has no code`,
    zh: (line) => `第 ${line} 行没有代码`,
  }),
  silent: { en: 'No rule reports anything here.', zh: '这里没有规则报告问题。' },
  matters: {
    en: 'With the names replaced, the finding is gone. So one of the names matters, or another file: please put them back by hand.',
    zh: '替换名称之后，问题就不见了。说明某个名称或另一个文件有影响：请手动把它们改回来。',
  },
  next: message({
    en: (page: string) =>
      `Read it through, then paste it here, with the Redis client that you use and why the code is right: ${page}`,
    zh: (page) => `请先通读一遍，再粘贴到这里，并写明你用的 Redis 客户端，以及代码为什么是对的：${page}`,
  }),
};
