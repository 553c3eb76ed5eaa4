/**
 * Makes a script's tree record how it is read, so that the code which reads it need not. `project/edits/` compares these inputs after
 * an edit.
 *
 * | A computation that                                        | depends on                   |
 * | --------------------------------------------------------- | ---------------------------- |
 * | has the tree                                              | its outline                  |
 * | reads the statements of a body, or asks about a node in it | that body                    |
 * | asks a scan (`lockproof-engine/scans`)                    | the answer                   |
 * | walks the whole program or a class                        | each body                    |
 * | reads the text, the tokens or the list of all calls       | the whole file               |
 */
import { tracked } from 'lockproof-engine/caches';
import { collect, markRead, untracked, type Read } from 'lockproof-engine/reads';
import { registerScan, scanObservers, type ScanObserver } from 'lockproof-engine/scans';
import { ancestorsOf, boundNames, isFunction, isOfType, unwrapExpression } from 'lockproof-engine/syntax';
import { addTo, getOrInsert } from '../../support/groups.ts';
import type { Node, Program, SourceCode, Variable } from '../../support/types.ts';
import { walk } from '../../support/walk.ts';
import { flatten, inputOfFact, positionsIn } from '../../workspace/inputs.ts';
import type { ParsedFile } from './index.ts';
import { PROGRAM, type Parts } from './parts.ts';
import { loadVisitorKeys } from './source-code.ts';

const inputOfPart = (path: string, part: string): string => inputOfFact(path, `tree ${part}`);

export const outlineOf = (path: string): string => inputOfPart(path, 'outline');
export const bodyOf = (path: string, name: string): string => inputOfPart(path, `body ${name}`);

/** One use of a scan. */
export interface Lookup {
  readonly scan: string;
  /** The name of the program or class. */
  readonly root: string;
  readonly argument: string;
  /** The key in a Map or a Set; null for the whole answer. */
  readonly key: string | null;
}

const bodyInputs = new WeakMap<Node, string>();

/** Records that a computation has a node inside a function, and so may look at the code around it. Returns the root of its tree. */
export function enter(node: Node): Node {
  let [root, body] = [node, node.type === 'BlockStatement' ? node : null];
  for (let { parent } = node; parent; root = parent, { parent } = parent)
    if (parent.type === 'BlockStatement') body = parent;
    else if (isFunction(parent) && parent.body.type === 'BlockStatement') body = parent.body;
  const input = body && bodyInputs.get(body);
  if (input) markRead(input);
  return root;
}

/** The input of the outermost block around a node; null in the outline, and in a file that is not divided. */
export function findBodyAround(node: Node): string | null {
  const body = ancestorsOf(node).findLast(({ type }) => type === 'BlockStatement');
  return (body && bodyInputs.get(body)) ?? null;
}

/** @param lookups receives each use of a scan, by its input */
export function observeFile(
  parsed: ParsedFile,
  { bodies, containers }: Parts,
  lookups: Map<string, Lookup>,
): ParsedFile {
  const { path, sourceCode } = parsed;
  for (const [body, name] of bodies) {
    const input = bodyOf(path, name);
    bodyInputs.set(body, input);
    observeProperty(body, 'body', () => {
      markRead(input);
    });
  }
  for (const [node, name] of containers) scanObservers.set(node, createObserver(path, name, lookups));
  const outlineNodes = [...bodies.keys(), ...containers.keys()];
  const calls = new Proxy(parsed.calls, {
    get(target, key): unknown {
      markRead(path);
      return Reflect.get(target, key);
    },
  });
  return { ...parsed, calls, sourceCode: observeSourceCode(path, sourceCode, outlineNodes, lookups) };
}

/** The property keeps its value, so the linter's other rules see no difference. */
function observeProperty<Owner extends object>(owner: Owner, key: keyof Owner, onRead: () => void): void {
  let value = untracked(() => owner[key]);
  Object.defineProperty(owner, key, {
    enumerable: true,
    configurable: true,
    get() {
      onRead();
      return value;
    },
    set(given: typeof value) {
      value = given;
    },
  });
}

function inputOfLookup(path: string, lookup: Lookup, lookups: Map<string, Lookup>): string {
  const input = inputOfPart(
    path,
    `scan ${JSON.stringify([lookup.scan, lookup.root, lookup.key, lookup.argument])}`,
  );
  lookups.set(input, lookup);
  return input;
}

function createObserver(path: string, root: string, lookups: Map<string, Lookup>): ScanObserver {
  const ownPart = inputOfPart(path, '');
  const isCompared = (read: Read): boolean =>
    typeof read === 'string' && (read === path || read.startsWith(ownPart));
  return {
    observe(scan, argument, run) {
      const reads = new Set<Read>();
      const answer = collect(reads, run);
      for (const read of flatten(reads)) if (!isCompared(read)) markRead(read);
      markRead(outlineOf(path));
      markRead(positionsIn(path));
      const inputs = new Map<string | null, string>();
      const use = (key: string | null): void => {
        markRead(getOrInsert(inputs, key, () => inputOfLookup(path, { scan, root, argument, key }, lookups)));
      };
      if (answer instanceof Map || answer instanceof Set) {
        const observed = observeKeys(answer, use);
        return () => observed;
      }
      return () => {
        use(null);
        return answer;
      };
    },
  };
}

