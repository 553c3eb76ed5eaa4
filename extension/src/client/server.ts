/** Starts, monitors and restarts the window's language server. */
import {
  commands,
  EventEmitter,
  l10n,
  Uri,
  window,
  workspace,
  type Event,
  type ExtensionContext,
  type LogOutputChannel,
} from 'vscode';
import { State, type LanguageClient, type NotificationType } from 'vscode-languageclient/node';
import {
  PlannedRaceNotification,
  ProgressNotification,
  SaveRequest,
  ScanUpdateNotification,
  StatusNotification,
  TrustedNotification,
  type StatusParams,
  type WorkProgress,
} from '../protocol/messages.ts';
import type { Findings } from './findings.ts';
import { createClient } from './language-client.ts';
import { LOCKPROOF } from '../protocol/names.ts';

export class Server {
  readonly #context: ExtensionContext;
  readonly #log: LogOutputChannel;
  readonly #findings: Findings;
  #client: LanguageClient;
  #restarting: Promise<void> = Promise.resolve();
  readonly #changed = new EventEmitter<State>();
  /** The emitters of the server's notifications, by method. Their listeners outlive the client, which a restart replaces. */
  readonly #relays = new Map<string, EventEmitter<unknown>>();
  readonly #statuses = new Map<string, StatusParams>();

  readonly onDidChangeState = this.#changed.event;
  /** The server has checked an open document. */
  readonly onDidCheck = this.#relay(StatusNotification);
  readonly onDidUpdateScan = this.#relay(ScanUpdateNotification);
  readonly onDidPlan = this.#relay(PlannedRaceNotification);
  readonly onDidProgress: Event<WorkProgress> = this.#relay(ProgressNotification);

  constructor(context: ExtensionContext, log: LogOutputChannel, findings: Findings) {
    this.#context = context;
    this.#log = log;
    this.#findings = findings;
    this.#client = this.#create();
    context.subscriptions.push(
      this.onDidCheck((status) => this.#statuses.set(status.uri, status)),
      workspace.onDidCloseTextDocument(({ uri }) => this.#statuses.delete(uri.toString())),
      workspace.onDidGrantWorkspaceTrust(() => {
        if (this.#client.isRunning()) void this.#client.sendNotification(TrustedNotification);
      }),
    );
  }

  /** Requests wait for a starting server, and fail for a stopped one. */
  get client(): LanguageClient {
    return this.#client;
  }

  statusOf(uri: string): StatusParams | undefined {
    return this.#statuses.get(uri);
  }

  /** Does not block activation. The client itself logs and shows a failed start. */
  start(): void {
    this.#client.start().catch(() => undefined);
  }

  /** Creates a new client, because one whose start has failed cannot start again. */
  restart(): Promise<void> {
    this.#restarting = this.#restarting.then(async () => {
      await this.stop();
      this.#client = this.#create();
      this.start();
    });
    return this.#restarting;
  }

  /** Waits for a pending start, because a starting client cannot be stopped. */
  async stop(): Promise<void> {
    const client = this.#client;
    if (client.state === State.Starting) await client.start().catch(() => undefined);
    if (client.state === State.Running) await client.stop().catch(() => undefined);
  }

  #relay<Params>({ method }: NotificationType<Params>): Event<Params> {
    const emitter = new EventEmitter<Params>();
    this.#relays.set(method, emitter);
    return emitter.event;
  }

  #create(): LanguageClient {
    const client = createClient(this.#context, this.#log, this.#findings, () => void askToRestart());
    client.onDidChangeState(({ newState }) => {
      this.#changed.fire(newState);
    });
    for (const [method, emitter] of this.#relays) client.onNotification(method, emitter.fire.bind(emitter));
    client.onRequest(SaveRequest, ({ uris }) => saveEdits(uris));
    return client;
  }
}

async function saveEdits(uris: readonly string[]): Promise<boolean> {
  const wanted = new Set(uris.map((uri) => Uri.parse(uri).toString()));
  const edited = workspace.textDocuments.filter(({ uri, isDirty }) => isDirty && wanted.has(uri.toString()));
  return (await Promise.all(edited.map(async (document) => document.save()))).every(Boolean);
}

/** The server stays down until the user restarts it. */
async function askToRestart(): Promise<void> {
  const restart = l10n.t('Restart');
  const output = l10n.t('Show Output');
  const message = l10n.t('The Lockproof server crashed repeatedly and will not be restarted.');
  const choice = await window.showErrorMessage(message, restart, output);
  if (choice === restart) await commands.executeCommand(`${LOCKPROOF}.restartServer`);
  if (choice === output) await commands.executeCommand(`${LOCKPROOF}.showOutput`);
}
