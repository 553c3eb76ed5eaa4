/** `node scripts/tools/run.ts TOOL [ARGUMENT…]`: runs a tool of this folder's `package.json` in the current folder. */
import { spawnSync } from 'node:child_process';
import { findTool } from './find-tool.ts';

const [name, ...args] = process.argv.slice(2);
if (name === undefined) throw new Error('Name the tool to run, such as knip.');

const { status, error } = spawnSync('node', [await findTool(name), ...args], { stdio: 'inherit' });
if (error) throw error;
process.exitCode = status ?? 1;
