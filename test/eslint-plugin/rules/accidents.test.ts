/** The mistakes of the public bug reports that the rule pages link to, each in a few lines of our own. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lint, type LintOptions } from '../../support/hosts/eslint.ts';
import { root } from '../../support/project.ts';

async function rulesReporting(file: string, options?: LintOptions) {
  const code = readFileSync(join(import.meta.dirname, '../fixtures/accidents', file), 'utf8');
  const { messages } = await lint(code, join(root, 'shop.js'), options);
  return messages.map(({ ruleId }) => ruleId);
}

test.each([
  ['fixed-value', 'require-unique-token'],
  ['token-never-read', 'no-blind-release'],
  ['two-steps', 'no-get-then-del'],
  ['late-ttl', 'require-expiry'],
  ['no-ttl', 'require-expiry'],
  ['ignored-reply', 'no-unchecked-acquire'],
  ['zero-is-an-answer', 'no-unchecked-acquire'],
  ['deleted-anyway', 'no-delete-after-lost'],
  ['renewal-ignored', 'no-ignored-lease-loss'],
  ['wrong-unit', 'no-guessed-ttl'],
])('%s is reported by %s, and its correction is not', async (name, rule) => {
  expect(await rulesReporting(`${name}/before.js`)).toContain(`lockproof/${rule}`);
  // Each correction mends one mistake, and most are not about renewal.
  const rules = { 'lockproof/require-renewal': 'off' } as const;
  expect(await rulesReporting(`${name}/after.js`, { config: 'strict', rules })).toEqual([]);
});
