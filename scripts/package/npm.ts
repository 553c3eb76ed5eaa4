import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** Runs npm in a folder and returns what it prints. Under `npm run` it is the same npm, which on Windows needs no shell. */
export async function npm(folder: string, ...args: string[]): Promise<string> {
  const { npm_execpath: cli } = process.env;
  const [program, first] = cli?.endsWith('npm-cli.js') ? [process.execPath, [cli]] : ['npm', []];
  const { stdout } = await promisify(execFile)(program, [...first, ...args], { cwd: folder });
  return stdout;
}
