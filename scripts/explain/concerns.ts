/**
 * Lists what stands between a finding and a safe fix. The planner stops at an attempt's first obstacle, so each use of the key, each
 * command and the tests are also judged by themselves. What only a run of the fixed code would show stays unknown until there is a draft.
 */
import { describeChange } from '../../eslint-plugin/dist/fixes/changes.js';
import type { FixRequest } from '../../eslint-plugin/dist/fixes/index.js';
import { matchCommand } from '../../eslint-plugin/dist/fixes/javascript/command/match/command.js';
import { stringRef } from '../../eslint-plugin/dist/fixes/javascript/command/token-ref.js';
import { fixerOf } from '../../eslint-plugin/dist/fixes/javascript/fixers.js';
import { listCandidates } from '../../eslint-plugin/dist/fixes/javascript/index.js';
import { findTestDoubts } from '../../eslint-plugin/dist/fixes/javascript/tests/index.js';
import { selectLock } from '../../eslint-plugin/dist/fixes/javascript/token/selection.js';
import { keepsCommand } from '../../eslint-plugin/dist/fixes/javascript/token/write.js';
import { assessDraft } from '../../eslint-plugin/dist/fixes/plan/assess.js';
import { withPlanBudget } from '../../eslint-plugin/dist/fixes/plan/budget.js';
import { weighUses } from '../../eslint-plugin/dist/fixes/plan/concerns.js';
import {
  catchObstacle,
  Obstacle,
  type Caveat,
  type Draft,
} from '../../eslint-plugin/dist/fixes/plan/draft.js';
import { REASONS } from '../../eslint-plugin/dist/fixes/reasons.js';
import { descriptionOf } from '../../eslint-plugin/dist/project/description/lock.js';
import { PROJECT } from '../../eslint-plugin/dist/semantic/reach.js';
import type { Span } from '../../eslint-plugin/dist/support/types.js';
import { printBlock, printCallers, printSpan } from './print.ts';

const printAt = (span: Span | null | undefined): string => (span ? ` at ${printSpan(span)}` : '');

function printObstacle(obstacle: Obstacle): string[] {
  const { reason, at, text = REASONS[reason] } = obstacle;
  return [`obstacle ${reason}${printAt(at)}: ${text.en}`, `  by ${printCallers(obstacle)}`];
}

const printDoubt = (caveat: Caveat): string =>
  `doubt ${caveat.change}${printAt(caveat.at)}: ${describeChange(caveat).en}`;

function printOrObstacle(print: () => string[]): string[] {
  const result = catchObstacle(print);
  return result instanceof Obstacle ? printObstacle(result) : result;
}

function printDraft(request: FixRequest, draft: Draft): string[] {
  const verified = printOrObstacle(() => {
    const { fix } = withPlanBudget(() => assessDraft(request, draft, true, true));
    return [`verified as ${fix.kind}`, ...fix.changes.map(({ en }) => `  ${en}`)];
  });
  return [...(draft.caveats ?? []).map(printDoubt), ...verified];
}

function printStrategies(request: FixRequest): string[] {
  const attempts = [...listCandidates(request)].flatMap(([strategy, candidate]) => {
    if (!candidate) return [];
    const lines = candidate instanceof Obstacle ? printObstacle(candidate) : printDraft(request, candidate);
    return printBlock(`Strategy ${strategy}:`, lines).join('\n');
  });
  return [...new Set(attempts)];
}

function printParts({ file, lock, node }: FixRequest): string[] {
  if (!lock) return [];
  const { all, sites, listOtherUses } = selectLock(descriptionOf(file, lock, PROJECT), node);
  const uses = sites.map(({ use }) => use);
  const printDoubts = (list: () => readonly Caveat[]): string[] =>
    printOrObstacle(() => list().map(printDoubt));
  const printOthers = (changesValue: boolean): string[] => [
    ...listOtherUses().flatMap((use) => printDoubts(() => weighUses([use], changesValue))),
    ...printDoubts(() => findTestDoubts({ uses, changesValue, moved: [] })),
  ];
  const context = { all, keepsRedisErrors: true, signatures: [] };
  const commands = uses
    .filter((use) => !keepsCommand(use))
    .flatMap((use) => printDoubts(() => matchCommand(use, stringRef('token'), context).doubts));
  return [
    ...printBlock('Commands, once they have a token:', commands),
    ...printBlock('Other uses and tests, if the stored value changes:', printOthers(true)),
    ...printBlock('Other uses and tests, if the stored value stays:', printOthers(false)),
  ];
}

export function printConcerns(request: FixRequest): string[] {
  if (request.file.language) return [];
  return [
    ...printOrObstacle(() => printStrategies(request)),
    ...(fixerOf(request).rewritesLock ? printOrObstacle(() => printParts(request)) : []),
  ];
}
