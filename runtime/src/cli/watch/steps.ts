/** Attributes key operations to their client and enclosing script or transaction. MONITOR lists a script before its commands. */
import { isCommandId } from '../../scripts/replies.ts';
import { BoundedMap } from '../../testing/bounded-map.ts';
import { decodeCommand, decodeScriptCall, type Operation } from '../../testing/operations.ts';
import { MAX_CONNECTIONS, type Clients } from './clients.ts';
import type { MonitoredCommand } from './monitor-parser.ts';

export interface Origin {
  /** The address of the connection. */
  readonly by: string;
  readonly command: string;
  readonly atMs: number;
}

export interface Step extends Origin {
  readonly db: number;
  readonly operation: Operation;
  /** What the sender has checked atomically with this operation: in its script, under WATCH or by an IFEQ option. */
  readonly guard: 'value' | 'existence' | null;
  /** The values that may be the sender's token: a script's ARGV, or the operand of IFEQ. */
  readonly tokens: readonly string[];
  readonly script: ScriptRun | null;
}

export interface ScriptRun extends Origin {
  readonly tokens: readonly string[];
  /** By key id. */
  readonly guards: Map<string, Step['guard']>;
  readonly written: Set<string>;
  readonly deleted: Set<string>;
  /** It has changed a counter or a collection. */
  mutatesData: boolean;
}

export const toKeyId = (db: number, key: string): string => `${db} ${key}`;

export class StepDecoder {
  readonly #clients: Clients;
  readonly #watchedKeys = new BoundedMap<string, Set<string>>(MAX_CONNECTIONS);
  #script: ScriptRun | null = null;

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  /** Returns the script that was running, if any. */
  endScript(): ScriptRun | null {
    const script = this.#script;
    this.#script = null;
    return script;
  }

  decode({ args: [name = '', ...args], atMs, db, from }: MonitoredCommand): Step[] {
    const origin = { by: from, command: name.toUpperCase(), atMs };
    this.#updateConnection(origin, args, db);
    const script = this.#script;
    const { by, command, atMs: sentAtMs } = script ?? origin;
    return decodeCommand(origin.command, args, atMs).map((operation) => {
      const id = toKeyId(db, operation.key);
      const token = 'ifEquals' in operation ? operation.ifEquals : undefined;
      const guard =
        token !== undefined || this.#watchedKeys.get(from)?.has(id)
          ? 'value'
          : (script?.guards.get(id) ?? null);
      if (script) recordInScript(script, id, operation);
      const tokens = token === undefined ? (script?.tokens ?? []) : [token];
      return { by, command, atMs: sentAtMs, db, operation, guard, tokens, script };
    });
  }

  #updateConnection(origin: Origin, args: readonly string[], db: number): void {
    const { by, command } = origin;
    const call = decodeScriptCall(command, args);
    if (call) {
      this.#script = {
        ...origin,
        tokens: call.values.filter((value) => !isCommandId(value)),
        guards: new Map(),
        written: new Set(),
        deleted: new Set(),
        mutatesData: false,
      };
    } else if (command === 'WATCH') {
      const ids = this.#watchedKeys.get(by) ?? new Set();
      for (const key of args) ids.add(toKeyId(db, key));
      this.#watchedKeys.set(by, ids);
    } else if (command === 'EXEC' || command === 'DISCARD' || command === 'UNWATCH') {
      this.#watchedKeys.delete(by);
    } else if (command === 'CLIENT' || command === 'HELLO') {
      const index = args.findIndex((arg) => arg.toUpperCase() === 'SETNAME');
      if (index >= 0) this.#clients.rename(by, args[index + 1] ?? '');
    }
  }
}

function recordInScript(script: ScriptRun, id: string, operation: Operation): void {
  if (operation.type === 'mutate') script.mutatesData = true;
  if (operation.type === 'delete') script.deleted.add(id);
  if (operation.type !== 'read') script.written.add(id);
  else if (operation.returnsValue) script.guards.set(id, 'value');
  else if (!script.guards.has(id)) script.guards.set(id, 'existence');
}
