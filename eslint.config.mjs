import eslintPlugin from 'eslint-plugin-eslint-plugin';
import { defineConfig } from 'eslint/config';
import tseslint from 'typescript-eslint';
import lockproof from './eslint-plugin/src/index.ts';

export default defineConfig(
  {
    ignores: ['**/dist/**', '**/node_modules/**', 'test/**/fixtures/**', 'artifacts/**'],
  },
  {
    // The rules that need types are in `oxlint.typed.ts`.
    files: ['**/*.ts'],
    extends: [tseslint.configs.strict, tseslint.configs.stylistic],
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
);
