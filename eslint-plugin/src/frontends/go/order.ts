/** What runs in another order than it is written in: `defer`, `goto` and labels. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { around, partsOf } from '../syntax.js';
import { expression } from './expressions.js';
import type { GoFile } from './file.js';
import { statement } from './statements.js';
import { signalled } from './values.js';

const FUNCTIONS = ['func_literal', 'function_declaration', 'method_declaration'];

export function sequence(nodes: readonly Syntax[], file: GoFile): Node[] {
  const done: Node[] = [];
  for (const [index, node] of nodes.entries()) {
    const rest = nodes.slice(index + 1);
    const all = jumpingOver(node, rest, file) ?? jumpingBack(node, rest, file) ?? deferring(node, rest, file);
    if (all) return [...done, ...all];
    done.push(...(node.type === 'defer_statement' ? [putOff(node, file)] : statement(node, file)));
  }
  return done;
}

/** A statement with all that follow it; null where they simply follow. */
type Order = (node: Syntax, rest: readonly Syntax[], file: GoFile) => Node[] | null;

/** What is deferred runs on every way out. */
const deferring: Order = (node, rest, file) => {
  const { tree } = file;
  const guarded = (body: Node[], last: Node[]): Node =>
    tree.make(node, 'TryStatement', {
      block: tree.block(rest[0] ?? node, body),
      handler: null,
      finalizer: tree.block(node, last),
    });
  if (node.type === 'defer_statement')
    return outlived(node)
      ? null
      : [guarded(sequence(rest, file), [...callOf(node, file), ...returnedAnew(node, file)])];
  const inner = node.text.includes('defer ') ? node.descendantsOfType('defer_statement') : [];
  const late = inner.filter((each) => outlived(each)?.id === node.id).reverse();
  if (late.length === 0) return null;
  const run = (each: Syntax): Node => {
    const call = (): Node => tree.name(each, 'deferred call');
    return tree.make(each, 'ForOfStatement', {
      left: tree.declare(each, call(), null, 'const'),
      right: nameOf(each, file),
      body: tree.run(each, tree.wait(each, tree.call(each, call(), []))),
      await: false,
    });
  };
  return [
    ...late.map((each) => tree.declare(each, nameOf(each, file), tree.list(each, []))),
    guarded([...statement(node, file), ...sequence(rest, file)], late.map(run)),
  ];
};

/** `defer func() { err = unlock() }()` */
const changesResult = ({ text }: Syntax, { results }: GoFile): boolean =>
  results.some(({ name }) => name !== null && name !== '_' && new RegExp(`\\b${name} = `).test(text));

/** @param type of the node for several */
function namedResults(at: Syntax, type: string, { tree, results }: GoFile): Node | undefined {
  const elements = results.map(({ name }) => tree.name(at, name ?? '_'));
  return elements.length > 1 ? tree.make(at, type, { elements }) : elements[0];
}

const returnedAnew = (deferred: Syntax, file: GoFile): Node[] =>
  changesResult(deferred, file)
    ? [
        file.tree.make(deferred, 'ReturnStatement', {
          argument: namedResults(deferred, 'ArrayExpression', file),
        }),
      ]
    : [];

/** What is returned is in the named results by the time that a deferred function looks at them. */
export function intoResults(exit: Syntax, right: Node | null, file: GoFile): Node | null {
  const deferred = file.results[0]?.name ? around(exit, FUNCTIONS)?.descendantsOfType('defer_statement') : [];
  const isRead = ({ text }: Syntax): boolean =>
    file.results.some(({ name }) => text.split(/\W/).includes(name ?? '_'));
  if (!right || !deferred?.some((each) => each.startIndex < exit.startIndex && isRead(each))) return right;
  return file.tree.make(exit, 'AssignmentExpression', {
    operator: '=',
    left: namedResults(exit, 'ArrayPattern', file),
    right,
  });
}

/** For a `defer` in a branch or a loop after which its function goes on: the outermost statement around it. */
function outlived(deferred: Syntax): Syntax | null {
  const last = partsOf(deferred.parent).at(-1)?.type;
  if (last === 'return_statement') return null;
  let outer: Syntax | null = null;
  let goesOn = false;
  for (let node = deferred.parent; node && !FUNCTIONS.includes(node.type); node = node.parent) {
    // A run may never get to the end of `for { … }`: there it is seen at the end of its round.
    if (node.type === 'for_statement' && node.namedChildCount === 1 && !/\bbreak\b/.test(node.text)) break;
    if (node.parent?.type !== 'statement_list') continue;
    outer = node;
    goesOn ||= node.nextNamedSibling !== null;
  }
  return goesOn ? outer : null;
}

