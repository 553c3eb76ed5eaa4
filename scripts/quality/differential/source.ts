/** A parsed file, and edits of its text. */
import { analyze, type Reference } from '@typescript-eslint/scope-manager';
import { AST_NODE_TYPES } from '@typescript-eslint/utils';
import { parse } from 'eslint-plugin-lockproof/project';
import { childrenOf, type Node } from 'lockproof-engine/syntax';

export interface Span {
  readonly range: readonly [number, number];
}

interface Splice extends Span {
  readonly text: string;
}

/** Splices that do not overlap. */
export type Edit = readonly Splice[];

export const replace = ({ range }: Span, text: string): Splice => ({ range, text });
export const insertAt = (offset: number, text: string): Splice => ({ range: [offset, offset], text });

export const applyEdit = (original: string, edit: Edit): string =>
  edit
    .toSorted((a, b) => b.range[0] - a.range[0] || b.range[1] - a.range[1])
    .reduce((text, { range, text: part }) => text.slice(0, range[0]) + part + text.slice(range[1]), original);

const NOT_CODE: ReadonlySet<string> = new Set([
  AST_NODE_TYPES.ImportDeclaration,
  AST_NODE_TYPES.TSInterfaceDeclaration,
  AST_NODE_TYPES.TSTypeAliasDeclaration,
]);

/** A node and all below it, without imports and types. */
export const listNodes = (node: Node): Node[] =>
  NOT_CODE.has(node.type) ? [] : [node, ...childrenOf(node).flatMap(listNodes)];

export class Source {
  readonly name: string;
  readonly text: string;
  readonly nodes: readonly Node[];
  /** The reads and writes of variables, by their identifiers. */
  readonly references: ReadonlyMap<Node, Reference>;

  /** @throws ParseError */
  constructor(name: string, text: string) {
    const program = parse(name, text);
    const { scopes } = analyze(program, { sourceType: 'module', lib: [] });
    this.name = name;
    this.text = text;
    this.nodes = listNodes(program);
    this.references = new Map(
      scopes
        .flatMap(({ references }) => references.filter(({ isValueReference }) => isValueReference))
        .map((reference) => [reference.identifier, reference]),
    );
  }

  textOf({ range }: Span): string {
    return this.text.slice(...range);
  }

  /** The names that the file uses without declaring them. */
  listGlobals(): string[] {
    return [...this.references.values()].flatMap(({ resolved, identifier }) =>
      resolved ? [] : identifier.name,
    );
  }
}
