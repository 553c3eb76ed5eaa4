/** The messages of `lockproof init`. */
import { message } from 'eslint-plugin-lockproof/text';
import { DOCKER_TEXTS } from '../docker/texts.js';

export const catalog = {
  summary: { en: 'configure Lockproof, and run the first check', zh: '配置 Lockproof，并执行首次检查' },
  usage: { en: 'lockproof init [options]', zh: 'lockproof init [选项]' },
  about: {
    en: 'Adds the rules to your ESLint configuration, or creates lockproof.config.json in a project without ESLint. Makes lockproof a production dependency, because fixes import it. Shows the changes and asks before it writes.',
    zh: '把规则加入 ESLint 配置；没有 ESLint 的项目则创建 lockproof.config.json。修复后的代码会导入 lockproof，因此同时把它设为生产依赖。写入前会显示修改并请求确认。',
  },
  options: {
    yes: { en: 'write without asking', zh: '不询问，直接写入' },
    ci: {
      en: 'offer a baseline and a CI job, and replace the ESLint preset recommended with ci',
      zh: '询问是否记录基线、添加 CI 作业，并把 ESLint 预设 recommended 换成 ci',
    },
  },
  examples: ['lockproof init', 'lockproof init --yes', 'lockproof init --ci'],

  question: message({
    en: (files: string) => `Write this to ${files}?`,
    zh: (files) => `写入 ${files} 吗？`,
  }),
  notInteractive: message({
    en: (command: string) =>
      `nothing was written, because this is not an interactive terminal. Run ${command} to skip the confirmation`,
    zh: (command) => `当前不是交互式终端，没有写入任何内容；${command} 可跳过确认`,
  }),
  runInCi: message({
    en: (command: string) =>
      `This project does not use ESLint. To fail CI on a wrong lock, run there: ${command}`,
    zh: (command) => `此项目没有使用 ESLint。要让 CI 在锁有错误时失败，请在 CI 中运行：${command}`,
  }),
  offerBaseline: message({
    en: (check: string, command: string) =>
      `To see them, run: ${check}\nFix what you can. Then let CI accept the rest and fail on new findings: ${command}`,
    zh: (check, command) =>
      `要查看这些问题，请运行：${check}\n请先尽量修复，再让 CI 接受剩余的问题、只对新问题报错：${command}`,
  }),
  recordBaseline: message({
    en: (file: string, count: number) =>
      `Record ${count === 1 ? 'this finding' : `these ${count} findings`} in ${file}, so that only new ones fail?`,
    zh: (file, count) => `把这 ${count} 个问题记入 ${file}，之后只对新问题报错吗？`,
  }),
  useBaseline: message({
    en: (file: string) => `Let check, ESLint and the editor accept the findings in ${file}?`,
    zh: (file) => `让 check、ESLint 和编辑器接受 ${file} 中的问题吗？`,
  }),
  baselineNamed: message({
    en: (file: string, command: string) =>
      `check, ESLint and the editor now accept the findings in ${file}. Commit it with the configuration. To see them, run: ${command}`,
    zh: (file, command) =>
      `check、ESLint 和编辑器现在会接受 ${file} 中的问题。请把它和配置一起提交。要查看这些问题，请运行：${command}`,
  }),
  notAsked: message({
    en: (question: string, command: string) => `${question} To agree in a script, run: ${command}`,
    zh: (question, command) => `${question}要在脚本中表示同意，请运行：${command}`,
  }),
  addJob: message({
    en: (files: string) => `Add this job to ${files}?`,
    zh: (files) => `把这个作业写入 ${files} 吗？`,
  }),
  jobAdded: message({
    en: (files: string) => `Wrote a job that runs the check to ${files}.`,
    zh: (files) => `已把运行检查的作业写入 ${files}。`,
  }),
  ignored: message({
    en: (files: string) =>
      `Git ignores Lockproof's tarballs, so an install from a fresh checkout would fail. Run: git add --force ${files}`,
    zh: (files) => `Git 忽略了 Lockproof 的压缩包，重新检出后将无法安装。请运行：git add --force ${files}`,
  }),
  docker: DOCKER_TEXTS,
  cancelled: { en: 'Nothing was written.', zh: '没有写入任何内容。' },
  written: message({
    en: (file: string) => `Wrote ${file}. The first check:`,
    zh: (file) => `已写入 ${file}。首次检查：`,
  }),
  configured: message({
    en: (file: string) => `${file} already configures Lockproof. Check result:`,
    zh: (file) => `${file} 已配置 Lockproof。检查结果：`,
  }),
  rejected: message({
    en: (reason: string) => `ESLint rejected the change, so it was undone (${reason}).`,
    zh: (reason) => `ESLint 无法加载修改后的配置，已撤销修改（${reason}）。`,
  }),
  ruleOff: message({
    en: (rule: string) => `${rule} is not enabled`,
    zh: (rule) => `${rule} 未启用`,
  }),
  broken: message({
    en: (file: string, reason: string) =>
      `${file} was not changed, because ESLint cannot load it (${reason}). Fix that first, then run this command again.`,
    zh: (file, reason) => `ESLint 无法加载 ${file}（${reason}），因此未作修改。请先修复，再重新运行。`,
  }),
  unconfigured: { en: 'The first check, which needs no configuration:', zh: '首次检查（无需配置）：' },
  byHand: {
    flat: message({
      en: (file: string, plugin: string, preset: string) =>
        `Add to ${file} by hand: import lockproof from '${plugin}', and lockproof.configs.${preset} as the last configuration. If ESLint does not read your TypeScript yet, also add lockproof.configs.typescript`,
      zh: (file, plugin, preset) =>
        `请手动修改 ${file}：import lockproof from '${plugin}'，并把 lockproof.configs.${preset} 放在最后一项。如果 ESLint 还不能读取你的 TypeScript，再加上 lockproof.configs.typescript`,
    }),
    eslintrc: message({
      en: (file: string, plugin: string, preset: string) =>
        `Install ${plugin}, and add to ${file} by hand, under extends: plugin:lockproof/legacy-${preset}`,
      zh: (file, plugin, preset) =>
        `请安装 ${plugin}，并在 ${file} 的 extends 里手动加上 plugin:lockproof/legacy-${preset}`,
    }),
  },
};
