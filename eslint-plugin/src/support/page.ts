/** The installed documentation page of a rule. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import installFolder from '../install-folder.cjs';
import { lazy } from './once.ts';
import type { Text } from './text.ts';

/** The language server bundles the plugin and keeps the pages in `rules/`. */
const findPages = lazy(() => {
  const packaged = join(installFolder.path, '../docs/rules');
  return pathToFileURL(existsSync(packaged) ? packaged : join(installFolder.path, 'rules')).href;
});

/** Returns a `file:` URL. @param rule its name without the prefix */
export const pageOf = (rule: string, language: keyof Text): string =>
  `${findPages()}/${rule}${language === 'zh' ? '.zh-CN' : ''}.md`;
