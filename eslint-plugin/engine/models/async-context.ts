/** Models `AsyncLocalStorage`. A store belongs to the call that `run` makes, and to everything that this call starts. */
import { callValue } from '../interpreter/calls.ts';
import type { ExternalCall } from '../interpreter/run.ts';
import { Activation, Scope } from '../interpreter/scope.ts';
import type { Value } from '../interpreter/values.ts';

/** The frames of `run`, each with the id of its storage. */
const contexts = new WeakMap<Activation, { readonly storage: string; readonly store: Value }>();

/** Returns undefined for other calls, and for a store that code outside this run has set. */
export function callAsyncStorage({ self, name, args, site, scope }: ExternalCall): Value | undefined {
  if (self?.kind !== 'unknown' || self.path.at(-2) !== 'AsyncLocalStorage') return undefined;
  const { activation } = scope;
  if (name === 'getStore') return findStore(self.id, activation);
  const [store, callback, ...rest] = args;
  if (name !== 'run' || !store || callback?.kind !== 'function') return undefined;
  const frame = new Activation(activation.module, self, null, { caller: activation, site });
  contexts.set(frame, { storage: self.id, store });
  return (frame.result = callValue(callback, null, rest, site, new Scope(scope, frame)));
}

function findStore(storage: string, call: Activation): Value | undefined {
  const context = contexts.get(call);
  if (context?.storage === storage) return context.store;
  return call.caller ? findStore(storage, call.caller) : undefined;
}
