/** Collects the steps of one repair in JavaScript, gives their new names, and checks the files that result. */
import { tracked } from 'lockproof-engine/caches';
import type { Model } from '../../project/interfaces.ts';
import { fileOf, sourceOf, type SourceFile } from '../../semantic/sources.ts';
import { getOrInsert } from '../../support/groups.ts';
import type { Text, TextData } from '../../support/text.ts';
import type { CallExpression, Node, SourceCode, Span } from '../../support/types.ts';
import { isScript } from '../../workspace/languages.ts';
import { nameAt } from '../javascript/import/index.ts';
import { syntaxOf } from '../javascript/import/syntax.ts';
import { Names } from '../javascript/text/names.ts';
import { applyEdits, normalizeEdits } from '../draft/apply.ts';
import { findEditedFunction, listOmissions, listTopLevelNames } from '../draft/excerpt.ts';
import { GLOBALS } from '../draft/verify.ts';
import { giveUp, type Change, type Places, type Step, type Subject } from './step.ts';
import { insert, rewriteText } from './syntax.ts';

/** The characters of its lines that a step repeats around its change. */
const MAX_CONTEXT = 120;

export class StepWriter {
  readonly subject: Subject;
  private readonly model: Model;
  private readonly steps: (Step & { readonly change?: Change })[] = [];
  private readonly changes: Change[] = [];
  readonly names = new Names();
  private readonly defined = new Map<string, string>();
  /** The imports and constants that the next step brings. */
  private header: string[] = [];
  /** Steps in words, which are printed in place of the others if those give up. */
  readonly fallback: Step[] = [];
  /** The code that is shown if no step has any. */
  example = '';

  constructor(model: Model, subject: Subject) {
    this.subject = subject;
    this.model = model;
  }

  readText(path: string): string {
    return this.model.workspace.store.readText(path) ?? giveUp('unreadable file');
  }

  private parse(path: string): SourceFile {
    const file = isScript(path) ? this.model.parse(path) : giveUp('another language');
    return file instanceof Error ? giveUp('unreadable file') : file;
  }

  /** The innermost node with exactly this range. */
  nodeAt({ path, range }: Span): Node {
    let node: Node | null | undefined = this.parse(path).sourceCode.getNodeByRangeIndex(range[0]);
    while (node && node.range.join() !== range.join()) node = node.parent;
    return node ?? giveUp('the file has changed');
  }

  callAt(place: Span | null | undefined): CallExpression {
    const node = place && this.nodeAt(place);
    return node?.type === 'CallExpression' ? node : giveUp('no call');
  }

  /** A name at the top of a node's file, declared once. */
  define(at: Node, wanted: string, write: (name: string) => string, variant = ''): string {
    const { path, sourceCode } = fileOf(at);
    return getOrInsert(this.defined, `${path} ${wanted} ${variant}`, () => {
      const name = this.names.declare(sourceCode.ast, wanted);
      this.header.push(write(name));
      this.changes.push(insert(at, sourceCode.ast.body[0]?.range[0] ?? 0, `${write(name)}\n`));
      return name;
    });
  }

  import(at: Node, wanted: string, module: string): string {
    const { path, sourceCode } = fileOf(at);
    const write = (name: string): string =>
      syntaxOf(sourceCode, path) === 'import'
        ? `import { ${name === wanted ? name : `${wanted} as ${name}`} } from '${module}';`
        : `const { ${name === wanted ? name : `${wanted}: ${name}`} } = require('${module}');`;
    return nameAt(sourceCode, module, wanted, at) ?? this.define(at, wanted, write);
  }

  /** What a fix would write, such as the file's own `uuid()`, or the global `crypto`. */
  randomToken(at: Node): string {
    // The platforms without scripts lack the modules of Node.js too.
    if (!this.subject.style.hasScripts) return 'crypto.randomUUID()';
    const names = new Names();
    const call = names.randomToken(at);
    if (names.finish().edits.length === 0) return call;
    return `${this.import(at, 'randomUUID', 'node:crypto')}()`;
  }

