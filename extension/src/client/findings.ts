/** What Lockproof shows in the editor and in the Problems panel: one collection, however a finding was found. */
import { languages, Uri, workspace, type Diagnostic, type Disposable } from 'vscode';
import { LOCKPROOF, withoutPrefix } from '../protocol/names.js';
import { ruleOf, withoutDuplicates } from './duplicates.js';
import { pageOf } from './rule-pages.js';
import { readSetting } from './settings.js';

export class Findings implements Disposable {
  readonly #shown = languages.createDiagnosticCollection(LOCKPROOF);
  readonly #show = (uri: Uri) => {
    this.#update(uri);
  };

  /** Of open documents, as they are now. */
  readonly open: Layer;
  /** Of files on disk, from the last scan; out of sight while a document is open. */
  readonly scanned: Layer;

  // Our own events end here: what is shown already is not set again.
  readonly #listener = languages.onDidChangeDiagnostics(({ uris }) => {
    uris.forEach(this.#show);
  });

  readonly #settingsListener = workspace.onDidChangeConfiguration((change) => {
    if (change.affectsConfiguration(`${LOCKPROOF}.hideDuplicates`))
      [...this.open.uris(), ...this.scanned.uris()].forEach(this.#show);
  });

  /** @param extension its folder, which holds the pages that findings link to */
  constructor(extension: Uri) {
    // VS Code writes `source(code)`, so the code goes without the prefix.
    const link = (finding: Diagnostic): Diagnostic =>
      Object.assign(finding, {
        code: { value: withoutPrefix(ruleOf(finding)), target: pageOf(ruleOf(finding), extension) },
      });
    this.open = new Layer(link, this.#show);
    this.scanned = new Layer(link, this.#show);
  }

  /** How many findings of a document are left to another extension that shows them. */
  hiddenIn(uri: Uri): number {
    return this.#of(uri).length - (this.#shown.get(uri)?.length ?? 0);
  }

  /** Is this finding, as the server repeats it, among the shown ones? */
  shows(uri: Uri, finding: Diagnostic): boolean {
    const shown = this.#shown.get(uri) ?? [];
    return shown.some((other) => ruleOf(other) === ruleOf(finding) && other.range.isEqual(finding.range));
  }

  dispose(): void {
    this.#listener.dispose();
    this.#settingsListener.dispose();
    this.#shown.dispose();
  }

  #of(uri: Uri): readonly Diagnostic[] {
    return this.open.get(uri) ?? this.scanned.get(uri) ?? [];
  }

  #update(uri: Uri): void {
    const found = this.#of(uri);
    const shown = this.#shown.get(uri) ?? [];
    if (found.length === 0 && shown.length === 0) return;
    const next = readSetting('hideDuplicates', uri)
      ? withoutDuplicates(found, languages.getDiagnostics(uri))
      : found;
    if (next.length === shown.length && next.every((finding, index) => finding === shown[index])) return;
    this.#shown.set(uri, next);
  }
}

/** Findings by document, from one way of finding them. */
class Layer {
  readonly #found = new Map<string, readonly Diagnostic[]>();
  readonly #prepare: (finding: Diagnostic) => Diagnostic;
  readonly #changed: (uri: Uri) => void;

  constructor(prepare: (finding: Diagnostic) => Diagnostic, changed: (uri: Uri) => void) {
    this.#prepare = prepare;
    this.#changed = changed;
  }

  get(uri: Uri): readonly Diagnostic[] | undefined {
    return this.#found.get(uri.toString());
  }

  uris(): Uri[] {
    return [...this.#found.keys()].map((uri) => Uri.parse(uri));
  }

  set(uri: Uri, findings: readonly Diagnostic[]): void {
    this.#found.set(uri.toString(), findings.map(this.#prepare));
    this.#changed(uri);
  }

  delete(uri: Uri): void {
    if (this.#found.delete(uri.toString())) this.#changed(uri);
  }

  clear(): void {
    for (const uri of this.uris()) this.delete(uri);
  }
}
