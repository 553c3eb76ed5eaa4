/** Reads a `tsconfig.json` or `jsconfig.json`, and its `paths` and `baseUrl`. */
import { basename, dirname, join, resolve } from 'node:path';
import type { TsConfigJsonResolved } from 'get-tsconfig';
import type { FileStore } from './store.ts';
import { vendor } from '../support/vendor.ts';

/** Maps an import specifier to the paths that it may mean. */
export type AliasMatcher = (specifier: string) => string[];

const MAX_MISSING_BASES = 8;

/** Also reads referenced configurations, where solution-style projects keep their `paths`. An invalid file has no aliases. */
export function readAliases(store: FileStore, path: string): AliasMatcher {
  try {
    const config = parseConfig(store, path);
    const referenced = (config.references ?? [])
      .map((reference) => resolve(dirname(path), reference.path))
      .map((target) => (target.endsWith('.json') ? target : join(target, 'tsconfig.json')))
      .filter((target) => dirname(target) === dirname(path) && store.isFile(target))
      .map((target) => ({ path: target, config: parseConfig(store, target) }));
    const matchers = [{ path, config }, ...referenced].map(vendor.tsconfig().createPathsMatcher);
    return (specifier) => matchers.flatMap((match) => match?.(specifier) ?? []);
  } catch {
    return () => [];
  }
}

/**
 * A fresh checkout lacks the installed or generated files that `extends` names, and get-tsconfig then throws. The missing base is
 * removed from the texts in its read cache, so that the rest of the chain still applies.
 */
export function parseConfig(store: FileStore, path: string): TsConfigJsonResolved {
  // The store decodes UTF-16, which get-tsconfig does not.
  const reads = new Map([[`readFileSync:${path}:utf8`, store.readProbed('compilerOptions', path) ?? '']]);
  for (let attempt = 0; ; attempt++) {
    try {
      return vendor.tsconfig().parseTsconfig(path, reads);
    } catch (error) {
      const missing = /^File '(.*)' not found/.exec((error as Error).message)?.[1];
      if (missing === undefined || attempt === MAX_MISSING_BASES) throw error;
      for (const [key, text] of reads)
        if (typeof text === 'string') reads.set(key, removeBase(text, missing));
    } finally {
      // Registers the files of the chain, so that an edit of any of them is noticed.
      for (const key of reads.keys()) {
        const [, method, file = path] = /^(\w+)Sync:(.*?)(?::utf8)?$/.exec(key) ?? [];
        if (store.exists(file) && method === 'readFile')
          store.probe(basename(file) === 'package.json' ? 'manifest' : 'compilerOptions', file);
      }
    }
  }
}

const removeBase = (text: string, base: string): string =>
  text.replaceAll(/"extends"\s*:\s*("[^"]*"|\[[^\]]*\])/g, (_, bases: string) => {
    const kept = bases.match(/"[^"]*"/g)?.filter((each) => each !== `"${base}"`) ?? [];
    return `"extends": [${kept.join()}]`;
  });
