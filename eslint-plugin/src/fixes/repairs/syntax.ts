/** Quotes the user's code for a step, and changes parts of it. */
import { contains, isFunction } from 'lockproof-engine/syntax';
import { classOf, functionOf, functionsAround } from '../../semantic/syntax/ast.ts';
import { isInvocation } from '../../semantic/syntax/functions.ts';
import { fileOf, hasNodeOfType, nodesIn, sourceOf, spanOf, textOf } from '../../semantic/sources.ts';
import { statementsIn } from '../../semantic/syntax/statements.ts';
import { bindingOf, variableNamed, variableNamesIn } from '../../semantic/syntax/variables.ts';
import type { FunctionNode, Node, Range } from '../../support/types.ts';
import { applyEdits, normalizeEdits } from '../draft/apply.ts';
import { giveUp, type Change } from './step.ts';

/** Stands for what only the user knows. */
export const HOLE = '…';

export const changeRange = (at: Node, range: Range, text: string): Change => ({ ...spanOf(at), range, text });

/** A shorthand property keeps its name. */
export function replace(node: Node, text: string): Change {
  const isShorthand = node.parent?.type === 'Property' && node.parent.shorthand;
  return changeRange(node, node.range, isShorthand ? `${textOf(node)}: ${text}` : text);
}

export const insert = (at: Node, offset: number, text: string): Change =>
  changeRange(at, [offset, offset], text);

/** Several statements, or an `if`, need braces as the branch of another statement. */
export const replaceStatement = (statement: Node, lines: readonly string[]): Change =>
  replace(statement, statementsIn(statement.parent) ? lines.join('\n') : block('', lines).trimStart());

export const indent = (code: string): string => code.replaceAll(/^(?=.)/gm, '  ');

export const block = (head: string, lines: readonly string[]): string =>
  [`${head} {`, ...lines.map(indent), '}'].join('\n');

/** A part of a file with some changes, without the indentation of its first line. */
export const rewriteRange = (at: Node, range: Range, changes: readonly Change[]): Change =>
  changeRange(at, range, rewriteText(sourceOf(at).text, range, changes));

export function rewriteText(text: string, [start, end]: Range, changes: readonly Change[]): string {
  const marginAt = (offset: number): string =>
    /^[ \t]*/.exec(text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset))?.[0] ?? '';
  const edits = changes.map(({ range, text: code }) => ({
    range: [range[0] - start, range[1] - start] as const,
    text: code.replaceAll('\n', `\n${marginAt(range[0])}`),
  }));
  const edited = applyEdits(text.slice(start, end), normalizeEdits(edits) ?? giveUp('changes overlap'));
  return edited.replaceAll('\r', '').replaceAll(`\n${marginAt(start)}`, '\n');
}

/** A node with some changes. The body of a function that follows them stays out of it, since it may be long. */
export function rewrite(node: Node, ...changes: readonly Change[]): Change {
  const last = Math.max(...changes.map(({ range }) => range[1]));
  const body = nodesIn(node)
    .filter(isFunction)
    .find((fn) => fn.body.type === 'BlockStatement' && fn.body.range[0] >= last)?.body;
  return rewriteRange(node, [node.range[0], body ? body.range[0] + 1 : node.range[1]], changes);
}

/** The whole text of a node, with some changes. */
export const copyOf = (node: Node, ...changes: readonly Change[]): string =>
  rewriteRange(node, node.range, changes).text;

export const isSpelledAlike = (a: Node | null, b: Node | null): boolean =>
  !!a && !!b && textOf(a) === textOf(b);

/** The class, object or function that gives `this` its value. */
function ownerOfThis(node: Node): Node | null {
  const fn = functionsAround(node).find(({ type }) => type !== 'ArrowFunctionExpression');
  if (!fn || fn.parent.type === 'MethodDefinition') return classOf(node);
  return fn.parent.type === 'Property' ? fn.parent.parent : fn;
}

/** True if each name of an expression means the same at another place, and has been declared by then. */
export function isInScopeAt(expression: Node, place: Node, offset = place.range[0]): boolean {
  const isSameThere = (name: Node): boolean => {
    const variable = bindingOf(name);
    const [definition] = variable?.defs ?? [];
    if (definition && name !== expression && contains(expression, definition.name)) return true;
    const isLater =
      definition?.node.type === 'VariableDeclarator' &&
      definition.node.range[1] > offset &&
      functionOf(definition.node) === functionOf(place);
    return !isLater && variableNamed(place, variable?.name ?? textOf(name)) === variable;
  };
  const usesThis = hasNodeOfType(expression, 'ThisExpression');
  return (
    fileOf(expression).path === fileOf(place).path &&
    variableNamesIn(expression).every(isSameThere) &&
    (!usesThis || ownerOfThis(expression) === ownerOfThis(place))
  );
}

/** The user's own expression for another place. */
export const quoteAt = (expression: Node | null | undefined, place: Node): string | null =>
  expression && isInScopeAt(expression, place) ? copyOf(expression) : null;

/** The innermost function that is no callback within another. */
export const homeOf = (node: Node): FunctionNode | undefined =>
  functionsAround(node).find((fn) => !isInvocation(fn.parent) || !functionOf(fn));
