/** Expressions of Python as those of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { field, partsOf } from '../syntax.js';
import { placeIn } from '../tree.js';
import { call } from './calls.js';
import type { PythonFile } from './file.js';
import { parametersOf } from './functions.js';
import { refusesWithNone } from './replies.js';
import { textOf } from './texts.js';
import { truthOf } from './truth.js';

export function expression(node: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const parts = partsOf(node);
  const [first, second, third] = parts;
  const nothing = (): Node => tree.name(node, 'undefined');
  const inner = (name: string): Node => {
    const part = field(node, name);
    return part ? expression(part, file) : nothing();
  };
  switch (node.type) {
    case 'identifier':
      return tree.name(node, node.text);
    case 'none':
      return tree.literal(node, null);
    case 'true':
    case 'false':
      return tree.literal(node, node.type === 'true');
    case 'integer':
    case 'float':
      return tree.literal(node, Number(node.text.replace(/_|j$/gi, '')));
    case 'string':
    case 'concatenated_string':
      return textOf(node, file);
    case 'parenthesized_expression':
    case 'type':
      return first ? expression(first, file) : nothing();
    case 'await':
      return awaited(first, file) ?? nothing();
    case 'not_operator':
      return tree.not(node, first ? truthOf(first, file) : nothing());
    case 'unary_operator':
      return tree.make(node, 'UnaryExpression', {
        operator: node.text.charAt(0),
        argument: inner('argument'),
        prefix: true,
      });
    case 'boolean_operator':
      return tree.binary(
        node,
        inner('left'),
        field(node, 'operator')?.text === 'and' ? '&&' : '||',
        inner('right'),
      );
    case 'binary_operator':
      return calculated(node, file);
    case 'comparison_operator':
      return compared(node, parts, file);
    case 'conditional_expression':
      return first && second && third
        ? tree.make(node, 'ConditionalExpression', {
            test: expression(second, file),
            consequent: expression(first, file),
            alternate: expression(third, file),
          })
        : nothing();
    case 'named_expression':
      return tree.make(node, 'AssignmentExpression', {
        operator: '=',
        left: inner('name'),
        right: inner('value'),
      });
    case 'attribute':
      return attribute(node, file);
    case 'subscript':
      // A part of a token tells as much as the whole.
      return field(node, 'subscript')?.type === 'slice'
        ? inner('value')
        : tree.read(node, inner('value'), inner('subscript'));
    case 'call':
      return call(node, file);
    case 'list':
    case 'tuple':
    case 'expression_list':
      return tree.list(
        node,
        parts.map((part) => expression(part, file)),
      );
    case 'list_splat':
      return tree.make(node, 'SpreadElement', { argument: first ? expression(first, file) : nothing() });
    case 'dictionary':
      if (parts.some(({ type }) => type === 'dictionary_splat')) return tree.unread(node);
      return tree.object(
        node,
        parts.flatMap((pair): [string, Node][] => {
          const [key, value] = [field(pair, 'key'), field(pair, 'value')];
          return key && value
            ? [[key.type === 'string' ? key.text.slice(1, -1) : key.text, expression(value, file)]]
            : [];
        }),
      );
    case 'lambda': {
      const body = field(node, 'body') ?? node;
      const answer = tree.make(body, 'ReturnStatement', { argument: expression(body, file) });
      return tree.fn(
        node,
        'ArrowFunctionExpression',
        null,
        parametersOf(node, file),
        tree.block(body, [answer]),
      );
    }
    case 'yield':
      return yielded(node, first, file);
    default:
      return tree.unread(node);
  }
}

/** While a generator for `with` waits, the block of whoever uses it runs. */
function yielded(node: Syntax, value: Syntax | undefined, file: PythonFile): Node {
  const { tree, isManager } = file;
  const given = (): Node[] => (value ? [expression(value, file)] : []);
  const block = (): Node => tree.wait(node, tree.call(node, tree.name(node, 'block'), given()));
  const parts = [...(isManager ? [block()] : []), ...given()];
  return tree.make(node, 'YieldExpression', {
    argument:
      parts.length > 1 ? tree.make(node, 'SequenceExpression', { expressions: parts }) : (parts[0] ?? null),
    delegate: node.text.startsWith('yield from'),
  });
}

/** A call waits for its answer by itself. */
function awaited(node: Syntax | undefined, file: PythonFile): Node | null {
  if (!node) return null;
  const value = expression(node, file);
  return value.type === 'CallExpression' || value.type === 'Identifier' ? file.tree.wait(node, value) : value;
}

