/** Lists the candidates for a finding in JavaScript or TypeScript. */
import { unguardedEffects } from '../../locks/scripts.js';
import { catchObstacle, Obstacle, type Candidate, type Draft } from '../plan/draft.js';
import type { FixRequest } from '../request.js';
import { fixOwnership } from './lock/index.js';
import type { OpenFile } from '../../project/open-file.js';
import { planCheckFix } from './lock/compare-read.js';
import { noteUncheckedChanges } from './lock/unchecked-changes.js';
import { noteBrokenTests } from './tests/index.js';
import { dropsStaleComment } from './text/comments.js';
import { spreadBlocks } from './text/spread-blocks.js';
import { groupBy } from '../../support/groups.js';
import type { SourceCode } from '../../support/types.js';
import { fixerOf, locate } from './fixers.js';
import { listRenewals, rewriteAsWithLock } from './renewal/index.js';

/** Lazily, best first. */
export function* listCandidates(request: FixRequest): Generator<Candidate> {
  const { file, messageId, node, lock } = request;
  const { rewritesLock, write } = fixerOf(request);
  for (const candidate of listRenewals(request)) yield finishDraft(request, candidate);
  if (lock && rewritesLock) {
    const script =
      messageId === 'unguardedScript'
        ? unguardedEffects(file.facts(), file.locks()).find((one) => one.node === node)
        : null;
    const read = messageId.startsWith('compare') ? locate(request)?.relatedCall?.call : undefined;
    const check = read && planCheckFix(file, lock, node, read);
    const finish = (candidate: Candidate): Candidate =>
      finishDraft(request, noteUncheckedChanges(file, lock, candidate));
    if (check?.isPreferred) yield finish(check.write());
    for (const candidate of fixOwnership(file, lock, script?.command.call ?? node)) yield finish(candidate);
    if (check?.isPreferred === false) yield finish(check.write());
  }
  if (write)
    yield finishDraft(
      request,
      catchObstacle(() => noteBrokenTests(file, write(request))),
    );
}

/** Offered beside the fix. */
export const listAlternatives = (request: FixRequest): Candidate[] =>
  request.lock && fixerOf(request).offersWithLock
    ? [finishDraft(request, noteBrokenTests(request.file, rewriteAsWithLock(request)))]
    : [];

function finishDraft({ file }: FixRequest, candidate: Candidate): Candidate {
  if (!candidate || candidate instanceof Obstacle) return candidate;
  const edits = [...groupBy(candidate.edits, ({ path = file.path }) => path)].flatMap(([path, own]) => {
    const program = sourceAt(file, path)?.ast;
    return program ? spreadBlocks(program, own) : own;
  });
  return findDroppedComment(file, candidate) ?? { ...candidate, edits };
}

const sourceAt = (file: OpenFile, path: string): SourceCode | undefined =>
  (path === file.path ? file : file.open(path))?.facts().sourceCode;

/** A draft may drop only a comment that describes nothing but code which it removes. */
function findDroppedComment(file: OpenFile, candidate: Draft): Obstacle | null {
  for (const edit of candidate.edits) {
    const {
      path = file.path,
      range: [start, end],
    } = edit;
    if (dropsStaleComment(edit)) continue;
    const comments = sourceAt(file, path)?.getAllComments() ?? [];
    const dropped = comments.find(
      ({ range, value }) =>
        start <= range[0] &&
        range[1] <= end &&
        !value.startsWith('*') &&
        !candidate.edits.some(({ text }) => text.includes(value.trim())),
    );
    if (dropped) return new Obstacle('dropsComment', { path, range: dropped.range });
  }
  return null;
}
