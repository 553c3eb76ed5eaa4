/** Statements of Python as those of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { argumentsOf, field, partsOf } from '../syntax.js';
import { classOf } from './classes.js';
import { withStatement } from './contexts.js';
import { expression, placeOf } from './expressions.js';
import type { PythonFile } from './file.js';
import { functionOf } from './functions.js';
import { neverReturns } from './known-functions.js';

export const statementsOf = (block: Syntax, file: PythonFile): Node[] =>
  partsOf(block).flatMap((each) => statement(each, file));

const blockOf = (block: Syntax | null, at: Syntax, file: PythonFile): Node =>
  file.tree.block(block ?? at, block ? statementsOf(block, file) : []);

export function statement(node: Syntax, file: PythonFile): Node[] {
  const { tree } = file;
  const [first] = partsOf(node);
  switch (node.type) {
    case 'expression_statement':
      return partsOf(node).flatMap((each) => effect(each, file));
    case 'return_statement':
      return [tree.make(node, 'ReturnStatement', { argument: first ? expression(first, file) : null })];
    case 'raise_statement': {
      const error = first ? expression(first, file) : tree.name(node, file.caught ?? 'error');
      return [tree.make(node, 'ThrowStatement', { argument: error })];
    }
    case 'assert_statement': {
      const thrown = tree.make(node, 'ThrowStatement', { argument: tree.name(node, 'AssertionError') });
      return first ? [tree.when(node, tree.not(first, expression(first, file)), thrown, null)] : [];
    }
    case 'if_statement':
      return [condition(node, node.childrenForFieldName('alternative'), file)];
    case 'while_statement':
    case 'for_statement':
      return repeated(node, file);
    case 'try_statement':
      return [tried(node, file)];
    case 'with_statement':
      return withStatement(node, file);
    case 'function_definition':
      return [functionOf(node, 'FunctionDeclaration', file)];
    case 'class_definition':
      return [classOf(node, file)];
    case 'decorated_definition': {
      const definition = field(node, 'definition');
      return definition ? statement(definition, file) : [];
    }
    case 'break_statement':
    case 'continue_statement':
      return [jump(node, file)];
    case 'match_statement':
      return chosen(partsOf(field(node, 'body')), file);
    default:
      return [];
  }
}

/** An assignment, or an expression that stands alone. */
function effect(node: Syntax, file: PythonFile): Node[] {
  const { tree } = file;
  const [left, right] = [field(node, 'left'), field(node, 'right')];
  // What stands between quotes is a note.
  if (node.type.endsWith('string')) return [];
  if (node.type === 'augmented_assignment' && left && right) {
    const operator = (field(node, 'operator')?.text ?? '+=').replace('//', '/');
    const value = tree.make(node, 'AssignmentExpression', {
      operator,
      left: placeOf(left, file),
      right: expression(right, file),
    });
    return [tree.run(node, value)];
  }
  if (neverReturns(node)) return [tree.make(node, 'ThrowStatement', { argument: expression(node, file) })];
  if (node.type !== 'assignment' || !left) return [tree.run(node, expression(node, file))];
  if (!right) return [];
  // `a = b = value`
  if (right.type === 'assignment')
    return [
      ...effect(right, file),
      ...assigned(node, left, expression(field(right, 'left') ?? right, file), file),
    ];
  return assigned(node, left, expression(right, file), file);
}

