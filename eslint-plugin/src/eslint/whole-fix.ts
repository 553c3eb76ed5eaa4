/**
 * One planned fix may be only a step, and ESLint neither promises another pass nor takes a fix back. So the steps of `check --fix` are
 * tried on the linted file in memory, and ESLint gets their end as one edit. All findings of a file share that edit: separate ones would
 * overlap at the imports, and ESLint stops after ten passes.
 */
import { tracked } from 'lockproof-engine/caches';
import { inFixOrder, MAX_FIXES_PER_FINDING } from '../api/fix-loop.ts';
import { omitKnown, type PlacedFinding } from '../api/safe-fixes.ts';
import { editBetween } from '../fixes/format.ts';
import { areIndependent, chainFixes, findForeignChange, planFix, type PlanOptions } from '../fixes/index.ts';
import { mapRange } from '../fixes/draft/apply.ts';
import { findRacingRequest, findTokenFinding } from '../fixes/plan/lock-requests.ts';
import type { FixRequest } from '../fixes/request.ts';
import type { Edit, Fix, Rewrite } from '../fixes/result.ts';
import { listLockImporters } from '../project/helpers/lock-importers.ts';
import type { Model, OpenFile } from '../project/interfaces.ts';
import { respectDisableComments } from '../rules/disabled-code.ts';
import { RULE_PREFIX } from '../rules/prefix.ts';
import { QueryBudgetError } from '../semantic/budget.ts';
import { spanOf } from '../semantic/sources.ts';
import { closureOf } from '../support/groups.ts';
import { overlaps } from '../support/spans.ts';
import type { Span } from '../support/types.ts';
import { recoverFrom } from '../workspace/errors.ts';
import type { Refusal } from './advice.ts';
import { findingsIn } from './dependent-locks.ts';
import { listFindings, type EnabledRules, type FileFinding } from './findings.ts';

/** A finding of the linted text. */
export interface PlannedFinding extends FileFinding {
  /** False if the baseline accepts it. */
  readonly isReported: boolean;
  /** Its safe fix, if that lies in the linted file. */
  readonly firstStep?: Rewrite | undefined;
  readonly spansFiles?: boolean | undefined;
}

/** The findings that one fix may have to settle together, because their locks share a key or a call. */
type Group = readonly PlannedFinding[];

/** Returns the edit or the refusal for each finding with a first step. The model keeps the linted text, but drops the linter's tree. */
export function completeFixes(
  linted: LintedText,
  findings: readonly PlannedFinding[],
): Map<PlannedFinding, Edit | Refusal> {
  const groups = groupByLock(findings).filter((group) => group.some(({ firstStep }) => firstStep));
  const refusals = new Map<Group, Refusal>();
  for (const group of groups)
    if (group.some(({ spansFiles }) => spansFiles)) refusals.set(group, 'spansFiles');
  const candidates = groups.filter((group) => !refusals.has(group));
  const neighbours = tracked(() => examineNeighbours(linted, candidates.flat()));
  const tryGroups = (chosen: readonly Group[]): Edit | Refusal =>
    new Trial(linted, findings, chosen.flat(), neighbours()).run();

  let result = candidates.length > 0 ? tryGroups(candidates) : 'unfinished';
  if (typeof result === 'string' && candidates.length > 1) {
    // One lock must not keep the others from being fixed.
    const accepted: Group[] = [];
    for (const group of candidates) {
      const outcome = tryGroups([...accepted, group]);
      if (typeof outcome === 'string') refusals.set(group, outcome);
      else {
        accepted.push(group);
        result = outcome;
      }
    }
  }
  return new Map(
    groups.flatMap((group) =>
      group.filter(({ firstStep }) => firstStep).map((finding) => [finding, refusals.get(group) ?? result]),
    ),
  );
}

export interface LintedText {
  readonly model: Model;
  readonly rules: EnabledRules;
  readonly path: string;
  readonly text: string;
}

type OfLock = Pick<FileFinding, 'keyPattern' | 'places'>;

const sharesLock = (a: OfLock, b: OfLock): boolean =>
  (a.keyPattern !== null && a.keyPattern === b.keyPattern) ||
  a.places.some((own) => b.places.some((other) => overlaps(own, other)));

