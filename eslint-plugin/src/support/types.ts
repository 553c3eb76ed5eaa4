/** Short names for the AST and lint types that the plugin uses. Types only: nothing is imported at run time. */
import type { TSESLint, TSESTree } from '@typescript-eslint/utils';

export type Node = TSESTree.Node;
export type CallExpression = TSESTree.CallExpression;
export type NewExpression = TSESTree.NewExpression;
export type Calls = (CallExpression | NewExpression)[];
export type FunctionNode =
  TSESTree.ArrowFunctionExpression | TSESTree.FunctionDeclaration | TSESTree.FunctionExpression;
export type ClassNode = TSESTree.ClassDeclaration | TSESTree.ClassExpression;
export type Program = TSESTree.Program;
/** The members that the project model also provides without ESLint. */
export type SourceCode = Pick<
  TSESLint.SourceCode,
  | 'ast'
  | 'getAllComments'
  | 'getCommentsBefore'
  | 'getCommentsInside'
  | 'getDeclaredVariables'
  | 'getFirstToken'
  | 'getIndexFromLoc'
  | 'getLastToken'
  | 'getLocFromIndex'
  | 'getNodeByRangeIndex'
  | 'getScope'
  | 'getText'
  | 'getTokenAfter'
  | 'getTokenBefore'
  | 'lines'
  | 'parserServices'
  | 'scopeManager'
  | 'text'
  | 'visitorKeys'
>;
export type Scope = TSESLint.Scope.Scope;
export type Variable = TSESLint.Scope.Variable;
export type Range = readonly [number, number];

export interface Span {
  readonly path: string;
  readonly range: Range;
}

export type { TSESTree };
