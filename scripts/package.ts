/** `npm run package [FOLDER]`: packs the built npm packages and the VS Code extension, and prints how to install them. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';

const root = join(import.meta.dirname, '..');
const destination = resolve(process.env.INIT_CWD ?? '.', process.argv[2] ?? join(root, 'artifacts'));

function npm(...args: string[]): string {
  const { npm_execpath: cli } = process.env;
  if (cli === undefined) throw new Error('Run this script with `npm run package`.');
  return execFileSync(process.execPath, [cli, ...args], { cwd: root, encoding: 'utf8' });
}

function pack(workspace: string): string {
  const output = npm('pack', '--silent', '--workspace', workspace, '--pack-destination', destination);
  return join(destination, output.trim().split('\n').at(-1) ?? '');
}

mkdirSync(destination, { recursive: true });
const extension = join(destination, 'lockproof.vsix');
npm('--prefix', 'extension', 'run', 'package', '--', '--out', extension);

console.log(`In your project:
  npm install "${pack('lockproof')}" && npm install --save-dev "${pack('eslint-plugin-lockproof')}"
For VS Code:
  code --install-extension "${extension}"
For other editors:
  npm install --global "${pack('lockproof-language-server')}"`);
