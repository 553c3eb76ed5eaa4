import eslintPlugin from 'eslint-plugin-eslint-plugin';
import { defineConfig } from 'eslint/config';
import tseslint from 'typescript-eslint';
import lockproof from './eslint-plugin/src/index.ts';

/** Type queries take most of a run on all files, so CI lints tests without types. Editors and local runs apply every rule. */
const SKIPPED_IN_CI = [
  {
    files: ['test/**/*.ts'],
    extends: [tseslint.configs.disableTypeChecked],
    linterOptions: { reportUnusedDisableDirectives: 'off' },
  },
];

export default defineConfig(
  {
    ignores: ['**/dist/**', '**/node_modules/**', 'test/**/fixtures/**', 'artifacts/**'],
  },
  {
    files: ['**/*.ts'],
    extends: [tseslint.configs.strictTypeChecked, tseslint.configs.stylisticTypeChecked],
    languageOptions: {
      parserOptions: { project: 'tsconfig.eslint.json', tsconfigRootDir: import.meta.dirname },
    },
    rules: {
      // Numbers in messages need no String().
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true }],
    },
  },
  {
    // The enum of node types would be a run-time import; its values are the strings that we compare with.
    files: ['eslint-plugin/**/*.ts'],
    rules: { '@typescript-eslint/no-unsafe-enum-comparison': 'off' },
  },
  {
    files: ['eslint-plugin/src/**/*.ts'],
    extends: [eslintPlugin.configs.recommended],
    rules: {
      'eslint-plugin/require-meta-schema-description': 'error',
      'eslint-plugin/require-meta-default-options': 'error',
    },
  },
  {
    // Tests steal and lose locks on purpose: the plugin passes over them by itself.
    files: ['**/*.{ts,mjs,js}'],
    // The analyser has no Redis client, but names so many commands that checking it would take a quarter of the run.
    ignores: ['examples/*/src/before/**', 'eslint-plugin/{src,engine}/**'],
    extends: [lockproof.configs.strict],
  },
  {
    // The demo's second stage is the output of the safe fix alone, and its third leaves the writes unguarded.
    files: ['examples/order-inventory/src/{after,renewed}/**'],
    rules: { 'lockproof/require-renewal': 'off' },
  },
  {
    // A test that fails ends its Redis, too.
    files: ['test/**'],
    rules: { 'lockproof/require-release': 'off' },
  },
  process.env.CI ? SKIPPED_IN_CI : [],
);
