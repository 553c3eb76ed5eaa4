/** Bundles the runtime as readable code: for `import`, with its command line, and for `require`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { build, transform, type BuildOptions, type OutputFile, type Plugin } from 'esbuild';
import { compile, copyDeclarations } from './declarations.ts';
import { BUNDLE } from './esbuild.ts';
import { listEntries } from './manifest.ts';
import { printNotices } from './notices.ts';

const folder = join(import.meta.dirname, '../../runtime');
const entries = listEntries(folder);
const library = entries.map(({ source }) => source);

/** The entries share their modules through chunks, so a process has one copy of each class and of all state. */
const OPTIONS = {
  ...BUNDLE,
  absWorkingDir: folder,
  outbase: 'src',
  splitting: true,
  chunkNames: 'chunks/[name]-[hash]',
  format: 'esm',
  // Users' bundlers and test runners parse this code too, so it has only standard syntax.
  target: ['node26', 'es2025'],
  charset: 'utf8',
  external: ['@opentelemetry/api'],
  write: false,
} satisfies BuildOptions;

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** esbuild also imports chunks only for their side effects. The package declares none, so users' bundlers would warn about that. */
const readChunk = ({ text }: OutputFile): string => text.replaceAll(/^import "\.[^"]*";\n/gm, '');

/** The parser of `prove` is not our code, and as large as the library. It gets a minified file beside the chunks. */
const acornApart: Plugin = {
  name: 'acorn-apart',
  setup(bundler) {
    bundler.onResolve({ filter: /^acorn$/ }, () => ({ path: './acorn.js', external: true }));
  },
};

/** The command line is part of this build, because `prove` shares the library with the user's code. */
async function buildEsm(): Promise<void> {
  const entryPoints = [...library, 'src/cli/main.ts'];
  const own = await build({ ...OPTIONS, entryPoints, outdir: 'dist/esm', plugins: [acornApart] });
  for (const file of own.outputFiles) write(file.path, readChunk(file));
  const acorn = await build({
    ...BUNDLE,
    absWorkingDir: folder,
    entryPoints: ['acorn'],
    outfile: 'dist/esm/chunks/acorn.js',
    format: 'esm',
    minify: true,
  });
  write(
    join(folder, 'dist/NOTICES.txt'),
    printNotices(folder, own.metafile, Object.keys(acorn.metafile.inputs)),
  );
}

/** Jest cannot load ES modules. esbuild splits only those, so their chunks are converted one by one. */
async function buildCommonJs(): Promise<void> {
  const { outputFiles } = await build({ ...OPTIONS, entryPoints: library, outdir: 'dist/cjs' });
  for (const file of outputFiles) {
    const { code } = await transform(readChunk(file), { format: 'cjs', platform: 'node', charset: 'utf8' });
    write(file.path, `"use strict";\n${code}`);
  }
  write(join(folder, 'dist/cjs/package.json'), '{ "type": "commonjs" }\n');
}

/** An ES module can import CommonJS declarations, so they are shipped once. */
function writeDeclarations(): void {
  compile('runtime');
  const sources = library.map((source) => join(folder, source));
  copyDeclarations(sources, join(folder, 'src'), join(folder, 'dist/cjs'));
  for (const { bundle } of entries) {
    const commonJs = posix.relative(posix.dirname(bundle), bundle.replace('/esm/', '/cjs/'));
    write(join(folder, bundle.replace(/js$/, 'd.ts')), `export * from '${commonJs}';\n`);
  }
}

await buildEsm();
await buildCommonJs();
writeDeclarations();
