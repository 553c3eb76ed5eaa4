/** Expressions of Java as those of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { placeIn } from '../tree.js';
import { call } from './calls.js';
import { MAKES_SCRIPT, OPTION_WORDS, OPTIONS } from './clients.js';
import { isListFilledHere } from './containers.js';
import { nameOfField, plainType, typeNamed, type JavaFile } from './file.js';
import { blockOf } from './statements.js';
import { argumentsOf, field, partsOf } from '../syntax.js';

export function expression(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const inner = (name: string): Node => {
    const part = field(node, name);
    return part ? expression(part, file) : tree.name(node, 'undefined');
  };
  const [first] = partsOf(node);
  switch (node.type) {
    case 'identifier':
      return named(node, file);
    case 'this':
      return tree.make(node, 'ThisExpression');
    case 'null_literal':
      return tree.literal(node, null);
    case 'true':
    case 'false':
      return tree.literal(node, node.type === 'true');
    case 'string_literal':
      return tree.literal(node, textIn(node.text));
    case 'character_literal':
      return tree.literal(node, node.text.slice(1, -1));
    case 'parenthesized_expression':
      return first ? expression(first, file) : tree.name(node, 'undefined');
    case 'cast_expression':
      return inner('value');
    case 'instanceof_expression':
      return typeTest(node, inner('left'), file);
    case 'unary_expression':
      return tree.make(node, 'UnaryExpression', {
        operator: field(node, 'operator')?.text,
        argument: inner('operand'),
        prefix: true,
      });
    case 'update_expression': {
      const operator = node.text.includes('++') ? '++' : '--';
      const argument = placeIn(first ? expression(first, file) : tree.name(node, 'undefined'));
      return tree.make(node, 'UpdateExpression', {
        operator,
        argument,
        prefix: node.text.startsWith(operator),
      });
    }
    case 'binary_expression':
      return binary(node, file);
    case 'assignment_expression':
      return tree.make(node, 'AssignmentExpression', {
        operator: field(node, 'operator')?.text ?? '=',
        left: placeIn(inner('left')),
        right: inner('right'),
      });
    case 'ternary_expression':
      return tree.make(node, 'ConditionalExpression', {
        test: inner('condition'),
        consequent: inner('consequence'),
        alternate: inner('alternative'),
      });
    case 'field_access': {
      const name = field(node, 'field')?.text ?? '';
      const word = OPTION_WORDS.get(name);
      if (word !== undefined && /SetOption\b/.test(node.text)) return tree.literal(node, word);
      if (/\b(?:Boolean\.(?:TRUE|FALSE))$/.test(node.text)) return tree.literal(node, name === 'TRUE');
      const holder = first?.type === 'this' ? file.owner : first && file.classes.get(typeNamed(first, file));
      return tree.read(node, inner('object'), nameOfField(name, holder));
    }
    case 'array_access':
      return tree.read(node, inner('array'), inner('index'));
    case 'array_creation_expression':
      return inner('value');
    case 'array_initializer':
      return tree.list(
        node,
        partsOf(node).map((each) => expression(each, file)),
      );
    case 'lambda_expression':
      return lambda(node, file);
    case 'method_reference':
      return reference(node, file);
    case 'method_invocation':
      return call(node, file);
    case 'object_creation_expression':
      return made(node, file);
    default:
      return /_(?:integer|floating_point)_literal$/.test(node.type)
        ? tree.literal(node, Number(node.text.replace(/_|(?<!^0x.*)[ldf]$/gi, '')))
        : tree.unread(node);
  }
}

/** A name alone may be a field of the class around. */
function named(node: Syntax, { tree, locals, owner, classes }: JavaFile): Node {
  const { text } = node;
  if (locals.has(text)) return tree.name(node, text);
  const holder = owner?.fields.has(text)
    ? owner
    : [...classes.values()].find((each) => each.fields.get(text) === true);
  if (!holder) return tree.name(node, text);
  const on =
    holder.fields.get(text) === true ? tree.name(node, holder.name) : tree.make(node, 'ThisExpression');
  return tree.member(node, on, nameOfField(text, holder));
}

