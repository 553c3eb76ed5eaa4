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
    const steps: AppliedRewrite[] = [];
    let callers: Callers | undefined;
    const chooseSafe: ChooseFix = async (finding, summary) => {
      const fix = await choose(finding, summary);
      if (fix?.kind !== 'safe' || this.#takenBack.has(nameOf(finding, fix))) return null;
      // Only a fix needs them, and no text has changed before the first one.
      callers ??= await examineCallers(project, files, own);
      return fix;
    };
    for (;;) {
      for await (const step of applyFixes(project, files, chooseSafe)) steps.push(step);
      if (!callers || steps.length === 0) return steps;
      const known = [...own, ...callers.findings];
      const [added] = omitKnown(await listFindings(project, [...files, ...callers.files]), known, steps);
      if (!added) return steps;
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

interface Callers {
  readonly files: readonly FileToFix[];
  readonly findings: readonly Finding[];
}

/** The unselected files whose results depend on a file with a finding. Finding them reads the imports of the whole repository. */
async function examineCallers(
  project: Host,
  selected: readonly FileToFix[],
  own: readonly Finding[],
): Promise<Callers> {
  const paths = new Set(selected.map(({ path }) => path));
  const files = (await project.dependentsOf(own.map(({ path, cause }) => cause?.path ?? path)))
    .filter((path) => !paths.has(path))
    .map((path) => ({ path, explicit: false }));
  return { files, findings: await listFindings(project, files) };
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
