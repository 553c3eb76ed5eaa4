/**
 * Builds a project in a temporary folder. Each folder that a test writes to comes from here, and `hosts/` runs Lockproof on it.
 * A project has only what it is given: no `package.json`, and no `.git`.
 */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, onTestFinished } from 'vitest';

/** The folder of this repository. */
export const root = join(import.meta.dirname, '../..');

/** Texts by their paths. */
export type Files = Readonly<Record<string, string>>;

/** The same where some files are not UTF-8. */
export type Contents = Readonly<Record<string, string | Uint8Array>>;

interface Options {
  /** A folder whose files the project starts with. */
  readonly template?: string;
  /** Packages of this repository, which the project's `node_modules` links to. */
  readonly packages?: readonly string[];
  /** Where the link `lockproof` leads, in place of this repository's `runtime/`. */
  readonly runtime?: string | undefined;
  /** Puts the project below this repository, so that it can import any of the repository's packages. */
  readonly inRepository?: boolean;
}

export interface Project extends Disposable {
  /** A real path, so it equals the paths that Lockproof reports. */
  readonly folder: string;
  /** The absolute path of a file. */
  readonly at: (path: string) => string;
  /** Writes a file, and the folders above it. */
  readonly write: (path: string, content: string | Uint8Array) => void;
  readonly read: (path: string) => string;
  readonly remove: () => void;
}

export function writeFiles(folder: string, files: Contents): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

/** A project that its caller removes, by `using` or `remove`. Concurrent tests need this one, because they have no current test. */
export function buildProject(files: Contents = {}, options: Options = {}): Project {
  const { template, packages = [], runtime, inRepository } = options;
  const parent = inRepository ? join(root, 'artifacts') : tmpdir();
  mkdirSync(parent, { recursive: true });
  const folder = realpathSync(mkdtempSync(join(parent, 'lockproof-project-')));
  const at = (path: string): string => join(folder, path);
  const remove = (): void => {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };

  if (template) cpSync(template, folder, { recursive: true });
  for (const name of packages) {
    const link = at(`node_modules/${name}`);
    const target = name === 'lockproof' && runtime ? runtime : join(root, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(realpathSync(target), link, 'junction');
  }
  writeFiles(folder, files);

  return {
    folder,
    at,
    write: (path, content) => {
      writeFiles(folder, { [path]: content });
    },
    read: (path) => readFileSync(at(path), 'utf8'),
    remove,
    [Symbol.dispose]: remove,
  };
}

/** A project that lasts until the current test has finished. */
export function projectForTest(files?: Contents, options?: Options): Project {
  const project = buildProject(files, options);
  onTestFinished(project.remove);
  return project;
}

/** A project that lasts until the current file or `describe` has finished, with the `afterAll` hooks that follow this call. */
export function projectForSuite(files?: Contents, options?: Options): Project {
  const project = buildProject(files, options);
  afterAll(project.remove);
  return project;
}
