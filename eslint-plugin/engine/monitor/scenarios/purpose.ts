/**
 * Heuristic: `cancel` and `pay` may both write a row and then release, so only their words tell them apart. These are the `case` and
 * the names of the request and of its work, and the states that the work is given. The first word that says either decides, unless the
 * work is given a state such as `paid` and none such as `cancelled`.
 */
import { siteIn } from '../../checkers/section/section.ts';
import { callsBelow, callStack, commonCall } from '../../explore/call-stack.ts';
import type { Trace } from '../../explore/trace.ts';
import { leavesOf, type Value } from '../../interpreter/values.ts';
import { isCancellationName, isCompletionName } from '../../knowledge/vocabulary.ts';
import type { Work } from '../../lock/work.ts';
import type { Command } from '../../models/redis/server.ts';
import { ancestorsOf, functionName, isInCatch, lastName, type Node } from '../../syntax.ts';
import { queryOf } from './changes.ts';

export function findPurpose(
  all: readonly Work[],
  release: Command,
  trace: Trace,
): 'cancels' | 'completes' | null {
  // A request that has failed gives the hold up.
  if (release.callStack.some(isInCatch)) return 'cancels';
  const states = all.flatMap((work) => listStates(work, release, trace));
  const isSold = states.some((state) => /^[a-z]+$/i.test(state ?? '') && isCompletionName(state));
  const isUndone = [...states, ...all.map(({ site }) => lastName(site))].some(isCancellationName);
  if (isSold && !isUndone) return 'completes';
  const texts = all.flatMap((work) => [...listNames(work, release), ...listStates(work, release, trace)]);
  const decisive = texts.find((text) => isCancellationName(text) || isCompletionName(text));
  if (decisive === undefined) return null;
  return isCancellationName(decisive) ? 'cancels' : 'completes';
}

function listNames(work: Work, release: Command): (string | null)[] {
  const owner = commonCall(work, release);
  const site = siteIn(owner, work);
  const calls = owner ? callStack({ activation: owner }) : [];
  return [
    ...listLabelsAround(site),
    ...calls.flatMap(({ fn, site: call }) => [
      fn && functionName(fn),
      // The method of a route, as in `app.delete(…)`, is the name of its call.
      ...(call ? [lastName(call), ...listLabelsAround(call)] : []),
    ]),
    lastName(site),
  ];
}

const listStates = (work: Work, release: Command, trace: Trace): (string | null)[] =>
  [
    ...(queryOf(work, trace)?.args ?? []),
    ...callsBelow(commonCall(work, release), work).flatMap(({ args }) => args),
  ]
    .flatMap(leavesOf)
    .map(stateOf);

/** The words by which a dispatcher has chosen a branch: `case 'cancel':`, `if (action === Action.Cancel)`. */
const listLabelsAround = (site: Node): string[] =>
  ancestorsOf(site).flatMap((node) => {
    const { parent } = node;
    const test = parent?.type === 'IfStatement' && parent.consequent === node ? parent.test : null;
    const isEquality = test?.type === 'BinaryExpression' && test.operator.startsWith('==');
    const label = node.type === 'SwitchCase' ? node.test : isEquality ? test.right : null;
    if (!label) return [];
    return label.type === 'Literal' ? String(label.value) : lastName(label);
  });

/** `'expired'`, or `Status.EXPIRED` of an enum that was not read. */
function stateOf(value: Value): string | null {
  if (value.kind === 'constant') return String(value.value);
  return value.kind === 'unknown' && value.origin === 'member' && /^[A-Z]/.test(value.name)
    ? value.name
    : null;
}
