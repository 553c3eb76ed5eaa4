/** The bundled language server as a process of its own, spoken to over standard input and output as an editor would. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  ConfigurationRequest,
  createProtocolConnection,
  DiagnosticRefreshRequest,
  DidChangeConfigurationNotification,
  DidOpenTextDocumentNotification,
  ExitNotification,
  InitializedNotification,
  InitializeRequest,
  LogMessageNotification,
  PublishDiagnosticsNotification,
  RegistrationRequest,
  ShowDocumentRequest,
  ShowMessageNotification,
  ShowMessageRequest,
  ShutdownRequest,
  StreamMessageReader,
  StreamMessageWriter,
  type Diagnostic,
  type InitializeParams,
  type InitializeResult,
  type ProtocolConnection,
  type ShowDocumentParams,
} from 'vscode-languageserver/node';
import { StatusNotification, type StatusParams } from '../../../extension/src/protocol/messages.ts';
import type { Settings } from '../../../extension/src/protocol/settings.ts';
import { until } from '../../support/until.ts';
import { OpenDocument } from './open-document.ts';

export const BUNDLE = resolve(import.meta.dirname, '../../../extension/dist/server.js');

interface Options {
  /** The server's script. */
  bundle?: string;
  nodeArguments?: string[];
  env?: NodeJS.ProcessEnv;
  locale?: string;
  trusted?: boolean;
  isExtension?: boolean;
  /** A client without optional capabilities, which names its folder by `rootUri`. */
  isMinimal?: boolean;
  /** The process whose end ends the server. */
  editor?: number;
  /** What the user has set, for all folders or by the folder's path. */
  settings?: Partial<Settings> | ((folder: string | undefined) => Partial<Settings>);
}

/** The capabilities of VS Code that the server reads. */
const CAPABILITIES: InitializeParams['capabilities'] = {
  workspace: {
    configuration: true,
    workspaceFolders: true,
    diagnostics: { refreshSupport: true },
    didChangeConfiguration: { dynamicRegistration: true },
    didChangeWatchedFiles: { dynamicRegistration: true },
  },
};

export class LanguageServer {
  readonly process: ChildProcess;
  readonly connection: ProtocolConnection;
  /** The server's log messages. */
  readonly log: string[] = [];
  readonly statuses: StatusParams[] = [];
  /** The number of requests for a new pull. */
  refreshes = 0;
  /** The last pushed diagnostics, by URI. */
  readonly published = new Map<string, Diagnostic[]>();
  /** Messages to the user, who always takes the first choice. */
  readonly messages: string[] = [];
  readonly shown: ShowDocumentParams[] = [];
  /** The settings that it asked for. */
  readonly sections = new Set<string | undefined>();
  settings: Options['settings'];
  initialized!: InitializeResult;

  private constructor({ bundle = BUNDLE, nodeArguments = [], env, settings = {} }: Options) {
    this.settings = settings;
    this.process = spawn(process.execPath, [...nodeArguments, bundle, '--stdio'], {
      stdio: ['pipe', 'pipe', 'inherit'],
      env: env ?? process.env,
    });
    const { stdout, stdin } = this.process;
    if (!stdout || !stdin) throw new Error('the server has no streams');
    this.connection = createProtocolConnection(
      new StreamMessageReader(stdout),
      new StreamMessageWriter(stdin),
    );
    this.#listen();
  }

  /** Starts the server for a window that shows the folders, and goes through the handshake. */
  static async start(folders: string | string[], options: Options = {}): Promise<LanguageServer> {
    const server = new LanguageServer(options);
    const { locale, trusted, isExtension, isMinimal } = options;
    const named = [folders]
      .flat()
      .map((folder) => ({ uri: pathToFileURL(folder).href, name: basename(folder) }));
    server.initialized = await server.connection.sendRequest(InitializeRequest.type, {
      processId: options.editor ?? process.pid,
      // oxlint-disable-next-line @typescript-eslint/no-deprecated -- the protocol still demands it
      rootUri: named[0]?.uri ?? null,
      workspaceFolders: isMinimal ? null : named,
      capabilities: isMinimal ? {} : CAPABILITIES,
      ...(locale && { locale }),
      initializationOptions: { trusted, drawsRace: isExtension },
    });
    await server.connection.sendNotification(InitializedNotification.type, {});
    return server;
  }

  #listen(): void {
    const { connection } = this;
    connection.onNotification(LogMessageNotification.type, ({ message }) => {
      this.log.push(message);
    });
    connection.onNotification(StatusNotification, (status) => {
      this.statuses.push(status);
    });
    connection.onNotification(PublishDiagnosticsNotification.type, ({ uri, diagnostics }) => {
      this.published.set(uri, diagnostics);
    });
    connection.onRequest(RegistrationRequest.type, () => undefined);
    connection.onNotification(ShowMessageNotification.type, ({ message }) => {
      this.messages.push(message);
    });
    connection.onRequest(ShowMessageRequest.type, ({ message, actions }) => {
      this.messages.push(message);
      return actions?.[0] ?? null;
    });
    connection.onRequest(ShowDocumentRequest.type, (params) => {
      this.shown.push(params);
      return { success: true };
    });
    connection.onRequest(DiagnosticRefreshRequest.type, () => {
      this.refreshes++;
    });
    connection.onRequest(ConfigurationRequest.type, ({ items }) =>
      items.map(({ section, scopeUri }) => {
        this.sections.add(section);
        return typeof this.settings === 'function' ? this.settings(scopeUri) : this.settings;
      }),
    );
    connection.listen();
  }

  statusOf({ uri }: OpenDocument): StatusParams | undefined {
    return this.statuses.findLast((status) => status.uri === uri);
  }

  /** Opens a document the way an editor does: its text need not be on disk. */
  open(folder: string, name: string, languageId: string, text: string): Promise<OpenDocument> {
    return this.openUri(pathToFileURL(join(folder, name)).href, languageId, text);
  }

  async openUri(uri: string, languageId: string, text: string): Promise<OpenDocument> {
    const document = new OpenDocument(this.connection, uri, languageId, text);
    await this.connection.sendNotification(DidOpenTextDocumentNotification.type, {
      textDocument: { uri, languageId, version: 1, text },
    });
    return document;
  }

  /** Changes the user's settings, and waits until the server asks for a new pull. */
  async configure(settings: Options['settings']): Promise<void> {
    this.settings = settings;
    await this.refreshedBy(() =>
      this.connection.sendNotification(DidChangeConfigurationNotification.type, { settings: null }),
    );
  }

  async refreshedBy(act: () => Promise<unknown>): Promise<void> {
    const before = this.refreshes;
    await act();
    await until('the server asks for a new pull', () => this.refreshes > before);
  }

  /** Ends the server as the protocol wants it; returns its exit code. */
  async stop(): Promise<number | null> {
    const exited = once(this.process, 'exit') as Promise<[number | null]>;
    await this.connection.sendRequest(ShutdownRequest.type);
    await this.connection.sendNotification(ExitNotification.type);
    const [code] = await exited;
    this.connection.dispose();
    return code;
  }
}
