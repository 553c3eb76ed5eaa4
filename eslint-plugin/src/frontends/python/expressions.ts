/** Lowers Python expressions. */
import type { Node } from '../../support/types.ts';
import { argumentsOf, field, childrenOf, fieldText, type Syntax } from '../syntax.ts';
import { asTarget } from '../tree.ts';
import { lowerCall } from './calls.ts';
import { lowerComprehension } from './comprehensions.ts';
import type { PythonFile } from './file.ts';
import { lowerParameters } from './functions.ts';
import { keyOfLock } from './locks.ts';
import { isSetReply } from './replies.ts';
import { lowerString } from './strings.ts';
import { lowerCondition } from './truthiness.ts';

export const lowerAll = (nodes: readonly Syntax[], file: PythonFile): Node[] =>
  nodes.map((node) => lowerExpression(node, file));

export function lowerExpression(node: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const parts = childrenOf(node);
  const [first, second, third] = parts;
  const lower = (part?: Syntax | null): Node =>
    part ? lowerExpression(part, file) : tree.name(node, 'undefined');
  const inner = (name: string): Node => lower(field(node, name));
  switch (node.type) {
    case 'identifier':
      return tree.id(node);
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
      return lowerString(node, file);
    case 'parenthesized_expression':
    case 'type':
      return lower(first);
    case 'await': {
      // Most lowered calls are awaited already.
      const value = lower(first);
      return first && (value.type === 'CallExpression' || value.type === 'Identifier')
        ? tree.wait(first, value)
        : value;
    }
    case 'not_operator':
      return tree.not(node, first ? lowerCondition(first, file) : lower(first));
    case 'unary_operator':
      return tree.unary(node, node.text.charAt(0), inner('argument'));
    case 'boolean_operator':
      return tree.binary(
        node,
        inner('left'),
        fieldText(node, 'operator') === 'and' ? '&&' : '||',
        inner('right'),
      );
    case 'binary_operator':
      return lowerBinary(node, file);
    case 'comparison_operator':
      return lowerComparison(node, parts, file);
    case 'conditional_expression':
      return tree.choose(node, lower(second), lower(first), lower(third));
    case 'named_expression':
      return tree.assign(node, inner('name'), inner('value'));
    case 'attribute':
      return lowerAttribute(node, file);
    case 'subscript':
      // A slice of a token is treated as the token.
      return field(node, 'subscript')?.type === 'slice'
        ? inner('value')
        : tree.read(node, inner('value'), inner('subscript'));
    case 'call':
      return lowerCall(node, file);
    case 'list':
    case 'tuple':
    case 'expression_list':
      return tree.list(node, lowerAll(parts, file));
    case 'list_comprehension':
    case 'set_comprehension':
    case 'generator_expression':
      return lowerComprehension(node, file);
    case 'list_splat':
      return tree.spread(node, lower(first));
    case 'dictionary':
      if (parts.some(({ type }) => type === 'dictionary_splat')) return tree.unknown(node);
      return tree.object(
        node,
        parts.flatMap((pair): [string, Node][] => {
          const [key, value] = [field(pair, 'key'), field(pair, 'value')];
          return key && value
            ? [[key.type === 'string' ? key.text.slice(1, -1) : key.text, lowerExpression(value, file)]]
            : [];
        }),
      );
    case 'lambda': {
      const body = field(node, 'body') ?? node;
      const reply = tree.returns(body, lowerExpression(body, file));
      return tree.arrow(node, lowerParameters(node, file), tree.block(body, [reply]));
    }
    case 'yield':
      return lowerYield(node, first, file);
    default:
      return tree.unknown(node);
  }
}

/** The caller's `with` block runs while a context manager is suspended at `yield`. */
function lowerYield(node: Syntax, value: Syntax | undefined, file: PythonFile): Node {
  const { tree, isManager } = file;
  const given = (): Node[] => (value ? [lowerExpression(value, file)] : []);
  const block = (): Node => tree.invoke(node, tree.name(node, 'block'), given());
  const parts = [...(isManager ? [block()] : []), ...given()];
  return tree.make(node, 'YieldExpression', {
    argument: parts.length > 1 ? tree.sequence(node, parts) : (parts[0] ?? null),
    delegate: node.text.startsWith('yield from'),
  });
}

/** `self.KEY` of a constant belongs to the class. */
function lowerAttribute(node: Syntax, file: PythonFile): Node {
  const { tree, owner, outline } = file;
  const [on, name] = [field(node, 'object'), fieldText(node, 'attribute')];
  if (!on) return tree.name(node, name);
  if (owner?.staticMembers.has(name) && /^(?:self|cls)$/.test(on.text))
    return tree.member(node, tree.name(on, owner.name), name);
  // Decorators may add attributes to a function: `send_mail.delay(order)`.
  if (on.type === 'identifier' && outline.functions.has(on.text)) return tree.id(node);
  const key = name === 'name' && keyOfLock(on, file);
  if (key) return lowerExpression(key, file);
  // Celery gives each task a UUID.
  if (/^(?:self|\w*task)\.request\.id$/.test(node.text)) return tree.name(node, 'request_id');
  // `uuid.uuid4().hex`
  if (/^(?:hex|value|ident|int|bytes)$/.test(name) && on.type === 'call') return lowerExpression(on, file);
  return on.text === 'self'
    ? tree.member(node, tree.name(on, 'self'), name)
    : tree.read(node, lowerExpression(on, file), name);
}

