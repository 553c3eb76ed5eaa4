/** A shell script in place of pnpm, for the tests of `npm run init`. */
import { chmodSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { VERSION } from '../../eslint-plugin/src/support/version.ts';
import { project } from './hosts/command-line.ts';

/** Leaves behind what pnpm's install does. */
export const INSTALL = `mkdir -p node_modules/lockproof; echo '"${VERSION}"' >node_modules/lockproof/package.json; echo lockproof >pnpm-lock.yaml`;

/** Returns a PATH on which `pnpm` runs the script. */
export function installFakePnpm(script: string): string {
  const tools = project([], { pnpm: `#!/bin/sh\n${script}` });
  chmodSync(join(tools, 'pnpm'), 0o755);
  return [tools, process.env.PATH].join(delimiter);
}
