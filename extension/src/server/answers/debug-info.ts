/** A report to paste into an issue. It has no source text and no file names, and therefore no reasons. */
import type { DebugInfo, StatusParams } from '../../protocol/messages.ts';
import { changedSettings } from '../settings.ts';
import { VERSION } from '../version.ts';
import type { Window } from '../window.ts';

export async function collectDebugInfo(
  window: Window,
  statuses: readonly StatusParams[],
): Promise<DebugInfo> {
  const { folders, language } = window;
  const settings = await Promise.all(
    ['/', ...folders.map(({ path }) => path)].map((path) => window.settingsOf(path)),
  );
  const facts = {
    Lockproof: VERSION,
    Node: `${process.version}, ${process.platform} ${process.arch}`,
    Memory: `${Math.round(process.memoryUsage.rss() / 2 ** 20)} MB`,
    Uptime: `${Math.round(process.uptime())} s`,
    Language: language,
    Folders: folders.length,
    Settings: [...new Set(settings.map((each) => JSON.stringify(changedSettings(each))))].join(' | '),
  };
  const markdown = [
    ...Object.entries(facts).map(([name, value]) => `- ${name}: ${value}`),
    '',
    '| open document | findings | ms |',
    '| --- | --- | --- |',
    ...statuses.map(({ state, findings, ms }) => `| ${state} | ${findings} | ${ms.toFixed(1)} |`),
  ];
  return { markdown: markdown.join('\n') };
}