  add(step: Step & { readonly change?: Change }): void {
    this.steps.push({ header: this.header.splice(0), ...step });
  }

  /** A step that its text says in full, apart from imports and constants. It is left out if it has no place. */
  say(text: Text, places: Places, data: TextData = {}): void {
    if (places.length > 0) this.add({ text, places, data });
  }

  /** A step whose code replaces its place. */
  write(change: Change, text: Text, data: TextData = {}): void {
    this.changes.push(change);
    this.add({ text, data, change });
  }

  /** Gives up unless each changed file parses, resolves its new names, and declares none of them twice. */
  finish(): Step[] {
    for (const [path, changes] of Map.groupBy(this.changes, (change) => change.path))
      this.checkNames(path, changes);
    return this.steps.map(({ change, ...step }) => {
      if (!change) return step;
      const { path, range, text } = this.widenToLines(change);
      return { ...step, places: [this.parse(path).lines.locate(path, range)], code: text.trim() };
    });
  }

  private checkNames(path: string, changes: readonly Change[]): void {
    const before = this.parse(path);
    const { sourceCode } = before;
    const isHeader = ({ range }: Change): boolean => range[1] === sourceCode.ast.body[0]?.range[0];
    // Any other change at the top level may remove a declaration, or move it into a block.
    const isLocal = changes.every((change) => isHeader(change) || findEditedFunction(sourceCode, change));
    const edits = normalizeEdits([...changes, ...(isLocal ? listOmissions(before, changes) : [])]);
    const edited = applyEdits(this.readText(path), edits ?? giveUp('steps overlap'));
    const after = this.model.parseEdited(path, edited) ?? giveUp('the result does not parse');
    const { undeclared, repeated } = listFaultyNames(sourceOf(after));
    const isOmitted = (name: string): boolean => isLocal && listTopLevelNames(sourceCode).has(name);
    const faulty = [...undeclared.filter((name) => !isOmitted(name)), ...repeated].find(
      (name) => !listAcceptedNames(sourceCode).has(name),
    );
    if (faulty) giveUp(`the name ${faulty}`);
  }

  /** Whole lines leave no doubt about an `await` or a `return` before a call. Two changes on one line stay as they are. */
  private widenToLines(change: Change): Change {
    const { path, range } = change;
    const text = this.readText(path);
    const lineEnd = text.indexOf('\n', range[1]);
    const [start, end] = [text.lastIndexOf('\n', range[0] - 1) + 1, lineEnd < 0 ? text.length : lineEnd];
    const [before, after] = [text.slice(start, range[0]).trimStart(), text.slice(range[1], end).trimEnd()];
    const lines = [range[0] - before.length, range[1] + after.length] as const;
    const sharesLine = this.steps.some(
      ({ change: other }) =>
        other !== change && other?.path === path && other.range[0] <= lines[1] && lines[0] < other.range[1],
    );
    const isWidened = range[0] < range[1] && before.length + after.length < MAX_CONTEXT && !sharesLine;
    return isWidened ? { path, range: lines, text: rewriteText(text, lines, [change]) } : change;
  }
}

/** The names that are declared nowhere, and those declared twice in one scope. */
function listFaultyNames({ scopeManager }: SourceCode): Record<'repeated' | 'undeclared', string[]> {
  const variables = scopeManager?.scopes.flatMap((scope) => scope.variables) ?? [];
  return {
    undeclared: (scopeManager?.globalScope?.through ?? []).map(({ identifier }) => identifier.name),
    repeated: variables.filter(({ defs }) => defs.length > 1).map(({ name }) => name),
  };
}

/** The globals that repairs write, and the faulty names that a file has already. */
const listAcceptedNames = tracked(
  (sourceCode: SourceCode) =>
    new Set([...GLOBALS, 'AbortController', 'Date', ...Object.values(listFaultyNames(sourceCode)).flat()]),
);
