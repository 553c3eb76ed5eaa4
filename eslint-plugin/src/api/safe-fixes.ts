/**
 * Applies safe fixes, and takes back each one whose result has a new finding. A plan verifies only the runs that it knows to go through
 * its edits, so this analyses the result as the next check will. Only the end counts, because a step may leave a finding for the next.
 */
import { CHANGES } from '../fixes/texts/changes.ts';
import { isWithin, mapRange, placeEdits } from '../fixes/draft/apply.ts';
import type { FileChange, Fix, Rewrite } from '../fixes/result.ts';
import type { Finding } from '../project/records/index.ts';
import { overlaps } from '../support/spans.ts';
import type { Span } from '../support/types.ts';
import { isSameKind, type FindingKind } from './defects.ts';
import {
  applyFixes,
  type AppliedRewrite,
  type ChooseFix,
  type FileToFix,
  type ProjectToFix,
} from './fix-loop.ts';

interface Host extends ProjectToFix {
  readonly dependentsOf: (paths: readonly string[]) => Promise<string[]>;
}

type Named = Partial<Pick<Finding, 'keyPattern' | 'path' | 'within'>>;

/** Names one kind of fix of a finding's lock, in a way that outlives edits. The lock's other fixes are still applied. */
const nameOf = ({ path, within, keyPattern }: Named, { id }: Rewrite): string =>
  JSON.stringify([path, within, keyPattern, id]);

export class SafeFixes {
  readonly #takenBack = new Set<string>();

  /** Returns the fixes that stay laid over their files. */
  async apply(project: Host, files: readonly FileToFix[], choose: ChooseFix): Promise<AppliedRewrite[]> {
    const own = await listFindings(project, files);
    if (own.length === 0) return [];
    const selected = new Set(files.map(({ path }) => path));
    const callers = (await project.dependentsOf(own.map(({ path, cause }) => cause?.path ?? path)))
      .filter((path) => !selected.has(path))
      .map((path) => ({ path, explicit: false }));
    const known = [...own, ...(await listFindings(project, callers))];
    const steps: AppliedRewrite[] = [];
    const chooseSafe: ChooseFix = async (finding, summary) => {
      const fix = await choose(finding, summary);
      return fix?.kind === 'safe' && !this.#takenBack.has(nameOf(finding, fix)) ? fix : null;
    };
    for (;;) {
      for await (const step of applyFixes(project, files, chooseSafe)) steps.push(step);
      const [added] = omitKnown(await listFindings(project, [...files, ...callers]), known, steps);
      if (!added || steps.length === 0) return steps;
      await this.#takeBack(project, added, known, steps);
    }
  }

  /** A fix that was taken back needs a review from then on. */
  reassess(finding: Named, fix: Fix): Fix {
    return fix.kind === 'safe' && this.#takenBack.has(nameOf(finding, fix))
      ? { ...fix, kind: 'unsafe', changes: [CHANGES.addsFinding] }
      : fix;
  }

  /** Undoes steps, the last one first, until the finding is gone. */
  async #takeBack(
    project: Host,
    added: Finding,
    known: readonly Finding[],
    steps: AppliedRewrite[],
  ): Promise<void> {
    for (let step = steps.pop(); step; step = steps.pop()) {
      for (const { path, before } of step.fix.files) project.setText(path, before);
      const { findings } = await project.summarize({ path: added.path, explicit: true });
      const remains = omitKnown(findings, known, steps).some(
        ({ messageId }) => messageId === added.messageId,
      );
      if (!remains || steps.length === 0) return void this.#takenBack.add(nameOf(step.finding, step.fix));
    }
  }
}

async function listFindings(project: Host, files: readonly FileToFix[]): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const file of files) findings.push(...(await project.summarize(file)).findings);
  return findings;
}

/** Where some code may stand after a change. Removed code may have moved into any new text, as a release does into a `finally`. */
function followChange(places: Span[], { path, edits }: FileChange): Span[] {
  if (places.some((place) => place.path !== path)) return places;
  const isRemoved = places.some(({ range }) => edits.some((edit) => isWithin(range, edit.range)));
  return [
    ...places.map(({ range }) => mapRange(range, edits)),
    ...(isRemoved ? placeEdits(edits).map(({ placed }) => placed) : []),
  ].map((range) => ({ path, range }));
}

export type PlacedFinding = FindingKind & Span & { readonly cause?: Pick<Span, 'path'> | null | undefined };

/** A helper's finding is still the same when it passes to the callers that a fix could not move. */
export function omitKnown<Item extends PlacedFinding>(
  findings: readonly Item[],
  known: readonly PlacedFinding[],
  steps: readonly Pick<AppliedRewrite, 'fix'>[],
): Item[] {
  const changes = steps.flatMap(({ fix }) => fix.files);
  const follow = (old: Span): Span[] => changes.reduce(followChange, [old]);
  const isSame = (finding: Item, old: PlacedFinding): boolean =>
    (old.rule === finding.rule || isSameKind(old, finding)) &&
    (finding.cause?.path === old.path || follow(old).some((place) => overlaps(place, finding)));
  return findings.filter((finding) => !known.some((old) => isSame(finding, old)));
}
