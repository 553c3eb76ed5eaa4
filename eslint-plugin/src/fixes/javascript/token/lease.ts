/** Swaps the runtime in for a lock that consists of an acquire, its test, and `try { … } finally { release }`. */
import { contains } from 'lockproof-engine/syntax';
import { findFailoverClient } from '../../../project/description/premises/client.ts';
import { listExpectedErrors } from '../../../project/description/premises/directives.ts';
import type { Site } from '../../../project/description/sites/index.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { suitsRuntime } from '../../../project/description/uses/key-operands.ts';
import { deletesAmongOtherWork } from '../../../project/description/uses/roles.ts';
import { functionOf, isOptionalChain } from '../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { isDropped, outcomeAt, testsOf } from '../../../semantic/flow/reply-uses.ts';
import { fileOf, sourceOf, textOf } from '../../../semantic/sources.ts';
import { nextStatement, statementsIn, statementStartingWith } from '../../../semantic/syntax/statements.ts';
import { evaluateString, keyPatternOf } from '../../../semantic/strings/evaluate.ts';
import { isUncalledParameter } from '../../../semantic/resolution/references.ts';
import { hasType } from '../../../semantic/types/infer.ts';
import { bindingOf, declaratorOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { Node, TSESTree } from '../../../support/types.ts';
import { tag, type DraftEdit } from '../../draft/index.ts';
import { clientText } from '../command/client.ts';
import { ttlOf } from '../command/operands.ts';
import { stringRef } from '../command/token-ref.ts';
import {
  block,
  ifStatement,
  indent,
  insertAt,
  lines,
  removeStatement,
  replaceRange,
  writeCall,
} from '../text/edits.ts';
import { indentWithEdits } from '../text/indent.ts';
import type { Names } from '../text/names.ts';
import { TokenPlan } from './plan.ts';
import { bindResult } from './result-binding.ts';

export interface InlineLock {
  readonly acquire: JavaScriptUse;
  readonly release: JavaScriptUse;
  readonly ttlMs: string;
  /** The statement with the acquire, and the `if` that tests it; they may be the same. */
  readonly statement: Node;
  readonly test: TSESTree.IfStatement;
  readonly work: TSESTree.TryStatement;
}

/** A lease that is never released reports a loss, so only a release in `finally` qualifies. */
export function matchInlineLock(sites: readonly Site[]): InlineLock | null {
  const [acquire, release, another] = sites.map(({ use }) => use);
  if (!acquire || !release || another || sites[0]?.partners[0] !== sites[1]) return null;
  const { call } = acquire;
  const ttlMs = matchLeaseTtl(acquire, release);
  if (!ttlMs) return null;
  const reply = replyNode(call);
  const statement = reply.type === 'AwaitExpression' ? statementStartingWith(reply) : null;
  const test =
    statement?.type === 'VariableDeclaration' && statement.kind === 'const'
      ? nextStatement(statement)
      : statement;
  if (
    !statement ||
    test?.type !== 'IfStatement' ||
    testsOf(call).at(-1)?.node !== test.test ||
    testsOf(call).length > 2
  )
    return null;
  const work = [nextStatement(test), statementsIn(test.consequent)?.[0]].find(
    (node) => node && contains(node, release.call),
  );
  return work?.type === 'TryStatement' && outcomeAt(work, call) === true && isReleasedInFinally(release, work)
    ? { acquire, release, ttlMs, statement, test, work }
    : null;
}

/** The TTL as code. Null unless a lease can take the place of both commands. */
export function matchLeaseTtl(acquire: JavaScriptUse, release: JavaScriptUse): string | null {
  if (acquire.role !== 'acquire' || release.role !== 'release') return null;
  if (deletesAmongOtherWork(release.command, release.key)) return null;
  const ttl = ttlOf(acquire);
  if (!ttl?.suitsLease || !isPlainAcquire(acquire) || !hasPlainKey(acquire)) return null;
  const isDirect = [acquire, release].every(
    ({ command, wrappers }) => command.receiver && wrappers.length === 0,
  );
  return isDirect && clientText(acquire) === clientText(release) ? ttl.text : null;
}

/** True if the `finally` always releases, and drops the reply. An owner check goes with the command. */
export function isReleasedInFinally({ call, guard }: JavaScriptUse, work: TSESTree.TryStatement): boolean {
  if (guard && (!guard.removable || guard.test.node.parent !== guard.branch)) return false;
  return (guard?.branch ?? replyNode(call).parent)?.parent === work.finalizer && isDropped(call);
}

/** True for a SET NX that the runtime's acquire can replace without losing an effect, an option, a comment or a type error that is expected. */
export function isPlainAcquire({ command: { options }, call, key, value }: JavaScriptUse): boolean {
  const hasPlainOptions = options.nx && !options.get && !options.hidden;
  const isPlainCall = !isOptionalChain(call) && sourceOf(call).getCommentsInside(call).length === 0;
  if (listExpectedErrors(fileOf(call), call.range).length > 0 || findFailoverClient(call)) return false;
  return hasPlainOptions && isPlainCall && suitsRuntime(key) && !!value && isPure(value);
}

/** True if every key that the project passes is shown to be one that a lease takes. */
export const hasPlainKey = ({ key }: JavaScriptUse): boolean =>
  hasType(key, 'string', 'number') || isUncalledParameter(key);

/** True if the old value has no reader but the two commands, so that the lease's own token can take its place. */
export function isValuePrivate({ acquire, release }: InlineLock): boolean {
  const variable = acquire.value && bindingOf(acquire.value);
  const isLocal = variable && variable.scope.variableScope.block.type !== 'Program' && declaratorOf(variable);
  return (
    !isLocal ||
    readsOf(variable).every((read) =>
      [acquire.call, release.call, release.guard?.test.node].some((part) => part && contains(part, read)),
    )
  );
}

/** @param options further ones for the acquire, as code */
export function carryInLease(
  { acquire, release, ttlMs, statement }: InlineLock,
  options: readonly string[] = [],
): TokenPlan {
  const plan = new TokenPlan();
  const { call } = acquire;
  const name = bindResult(plan, { call, readers: [release.call], wanted: ['lease', 'lockLease'] });
  const code = writeTryAcquire(plan.names, acquire, ttlMs, options);
  plan.edits.push(...tag({ kind: 'compare', acquires: [] }, [replaceRange(statement, call.range, code)]));
  plan.refs.set(release, { ...stringRef(name), isLease: true });
  plan.changesValue = true;
  return plan;
}

export function writeTryAcquire(
  names: Names,
  acquire: JavaScriptUse,
  ttlMs: string,
  options: readonly string[] = [],
): string {
  const args = [clientText(acquire), textOf(acquire.key), [writeTtlOption(ttlMs), ...options]];
  return writeCall(names.import(acquire.call, 'tryAcquireLease'), args);
}

const writeTtlOption = (ttlMs: string): string => (ttlMs === 'ttlMs' ? ttlMs : `ttlMs: ${ttlMs}`);

/**
 * Moves the work into `withLock`, which also renews the lease.
 * @param options further ones for `withLock`, as code
 */
export function wrapInWithLock(
  { acquire, release, ttlMs, statement, test, work }: InlineLock,
  options: readonly string[],
  writeChecks: (names: Names, lease: string) => DraftEdit[],
): TokenPlan | null {
  const fn = functionOf(work);
  const cleanup = (release.guard?.removable?.length ?? 0) + 1;
  const guard = release.guard?.branch;
  if (
    statementsIn(fn?.body)?.at(-1) !== work ||
    fn?.generator ||
    work.handler ||
    test.alternate ||
    work.finalizer?.body.length !== cleanup
  )
    return null;
  if (
    guard &&
    (guard.type !== 'IfStatement' || guard.alternate || (statementsIn(guard.consequent)?.length ?? 1) > 1)
  )
    return null;
  const busy = (statementsIn(test.consequent) ?? [test.consequent]).map(textOf);
  if (
    busy.some((code) => code.includes('\n')) ||
    !isPure(acquire.key) ||
    work.block.loc.start.line === work.block.loc.end.line
  )
    return null;
  const plan = new TokenPlan();
  const { names } = plan;
  const error = names.declare(test, 'error', 'lockError');
  const key = textOf(acquire.key);
  const name = names.declare(work, 'lease', 'lockLease');
  const checks = writeChecks(names, name);
  const call = `${names.import(work, 'withLock')}(${clientText(acquire)}, ${key}, { ${[writeTtlOption(ttlMs), ...options].join(', ')} }, async (${checks.length > 0 ? name : ''}) => {`;
  const isOther = `!(${error} instanceof ${names.import(work, 'LockBusyError')}) || ${error}.key !== ${/[a-z]/i.test(keyPatternOf(evaluateString(acquire.key))) ? key : `String(${key})`}`;
  const [start, end] = work.block.range;
  const edits = [
    ...[...new Set([statement, test])].map((node) => removeStatement(node)),
    insertAt(work, start + 1, lines('', indent(`return await ${call}`))),
    ...indentWithEdits(work, [start, end - 1], checks),
    replaceRange(
      work,
      [end - 1, work.range[1]],
      lines('\t});', block(`} catch (${error})`, ifStatement(work, isOther, `throw ${error};`, 1), ...busy)),
    ),
  ];
  plan.edits.push(...tag('other', edits));
  plan.caveats.push({ change: 'renews' });
  plan.changesValue = true;
  return plan;
}
