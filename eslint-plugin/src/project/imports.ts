/** What the text of an imported module says about locks, before anything is parsed. */
import { maySendAcquire } from '../prefilter.js';
import { Cache } from './cache.js';
import type { Workspace } from './workspace.js';

/** Maximum modules between an import and the acquire that it leads to. */
const MAX_DEPTH = 2;

const IMPORT =
  /\b(?:import|export|const|let|var)\s([\w\s$*{},:]{1,2000}?)(?:from\s*|=\s*require\(\s*)['"]([^'"\n]+)['"]/g;
const RE_EXPORT =
  /(?:\bexport\s+(?:\*|\{[^}]*\})\s*from\s*|(?:exports\S*\s*=|\.\.\.|:)\s*require\(\s*)['"]([^'"\n]+)['"]/g;
/** The function, or the object of the method, that a `finally` block starts by calling with an argument. */
const CLEANUP_CALL = /finally\s*\{\s*(?:await\s+|void\s+)?([\w$]+)[\w$.]*\((?!\))/g;

export const listReExports = (text: string): string[] =>
  Array.from(text.matchAll(RE_EXPORT), ([, from = '']) => from);

export class LockProviders {
  private readonly workspace: Workspace;
  private readonly providers: Cache<boolean>;

  constructor(workspace: Workspace) {
    this.workspace = workspace;
    this.providers = new Cache(workspace.inputs, Infinity);
  }

  /** True if the module may send an acquire, or re-exports or wraps a module that does. */
  mayProvideLock(from: string, specifier: string, depth = MAX_DEPTH): boolean {
    const path = this.workspace.resolver.resolve(from, specifier);
    if (path === null) return false;
    return this.providers.get(`${depth} ${path}`, () => {
      const text = this.workspace.store.readText(path) ?? '';
      if (maySendAcquire(text)) return true;
      const onward = depth > 0 ? [...listReExports(text), ...listCleanupImports(text)] : [];
      return onward.some((each) => this.mayProvideLock(path, each, depth - 1));
    });
  }

  /** Finds a lock without any lock word: a `finally` block calls into a module that may send an acquire. */
  releasesThroughImport(path: string, text: string): boolean {
    return listCleanupImports(text).some((specifier) => this.mayProvideLock(path, specifier));
  }
}

function listCleanupImports(text: string): string[] {
  if (text.search(CLEANUP_CALL) < 0) return [];
  const called = new Set(Array.from(text.matchAll(CLEANUP_CALL), ([, name]) => name));
  return [...text.matchAll(IMPORT)].flatMap(([, names = '', specifier = '']) =>
    names.split(/[^\w$]+/).some((name) => called.has(name)) ? specifier : [],
  );
}
