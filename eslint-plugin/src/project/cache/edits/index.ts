/**
 * Tells which parts of a script an edit has changed. It keeps the text of each script whose tree was read, and after an edit parses
 * both versions. `frontends/parse/observed.ts` has the inputs that it marks as changed.
 *
 * A result outlives an edit only if what it has read was recorded and is the same. Reads of single declarations are not recorded, so
 * a new, removed or changed declaration counts as a change for every result that has the file's tree.
 */
import { untracked } from 'lockproof-engine/reads';
import type { ParsedFile } from '../../../frontends/parse/index.ts';
import { grammarErrorsOf } from '../../../frontends/parse/javascript.ts';
import { bodyOf, observeFile, outlineOf, type Lookup } from '../../../frontends/parse/observed.ts';
import { listParts } from '../../../frontends/parse/parts.ts';
import type { Range } from '../../../support/types.ts';
import type { Moved } from '../../../workspace/results.ts';
import { LAYOUT, textOf } from '../../../workspace/store.ts';
import type { Workspace } from '../../../workspace/workspace.ts';
import { align, type Alignment, type Version } from './align.ts';
import { compareAnswers } from './answers.ts';
import { shiftResult } from './move.ts';
import { Shift } from './shift.ts';

interface Script {
  /** Null if results may stem from several texts. */
  text: string | null;
  /** By their input. */
  readonly lookups: Map<string, Lookup>;
}

interface Edit {
  readonly before: Version;
  readonly after: Version;
  readonly alignment: Alignment;
  readonly shift: Shift;
}

export type EditsState = ReadonlyMap<string, Script>;

/**
 * Limits memory, because each shift keeps both versions of its file. A result that no request has asked for during this many edits is
 * computed again.
 */
const MAX_SHIFTS = 500;

const DIRECTIVE = /lockproof|eslint/;

export class Edits {
  private readonly workspace: Workspace;
  private readonly parse: (path: string, text: string) => ParsedFile | Error;
  private readonly scripts = new Map<string, Script>();
  /** The scripts that have changed and are not compared yet. An interrupted request leaves the rest to the next. */
  private readonly pending = new Set<string>();
  private readonly shifts: { readonly path: string; readonly shift: Shift; readonly revision: number }[] = [];
  /** The version that was compared last, which the next keystroke starts from. */
  private last: { readonly path: string; readonly version: Version } | null = null;
  /** The revision of the last shift that has been dropped. */
  private forgottenAt = 0;
  private revision = 0;

  constructor(workspace: Workspace, parse: Edits['parse']) {
    this.workspace = workspace;
    this.parse = parse;
  }

  /** Makes a tree record how it is read. */
  observe(parsed: ParsedFile): ParsedFile {
    const { path, sourceCode } = parsed;
    const parts = untracked(() => listParts(sourceCode));
    let script = this.scripts.get(path);
    if (!script) this.scripts.set(path, (script = { text: sourceCode.text, lookups: new Map() }));
    else if (!this.isBehind(path) && script.text !== sourceCode.text) script.text = null;
    return observeFile(parsed, parts, script.lookups);
  }

  /** Marks the parts that have changed since the last call. */
  refresh(): void {
    const { inputs } = this.workspace;
    for (const input of inputs.changedSince(this.revision))
      if (this.scripts.has(input)) this.pending.add(input);
    // No result is left that a comparison could keep.
    const keepsNothing = inputs.changedAt(LAYOUT) > this.revision;
    if (this.pending.size > 0)
      untracked(() => {
        this.compareAll(keepsNothing);
      });
    this.revision = inputs.revision;
  }

  /** A result with its positions after the edits since a revision; null if it has to be computed again. */
  move(result: Moved, home: string, since: number): Moved | null {
    if (this.pending.size > 0 || since < this.forgottenAt) return null;
    let moved: Moved | null = result;
    for (const { path, shift, revision } of this.shifts)
      if (moved && revision > since) moved = shiftResult(moved, home, path, shift);
    return moved;
  }

  exportState(): EditsState {
    return this.scripts;
  }

