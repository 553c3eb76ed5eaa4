/** What the bundles of all packages share. */
import { readFile } from 'node:fs/promises';
import type { BuildOptions, Plugin } from 'esbuild';
import { SOURCE_CONDITION } from './manifest.ts';

/** The analyser and the extension run on the Node of VS Code, which is older than the one that `engines` names. */
export const EDITOR_NODE = 'node24';

const CREATE_REQUIRE = 'const require = createRequire(import.meta.filename);';

/** esbuild follows only the global `require`. It keeps the modules lazy: each is evaluated at its first call. */
const bundleVendor: Plugin = {
  name: 'bundle-vendor',
  setup(bundler) {
    bundler.onLoad({ filter: /[\\/]support[\\/]vendor\.ts$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      if (!source.includes(CREATE_REQUIRE)) throw new Error(`${path} has to contain: ${CREATE_REQUIRE}`);
      return { contents: source.replace(CREATE_REQUIRE, ''), loader: 'ts' };
    });
  },
};

/** The scope manager's lists of global types are most of its size, and the analyser asks for none of them. */
const omitGlobalTypes: Plugin = {
  name: 'omit-global-types',
  setup(bundler) {
    bundler.onLoad({ filter: /scope-manager.dist.lib.index\.js$/ }, () => ({
      contents: 'exports.lib = new Map();',
    }));
  },
};

export const ANALYSER_PLUGINS = [bundleVendor, omitGlobalTypes];

export const BUNDLE = {
  bundle: true,
  platform: 'node',
  conditions: [SOURCE_CONDITION],
  // Its main file is UMD, whose `require` calls esbuild cannot follow.
  alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' },
  // The licences are written to a file of their own, in full.
  legalComments: 'none',
  metafile: true,
  logLevel: 'warning',
} satisfies BuildOptions;
