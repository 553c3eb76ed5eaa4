/** Breaks the passing locks of a project, one fault at a time, and records whether the analysis notices. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createPatch } from 'diff';
import { createProject, type Lock, type Project } from 'eslint-plugin-lockproof/project';
import { runCheck, withCopy } from './check.ts';
import { draw } from './draw.ts';
import { findCalls, MUTATIONS } from './mutations.ts';

/** A helper with dozens of callers would otherwise decide the result. */
const MAX_LOCKS_PER_CHECKOUT = 2;

export interface MutantResult {
  readonly lockId: string;
  readonly kind: string;
  /** A mutant has survived if its lock still passes, or is no longer listed. */
  readonly outcome: 'reported' | 'undecided' | 'survived';
  readonly diff: string;
}

interface Subject {
  readonly project: Project;
  /** Analyses the project as it is now. */
  readonly locks: () => Promise<readonly Lock[]>;
}

const countFindings = (locks: readonly Lock[]): number => locks.flatMap(({ findings }) => findings).length;
const countOpen = (locks: readonly Lock[]): number =>
  locks.filter(({ verdict }) => verdict !== 'pass').length;

function judge(before: readonly Lock[], after: readonly Lock[]): MutantResult['outcome'] {
  const newFindings = countFindings(after) - countFindings(before);
  if (newFindings + countOpen(after) - countOpen(before) <= 0) return 'survived';
  return newFindings > 0 ? 'reported' : 'undecided';
}

/**
 * Tries one mutant of each kind on each passing lock. A mutant of a helper that several locks share is tried once.
 *
 * @param name seeds the choice of locks and mutants
 */
export async function mutateLocks(
  name: string,
  { project, locks }: Subject,
  maxLocks = Infinity,
): Promise<MutantResult[]> {
  const textOf = (path: string): string => readFileSync(path, 'utf8');
  const before = await locks();
  const passing = before.filter(({ verdict }) => verdict === 'pass');
  const results: MutantResult[] = [];
  for (const lock of passing.toSorted((a, b) => draw(name, a.id) - draw(name, b.id))) {
    if (new Set(results.map(({ lockId }) => lockId)).size >= maxLocks) break;
    const calls = findCalls(lock, textOf);
    if (!calls) continue;
    for (const [kind, listMutants] of Object.entries(MUTATIONS)) {
      const mutants = listMutants(calls);
      const mutant = mutants[Math.floor(draw(name, lock.id, kind) * mutants.length)];
      if (!mutant) continue;
      const diff = createPatch(`${name}: ${kind}`, textOf(mutant.path), mutant.text);
      if (results.some((result) => result.diff === diff)) continue;
      project.setText(mutant.path, mutant.text);
      results.push({ lockId: lock.id, kind, outcome: judge(before, await locks()), diff });
      project.setText(mutant.path, null);
    }
  }
  return results;
}

/** Applies all fixes first, because most real locks pass only then. */
export const measureMutants = (checkout: string, name: string): Promise<MutantResult[]> =>
  withCopy(checkout, (root) => {
    const { outcomes } = JSON.parse(runCheck(root, '--fix', '--unsafe-fixes')) as {
      outcomes: { file: string; status: string }[];
    };
    const paths = outcomes
      .filter(({ file, status }) => status !== 'skipped' && /\.(?:[cm]?[jt]sx?|lua)$/.test(file))
      .map(({ file }) => join(root, file));
    const project = createProject({ root });
    const locks = async (): Promise<readonly Lock[]> =>
      project.locks(await Promise.all(paths.map((path) => project.summarize(path))));
    return mutateLocks(name, { project, locks }, MAX_LOCKS_PER_CHECKOUT);
  });
