/** Lowers Python statements. */
import type { Node } from '../../support/types.ts';
import { lowerCatchClauses, type CatchClause } from '../catch-clauses.ts';
import { argumentsOf, closest, field, childrenOf, fieldText, type Syntax } from '../syntax.ts';
import { syntaxErrorAt } from '../syntax-errors.ts';
import { lowerClass } from './classes.ts';
import { synthesizeWithBlock, lowerWith } from './contexts.ts';
import { lowerExpression, lowerTarget } from './expressions.ts';
import type { PythonFile } from './file.ts';
import { captureDefaults, lowerFunction } from './functions.ts';
import { neverReturns } from './known-functions.ts';
import { lowerCondition } from './truthiness.ts';

export const lowerStatements = (block: Syntax, file: PythonFile): Node[] =>
  childrenOf(block).flatMap((each) => lowerStatement(each, file));

const lowerBlock = (block: Syntax | null, at: Syntax, file: PythonFile): Node =>
  file.tree.block(block ?? at, block ? lowerStatements(block, file) : []);

export function lowerStatement(node: Syntax, file: PythonFile): Node[] {
  const { tree } = file;
  const [first] = childrenOf(node);
  switch (node.type) {
    case 'expression_statement':
      return childrenOf(node).flatMap((each) => lowerEffect(each, file));
    case 'return_statement':
      return [tree.returns(node, first ? lowerReturn(first, file) : null)];
    case 'raise_statement': {
      const error = first ? lowerExpression(first, file) : tree.name(node, file.caught ?? 'error');
      return [tree.throws(node, error)];
    }
    case 'assert_statement': {
      const thrown = tree.throws(node, tree.name(node, 'AssertionError'));
      return first ? [tree.when(node, tree.not(first, lowerExpression(first, file)), thrown)] : [];
    }
    case 'if_statement':
      return [lowerIf(node, node.childrenForFieldName('alternative'), file)];
    case 'while_statement':
    case 'for_statement':
      return lowerLoop(node, file);
    case 'try_statement':
      return [lowerTry(node, file)];
    case 'with_statement':
      return lowerWith(node, file);
    case 'function_definition':
      return [...captureDefaults(node, file), lowerFunction(node, 'FunctionDeclaration', file)];
    case 'class_definition':
      return [lowerClass(node, file), ...synthesizeWithBlock(node, file)];
    case 'decorated_definition': {
      const definition = field(node, 'definition');
      return definition ? lowerStatement(definition, file) : [];
    }
    case 'break_statement':
    case 'continue_statement':
      return [lowerJump(node, file)];
    case 'match_statement':
      return lowerMatch(node, file);
    case 'delete_statement':
      return first ? lowerDel(first, file) : [];
    default:
      return [];
  }
}

/** Lowers an assignment or an expression statement. */
function lowerEffect(node: Syntax, file: PythonFile): Node[] {
  const { tree } = file;
  const [left, right] = [field(node, 'left'), field(node, 'right')];
  // A docstring.
  if (node.type.endsWith('string')) return [];
  if (node.type === 'augmented_assignment' && left && right) {
    const operator = (field(node, 'operator')?.text ?? '+=').replace('//', '/');
    const value = tree.assign(node, lowerTarget(left, file), lowerExpression(right, file), operator);
    return [tree.run(node, value)];
  }
  if (neverReturns(node)) return [tree.throws(node, lowerExpression(node, file))];
  if (node.type !== 'assignment' || !left) return [tree.run(node, lowerExpression(node, file))];
  if (!right) return [];
  // `a = b = value`
  if (right.type === 'assignment')
    return [
      ...lowerEffect(right, file),
      ...lowerAssignment(node, left, lowerExpression(field(right, 'left') ?? right, file), file),
    ];
  return lowerAssignment(node, left, lowerExpression(right, file), file);
}

