/** The editor reports the snippets with which people first try the rules, as ESLint does. */
import { expect, it } from 'vitest';
import { SNIPPETS } from '../../eslint-plugin/rules/first-tries.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer();

it.each(SNIPPETS)('shows $rule for $title', async ({ rule, extension, code }) => {
  const name = `snippet.${extension}`;
  const document = await createWorkspace(server, { [name]: code }).open(name);
  const rules = (await document.diagnostics()).flatMap(
    ({ code }) => /^lockproof\/.*/.exec(String(code)) ?? [],
  );
  if (rule === 'none') expect(rules).toEqual([]);
  else expect(rules).toContain(`lockproof/${rule}`);
});
