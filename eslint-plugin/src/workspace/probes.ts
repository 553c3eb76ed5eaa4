/** Questions to the disk other than a file's text or existence. A store keeps the answers, and asks again to notice a change. */
import { digestOf } from './digest.js';
import { diskObserver, namesIn, realPath } from './files.js';
import { jsonAt, type JsonFile } from './json.js';
import { once } from '../support/once.js';

/** The fields of a `package.json` that nothing reads from the parsed manifest. A reader of its text depends on all of it. */
const UNREAD_FIELDS = new Set([
  'author',
  'bugs',
  'contributors',
  'description',
  'funding',
  'homepage',
  'keywords',
  'license',
  'repository',
  'scripts',
]);

const describeManifest = once(({ json }: JsonFile): string => {
  const fields = Object.entries(json).filter(([name]) => !UNREAD_FIELDS.has(name));
  // A manifest with nothing but a `type` starts no package.
  return digestOf(JSON.stringify([fields, Object.keys(json).join() === 'type']));
});

const PROBES = {
  manifest(path: string): string {
    const manifest = jsonAt(path);
    return manifest ? describeManifest(manifest) : '';
  },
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
