/** Opens a file for analysis. Everything is computed on first use and shared by all rules and fixes. */
import type { Host } from 'lockproof-engine';
import { tracked } from 'lockproof-engine/caches';
import { markRead, track, type Read } from 'lockproof-engine/reads';
import { findLocks, type Locks } from '../locks/index.ts';
import { findAnnotation } from '../semantic/syntax/annotations.ts';
import { namesOwnModule } from '../workspace/resolver.ts';
import { listFilesNaming } from './helpers/naming-files.ts';
import { findConfirmedByCallers } from './verdict/callers.ts';
import { withoutUnusedFallbacks } from './helpers/fallback-users.ts';
import { withoutGeneralWrappers } from './helpers/general-wrappers.ts';
import { isWorthExecuting } from './host/import-relevance.ts';
import { crossCheck } from './verdict/cross-check.ts';
import { describeLock } from './verdict/fragments.ts';
import { withHelperDefects } from './verdict/helper-defects.ts';
import { findUncheckedInSections } from './verdict/unchecked-releases.ts';
import { majorsFor } from '../workspace/packages.ts';
import type { Model, OpenFile } from './interfaces.ts';
import { findKeyBuilder } from './host/key-builders.ts';
import { findCrossFileFacts, findDataKeys } from './host/partners.ts';
import { findReleasesByCallers } from './helpers/handovers.ts';
import { helpersReceivedBy } from './helpers/providers.ts';
import { createReceiverHost } from './host/receivers.ts';
import { findSeparatedByCallers } from './helpers/token-callers.ts';
import { countRun } from './cache/work.ts';
import { findFile, type SourceFile } from '../semantic/sources.ts';
import { isExported, listResolvedReferences, usageOf } from './helpers/uses.ts';
import { createScriptFiles } from './host/script-files.ts';
import { maySupply } from './cache/source-file.ts';

/** @param reads collects the inputs that the analysis depends on */
export function createOpenFile(model: Model, source: SourceFile, reads: Set<Read>): OpenFile {
  const { path, facts, traits } = source;
  const lazyPart = <T>(compute: () => T): (() => T) => {
    const memoized = tracked(compute);
    const own = new Set<Read>();
    reads.add(own);
    return () => track(own, memoized);
  };
  const localHost = tracked(() => createHost(model, source));
  const analyze = (given: Host, earlier?: Locks): Locks => {
    const found = findLocks(facts(), given, earlier);
    model.retain(path, found.analysis.traces);
    return found;
  };
  const localLocks = lazyPart(() => analyze(localHost()));
  const host = lazyPart((): Host => {
    const crossFile = findCrossFileFacts(model, file);
    const dataKeys = findDataKeys(model, file, crossFile?.taken);
    const confirmed = findConfirmedByCallers(model, file);
    const separatedByCallers = findSeparatedByCallers(file);
    const uncheckedInSections = findUncheckedInSections(file);
    const releasesByCallers = findReleasesByCallers(file);
    const found = [dataKeys, confirmed, separatedByCallers, uncheckedInSections, releasesByCallers];
    if (!crossFile && found.every(({ size }) => size === 0)) return localHost();
    return {
      ...localHost(),
      ...(crossFile && { crossFile }),
      dataKeys,
      isConfirmedByCaller: (site) => confirmed.has(site),
      separatedByCallers,
      uncheckedInSections,
      releasesByCallers,
    };
  });
  const locks = lazyPart((): Locks => {
    const found = host() === localHost() ? localLocks() : analyze(host(), localLocks());
    return withHelperDefects(file, withoutGeneralWrappers(file, withoutUnusedFallbacks(file, found)));
  });
  const file: OpenFile = {
    ...source,
    root: model.workspace.root,
    open: (other) => model.open(other),
    language: traits.language,
    localLocks,
    locks,
    host,
    recordOf: (lock) => crossCheck(model, describeLock(file, lock), path),
    recall: (key, compute) =>
      model.store('movable', `plan ${key}`, path, () => {
        // The key may hold offsets, so any edit of the file ends the result.
        markRead(path);
        markRead(reads);
        return model.trackPlan(file, compute);
      }),
    planReads: new Set(),
    parse: (text) => model.parseEdited(path, text),
  };
  return file;
}

/** How many of the files that use a name a scenario may start in. */
const MAX_USERS = 6;

function createHost(model: Model, { path, traits, settings }: SourceFile): Host {
  const unreported = model.listUnreported?.(path);
  const findModule = (from: string, specifier: string): string | null =>
    settings.imports ? model.workspace.resolver.resolve(from, specifier) : null;

  return {
    path,
    resolve(from, specifier) {
      const module = findModule(from, specifier);
      return module !== null && isWorthExecuting(model, from, module) ? model.parseModule(module) : null;
    },
    // The specifier should name a source file of the project, but that is missing or cannot be analysed.
    isUnresolved(from, specifier) {
      const module = findModule(from, specifier);
      return module === null ? settings.imports && namesOwnModule(specifier) : !model.parseModule(module);
    },
    helpersOf(from, specifier) {
      const module = findModule(from, specifier);
      return module === null ? [] : model.helpers.exportedBy(module);
    },
    mayExport: (from, specifier, name) => maySupply(model, from, specifier, name),
    ...(!traits.language && {
      helpersReceivedBy: (program) => helpersReceivedBy(model, findFile(program)),
      receivers: createReceiverHost(model),
      ...(settings.imports && {
        scripts: createScriptFiles(model),
        findKeyBuilder,
        referencesTo: listResolvedReferences,
        isExported,
        usageOf,
        usersOf(module, name) {
          const program = model.parseModule(module)?.program;
          const users = program ? listFilesNaming(program, name).filter(model.files.isApplicationCode) : [];
          return users.slice(0, MAX_USERS).flatMap((user) => model.parseModule(user) ?? []);
        },
      }),
    }),
    names: settings,
    throws: traits.throws,
    hasThreads: traits.language !== null,
    majors: traits.language ? {} : majorsFor(path),
    annotationAt: findAnnotation,
    checkCancelled: model.checkCancelled,
    onRun: countRun,
    isUnreported: (defect) => unreported?.has(defect) ?? false,
  };
}
