/** Lowers Go expressions. */
import { canonicalName } from './aliases.ts';
import type { Node } from '../../support/types.ts';
import { isRadixNilTest } from './radix.ts';
import { resolveValue, definitionOf } from './definitions.ts';
import { lowerCall } from './calls.ts';
import { IS_NIL, NIL } from './clients.ts';
import { lowerFunction } from './function.ts';
import { plainType, type GoFile } from './file.ts';
import { resolvePackage } from './module.ts';
import { DURATIONS, lastSent, lowerStruct } from './values.ts';
import { childrenOf, field, fieldText, unquote, type Syntax } from '../syntax.ts';

export const lowerAll = (nodes: readonly Syntax[], file: GoFile): Node[] =>
  nodes.map((node) => lowerExpression(node, file));

export function lowerExpression(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const lower = (part?: Syntax | null): Node =>
    part ? lowerExpression(part, file) : tree.name(node, 'undefined');
  const inner = (name: string): Node => lower(field(node, name));
  switch (node.type) {
    case 'identifier':
    case 'field_identifier':
    case 'package_identifier':
    case 'type_identifier':
    case 'blank_identifier':
      return isError(node.text) && !definitionOf(node, file) ? tree.literal(node, node.text) : tree.id(node);
    case 'nil':
      return tree.literal(node, null);
    case 'iota':
      return tree.literal(node, 0);
    case 'true':
    case 'false':
      return tree.literal(node, node.type === 'true');
    case 'interpreted_string_literal':
      return tree.literal(node, unquote(node.text));
    case 'raw_string_literal':
      return tree.literal(node, node.text.slice(1, -1));
    case 'rune_literal':
      return tree.literal(node, node.text);
    case 'int_literal':
    case 'float_literal':
      return tree.literal(node, Number(node.text.replaceAll('_', '')));
    case 'parenthesized_expression':
    case 'literal_element':
      return lower(childrenOf(node)[0]);
    case 'variadic_argument':
      return tree.spread(node, lower(childrenOf(node)[0]));
    case 'unary_expression':
      return lowerUnary(node, inner('operand'), file);
    case 'binary_expression':
      return lowerBinary(node, file);
    case 'selector_expression':
      return lowerSelector(node, file);
    case 'index_expression':
      return tree.read(node, inner('operand'), inner('index'));
    case 'slice_expression':
    case 'type_assertion_expression':
    case 'type_conversion_expression':
      return inner('operand');
    case 'func_literal':
      return lowerFunction(node, 'FunctionExpression', null, file);
    case 'composite_literal':
      if (node.text === 'struct{}{}') return tree.literal(node, '{}');
      return lowerComposite(node, plainType(field(node, 'type')), field(node, 'body'), file);
    case 'call_expression':
      return lowerCall(node, file);
    default:
      return tree.name(node, 'undefined');
  }
}

/** A sentinel error such as `ErrLocked` is non-nil and equals only itself. */
const isError = (name: string): boolean => /^(?:Err|err)[A-Z]/.test(name);

/** Receiving from these channels only waits. */
const ONLY_WAITS = /^<-\s*(?:[\w.]+\.Done\(\)|time\.After\()/;

function lowerUnary(node: Syntax, operand: Node, file: GoFile): Node {
  const { tree } = file;
  const operator = fieldText(node, 'operator');
  if (operator === '!') return tree.not(node, operand);
  if (operator === '-') return tree.unary(node, operator, operand);
  if (operator !== '<-') return operand;
  // A receive blocks for an unknown time.
  const given = ONLY_WAITS.test(node.text) ? [] : [operand];
  const waited = tree.sleep(node, given);
  const channel = field(node, 'operand') ?? node;
  if (!resolveValue(channel, file).text.startsWith('make(')) return waited;
  return tree.sequence(node, [waited, lastSent(node, channel.text, tree)]);
}

function lowerBinary(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const operator = fieldText(node, 'operator');
  const both = [field(node, 'left'), field(node, 'right')];
  // `nil != err`
  const [left, right] =
    /^(?:nil|true|false|"") *[=!]=/.test(node.text) && /^[=!]=$/.test(operator) ? both.reverse() : both;
  if (!left || !right) return tree.name(node, 'undefined');
  const isSame = operator === '==';
  if (!isSame && operator !== '!=')
    return tree.binary(node, lowerExpression(left, file), operator, lowerExpression(right, file));
  // Comparing with a boolean tests truthiness: the Redis model replies "OK" or 1 for true.
  if (right.type === 'true' || right.type === 'false') {
    const value = lowerExpression(left, file);
    return isSame === (right.type === 'true') ? value : tree.not(node, value);
  }
  // Go clients return an empty string for a nil reply.
  if (right.text === '""') {
    const value = tree.binary(left, lowerExpression(left, file), '??', lowerExpression(right, file));
    return tree.binary(node, value, `${operator}=`, lowerExpression(right, file));
  }
  const exactly = right.type === 'nil' ? '' : '=';
  return tree.binary(node, lowerExpression(left, file), operator + exactly, lowerExpression(right, file));
}

function lowerSelector(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const { text } = node;
  const name = fieldText(node, 'field');
  const ms = DURATIONS[canonicalName(node, file.imports)];
  if (ms !== undefined) return tree.literal(node, ms);
  const on = field(node, 'operand');
  if (on && isRadixNilTest(on, name, file)) return tree.not(node, lowerExpression(on, file));
  if (IS_NIL.test(text)) return tree.literal(node, NIL);
  if (isError(name)) return tree.literal(node, name);
  if (on && resolvePackage(on, name, file.packages)) return tree.name(node, text);
  return tree.read(node, on ? lowerExpression(on, file) : tree.name(node, 'undefined'), name);
}

/** `[]string{key}`, `map[string]any{"id": id}`, `Lock{Key: key}`, `Lock{key, token}` */
function lowerComposite(node: Syntax, type: string, body: Syntax | null, file: GoFile): Node {
  const { tree, types } = file;
  const valueOf = (element: Syntax): Node => {
    const [part] = element.type === 'literal_element' ? childrenOf(element) : [element];
    if (!part) return tree.name(element, 'undefined');
    return part.type === 'literal_value' ? lowerComposite(part, '', part, file) : lowerExpression(part, file);
  };
  const items = childrenOf(body);
  const keyed = items.filter((item) => item.type === 'keyed_element');
  if (keyed.length > 0 || items.length === 0) {
    const isList = items.length === 0 && fieldText(node, 'type').startsWith('[');
    if (isList) return tree.list(node, []);
    const fields = keyed.flatMap((item): [string, Node][] => {
      const [key, value] = childrenOf(item);
      return key && value ? [[key.text.replaceAll('"', ''), valueOf(value)]] : [];
    });
    return lowerStruct(node, type, fields, file);
  }
  const names = [...(types.get(type)?.fields.keys() ?? [])];
  if (names.length === 0) return tree.list(node, items.map(valueOf));
  const fields = items.map((item, index) => [names[index] ?? '', valueOf(item)] as const);
  return lowerStruct(node, type, fields, file);
}
