/** Statements of Python as those of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { catching, type Clause } from '../catching.js';
import { argumentsOf, around, field, partsOf } from '../syntax.js';
import type { Span } from '../tree.js';
import { classOf } from './classes.js';
import { usualBlock, withStatement } from './contexts.js';
import { expression, placeOf } from './expressions.js';
import type { PythonFile } from './file.js';
import { functionOf } from './functions.js';
import { neverReturns } from './known-functions.js';
import { truthOf } from './truth.js';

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
      return [tree.make(node, 'ReturnStatement', { argument: first ? returned(first, file) : null })];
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
      return [classOf(node, file), ...usualBlock(node, file)];
    case 'decorated_definition': {
      const definition = field(node, 'definition');
      return definition ? statement(definition, file) : [];
    }
    case 'break_statement':
    case 'continue_statement':
      return [jump(node, file)];
    case 'match_statement':
      return matched(node, file);
    case 'delete_statement':
      return first ? deleted(first, file) : [];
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
    test ? truthOf(test, file) : file.tree.literal(node, true),
    blockOf(field(node, 'consequence'), node, file),
    otherwise ?? null,
  );
}

/** `match reply:` */
function matched(node: Syntax, file: PythonFile): Node[] {
  const { tree } = file;
  const given = field(node, 'subject') ?? node;
  const subject = (at: Syntax): Node => tree.name(at, `subject@${node.startIndex}`);
  const cases = partsOf(field(node, 'body')).reduceRight<Node | null>((otherwise, each) => {
    const [pattern = each] = partsOf(each);
    const test = field(each, 'guard') ? tree.unread(pattern) : fits(subject(pattern), pattern, file);
    return tree.when(each, test, blockOf(field(each, 'consequence'), each, file), otherwise);
  }, null);
  return [tree.declare(given, subject(given), expression(given, file), 'var'), ...(cases ? [cases] : [])];
}

/** Of a pattern that is no plain value, only this is known: it depends on the subject. */
function fits(subject: Node, pattern: Syntax, { tree }: PythonFile): Node {
  const { text } = pattern;
  if (text === '_') return tree.literal(pattern, true);
  if (text === 'True') return subject;
  if (/^(?:None|False)$/.test(text)) return tree.not(pattern, subject);
  return tree.binary(
    pattern,
    subject,
    '==',
    /^\d+$/.test(text) ? tree.literal(pattern, Number(text)) : tree.unread(pattern),
  );
}

/** Decorators of tenacity and backoff that call a function until they like its answer. */
const INSISTS = /\b(?:retry_if_(?:not_)?result|on_predicate)\b/;

/** Under such a decorator, a no may never get to the caller. */
function returned(value: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const whole = around(value, ['function_definition'])?.parent;
  const insists =
    whole?.type === 'decorated_definition' &&
    partsOf(whole).some((part) => part.type === 'decorator' && INSISTS.test(part.text));
  if (!insists) return expression(value, file);
  const thrown = tree.make(value, 'ThrowStatement', { argument: tree.name(value, 'RetryError') });
  return tree.lend(value, expression(value, file), (answer) => [
    tree.when(value, tree.binary(value, tree.not(value, answer()), '&&', tree.unread(value)), thrown, null),
    tree.make(value, 'ReturnStatement', { argument: answer() }),
  ]);
}

/** `del client[key]` sends DEL. Dictionaries are called caches, too. */
function deleted(item: Syntax, file: PythonFile): Node[] {
  const [on, key] = [field(item, 'value'), field(item, 'subscript')];
  if (!on || !key || !file.clients.has(on.text) || /cache/i.test(on.text)) return [];
  return [file.tree.run(item, file.tree.send(item, expression(on, file), 'del', [expression(key, file)]))];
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
  const inner = around(node, ['for_statement', 'while_statement']);
  // What follows a loop that was run to its end is left out, too.
  const isLeft = isBreak && inner && field(inner, 'alternative');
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
  const caught = parts.filter(({ type }) => type.startsWith('except')).map((each) => clauseOf(each, file));
  const body = field(node, 'body') ?? node;
  const block = blockOf(body, node, file);
  const finalizer = last ? blockOf(partsOf(last)[0] ?? null, last, file) : null;
  if (!otherwise)
    return tree.make(node, 'TryStatement', { block, handler: catching(caught, tree), finalizer });
  // No clause catches what `else` raises, and each one jumps over it.
  const label = (at: Span): Node => tree.name(at, `try@${node.startIndex}`);
  const leaving = caught.map((each) => ({
    ...each,
    body: tree.block(each.at, [each.body, tree.make(each.at, 'BreakStatement', { label: label(each.at) })]),
  }));
  const both = tree.make(body, 'LabeledStatement', {
    label: label(body),
    body: tree.block(body, [
      tree.make(body, 'TryStatement', { block, handler: catching(leaving, tree), finalizer: null }),
      blockOf(field(otherwise, 'body'), otherwise, file),
    ]),
  });
  return finalizer
    ? tree.make(node, 'TryStatement', { block: tree.block(body, [both]), handler: null, finalizer })
    : both;
}

function clauseOf(at: Syntax, file: PythonFile): Clause {
  const parts = partsOf(at);
  const block = parts.find(({ type }) => type === 'block') ?? null;
  const head = parts.find(({ type }) => type !== 'block');
  const name = (head && field(head, 'alias')?.text) ?? `error@${at.startIndex}`;
  return { at, types: head?.text ?? '', name, body: blockOf(block, at, { ...file, caught: name }) };
}
