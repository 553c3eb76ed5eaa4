/** Applies the baseline that `lockproof.config.json` names to one file, for the hosts that do not analyse a whole project. */
import { relative } from 'node:path';
import { listLockImporters } from '../../project/helpers/lock-importers.ts';
import { findReach, listLockReferences } from '../../project/helpers/lock-references.ts';
import type { Model } from '../../project/interfaces.ts';
import type { HelperReference } from '../../project/records/index.ts';
import type { ProjectConfig } from '../../workspace/config.ts';
import { ConfigError, recoverFrom } from '../../workspace/errors.ts';
import { containsWords } from '../../workspace/words.ts';
import { quoteCode, type BareFinding, type Findings } from './candidates.ts';
import { BaselineConflict, readBaseline, type Entry } from './format.ts';
import { listRecordingCallers, standsForHelper } from './outdated.ts';
import { followRenames } from './renames.ts';
import { subtractBaseline } from './subtract.ts';

/**
 * Empty if the configuration names no baseline.
 * @throws ConfigError also for a missing file, because recording a new one would let CI pass
 */
export function readConfiguredBaseline({ baseline }: Pick<ProjectConfig, 'baseline'>): readonly Entry[] {
  if (!baseline) return [];
  const entries = readBaseline(baseline.file);
  if (entries) return entries;
  const command = `lockproof check --baseline ${relative(process.cwd(), baseline.file)} --update-baseline`;
  throw new ConfigError(baseline.namedIn, {
    en: `"baseline" names a file that does not exist. Remove the key, or record the file with \`${command}\``,
    zh: `"baseline" 指定的文件不存在。请删除该配置项，或用 \`${command}\` 记录基线`,
  });
}

/** The baseline of a file's configuration, with the present names of its files. */
const readFollowed = (model: Model, path: string): readonly Entry[] =>
  followRenames(model, readConfiguredBaseline(model.workspace.configOf(path)), path);

/** A host's view of the files. */
export interface FileResults {
  /** The files through which the commands of the file's locks go. */
  readonly helpers: readonly string[];
  readonly resultOf: (path: string) => Findings<BareFinding>;
}

export interface Acceptance {
  /** The recorded findings of the file and of its helpers. */
  readonly accepted: readonly BareFinding[];
  /** The file's calls that lead to a recorded finding, and that are not recorded themselves. */
  readonly newCalls: readonly { readonly call: HelperReference; readonly finding: BareFinding }[];
  /** A baseline with a merge conflict accepts nothing. */
  readonly conflict?: Pick<ConfigError, 'path' | 'text'>;
}

const listReaches = (model: Model, entries: readonly Entry[]) =>
  entries.flatMap(({ file, within, references }) =>
    references ? { file, ...findReach(model, file, within ?? '') } : [],
  );

/** The recorded files with a helper that one of `users` refers to. No run needs to lead there. */
export const listUsedHelpers = (
  model: Model,
  entries: readonly Entry[],
  users: ReadonlySet<string>,
): string[] =>
  listReaches(model, entries).flatMap(({ file, files }) =>
    files.some((user) => users.has(user)) ? file : [],
  );

/** True if a file may use a recorded helper, although it shows no lock. @param text need not be saved */
export function mayUseRecordedHelper(model: Model, path: string, text: string): boolean {
  if (!model.workspace.configOf(path).baseline) return false;
  // The files that have a lock report an invalid baseline.
  return recoverFrom(ConfigError, false, () =>
    listReaches(model, readFollowed(model, path)).some(
      ({ files, names }) => files.includes(path) || names.some((name) => containsWords(text, name)),
    ),
  );
}

/** @throws ConfigError */
export function consultBaseline(model: Model, path: string, results: FileResults): Acceptance {
  try {
    return findAccepted(model, path, results);
  } catch (error) {
    if (!(error instanceof BaselineConflict)) throw error;
    return { accepted: [], newCalls: [], conflict: { path: error.path, text: error.text } };
  }
}

function findAccepted(model: Model, path: string, results: FileResults): Acceptance {
  const { workspace } = model;
  const entriesOf = (file: string): readonly Entry[] =>
    readFollowed(model, file).filter((entry) => entry.file === file);
  const users = new Set([path]);
  const referencesTo = (finding: BareFinding): HelperReference[] => listLockReferences(model, finding, users);
  const configured = readFollowed(model, path);
  const helpers = [...results.helpers, ...listUsedHelpers(model, configured, users), path];
  const mayLieAtCallers = configured.some(({ references }) => !references)
    ? [...new Set(helpers)].flatMap((file) => results.resultOf(file).findings)
    : [];
  const near = [...new Set([...listRecordingCallers(model, configured, mayLieAtCallers), ...helpers])];
  const recorded = near.filter((file) => entriesOf(file).length > 0);
  if (recorded.length === 0) return { accepted: [], newCalls: [] };
  const entries = recorded.flatMap(entriesOf);
  const subtractIn = (files: readonly string[]): Acceptance & { isSettled: boolean } => {
    const all = [...new Set(files)].map((file) => results.resultOf(file));
    const findings = all
      .flatMap((each) => each.findings)
      .map((each) => ({ ...each, ...quoteCode(each, workspace.store.readText(each.path) ?? '') }));
    const fragments = all.flatMap((each) => each.fragments);
    const { fresh, repaired } = subtractBaseline(
      {
        findings,
        fragments,
        referencesTo,
        standsForHelper: (entry, finding) => standsForHelper(model, entry, finding),
        analysed: recorded,
      },
      entries,
    );
    const accepted = findings.filter((finding) => fresh.get(finding)?.length !== 0);
    return {
      accepted,
      newCalls: [...fresh].flatMap(([finding, calls]) =>
        calls.filter((call) => call.path === path).map((call) => ({ call, finding })),
      ),
      isSettled: repaired === 0 || accepted.length === findings.length,
    };
  };
  // A helper's other callers are costly to analyse. They matter only if a finding may still claim an entry, or one lists no callers.
  const first = entries.every(({ callers }) => callers) ? subtractIn(near) : null;
  return first?.isSettled
    ? first
    : subtractIn([...recorded.flatMap((file) => listLockImporters(model, file)), ...near]);
}
