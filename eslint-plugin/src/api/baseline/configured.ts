/** Applies the baseline that `lockproof.config.json` names to one file, for the hosts that do not analyse a whole project. */
import { relative } from 'node:path';
import { listLockImporters } from '../../project/helpers/lock-importers.js';
import type { ProjectModel } from '../../project/model.js';
import type { HelperCall } from '../../project/records/index.js';
import type { ProjectConfig } from '../../workspace/config.js';
import { ConfigError } from '../../workspace/errors.js';
import { quoteCode, type BareFinding, type Findings } from './candidates.js';
import { mapFiles, readBaseline, realPathOf, type Entry } from './format.js';
import { subtractBaseline } from './subtract.js';

/**
 * Empty if the configuration names no baseline.
 * @throws ConfigError also for a missing file, because recording a new one would let CI pass
 */
export function readConfiguredBaseline({ baseline }: Pick<ProjectConfig, 'baseline'>): readonly Entry[] {
  if (!baseline) return [];
  const entries = readBaseline(baseline.file);
  if (entries) return entries;
  const command = `lockproof check --baseline ${relative(process.cwd(), baseline.file)}`;
  throw new ConfigError(baseline.namedIn, {
    en: `"baseline" names a file that does not exist. Remove the key, or record the file with \`${command}\``,
    zh: `"baseline" 指定的文件不存在。请删除该配置项，或用 \`${command}\` 记录基线`,
  });
}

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
  readonly newCalls: readonly { readonly call: HelperCall; readonly finding: BareFinding }[];
}

/** @throws ConfigError */
export function consultBaseline(model: ProjectModel, path: string, results: FileResults): Acceptance {
  const { workspace } = model;
  const entriesOf = (file: string): readonly Entry[] => {
    const all = readConfiguredBaseline(workspace.configOf(file));
    const real = all.length > 0 && realPathOf(file);
    return all.filter((entry) => entry.file === real);
  };
  const near = [...new Set([...results.helpers, path])];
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
      { findings, fragments, analysed: recorded },
      spellAs(files, entries),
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

/** Entries have real paths, but a host may reach its files through a symbolic link. */
function spellAs(files: readonly string[], entries: readonly Entry[]): Entry[] {
  const spellings = new Map(files.map((file) => [realPathOf(file), file]));
  return mapFiles(entries, (file) => spellings.get(file) ?? file);
}
