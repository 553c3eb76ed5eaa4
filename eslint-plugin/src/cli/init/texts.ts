/** The messages of `lockproof init`. */
import { message } from '../../support/text.ts';
import { DOCKER_TEXTS } from '../docker/texts.ts';
import { INSTALL_TEXTS } from '../install/texts.ts';
import { PLUGIN_COMMANDS } from '../shared/commands.ts';

export const catalog = {
  summary: PLUGIN_COMMANDS.init,
  usage: { en: 'lockproof init [options]', zh: 'lockproof init [选项]' },
  about: {
    en: 'Adds the rules to your ESLint configuration, or creates lockproof.config.json in a project without ESLint. Makes lockproof a production dependency, because fixes import it, unless your package is published or pins an older Node. Shows the changes and asks before it writes.',
    zh: '把规则加入 ESLint 配置；没有 ESLint 的项目则创建 lockproof.config.json。修复后的代码会导入 lockproof，因此同时把它设为生产依赖（要发布的包和固定使用更旧 Node 的包除外）。写入前会显示修改并请求确认。',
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
      `No CI job was found that checks this folder. To fail CI on a wrong lock, run there: ${command}`,
    zh: (command) => `没有找到检查此目录的 CI 作业。要让 CI 在锁有错误时失败，请在 CI 中运行：${command}`,
  }),
  offerBaseline: message({
    en: (check: string, command: string) =>
      `To see them, run: ${check}\nFix what you can. Then let CI accept the rest and fail on new findings: ${command}`,
    zh: (check, command) =>
      `要查看这些问题，请运行：${check}\n请先尽量修复，再让 CI 接受剩余的问题、只对新问题报错：${command}`,
  }),
  safeFixes: message({
    en: (count: number, command: string) =>
      count === 1
        ? `1 finding has a safe fix. To apply it, run: ${command}`
        : `${count} findings have a safe fix. To apply the fixes, run: ${command}`,
    zh: (count, command) => `有 ${count} 个问题可以安全修复。要应用这些修复，请运行：${command}`,
  }),
  recordBaseline: message({
    en: (file: string) => `Record today's findings in ${file}, so that only new ones fail?`,
    zh: (file) => `把现有的问题记入 ${file}，之后只对新问题报错吗？`,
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
  install: INSTALL_TEXTS,
  cancelled: { en: 'Nothing was written.', zh: '没有写入任何内容。' },
  written: message({
    en: (file: string) => `Wrote ${file}. The first check:`,
    zh: (file) => `已写入 ${file}。首次检查：`,
  }),
  configured: message({
    en: (file: string) => `${file} already configures Lockproof. Check result:`,
    zh: (file) => `${file} 已配置 Lockproof。检查结果：`,
  }),
  undone: message({
    en: (file: string, reason: string) => `The change to ${file} was undone (${reason}).`,
    zh: (file, reason) => `已撤销对 ${file} 的修改（${reason}）。`,
  }),
  otherRulesDiffer: message({
    en: (file: string) => `it changed your other rules for ${file}`,
    zh: (file) => `它改变了 ${file} 的其他规则`,
  }),
  hides: message({
    en: (file: string, hidden: string) =>
      `${file} makes ESLint ignore your rules in ${hidden}. Lockproof 0.7.0 wrote such a file. Delete it, then run this command again.`,
    zh: (file, hidden) =>
      `${file} 使 ESLint 忽略了 ${hidden} 中的规则。Lockproof 0.7.0 会写出这样的文件。请删除它，再重新运行。`,
  }),
  sharedConfig: message({
    en: (file: string) =>
      `${file} stays as it is, because the lint of other packages would fail on their findings. To add the rules to it, set Lockproof up in its folder.`,
    zh: (file) =>
      `${file} 保持不变，否则其他包的 lint 会因它们的问题而失败。要把规则加入其中，请在它所在的目录配置 Lockproof。`,
  }),
  separateConfigs: message({
    en: (files: string) =>
      `These ESLint configurations were not changed: ${files}. The check covers their code all the same. To add the rules to one, set Lockproof up in its package too.`,
    zh: (files) =>
      `以下 ESLint 配置没有修改：${files}。check 仍会检查它们的代码。要把规则加入其中某个配置，请在它所在的包里也配置 Lockproof。`,
  }),
  publishesTarball: message({
    en: (manifest: string) =>
      `If you publish ${manifest}, its users cannot install lockproof from a local path. Move lockproof to devDependencies, or to keep importing it, list it in bundleDependencies. Otherwise set "private": true.`,
    zh: (manifest) =>
      `如果发布 ${manifest}，它的使用者无法从本地路径安装 lockproof。请把 lockproof 移到 devDependencies；若仍要导入它，则把它列入 bundleDependencies。如果不发布，请设置 "private": true。`,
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
      en: (file: string, _plugin: string, preset: string) =>
        `Add to ${file} by hand, under extends: plugin:lockproof/legacy-${preset}`,
      zh: (file, _plugin, preset) => `请在 ${file} 的 extends 里手动加上 plugin:lockproof/legacy-${preset}`,
    }),
  },
};
