/** Merges the findings of open documents and of the scan into one diagnostic collection. */
import { languages, Uri, type Diagnostic, type Disposable } from 'vscode';
import { LOCKPROOF, withoutPrefix } from '../protocol/names.ts';
import { ruleOf, withoutDuplicates } from './duplicates.ts';
import { pageOf } from './rule-pages.ts';

export class Findings implements Disposable {
  readonly #shown = languages.createDiagnosticCollection(LOCKPROOF);
  readonly #show = this.#update.bind(this);

  /** The findings of open documents. */
  readonly open: Layer;
  /** The findings of the scan. Those of an open document take precedence. */
  readonly scanned: Layer;

  // Our own updates fire this event too. `#update` ends the loop, because it skips unchanged lists.
  readonly #listener = languages.onDidChangeDiagnostics(({ uris }) => {
    uris.forEach(this.#show);
  });

  /** @param extension the extension's folder, which contains the rule pages */
  constructor(extension: Uri) {
    // VS Code writes `source(code)`, so the code goes without the prefix.
    const link = (finding: Diagnostic): Diagnostic =>
      finding.code === undefined
        ? finding
        : Object.assign(finding, {
            code: { value: withoutPrefix(ruleOf(finding)), target: pageOf(ruleOf(finding), extension) },
          });
    this.open = new Layer(link, this.#show);
    this.scanned = new Layer(link, this.#show);
  }

  /** The number of findings that are hidden as duplicates. */
  hiddenIn(uri: Uri): number {
    return this.#of(uri).length - (this.#shown.get(uri)?.length ?? 0);
  }

  /** True if a finding is shown. It compares by value, because code actions carry copies. */
  shows(uri: Uri, finding: Diagnostic): boolean {
    const shown = this.#shown.get(uri) ?? [];
    return shown.some((other) => ruleOf(other) === ruleOf(finding) && other.range.isEqual(finding.range));
  }

  dispose(): void {
    this.#listener.dispose();
    this.#shown.dispose();
  }

  #of(uri: Uri): readonly Diagnostic[] {
    return this.open.get(uri) ?? this.scanned.get(uri) ?? [];
  }

  #update(uri: Uri): void {
    const found = this.#of(uri);
    const shown = this.#shown.get(uri) ?? [];
    if (found.length === 0 && shown.length === 0) return;
    const next = withoutDuplicates(found, languages.getDiagnostics(uri));
    if (next.length === shown.length && next.every((finding, index) => finding === shown[index])) return;
    this.#shown.set(uri, next);
  }
}

/** The findings from one source, by document. */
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
