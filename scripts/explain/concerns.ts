/**
 * Lists what stands between a finding and a safe fix. The planner stops at an attempt's first obstacle, so each use of the key, each
 * command and the tests are also judged by themselves. What only a run of the fixed code would show stays unknown until there is a draft.
 */
import { describeChange } from '../../eslint-plugin/src/fixes/texts/changes.ts';
import type { FixRequest } from '../../eslint-plugin/src/fixes/index.ts';
import { matchCommand } from '../../eslint-plugin/src/fixes/javascript/command/match/command.ts';
import { stringRef } from '../../eslint-plugin/src/fixes/javascript/command/token-ref.ts';
import { fixerOf } from '../../eslint-plugin/src/fixes/javascript/fixers.ts';
import { listCandidates } from '../../eslint-plugin/src/fixes/javascript/index.ts';
import { findTestDoubts } from '../../eslint-plugin/src/fixes/javascript/tests/index.ts';
import { selectLock } from '../../eslint-plugin/src/fixes/javascript/token/selection.ts';
import { keepsCommand } from '../../eslint-plugin/src/fixes/javascript/token/write.ts';
import { assessDraft } from '../../eslint-plugin/src/fixes/plan/assess.ts';
import { withPlanBudget } from '../../eslint-plugin/src/fixes/draft/budget.ts';
import { weighUses } from '../../eslint-plugin/src/fixes/draft/concerns.ts';
import {
  catchObstacle,
  Obstacle,
  type Caveat,
  type Draft,
} from '../../eslint-plugin/src/fixes/draft/index.ts';
import { REASONS } from '../../eslint-plugin/src/fixes/texts/reasons.ts';
import { descriptionOf } from '../../eslint-plugin/src/project/description/lock.ts';
import { PROJECT } from '../../eslint-plugin/src/semantic/reach.ts';
import type { Span } from '../../eslint-plugin/src/support/types.ts';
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
