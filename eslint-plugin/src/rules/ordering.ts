/** Shared by the rules that report ordering defects, whose message ids are the defects' names. */
import type { Defect, Finding } from 'lockproof-engine';
import type { FileLock, Locks } from '../locks/index.js';
import { lineOf } from './messages.js';
import type { LineOfFile } from '../support/text.js';
import type { Node } from '../support/types.js';

interface OrderingProblem<D extends Defect> {
  readonly node: Node;
  readonly messageId: D;
  readonly lock: FileLock;
  readonly finding: Finding;
  /** Line numbers; `line` is that of the release. */
  readonly data: Record<'acquire' | 'line' | 'counterpart', LineOfFile>;
}

export const orderingProblems = <D extends Defect>(
  locks: Locks,
  ...defects: readonly D[]
): OrderingProblem<D>[] =>
  locks.findingsOf(...defects).map(({ defect, finding, lock }) => ({
    node: finding.site,
    messageId: defect,
    lock,
    finding,
    data: linesOf(finding),
  }));

function linesOf({ details, site }: Finding): Record<'acquire' | 'line' | 'counterpart', LineOfFile> {
  const line = (node: Node | null | undefined): LineOfFile => lineOf(node ?? site);
  return {
    acquire: line(details?.acquire),
    line: line(details?.release),
    counterpart: line(details?.counterpart),
  };
}