function groupByLock(findings: readonly PlannedFinding[]): Group[] {
  // A wrapper in another file, such as `cache.del`, does not join the locks that call it.
  const inOwnFile = new Map(
    findings.map((each) => [each, { ...each, places: each.places.filter(({ path }) => path === each.path) }]),
  );
  const listJoined = (finding: PlannedFinding): PlannedFinding[] =>
    findings.filter((other) => sharesLock(inOwnFile.get(finding) ?? finding, other));
  const groups: Group[] = [];
  for (const finding of findings)
    if (!groups.some((group) => group.includes(finding))) groups.push(closureOf([finding], listJoined));
  return groups;
}

type Known = readonly PlacedFinding[];

function examineOther({ model, rules }: LintedText, path: string): Known {
  model.trim();
  return findingsIn(model, path, rules).map((finding) => ({ ...finding, rule: RULE_PREFIX + finding.rule }));
}

/** A wrapper that starts to require its token lets the helper behind it do the same. */
function listImportedHelpers({ model, path }: LintedText): string[] {
  const imports = model.settingsFor(path).imports ? model.workspace.index.modulesUsedBy(path) : [];
  return imports.filter((module) => model.helpers.exportedBy(module).length > 0);
}

/** The findings, before any edit, of the files that import the linted one, that hold its helpers, or that use its keys. */
function examineNeighbours(linted: LintedText, findings: Group): Map<string, Known> {
  const paths = new Set([
    ...(linted.model.settingsFor(linted.path).imports ? listLockImporters(linted.model, linted.path) : []),
    ...findings.flatMap(({ places }) => places.map(({ path }) => path)),
    ...findings.flatMap(({ request: { file, lock } }) =>
      lock ? file.recordOf(lock).uses.map(({ path }) => path) : [],
    ),
    ...(findings.some(({ request }) => !request.lock) ? listImportedHelpers(linted) : []),
  ]);
  paths.delete(linted.path);
  return new Map(Array.from(paths, (path) => [path, examineOther(linted, path)]));
}

class Refused extends Error {
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal);
    this.refusal = refusal;
  }
}

/** Applies every safe fix of some locks, in the order of `check --fix`. */
class Trial {
  readonly #linted: LintedText;
  readonly #findings: Group;
  readonly #chosen: Group;
  readonly #neighbours: ReadonlyMap<string, Known>;
  readonly #steps: Rewrite[] = [];
  #text: string;

  constructor(linted: LintedText, findings: Group, chosen: Group, neighbours: ReadonlyMap<string, Known>) {
    this.#linted = linted;
    this.#findings = findings;
    this.#chosen = chosen.filter(({ isReported }) => isReported);
    this.#neighbours = neighbours;
    this.#text = linted.text;
  }

