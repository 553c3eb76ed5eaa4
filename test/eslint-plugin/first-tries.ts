/** The snippets with which people first try the rules. Their labels are model-labelled; the rule of a right one is `none`. */
import { readFileSync } from 'node:fs';

export const SNIPPETS = readFileSync(new URL('fixtures/first-tries.txt', import.meta.url), 'utf8')
  .split(/^-- /m)
  .slice(1)
  .map((text) => {
    const [, rule = '', extension = '', title = '', code = ''] =
      /^(\S+) (\w+): (.*?) --\r?\n([^]*)$/.exec(text) ?? [];
    return { rule, extension, title, code };
  });
