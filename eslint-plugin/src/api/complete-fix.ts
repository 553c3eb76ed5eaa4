/**
 * One planned fix may be only a step. It may give a helper an optional token, after which further fixes move the other callers and
 * make the token required. Editors and previews need the end of those steps, so they run the loop of `check --fix` on the findings of
 * one defect, and join its steps into one rewrite.
 */
import { CHANGES } from '../fixes/texts/changes.ts';
import { editBetween } from '../fixes/format.ts';
import { mapRange } from '../fixes/draft/apply.ts';
import type { FileChange, Fix, Rewrite } from '../fixes/result.ts';
import type { Finding } from '../project/records/index.ts';
import { distinct } from '../support/groups.ts';
import { overlaps } from '../support/spans.ts';
import type { Text } from '../support/text.ts';
import type { Span } from '../support/types.ts';
import { groupDefects, isAboutOwnership, isSameKind } from './defects.ts';
import {
  applyFixes,
  moveOtherRequests,
  type ChooseFix,
  type FileToFix,
  type ProjectToFix,
} from './fix-loop.ts';

export interface CompletionOptions {
  /** The fix that was planned for the finding. If it is unsafe, the further steps for the same kind of defect may be unsafe too. */
  readonly planned?: Rewrite | undefined;
  /** Starts with `planned`, and leaves the other keys of a helper as they are. */
  readonly leavesOtherCallers?: boolean | undefined;
  /** Called after each plan, also one that is not applied. */
  readonly onPlan?: ((finding: Finding, fix: Fix) => void) | undefined;
  readonly onStep?: (() => void) | undefined;
  /** Called after the last step, while the project still has the fixed texts. */
  readonly onFixed?: (() => Promise<void>) | undefined;
}

interface Host extends ProjectToFix {
  readonly planFix: (finding: Finding) => Promise<Fix>;
  readonly mayEdit: (path: string) => boolean;
  /** The files whose locks race because of a helper's finding. */
  readonly listCallers: (finding: Finding) => Promise<readonly string[]>;
}

/** Leaves the fixed texts in the project. Null if no step applies. */
export async function completeFix(
  project: Host,
  start: Finding,
  { planned, leavesOtherCallers, onPlan, onStep, onFixed }: CompletionOptions,
): Promise<Rewrite | null> {
  const scope = new Scope(project, start);
  const steps: Rewrite[] = [];
  const record = (step: Rewrite): void => {
    steps.push(step);
    scope.follow(step);
    onStep?.();
  };
  const chosenFiles = planned?.files.map(({ path }) => path) ?? [];
  await scope.addFiles([start.path, ...chosenFiles]);
  if (planned && leavesOtherCallers) {
    for (const { path, after } of planned.files) project.setText(path, after);
    record(planned);
    for await (const { fix } of moveOtherRequests(project, planned)) record(fix);
  } else await scope.addRelated();

  const hasUnsafePass = planned?.kind === 'unsafe' && !leavesOtherCallers;
  for (const allowsUnsafe of hasUnsafePass ? [false, true] : [false]) {
    const choose: ChooseFix = async (finding) => {
      if (scope.excludes(finding) || (leavesOtherCallers && finding.cause)) return null;
      const fix = await project.planFix(finding);
      onPlan?.(finding, fix);
      if (fix.kind === 'declined') return null;
      if (fix.kind === 'unsafe' && !(allowsUnsafe && isSameKind(finding, start))) return null;
      const paths = fix.files.map(({ path }) => path);
      if (!paths.every((path) => chosenFiles.includes(path) || project.mayEdit(path))) return null;
      await scope.addFiles(paths);
      return fix;
    };
    for await (const { fix } of applyFixes(project, scope.files, choose)) record(fix);
  }
  await onFixed?.();
  return joinSteps(steps, planned);
}

/** Unrelated locks may share the text of a script. */
const commandsOf = (finding: Finding): Span[] => [
  finding,
  ...(finding.cause ? [finding.cause] : []),
  ...(finding.outline?.steps ?? []).flatMap(({ role, range }) =>
    role === 'script' ? [] : { path: finding.path, range },
  ),
];

const sharesCommand = (a: Finding, b: Finding): boolean =>
  commandsOf(a).some((own) => commandsOf(b).some((other) => overlaps(own, other)));

