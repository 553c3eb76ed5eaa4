/** The reasons for which an install fails. */
import { message } from '../../support/text.ts';

export const INSTALL_TEXTS = {
  notUtf8: message({
    en: (file: string) => `${file} was not edited, because it is not UTF-8. Save it as UTF-8 and try again`,
    zh: (file) => `${file} 不是 UTF-8 编码，因此没有修改。请转为 UTF-8 后重试`,
  }),
  obstacles: {
    badManifest: message({
      en: (manifest: string) => `${manifest} is not valid JSON, or cannot be written.`,
      zh: (manifest) => `${manifest} 不是有效的 JSON，或者无法写入。`,
    }),
    noManager: message({
      en: (manifest: string) =>
        `The package manager of ${manifest} is not on the PATH that Lockproof was started with.`,
      zh: (manifest) => `${manifest} 使用的包管理器不在 Lockproof 启动时的 PATH 中。`,
    }),
    published: message({
      en: (manifest: string) =>
        `${manifest} looks like a published package, whose users could not install a local tarball. So its fixes use Lua instead of the runtime. If you never publish it, set "private": true.`,
      zh: (manifest) =>
        `${manifest} 看起来是要发布的包，而它的使用者无法安装本地压缩包，因此它的修复使用 Lua 而不是运行时。如果你从不发布它，请设置 "private": true。`,
    }),
    uncFolder: message({
      en: (manifest: string) =>
        `Package managers cannot run in the UNC folder of ${manifest}. Map it to a drive letter, or open it with the WSL extension.`,
      zh: (manifest) =>
        `包管理器无法在 ${manifest} 所在的 UNC 文件夹中运行。请把它映射为盘符，或用 WSL 扩展打开。`,
    }),
  },
  severalManagers: message({
    en: (files: string) =>
      `This project has the files of several package managers: ${files}. Delete those that you do not use, or set "packageManager" in package.json.`,
    zh: (files) =>
      `此项目有多个包管理器的文件：${files}。请删除不用的文件，或在 package.json 中设置 "packageManager"。`,
  }),
  useManager: message({
    en: (files: string, manager: string) => `This project has ${files}. Does its CI install with ${manager}?`,
    zh: (files, manager) => `此项目有 ${files}。它的 CI 用 ${manager} 安装依赖吗？`,
  }),
  cancelled: { en: 'You cancelled it.', zh: '安装已取消。' },
  timedOut: message({
    en: (command: string, minutes: number) => `${command} did not end within ${minutes} minutes.`,
    zh: (command, minutes) => `${command} 没有在 ${minutes} 分钟内结束。`,
  }),
  installedNothing: message({
    en: (command: string, output: string) =>
      `${command} ended without installing it. Run that command in a terminal, where it can ask questions, and try again. ${output}`,
    zh: (command, output) =>
      `${command} 已结束，但没有安装它。请先在终端中运行该命令（在那里可以回答它的提问），然后重试。${output}`,
  }),
  notRestored: message({
    en: (failure: string, files: string) => `${failure} Remove lockproof from ${files} by hand.`,
    zh: (failure, files) => `${failure} 请手动从 ${files} 中移除 lockproof。`,
  }),
};
