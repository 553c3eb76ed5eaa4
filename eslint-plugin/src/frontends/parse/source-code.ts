/** The part of ESLint's `SourceCode` that rules and fixes use. Scopes, tokens and lines are computed on demand. */
import { tracked } from 'lockproof-engine/caches';
import { untracked } from 'lockproof-engine/reads';
import { walk } from '../../support/walk.ts';
import type { Calls, Node, Program, Range, Scope, SourceCode, TSESTree } from '../../support/types.ts';
import { vendor } from '../../support/vendor.ts';
import { countLeading, LazyLocation, LINE_BREAK, LineMap } from './lines.ts';
import { tokenize } from './tokens.ts';

type Token = TSESTree.Token;
type Filter = (token: Token) => boolean;
type TokenOptions = number | Filter | { includeComments?: boolean; filter?: Filter; skip?: number };

interface Located {
  readonly range: Range;
}

export const loadVisitorKeys = tracked(() => vendor.visitorKeys().visitorKeys as SourceCode['visitorKeys']);

/** Gives each node its `parent`, `range` and `loc`, and returns the calls in source order. */
export function linkTree(program: Program, lines: LineMap): Calls {
  const visitorKeys = loadVisitorKeys();
  const calls: Calls = [];
  const locate = (node: { start?: number; end?: number; range?: Range; loc?: object }): void => {
    node.range ??= [node.start ?? 0, node.end ?? 0];
    node.loc ??= new LazyLocation(lines, node.range);
  };
  const link = (node: Node, parent: Node | null): void => {
    (node as { parent: Node | null }).parent = parent;
    locate(node);
    if (node.type === 'CallExpression' || node.type === 'NewExpression') calls.push(node);
    for (const key of visitorKeys[node.type] ?? []) {
      const child = node[key as keyof Node] as unknown as Node | (Node | null)[] | null;
      if (Array.isArray(child)) {
        for (const item of child) if (item) link(item, node);
      } else if (child) link(child, node);
    }
  };
  link(program, null);
  (program.comments ??= []).forEach(locate);
  return calls;
}

const isComment = ({ type }: Token): boolean => /^(?:Line|Block|Shebang|Hashbang)$/.test(type);

/** @param program a linked tree */
export function createSourceCode(text: string, program: Program, lineMap: LineMap): SourceCode {
  const ast = program as SourceCode['ast'];
  const visitorKeys = loadVisitorKeys();
  const lines = tracked(() => text.split(LINE_BREAK));
  // Scope analysis records no dependency, because `observed.ts` records each later read of a scope or a variable.
  const scopes = tracked(() => untracked(() => analyzeScopes(program)));
  const tokens = tracked(() => tokenize({ text, ast, visitorKeys }, lineMap));
  if (!program.tokens?.length)
    Object.defineProperty(ast, 'tokens', { get: tracked(() => tokens().filter((each) => !isComment(each))) });

  /** Searches from one offset towards another, in either direction. */
  const findToken = (from: number, to: number, options: TokenOptions = {}): Token | null => {
    const given: Exclude<TokenOptions, number | Filter> =
      typeof options === 'object' ? options : { [typeof options === 'number' ? 'skip' : 'filter']: options };
    const step = from <= to ? 1 : -1;
    let skip = given.skip ?? 0;
    for (let at = countLeading(tokens(), ({ range }) => range[0] < from) + Math.min(step, 0); ; at += step) {
      const token = tokens()[at];
      if (!token || (step > 0 ? token.range[1] > to : token.range[0] < to)) return null;
      const isWanted =
        (given.includeComments === true || !isComment(token)) && (given.filter?.(token) ?? true);
      if (isWanted && skip-- === 0) return token;
    }
  };
  const commentsIn = (start: number, end: number): TSESTree.Comment[] =>
    ast.comments.filter(({ range }) => start <= range[0] && range[1] <= end);

  return {
    text,
    ast,
    visitorKeys,
    parserServices: {},
    get lines() {
      return lines();
    },
    get scopeManager() {
      return scopes();
    },
    getText: (node?: Located) => (node ? text.slice(...node.range) : text),
    getLocFromIndex: (offset: number) => lineMap.positionAt(offset),
    getIndexFromLoc: (position: TSESTree.Position) => lineMap.offsetAt(position),
    getNodeByRangeIndex: (offset: number) => findNodeAt(program, offset),
    getScope: (node: Node) => findScope(scopes(), node),
    getDeclaredVariables: (node: Node) => scopes().getDeclaredVariables(node),
    getAllComments: () => ast.comments,
    getCommentsInside: ({ range }: Located) => commentsIn(...range),
    getCommentsBefore: ({ range }: Located) => commentsIn(findToken(range[0], -1)?.range[1] ?? 0, range[0]),
    getFirstToken: ({ range }: Located, options?: TokenOptions) => findToken(range[0], range[1], options),
    getLastToken: ({ range }: Located, options?: TokenOptions) => findToken(range[1], range[0], options),
    getTokenBefore: ({ range }: Located, options?: TokenOptions) => findToken(range[0], -1, options),
    getTokenAfter: ({ range }: Located, options?: TokenOptions) => findToken(range[1], Infinity, options),
  } satisfies Record<keyof SourceCode, unknown> as SourceCode;
}

type ScopeManager = NonNullable<SourceCode['scopeManager']>;

function analyzeScopes(program: Program): ScopeManager {
  // The analyser expects TypeScript's lists on plain ESTree too. oxc's trees, which have `hashbang`, come with them.
  if (!('hashbang' in program))
    walk(program, loadVisitorKeys(), (node) => {
      const lists = node as { decorators?: Node[]; implements?: Node[] };
      if (/Class|Definition|Pattern|Identifier|Rest/.test(node.type)) lists.decorators ??= [];
      if (node.type.startsWith('Class')) lists.implements ??= [];
      return true;
    });
  return vendor.scopes().analyze(program, { sourceType: 'module', lib: [] });
}

function findScope(scopes: ScopeManager, node: Node): Scope | undefined {
  for (let at: Node | undefined = node; at; at = at.parent) {
    const scope = scopes.acquire(at, node.type !== 'Program');
    if (scope) return scope.functionExpressionScope ? scope.childScopes[0] : scope;
  }
  return scopes.scopes[0];
}

function findNodeAt(program: Program, offset: number): Node | null {
  let innermost: Node | null = null;
  walk(program, loadVisitorKeys(), (node) => {
    const isInside = node.range[0] <= offset && offset < node.range[1];
    if (isInside) innermost = node;
    return isInside;
  });
  return innermost;
}
