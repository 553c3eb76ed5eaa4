/** Finds the functions that an entry returns for its caller to invoke later. */
import type { Value } from '../interpreter/values.js';
import type { Node } from '../syntax.js';
import type { ReturnedStep, Trace } from './trace.js';

/** Functions that an entry hands back for later: `const release = await acquire(key)`. */
export function returnedBy(
  { plan, stepResults, events, commands, run }: Trace,
  leading: ReadonlySet<Node>,
): ReturnedStep[] {
  const result = stepResults[plan.steps.length - 1]?.result;
  // `return this`, `return new Client(options)`: where it holds no lock yet, its methods are entries by themselves.
  const isServed = [...run.services.values()].some(
    (service) => service === result || (commands.length === 0 && isAlike(service, result)),
  );
  if (isServed) return [];
  // `return [release, error]`
  if (result?.kind === 'list')
    return result.items.flatMap((value, item) =>
      within(value, events, leading).map((step) => ({ ...step, item })),
    );
  return within(result, events, leading);
}

/** Are both made by the same class? */
const isAlike = (a: Value, b: Value | undefined): boolean =>
  a.kind === 'object' && b?.kind === 'object' && a.proto !== null && a.proto === b.proto;

function within(
  result: Value | undefined,
  events: Trace['events'],
  leading: ReadonlySet<Node>,
): ReturnedStep[] {
  const isLeading = (value: Value | undefined): boolean =>
    value?.kind === 'function' && leading.has(value.node);
  // `release.extend = () => …; return release`
  if (result?.kind === 'function')
    return [[null, result] as const, ...result.properties].flatMap(([returned, value]) =>
      isLeading(value) ? [{ returned }] : [],
    );
  // `descriptor.value = async function () { … }; return descriptor`
  if (result?.kind === 'unknown')
    return events.flatMap(({ kind, id, name, values }) =>
      kind === 'write' && id.startsWith(`${result.id}.${name}=`) && isLeading(values[0])
        ? [{ returned: name }]
        : [],
    );
  // `module.exports = (app) => class extends app.Controller { … }`
  const made = result?.kind === 'class' ? result.prototype : result;
  if (made?.kind !== 'object') return [];
  // `return new Handle(key, token)`: its methods know the key and the token of this lock.
  const { properties } = made === result && made.proto?.kind === 'object' ? made.proto : made;
  return [...properties].flatMap(([name, value]) => (isLeading(value) ? [{ returned: name }] : []));
}
