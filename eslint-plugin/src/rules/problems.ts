/** Turns the engine's findings into problems that a rule can report as they are. Their message ids are the defects' names. */
import type { Defect, Finding } from 'lockproof-engine';
import type { FileLock, Locks } from '../locks/index.ts';
import type { LineOfFile } from '../support/text.ts';
import type { Node } from '../support/types.ts';
import type { OpenFile } from '../project/interfaces.ts';
import { listAdopted, type Adopted } from '../project/verdict/adopted.ts';
import { distinct } from '../support/groups.ts';
import { lineOf } from './messages.ts';

export interface DefectProblem<D extends Defect> {
  readonly node: Node;
  readonly messageId: D;
  readonly lock: FileLock;
  readonly finding: Finding;
  readonly cause: Node | undefined;
  /** `line` is that of the release, and `related` that of a command such as the GET before a DEL. A place that the finding does not name has the reported line. */
  readonly data: Record<'acquire' | 'line' | 'counterpart' | 'related', LineOfFile>;
}

export const listProblems = <D extends Defect>(locks: Locks, defects: readonly D[]): DefectProblem<D>[] =>
  locks.findingsOf(...defects).map(({ defect, finding, lock, cause, relatedCall }) => {
    const { acquire, release, counterpart } = finding.details ?? {};
    const line = (node: Node | null | undefined): LineOfFile => lineOf(node ?? finding.site);
    const data = {
      acquire: line(acquire),
      line: line(release),
      counterpart: line(counterpart),
      related: line(relatedCall?.call),
    };
    return { node: finding.site, messageId: defect, lock, finding, cause, data };
  });

/** The faults of this file's helpers that only the runs of their callers show. A place gets the first of its defects. */
export const listAdoptedProblems = <D extends Defect>(
  file: OpenFile,
  ...defects: readonly D[]
): AdoptedProblem<D>[] =>
  distinct(
    defects.flatMap((defect) => listAdopted(file, defect)),
    ({ node }) => node,
  ).map((adopted) => {
    const { node, defect } = adopted;
    const { at, locks, undecided } = file.locks();
    const whole = [at(node), ...locks, ...undecided].find((lock) => lock?.acquire);
    const data = {
      acquire: lineOf(whole?.acquire?.call ?? node),
      line: lineOf(whole?.releases[0]?.call ?? node),
      counterpart: lineOf(node),
    };
    return { ...adopted, messageId: defect, lock: whole ?? at(node) ?? undefined, data };
  });

interface AdoptedProblem<D extends Defect> extends Adopted<D>, Pick<DefectProblem<D>, 'messageId'> {
  readonly data: Pick<DefectProblem<D>['data'], 'acquire' | 'counterpart' | 'line'>;
  readonly lock: FileLock | undefined;
}
