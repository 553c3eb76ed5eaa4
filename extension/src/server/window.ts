/** The editor's window: its folders, language, capabilities, trust and settings. */
import { basename } from 'node:path';
import { languageOf } from '../../../eslint-plugin/src/support/text.ts';
import {
  DidChangeConfigurationNotification,
  DidChangeWatchedFilesNotification,
  MessageType,
  ShowMessageNotification,
  WatchKind,
  type ClientCapabilities,
  type Connection,
  type FileEvent,
  type InitializeParams,
} from 'vscode-languageserver/node';
import { isInstalled, SOURCE_FILES } from '../protocol/languages.ts';
import { TrustedNotification, type InitializationOptions } from '../protocol/messages.ts';
import { LOCKPROOF } from '../protocol/names.ts';
import { DEFAULT_SETTINGS, type Settings } from '../protocol/settings.ts';
import { debounced } from './debounced.ts';
import { EslintLevelReader, type EslintAnswer } from './eslint/levels.ts';
import { folderOf, pathOf, type Folder } from './folders.ts';
import { readSettings } from './settings.ts';
import { textsIn, type Language, type Texts } from './texts.ts';

/** A change of branch touches many files at once. */
const SETTLE_MS = 300;

/** Files that can change the result of any other. */
const CONFIGURATION = /^(?:eslint\.config\.|\.eslintrc|(?:package|lockproof\.config|[jt]sconfig.*)\.json$)/;

const WATCHERS = [
  { globPattern: SOURCE_FILES },
  { globPattern: '**/{*.json,.eslintrc*,.gitignore,go.mod}' },
  // A renamed or deleted folder is reported without its files.
  { globPattern: '**/*', kind: WatchKind.Create | WatchKind.Delete },
];

interface Hooks {
  readonly onSettingsChanged: () => void;
  readonly onFilesChanged: (paths: readonly string[]) => void;
}

export class Window {
  folders: readonly Folder[] = [];
  language: Language = 'en';
  texts: Texts = textsIn('en');
  /** The client is our VS Code extension. */
  isExtension = false;
  readonly connection: Connection;
  readonly #hooks: Hooks;
  /** By the URI of a folder, or undefined for the files outside all folders. */
  readonly #settings = new Map<string | undefined, Promise<Settings>>();
  readonly #eslint: EslintLevelReader;
  readonly #warnings = new Set<string>();
  #capabilities: ClientCapabilities = {};
  isTrusted = false;
  readonly #reloadSoon = debounced(SETTLE_MS, () => {
    this.#settings.clear();
    this.#eslint.clear();
    this.#hooks.onSettingsChanged();
  });

  constructor(connection: Connection, hooks: Hooks) {
    this.connection = connection;
    this.#hooks = hooks;
    this.#eslint = new EslintLevelReader((line) => {
      connection.console.warn(line);
    }, hooks.onSettingsChanged);
  }

  /** A client that cannot be asked to pull again would miss changes in other files, so it gets pushes too. */
  get pullsDiagnostics(): boolean {
    return this.#capabilities.workspace?.diagnostics?.refreshSupport === true;
  }

  initialize(params: InitializeParams): void {
    // oxlint-disable-next-line @typescript-eslint/no-deprecated -- all that a client without workspace folders sends
    const { workspaceFolders, rootUri, capabilities, locale } = params;
    const { trusted, drawsRace } = (params.initializationOptions ?? {}) as InitializationOptions;
    this.folders = toFolders(workspaceFolders?.length ? workspaceFolders : [{ uri: rootUri ?? '' }]);
    this.language = languageOf(locale);
    this.texts = textsIn(this.language);
    this.isExtension = drawsRace === true;
    this.#capabilities = capabilities;
    this.isTrusted = trusted === true;
  }

  /** Subscribes to the changes that the editor can report. */
  subscribe(): void {
    const { workspace } = this.#capabilities;
    const { client } = this.connection;
    if (workspace?.workspaceFolders) {
      this.connection.workspace.onDidChangeWorkspaceFolders(({ added, removed }) => {
        const gone = new Set(removed.map(({ uri }) => uri));
        this.folders = [...this.folders.filter(({ uri }) => !gone.has(uri)), ...toFolders(added)];
        this.#reloadSoon();
      });
    }
    if (workspace?.didChangeConfiguration?.dynamicRegistration)
      void client.register(DidChangeConfigurationNotification.type, { section: LOCKPROOF });
    if (workspace?.didChangeWatchedFiles?.dynamicRegistration)
      void client.register(DidChangeWatchedFilesNotification.type, { watchers: WATCHERS });
    this.connection.onDidChangeConfiguration(() => {
      this.#reloadSoon();
    });
    this.connection.onDidChangeWatchedFiles(({ changes }) => {
      this.#handleFileEvents(changes);
    });
    this.connection.onNotification(TrustedNotification, () => {
      this.isTrusted = true;
      this.#reloadSoon();
    });
  }

  settingsOf(path: string): Promise<Settings> {
    if (!this.#capabilities.workspace?.configuration) return Promise.resolve(DEFAULT_SETTINGS);
    const scopeUri = folderOf(path, this.folders)?.uri;
    const item = { section: LOCKPROOF, ...(scopeUri && { scopeUri }) };
    const settings =
      this.#settings.get(scopeUri) ??
      this.connection.workspace.getConfiguration(item).then(readSettings, () => DEFAULT_SETTINGS);
    this.#settings.set(scopeUri, settings);
    return settings;
  }

  async eslintLevelsOf(path: string, isExact: boolean): Promise<EslintAnswer> {
    return this.isTrusted ? this.#eslint.read(path, isExact) : null;
  }

  warnOnce(message: string): void {
    if (this.#warnings.has(message)) return;
    this.#warnings.add(message);
    void this.connection.sendNotification(ShowMessageNotification.type, {
      type: MessageType.Warning,
      message,
    });
  }

  #handleFileEvents(events: readonly FileEvent[]): void {
    const paths = events.flatMap(({ uri }) => pathOf(uri) ?? []);
    if (paths.some((path) => CONFIGURATION.test(basename(path)))) this.#reloadSoon();
    const own = paths.filter((path) => !isInstalled(path));
    if (own.length > 0) this.#hooks.onFilesChanged(own);
  }
}

const toFolders = (folders: readonly { uri: string }[]): Folder[] =>
  folders.flatMap(({ uri }) => {
    const path = pathOf(uri);
    return path ? [{ uri, path }] : [];
  });
