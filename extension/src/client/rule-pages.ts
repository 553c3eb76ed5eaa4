/** The rules' pages, which are packaged with the extension. The manifest makes them open as a preview. */
import { languageOf } from '../../../eslint-plugin/src/support/text.ts';
import { commands, env, Uri } from 'vscode';
import { withoutPrefix } from '../protocol/names.ts';

export const pageOf = (rule: string, extension: Uri): Uri =>
  Uri.joinPath(
    extension,
    'dist',
    'rules',
    `${withoutPrefix(rule)}${languageOf(env.language) === 'zh' ? '.zh-CN' : ''}.md`,
  );

/** Null for any other file. */
export const ruleOfPage = (uri: string): string | null =>
  /\/dist\/rules\/([\w-]+)(?:\.zh-CN)?\.md$/.exec(uri)?.[1] ?? null;

export async function openRulePage(rule: string, extension: Uri): Promise<void> {
  await commands.executeCommand('markdown.showPreview', pageOf(rule, extension));
}
