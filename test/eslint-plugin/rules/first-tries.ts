/** The snippets with which people first try the rules. Their labels are model-labelled; the rule of a right one is `none`. */
import { join } from 'node:path';
import { readArchive } from '../../support/cases.ts';

const { files } = readArchive(join(import.meta.dirname, 'fixtures/first-tries.txtar'));

/** Each is named `RULE/TITLE.EXTENSION`. */
export const SNIPPETS = Object.entries(files).map(([name, code]) => {
  const [, rule = '', title = '', extension = ''] = /^(.+?)\/(.+)\.(\w+)$/.exec(name) ?? [];
  return { rule, extension, title, code };
});
