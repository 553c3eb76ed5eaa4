/** Reads `package.json`: what a package depends on, and whether it is published. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { tryOrNull } from './errors.ts';
import { ancestorsOf, readOrEmpty, relativePath } from './paths.ts';

export const RUNTIME = 'lockproof';
export const PRODUCTION = ['dependencies', 'optionalDependencies', 'peerDependencies'] as const;
export const SECTIONS = ['devDependencies', ...PRODUCTION] as const;

type Packages = Readonly<Record<string, string>>;
type Tool = Readonly<Partial<Record<'name' | 'version', string>>>;
export type Manifest = Partial<Record<(typeof SECTIONS)[number] | 'scripts', Packages>> & {
  type?: string;
  main?: string;
  private?: boolean;
  workspaces?: unknown[] | { packages?: unknown };
  packageManager?: string;
  engines?: { node?: string };
  volta?: { node?: string };
  devEngines?: Partial<Record<'packageManager' | 'runtime', Tool | Tool[]>>;
};

/** @throws SyntaxError */
export const parseManifest = (text: string): Manifest =>
  (JSON.parse(text.replace(/^\uFEFF/, '')) as Manifest | null) ?? {};

/** The `package.json` that lists a file's dependencies. One that only sets `type` does not count. */
export const manifestFor = (file: string): string | null =>
  ancestorsOf(dirname(file))
    .map((folder) => join(folder, 'package.json'))
    .find((path) => /"(?:name|\w*[dD]ependencies)"\s*:/.test(readOrEmpty(path))) ?? null;

export function listManifests(files: readonly string[]): string[] {
  return [...new Set(files.flatMap((file) => manifestFor(file) ?? []))];
}

/**
 * Finds an installable source of the runtime: the one that this package or its workspace already declares. A version range of our
 * own would make the package manager download a name that we have not published.
 *
 * @returns null if none is declared
 */
export function findDeclaredRuntime(manifest: string): string | null {
  for (const folder of ancestorsOf(dirname(manifest))) {
    const spec = readSpec(join(folder, 'package.json'), RUNTIME);
    if (spec === undefined) continue;
    const [, protocol = 'file:', path] = /^(?:(file:|link:|portal:)|(?=\.))(.+)/.exec(spec) ?? [];
    if (path === undefined || isAbsolute(path) || path.startsWith('~')) return spec;
    return protocol + relativePath(resolve(folder, path), dirname(manifest));
  }
  return null;
}

/** The source that a package may depend on in production. Null for a path in a published package, whose users lack that path. */
export function findRuntimeSpec(manifest: string): string | null {
  const spec = findDeclaredRuntime(manifest);
  return spec !== null && isLocalSpec(spec) && isPublished(manifest) ? null : spec;
}

export const isLocalSpec = (spec: string): boolean =>
  /^(?:file:|link:|portal:|\.|~\/)/.test(spec) || isAbsolute(spec);

const PUBLISHING_FIELDS = [
  'files',
  'publishConfig',
  'exports',
  'bin',
  'module',
  'types',
  'typings',
  'peerDependencies',
];
const PUBLISHING_SCRIPTS = ['prepublishOnly', 'prepublish', 'prepack'];

/**
 * Heuristic: npm would publish the package, and it is prepared for that. Many services lack `private`, and have a `main` from
 * `npm init`. So `{ files }` and `{ main }` count as published, and `{ main, scripts: { start } }` does not.
 */
export function isPublished(path: string): boolean {
  const manifest = readManifest(path);
  if (manifest.private || !Object.hasOwn(manifest, 'name')) return false;
  return (
    PUBLISHING_FIELDS.some((field) => Object.hasOwn(manifest, field)) ||
    PUBLISHING_SCRIPTS.some((name) => manifest.scripts?.[name]) ||
    existsSync(join(path, '../.npmignore')) ||
    (hasEntryPoint(manifest, path) && !manifest.scripts?.start)
  );
}

/** `npm init` writes `"main": "index.js"` whether or not there is such a file. */
const hasEntryPoint = ({ main }: Manifest, path: string): boolean =>
  main === 'index.js' ? existsSync(join(path, '..', main)) : main !== undefined;

/** Empty if the file is missing or invalid. */
export const readManifest = (path: string): Manifest =>
  tryOrNull(() => parseManifest(readOrEmpty(path) || '{}')) ?? {};

export function readSpec(path: string, name: string): string | undefined {
  const manifest = readManifest(path);
  return SECTIONS.map((section) => manifest[section]?.[name]).find(Boolean);
}

/** The local tarballs from which a package installs the runtime and the ESLint plugin. */
export function listTarballs(manifest: string): string[] {
  return [RUNTIME, `eslint-plugin-${RUNTIME}`].flatMap((name) => {
    const [, path] = /^(?:file:|(?=\.))(.+\.tgz)$/.exec(readSpec(manifest, name) ?? '') ?? [];
    return path === undefined ? [] : resolve(dirname(manifest), path);
  });
}
