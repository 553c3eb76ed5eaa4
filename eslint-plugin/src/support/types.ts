/** Short names for the AST and lint types that the plugin uses. Types only: nothing is imported at run time. */
import type { TSESLint, TSESTree } from '@typescript-eslint/utils';

export type { ClassNode, FunctionNode, Node, Program } from 'lockproof-engine/syntax';
export type CallExpression = TSESTree.CallExpression;
export type NewExpression = TSESTree.NewExpression;
export type Calls = (CallExpression | NewExpression)[];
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