/** `reply instanceof Long count` gives a name to what is usually of that type. */
function typeTest(node: Syntax, right: Node, { tree }: JavaFile): Node {
  const name = field(node, 'name');
  if (!name) return tree.unread(node);
  const given = tree.make(node, 'AssignmentExpression', {
    operator: '=',
    left: tree.name(name, name.text),
    right,
  });
  return tree.binary(node, given, '!=', tree.literal(node, null));
}

/** A text in quotes, or between three of them. */
function textIn(text: string): string {
  if (text.startsWith('"""')) return text.slice(3, -3).replace(/^[^\n]*\n/, '');
  try {
    return JSON.parse(text) as string;
  } catch {
    return text.slice(1, -1);
  }
}

function binary(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const [left, right] = [field(node, 'left'), field(node, 'right')];
  const operator = field(node, 'operator')?.text ?? '';
  if (!left || !right) return tree.name(node, 'undefined');
  // `Keys.ORDER.getPrefix() + id` is a text, though neither part can be seen.
  if (operator === '+' && /(?:key|prefix|lock)(?:\(\))?$/i.test(left.text))
    return tree.template(node, ['', '', ''], [expression(left, file), expression(right, file)]);
  // A truth is compared with a truth alone, however the client spells its answer.
  const truth = [left, right].find(({ text }) => /^(?:true|false|Boolean\.(?:TRUE|FALSE))$/.test(text));
  if (truth && /^[!=]=$/.test(operator)) {
    const value = expression(truth === left ? right : left, file);
    return (operator === '==') === /true$/i.test(truth.text) ? value : tree.not(node, value);
  }
  return tree.binary(node, expression(left, file), operator, expression(right, file));
}

const arrow = (at: Syntax, params: readonly Node[], body: Node, { tree }: JavaFile): Node =>
  tree.fn(at, 'ArrowFunctionExpression', null, params, body);

const returning = (at: Syntax, argument: Node, { tree }: JavaFile): Node =>
  tree.block(at, [tree.make(at, 'ReturnStatement', { argument })]);

function lambda(node: Syntax, file: JavaFile): Node {
  const [params, body] = [field(node, 'parameters'), field(node, 'body') ?? node];
  const names =
    params?.type === 'identifier' ? [params] : partsOf(params).map((each) => field(each, 'name') ?? each);
  return arrow(
    node,
    names.map((each) => file.tree.name(each, each.text)),
    body.type === 'block' ? blockOf(body, file) : returning(body, expression(body, file), file),
    file,
  );
}

/** `this::unlock` */
function reference(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const [on, name] = partsOf(node);
  if (!on || !name) return tree.name(node, 'undefined');
  const given = (): Node => tree.name(node, `given@${node.startIndex}`);
  const run = tree.send(node, placeIn(expression(on, file)), name.text, [given()]);
  return arrow(node, [given()], returning(node, run, file), file);
}

function made(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const type = plainType(field(node, 'type'));
  const [first, ...rest] = argumentsOf(node);
  const body = partsOf(node).find((part) => part.type === 'class_body');
  // `new Runnable() { public void run() { … } }` is a function.
  const [method] = body ? partsOf(body).filter((member) => member.type === 'method_declaration') : [];
  if (method) {
    const params = partsOf(field(method, 'parameters')).map((each) => field(each, 'name') ?? each);
    const names = params.map((each) => tree.name(each, each.text));
    return arrow(node, names, blockOf(field(method, 'body') ?? method, file), file);
  }
  if (first && (MAKES_SCRIPT.test(type) || type === 'String')) return expression(first, file);
  if (/^StringBu(?:ilder|ffer)$/.test(type) && node.parent?.type === 'variable_declarator')
    return tree.unread(node);
  if (OPTIONS.test(type) || isListFilledHere(node, type)) return tree.list(node, []);
  if (!first && /^(?:Date|\w*Time)$/.test(type))
    return tree.call(node, tree.member(node, tree.name(node, 'Date'), 'now'), []);
  return tree.make(node, 'NewExpression', {
    callee: tree.name(node, type),
    arguments: (first ? [first, ...rest] : []).map((arg) => expression(arg, file)),
  });
}
