/** What the text of an imported module says about locks, before anything is parsed. */
import { maySendAcquire } from './prefilter.js';
import { Cache } from './cache.js';
import { listHelperImports, listImportsOf } from './helper-calls.js';
import type { Workspace } from './workspace.js';

/** Maximum modules between an import and the acquire that it leads to. */
const MAX_DEPTH = 3;

const RE_EXPORT =
  /(?:\bexport\s+(?:\*(?: as [\w$]+)?|\{[^}]*\})\s*from\s*|(?:exports\S*\s*=|\.\.\.|:)\s*require\(\s*)['"]([^'"\n]+)['"]/g;

/** `export { a, b }` and `module.exports = { a, b }`, whose names may be imported ones. */
const EXPORT_LIST = /\bexport(?:s\s*=| default)?\s*\{([\w\s$,:]*)\}(?!\s*from)/g;

export function listReExports(text: string): string[] {
  const names = [...text.matchAll(EXPORT_LIST)].flatMap(([, list = '']) => list.match(/[\w$]+/g) ?? []);
  return [
    ...Array.from(text.matchAll(RE_EXPORT), ([, from = '']) => from),
    ...(names.length > 0 ? listImportsOf(text, new Set(names)) : []),
  ];
}

export class LockProviders {
  private readonly workspace: Workspace;
  private readonly providers: Cache<boolean>;
  /** By module, the imports that may lead to an acquire; null if it may send one itself. */
  private readonly onwardImports: Cache<string[] | null>;

  constructor(workspace: Workspace) {
    this.workspace = workspace;
    this.onwardImports = new Cache(workspace.inputs, Infinity);
    this.providers = new Cache(workspace.inputs, Infinity);
  }

  /** True if the module may send an acquire, or re-exports or wraps a module that does. */
  mayProvideLock(from: string, specifier: string, depth = MAX_DEPTH): boolean {
    const path = this.workspace.resolver.resolve(from, specifier);
    if (path === null) return false;
    return this.providers.get(`${depth} ${path}`, () => {
      const onward = this.onwardImports.get(path, () => {
        const text = this.workspace.store.readText(path) ?? '';
        return maySendAcquire(text)
          ? null
          : [...new Set([...listReExports(text), ...listHelperImports(text)])];
      });
      return (
        onward === null || (depth > 0 && onward.some((each) => this.mayProvideLock(path, each, depth - 1)))
      );
    });
  }

  /** Finds a lock without any lock word: calls that are shaped like a lock's lead into a module that may send an acquire. */
  releasesThroughImport(path: string, text: string): boolean {
    return listHelperImports(text).some((specifier) => this.mayProvideLock(path, specifier));
  }
}
