/** Lowers Java expressions. */
import type { Node } from '../../support/types.ts';
import { asTarget } from '../tree.ts';
import { lowerCall } from './calls.ts';
import { SCRIPT_CONSTRUCTOR, OPTION_WORDS, OPTIONS } from './clients.ts';
import { isListFilledHere } from './containers.ts';
import { nameOfField, parameterNamesOf, plainType, declaredType, type JavaFile } from './file.ts';
import { lowerBlock } from './statements.ts';
import { argumentsOf, childrenOf, field, fieldText, unquote, type Syntax } from '../syntax.ts';

export const lowerAll = (nodes: readonly Syntax[], file: JavaFile): Node[] =>
  nodes.map((node) => lowerExpression(node, file));

export function lowerExpression(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const lower = (part?: Syntax | null): Node =>
    part ? lowerExpression(part, file) : tree.name(node, 'undefined');
  const inner = (name: string): Node => lower(field(node, name));
  const [first] = childrenOf(node);
  switch (node.type) {
    case 'identifier':
      return lowerIdentifier(node, file);
    case 'this':
      return tree.self(node);
    case 'null_literal':
      return tree.literal(node, null);
    case 'true':
    case 'false':
      return tree.literal(node, node.type === 'true');
    case 'string_literal':
      return tree.literal(node, stringValue(node.text));
    case 'character_literal':
      return tree.literal(node, node.text.slice(1, -1));
    case 'parenthesized_expression':
      return lower(first);
    case 'cast_expression':
      return inner('value');
    case 'instanceof_expression':
      return lowerInstanceOf(node, inner('left'), file);
    case 'unary_expression':
      return tree.unary(node, field(node, 'operator')?.text, inner('operand'));
    case 'update_expression': {
      const operator = node.text.includes('++') ? '++' : '--';
      const argument = asTarget(lower(first));
      return tree.update(node, argument, operator, node.text.startsWith(operator));
    }
    case 'binary_expression':
      return lowerBinary(node, file);
    case 'assignment_expression':
      return tree.assign(node, asTarget(inner('left')), inner('right'), field(node, 'operator')?.text ?? '=');
    case 'ternary_expression':
      return tree.choose(node, inner('condition'), inner('consequence'), inner('alternative'));
    case 'field_access': {
      const name = fieldText(node, 'field');
      const word = OPTION_WORDS.get(name);
      if (word !== undefined && /SetOption\b/.test(node.text)) return tree.literal(node, word);
      if (/\b(?:Boolean\.(?:TRUE|FALSE))$/.test(node.text)) return tree.literal(node, name === 'TRUE');
      const holder =
        first?.type === 'this' ? file.owner : first && file.classes.get(declaredType(first, file));
      return tree.read(node, inner('object'), nameOfField(name, holder));
    }
    case 'array_access':
      return tree.read(node, inner('array'), inner('index'));
    case 'array_creation_expression':
      return inner('value');
    case 'array_initializer':
      return tree.list(node, lowerAll(childrenOf(node), file));
    case 'lambda_expression':
      return lowerLambda(node, file);
    case 'method_reference':
      return lowerMethodReference(node, file);
    case 'method_invocation':
      return lowerCall(node, file);
    case 'object_creation_expression':
      return lowerNew(node, file);
    default:
      return /_(?:integer|floating_point)_literal$/.test(node.type)
        ? tree.literal(node, Number(node.text.replace(/_|(?<!^0x.*)[ldf]$/gi, '')))
        : tree.unknown(node);
  }
}

/** An unqualified name may be a field of the enclosing class. */
function lowerIdentifier(node: Syntax, { tree, locals, owner, classes }: JavaFile): Node {
  const { text } = node;
  if (locals.has(text)) return tree.name(node, text);
  const holder = owner?.fields.has(text)
    ? owner
    : [...classes.values()].find((each) => each.fields.get(text) === true);
  if (!holder) return tree.name(node, text);
  const on = holder.fields.get(text) === true ? tree.name(node, holder.name) : tree.self(node);
  return tree.member(node, on, nameOfField(text, holder));
}

