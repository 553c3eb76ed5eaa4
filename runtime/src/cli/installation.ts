/** This package as it is installed. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

const require = createRequire(import.meta.url);

export const { version } = require('lockproof/package.json') as { version: string };
export const packageFolder = dirname(require.resolve('lockproof/package.json'));
export const INSTALL_GUIDE = join(packageFolder, 'docs/cli.md');
