/** The reasons for which an install fails. */
import { message } from 'eslint-plugin-lockproof/text';

export const INSTALL_TEXTS = {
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
    uncFolder: message({
      en: (manifest: string) =>
        `Package managers cannot run in the UNC folder of ${manifest}. Map it to a drive letter, or open it with the WSL extension.`,
      zh: (manifest) =>
        `包管理器无法在 ${manifest} 所在的 UNC 文件夹中运行。请把它映射为盘符，或用 WSL 扩展打开。`,
    }),
  },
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