/** The files that the loop visits, and the findings in them that it leaves. A finding that a step brings about is never left. */
class Scope {
  /** Sorted by path at the start, as in `check`. The loop also visits those that are added while it runs. */
  readonly files: FileToFix[] = [];
  readonly #project: Host;
  readonly #start: Finding;
  /** With their ranges in the current texts. */
  #excluded: Finding[] = [];

  constructor(project: Host, start: Finding) {
    this.#project = project;
    this.#start = start;
  }

  /** Excludes the findings that a new file already has. */
  async addFiles(paths: readonly string[]): Promise<void> {
    for (const path of paths) {
      if (this.files.some((file) => file.path === path)) continue;
      const file = { path, explicit: path === this.#start.path };
      this.files.push(file);
      this.#excluded.push(...(await this.#project.summarize(file)).findings);
    }
  }

  /** Includes the findings of the start's defect and those on the same commands, in the helper and in all of its callers. */
  async addRelated(): Promise<void> {
    const related = [this.#start];
    for (const finding of related) {
      if (finding.cause) await this.addFiles([finding.cause.path]);
      else if (isAboutOwnership(finding)) await this.addFiles(await this.#project.listCallers(finding));
      const defect = groupDefects([finding, ...this.#excluded], []).find(({ findings }) =>
        findings.includes(finding),
      );
      const isRelated = (other: Finding): boolean =>
        !!defect?.findings.includes(other) || sharesCommand(finding, other);
      related.push(...this.#excluded.filter(isRelated));
      this.#excluded = this.#excluded.filter((other) => !isRelated(other));
    }
    this.files.sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  excludes(finding: Finding): boolean {
    return this.#excluded.some((other) => other.messageId === finding.messageId && overlaps(other, finding));
  }

  follow({ files }: Rewrite): void {
    this.#excluded = this.#excluded.map((finding) => {
      const edits = files.find(({ path }) => path === finding.path)?.edits;
      return edits ? { ...finding, range: mapRange(finding.range, edits) } : finding;
    });
  }
}

function joinSteps(steps: readonly Rewrite[], planned: Rewrite | undefined): Rewrite | null {
  const [first, second] = steps;
  if (!first || !second) return first ?? null;
  const changesByPath = Map.groupBy(
    steps.flatMap(({ files }) => files),
    ({ path }) => path,
  );
  // These say that the renewal is left to a later fix.
  const outdated = steps.some(({ id }) => id === 'renewLease')
    ? [CHANGES.tokenFirst, CHANGES.expiryFirst]
    : [];
  const changes = joinRemarks(steps, planned, 'changes').filter(({ en }) =>
    outdated.every((other) => other.en !== en),
  );
  return {
    kind: steps.some(({ kind }) => kind === 'unsafe') ? 'unsafe' : 'safe',
    id: first.id,
    title: joinTitles([first, ...steps.filter(({ id }) => id !== 'requireToken')]),
    files: [...changesByPath.values()].map(joinChanges).filter(({ before, after }) => before !== after),
    changes,
    notes: joinRemarks(steps, planned, 'notes'),
    needsRuntime: [...new Set(steps.flatMap(({ needsRuntime }) => needsRuntime))],
  };
}

function joinChanges([first, ...others]: readonly [FileChange, ...FileChange[]]): FileChange {
  const after = others.at(-1)?.after;
  return after === undefined ? first : { ...first, after, edits: [editBetween(first.before, after)] };
}

function joinTitles(steps: readonly Rewrite[]): Text {
  const titles = distinct(steps, ({ id }) => id).map(({ title }) => title);
  return {
    en: titles.map(({ en }, index) => (index > 0 ? en.charAt(0).toLowerCase() + en.slice(1) : en)).join('; '),
    zh: titles.map(({ zh }) => zh).join('；'),
  };
}

const withoutLine = ({ en }: Text): string => en.replace(/\d+\)$/, '');

/** A step counts lines in the result of the steps before it. `planned` counts them in the user's text, so its wording is preferred. */
const joinRemarks = (
  steps: readonly Rewrite[],
  planned: Rewrite | undefined,
  field: 'changes' | 'notes',
): Text[] =>
  distinct(
    steps.flatMap((step) => step[field]),
    withoutLine,
  ).map((remark) => planned?.[field].find((own) => withoutLine(own) === withoutLine(remark)) ?? remark);
