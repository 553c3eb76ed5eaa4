/** Where the running code lies: in the bundles of the plugin or the editor, or in `src/` of a checkout. */
import { createRequire } from 'node:module';
import { join } from 'node:path';

export const INSTALL_FOLDER = import.meta.dirname;

/** True in this repository's tests and scripts, which Node runs without a build. */
export const IS_SOURCE = import.meta.filename.endsWith('.ts');

/** The WebAssembly file of tree-sitter or of a grammar. @param name its package */
export const locateWasm = (name: string): string =>
  IS_SOURCE
    ? createRequire(import.meta.filename).resolve(`${name}/${name}.wasm`)
    : join(INSTALL_FOLDER, 'tree-sitter', `${name}.wasm`);
