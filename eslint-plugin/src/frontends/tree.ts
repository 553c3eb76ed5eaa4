/** Builds the ESTree that the engine executes. Each node keeps its position in the original source. */
import type { Node } from '../support/types.js';

/** A source range in UTF-16 code units. */
export interface Span {
  readonly startIndex: number;
  readonly endIndex: number;
}

/** Unwraps an optional chain, for use as an assignment target or a callee. */
export const asTarget = (node: Node): Node =>
  node.type === 'ChainExpression' ? ({ ...node.expression, optional: false } as Node) : node;

type Fields = Readonly<Record<string, unknown>>;

export type Tree = ReturnType<typeof createTree>;

/** @param only a position for all nodes, for code that is lowered away from where it is written */
export function createTree(text: string, only?: Span) {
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

  /** @param at widened to cover all children, because lowering moves code such as deferred calls */
  const make = (at: Span, type: string, fields: Fields = {}): Node => {
    let { startIndex: start, endIndex: end } = only ?? at;
    // Hot path: allocate nothing but the node.
    const cover = (part: unknown): void => {
      const range = (part as Partial<Node> | null | undefined)?.range;
      if (!range) return;
      if (range[0] < start) start = range[0];
      if (range[1] > end) end = range[1];
    };
    for (const field of Object.values(fields)) {
      if (Array.isArray(field)) for (const part of field) cover(part);
      else cover(field);
    }
    const loc = { start: positionOf(start), end: positionOf(end) };
    return { type, ...fields, range: [start, end], loc } as unknown as Node;
  };

  const idOf = createIds(text);
  const name = (at: Span, text: string): Node => make(at, 'Identifier', { name: text });
  /** An unknown value. Its name is neutral, so that no name heuristic applies. */
  const unknown = (at: Span): Node => name(at, `value@${idOf(at)}`);
  const literal = (at: Span, value: string | number | boolean | null): Node =>
    make(at, 'Literal', { value, raw: JSON.stringify(value) });
  const member = (at: Span, object: Node, property: string | Node): Node =>
    make(at, 'MemberExpression', {
      object,
      property: typeof property === 'string' ? name(at, property) : property,
      computed: typeof property !== 'string',
      optional: false,
    });
  /** An optional member access, which yields undefined where JavaScript would throw. */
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
  /** @param texts one more than `values` */
  const template = (at: Span, texts: readonly string[], values: readonly Node[]): Node =>
    make(at, 'TemplateLiteral', {
      quasis: texts
        .slice(0, values.length + 1)
        .map((text, index) =>
          make(at, 'TemplateElement', { value: { cooked: text, raw: text }, tail: index === values.length }),
        ),
      expressions: values,
    });
  /** @param places the placeholder style: `%s` or `{}` */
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
  /** An `await` expression. */
  const wait = (at: Span, argument: Node): Node => make(at, 'AwaitExpression', { argument });
  const send = (at: Span, object: Node, method: string, args: readonly Node[]): Node =>
    wait(at, call(at, member(at, object, method), args));
  /** A call of a JavaScript global that the engine models, such as `process.exit()`. */
  const callGlobal = (at: Span, object: string, method: string, args: readonly Node[] = []): Node =>
    call(at, member(at, name(at, object), method), args);
  const fn = (at: Span, type: string, id: Node | null, params: readonly Node[], body: Node): Node =>
    make(at, type, { id, params, body, async: true, generator: false, expression: false });
  /** Binds a value to a temporary for the duration of some statements, as an expression. */
  const withTemporary = (at: Span, value: Node, steps: (temporary: () => Node) => readonly Node[]): Node => {
    const temporary = (): Node => name(at, `lent@${at.startIndex}`);
    return wait(
      at,
      call(at, fn(at, 'ArrowFunctionExpression', null, [temporary()], block(at, steps(temporary))), [value]),
    );
  };

  return {
    text,
    idOf,
    make,
    name,
    unknown,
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
    callGlobal,
    fn,
    withTemporary,
  };
}

const ID_PREFIX_LENGTH = 16;

/**
 * Numbers nodes by their first characters and their order among alike nodes. Unlike offsets, these ids survive edits
 * elsewhere in the file, so traces before and after a fix name unknown values alike.
 */
function createIds(text: string): (at: Span) => string {
  const seen = new Map<number, string[]>();
  return ({ startIndex, endIndex }) => {
    let hash = 0;
    for (let index = startIndex; index < Math.min(endIndex, startIndex + ID_PREFIX_LENGTH); index++)
      hash = (hash * 31 + text.charCodeAt(index)) >>> 0;
    const spans = seen.get(hash) ?? [];
    const span = `${startIndex}-${endIndex}`;
    if (!spans.includes(span)) spans.push(span);
    seen.set(hash, spans);
    return `${hash}-${spans.indexOf(span)}`;
  };
}
