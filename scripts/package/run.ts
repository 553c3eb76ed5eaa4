/** `npm run package [FOLDER]`: packs the built npm packages and the VS Code extension, and prints how to install them. */
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { npm } from './npm.ts';
import { packTarball } from './tarball.ts';

const root = join(import.meta.dirname, '../..');
const destination = resolve(process.env.INIT_CWD ?? '.', process.argv[2] ?? join(root, 'artifacts'));

mkdirSync(destination, { recursive: true });
const runtime = await packTarball('runtime', destination);
const plugin = await packTarball('eslint-plugin', destination);
console.log(`Packed ${runtime} and ${plugin}.
To install them into a project, run: npm run init -- PROJECT
`);

console.log('Packing the editor extension. The first time, this downloads its tools and can take minutes.');
const extension = join(destination, 'lockproof.vsix');
await npm(root, '--prefix', 'extension', 'run', 'package', '--', '--out', extension);
const languageServer = await packTarball('extension/language-server', destination);

console.log(`For VS Code:
  code --install-extension "${extension}"
For other editors:
  npm install --global "${languageServer}"`);
