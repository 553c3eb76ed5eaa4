/** Makes the built runtime a dependency of every package of a checkout, as the README's install does, without a package manager. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

const RUNTIME = join(import.meta.dirname, '../../runtime');

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
}

export function installRuntime(checkout: string): void {
  const manifests = readdirSync(checkout, { recursive: true, encoding: 'utf8' }).filter(
    (path) => basename(path) === 'package.json',
  );
  if (manifests.length === 0) addDependency(join(checkout, 'package.json'), {});
  for (const path of manifests.map((each) => join(checkout, each))) {
    const manifest = readManifest(path);
    if (manifest) addDependency(path, manifest);
  }
  for (const part of ['package.json', 'dist'])
    cpSync(join(RUNTIME, part), join(checkout, 'node_modules/lockproof', part), { recursive: true });
}

/** Null for a template or a fixture that is no JSON. */
function readManifest(path: string): Manifest | null {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Manifest;
  } catch {
    return null;
  }
}

function addDependency(path: string, manifest: Manifest): void {
  const dependencies = { ...manifest.dependencies, lockproof: '*' };
  writeFileSync(path, JSON.stringify({ ...manifest, dependencies }, null, 2));
}
