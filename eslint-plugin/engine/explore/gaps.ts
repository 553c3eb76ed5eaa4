/** Lists the places where the analysis gave up, so that silence there is not read as a pass. */
import { hasLockWord, isAcquireName } from '../knowledge/vocabulary.ts';
import type { KeyState } from '../models/redis/server.ts';
import {
  calledName,
  contains,
  functionAround,
  isFunction,
  nodesWithin,
  unwrapExpression,
  type Node,
} from '../syntax.ts';
import { onlyStartsSections } from './called-sections.ts';
import { callerNames } from './names.ts';
import { isLockCandidate } from './path.ts';
import { scanOf } from './prescan/scanned-files.ts';
import { bindingsIn } from './prescan/module-bindings.ts';
import { isVisibleAcquire } from './prescan/roles.ts';
import { isCheckedInOwnFile } from './relevance.ts';
import { localSite } from './sites.ts';
import type { AnalysisContext, Trace } from './trace.ts';

export interface Gap {
  readonly kind: 'budgetExhausted' | 'unreachedAcquire' | 'unresolvedImport' | 'unresolvedReceiver';
  /** Always in the analysed file. */
  readonly site: Node;
  /** The pattern of the affected key, if a run got far enough to see it. */
  readonly pattern: string | null;
  /** For an unresolved import, its specifier. */
  readonly detail?: string;
}

/** Call this after the checkers have run. */
export function findGaps(context: AnalysisContext): Gap[] {
  const traces = [...context.runs.values()].flat();
  const unfinished = [
    ...context.budget.exhausted.filter(isLockCandidate),
    ...findTruncatedLocks(traces.filter((trace) => !onlyStartsSections(trace))),
  ].filter((keyState) => {
    const { fn, module } = keyState.acquire.activation;
    return !isImportedInitialisation(keyState) && !isCheckedInOwnFile(fn, module);
  });
  const gaps: Gap[] = [
    ...findUnreachedAcquires(context, traces),
    ...findUnresolvedReceivers(context, traces),
    ...unfinished.map(({ acquire, pattern }): Gap => ({
      kind: 'budgetExhausted',
      site: localSite(acquire),
      pattern,
    })),
    ...traces.flatMap(findUnresolvedImports),
  ];
  return [...new Map(gaps.map((gap) => [gap.site, gap])).values()]
    .filter(
      ({ site, pattern }) =>
        contains(context.program, site) && !context.names.ignoreKeys.some((part) => pattern?.includes(part)),
    )
    .filter(({ site }) => context.annotationAt?.(site) !== 'not-a-lock')
    .sort((a, b) => a.site.range[0] - b.site.range[0]);
}

/** True for another file's write-once value, such as a generated secret: it has no TTL, and nothing around it is named for a lock. */
function isImportedInitialisation({ acquire, expiry, pattern }: KeyState): boolean {
  const names = callerNames(acquire);
  return (
    localSite(acquire) !== acquire.site &&
    !expiry &&
    !names.some(isAcquireName) &&
    !hasLockWord([pattern, ...names].join(' '))
  );
}

/** Finds the locks that were still held whenever a run through their acquire hit the step limit. */
function findTruncatedLocks(traces: readonly Trace[]): KeyState[] {
  const truncated: KeyState[] = [];
  const finished = new Set<Node>();
  for (const { plan, run, server } of traces) {
    if (plan.interleaving ?? plan.outage ?? plan.failingCall ?? plan.until) continue;
    for (const keyState of server.acquired.filter(isLockCandidate))
      if (run.isTruncated && server.keyStates.includes(keyState)) truncated.push(keyState);
      else finished.add(localSite(keyState.acquire));
  }
  return truncated.filter(({ acquire }) => !finished.has(localSite(acquire)));
}

function findUnreachedAcquires(context: AnalysisContext, traces: readonly Trace[]): Gap[] {
  const reached = new Set(traces.flatMap(({ run }) => [...run.reachedCalls]));
  return [...scanOf(context).lockCalls]
    .filter((site) => !reached.has(site))
    .filter((site) => showsLock(site, context) && !callsFunctionWithoutRedis(site, context))
    .map((site) => ({ kind: 'unreachedAcquire', site, pattern: null }));
}

/** The acquires that took no key, because their receiver or callee was not resolved. */
function findUnresolvedReceivers(context: AnalysisContext, traces: readonly Trace[]): Gap[] {
  const acquiring = new Set(
    traces.flatMap(({ server }) => server.acquired).flatMap(({ acquire }) => acquire.callStack),
  );
  const calls = scanOf(context).acquireCalls.filter(
    (call) =>
      call.type === 'CallExpression' &&
      !acquiring.has(call) &&
      context.receivers.mayHideHelper(unwrapExpression(call.callee)),
  );
  return calls.map((site) => ({ kind: 'unresolvedReceiver', site, pattern: null }));
}

/** False for a call such as `templates.create(…)`, whose callee writes conditionally but whose caller does nothing that a holder does. */
function showsLock(call: Node, context: AnalysisContext): boolean {
  if (call.type !== 'CallExpression') return true;
  const name = calledName(call);
  const caller = functionAround(call) ?? context.program;
  return (
    isVisibleAcquire(call, name) ||
    isAcquireName(name) ||
    call.arguments.some(isFunction) ||
    nodesWithin(caller, scanOf(context).releaseCalls).length > 0
  );
}

/** True for a call of the file's own `acquireRunLock(url)` that leads to no command, such as a database's advisory lock. */
function callsFunctionWithoutRedis(call: Node, context: AnalysisContext): boolean {
  if (call.type !== 'CallExpression' || call.callee.type !== 'Identifier') return false;
  const { name } = call.callee;
  const callee = bindingsIn(context.program).find((binding) => binding.name === name)?.value;
  const { lockFunctions, keyFunctions } = scanOf(context);
  return !!callee && isFunction(callee) && !lockFunctions.has(callee) && !keyFunctions.has(callee);
}

const findUnresolvedImports = ({ context, opaqueCalls }: Trace): Gap[] =>
  opaqueCalls
    .filter(({ source }) =>
      context.files.importersOf(source).some((path) => context.isUnresolved?.(path, source)),
    )
    .map((call) => ({
      kind: 'unresolvedImport',
      site: localSite(call),
      pattern: call.pattern,
      detail: call.source,
    }));
