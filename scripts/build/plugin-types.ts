/** Writes the declarations of the plugin's public entries. */
import { join } from 'node:path';
import { compile, copyDeclarations } from './declarations.ts';
import { listEntries } from './manifest.ts';

const folder = join(import.meta.dirname, '../../eslint-plugin');
const entries = listEntries(folder).filter(({ isTyped }) => isTyped);

compile('eslint-plugin');
copyDeclarations(
  entries.map(({ source }) => join(folder, source)),
  folder,
  join(folder, 'dist/types'),
);