function assigned(at: Syntax, left: Syntax, value: Node, file: PythonFile): Node[] {
  const { tree, outer } = file;
  const place = placeOf(left, file);
  const isOwn =
    place.type === 'Identifier'
      ? !outer.has(place.name)
      : place.type === 'ArrayPattern' && !/[.[]/.test(left.text.slice(1));
  return isOwn
    ? [tree.declare(at, place, value, 'var')]
    : [tree.run(at, tree.make(at, 'AssignmentExpression', { operator: '=', left: place, right: value }))];
}

function condition(node: Syntax, [next, ...rest]: readonly Syntax[], file: PythonFile): Node {
  const test = field(node, 'condition');
  const otherwise =
    next &&
    (next.type === 'elif_clause' ? condition(next, rest, file) : blockOf(field(next, 'body'), next, file));
  return file.tree.when(
    node,
    test ? expression(test, file) : file.tree.literal(node, true),
    blockOf(field(node, 'consequence'), node, file),
    otherwise ?? null,
  );
}

/** One of the cases of `match`, whichever. */
function chosen([first, ...rest]: readonly Syntax[], file: PythonFile): Node[] {
  if (!first) return [];
  const { tree } = file;
  const test = tree.name(first, `case@${first.startIndex}`);
  const otherwise = tree.block(first, chosen(rest, file));
  return [tree.when(first, test, blockOf(field(first, 'consequence'), first, file), otherwise)];
}

/** A loop, and what comes after it unless it was left by `break`. */
function repeated(node: Syntax, outside: PythonFile): Node[] {
  const { tree } = outside;
  const otherwise = field(node, 'alternative');
  const loop = { name: `loop@${node.startIndex}`, isNamed: false };
  const file: PythonFile = { ...outside, loop };
  const body = blockOf(field(node, 'body'), node, file);
  const [left, right, test] = [field(node, 'left'), field(node, 'right'), field(node, 'condition')];
  const made =
    left && right
      ? (counted(node, left, right, body, file) ??
        tree.make(node, 'ForOfStatement', {
          left: tree.declare(left, placeOf(left, file), null, 'var'),
          right: expression(right, file),
          body,
          await: false,
        }))
      : tree.make(node, 'WhileStatement', {
          test: test ? expression(test, file) : tree.literal(node, true),
          body,
        });
  const label = (name: string, inner: Node): Node =>
    tree.make(node, 'LabeledStatement', { label: tree.name(node, name), body: inner });
  const named = loop.isNamed || otherwise ? label(loop.name, made) : made;
  return otherwise
    ? [
        label(
          `all of ${loop.name}`,
          tree.block(node, [named, blockOf(field(otherwise, 'body'), otherwise, outside)]),
        ),
      ]
    : [named];
}

/** `for attempt in range(tries)` */
function counted(node: Syntax, left: Syntax, right: Syntax, body: Node, file: PythonFile): Node | null {
  const { tree } = file;
  if (right.type !== 'call' || field(right, 'function')?.text !== 'range' || left.type !== 'identifier')
    return null;
  const [from, to] = argumentsOf(right);
  const end = to ?? from;
  if (!end) return null;
  const counter = (): Node => tree.name(left, left.text);
  return tree.make(node, 'ForStatement', {
    init: tree.declare(left, counter(), to && from ? expression(from, file) : tree.literal(left, 0), 'var'),
    test: tree.binary(right, counter(), '<', expression(end, file)),
    update: tree.make(left, 'UpdateExpression', { operator: '++', argument: counter(), prefix: false }),
    body,
  });
}

function jump(node: Syntax, { tree, loop }: PythonFile): Node {
  const isBreak = node.type === 'break_statement';
  let around = node.parent;
  while (around && !/^(?:for|while)_statement$/.test(around.type)) around = around.parent;
  // What follows a loop that was run to its end is left out, too.
  const isLeft = isBreak && around && field(around, 'alternative');
  const name = isLeft ? `all of ${loop?.name ?? ''}` : loop?.isNamed ? loop.name : null;
  return tree.make(node, isBreak ? 'BreakStatement' : 'ContinueStatement', {
    label: name === null ? null : tree.name(node, name),
  });
}

function tried(node: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const parts = partsOf(node);
  const find = (type: string): Syntax | undefined => parts.find((part) => part.type === type);
  const [otherwise, last] = [find('else_clause'), find('finally_clause')];
  // Of several clauses the last one catches most.
  const caught = parts.findLast(({ type }) => type.startsWith('except'));
  const body = field(node, 'body') ?? node;
  const then = otherwise ? statementsOf(field(otherwise, 'body') ?? otherwise, file) : [];
  return tree.make(node, 'TryStatement', {
    block: tree.block(body, [...statementsOf(body, file), ...then]),
    handler: caught ? handler(caught, file) : null,
    finalizer: last ? blockOf(partsOf(last)[0] ?? null, last, file) : null,
  });
}

function handler(clause: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const block = partsOf(clause).find(({ type }) => type === 'block') ?? null;
  const [alias] = partsOf(clause.descendantsOfType('as_pattern_target')[0] ?? null);
  const name = alias?.text ?? `error@${clause.startIndex}`;
  return tree.make(clause, 'CatchClause', {
    param: tree.name(alias ?? clause, name),
    body: blockOf(block, clause, { ...file, caught: name }),
  });
}
