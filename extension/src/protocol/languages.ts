/** The plugin's languages, by the names that editors use. */
import {
  extractScripts,
  isComponent,
  languageOfFile,
  LANGUAGES,
  needsFrontend,
} from '../../../eslint-plugin/src/api/internal.ts';

export { extractScripts, isComponent, languageOfFile, needsFrontend };

/** The usual file extension for each LSP language identifier. Editors have identifiers of their own for JSX and components. */
export const EDITOR_LANGUAGES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(LANGUAGES).map(([id, { extensions }]) => [id, extensions[0]])),
  javascriptreact: 'jsx',
  typescriptreact: 'tsx',
  vue: 'vue',
  svelte: 'svelte',
  astro: 'astro',
};

const EXTENSIONS = Object.values(LANGUAGES).flatMap(({ extensions }) => extensions);

export const SOURCE_FILES = `**/*.{${EXTENSIONS.join(',')}}`;

export const isInstalled = (path: string): boolean =>
  /[\\/](?:node_modules|site-packages|\.git)[\\/]/.test(path);
