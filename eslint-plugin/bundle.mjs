/**
 * Puts the plugin's compiled modules and those of its engine into one file, dist/plugin.js, and what few ask for into files beside
 * it. A hundred modules cost every ESLint process, and each of its workers, 65 ms or more; the same code in one file costs 18.
 */
import { copyFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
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
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 200,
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
    gate: 'dist/workspace/prefilter.js',
    text: 'dist/support/text.js',
    go: 'dist/languages/go/ready.js',
    java: 'dist/languages/java/ready.js',
    python: 'dist/languages/python/ready.js',
  },
});

// The command line shares the analyser with `project.js`. Each of its commands is a chunk, which loads when it runs.
const cli = await build({
  ...options,
  entryPoints: {
    project: 'dist/api/index.js',
    cli: 'dist/cli/main.js',
    'check-worker': 'dist/cli/check/worker.js',
  },
  splitting: true,
  chunkNames: 'chunk-[hash]',
  metafile: true,
  // Its build for Node is CommonJS, whose `require` of built-in modules fails in this bundle.
  alias: {
    yaml: createRequire(import.meta.url)
      .resolve('yaml/package.json')
      .replace(/package\.json$/, 'browser'),
  },
});
// `explain` and `report` read the code examples of the other languages.
await copyFile(`${import.meta.dirname}/../docs/languages.md`, `${import.meta.dirname}/dist/languages.md`);

// What reads other languages, with tree-sitter.
await build({ ...options, entryPoints: { languages: 'dist/languages/index.js' } });

// The libraries that src/support/vendor.cts loads on first use, with their licences.
const { metafile } = await build({
  ...options,
  entryPoints: {
    'enhanced-resolve': 'enhanced-resolve',
    'get-tsconfig': 'get-tsconfig',
    ignore: 'ignore',
    'scope-manager': '@typescript-eslint/scope-manager',
    'visitor-keys': '@typescript-eslint/visitor-keys',
  },
  outdir: 'dist/vendor',
  outExtension: { '.js': '.cjs' },
  format: 'cjs',
  external: ['pnpapi'],
  minify: true,
  metafile: true,
  plugins: [
    {
      name: 'omit-global-types',
      setup: ({ onLoad }) =>
        onLoad({ filter: /scope-manager.dist.lib.index\.js$/ }, () => ({
          contents: 'exports.lib = new Map();',
        })),
    },
  ],
});
const bundled = Object.keys({ ...metafile.inputs, ...cli.metafile.inputs }).flatMap(
  (path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [],
);
let licences = '';
for (const path of new Set(bundled)) {
  const folder = `${import.meta.dirname}/${path}`;
  const file = (await readdir(folder)).find((name) => /^licen[cs]e/i.test(name));
  licences += `${path.split('node_modules/').at(-1)}\n\n${await readFile(`${folder}/${file}`, 'utf8')}\n\n`;
}
await writeFile(`${import.meta.dirname}/dist/vendor/LICENSES.txt`, licences);

const { buildConfigSchema } = await import('./dist/project.js');
await writeFile(
  `${import.meta.dirname}/dist/config.schema.json`,
  JSON.stringify(buildConfigSchema(), null, 2),
);

// The grammars alone: their packages also bring native sources, and scripts that compile them.
const { resolve } = createRequire(import.meta.url);
const grammars = `${import.meta.dirname}/dist/tree-sitter`;
await mkdir(grammars, { recursive: true });
for (const name of ['web-tree-sitter', 'tree-sitter-go', 'tree-sitter-java', 'tree-sitter-python']) {
  const source = resolve(`${name}/${name}.wasm`);
  await copyFile(source, `${grammars}/${name}.wasm`);
  await copyFile(source.replace(/[^/\\]*$/, 'LICENSE'), `${grammars}/${name}.LICENSE`);
}