  /** @param revision at which the state was current; `refresh` looks at every file that has changed since */
  importState(scripts: EditsState, revision: number): void {
    for (const [path, script] of scripts) {
      const own = this.scripts.get(path);
      if (!own) this.scripts.set(path, script);
      else {
        for (const [input, lookup] of script.lookups) own.lookups.set(input, lookup);
        if (own.text === script.text) continue;
        own.text = null;
        this.pending.add(path);
      }
    }
    this.revision = Math.min(this.revision, revision);
  }

  private isBehind(path: string): boolean {
    return this.pending.has(path) || this.workspace.inputs.changedAt(path) > this.revision;
  }

  /** Parsing can be cancelled, so the stored texts change last. */
  private compareAll(keepsNothing: boolean): void {
    const { inputs, store } = this.workspace;
    const edits = new Map<string, Edit | null>();
    for (const path of this.pending) {
      const [old, text] = [this.scripts.get(path)?.text, textOf(store.peek(path))];
      inputs.suspended.delete(outlineOf(path));
      if (old === text) continue;
      const edit = keepsNothing ? null : this.readEdit(path, old ?? null, text);
      // Most keystrokes pass through a syntax error, so the next text that parses is compared with the last one that did.
      if (edit === 'broken') inputs.suspended.add(outlineOf(path));
      else edits.set(path, edit);
    }
    for (const [path, edit] of edits)
      if (!edit || !this.markParts(path, edit)) inputs.markChanged(outlineOf(path));
    for (const [path, edit] of edits) {
      const script = this.scripts.get(path);
      if (!script) continue;
      script.text = edit ? edit.after.text : textOf(store.peek(path));
      // No result is left that has read this file, but a tree that was parsed since its change still adds to its lookups.
      if (!edit) continue;
      // Even after other changes, an answer that is computed again may turn out the same but for its positions.
      this.shifts.push({ path, shift: edit.shift, revision: inputs.changedAt(path) });
    }
    for (const { revision } of this.shifts.splice(0, this.shifts.length - MAX_SHIFTS))
      this.forgottenAt = Math.max(this.forgottenAt, revision);
    this.pending.clear();
  }

  private readEdit(path: string, oldText: string | null, text: string | null): Edit | 'broken' | null {
    if (oldText === null || text === null) return null;
    const parsed = this.parse(path, text);
    if (parsed instanceof Error) return 'broken';
    const after = toVersion(parsed);
    const known = this.last?.path === path ? this.last.version : null;
    const before = after && (known?.text === oldText ? known : toVersion(this.parse(path, oldText)));
    this.last = after && { path, version: after };
    if (!before) return null;
    const alignment = align(before, after);
    return { before, after, alignment, shift: new Shift(before.text, after.text, alignment.segments) };
  }

  /** Returns false if every reader of the file may notice the edit. */
  private markParts(path: string, { before, after, alignment, shift }: Edit): boolean {
    const { inputs } = this.workspace;
    const isNearDirective = ([old, fresh]: Alignment['differences'][number]): boolean =>
      DIRECTIVE.test(linesAround(before.text, old)) || DIRECTIVE.test(linesAround(after.text, fresh));
    if (!alignment.hasSameOutline || alignment.differences.some(isNearDirective)) return false;
    for (const [body, name] of before.parts.bodies)
      if (!alignment.keptBodies.has(body)) inputs.markChanged(bodyOf(path, name));
    const isSame = compareAnswers(path, before, after, shift);
    for (const [input, lookup] of [...(this.scripts.get(path)?.lookups ?? [])])
      if (!isSame(lookup)) inputs.markChanged(input);
    return true;
  }
}

function toVersion(parsed: ParsedFile | Error): Version | null {
  if (parsed instanceof Error || grammarErrorsOf(parsed.sourceCode.ast)) return null;
  const { text, ast } = parsed.sourceCode;
  return { text, program: ast, parts: listParts(parsed.sourceCode) };
}

/** The whole lines of a range, and the line before them, whose comment may apply to the first. */
function linesAround(text: string, [start, end]: Range): string {
  const lineStart = (offset: number): number => (offset > 0 ? text.lastIndexOf('\n', offset - 1) + 1 : 0);
  const lineEnd = text.indexOf('\n', end);
  return text.slice(lineStart(lineStart(start) - 1), lineEnd < 0 ? undefined : lineEnd);
}
