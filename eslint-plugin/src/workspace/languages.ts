/** The supported languages. The VS Code client bundles this file, so it imports nothing. */
export const LANGUAGES = {
  javascript: {
    name: 'JavaScript',
    extensions: ['js', 'jsx', 'mjs', 'cjs', 'vue', 'svelte', 'astro'],
    comment: '//',
  },
  typescript: { name: 'TypeScript', extensions: ['ts', 'tsx', 'mts', 'cts'], comment: '//' },
  go: { name: 'Go', extensions: ['go'], comment: '//' },
  java: { name: 'Java', extensions: ['java'], comment: '//' },
  python: { name: 'Python', extensions: ['py'], comment: '#' },
  lua: { name: 'Lua', extensions: ['lua'], comment: '--' },
} as const;

export type LanguageId = keyof typeof LANGUAGES;

/** The languages that a frontend lowers to the engine's tree. */
export type FrontendId = 'go' | 'java' | 'python';

export const needsFrontend = (language: LanguageId | null): language is FrontendId =>
  language === 'go' || language === 'java' || language === 'python';

/** True for JavaScript and TypeScript. A file without a known extension is analysed only as one of them or by its `#!` line. */
export const isScript = (path: string): boolean => !/\.(?:go|java|py|lua)$/i.test(path);

const BY_EXTENSION = new Map<string, LanguageId>(
  Object.entries(LANGUAGES).flatMap(([id, { extensions }]) =>
    extensions.map((extension) => [extension, id as LanguageId] as const),
  ),
);

const extensionOf = (path: string): string => /\.(\w+)$/.exec(path)?.[1]?.toLowerCase() ?? '';

/** Decides by the extension or, for a file without one, by the `#!` line of `text`. */
export function languageOfFile(path: string, text = ''): LanguageId | null {
  const extension = extensionOf(path);
  if (extension !== '') return BY_EXTENSION.get(extension) ?? null;
  if (/^#!.*\b(?:node|nodejs|bun|deno|tsx|zx)\b/.test(text)) return 'javascript';
  return /^#!.*\b(?:python|uv run)/.test(text) ? 'python' : null;
}
