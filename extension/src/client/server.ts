/** The language server of this window: one process, started, watched and restarted here. */
import { EventEmitter, workspace, type ExtensionContext, type LogOutputChannel } from 'vscode';
import { State, type LanguageClient } from 'vscode-languageclient/node';
import {
  ScanUpdateNotification,
  StatusNotification,
  TrustedNotification,
  type ScanUpdate,
  type StatusParams,
} from '../protocol/messages.js';
import type { Findings } from './findings.js';
import { createClient } from './language-client.js';

export class Server {
  readonly #context: ExtensionContext;
  readonly #log: LogOutputChannel;
  readonly #findings: Findings;
  #client: LanguageClient;
  #restarting: Promise<void> = Promise.resolve();
  readonly #changed = new EventEmitter<State>();
  readonly #checked = new EventEmitter<void>();
  readonly #scanUpdated = new EventEmitter<ScanUpdate>();
  readonly #statuses = new Map<string, StatusParams>();
  readonly #gaveUp = new EventEmitter<void>();

  /** The server starts, runs, or ended. */
  readonly onDidChangeState = this.#changed.event;
  /** The server has checked an open document. */
  readonly onDidCheck = this.#checked.event;
  readonly onDidUpdateScan = this.#scanUpdated.event;
  /** The server ended again and again, and is left alone until it is restarted by hand. */
  readonly onDidGiveUp = this.#gaveUp.event;

  constructor(context: ExtensionContext, log: LogOutputChannel, findings: Findings) {
    this.#context = context;
    this.#log = log;
    this.#findings = findings;
    this.#client = this.#create();
    context.subscriptions.push(
      workspace.onDidCloseTextDocument(({ uri }) => this.#statuses.delete(uri.toString())),
      workspace.onDidGrantWorkspaceTrust(() => {
        if (this.#client.isRunning()) void this.#client.sendNotification(TrustedNotification.type);
      }),
    );
  }

  get state(): State {
    return this.#client.state;
  }

  /** For requests; they wait for a server that is starting, and fail when it ended. */
  get client(): LanguageClient {
    return this.#client;
  }

  statusOf(uri: string): StatusParams | undefined {
    return this.#statuses.get(uri);
  }

  /** Not to be waited for in `activate`. A failed start is logged and shown by the client itself. */
  start(): void {
    this.#client.start().catch(() => undefined);
  }

  /** A new server for the old one, whatever state that is in: a client whose start failed never starts again. */
  restart(): Promise<void> {
    this.#restarting = this.#restarting.then(async () => {
      await this.stop();
      this.#client = this.#create();
      this.start();
    });
    return this.#restarting;
  }

  /** Ends the server, if need be once it has started. */
  async stop(): Promise<void> {
    const client = this.#client;
    if (client.state === State.Starting) await client.start().catch(() => undefined);
    if (client.state === State.Running) await client.stop().catch(() => undefined);
  }

  #create(): LanguageClient {
    const client = createClient(this.#context, this.#log, this.#findings, () => {
      this.#gaveUp.fire();
    });
    client.onDidChangeState(({ newState }) => {
      this.#changed.fire(newState);
    });
    client.onNotification(StatusNotification.type, (status) => {
      this.#statuses.set(status.uri, status);
      this.#checked.fire();
    });
    client.onNotification(ScanUpdateNotification.type, (update) => {
      this.#scanUpdated.fire(update);
    });
    return client;
  }
}
