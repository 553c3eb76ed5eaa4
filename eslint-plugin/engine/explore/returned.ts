/** Finds the functions that an entry returns for its caller to invoke later. */
import type { Value } from '../interpreter/values.ts';
import type { ReturnedStep } from './plan.ts';
import { scanOf } from './prescan/scanned-files.ts';
import type { Trace } from './trace.ts';

/** The lock functions in the last step's result: `const release = await acquire(key)`. */
export function returnedBy(trace: Trace): ReturnedStep[] {
  const { plan, stepResults, commands, run } = trace;
  const result = stepResults[plan.steps.length - 1]?.result;
  // After `return this` or a factory that holds no lock, the methods are already entries of their own.
  const isServed = [...run.services.values()].some(
    (service) => service === result || (commands.length === 0 && haveSameClass(service, result)),
  );
  if (isServed) return [];
  // `return [release, error]`
  if (result?.kind === 'list')
    return result.items.flatMap((value, item) =>
      lockFunctionsIn(value, trace).map((step) => ({ ...step, item })),
    );
  return lockFunctionsIn(result, trace);
}

/** True if both are instances of one class. */
export const haveSameClass = (a: Value, b: Value | undefined): boolean =>
  a.kind === 'object' && b?.kind === 'object' && a.proto !== null && a.proto === b.proto;

function lockFunctionsIn(result: Value | undefined, { events, context }: Trace): ReturnedStep[] {
  const isLockFunction = (value: Value | undefined): boolean =>
    value?.kind === 'function' && scanOf(context).lockFunctions.has(value.node);
  // `release.extend = () => …; return release`
  if (result?.kind === 'function')
    return [[null, result] as const, ...result.properties].flatMap(([returned, value]) =>
      isLockFunction(value) ? [{ returned }] : [],
    );
  // `descriptor.value = async function () { … }; return descriptor`
  if (result?.kind === 'unknown')
    return events.flatMap(({ kind, id, name, values }) =>
      kind === 'write' && id.startsWith(`${result.id}.${name}=`) && isLockFunction(values[0])
        ? [{ returned: name }]
        : [],
    );
  // `module.exports = (app) => class extends app.Controller { … }`
  const instance = result?.kind === 'class' ? result.prototype : result;
  if (instance?.kind !== 'object') return [];
  // The methods of `return new Handle(key, token)` have this lock's key and token.
  const { properties } = instance === result && instance.proto?.kind === 'object' ? instance.proto : instance;
  return [...properties].flatMap(([name, value]) => (isLockFunction(value) ? [{ returned: name }] : []));
}
