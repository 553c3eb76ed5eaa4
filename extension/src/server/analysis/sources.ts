/** Converts the project model's paths and offsets to the protocol's URIs and positions. */
import { basename } from 'node:path';
import type { Edit, Finding } from 'eslint-plugin-lockproof/project';
import type { Location, TextDocumentEdit } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { uriOf, type Folder } from '../folders.ts';
import type { OpenBuffer, Place } from './types.ts';

export type Span = Pick<Finding, 'path' | 'range'>;

export class Sources {
  readonly textOf: (path: string) => string;
  readonly #buffers: ReadonlyMap<string, OpenBuffer>;
  readonly #folders: readonly Folder[];
  readonly #documents = new Map<string, TextDocument>();

  constructor(
    textOf: (path: string) => string,
    buffers: ReadonlyMap<string, OpenBuffer>,
    folders: readonly Folder[],
  ) {
    this.textOf = textOf;
    this.#buffers = buffers;
    this.#folders = folders;
  }

  /** The same files as they would be after a fix. */
  withTexts(texts: ReadonlyMap<string, string>): Sources {
    return new Sources((path) => texts.get(path) ?? this.textOf(path), this.#buffers, this.#folders);
  }

  isOpen(path: string): boolean {
    return this.#buffers.has(path);
  }

  uriOf(path: string): string {
    return this.#buffers.get(path)?.uri ?? uriOf(path, this.#folders);
  }

  placeOf({ path, line }: { readonly path: string; readonly line: number }): Place {
    return { uri: this.uriOf(path), name: basename(path), line };
  }

  locate({ path, range: [start, end] }: Span): Location {
    // The project model counts from behind a byte order mark, which a few editors send as part of the text.
    const mark = this.#buffers.get(path)?.text.startsWith('\uFEFF') ? '\uFEFF' : '';
    const document =
      this.#documents.get(path) ?? TextDocument.create(this.uriOf(path), '', 0, mark + this.textOf(path));
    this.#documents.set(path, document);
    return {
      uri: document.uri,
      range: { start: document.positionAt(mark.length + start), end: document.positionAt(mark.length + end) },
    };
  }

  /** Carries the buffer's version, so that the editor refuses an edit that arrives too late. */
  toEdit(path: string, edits: readonly Edit[]): TextDocumentEdit {
    const buffers = this.#buffers;
    return {
      textDocument: {
        uri: this.uriOf(path),
        // A file may be opened or closed during a plan that still holds, so its version is read when the result is sent.
        get version() {
          return buffers.get(path)?.version ?? null;
        },
      },
      edits: edits.map(({ range, text }) => ({ range: this.locate({ path, range }).range, newText: text })),
    };
  }
}
