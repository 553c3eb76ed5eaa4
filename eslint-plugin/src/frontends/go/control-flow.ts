/** Lowers `defer`, `goto` and labels to structured control flow. */
import type { Node } from '../../support/types.ts';
import { closest, childrenOf, type Syntax } from '../syntax.ts';
import { withCallerContext } from './contexts.ts';
import { lowerExpression } from './expressions.ts';
import type { GoFile } from './file.ts';
import { lowerStatement } from './statements.ts';
import { sendOnChannel } from './values.ts';
import { enclosingFunction, FUNCTIONS } from './scopes.ts';

export function lowerSequence(nodes: readonly Syntax[], file: GoFile): Node[] {
  const done: Node[] = [];
  for (const [index, node] of nodes.entries()) {
    const rest = nodes.slice(index + 1);
    const all =
      lowerForwardGoto(node, rest, file) ??
      lowerBackwardGoto(node, rest, file) ??
      lowerDefer(node, rest, file);
    if (all) return [...done, ...all];
    done.push(
      ...(node.type === 'defer_statement' ? [queueDeferred(node, file)] : lowerStatement(node, file)),
    );
  }
  return done;
}

/** Lowers a statement together with its successors; null if the pattern does not apply. */
type SequenceLowering = (node: Syntax, rest: readonly Syntax[], file: GoFile) => Node[] | null;

/** Lowers `defer` to `try`/`finally` around the remaining statements. */
const lowerDefer: SequenceLowering = (node, rest, file) => {
  const { tree } = file;
  const guarded = (body: Node[], last: Node[]): Node =>
    tree.tryFinally(node, tree.block(rest[0] ?? node, body), tree.block(node, last));
  if (node.type === 'defer_statement')
    return findOuterStatement(node)
      ? null
      : [guarded(lowerSequence(rest, file), [...callOf(node, file), ...returnNamedResults(node, file)])];
  const inner = node.text.includes('defer ') ? node.descendantsOfType('defer_statement') : [];
  const late = inner.filter((each) => findOuterStatement(each)?.id === node.id).reverse();
  if (late.length === 0) return null;
  const run = (each: Syntax): Node => {
    const call = (): Node => tree.name(each, 'deferred call');
    return tree.forOf(each, call(), nameOf(each, file), tree.run(each, tree.invoke(each, call(), [])));
  };
  return [
    ...late.map((each) => tree.declare(each, nameOf(each, file), tree.list(each, []))),
    guarded([...lowerStatement(node, file), ...lowerSequence(rest, file)], late.map(run)),
  ];
};

/** `defer func() { err = unlock() }()` */
const changesResult = ({ text }: Syntax, { results }: GoFile): boolean =>
  results.some(({ name }) => name !== null && name !== '_' && new RegExp(`\\b${name} = `).test(text));

/** @param type the node type that groups several results */
function namedResults(at: Syntax, type: string, { tree, results }: GoFile): Node | undefined {
  const elements = results.map(({ name }) => tree.name(at, name ?? '_'));
  return elements.length > 1 ? tree.make(at, type, { elements }) : elements[0];
}

const returnNamedResults = (deferred: Syntax, file: GoFile): Node[] =>
  changesResult(deferred, file)
    ? [file.tree.returns(deferred, namedResults(deferred, 'ArrayExpression', file))]
    : [];

/** A `return` assigns the named results before deferred functions read them. */
export function assignResults(exit: Syntax, right: Node | null, file: GoFile): Node | null {
  const deferred = file.results[0]?.name ? enclosingFunction(exit)?.descendantsOfType('defer_statement') : [];
  const isRead = ({ text }: Syntax): boolean =>
    file.results.some(({ name }) => text.split(/\W/).includes(name ?? '_'));
  if (!right || !deferred?.some((each) => each.startIndex < exit.startIndex && isRead(each))) return right;
  return file.tree.assign(exit, namedResults(exit, 'ArrayPattern', file), right);
}

/** The outermost statement around a `defer` whose function continues after the enclosing branch or loop. */
function findOuterStatement(deferred: Syntax): Syntax | null {
  const last = childrenOf(deferred.parent).at(-1)?.type;
  if (last === 'return_statement') return null;
  let outer: Syntax | null = null;
  let continues = false;
  for (let node = deferred.parent; node && !FUNCTIONS.includes(node.type); node = node.parent) {
    // A path may never leave `for { … }`, so the deferred call runs at the end of the iteration.
    if (node.type === 'for_statement' && node.namedChildCount === 1 && !/\bbreak\b/.test(node.text)) break;
    if (node.parent?.type !== 'statement_list') continue;
    outer = node;
    continues ||= node.nextNamedSibling !== null;
  }
  return continues ? outer : null;
}

