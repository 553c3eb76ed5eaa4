/** What `lockproof init` says. */
import { message } from 'eslint-plugin-lockproof/text';

export const catalog = {
  summary: {
    en: 'put the rules into your ESLint configuration, and run the first check',
    zh: '把规则加进你的 ESLint 配置，并做第一次检查',
  },
  usage: { en: 'lockproof init [options]', zh: 'lockproof init [选项]' },
  about: {
    en: 'Adds the rules to your ESLint configuration and runs lockproof check. It shows the change and asks before it writes. If you have no configuration, it creates an eslint.config.mjs.',
    zh: '找到项目的 ESLint 配置，显示要加的内容，询问之后写入，然后运行 lockproof check。没有配置的项目会得到一个 eslint.config.mjs。',
  },
  options: { yes: { en: 'write without asking', zh: '不询问，直接写入' } },
  examples: ['lockproof init', 'lockproof init --yes'],

  question: message({
    en: (file: string) => `Write this to ${file}?`,
    zh: (file) => `写入 ${file} 吗？`,
  }),
  nobody: {
    en: 'nothing was written, because there is no terminal to ask in: lockproof init --yes writes without asking',
    zh: '没有写入任何内容，因为没有可以询问的终端：lockproof init --yes 不询问，直接写入',
  },
  kept: message({
    en: (file: string) => `${file} stays as it is.`,
    zh: (file) => `${file} 保持不变。`,
  }),
  written: message({
    en: (file: string) => `${file} is written: npx eslint now finds wrong locks. The first check:`,
    zh: (file) => `已写入 ${file}：现在 npx eslint 能找出错误的锁。第一次检查：`,
  }),
  there: message({
    en: (file: string) => `${file} has the plugin already. A check:`,
    zh: (file) => `${file} 已经有这个插件。检查结果：`,
  }),
  refused: message({
    en: (reason: string) => `ESLint did not take the change, so it was undone (${reason}).`,
    zh: (reason) => `ESLint 不接受这处修改，已经撤销（${reason}）。`,
  }),
  broken: message({
    en: (file: string, reason: string) =>
      `${file} stays as it is, because ESLint cannot load it (${reason}). Repair that first, then run lockproof init again.`,
    zh: (file, reason) =>
      `${file} 保持不变，因为 ESLint 无法加载它（${reason}）。请先修好它，再运行 lockproof init。`,
  }),
  anyway: { en: 'The first check, which needs no configuration:', zh: '第一次检查，不需要配置：' },
  unclear: {
    flat: message({
      en: (file: string) =>
        `Add to ${file} by hand: import lockproof from 'eslint-plugin-lockproof', and lockproof.configs.recommended as the last configuration`,
      zh: (file) =>
        `请手动修改 ${file}：import lockproof from 'eslint-plugin-lockproof'，并把 lockproof.configs.recommended 放在最后一项`,
    }),
    eslintrc: message({
      en: (file: string) => `Add to ${file} by hand, under extends: plugin:lockproof/legacy-recommended`,
      zh: (file) => `请手动修改 ${file}：在 extends 里加上 plugin:lockproof/legacy-recommended`,
    }),
  },
};