/**
 * `reply instanceof Long count` binds the name; the test is assumed to pass for any non-null value. Without a name, the type is an
 * unknown set of values, so the unknown result still derives from the operand.
 */
function lowerInstanceOf(node: Syntax, right: Node, { tree }: JavaFile): Node {
  const name = field(node, 'name');
  if (!name) return tree.binary(node, right, 'in', tree.unknown(node));
  const given = tree.assign(node, tree.id(name), right);
  return tree.compareNull(node, given, '!=');
}

/** The value of a string literal or text block. */
const stringValue = (text: string): string =>
  text.startsWith('"""') ? text.slice(3, -3).replace(/^[^\n]*\n/, '') : unquote(text);

function lowerBinary(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const [left, right] = [field(node, 'left'), field(node, 'right')];
  const operator = fieldText(node, 'operator');
  if (!left || !right) return tree.name(node, 'undefined');
  // `Keys.ORDER.getPrefix() + id` is a string even if both operands are unknown.
  if (operator === '+' && /(?:key|prefix|lock)(?:\(\))?$/i.test(left.text))
    return tree.template(node, ['', '', ''], [lowerExpression(left, file), lowerExpression(right, file)]);
  // Comparing with a boolean tests truthiness: the Redis model replies "OK" or 1 for true.
  const booleanSide = [left, right].find(({ text }) => /^(?:true|false|Boolean\.(?:TRUE|FALSE))$/.test(text));
  if (booleanSide && /^[!=]=$/.test(operator)) {
    const value = lowerExpression(booleanSide === left ? right : left, file);
    return (operator === '==') === /true$/i.test(booleanSide.text) ? value : tree.not(node, value);
  }
  return tree.binary(node, lowerExpression(left, file), operator, lowerExpression(right, file));
}

const returning = (at: Syntax, argument: Node, { tree }: JavaFile): Node =>
  tree.block(at, [tree.returns(at, argument)]);

function lowerLambda(node: Syntax, file: JavaFile): Node {
  const body = field(node, 'body') ?? node;
  const block =
    body.type === 'block' ? lowerBlock(body, file) : returning(body, lowerExpression(body, file), file);
  return file.tree.arrow(node, parameterNamesOf(node).map(file.tree.id), block);
}

/** `this::unlock` */
function lowerMethodReference(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const [on, name] = childrenOf(node);
  if (!on || !name) return tree.name(node, 'undefined');
  const given = (): Node => tree.name(node, `given@${node.startIndex}`);
  const run = tree.send(node, asTarget(lowerExpression(on, file)), name.text, [given()]);
  return tree.arrow(node, [given()], returning(node, run, file));
}

function lowerNew(node: Syntax, file: JavaFile): Node {
  const { tree } = file;
  const type = plainType(field(node, 'type'));
  const [first] = argumentsOf(node);
  const body = childrenOf(node).find((part) => part.type === 'class_body');
  // `new Runnable() { public void run() { … } }` is a function.
  const method = childrenOf(body).find((member) => member.type === 'method_declaration');
  if (method)
    return tree.arrow(
      node,
      parameterNamesOf(method).map(tree.id),
      lowerBlock(field(method, 'body') ?? method, file),
    );
  if (first && (SCRIPT_CONSTRUCTOR.test(type) || type === 'String')) return lowerExpression(first, file);
  if (/^StringBu(?:ilder|ffer)$/.test(type) && node.parent?.type === 'variable_declarator')
    return tree.unknown(node);
  if (OPTIONS.test(type) || isListFilledHere(node, type)) return tree.list(node, []);
  if (!first && /^(?:Date|\w*Time)$/.test(type)) return tree.callGlobal(node, 'Date', 'now');
  return tree.construct(node, tree.name(node, type), lowerAll(argumentsOf(node), file));
}
