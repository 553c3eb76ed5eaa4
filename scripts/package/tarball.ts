/** Packs a built workspace as a tarball that stands alone: with the licence, and without links into the repository. */
import { cpSync } from 'node:fs';
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { printShippedManifest } from '../build/manifest.ts';
import { removeDeadLinks } from './links.ts';
import { npm } from './npm.ts';

const root = join(import.meta.dirname, '../..');

interface Packed {
  readonly filename: string;
  readonly files: readonly { readonly path: string }[];
}

async function npmPack(folder: string, ...args: string[]): Promise<Packed> {
  // npm 11 prints a list, and npm 12 an object by package name.
  const answer = JSON.parse(await npm(folder, 'pack', '--json', '--silent', ...args)) as object;
  const [packed] = Object.values(answer) as [Packed];
  return packed;
}

/** `workspace` is a folder of the repository. Returns the tarball's path. */
export async function packTarball(workspace: string, destination: string): Promise<string> {
  const source = join(root, workspace);
  const files = (await npmPack(source, '--dry-run')).files.map(({ path }) => path);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lockproof-pack-'));
  const staged = folder.path;
  for (const file of files) cpSync(join(source, file), join(staged, file));
  await writeFile(join(staged, 'package.json'), printShippedManifest(source));
  cpSync(join(root, 'LICENSE'), join(staged, 'LICENSE'));
  for (const page of files.filter((file) => file.endsWith('.md'))) {
    const text = await readFile(join(staged, page), 'utf8');
    await writeFile(join(staged, page), removeDeadLinks(page, text, files));
  }
  const { filename } = await npmPack(staged, '--ignore-scripts', '--pack-destination', destination);
  return join(destination, filename);
}
