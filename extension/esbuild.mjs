/** Bundles the extension into dist/: the client, the server, and what the server loads when it needs it. */
import { copyFile, cp, readFile, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { build } from 'esbuild';
import { writeNotices } from './notices.mjs';
import { copyChangelog, copyReadme, copyRulePages } from './pages.mjs';
import { slimTypescript } from './slim-typescript.mjs';

const here = import.meta.dirname;
const { version } = JSON.parse(await readFile(`${here}/package.json`, 'utf8'));

/** The analysis and the frontends load the plugin's libraries from one file. */
const shareVendor = {
  name: 'share-vendor',
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/vendor\.cjs$/ }, ({ kind }) =>
      kind === 'entry-point' ? null : { path: './vendor.js', external: true },
    ),
};

await rm(`${here}/dist`, { recursive: true, force: true });
const { metafile } = await build({
  absWorkingDir: here,
  entryPoints: {
    extension: 'src/client/extension.ts',
    server: 'src/server/main.ts',
    analysis: 'src/server/analysis/worker.ts',
    typescript: 'src/server/analysis/typescript.ts',
    frontends: 'src/server/analysis/frontends.ts',
    'eslint-levels': 'src/server/eslint/main.ts',
    vendor: '../eslint-plugin/dist/support/vendor.cjs',
  },
  outdir: 'dist',
  bundle: true,
  minify: true,
  charset: 'utf8', // an escape takes twice the bytes of a Chinese character
  legalComments: 'none', // NOTICES.txt has the licences in full
  platform: 'node',
  target: 'node20',
  format: 'cjs',
  supported: { 'dynamic-import': false }, // bundles that are loaded late are CommonJS, too
  external: ['vscode', 'pnpapi', './frontends.js'],
  define: { 'process.env.LOCKPROOF_VERSION': JSON.stringify(version) },
  // As they are before the plugin bundles them: tree-sitter has a file of its own for CommonJS.
  alias: {
    'eslint-plugin-lockproof/languages': `${here}/../eslint-plugin/dist/languages/index.js`,
    'web-tree-sitter': createRequire(import.meta.url).resolve('web-tree-sitter'),
    acorn: createRequire(import.meta.url).resolve('acorn'), // one copy for its CommonJS and ES importers
  },
  plugins: [slimTypescript, shareVendor],
  metafile: true,
  logLevel: 'warning',
});
await cp(`${here}/../eslint-plugin/dist/tree-sitter`, `${here}/dist/tree-sitter`, { recursive: true });
const grammars = ['go', 'java', 'python'].map((name) => `../node_modules/tree-sitter-${name}/package.json`);
await writeNotices([...Object.keys(metafile.inputs), ...grammars], here);
await copyReadme(`${here}/README.md`, `${here}/dist/README.md`);
await copyChangelog(`${here}/../CHANGELOG.md`, `${here}/dist/CHANGELOG.md`);
await copyRulePages(`${here}/../eslint-plugin/docs/rules`, `${here}/dist/rules`);
await copyFile(`${here}/../eslint-plugin/dist/config.schema.json`, `${here}/dist/config.schema.json`);
await copyFile(`${here}/../LICENSE`, `${here}/LICENSE`);
