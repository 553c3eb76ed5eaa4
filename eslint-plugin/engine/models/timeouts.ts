/** Models the timeouts that a program builds without a `setTimeout` of its own around the `reject`: libraries and abort signals. */
import { PROMISE_STATICS } from '../interpreter/built-in/promises.ts';
import { callValue } from '../interpreter/calls.ts';
import { pending, reject } from '../interpreter/promises.ts';
import type { ExternalCall } from '../interpreter/run.ts';
import {
  derivesFrom,
  listOf,
  nativeFunction,
  UNDEFINED,
  unknown,
  type Value,
} from '../interpreter/values.ts';
import { optionOf } from './libraries/lease.ts';

/** Their function takes a promise and a duration. */
const PACKAGES: ReadonlySet<string | null> = new Set(['p-timeout', 'promise-timeout']);

export class Timeouts {
  private readonly listeners: { readonly signal: Value; readonly listener: Value }[] = [];
  private readonly setTimer: (call: ExternalCall) => void;

  constructor(setTimer: (call: ExternalCall) => void) {
    this.setTimer = setTimer;
  }

  /** Returns undefined if the call is left to the other models. */
  call(call: ExternalCall): Value | undefined {
    const { callee, isNew, scope } = call;
    if (callee.kind === 'unknown' && PACKAGES.has(callee.module) && callee.origin !== 'member' && !isNew)
      return this.race(call);
    // In other runs, every listener is called once the request is idle.
    if (scope.run.steering.stalledCall) this.followSignal(call);
    return undefined;
  }

  private race(call: ExternalCall): Value | undefined {
    const { args, site, scope } = call;
    const [work = UNDEFINED, limit = UNDEFINED] = args;
    const timeout = pending(`timeout:${scope.activation.idAt(site)}`);
    const fail = (): Value => {
      reject(scope.run, timeout, unknown(`error@${site.range[0]}`, 'member', { name: 'Error' }));
      return UNDEFINED;
    };
    this.setTimer({
      ...call,
      args: [nativeFunction('reject', fail), optionOf('milliseconds', args) ?? limit],
    });
    return PROMISE_STATICS.race?.(listOf(timeout.id, [work, timeout]), call);
  }

  private followSignal(call: ExternalCall): void {
    const { name, self, args, site, scope } = call;
    const [event, listener] = args;
    if (self?.kind !== 'unknown') return;
    if (name === 'abort')
      for (const each of this.listeners)
        if (derivesFrom(each.signal, self)) callValue(each.listener, null, [], site, scope);
    if (!listener || name !== 'addEventListener' || event?.kind !== 'constant' || event.value !== 'abort')
      return;
    // `AbortSignal.timeout(ms)`
    if (self.name === 'timeout') this.setTimer({ ...call, args: [listener, ...self.from.slice(-1)] });
    else this.listeners.push({ signal: self, listener });
  }
}
