/** The rules of typescript-eslint's strict presets that need types. oxlint asks the native compiler, which is several times as fast. */
import { defineConfig } from 'oxlint';
import tseslint from 'typescript-eslint';

const NOT_IN_OXLINT = /\/no-(?:unsafe-in|unused-destructure-type-properties)$/;

const { disableTypeChecked, strictTypeCheckedOnly, stylisticTypeCheckedOnly } = tseslint.configs;
const rules = [...strictTypeCheckedOnly, ...stylisticTypeCheckedOnly]
  .flatMap((config) => Object.entries(config.rules ?? {}))
  .filter(([name]) => name in (disableTypeChecked.rules ?? {}) && !NOT_IN_OXLINT.test(name));

export default defineConfig({
  plugins: ['typescript'],
  categories: { correctness: 'off' },
  options: { typeAware: true },
  ignorePatterns: ['**/dist/**', '*.cjs', '*.js', '*.mjs', 'test/**/fixtures/**', 'artifacts/**'],
  rules: {
    ...Object.fromEntries(rules),
    // Numbers in messages need no String().
    '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true }],
  },
  overrides: [
    // The enum of node types would be a run-time import; its values are the strings that we compare with.
    { files: ['eslint-plugin/**'], rules: { '@typescript-eslint/no-unsafe-enum-comparison': 'off' } },
  ],
});
