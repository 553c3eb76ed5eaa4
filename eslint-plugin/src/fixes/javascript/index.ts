/** Lists the candidates for a finding in JavaScript or TypeScript. */
import type { OpenFile } from '../../project/interfaces.ts';
import { isTypeScript, spanOf } from '../../semantic/sources.ts';
import type { Span } from '../../support/types.ts';
import { isWithin } from '../draft/apply.ts';
import {
  addCaveats,
  catchObstacle,
  caveatAt,
  isDraft,
  Obstacle,
  type Candidate,
  type Draft,
  type DraftEdit,
} from '../draft/index.ts';
import type { FixRequest } from '../request.ts';
import { cleanUp } from './clean-up/index.ts';
import { fixerOf } from './fixers.ts';
import { rewriteAsWithLock } from './renewal/index.ts';
import { tryStrategies, type StrategyName } from './strategies.ts';
import { noteBrokenTests } from './tests/index.ts';
import { spreadBlocks } from './text/spread-blocks.ts';

/** Lazily, best first. Each candidate comes with the name of its strategy. */
export function* listCandidates(request: FixRequest): Generator<[StrategyName, Candidate]> {
  for (const [name, candidate] of tryStrategies(request)) {
    yield [name, finishDraft(request, candidate)];
    const quieter = isDraft(candidate) && catchObstacle(() => candidate.quieter?.(candidate));
    if (quieter) yield [name, finishDraft(request, quieter)];
  }
}

/** Offered beside the fix. */
export const listAlternatives = (request: FixRequest): Candidate[] =>
  request.lock && fixerOf(request).offersWithLock
    ? [finishDraft(request, noteBrokenTests(request.file, rewriteAsWithLock(request)))]
    : [];

function finishDraft(request: FixRequest, candidate: Candidate): Candidate {
  return isDraft(candidate) ? catchObstacle(() => cleanUpDraft(request.file, candidate)) : candidate;
}

/** Removes what the edits leave unused, and lays out the blocks that they break. */
function cleanUpDraft(file: OpenFile, candidate: Draft): Candidate {
  const files = [...Map.groupBy(candidate.edits, ({ path = file.path }) => path)].map(([path, own]) => {
    const edited = path === file.path ? file : file.open(path);
    if (!edited) return { edits: own, leftOver: [] };
    const { edits, leftOver } = cleanUp(edited, own);
    const dropped = findDroppedComment(edited, own, candidate);
    return { edits: spreadBlocks(edited.facts().sourceCode.ast, edits), leftOver, dropped };
  });
  const unused = files.flatMap(({ leftOver }) => leftOver);
  // With `noUnusedLocals`, the result would not compile.
  const typed = unused.find(isTypeScript);
  if (typed) return new Obstacle('valueLeftOver', spanOf(typed));
  const dropped = files.find((one) => one.dropped)?.dropped;
  if (dropped) return new Obstacle('dropsComment', dropped);
  const caveats = unused.map((node) => caveatAt('leavesUnused', node));
  return addCaveats({ ...candidate, edits: files.flatMap(({ edits }) => edits) }, caveats);
}

/** A draft may drop only a comment that describes nothing but code which it removes. */
function findDroppedComment(file: OpenFile, own: readonly DraftEdit[], draft: Draft): Span | undefined {
  const comments = file.facts().sourceCode.getAllComments();
  const dropped = own
    .filter((edit) => !edit.dropsComments)
    .flatMap((edit) => comments.filter(({ range }) => isWithin(range, edit.range)))
    .find(
      ({ value }) => !value.startsWith('*') && !draft.edits.some(({ text }) => text.includes(value.trim())),
    );
  return dropped && { path: file.path, range: dropped.range };
}
