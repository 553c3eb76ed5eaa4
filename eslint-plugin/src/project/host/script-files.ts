/** Gives the engine the project's `.lua` files, and the files that define custom commands. */
import { dirname, join, relative } from 'node:path';
import { foldersAbove } from '../../workspace/files.ts';
import { stored } from '../../workspace/stored.ts';
import type { Model } from '../interfaces.ts';
import { matching } from '../../workspace/text-facts.ts';

const DEFINES_COMMAND = matching(/define(?:Command|Script)\(/);

const askDefiners = stored('definers', ({ files }: Model, from: string, command: string) =>
  files
    .search(from, [command], DEFINES_COMMAND)
    .filter(files.isApplicationCode)
    .map((path) => `./${relative(dirname(from), path)}`),
);

export function createScriptFiles(model: Model) {
  const paths = new Map<string, string>();
  return {
    read(from: string, specifier: string): string | null {
      // A bundler may need a suffix such as `?raw`.
      const name = /^(.*\.lua)(?:\?\w+)?$/.exec(specifier)?.[1];
      if (name === undefined) return null;
      const { resolver, store } = model.workspace;
      // A path may also start from the working directory, which is taken to be the package's folder.
      const home = foldersAbove(from).find((folder) => store.exists(join(folder, 'package.json')));
      const path =
        resolver.resolve(from, name) ?? resolver.resolve(join(home ?? dirname(from), 'package.json'), name);
      const text = path && store.readText(path);
      if (path && text) paths.set(text, path);
      return text;
    },
    pathOf: (text: string) => paths.get(text),
    findDefiners: (from: string, command: string): string[] => askDefiners(model, from, command),
  };
}
