/**
 * Puts the plugin's compiled modules and those of its engine into one file, dist/plugin.js, and what few ask for into files beside
 * it. A hundred modules cost every ESLint process, and each of its workers, 65 ms or more; the same code in one file costs 18.
 */
import { copyFile, mkdir, readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { build } from 'esbuild';

const { dependencies } = JSON.parse(await readFile(`${import.meta.dirname}/package.json`, 'utf8'));

const options = {
  absWorkingDir: import.meta.dirname,
  outdir: 'dist',
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node20',
  // What users install, and the doors to what is loaded late.
  external: [
    ...Object.keys(dependencies),
    'eslint-plugin-lockproof/*',
    './dist/*.cjs',
    './engine/dist/*.cjs',
  ],
  logLevel: 'warning',
};

await build({
  ...options,
  entryPoints: {
    plugin: 'dist/index.js',
    gate: 'dist/prefilter-entry.js',
    map: 'dist/map/index.js',
    go: 'dist/frontends/go/ready.js',
    java: 'dist/frontends/java/ready.js',
    python: 'dist/frontends/python/ready.js',
    'over-files': 'dist/over-files/index.js',
    'over-files-worker': 'dist/over-files/worker.js',
  },
});

// What reads other languages, with tree-sitter.
await build({ ...options, entryPoints: { languages: 'dist/frontends/index.js' } });

// The grammars alone: their packages also bring native sources, and scripts that compile them.
const { resolve } = createRequire(import.meta.url);
const grammars = `${import.meta.dirname}/dist/tree-sitter`;
await mkdir(grammars, { recursive: true });
for (const name of ['web-tree-sitter', 'tree-sitter-go', 'tree-sitter-java', 'tree-sitter-python']) {
  const source = resolve(`${name}/${name}.wasm`);
  await copyFile(source, `${grammars}/${name}.wasm`);
  await copyFile(source.replace(/[^/\\]*$/, 'LICENSE'), `${grammars}/${name}.LICENSE`);
}
