/** Collects the steps of one repair in JavaScript, gives their new names, and checks the files that result. */
import type { ProjectModel } from '../../project/model.js';
import type { Location } from '../../project/records.js';
import { fileOf, sourceOf } from '../../semantic/sources.js';
import { groupBy } from '../../support/groups.js';
import type { Text, TextData } from '../../support/text.js';
import type { Node, Program, SourceCode, Span } from '../../support/types.js';
import { isScript } from '../../workspace/languages.js';
import { nameAt } from '../javascript/import/index.js';
import { syntaxOf } from '../javascript/import/syntax.js';
import { Names } from '../javascript/text/names.js';
import { mayLackRandomUuid } from '../manifest.js';
import { applyEdits, normalizeEdits } from '../plan/apply.js';
import { GLOBALS } from '../plan/verify.js';
import { giveUp, sentences, type Change, type Step } from './step.js';
import { rewriteText } from './syntax.js';

/** The characters of its lines that a step repeats around its change. */
const MAX_CONTEXT = 120;

const isInsertion = ({ range }: Change): boolean => range[0] === range[1];

export class StepWriter {
  private readonly model: ProjectModel;
  private readonly steps: (Step & { readonly change?: Change })[] = [];
  private readonly changes: Change[] = [];
  private readonly names = new Names();
  private readonly defined = new Map<string, string>();
  /** The imports and constants that the next step brings. */
  private header: string[] = [];
  /** Steps in words, which are printed in place of the others if those give up. One without a place is left out. */
  readonly fallback: Step[] = [];

  constructor(model: ProjectModel) {
    this.model = model;
  }

  readText(path: string): string {
    return this.model.workspace.store.readText(path) ?? giveUp('unreadable file');
  }

  /** The innermost node with exactly this range. */
  nodeAt({ path, range }: Span): Node {
    const file = isScript(path) ? this.model.parse(path) : giveUp('another language');
    let node: Node | null | undefined =
      file instanceof Error ? null : file.sourceCode.getNodeByRangeIndex(range[0]);
    while (node && node.range.join() !== range.join()) node = node.parent;
    return node ?? giveUp('the file has changed');
  }

  /** The first of the wanted names that collides with none in or around a block or function. */
  declare(scope: Node, ...wanted: [string, ...string[]]): string {
    return this.names.declare(scope, ...wanted);
  }

  /** A name at the top of a node's file, declared once. */
  define(at: Node, wanted: string, write: (name: string) => string, variant = ''): string {
    const { path, sourceCode } = fileOf(at);
    const id = `${path} ${wanted} ${variant}`;
    const known = this.defined.get(id);
    if (known) return known;
    const name = this.declare(sourceCode.ast, wanted);
    const [text, offset] = [write(name), sourceCode.ast.body[0]?.range[0] ?? 0];
    this.defined.set(id, name);
    this.header.push(text);
    this.changes.push({ path, range: [offset, offset], text: `${text}\n` });
    return name;
  }

  import(at: Node, wanted: string, module: string): string {
    const { path, sourceCode } = fileOf(at);
    const isCommonJs = syntaxOf(sourceCode, path) !== 'import';
    const write = (name: string): string => {
      const specifier = name === wanted ? name : `${wanted}${isCommonJs ? ':' : ' as'} ${name}`;
      return isCommonJs
        ? `const { ${specifier} } = require('${module}');`
        : `import { ${specifier} } from '${module}';`;
    };
    return nameAt(sourceCode, module, wanted, at) ?? this.define(at, wanted, write);
  }

  /** What a fix would write, such as the file's own `uuid()`, or the global `crypto` of an edge runtime. */
  randomToken(at: Node, hasNodeModules: boolean): string {
    if (!hasNodeModules) return 'crypto.randomUUID()';
    const names = new Names();
    const call = names.randomToken(at);
    if (names.finish().edits.length === 0) return call;
    return mayLackRandomUuid(fileOf(at))
      ? `${this.import(at, 'randomBytes', 'crypto')}(16).toString('hex')`
      : `${this.import(at, 'randomUUID', 'node:crypto')}()`;
  }

  /** A step that its text says in full, apart from imports and constants. */
  say(step: Step): void {
    this.steps.push({ header: this.header.splice(0), ...step });
  }

  sayAt(text: Text, places: NonNullable<Step['places']>): void {
    if (places.length > 0) this.say({ text, places });
  }

  /** A step whose code replaces its place. */
  write(change: Change, parts: readonly (Text | false | null | undefined)[], data: TextData = {}): void {
    this.changes.push(change);
    this.steps.push({ text: sentences(...parts), data, header: this.header.splice(0), change });
  }

  private locate({ path, range }: Span): Location {
    const file = this.model.parse(path);
    return file instanceof Error ? giveUp('unreadable file') : file.lines.locate(path, range);
  }

  /** Gives up unless each changed file parses, resolves its new names, and declares none of them twice */
  finish(): Step[] {
    for (const [path, changes] of groupBy(this.changes, (change) => change.path)) {
      const before = this.model.parse(path);
      const edits = normalizeEdits(changes) ?? giveUp('steps overlap');
      const after: Program | null = this.model.parseEdited(path, applyEdits(this.readText(path), edits));
      if (!after || before instanceof Error) giveUp('the result does not parse');
      const known = new Set([...GLOBALS, 'AbortController', 'Date', ...listFaultyNames(before.sourceCode)]);
      const faulty = listFaultyNames(sourceOf(after)).find((name) => !known.has(name));
      if (faulty) giveUp(`the name ${faulty}`);
    }
    return this.steps.map(({ change, ...step }) => {
      const shown = change && this.widenToLines(change);
      return shown ? { ...step, places: [this.locate(shown)], code: shown.text.trim() } : step;
    });
  }

  /** Whole lines leave no doubt about an `await` or a `return` before a call. Two changes on one line stay as they are. */
  private widenToLines(change: Change): Change {
    const { path, range } = change;
    const text = this.readText(path);
    const [start, end] = [text.lastIndexOf('\n', range[0] - 1) + 1, `${text}\n`.indexOf('\n', range[1])];
    const [before, after] = [text.slice(start, range[0]).trimStart(), text.slice(range[1], end).trimEnd()];
    const lines = [range[0] - before.length, range[1] + after.length] as const;
    const sharesLine = (other: Change | undefined): boolean =>
      !!other &&
      other !== change &&
      other.path === path &&
      other.range[0] <= lines[1] &&
      lines[0] < other.range[1];
    const isWidened =
      !isInsertion(change) &&
      before.length + after.length < MAX_CONTEXT &&
      !this.steps.some((step) => sharesLine(step.change));
    return isWidened ? { path, range: lines, text: rewriteText(text, lines, [change]) } : change;
  }
}

/** The names that are declared nowhere, or twice in one scope. */
function listFaultyNames({ scopeManager }: SourceCode): string[] {
  const variables = scopeManager?.scopes.flatMap((scope) => scope.variables) ?? [];
  return [
    ...(scopeManager?.globalScope?.through ?? []).map(({ identifier }) => identifier.name),
    ...variables.flatMap(({ defs, name }) => (defs.length > 1 ? name : [])),
  ];
}
