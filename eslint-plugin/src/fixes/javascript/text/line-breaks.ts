/** Where a line of code may be broken, roughly as Prettier and Biome do. No break changes what the code means. */
import { childrenOf, isFunction } from 'lockproof-engine/syntax';
import type { Invocation } from '../../../semantic/syntax/functions.ts';
import type { Node, Range } from '../../../support/types.ts';
import type { Layout } from './layout.ts';

/** A line break in front of the code at an offset. */
interface Break {
  readonly at: number;
  readonly isIndented: boolean;
  /** The trailing comma of a list, or nothing. */
  readonly comma: string;
}

/** Breaks that are made together. */
export interface Group {
  readonly breaks: readonly [Break, ...Break[]];
  readonly end: number;
  /** The object that is a call's last argument. Formatters break it rather than the call. */
  readonly hugged?: Group | undefined;
}

/** The groups that lie within a range, outer ones first. */
export function listGroups(node: Node, text: string, [start, end]: Range, layout: Layout): Group[] {
  // A hashbang has no range.
  if (!Object.hasOwn(node, 'range') || node.range[1] <= start || end <= node.range[0]) return [];
  if (node.type === 'TemplateLiteral') return [];
  return [
    ...groupsOf(node, text, layout).filter((group) => start < group.breaks[0].at && group.end <= end),
    ...childrenOf(node).flatMap((child) => listGroups(child, text, [start, end], layout)),
  ];
}

function groupsOf(node: Node, text: string, layout: Layout): Group[] {
  if (isFunction(node)) {
    const { params, body } = node;
    const hangs = body.type !== 'BlockStatement' && text.endsWith('=> ', body.range[0]);
    return [...inBrackets(text, params, '()', layout.commaInCalls), ...(hangs ? [hang(body)] : [])];
  }
  switch (node.type) {
    case 'CallExpression':
    case 'NewExpression': {
      const [first, ...links] = listLinks(node, text);
      const chain: Group[] =
        first && links.length > 1 ? [{ breaks: [first, ...links], end: node.range[1] }] : [];
      return [...chain, ...groupArguments(node, text, layout)];
    }
    case 'TSMethodSignature':
      return inBrackets(text, node.params, '()', layout.commaInCalls);
    case 'ObjectExpression':
    case 'ObjectPattern':
      // Formatters keep `const { released } =` on its line.
      return node.parent.type === 'VariableDeclarator' &&
        node.parent.id === node &&
        node.properties.length < 3
        ? []
        : inBrackets(text, node.properties, '{}', layout.commaInObjects);
    case 'ImportDeclaration':
      return node.specifiers.length > 1 ? inBrackets(text, node.specifiers, '{}', layout.commaInObjects) : [];
    case 'VariableDeclarator':
      // Type arguments are not broken, so the call's parenthesis may be out of reach.
      return node.init?.type === 'CallExpression' && node.init.typeArguments ? [hang(node.init)] : [];
    case 'BlockStatement':
      return inBrackets(text, node.body, '{}', false);
    case 'IfStatement':
      return [
        ...inBrackets(text, [node.test], '()', false),
        ...(node.consequent.type === 'BlockStatement' ? [] : [hang(node.consequent)]),
      ];
    case 'ConditionalExpression': {
      const [yes, no] = [node.consequent.range[0] - '? '.length, node.alternate.range[0] - ': '.length];
      return text[yes] === '?' && text[no] === ':'
        ? [{ breaks: [indentAt(yes), indentAt(no)], end: node.range[1] }]
        : [];
    }
    default:
      return [];
  }
}

function groupArguments(call: Invocation, text: string, layout: Layout): Group[] {
  const [last, previous] = call.arguments.toReversed();
  const [hugged] =
    last?.type === 'ObjectExpression' && previous?.type !== last.type ? groupsOf(last, text, layout) : [];
  return inBrackets(text, call.arguments, '()', layout.commaInCalls)
    .filter(({ end }) => end === call.range[1])
    .map((group) => ({ ...group, hugged }));
}

/** The dots of a chain such as `redis.multi().del(key).exec()`. */
function listLinks(call: Node, text: string): Break[] {
  if (call.type !== 'CallExpression' || call.callee.type !== 'MemberExpression') return [];
  const { object } = call.callee;
  return text[object.range[1]] === '.' ? [...listLinks(object, text), indentAt(object.range[1])] : [];
}

const indentAt = (at: number): Break => ({ at, isIndented: true, comma: '' });

const hang = ({ range: [start, end] }: Node): Group => ({ breaks: [indentAt(start)], end });

/** One item per line. Empty if anything but commas and spaces stands between the items and their brackets. */
function inBrackets(
  text: string,
  items: readonly Node[],
  brackets: '()' | '{}',
  endsInComma: boolean,
): Group[] {
  const [first, ...others] = items;
  const last = items.at(-1);
  if (!first || !last) return [];
  const open = first.range[0] - (text[first.range[0] - 1] === ' ' ? 2 : 1);
  const close = last.range[1] + (text[last.range[1]] === ' ' ? 1 : 0);
  const isPlain = others.every(({ range }, index) =>
    /^,? ?$/.test(text.slice(items[index]?.range[1], range[0])),
  );
  if (!isPlain || text.charAt(open) + text.charAt(close) !== brackets) return [];
  const closing = {
    at: close,
    isIndented: false,
    comma: endsInComma && last.type !== 'RestElement' ? ',' : '',
  };
  const between = others.map(({ range }) => indentAt(range[0]));
  return [{ breaks: [indentAt(first.range[0]), ...between, closing], end: close + 1 }];
}
