/** Decides which files a run analyses: the discovered ones, narrowed by `--since`, `--exclude` and `--languages`. */
import { join, sep } from 'node:path';
import {
  compilePatterns,
  CONFIG_FILE,
  createProject,
  languageOfFile,
  LANGUAGES,
  needsFrontend,
  type LanguageId,
} from '../../api/index.ts';
import { Problem } from '../shared/command.ts';
import { ancestorsOf, findRepository } from '../shared/paths.ts';
import { Discovery, type SourceFile } from './discover.ts';
import { outcomeOf, type FileOutcome } from './result.ts';
import type { CheckContext } from './run.ts';
import { listChangedPaths } from './since.ts';

export interface Selection {
  /** The repository, or else the working folder. */
  readonly root: string;
  readonly files: readonly SourceFile[];
  /** The named files, or with `--since` the changed paths, deleted ones included. Null for a run over whole folders. */
  readonly narrowedTo: readonly string[] | null;
  /** The files among which `--since` looks for dependents. Those of named files may be anywhere in the repository. */
  readonly scope: readonly string[] | undefined;
  readonly outcomes: readonly FileOutcome[];
  readonly unmatched: readonly string[];
  /** Named folders without a source file, beside arguments that have some. */
  readonly emptyFolders: readonly string[];
  readonly isExcluded: (path: string) => boolean;
  /** True for an excluded file, and for one in a language that `--languages` leaves out. */
  readonly isLeftOut: (path: string) => boolean;
}

export const byPath = (a: { path: string }, b: { path: string }): number =>
  Number(a.path > b.path) - Number(a.path < b.path);

/** `--languages` chooses among Go, Java and Python; the others are always read. */
function selectLanguages({ options: { languages }, texts }: CheckContext): LanguageId[] {
  const all = Object.keys(LANGUAGES) as LanguageId[];
  const unknown = languages?.find((name) => !Object.hasOwn(LANGUAGES, name));
  if (unknown !== undefined)
    throw new Problem(texts.invalidChoice('--languages', unknown, all.filter(needsFrontend).join(', ')));
  return all.filter((id) => !needsFrontend(id) || (languages?.includes(id) ?? true));
}

export function selectFiles(context: CheckContext): Selection {
  const { options, texts } = context;
  const root = findRepository(process.cwd()) ?? process.cwd();
  const languages = selectLanguages(context);
  const isExcluded = compileExcludes(root, options.exclude);
  const changed = options.since === undefined ? null : listChangedPaths(options.since, root, context);
  const isChanged = ({ path }: { path: string }): boolean =>
    !changed ||
    ancestorsOf(path, root).some((each) => changed.has(each) || changed.has(join(each, CONFIG_FILE)));
  const isOff = (language: LanguageId | null): language is LanguageId =>
    language !== null && !languages.includes(language);

  const discovery = new Discovery(isExcluded, texts);
  const unmatched = (options.paths.length > 0 ? options.paths : ['.']).filter((path) => !discovery.add(path));
  const { outcomes } = discovery;
  const emptyFolders = options.paths.length > 0 ? discovery.emptyFolders : [];
  // An empty mount or submodule must not pass as a clean project.
  if (discovery.files.size === 0) unmatched.push(...emptyFolders.splice(0));
  const files: SourceFile[] = [];
  for (const file of [...discovery.files.values()].sort(byPath)) {
    const { path, language } = file;
    if (isExcluded(path)) outcomes.push(outcomeOf(path, 'skipped', 'excluded', texts.check.excluded));
    else if (isOff(language)) {
      outcomes.push(outcomeOf(path, 'skipped', 'language', texts.check.languageOff(language)));
    } else if (isChanged(file)) files.push(file);
  }
  const named = [...discovery.files.values()].filter(({ explicit }) => explicit).map(({ path }) => path);
  return {
    root,
    files,
    narrowedTo: changed
      ? [...new Set([...changed, ...files.map(({ path }) => path)])]
      : named.length > 0
        ? named
        : null,
    scope: named.length > 0 ? undefined : [...discovery.files.keys()],
    outcomes: outcomes.filter(isChanged),
    unmatched,
    emptyFolders,
    isExcluded,
    isLeftOut: (path) => isExcluded(path) || isOff(languageOfFile(path)),
  };
}

/** Joins `--exclude` and the configuration's `exclude`. Patterns start at the working folder, or at its common ancestor with the file. */
function compileExcludes(root: string, patterns: readonly string[]): (path: string) => boolean {
  const project = createProject({ root });
  if (patterns.length === 0) return (path) => project.isExcluded(path);
  const scopes = ancestorsOf(process.cwd()).map((folder) => ({
    prefix: join(folder, sep),
    matches: compilePatterns(folder, patterns),
  }));
  return (path) =>
    project.isExcluded(path) || scopes.find(({ prefix }) => path.startsWith(prefix))?.matches(path) === true;
}
