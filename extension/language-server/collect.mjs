/** Puts the server's bundles into the package. They are the same that the extension ships; the build makes them. */
import { cp, readdir, rm } from 'node:fs/promises';

const here = import.meta.dirname;
const PARTS = [
  'server.js',
  'analysis.js',
  'typescript.js',
  'frontends.js',
  'vendor.js',
  'yaml.js',
  'tree-sitter',
  'eslint-levels.js',
  'rules',
  'NOTICES.txt',
  ...(await readdir(`${here}/../dist`)).filter((name) => name.endsWith('.tgz')),
];

await rm(`${here}/dist`, { recursive: true, force: true });
for (const part of PARTS) await cp(`${here}/../dist/${part}`, `${here}/dist/${part}`, { recursive: true });
await cp(`${here}/../../LICENSE`, `${here}/LICENSE`);
