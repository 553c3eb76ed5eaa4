/** Makes the tree that the engine runs, ESTree, out of the pieces of another language. Each node has its place in the user's text. */
import type { Node } from '../types.js';

/** A piece of the text, in UTF-16 units. */
export interface Span {
  readonly startIndex: number;
  readonly endIndex: number;
}

/** A place to write to, or to call. */
export const placeIn = (node: Node): Node =>
  node.type === 'ChainExpression' ? ({ ...node.expression, optional: false } as Node) : node;

type Fields = Readonly<Record<string, unknown>>;

export type Tree = ReturnType<typeof treeOf>;

/** @param only the place of all nodes, for code that is written in one place and meant in another */
export function treeOf(text: string, only?: Span) {
  const lines = [
    0,
    ...[...text.matchAll(/\r\n|[\r\n\u2028\u2029]/g)].map((end) => end.index + end[0].length),
  ];
  const positionOf = (index: number): Node['loc']['start'] => {
    let [low, high] = [0, lines.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((lines[middle] ?? 0) <= index) low = middle;
      else high = middle - 1;
    }
    return { line: low + 1, column: index - (lines[low] ?? 0) };
  };

  /** @param at a part that may stand elsewhere, such as what is deferred, makes the node as long as it has to be */
  const make = (at: Span, type: string, fields: Fields = {}): Node => {
    let { startIndex: start, endIndex: end } = only ?? at;
    // Most of what reading costs happens here: nothing is made but the node.
    const hold = (part: unknown): void => {
      const range = (part as Partial<Node> | null | undefined)?.range;
      if (!range) return;
      if (range[0] < start) start = range[0];
      if (range[1] > end) end = range[1];
    };
    for (const field of Object.values(fields)) {
      if (Array.isArray(field)) for (const part of field) hold(part);
      else hold(field);
    }
    const loc = { start: positionOf(start), end: positionOf(end) };
    return { type, ...fields, range: [start, end], loc } as unknown as Node;
  };

  const name = (at: Span, text: string): Node => make(at, 'Identifier', { name: text });
  /** What the reader does not understand. It is named so that the engine takes it for any value, and not for the id of an order. */
  const unread = (at: Span): Node => name(at, `value@${at.startIndex}-${at.endIndex}`);
  const literal = (at: Span, value: string | number | boolean | null): Node =>
    make(at, 'Literal', { value, raw: JSON.stringify(value) });
  const member = (at: Span, object: Node, property: string | Node): Node =>
    make(at, 'MemberExpression', {
      object,
      property: typeof property === 'string' ? name(at, property) : property,
      computed: typeof property !== 'string',
      optional: false,
    });
  /** The same for whatever may be missing: then it brings nothing, where JavaScript would throw. */
  const read = (at: Span, object: Node, property: string | Node): Node =>
    make(at, 'ChainExpression', { expression: { ...member(at, object, property), optional: true } });
  const call = (at: Span, callee: Node, args: readonly Node[]): Node =>
    make(at, 'CallExpression', { callee, arguments: args, optional: false });
  const list = (at: Span, elements: readonly Node[]): Node => make(at, 'ArrayExpression', { elements });
  const object = (at: Span, fields: readonly (readonly [key: string, value: Node])[]): Node =>
    make(at, 'ObjectExpression', {
      properties: fields.map(([key, value]) =>
        make(at, 'Property', {
          kind: 'init',
          key: name(at, key),
          value,
          computed: false,
          method: false,
          shorthand: false,
        }),
      ),
    });
  /** @param texts one more than there are values between them */
  const template = (at: Span, texts: readonly string[], values: readonly Node[]): Node =>
    make(at, 'TemplateLiteral', {
      quasis: texts
        .slice(0, values.length + 1)
        .map((text, index) =>
          make(at, 'TemplateElement', { value: { cooked: text, raw: text }, tail: index === values.length }),
        ),
      expressions: values,
    });
  /** @param places how the format marks them: `%s` or `{}` */
  const format = (at: Span, places: '%' | '{}', values: readonly Node[]): Node =>
    call(at, member(at, name(at, 'String'), places === '%' ? 'format' : 'fill'), values);
  const block = (at: Span, body: readonly Node[]): Node => make(at, 'BlockStatement', { body });
  const run = (at: Span, expression: Node): Node => make(at, 'ExpressionStatement', { expression });
  const declare = (at: Span, id: Node, init: Node | null, kind = 'let'): Node =>
    make(at, 'VariableDeclaration', { kind, declarations: [make(at, 'VariableDeclarator', { id, init })] });
  const binary = (at: Span, left: Node, operator: string, right: Node): Node =>
    make(at, /^(?:&&|\|\|)$/.test(operator) ? 'LogicalExpression' : 'BinaryExpression', {
      left,
      operator,
      right,
    });
  const not = (at: Span, argument: Node): Node =>
    make(at, 'UnaryExpression', { operator: '!', argument, prefix: true });
  const when = (at: Span, test: Node, consequent: Node, alternate: Node | null): Node =>
    make(at, 'IfStatement', { test, consequent, alternate });
  /** The answer of a call, once it is there. */
  const wait = (at: Span, argument: Node): Node => make(at, 'AwaitExpression', { argument });
  const send = (at: Span, object: Node, method: string, args: readonly Node[]): Node =>
    wait(at, call(at, member(at, object, method), args));
  const fn = (at: Span, type: string, id: Node | null, params: readonly Node[], body: Node): Node =>
    make(at, type, { id, params, body, async: true, generator: false, expression: false });
  /** Something that is there for a few steps alone, and what they bring. @param steps are told how to name it */
  const lend = (at: Span, value: Node, steps: (lent: () => Node) => readonly Node[]): Node => {
    const lent = (): Node => name(at, `lent@${at.startIndex}`);
    return wait(
      at,
      call(at, fn(at, 'ArrowFunctionExpression', null, [lent()], block(at, steps(lent))), [value]),
    );
  };

  return {
    text,
    make,
    name,
    unread,
    literal,
    member,
    read,
    call,
    list,
    object,
    template,
    format,
    block,
    run,
    declare,
    binary,
    not,
    when,
    wait,
    send,
    fn,
    lend,
  };
}