function lowerBinary(node: Syntax, file: PythonFile): Node {
  const { tree } = file;
  const [left, right] = [field(node, 'left'), field(node, 'right')];
  const operator = field(node, 'operator')?.text ?? '+';
  if (!left || !right) return tree.name(node, 'undefined');
  const isText = left.type.endsWith('string') || (operator === '%' && /^[A-Z_.]+$/.test(left.text));
  if (operator === '%' && isText) {
    const values = right.type === 'tuple' ? childrenOf(right) : [right];
    // `'%(owner)s' % names`
    if (left.text.includes('%('))
      return tree.template(node, ['', '', ''], [lowerExpression(left, file), tree.unknown(right)]);
    return tree.format(node, '%', lowerAll([left, ...values], file));
  }
  return lowerOperation(node, left, operator === '//' ? '/' : operator, right, file);
}

const lowerOperation = (at: Syntax, left: Syntax, operator: string, right: Syntax, file: PythonFile): Node =>
  file.tree.binary(at, lowerExpression(left, file), operator, lowerExpression(right, file));

const OPERATORS: Readonly<Record<string, string>> = {
  is: '==',
  'is not': '!=',
  '==': '===',
  '!=': '!==',
  '<>': '!==',
};

/** `a <= b < c`, `reply is not None`, `reply == 1` */
function lowerComparison(node: Syntax, sides: readonly Syntax[], file: PythonFile): Node {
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
  if (sign === 'in') return lowerMembership(at, left, right, file);
  if (sign === 'not in') return tree.not(at, lowerMembership(at, left, right, file));
  const isSame = sign === '==' || sign === 'is';
  if (right.type === 'false' && isSetReply(left))
    return lowerOperation(at, left, isSame ? '===' : '!==', right, file);
  const [printed] = /^(?:str|repr)$/.test(fieldText(left, 'function')) ? argumentsOf(left) : [];
  // The model of a SET reply does not print as Python's `True` and `None` do.
  if (printed && isSetReply(printed) && /^["'](?:True|None)["']$/.test(right.text)) {
    const value = lowerExpression(printed, file);
    return isSame === right.text.includes('True') ? value : tree.not(at, value);
  }
  // Comparing with a boolean tests truthiness: the Redis model replies "OK" or 1 for true.
  const booleanSide = [left, right].find(({ type }) => type === 'true' || type === 'false');
  if (booleanSide) {
    const value = lowerExpression(booleanSide === left ? right : left, file);
    return isSame === (booleanSide.type === 'true') ? value : tree.not(at, value);
  }
  const isLoose = [left, right].some(({ type }) => type === 'integer' || type === 'none');
  const operator = OPERATORS[sign] ?? sign;
  return lowerOperation(at, left, isLoose ? operator.slice(0, 2) : operator, right, file);
}

/** `owner in (token, token.encode())`, `key in cache` */
function lowerMembership(at: Syntax, item: Syntax, all: Syntax, file: PythonFile): Node {
  const { tree } = file;
  if (file.fromClients.has(all.text))
    return tree.send(at, lowerExpression(all, file), 'exists', [lowerExpression(item, file)]);
  const choices = /^(?:tuple|list|set)$/.test(all.type) ? childrenOf(all) : [];
  const unknown = tree.name(at, `${at.type}@${tree.idOf(at)}`);
  // The unknown result derives from a variable, so that a test of a reply counts as one.
  if (choices.length === 0)
    return item.type === 'identifier' ? tree.binary(at, lowerExpression(item, file), 'in', unknown) : unknown;
  // A call is evaluated once and compared with each choice.
  const isOneOf = (operand: () => Node): Node =>
    choices
      .map((each) =>
        each.type === 'true' ? operand() : tree.binary(at, operand(), '==', lowerExpression(each, file)),
      )
      .reduce((some, next) => tree.binary(at, some, '||', next));
  return /^(?:call|await|parenthesized_expression)$/.test(item.type)
    ? tree.withTemporary(at, lowerExpression(item, file), (temporary) => [
        tree.returns(at, isOneOf(temporary)),
      ])
    : isOneOf(() => lowerExpression(item, file));
}

/** Lowers an assignment target. */
export const lowerTarget = (node: Syntax, file: PythonFile): Node =>
  /^(?:pattern_list|tuple_pattern|list_pattern|tuple|list)$/.test(node.type)
    ? file.tree.make(node, 'ArrayPattern', {
        elements: childrenOf(node).map((part) => lowerTarget(part, file)),
      })
    : node.type === 'list_splat_pattern'
      ? file.tree.make(node, 'RestElement', { argument: lowerTarget(childrenOf(node)[0] ?? node, file) })
      : asTarget(lowerExpression(node, file));