const nameOf = (deferred: Syntax, { tree }: GoFile): Node =>
  tree.name(deferred, `deferred@${deferred.startIndex}`);

const callOf = (deferred: Syntax, file: GoFile): Node[] =>
  partsOf(deferred).map((call) => file.tree.run(call, expression(call, file)));

function putOff(deferred: Syntax, file: GoFile): Node {
  const { tree } = file;
  const call = tree.fn(
    deferred,
    'ArrowFunctionExpression',
    null,
    [],
    tree.block(deferred, callOf(deferred, file)),
  );
  return tree.run(
    deferred,
    tree.call(deferred, tree.member(deferred, nameOf(deferred, file), 'unshift'), [call]),
  );
}

/** `group.Go(func() error { return ErrLost })` ends the context of the others. */
const failsGroup = (exit: Syntax): boolean =>
  /^return (?!nil$|\w+\.Err\(\)$)/.test(exit.text) &&
  /^\w+\.Go\(/.test(around(exit, ['call_expression'])?.text ?? '');

/** A goroutine with `defer close(lost)` or `defer cancel()` tells others by leaving its loop. */
export function endHeard(exit: Syntax, { tree, results }: GoFile): Node[] {
  const loop = results.length === 0 ? around(exit, ['for_statement', ...FUNCTIONS]) : null;
  const text = loop?.type === 'for_statement' ? around(loop, FUNCTIONS)?.text : '';
  if (!/\bdefer [\w.]*(?:close|[cC]ancel\w*)\(/.test(text ?? '') && !failsGroup(exit)) return [];
  return [tree.run(exit, signalled(exit, 'end', tree.literal(exit, exit.startIndex), tree))];
}

const labelOf = (node: Syntax): string => node.firstNamedChild?.text ?? '';

const jumps = (from: Syntax, to: Syntax): boolean =>
  to.type === 'labeled_statement' &&
  from.descendantsOfType('goto_statement').some((jump) => labelOf(jump) === labelOf(to));

const marked = (at: Syntax, label: string, body: Node, { tree }: GoFile): Node =>
  tree.make(at, 'LabeledStatement', { label: tree.name(at, label), body });

/** A jump ahead leaves a block that ends before its label. */
const jumpingOver: Order = (node, rest, file) => {
  const end = rest.findLastIndex((each) => jumps(node, each));
  const goal = rest[end];
  if (!goal) return null;
  const body = file.tree.block(node, sequence([node, ...rest.slice(0, end)], file));
  return [marked(node, `to ${labelOf(goal)}`, body, file), ...sequence(rest.slice(end), file)];
};

/** A jump back begins another round of a loop. */
const jumpingBack: Order = (node, rest, file) => {
  const { tree } = file;
  if (node.type !== 'labeled_statement' || ![node, ...rest].some((each) => jumps(each, node))) return null;
  const end = tree.make(node, 'BreakStatement', { label: null });
  const body = tree.block(node, [...sequence([...partsOf(node).slice(1), ...rest], file), end]);
  const loop = tree.make(node, 'WhileStatement', { test: tree.literal(node, true), body });
  return [marked(node, `to ${labelOf(node)}`, loop, file)];
};

export function jumpTo(node: Syntax, { tree }: GoFile): Node {
  const labels = around(node, FUNCTIONS)?.descendantsOfType('labeled_statement') ?? [];
  const isBack = labels.some((each) => labelOf(each) === labelOf(node) && each.startIndex < node.startIndex);
  return tree.make(node, isBack ? 'ContinueStatement' : 'BreakStatement', {
    label: tree.name(node, `to ${labelOf(node)}`),
  });
}

/** The label belongs to a loop, not to what is declared for it. */
export function withLabel(node: Syntax, file: GoFile): Node[] {
  const mark = (nodes: readonly Node[]): Node[] =>
    nodes.map((each) => {
      if (each !== nodes.at(-1)) return each;
      return each.type === 'BlockStatement'
        ? file.tree.block(node, mark(each.body))
        : marked(node, labelOf(node), each, file);
    });
  return mark(sequence(partsOf(node).slice(1), file));
}
