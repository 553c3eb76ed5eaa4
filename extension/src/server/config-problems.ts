/** Shows a mistake in `lockproof.config.json` as a diagnostic of that file, because it removes all findings. */
import { DiagnosticSeverity, type Connection, type Range } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { LOCKPROOF } from '../protocol/names.ts';
import type { ConfigMistake } from './analysis/types.ts';
import { readOrEmpty } from './cli.ts';
import type { Texts } from './texts.ts';

export class ConfigProblems {
  readonly #connection: Connection;
  readonly #uriOf: (path: string) => string;
  /** By configuration file: its mistake, and the sources whose analysis has failed on it. */
  readonly #shown = new Map<string, { readonly message: string; readonly sources: Set<string> }>();

  constructor(connection: Connection, uriOf: (path: string) => string) {
    this.#connection = connection;
    this.#uriOf = uriOf;
  }

  update(source: string, mistake: ConfigMistake | undefined, texts: Texts): void {
    for (const [path, { sources }] of this.#shown)
      if (path !== mistake?.path && sources.has(source)) this.#hide(path);
    if (!mistake) return;
    if (this.#shown.get(mistake.path)?.message !== mistake.message) this.#show(mistake, texts);
    this.#shown.get(mistake.path)?.sources.add(source);
  }

  /** After a change to the configuration. The next analysis shows a mistake that remains. */
  clear(): void {
    for (const path of this.#shown.keys()) this.#hide(path);
  }

  #show({ path, message, isTolerated }: ConfigMistake, texts: Texts): void {
    this.#shown.set(path, { message, sources: new Set() });
    const diagnostic = {
      source: LOCKPROOF,
      severity: DiagnosticSeverity.Error,
      message: isTolerated ? message : texts.invalidConfig(message),
      range: locateMistake(readOrEmpty(path), message),
    };
    void this.#connection.sendDiagnostics({ uri: this.#uriOf(path), diagnostics: [diagnostic] });
  }

  #hide(path: string): void {
    this.#shown.delete(path);
    void this.#connection.sendDiagnostics({ uri: this.#uriOf(path), diagnostics: [] });
  }
}

/** Heuristic: the last key of the path that the message quotes, as in `"rules.no-such-rule"`; otherwise the file's start. */
function locateMistake(text: string, message: string): Range {
  const key = `"${/([^".[\]]+)(?:\[\d+\])*"/.exec(message.slice(message.indexOf('"')))?.[1] ?? ''}"`;
  const start = text.indexOf(key);
  const document = TextDocument.create('', '', 0, text);
  return { start: document.positionAt(start), end: document.positionAt(start < 0 ? 1 : start + key.length) };
}
