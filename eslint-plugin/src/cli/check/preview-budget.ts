/**
 * A plain check plans fixes only to show them, so that work gets a budget in proportion to the analysis. The work is counted from the
 * files and locks of the result. What a process really parses and runs depends on its cache and its threads, and the output must not.
 *
 * The unit is one parsed character. The weights are rough ratios of CPU time.
 */
import type { Defect, Project } from '../../api/index.ts';
import { countOccurrences } from '../../support/groups.ts';
import { countChecked, countFiles, listCalls, type CheckResult } from './result.ts';

/** Reading a file and ruling it out. */
const FILE_WORK = 100;
/** The runs of one request. */
const REQUEST_WORK = 5_000;
/** The plan of a request reads the commands of each other request on its key. */
const PAIR_WORK = 1_500;
/** A plan searches for callers, readers and tests. This is for each file, which later plans find in a cache. */
const SEARCH_WORK = { first: 2_000, later: 200 };

/** A few seconds, which are enough for all fixes of a small project. */
const MIN_BUDGET = 1_000_000;
const SHARE_OF_ANALYSIS = 0.25;

type Shown = Pick<Defect, 'findings' | 'locks'>;

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, each) => total + each, 0);

const listFiles = ({ findings, locks }: Shown): string[] => [
  ...new Set([...findings, ...locks.flatMap(listCalls)].map(({ path }) => path)),
];

const listRequests = ({ locks }: Pick<Shown, 'locks'>) =>
  locks.flatMap(({ uses }) => uses.filter(({ role }) => role === 'acquire'));

/**
 * Naming files must not cost more than checking their project, which gets no previews if it is large. So there, plans and diffs share
 * the work that the other files would have taken.
 */
function findMinBudget(project: Project, result: CheckResult): number {
  const path = result.isNarrowed && result.findings[0]?.path;
  const sources = path ? project.countSources(path) : 0;
  if (sources * SEARCH_WORK.first <= MIN_BUDGET) return MIN_BUDGET;
  return Math.min(MIN_BUDGET, (Math.max(0, sources - countFiles(result)) * FILE_WORK) / 2);
}

export class PreviewBudget {
  /** True once the diff of a planned fix has been left out. */
  hasRefusedDiff = false;
  readonly #project: Project;
  readonly #result: CheckResult;
  readonly #locksByFile: ReadonlyMap<string | undefined, number>;
  /** The plans of later entries must not use up what the diffs of the first ones need, so each kind has this much. */
  readonly #budget: number;
  #spentOnDiffs = 0;

  constructor(project: Project, result: CheckResult) {
    this.#project = project;
    this.#result = result;
    const paths = result.fragments.map(({ uses }) => uses[0]?.path);
    this.#locksByFile = countOccurrences(paths);
    const analysed = [...new Set(paths)].map((path) => (path ? this.#weighAnalysis(path) : 0));
    const analysis = countChecked(result) * FILE_WORK + sum(analysed);
    this.#budget = findMinBudget(project, result) + SHARE_OF_ANALYSIS * analysis;
  }

  /** The leading defects whose fixes may be planned. */
  async selectPlanned<Item extends Shown>(defects: readonly Item[]): Promise<Item[]> {
    const searched = await this.#countSearched(defects);
    const plannedLocks = new Set<string>();
    let spent = 0;
    const end = defects.findIndex((defect, index) => {
      // The plans of one lock share what they know of its other requests.
      const own = { ...defect, locks: defect.locks.filter(({ id }) => !plannedLocks.has(id)) };
      for (const { id } of own.locks) plannedLocks.add(id);
      spent += searched * (index === 0 ? SEARCH_WORK.first : SEARCH_WORK.later) + this.#weighPlan(own);
      return spent > this.#budget;
    });
    return defects.slice(0, end < 0 ? Infinity : end);
  }

  /** Pays for following a fix to its end, if enough is left. Each request takes a step, after which its file is analysed again. */
  spendOnDiff(defect: Shown): boolean {
    const steps = [...listFiles(defect), ...listRequests(defect).map(({ path }) => path)];
    const work = this.#weighPlan(defect) + sum(steps.map((path) => this.#weighAnalysis(path)));
    const fits = this.#spentOnDiffs + work <= this.#budget;
    if (fits) this.#spentOnDiffs += work;
    else this.hasRefusedDiff = true;
    return fits;
  }

  /** A check of a part of the repository still has to search the files outside it that import the locks. */
  async #countSearched(defects: readonly Shown[]): Promise<number> {
    const [result, path] = [this.#result, defects[0]?.findings[0].path];
    const checked = countChecked(result);
    if (!path || checked * SEARCH_WORK.first > this.#budget) return checked;
    if (this.#project.countSources(path) <= countFiles(result)) return checked;
    return Math.max(checked, await this.#project.countImporters(defects.flatMap(listFiles)));
  }

  /** Each file is parsed to write the fix and to verify it, and each request runs before and after it. */
  #weighPlan(defect: Shown): number {
    const parsed = sum(listFiles(defect).map((path) => this.#sizeOf(path)));
    const perLock = defect.locks.map((lock) => listRequests({ locks: [lock] }).length);
    const pairs = sum(perLock.map((requests) => requests * (requests - 1)));
    return 2 * (parsed + Math.max(1, sum(perLock)) * REQUEST_WORK) + pairs * PAIR_WORK;
  }

  #weighAnalysis(path: string): number {
    return this.#sizeOf(path) + (this.#locksByFile.get(path) ?? 0) * REQUEST_WORK;
  }

  #sizeOf(path: string): number {
    return this.#project.read(path)?.text.length ?? 0;
  }
}
