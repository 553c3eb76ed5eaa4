/** Dispatches the external calls of one run to the models. */
import type { ExternalCall } from '../interpreter/run.ts';
import type { Unknown, Value } from '../interpreter/values.ts';
import { callAsyncStorage } from './async-context.ts';
import { JobQueues } from './job-queues.ts';
import { Libraries } from './libraries/index.ts';
import { callOpaqueWrapper } from './opaque-wrapper.ts';
import { Platform, platformMember } from './platform.ts';
import { ProcessEvents } from './process-events.ts';
import { Clients } from './redis/client.ts';
import { readScriptFile } from './redis/script-files.ts';
import { Scripts, type ScriptDefinitions } from './redis/scripts.ts';
import { Server, type ServerFaults } from './redis/server.ts';
import { callResultWrapper } from './result-wrappers.ts';
import { callWrapper, type Wrapper } from './wrappers.ts';

export interface ProjectSettings {
  /** The installed major versions of clients and lock libraries, by package. */
  readonly majors?: Readonly<Record<string, number>>;
  readonly names: ProjectNames;
}

/** Names from the project's settings. */
export interface ProjectNames {
  /** Receivers that are declared to be Redis clients. */
  readonly clients: readonly string[];
  readonly wrappers: readonly Wrapper[];
  /** Parts of keys to ignore. */
  readonly ignoreKeys: readonly string[];
  /** Parts of keys that the user declares to be locks. */
  readonly lockKeys?: readonly string[];
}

export const NO_NAMES: ProjectNames = { clients: [], wrappers: [], ignoreKeys: [] };

export class Environment {
  readonly server: Server;
  readonly processEvents = new ProcessEvents();
  private readonly clients: Clients;
  private readonly libraries: Libraries;
  private readonly platform: Platform;
  private readonly jobQueues = new JobQueues();

  private readonly wrappers: readonly Wrapper[];

  constructor(faults: ServerFaults, { majors = {}, names }: ProjectSettings, scripts: ScriptDefinitions) {
    this.wrappers = names.wrappers;
    this.server = new Server(faults);
    this.clients = new Clients(this.server, new Scripts(scripts), { majors, names });
    this.libraries = new Libraries(this.server, majors);
    this.platform = new Platform(this.server);
  }

  call(call: ExternalCall): Value | undefined {
    return (
      callWrapper(this.server, this.wrappers, call) ??
      this.libraries.call(call) ??
      this.clients.call(call) ??
      callOpaqueWrapper(this.server, call) ??
      callAsyncStorage(call) ??
      callResultWrapper(call) ??
      readScriptFile(call) ??
      this.jobQueues.call(call) ??
      this.processEvents.call(call) ??
      this.platform.call(call)
    );
  }

  isKeptOutSince(eventIndex: number): boolean {
    return this.server.commands.some(
      (command) =>
        command.eventIndex >= eventIndex &&
        command.effects.some(({ kind, holder }) => kind === 'refused' || holder === 'B'),
    );
  }

  /** True for the handle of a library's lock. */
  isLock({ id }: Value): boolean {
    return this.libraries.leases.has(id);
  }

  member(of: Unknown, name: string): Value | undefined {
    return this.libraries.member(of, name) ?? platformMember(of, name);
  }
}
