/**
 * The events and schedules of a process that is run for its whole life. Other runs call each handler once, in no order, which would
 * let a follower hear that it was elected.
 */
import { BACKGROUND, registersExitHook } from '../interpreter/background.ts';
import { callValue } from '../interpreter/calls.ts';
import { functionsIn } from '../interpreter/external-calls.ts';
import { ignoreThrown } from '../interpreter/flow.ts';
import type { ExternalCall } from '../interpreter/run.ts';
import { bool, UNDEFINED, unknown, type Value } from '../interpreter/values.ts';
import { isSchedulerName } from '../knowledge/concurrency.ts';
import type { Node } from '../syntax.ts';

const SUBSCRIBES = /^(?:on|once|addListener)$/;

/** The platform model calls these handlers at once. */
const CONNECTS = /^(?:connect|ready)$/;

const EXIT = Symbol('exit');

type Listener = (args: readonly Value[]) => void;

export class ProcessEvents {
  private readonly listeners = new Map<unknown, Map<Node, Listener>>();

  call({ scope, site, name, args, self }: ExternalCall): Value | undefined {
    const { run, activation } = scope;
    if (!run.steering.process) return undefined;
    const [first, ...rest] = args;
    const event = first?.kind === 'constant' ? first.value : undefined;
    // If the run has met no listener at all, they are in code that it does not know.
    if (name === 'emit' && [...this.listeners.keys()].some((key) => key !== EXIT))
      return this.emit(event, rest);
    const [handler] = functionsIn(args);
    if (!handler) return undefined;
    const listener: Listener = (given) => {
      ignoreThrown(() => callValue(handler, null, given, site, scope, BACKGROUND));
    };
    if (isSchedulerName(name)) {
      run.scheduler.timer(null, true, true, () => {
        listener([]);
      });
      return unknown(activation.idAt(site), 'member', { name });
    }
    if (!SUBSCRIBES.test(name) || CONNECTS.test(String(event))) return undefined;
    const key = registersExitHook(site) ? EXIT : event;
    this.listeners.set(key, new Map(this.listeners.get(key)).set(site, listener));
    return self ?? UNDEFINED;
  }

  private emit(event: unknown, args: readonly Value[]): Value {
    const listeners = this.listeners.get(event);
    for (const listener of listeners?.values() ?? []) listener(args);
    return bool(!!listeners);
  }

  /** Calls the hooks that were registered for the end of the process. */
  exit(): void {
    this.emit(EXIT, []);
  }
}