function lowerAssignment(at: Syntax, left: Syntax, value: Node, file: PythonFile): Node[] {
  const { tree, outer } = file;
  const place = lowerTarget(left, file);
  const isOwn =
    place.type === 'Identifier'
      ? !outer.has(place.name)
      : place.type === 'ArrayPattern' && !/[.[]/.test(left.text.slice(1));
  return isOwn ? [tree.declare(at, place, value, 'var')] : [tree.run(at, tree.assign(at, place, value))];
}

function lowerIf(node: Syntax, [next, ...rest]: readonly Syntax[], file: PythonFile): Node {
  const test = field(node, 'condition');
  const otherwise =
    next &&
    (next.type === 'elif_clause' ? lowerIf(next, rest, file) : lowerBlock(field(next, 'body'), next, file));
  return file.tree.when(
    node,
    test ? lowerCondition(test, file) : file.tree.literal(node, true),
    lowerBlock(field(node, 'consequence'), node, file),
    otherwise ?? null,
  );
}

/** `match reply:` */
function lowerMatch(node: Syntax, file: PythonFile): Node[] {
  const { tree } = file;
  const given = field(node, 'subject') ?? node;
  const subject = (at: Syntax): Node => tree.name(at, `subject@${node.startIndex}`);
  const cases = childrenOf(field(node, 'body')).reduceRight<Node | null>((otherwise, each) => {
    const [pattern = each] = childrenOf(each);
    const test = field(each, 'guard') ? tree.unknown(pattern) : lowerPattern(subject(pattern), pattern, file);
    return tree.when(each, test, lowerBlock(field(each, 'consequence'), each, file), otherwise);
  }, null);
  return [
    tree.declare(given, subject(given), lowerExpression(given, file), 'var'),
    ...(cases ? [cases] : []),
  ];
}

/** A non-literal pattern becomes an unknown condition that depends on the subject. */
function lowerPattern(subject: Node, pattern: Syntax, { tree }: PythonFile): Node {
  const { text } = pattern;
  if (text === '_') return tree.literal(pattern, true);
  if (text === 'True') return subject;
  if (/^(?:None|False)$/.test(text)) return tree.not(pattern, subject);
  return tree.binary(
    pattern,
    subject,
    '==',
    /^\d+$/.test(text) ? tree.literal(pattern, Number(text)) : tree.unknown(pattern),
  );
}

/** tenacity and backoff decorators that retry until the result is acceptable. */
const RETRY_DECORATOR = /\b(?:retry_if_(?:not_)?result|on_predicate)\b/;

/** Under a retry decorator, a false result may never reach the caller. */
function lowerReturn(value: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const whole = closest(value, ['function_definition'])?.parent;
  const retries =
    whole?.type === 'decorated_definition' &&
    childrenOf(whole).some((part) => part.type === 'decorator' && RETRY_DECORATOR.test(part.text));
  if (!retries) return lowerExpression(value, file);
  const thrown = tree.throws(value, tree.name(value, 'RetryError'));
  return tree.withTemporary(value, lowerExpression(value, file), (reply) => [
    tree.when(value, tree.binary(value, tree.not(value, reply()), '&&', tree.unknown(value)), thrown),
    tree.returns(value, reply()),
  ]);
}

/** `del client[key]` sends DEL. A name with "cache" may be a dictionary. */
function lowerDel(item: Syntax, file: PythonFile): Node[] {
  const [on, key] = [field(item, 'value'), field(item, 'subscript')];
  if (!on || !key || !file.clients.has(on.text) || /cache/i.test(on.text)) return [];
  return [
    file.tree.run(item, file.tree.send(item, lowerExpression(on, file), 'del', [lowerExpression(key, file)])),
  ];
}

/** Lowers a loop and its `else` clause. */
function lowerLoop(node: Syntax, outside: PythonFile): Node[] {
  const { tree } = outside;
  const otherwise = field(node, 'alternative');
  const loop = { name: `loop@${node.startIndex}`, isNamed: false };
  const file: PythonFile = { ...outside, loop };
  const body = lowerBlock(field(node, 'body'), node, file);
  const [left, right, test] = [field(node, 'left'), field(node, 'right'), field(node, 'condition')];
  const made =
    left && right
      ? (lowerRangeLoop(node, body, file) ??
        tree.forOf(node, lowerTarget(left, file), lowerExpression(right, file), body, 'var'))
      : tree.loop(node, test ? lowerExpression(test, file) : tree.literal(node, true), body);
  const named = loop.isNamed || otherwise ? tree.labelled(node, loop.name, made) : made;
  if (!otherwise) return [named];
  const whole = tree.block(node, [named, lowerBlock(field(otherwise, 'body'), otherwise, outside)]);
  return [tree.labelled(node, `all of ${loop.name}`, whole)];
}

/** `for attempt in range(tries)` */
function lowerRangeLoop(node: Syntax, body: Node, file: PythonFile): Node | null {
  const { tree } = file;
  const [left, right] = [field(node, 'left'), field(node, 'right')];
  if (!right || fieldText(right, 'function') !== 'range' || left?.type !== 'identifier') return null;
  const [from, to] = argumentsOf(right);
  const end = to ?? from;
  if (!end) return null;
  const counter = (): Node => tree.id(left);
  return tree.make(node, 'ForStatement', {
    init: tree.declare(
      left,
      counter(),
      to && from ? lowerExpression(from, file) : tree.literal(left, 0),
      'var',
    ),
    test: tree.binary(right, counter(), '<', lowerExpression(end, file)),
    update: tree.update(left, counter()),
    body,
  });
}

function lowerJump(node: Syntax, { tree, loop }: PythonFile): Node {
  const isBreak = node.type === 'break_statement';
  const inner = closest(node, ['for_statement', 'while_statement']);
  // `break` also skips the `else` clause.
  const isLeft = isBreak && inner && field(inner, 'alternative');
  const name = isLeft ? `all of ${loop?.name ?? ''}` : loop?.isNamed ? loop.name : null;
  return tree.make(node, isBreak ? 'BreakStatement' : 'ContinueStatement', {
    label: name === null ? null : tree.name(node, name),
  });
}

function lowerTry(node: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const parts = childrenOf(node);
  const find = (type: string): Syntax | undefined => parts.find((part) => part.type === type);
  const [otherwise, last] = [find('else_clause'), find('finally_clause')];
  const caught = parts.filter(({ type }) => type.startsWith('except')).map((each) => clauseOf(each, file));
  // The grammar accepts a `try` without any clause.
  if (caught.length === 0 && !last) throw syntaxErrorAt(node, tree.text, 'Expected except or finally');
  const body = field(node, 'body') ?? node;
  const block = lowerBlock(body, node, file);
  const finalizer = last ? lowerBlock(childrenOf(last)[0] ?? null, last, file) : null;
  if (!otherwise)
    return tree.make(node, 'TryStatement', { block, handler: lowerCatchClauses(caught, tree), finalizer });
  // Handlers do not catch exceptions from `else`, and each handler skips it.
  const label = `try@${node.startIndex}`;
  const leaving = caught.map((each) => ({
    ...each,
    body: tree.block(each.at, [each.body, tree.breaks(each.at, label)]),
  }));
  const inner = tree.block(body, [
    tree.make(body, 'TryStatement', { block, handler: lowerCatchClauses(leaving, tree), finalizer: null }),
    lowerBlock(field(otherwise, 'body'), otherwise, file),
  ]);
  const both = tree.labelled(body, label, inner);
  return finalizer ? tree.tryFinally(node, tree.block(body, [both]), finalizer) : both;
}

function clauseOf(at: Syntax, file: PythonFile): CatchClause {
  const parts = childrenOf(at);
  const block = parts.find(({ type }) => type === 'block') ?? null;
  const head = parts.find(({ type }) => type !== 'block');
  const name = (head && field(head, 'alias')?.text) ?? `error@${at.startIndex}`;
  return { at, types: head?.text ?? '', name, body: lowerBlock(block, at, { ...file, caught: name }) };
}
