/** Models context cancellation. A command on a cancelled context never reaches Redis. */
import { isAcquireName, isReleaseName } from 'lockproof-engine/vocabulary';
import type { Node } from '../../support/types.ts';
import type { Tree } from '../tree.ts';
import { definitionOf, resolveValue } from './definitions.ts';
import { isAnyContext, type GoFile } from './file.ts';
import { assignedValue, declares, enclosingFunction, walkScopes } from './scopes.ts';
import { sendOnChannel } from './values.ts';
import { argumentsOf, closest, field, fieldText, type Syntax } from '../syntax.ts';

const NEVER_CANCELLED = /^context\.(?:Background|TODO|WithoutCancel)\(/;
const MAKES_CONTEXT = /^(?:context\.With(?:Cancel|Deadline|Timeout)(?:Cause)?|signal\.NotifyContext)$/;

/** `ctx, cancel := context.WithTimeout(…)` */
export const makesContext = (value: Syntax | undefined): boolean =>
  value?.type === 'call_expression' && MAKES_CONTEXT.test(fieldText(value, 'function'));

/** Signals are named after the creating call, because context variables are often shadowed. */
const nameOf = (made: Syntax, tree: Tree): string => `context@${tree.idOf(made)}`;

/** Declares a context's abort signal and its cancel function. */
export function openContext(made: Syntax, { tree }: GoFile): { signal: Node; cancel: Node } {
  const name = nameOf(made, tree);
  const abort = tree.assign(
    made,
    tree.member(made, tree.name(made, name), 'aborted'),
    tree.literal(made, true),
  );
  const notify = sendOnChannel(made, name, tree.literal(made, true), tree);
  const signal = tree.object(made, [['aborted', tree.literal(made, false)]]);
  const body = tree.block(made, [tree.run(made, abort), tree.run(made, notify)]);
  return {
    signal: tree.declare(made, tree.name(made, name), signal),
    cancel: tree.fn(made, 'FunctionExpression', null, [], body),
  };
}

/** A release takes its context as a trailing abort signal. */
export function signalArgument(call: Syntax, file: GoFile): Node[] {
  const { tree } = file;
  const [context] = argumentsOf(call);
  if (!context || !isAnyContext(context, file)) return [];
  const found = context.type === 'identifier' ? resolveContext(context.text, call) : null;
  const aborted =
    found && found !== 'ended'
      ? tree.member(call, tree.name(call, nameOf(found, tree)), 'aborted')
      : tree.literal(call, found === 'ended');
  const isShared = usesRequestContext(call, file);
  const cancellable =
    !isShared && isParameter(context, file) ? callerFlag(call, tree) : tree.literal(call, isShared);
  return [
    tree.object(call, [
      ['aborted', aborted],
      ['cancellable', cancellable],
    ]),
  ];
}

const isParameter = (context: Syntax, file: GoFile): boolean => {
  const definition = definitionOf(context, file);
  return !!definition && !definition.value;
};

/** True if a call has the context of an earlier acquire, and the caller or a timeout can cancel that during the work. */
export function usesRequestContext(call: Syntax, file: GoFile): boolean {
  const [context] = argumentsOf(call);
  if (!context || !isAnyContext(context, file)) return false;
  const isCancellable = isParameter(context, file)
    ? definitionOf(context, file)?.type === 'context.Context'
    : /^context\.With(?:Timeout|Deadline)|\.Context\(\)$/.test(resolveValue(context, file).text);
  const fn = isCancellable ? closest(call, ['function_declaration', 'method_declaration']) : null;
  return (fn?.descendantsOfType('call_expression') ?? []).some((earlier) => {
    const [first] = argumentsOf(earlier);
    return (
      earlier.endIndex < call.startIndex &&
      first?.text === context.text &&
      definitionOf(first, file) === definitionOf(context, file) &&
      isAcquireCall(earlier)
    );
  });
}

const calleeName = (call: Syntax): string => field(call, 'function')?.text.replace(/.*\./s, '') ?? '';

export function isAcquireCall(call: Syntax): boolean {
  const name = calleeName(call);
  return (
    /^set(?:nx|args)/i.test(name) ||
    (isAcquireName(name) && !isReleaseName(name) && !/^(?:new|get|with)|key|value|token|id$/i.test(name))
  );
}

/** Context arguments are dropped, so this flag tells a release helper that its caller passed a cancellable one. */
const callerFlag = (at: Syntax, tree: Tree): Node =>
  tree.member(at, tree.name(at, 'caller context'), 'cancellable');

/** Sets the flag while a deferred call such as `lock.Release(ctx)` runs. */
export function withCallerContext(deferred: Syntax, statements: Node[], file: GoFile): Node[] {
  const { tree } = file;
  const releases = deferred
    .descendantsOfType('call_expression')
    .some((call) => isReleaseName(calleeName(call)) && usesRequestContext(call, file));
  const set = (value: boolean): Node =>
    tree.run(deferred, tree.assign(deferred, callerFlag(deferred, tree), tree.literal(deferred, value)));
  return releases ? [set(true), ...statements, set(false)] : statements;
}

/** True if the call's context has neither a deadline nor a way to cancel it. */
export function isNeverCancelled(call: Syntax, file: GoFile): boolean {
  const [context] = argumentsOf(call);
  return !!context && NEVER_CANCELLED.test(resolveValue(context, file).text);
}

/** True if the call's context may be cancelled before the call runs. */
export function mayBeCancelled(call: Syntax, file: GoFile): boolean {
  const [context] = argumentsOf(call);
  if (!context || isNeverCancelled(call, file)) return false;
  if (usesRequestContext(call, file)) return true;
  const found = resolveContext(context.text, call);
  if (!found) return closest(call, ['defer_statement']) !== null;
  return found === 'ended' || enclosingFunction(found)?.id !== enclosingFunction(call)?.id;
}

/** Resolves a context variable to the call that created it; null if it comes from elsewhere. */
function resolveContext(name: string, from: Syntax): Syntax | 'ended' | null {
  for (const node of walkScopes(from)) {
    if (awaitsCancellation(node, name) || awaitsCancellation(field(node, 'communication'), name))
      return 'ended';
    const value = assignedValue(node, name);
    if (value) return makesContext(value) ? value : null;
    if (declares(node, name)) return null;
  }
  return null;
}

/** `<-ctx.Done()` */
const awaitsCancellation = (node: Syntax | null, name: string): boolean => node?.text === `<-${name}.Done()`;
