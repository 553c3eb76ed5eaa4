/** Builds the ESTree that the engine executes. Each node keeps its position in the original source. */
import { getOrInsert } from '../support/groups.ts';
import type { Node } from '../support/types.ts';
import { LineMap } from './parse/lines.ts';

/** A source range in UTF-16 code units. */
export interface Span {
  readonly startIndex: number;
  readonly endIndex: number;
}

/** Unwraps an optional chain, for use as an assignment target or a callee. */
export const asTarget = (node: Node): Node =>
  node.type === 'ChainExpression' ? ({ ...node.expression, optional: false } as Node) : node;

/** The empty range at the start of a span, for code that lowering puts in front of it. */
export const startOf = ({ startIndex }: Span): Span => ({ startIndex, endIndex: startIndex });

export const spanOf = ({ range }: Node): Span => ({ startIndex: range[0], endIndex: range[1] });

const LOGICAL = new Set(['&&', '||', '??']);

type Fields = Readonly<Record<string, unknown>>;

export type Tree = ReturnType<typeof createTree>;

/** @param only a position for all nodes, for code that is lowered away from where it is written */
export function createTree(text: string, only?: Span) {
  const lines = new LineMap(text);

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
    const loc = { start: lines.positionAt(start), end: lines.positionAt(end) };
    return { type, ...fields, range: [start, end], loc } as unknown as Node;
  };

  const tree = {
    text,
    make,
    idOf: createIds(text),
    name: (at: Span, text: string): Node => make(at, 'Identifier', { name: text }),
    /** An identifier as the source spells it. */
    id: (written: Span & { readonly text: string }): Node => tree.name(written, written.text),
    /** An unknown value. Its name is neutral, so that no name heuristic applies. */
    unknown: (at: Span): Node => tree.name(at, `value@${tree.idOf(at)}`),
    literal: (at: Span, value: string | number | boolean | null): Node =>
      make(at, 'Literal', { value, raw: JSON.stringify(value) }),
    member: (at: Span, object: Node, property: string | Node): Node =>
      make(at, 'MemberExpression', {
        object,
        property: typeof property === 'string' ? tree.name(at, property) : property,
        computed: typeof property !== 'string',
        optional: false,
      }),
    /** An optional member access, which yields undefined where JavaScript would throw. */
    read: (at: Span, object: Node, property: string | Node): Node =>
      make(at, 'ChainExpression', { expression: { ...tree.member(at, object, property), optional: true } }),
    call: (at: Span, callee: Node, args: readonly Node[]): Node =>
      make(at, 'CallExpression', { callee, arguments: args, optional: false }),
    callMethod: (at: Span, object: Node, method: string, args: readonly Node[]): Node =>
      tree.call(at, tree.member(at, object, method), args),
    list: (at: Span, elements: readonly Node[]): Node => make(at, 'ArrayExpression', { elements }),
    object: (at: Span, fields: readonly (readonly [key: string, value: Node])[]): Node =>
      make(at, 'ObjectExpression', {
        properties: fields.map(([key, value]) =>
          make(at, 'Property', {
            kind: 'init',
            key: tree.name(at, key),
            value,
            computed: false,
            method: false,
            shorthand: false,
          }),
        ),
      }),
    /** @param texts one more than `values` */
    template: (at: Span, texts: readonly string[], values: readonly Node[]): Node =>
      make(at, 'TemplateLiteral', {
        quasis: texts.slice(0, values.length + 1).map((text, index) =>
          make(at, 'TemplateElement', {
            value: { cooked: text, raw: text },
            tail: index === values.length,
          }),
        ),
        expressions: values,
      }),
    /** @param places the placeholder style: `%s` or `{}` */
    format: (at: Span, places: '%' | '{}', values: readonly Node[]): Node =>
      tree.callGlobal(at, 'String', places === '%' ? 'format' : 'fill', values),
    block: (at: Span, body: readonly Node[]): Node => make(at, 'BlockStatement', { body }),
    run: (at: Span, expression: Node): Node => make(at, 'ExpressionStatement', { expression }),
    declare: (at: Span, id: Node, init: Node | null, kind = 'let'): Node =>
      make(at, 'VariableDeclaration', { kind, declarations: [make(at, 'VariableDeclarator', { id, init })] }),
    binary: (at: Span, left: Node, operator: string, right: Node): Node =>
      make(at, LOGICAL.has(operator) ? 'LogicalExpression' : 'BinaryExpression', { left, operator, right }),
    unary: (at: Span, operator: string | undefined, argument: Node): Node =>
      make(at, 'UnaryExpression', { operator, argument, prefix: true }),
    not: (at: Span, argument: Node): Node => tree.unary(at, '!', argument),
    when: (at: Span, test: Node, consequent: Node, alternate: Node | null = null): Node =>
      make(at, 'IfStatement', { test, consequent, alternate }),
    /** An `await` expression. */
    wait: (at: Span, argument: Node): Node => make(at, 'AwaitExpression', { argument }),
    send: (at: Span, object: Node, method: string, args: readonly Node[]): Node =>
      tree.wait(at, tree.callMethod(at, object, method, args)),
    /** An awaited call. */
    invoke: (at: Span, callee: Node, args: readonly Node[]): Node =>
      tree.wait(at, tree.call(at, callee, args)),
    /** A call of a JavaScript global that the engine models, such as `process.exit()`. */
    callGlobal: (at: Span, object: string, method: string, args: readonly Node[] = []): Node =>
      tree.callMethod(at, tree.name(at, object), method, args),
    fn: (at: Span, type: string, id: Node | null, params: Node[], body: Node, flags?: Fields): Node =>
      make(at, type, { id, params, body, async: true, generator: false, expression: false, ...flags }),
    arrow: (at: Span, params: Node[], body: Node): Node =>
      tree.fn(at, 'ArrowFunctionExpression', null, params, body),
    /** Binds a value to a temporary for the duration of some statements, as an expression. */
    withTemporary: (at: Span, value: Node, steps: (temporary: () => Node) => readonly Node[]): Node => {
      const temporary = (): Node => tree.name(at, `lent@${at.startIndex}`);
      return tree.invoke(at, tree.arrow(at, [temporary()], tree.block(at, steps(temporary))), [value]);
    },
    assign: (at: Span, left: Node | undefined, right: Node | null, operator = '='): Node =>
      make(at, 'AssignmentExpression', { operator, left, right }),
    compareNull: (at: Span, value: Node, operator: '==' | '!='): Node =>
      tree.binary(at, value, operator, tree.literal(at, null)),
    choose: (at: Span, test: Node, consequent: Node, alternate: Node): Node =>
      make(at, 'ConditionalExpression', { test, consequent, alternate }),
    construct: (at: Span, callee: Node, args: readonly Node[]): Node =>
      make(at, 'NewExpression', { callee, arguments: args }),
    sequence: (at: Span, expressions: readonly Node[]): Node =>
      make(at, 'SequenceExpression', { expressions }),
    spread: (at: Span, argument: Node): Node => make(at, 'SpreadElement', { argument }),
    returns: (at: Span, argument: Node | null = null): Node => make(at, 'ReturnStatement', { argument }),
    throws: (at: Span, argument: Node): Node => make(at, 'ThrowStatement', { argument }),
    loop: (at: Span, test: Node, body: Node): Node => make(at, 'WhileStatement', { test, body }),
    forOf: (at: Span, item: Node, right: Node | null, body: Node, kind = 'const'): Node =>
      make(at, 'ForOfStatement', {
        left: tree.declare(spanOf(item), item, null, kind),
        right,
        body,
        await: false,
      }),
    update: (at: Span, argument: Node, operator = '++', prefix = false): Node =>
      make(at, 'UpdateExpression', { operator, argument, prefix }),
    sleep: (at: Span, args: readonly Node[]): Node => tree.invoke(at, tree.name(at, 'sleep'), args),
    self: (at: Span): Node => make(at, 'ThisExpression'),
    /** Gives `this` the name by which a method of Go or Python knows its object. */
    declareReceiver: (at: Span, local: string): Node =>
      tree.declare(at, tree.name(at, local), tree.self(at), 'const'),
    tryFinally: (at: Span, block: Node, finalizer: Node): Node =>
      make(at, 'TryStatement', { block, handler: null, finalizer }),
    breaks: (at: Span, label?: string): Node =>
      make(at, 'BreakStatement', { label: label === undefined ? null : tree.name(at, label) }),
    labelled: (at: Span, label: string, body: Node): Node =>
      make(at, 'LabeledStatement', { label: tree.name(at, label), body }),
  };
  return tree;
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
    const spans = getOrInsert(seen, hash, () => []);
    const span = `${startIndex}-${endIndex}`;
    if (!spans.includes(span)) spans.push(span);
    return `${hash}-${spans.indexOf(span)}`;
  };
}
