/** Bundles the extension into dist/: the client, the server, and what the server loads when it needs it. */
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { build } from 'esbuild';
import { ANALYSER_PLUGINS, BUNDLE, EDITOR_NODE } from '../scripts/build/esbuild.ts';
import { copyGrammars } from '../scripts/build/grammars.ts';
import { printNotices } from '../scripts/build/notices.ts';
import { packTarball } from '../scripts/package/tarball.ts';
import { copyChangelog, copyReadme, copyRulePages } from './pages.mjs';
import { slimTypescript } from './slim-typescript.mjs';

const here = import.meta.dirname;
const { version } = JSON.parse(await readFile(`${here}/package.json`, 'utf8'));

/** An import of one of these entries loads its bundle: late for the frontends, and once for all bundles that use a library. */
const importBundles = {
  name: 'import-bundles',
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/(?:frontends|vendor)\.ts$|^yaml$/ }, ({ kind, path }) =>
      kind === 'entry-point' ? null : { path: `./${basename(path, '.ts')}.js`, external: true },
    ),
};

/** The server passes `loadFrontend` to the analyser, which therefore never imports the plugin's own parsers. */
const omitReadyParsers = {
  name: 'omit-ready-parsers',
  setup: ({ onResolve }) => onResolve({ filter: /\/languages\/\w+\/ready\.ts$/ }, () => ({ external: true })),
};

const { metafile } = await build({
  ...BUNDLE,
  absWorkingDir: here,
  entryPoints: {
    extension: 'src/client/extension.ts',
    server: 'src/server/main.ts',
    analysis: 'src/server/analysis/worker.ts',
    typescript: 'src/server/analysis/typescript.ts',
    frontends: 'src/server/analysis/frontends.ts',
    'eslint-levels': 'src/server/eslint/main.ts',
    vendor: '../eslint-plugin/src/support/vendor.ts',
    yaml: 'yaml',
  },
  outdir: 'dist',
  minify: true,
  charset: 'utf8', // an escape takes twice the bytes of a Chinese character
  target: EDITOR_NODE,
  format: 'cjs',
  supported: { 'dynamic-import': false }, // bundles that are loaded late are CommonJS, too
  external: ['vscode', 'pnpapi'],
  define: {
    'process.env.LOCKPROOF_VERSION': JSON.stringify(version),
    'import.meta.dirname': '__dirname',
    'import.meta.filename': '__filename',
  },
  alias: {
    ...BUNDLE.alias,
    'web-tree-sitter': createRequire(import.meta.url).resolve('web-tree-sitter'), // its file for CommonJS
    acorn: createRequire(import.meta.url).resolve('acorn'), // one copy for its CommonJS and ES importers
  },
  plugins: [...ANALYSER_PLUGINS, slimTypescript, importBundles, omitReadyParsers],
});
await writeFile(`${here}/dist/NOTICES.txt`, printNotices(here, metafile, copyGrammars(`${here}/dist`)));
await copyReadme(`${here}/README.md`, `${here}/dist/README.md`);
await copyChangelog(`${here}/../CHANGELOG.md`, `${here}/dist/CHANGELOG.md`);
await copyRulePages(`${here}/../eslint-plugin/docs/rules`, `${here}/dist/rules`);
await copyFile(`${here}/../eslint-plugin/dist/config.schema.json`, `${here}/dist/config.schema.json`);
await copyFile(`${here}/../LICENSE`, `${here}/LICENSE`);
// The extension installs the runtime on request.
await packTarball('runtime', `${here}/dist`);