const nameOf = (deferred: Syntax, { tree }: GoFile): Node =>
  tree.name(deferred, `deferred@${deferred.startIndex}`);

const callOf = (deferred: Syntax, file: GoFile): Node[] =>
  withCallerContext(
    deferred,
    childrenOf(deferred).map((call) => file.tree.run(call, lowerExpression(call, file))),
    file,
  );

function queueDeferred(deferred: Syntax, file: GoFile): Node {
  const { tree } = file;
  const call = tree.arrow(deferred, [], tree.block(deferred, callOf(deferred, file)));
  return tree.run(deferred, tree.callMethod(deferred, nameOf(deferred, file), 'unshift', [call]));
}

/** `group.Go(func() error { return ErrLost })` cancels the group's context. */
const failsGroup = (exit: Syntax): boolean =>
  /^return (?!nil$|\w+\.Err\(\)$)/.test(exit.text) &&
  /^\w+\.Go\(/.test(closest(exit, ['call_expression'])?.text ?? '');

/** A goroutine with `defer close(lost)` or `defer cancel()` signals others by returning from its loop. */
export function signalExit(exit: Syntax, { tree, results }: GoFile): Node[] {
  const loop = results.length === 0 ? closest(exit, ['for_statement', ...FUNCTIONS]) : null;
  const text = loop?.type === 'for_statement' ? closest(loop, FUNCTIONS)?.text : '';
  if (!/\bdefer [\w.]*(?:close|[cC]ancel\w*)\(/.test(text ?? '') && !failsGroup(exit)) return [];
  return [tree.run(exit, sendOnChannel(exit, 'end', tree.literal(exit, tree.idOf(exit)), tree))];
}

const labelOf = (node: Syntax): string => node.firstNamedChild?.text ?? '';

const jumps = (from: Syntax, to: Syntax): boolean =>
  to.type === 'labeled_statement' &&
  from.descendantsOfType('goto_statement').some((jump) => labelOf(jump) === labelOf(to));

/** A forward `goto` breaks out of a block that ends at the label. */
const lowerForwardGoto: SequenceLowering = (node, rest, file) => {
  const end = rest.findLastIndex((each) => jumps(node, each));
  const goal = rest[end];
  if (!goal) return null;
  const body = file.tree.block(node, lowerSequence([node, ...rest.slice(0, end)], file));
  return [file.tree.labelled(node, `to ${labelOf(goal)}`, body), ...lowerSequence(rest.slice(end), file)];
};

/** A backward `goto` continues a loop that starts at the label. */
const lowerBackwardGoto: SequenceLowering = (node, rest, file) => {
  const { tree } = file;
  if (node.type !== 'labeled_statement' || ![node, ...rest].some((each) => jumps(each, node))) return null;
  const end = tree.breaks(node);
  const body = tree.block(node, [...lowerSequence([...childrenOf(node).slice(1), ...rest], file), end]);
  const loop = tree.loop(node, tree.literal(node, true), body);
  return [file.tree.labelled(node, `to ${labelOf(node)}`, loop)];
};

export function lowerGoto(node: Syntax, { tree }: GoFile): Node {
  const labels = closest(node, FUNCTIONS)?.descendantsOfType('labeled_statement') ?? [];
  const isBack = labels.some((each) => labelOf(each) === labelOf(node) && each.startIndex < node.startIndex);
  return tree.make(node, isBack ? 'ContinueStatement' : 'BreakStatement', {
    label: tree.name(node, `to ${labelOf(node)}`),
  });
}

/** Attaches the label to the loop itself, not to the block that declares its variables. */
export function lowerLabelled(node: Syntax, file: GoFile): Node[] {
  const mark = (nodes: readonly Node[]): Node[] =>
    nodes.map((each) => {
      if (each !== nodes.at(-1)) return each;
      return each.type === 'BlockStatement'
        ? file.tree.block(node, mark(each.body))
        : file.tree.labelled(node, labelOf(node), each);
    });
  return mark(lowerSequence(childrenOf(node).slice(1), file));
}