function observeKeys<Index extends Map<unknown, unknown> | Set<unknown>>(
  index: Index,
  use: (key: string | null) => void,
): Index {
  const lookUp = (method: 'get' | 'has') => (key: unknown) => {
    use(typeof key === 'string' ? key : null);
    return (index as Map<unknown, unknown>)[method](key);
  };
  const keyed: Record<string | symbol, unknown> = { __proto__: null, get: lookUp('get'), has: lookUp('has') };
  return new Proxy(index, {
    get(target, name): unknown {
      if (name in keyed) return keyed[name];
      use(null);
      const member: unknown = Reflect.get(target, name);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });
}

/** Stands in for the references of a module's variables, which the scope analysis has found in all of its functions. */
const OCCURRENCES = 'occurrences';

registerScan(OCCURRENCES, (program: Program, kind) => {
  const found = new Map<string, Node[]>();
  walk(program, loadVisitorKeys(), (node) => {
    for (const name of kind === 'writes' ? listWritten(node) : listNamed(node)) addTo(found, name, node);
    return true;
  });
  return found;
});

const listNamed = (node: Node): string[] =>
  node.type === 'Identifier' || node.type === 'JSXIdentifier' ? [node.name] : [];

function listWritten(node: Node): string[] {
  const target =
    node.type === 'UpdateExpression'
      ? node.argument
      : isOfType(node, 'AssignmentExpression', 'ForInStatement', 'ForOfStatement')
        ? node.left
        : null;
  return target ? boundNames(unwrapExpression(target)) : [];
}

const writeInputs = new WeakMap<Variable, () => string>();

/** Unlike a reader of all its references, the caller does not depend on the functions that only read the variable. */
export function listWrites(variable: Variable): Variable['references'] {
  const input = writeInputs.get(variable)?.();
  if (input) markRead(input);
  return untracked(() => variable.references).filter((each) => each.isWrite());
}

/** The references of a variable that is declared outside the bodies may lead into any of them. */
function observeVariables(path: string, { scopeManager }: SourceCode, lookups: Map<string, Lookup>): void {
  const isInBody = (block: Node): boolean => isInBlock(isFunction(block) ? block.body : block);
  for (const { block, variables } of scopeManager?.scopes ?? [])
    for (const variable of isInBody(block) ? [] : variables) {
      if (variable.defs.length === 0) continue;
      const inputOf = (argument: string): (() => string) =>
        tracked(() =>
          inputOfLookup(path, { scan: OCCURRENCES, root: PROGRAM, argument, key: variable.name }, lookups),
        );
      const references = inputOf('');
      writeInputs.set(variable, inputOf('writes'));
      observeProperty(variable, 'references', () => {
        markRead(references());
      });
    }
}

/** @param parts the bodies and containers */
function observeSourceCode(
  path: string,
  code: SourceCode,
  parts: readonly Node[],
  lookups: Map<string, Lookup>,
): SourceCode {
  const scopes = tracked(() => {
    untracked(() => {
      observeVariables(path, code, lookups);
    });
  });
  const inScope =
    <Result>(query: (node: Node) => Result) =>
    (node: Node): Result => {
      scopes();
      enter(isFunction(node) ? node.body : node);
      return query(node);
    };
  const inText = <Name extends keyof SourceCode>(name: Name): SourceCode[Name] =>
    ((...given: unknown[]): unknown => {
      markRead(path);
      return Reflect.apply(code[name] as () => unknown, code, given);
    }) as SourceCode[Name];
  return {
    ast: code.ast,
    visitorKeys: code.visitorKeys,
    parserServices: code.parserServices ?? {},
    get text() {
      markRead(path);
      return code.text;
    },
    get lines() {
      markRead(path);
      return code.lines;
    },
    get scopeManager() {
      markRead(path);
      return code.scopeManager;
    },
    getScope: inScope((node) => code.getScope(node)),
    getDeclaredVariables: inScope((node) => code.getDeclaredVariables(node)),
    getText(node, ...around) {
      const [start, end] = node?.range ?? [0, Infinity];
      if (node && 'parent' in node) enter(node);
      if (
        !node ||
        !('parent' in node) ||
        (!isInBlock(node) && parts.some(({ range }) => start <= range[0] && range[1] <= end))
      )
        markRead(path);
      return code.getText(node, ...around);
    },
    getLocFromIndex: (offset) => code.getLocFromIndex(offset),
    getIndexFromLoc: (position) => code.getIndexFromLoc(position),
    getAllComments: inText('getAllComments'),
    getCommentsBefore: inText('getCommentsBefore'),
    getCommentsInside: inText('getCommentsInside'),
    getFirstToken: inText('getFirstToken'),
    getLastToken: inText('getLastToken'),
    getNodeByRangeIndex: inText('getNodeByRangeIndex'),
    getTokenAfter: inText('getTokenAfter'),
    getTokenBefore: inText('getTokenBefore'),
  };
}

const isInBlock = (node: Node): boolean =>
  node.type === 'BlockStatement' || (!!node.parent && isInBlock(node.parent));

/**
 * The text and the comments of a file, for reading `lockproof` and `eslint` comments only. An edit near one of those counts as an
 * edit of the outline, so the caller does not depend on the rest of the text.
 */
export const directivesIn = (
  code: SourceCode,
): { text: string; comments: SourceCode['ast']['comments'] } => ({
  text: untracked(() => code.text),
  comments: code.ast.comments,
});
