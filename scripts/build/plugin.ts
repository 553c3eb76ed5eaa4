/** Bundles the plugin. Node loads a few large files several times faster than a thousand small ones. */
import { cpSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type * as Api from '../../eslint-plugin/src/api/index.ts';
import { ANALYSER_PLUGINS, BUNDLE, EDITOR_NODE } from './esbuild.ts';
import { copyGrammars } from './grammars.ts';
import { listEntries, readManifest } from './manifest.ts';
import { printNotices } from './notices.ts';

const folder = join(import.meta.dirname, '../../eslint-plugin');
const dist = join(folder, 'dist');

const { metafile } = await build({
  ...BUNDLE,
  absWorkingDir: folder,
  entryPoints: [
    ...listEntries(folder).map(({ source, bundle }) => ({ in: source, out: basename(bundle, '.js') })),
    { in: 'src/cli/check/worker.ts', out: 'check-worker' },
  ],
  outdir: dist,
  // The entries share one copy of the analyser. All chunks lie directly in `dist/`, which is their `INSTALL_FOLDER`.
  splitting: true,
  format: 'esm',
  target: EDITOR_NODE,
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 200,
  // The bundled CommonJS libraries require Node's own modules.
  banner: {
    js: 'const require = process.getBuiltinModule("node:module").createRequire(import.meta.filename);',
  },
  external: [...Object.keys(readManifest(folder).dependencies ?? {}), 'pnpapi'],
  plugins: ANALYSER_PLUGINS,
});
writeFileSync(join(dist, 'NOTICES.txt'), printNotices(folder, metafile, copyGrammars(dist)));

const { buildConfigSchema } = (await import(pathToFileURL(join(dist, 'project.js')).href)) as typeof Api;
writeFileSync(join(dist, 'config.schema.json'), JSON.stringify(buildConfigSchema(), null, 2));
// `explain` and `report` read the code examples of the other languages.
cpSync(join(folder, '../docs/languages.md'), join(dist, 'languages.md'));
