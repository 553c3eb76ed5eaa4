/** Chooses the call that request B repeats. */
import { callStack } from '../../../explore/call-stack.ts';
import type { Overlap } from '../../../explore/plan.ts';
import { stepIndexOf } from '../../../explore/trace-queries.ts';
import { ERROR_NAME } from '../../../interpreter/external-calls.ts';
import type { Activation } from '../../../interpreter/scope.ts';
import type { Value } from '../../../interpreter/values.ts';
import {
  isAmbiguousRegistration,
  isIterationName,
  isOneShotName,
  isRegistrationName,
} from '../../../knowledge/concurrency.ts';
import { isDetached } from '../../../lock/promise-use.ts';
import { isSpeltFrom } from '../../../lock/stored-value.ts';
import type { Command } from '../../../models/redis/server.ts';
import { boundNames, functionName, isFunction, lastName, unwrapExpression } from '../../../syntax.ts';
import type { KeyContext } from '../../context.ts';

export interface RepeatedCall {
  readonly repeats: Overlap['repeats'];
  /** The outside call that acquires. */
  readonly call: Activation;
  /** True if external code is known to make this call for each request, job or tick. */
  readonly isHandler: boolean;
  /** The callbacks between `call` and the lock, which external code may call more than once. */
  readonly callbacks: readonly Activation[];
}

/**
 * The innermost handler that contains both the acquire and the release, or else the outermost call from outside. Null for code that runs at
 * load time.
 */
export function findRepeatedCall(
  { baselineTrace, keyState: { acquire, key } }: Pick<KeyContext, 'baselineTrace' | 'keyState'>,
  release: Command | undefined,
): RepeatedCall | null {
  const outside = callStack(acquire).filter(({ repeat }) => repeat);
  const step = stepIndexOf(baselineTrace, acquire);
  if (!release || stepIndexOf(baselineTrace, release) !== step) {
    const call = outside.at(-1);
    return call ? { repeats: { step }, call, isHandler: false, callbacks: [] } : null;
  }
  const shared = outside.filter((call) => callStack(release).includes(call));
  const handler = shared.find((call) => isHandler(call, key));
  const call = handler ?? shared.at(-1);
  if (!call) return null;
  const callbacks = shared.slice(0, shared.indexOf(call));
  return { repeats: { depth: call.depth }, call, isHandler: !!handler, callbacks };
}

function isHandler({ site, fn }: Activation, key: Value): boolean {
  // `descriptor.value = async function () { … }`
  if (site?.type === 'MemberExpression') return true;
  if (!fn || (site?.type !== 'CallExpression' && site?.type !== 'NewExpression')) return false;
  const name = lastName(unwrapExpression(site.callee));
  const parameters = fn.params.flatMap(boundNames);
  if (ERROR_NAME.test(parameters[0] ?? '')) return false;
  const isPartOfRequest =
    isAmbiguousRegistration(name) &&
    site.arguments[0]?.type !== 'Literal' &&
    (site.parent.type === 'AwaitExpression' ||
      site.parent.type === 'ReturnStatement' ||
      isFunction(site.parent));
  if (isPartOfRequest) return false;
  if (isRegistrationName(name) || isRegistrationName(functionName(fn))) return true;
  // An argument beside the callback may be what its parameter is looked up by: `loadOrder(id, (order) => …)`.
  const hasOtherInput = site.arguments.some(
    ({ type }) => type === 'Identifier' || type === 'MemberExpression',
  );
  const isOwnParameter = (part: Value): boolean =>
    part.kind === 'unknown' && part.origin === 'parameter' && parameters.includes(part.name);
  return !isIterationName(name) && !hasOtherInput && isSpeltFrom(key, isOwnParameter);
}

/** True if external code gets a callback and the program does not wait for it, so that it may be called any number of times. */
export function mayBeRegistered({ site, fn }: Activation): boolean {
  if (site?.type !== 'CallExpression' || !isDetached(site)) return false;
  const name = lastName(unwrapExpression(site.callee));
  const [first = ''] = boundNames(fn?.params[0] ?? null);
  return !isOneShotName(name) && !isIterationName(name) && !ERROR_NAME.test(first);
}