/** `self.KEY` of a constant belongs to the class. */
function attribute(node: Syntax, file: PythonFile): Node {
  const { tree, owner, outline } = file;
  const [on, name] = [field(node, 'object'), field(node, 'attribute')?.text ?? ''];
  if (!on) return tree.name(node, name);
  if (owner?.common.has(name) && /^(?:self|cls)$/.test(on.text))
    return tree.member(node, tree.name(on, owner.name), name);
  // A function has what others have given it: `send_mail.delay(order)`, `index_orders.redis`.
  if (on.type === 'identifier' && outline.functions.has(on.text)) return tree.name(node, node.text);
  // Celery gives each task a UUID.
  if (/^(?:self|\w*task)\.request\.id$/.test(node.text)) return tree.name(node, 'request_id');
  // `uuid.uuid4().hex`
  if (/^(?:hex|value|ident|int|bytes)$/.test(name) && on.type === 'call') return expression(on, file);
  return on.text === 'self'
    ? tree.member(node, tree.name(on, 'self'), name)
    : tree.read(node, expression(on, file), name);
}

function calculated(node: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const [left, right] = [field(node, 'left'), field(node, 'right')];
  const operator = field(node, 'operator')?.text ?? '+';
  if (!left || !right) return tree.name(node, 'undefined');
  const isText = left.type.endsWith('string') || (operator === '%' && /^[A-Z_.]+$/.test(left.text));
  if (operator === '%' && isText) {
    const values = right.type === 'tuple' ? partsOf(right) : [right];
    // `'%(owner)s' % names`
    if (left.text.includes('%('))
      return tree.template(node, ['', '', ''], [expression(left, file), tree.unread(right)]);
    return tree.format(
      node,
      '%',
      [left, ...values].map((part) => expression(part, file)),
    );
  }
  return tree.binary(
    node,
    expression(left, file),
    operator === '//' ? '/' : operator,
    expression(right, file),
  );
}

const OPERATORS: Readonly<Record<string, string>> = {
  is: '==',
  'is not': '!=',
  '==': '===',
  '!=': '!==',
  '<>': '!==',
};

/** `a <= b < c`, `reply is not None`, `reply == 1` */
function compared(node: Syntax, sides: readonly Syntax[], file: PythonFile): Node {
  const { tree } = file;
  const operators = node
    .childrenForFieldName('operators')
    .map(({ text }) => text)
    .join(' ');
  const signs = /^(?:is not|not in)$/.test(operators) ? [operators] : operators.split(' ');
  const pairs = signs.flatMap((sign, index): Node[] => {
    const [left, right] = sides.slice(index);
    return left && right ? [pair(node, left, sign, right, file)] : [];
  });
  return pairs.reduce((all, next) => tree.binary(node, all, '&&', next));
}

function pair(at: Syntax, left: Syntax, sign: string, right: Syntax, file: PythonFile): Node {
  const { tree } = file;
  if (sign === 'in') return among(at, left, right, file);
  if (sign === 'not in') return tree.not(at, among(at, left, right, file));
  const isSame = sign === '==' || sign === 'is';
  if (right.type === 'false' && refusesWithNone(left))
    return tree.binary(at, expression(left, file), isSame ? '===' : '!==', expression(right, file));
  // A truth is compared with a truth alone, however the client spells its answer.
  const truth = [left, right].find(({ type }) => type === 'true' || type === 'false');
  if (truth) {
    const value = expression(truth === left ? right : left, file);
    return isSame === (truth.type === 'true') ? value : tree.not(at, value);
  }
  const isLoose = [left, right].some(({ type }) => type === 'integer' || type === 'none');
  const operator = OPERATORS[sign] ?? sign;
  return tree.binary(
    at,
    expression(left, file),
    isLoose ? operator.slice(0, 2) : operator,
    expression(right, file),
  );
}

/** `owner in (token, token.encode())`, `key in cache` */
function among(at: Syntax, item: Syntax, all: Syntax, file: PythonFile): Node {
  const { tree } = file;
  if (file.fromClients.has(all.text))
    return tree.send(at, expression(all, file), 'exists', [expression(item, file)]);
  const choices = /^(?:tuple|list|set)$/.test(all.type) ? partsOf(all) : [];
  if (choices.length === 0) return tree.name(at, `${at.type}@${at.startIndex}`);
  // A call is made once, and then compared with each.
  const isOneOf = (asked: () => Node): Node =>
    choices
      .map((each) =>
        each.type === 'true' ? asked() : tree.binary(at, asked(), '==', expression(each, file)),
      )
      .reduce((some, next) => tree.binary(at, some, '||', next));
  return /^(?:call|await|parenthesized_expression)$/.test(item.type)
    ? tree.lend(at, expression(item, file), (lent) => [
        tree.make(at, 'ReturnStatement', { argument: isOneOf(lent) }),
      ])
    : isOneOf(() => expression(item, file));
}

/** What something is written to. */
export const placeOf = (node: Syntax, file: PythonFile): Node =>
  /^(?:pattern_list|tuple_pattern|list_pattern|tuple|list)$/.test(node.type)
    ? file.tree.make(node, 'ArrayPattern', { elements: partsOf(node).map((part) => placeOf(part, file)) })
    : node.type === 'list_splat_pattern'
      ? file.tree.make(node, 'RestElement', { argument: placeOf(partsOf(node)[0] ?? node, file) })
      : placeIn(expression(node, file));
