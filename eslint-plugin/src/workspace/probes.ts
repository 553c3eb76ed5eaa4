/** Questions to the disk other than a file's text or existence. A store keeps the answers, and asks again to notice a change. */
import { dirname, resolve } from 'node:path';
import { tracked } from 'lockproof-engine/caches';
import { digestOf } from './digest.ts';
import { diskObserver, namesIn, readText, realPath } from './files.ts';
import { DEPENDENCY_FIELDS, isObject, jsonAt, parseJsonObject, type JsonFile } from './json.ts';
import { isTracked } from './tracked.ts';

/** The fields of a `package.json` that nothing reads, or that have a probe of their own. A reader of its text depends on all of it. */
const UNREAD_FIELDS = new Set([
  'author',
  'bin',
  'browserslist',
  'bugs',
  'contributors',
  'description',
  'engines',
  'funding',
  'homepage',
  'keywords',
  'license',
  'lint-staged',
  'overrides',
  'packageManager',
  'pnpm',
  'repository',
  'resolutions',
  'scripts',
]);

/** Dependencies have a probe for each name. Those on a folder of the project decide how imports resolve. */
const listLinks = (ranges: unknown): unknown =>
  Object.entries(isObject(ranges) ? ranges : {}).filter(([, range]) => /^(?:file|link):/.test(String(range)));

const describeManifest = tracked(({ path, json }: JsonFile): string => {
  // Only the version of an installed package tells how a client behaves.
  const isRead = (name: string): boolean =>
    name === 'version' ? /[\\/]node_modules[\\/]/.test(path) : !UNREAD_FIELDS.has(name);
  const fields = Object.entries(json)
    .filter(([name]) => isRead(name))
    .map(([name, value]) => [name, DEPENDENCY_FIELDS.includes(name) ? listLinks(value) : value]);
  // A manifest with nothing but a `type` starts no package.
  return digestOf(JSON.stringify([fields, Object.keys(json).join() === 'type']));
});

/** The options that decide what an import means, and which files are build output. `checkJs` implies `allowJs`. */
const COMPILER_OPTIONS = [
  'allowJs',
  'baseUrl',
  'checkJs',
  'emitDeclarationOnly',
  'noEmit',
  'outDir',
  'paths',
  'rootDir',
];

const isGiven = (value: unknown): boolean => value !== undefined;

const PROBES = {
  manifest(path: string): string {
    const manifest = jsonAt(path);
    return manifest ? describeManifest(manifest) : '';
  },
  /** @param query a manifest, its field and a name in that, with null characters between them; without a name, the whole field */
  field(query: string): string {
    const [path = '', field = '', name] = query.split('\0');
    const ranges = jsonAt(path)?.json[field];
    return JSON.stringify((name === undefined || !isObject(ranges) ? ranges : ranges[name]) ?? null);
  },
  /** What is read of a `tsconfig.json`, or of a file that one extends. */
  compilerOptions(path: string): string {
    const text = readText(path);
    if (text === null) return '';
    const json = parseJsonObject(text);
    if (!json) return digestOf(text);
    const { compilerOptions: options, extends: bases, files, include, references } = json;
    // Only a reference to a file of the same folder supplies aliases.
    const beside = [references]
      .flat()
      .filter(
        (each) =>
          isObject(each) &&
          dirname(resolve(path, '..', String(each.path))) === dirname(path) &&
          String(each.path).endsWith('.json'),
      );
    const read = isObject(options) ? COMPILER_OPTIONS.map((name) => [options[name]].filter(isGiven)) : null;
    return digestOf(
      JSON.stringify([read?.some(({ length }) => length > 0) ? read : null, bases, files, include, beside]),
    );
  },
  tracked: (path: string): string => (isTracked(path) ? 'yes' : ''),
  realPath: (path: string): string => realPath(path) ?? '',
  /** The folders in a folder that have a manifest. */
  packages: (folder: string): string =>
    namesIn(folder)
      .filter((name) => jsonAt(`${folder}/${name}/package.json`))
      .sort()
      .join('/'),
  /** @param query a folder, a null character, and the pattern of the names to list */
  names(query: string): string {
    const [folder = '', source = ''] = query.split('\0');
    const pattern = new RegExp(source);
    return namesIn(folder)
      .filter((name) => pattern.test(name))
      .sort()
      .join('/');
  },
};

export type Probe = keyof typeof PROBES;

export function runProbe(probe: Probe, path: string): string {
  const { current } = diskObserver;
  diskObserver.current = undefined;
  try {
    return PROBES[probe](path);
  } finally {
    diskObserver.current = current;
  }
}
