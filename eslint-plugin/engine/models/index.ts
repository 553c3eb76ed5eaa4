/** Dispatches the external calls of one run to the models. */
import type { ExternalCall } from '../interpreter/run.js';
import type { Unknown, Value } from '../interpreter/values.js';
import { callAsyncStorage } from './async-context.js';
import { JobQueues } from './job-queues.js';
import { Libraries } from './libraries/index.js';
import { callOpaqueWrapper } from './opaque-wrapper.js';
import { Platform, platformMember } from './platform.js';
import { ProcessEvents } from './process-events.js';
import { Clients } from './redis/client.js';
import { readScriptFile } from './redis/script-files.js';
import { Scripts, type ScriptDefinitions } from './redis/scripts.js';
import { Server, type ServerFaults } from './redis/server.js';
import { callResultWrapper } from './result-wrappers.js';
import { callWrapper, type Wrapper } from './wrappers.js';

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

  /** True for the handle of a library's lock. */
  isLock({ id }: Value): boolean {
    return this.libraries.leases.has(id);
  }

  member(of: Unknown, name: string): Value | undefined {
    return this.libraries.member(of, name) ?? platformMember(of, name);
  }
}