  run(): Edit | Refusal {
    const { text } = this.#linted;
    try {
      return recoverFrom(QueryBudgetError, 'unfinished' as const, () => {
        this.#checkOwnFile(this.#applyAll());
        this.#checkNeighbours();
        return editBetween(text, this.#text);
      });
    } catch (error) {
      if (error instanceof Refused) return error.refusal;
      throw error;
    } finally {
      this.#setText(text);
    }
  }

  /** Returns the findings that the file has in the end. */
  #applyAll(): FileFinding[] {
    const { model, rules } = this.#linted;
    const left = this.#findings.filter((finding) => !this.#chosen.includes(finding));
    const maxRounds = MAX_FIXES_PER_FINDING * this.#chosen.flatMap(({ places }) => places).length;
    this.#applyBatch(
      this.#findings.filter((finding) => this.#chosen.includes(finding)),
      ({ firstStep }) => firstStep,
    );
    for (let round = 1; round <= maxRounds; round++) {
      const findings = listFindings(model, this.#open(), rules);
      const places = left.map((old) => ({ ...this.#follow(old), messageId: old.messageId }));
      const open = findings.filter(
        (finding) => !places.some((old) => old.messageId === finding.messageId && overlaps(old, finding)),
      );
      if (!this.#applyBatch(open, ({ request }) => this.#planStep(request))) return findings;
    }
    throw new Refused('unfinished');
  }

  /** Applies the first safe fix, with the following ones that do not depend on it. False if there is none. */
  #applyBatch<Item extends FileFinding>(
    findings: readonly Item[],
    plan: (finding: Item) => Rewrite | undefined,
  ): boolean {
    const batch: { lockId: string | null; fix: Rewrite }[] = [];
    for (const finding of inFixOrder(findings)) {
      const fix = batch.some(({ lockId }) => lockId === finding.lockId) ? undefined : plan(finding);
      if (!fix) continue;
      if (!batch.every((earlier) => areIndependent(earlier.fix, fix))) break;
      batch.push({ lockId: finding.lockId, fix });
      if (!fix.footprint) break;
    }
    const steps = chainFixes(batch).map(({ fix }) => fix);
    const last = steps.at(-1);
    if (!last) return false;
    this.#apply(steps);
    this.#moveOtherRequests(last);
    return true;
  }

  /** The other requests on a key follow, even if the baseline accepts their findings. */
  #moveOtherRequests(first: Rewrite): void {
    for (const acquire of first.otherRequests ?? []) {
      const other = findRacingRequest(this.#open(), this.#follow(acquire, this.#steps.indexOf(first)));
      if (!other) continue;
      const request = findTokenFinding(other);
      if (request && request.file.path !== this.#linted.path) throw new Refused('spansFiles');
      const options = { fallbackCaller: spanOf(other.call), ignoresOthers: true };
      const step = request && this.#planStep(request, options);
      if (!step) throw new Refused('unfinished');
      this.#apply([step]);
    }
  }

  #checkOwnFile(findings: readonly FileFinding[]): void {
    if (this.#listAdded(findings, this.#findings).length > 0) throw new Refused('addsFinding');
  }

  /** The lock is not whole while another file has a new finding, or a safe fix for it. */
  #checkNeighbours(): void {
    const { model, rules } = this.#linted;
    const fixed = this.#chosen.map(({ keyPattern, places }) => ({
      keyPattern,
      places: places.map((place) => this.#follow(place)),
    }));
    for (const [path, known] of this.#neighbours) {
      const examined = examineOther(this.#linted, path);
      if (this.#listAdded(examined, known).length > 0) throw new Refused('spansFiles');
      const file = examined.length > 0 ? model.open(path) : null;
      const related = (file ? listFindings(model, file, rules) : []).filter((finding) =>
        fixed.some((own) => sharesLock(own, finding)),
      );
      if (related.some(({ request }) => this.#plan(request).kind === 'safe')) throw new Refused('spansFiles');
    }
  }

  #listAdded(findings: Known, known: Known): Known {
    return omitKnown(
      findings,
      known,
      this.#steps.map((fix) => ({ fix })),
    );
  }

  #planStep(request: FixRequest, options?: PlanOptions): Rewrite | undefined {
    const fix = this.#plan(request, options);
    if (fix.kind !== 'safe') return undefined;
    if (findForeignChange(request, fix)) throw new Refused('spansFiles');
    return fix;
  }

  #plan(request: FixRequest, options?: PlanOptions): Fix {
    const { file } = request;
    return this.#linted.model.trackPlan(file, () =>
      respectDisableComments(file, planFix(request, { ...options, keepsTests: true })),
    );
  }

  #apply(steps: readonly Rewrite[]): void {
    this.#steps.push(...steps);
    this.#setText(steps.at(-1)?.files[0]?.after ?? this.#text);
  }

  #setText(text: string): void {
    const { model, path } = this.#linted;
    this.#text = text;
    model.trim();
    model.workspace.store.setText(path, text);
    model.refresh();
  }

  #open(): OpenFile {
    const file = this.#linted.model.open(this.#linted.path);
    if (!file) throw new Refused('unfinished');
    return file;
  }

  /** Where a place is now. @param since the number of steps that it has seen */
  #follow({ path, range }: Span, since = 0): Span {
    const changes = this.#steps
      .slice(since)
      .flatMap(({ files }) => files.filter((each) => each.path === path));
    return { path, range: changes.reduce((at, { edits }) => mapRange(at, edits), range) };
  }
}
