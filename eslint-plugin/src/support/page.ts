/** The installed documentation page of a rule. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { tracked } from 'lockproof-engine/caches';
import { INSTALL_FOLDER } from '../install-folder.ts';
import type { Text } from './text.ts';

/** The language server bundles the plugin and keeps the pages in `rules/`. */
const findPages = tracked(() => {
  const packaged = join(INSTALL_FOLDER, '../docs/rules');
  return pathToFileURL(existsSync(packaged) ? packaged : join(INSTALL_FOLDER, 'rules')).href;
});

/** Returns a `file:` URL. @param rule its name without the prefix */
export const pageOf = (rule: string, language: keyof Text): string =>
  `${findPages()}/${rule}${language === 'zh' ? '.zh-CN' : ''}.md`;
