/** Makes the runtime a production dependency in `package.json`, and leaves the rest of the file as it is. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { tryOrNull } from './errors.ts';
import { ancestorsOf, readOrEmpty, relativePath } from './paths.ts';

export const RUNTIME = 'lockproof';
const PRODUCTION = ['dependencies', 'optionalDependencies', 'peerDependencies'] as const;
const SECTIONS = ['devDependencies', ...PRODUCTION] as const;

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

/**
 * Adds the runtime to `dependencies`, or moves it there from `devDependencies`.
 *
 * @returns null if it is a production dependency already
 */
export function addRuntime(text: string, spec: string): string | null {
  const manifest = parseManifest(text);
  if (PRODUCTION.some((section) => manifest[section]?.[RUNTIME] !== undefined)) return null;
  const { [RUNTIME]: devSpec, ...devDependencies } = manifest.devDependencies ?? {};
  const moved = devSpec === undefined ? text : withField(text, 'devDependencies', devDependencies);
  return setDependency(moved, RUNTIME, devSpec ?? spec, 'dependencies');
}

/** Changes a package's entry where it stands, or else adds it to `section` in alphabetical order. */
export function setDependency(
  text: string,
  name: string,
  spec: string,
  section: (typeof SECTIONS)[number],
): string {
  const manifest = parseManifest(text);
  const current = SECTIONS.find((each) => manifest[each]?.[name] !== undefined);
  if (current) return withField(text, current, { ...manifest[current], [name]: spec });
  const entries = Object.entries(manifest[section] ?? {});
  const next = entries.findIndex(([other]) => other > name);
  entries.splice(next < 0 ? entries.length : next, 0, [name, spec]);
  return withField(text, section, Object.fromEntries(entries));
}

/**
 * Gives some packages their former entries back, in a manifest that has been edited since.
 *
 * @throws SyntaxError
 */
export function restoreDependencies(text: string, before: string, names: readonly string[]): string {
  const [current, former] = [parseManifest(text), parseManifest(before)];
  return SECTIONS.reduce((restored, section) => {
    if (names.every((name) => current[section]?.[name] === former[section]?.[name])) return restored;
    const entries = new Map(Object.entries(current[section] ?? {}));
    for (const name of names) {
      const spec = former[section]?.[name];
      if (spec === undefined) entries.delete(name);
      else entries.set(name, spec);
    }
    return withField(restored, section, Object.fromEntries(entries));
  }, text);
}

/** Sets a top-level field, with the file's indentation and line endings. */
function withField(text: string, field: string, value: Packages): string {
  const newline = /\r?\n/.exec(text.trim())?.[0] ?? '';
  const indent = /\n([\t ]+)/.exec(text)?.[1] ?? '';
  const json = JSON.stringify(value, null, indent).replaceAll('\n', newline + indent);
  const found = findObject(text, field);
  if (found) return text.slice(0, found[0]) + json + text.slice(found[1]);
  const end = text.lastIndexOf('}');
  const members = text.slice(0, end).trimEnd();
  const comma = members.endsWith('{') ? '' : ',';
  return `${members}${comma}${newline}${indent}"${field}": ${json}${newline}${text.slice(end)}`;
}

/** The range of a top-level field's object value. */
function findObject(text: string, field: string): readonly [start: number, end: number] | null {
  let depth = 0;
  let name = '';
  let start = -1;
  for (const { 0: token, index } of text.matchAll(/"(?:\\.|[^"\\])*"|[{}[\]]/g)) {
    if (token === '{' || token === '[') {
      if (depth === 1 && name === field) start = index;
      depth += 1;
    } else if (token === '}' || token === ']') {
      depth -= 1;
      if (depth === 1 && start >= 0) return [start, index + 1];
    } else if (depth === 1) name = JSON.parse(token) as string;
  }
  return null;
}
