/** Statements of Go as those of the tree. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { choice } from './choices.js';
import { endHeard, intoResults, jumpTo, sequence, withLabel } from './order.js';
import { placeIn } from '../tree.js';
import { answerOf, errorOf, isErrorName, onlyError } from './answers.js';
import { makesContext, openContext } from './contexts.js';
import { expression } from './expressions.js';
import { type GoFile, isContext, itemsOf, statementsIn } from './file.js';
import { atFirst, signalled } from './values.js';
import { argumentsOf, field, jumpOf, partsOf } from '../syntax.js';

/** @param before goes first */
export const blockOf = (node: Syntax, file: GoFile, before: readonly Node[] = []): Node =>
  file.tree.block(node, [...before, ...sequence(statementsIn(node), file)]);

/** The process, or the goroutine, ends here. */
const ENDS = /^(?:panic|os\.Exit|runtime\.Goexit|.*(?:log|zap).*\.(?:Fatal|Panic)\w*)$/i;

/** It ends here unless what they are given is true, or is no error. */
const ASSERTS = /(?:^|\.)(?:assert(?:True|Error|Nil)?|errIsNil|(?:check|panicIf|panicOn)Err(?:or)?)$/i;

function called(node: Syntax, call: Syntax, file: GoFile): Node {
  const { tree } = file;
  const path = field(call, 'function')?.text ?? '';
  const end = (): Node => tree.make(node, 'ThrowStatement', { argument: tree.literal(node, call.text) });
  if (ENDS.test(path)) return end();
  const claim = ASSERTS.test(path) ? argumentsOf(call).find((arg) => !isContext(arg, file)) : undefined;
  if (!claim) return tree.run(node, expression(call, file));
  const value = expression(claim, file);
  const isError =
    /(?:err(?:or)?|nil)$/i.test(path) || (claim.type === 'identifier' && isErrorName(claim.text));
  return tree.when(node, isError ? value : tree.not(claim, value), end(), null);
}

export function statement(node: Syntax, file: GoFile): Node[] {
  const { tree } = file;
  const [first] = partsOf(node);
  switch (node.type) {
    case 'short_var_declaration':
      return bind(node, itemsOf(field(node, 'left')), itemsOf(field(node, 'right')), file, declaring(file));
    case 'var_declaration':
    case 'const_declaration':
      return declared(node, file);
    case 'assignment_statement':
      return assigned(node, file);
    case 'inc_statement':
    case 'dec_statement': {
      if (!first) return [];
      const operator = node.type === 'inc_statement' ? '++' : '--';
      const argument = placeIn(expression(first, file));
      return [tree.run(node, tree.make(node, 'UpdateExpression', { operator, argument, prefix: false }))];
    }
    case 'expression_statement':
      return first ? [called(node, first, file)] : [];
    case 'receive_statement': {
      const [left, right] = [itemsOf(field(node, 'left')), itemsOf(field(node, 'right'))];
      return left.length > 0
        ? bind(node, left, right, file, declaring(file))
        : right.map((value) => tree.run(value, expression(value, file)));
    }
    case 'send_statement': {
      const value = expression(field(node, 'value') ?? node, file);
      return [tree.run(node, signalled(node, first?.text ?? '', value, tree))];
    }
    case 'go_statement':
      return first ? [tree.run(node, unawaited(expression(first, file)))] : [];
    case 'return_statement':
      return [...endHeard(node, file), returned(node, file)];
    case 'if_statement':
      return [conditional(node, file)];
    case 'for_statement':
      return [loop(node, file)];
    case 'select_statement':
    case 'expression_switch_statement':
    case 'type_switch_statement':
      return [choice(node, file)];
    case 'block':
      return [blockOf(node, file)];
    case 'labeled_statement':
      return withLabel(node, file);
    case 'goto_statement':
      return [jumpTo(node, file)];
    case 'break_statement':
    case 'continue_statement':
      return [jumpOf(node, tree)];
    default:
      return [];
  }
}

/** A goroutine: nobody waits for it. */
const unawaited = (node: Node): Node => (node.type === 'AwaitExpression' ? node.argument : node);

/** Puts a value into a name or another place. */
type Put = (at: Syntax, target: Node, value: Node | null) => Node;

const declaring =
  ({ tree }: GoFile): Put =>
  (at, target, value) =>
    tree.declare(at, target, value);

const writing =
  ({ tree }: GoFile): Put =>
  (at, left, right) =>
    tree.run(at, tree.make(at, 'AssignmentExpression', { operator: '=', left, right }));

/** `value, err := client.Get(ctx, key).Result()`, `a, b = b, a`, `x := f()` */
function bind(
  at: Syntax,
  targets: readonly Syntax[],
  values: readonly Syntax[],
  file: GoFile,
  put: Put,
): Node[] {
  const { tree } = file;
  const [first, second] = targets;
  const [value] = values;
  const target = (each: Syntax): Node =>
    each.type === 'identifier' ? tree.name(each, each.text) : placeIn(expression(each, file));
  const pattern = (): Node =>
    tree.make(at, 'ArrayPattern', {
      elements: targets.map((each) => (each.text === '_' ? null : target(each))),
    });
  if (!first || !value) return targets.map((each) => put(at, target(each), null));
  if (!second) {
    const error = isErrorName(first.text) ? onlyError(value, file) : null;
    return [put(at, target(first), error ?? expression(value, file))];
  }
  if (values.length > 1)
    return [
      put(
        at,
        pattern(),
        tree.list(
          at,
          values.map((each) => expression(each, file)),
        ),
      ),
    ];
  if (makesContext(value)) {
    const { signal, cancel } = openContext(value, file);
    return [signal, put(at, target(first), expression(value, file)), put(at, target(second), cancel)];
  }
  const answer = answerOf(value, file);
  // `text, ok := value.(string)`, `value, ok := table[key]`
  const asks =
    value.type === 'index_expression' ||
    value.type === 'type_assertion_expression' ||
    value.text.startsWith('<-');
  if (answer || asks) {
    // Where the value has no name here, what comes with it still depends on it.
    const name = first.text === '_' ? `value@${value.startIndex}` : null;
    const holder = (): Node => (name === null ? target(first) : tree.name(first, name));
    const made = answer?.value ?? expression(value, file);
    const kept = name === null ? put(at, holder(), made) : tree.declare(at, holder(), made);
    if (second.text === '_') return [kept];
    const other = answer
      ? errorOf(value, answer, holder(), file)
      : tree.binary(value, holder(), '!=', tree.literal(value, null));
    return [kept, put(at, target(second), other)];
  }
  return [put(at, pattern(), expression(value, file))];
}

/** @param unset what a variable holds that is given nothing */
export function declared(node: Syntax, file: GoFile, unset = atFirst): Node[] {
  const specs = node.descendantsOfType(['var_spec', 'const_spec']).filter((spec) => isDirect(spec, node));
  return specs.flatMap((spec) =>
    bind(spec, spec.childrenForFieldName('name'), itemsOf(field(spec, 'value')), file, (at, target, value) =>
      file.tree.declare(at, target, value ?? unset(spec, field(spec, 'type')?.text ?? '', file.tree)),
    ),
  );
}

const isDirect = ({ parent }: Syntax, node: Syntax): boolean =>
  parent?.id === node.id || parent?.parent?.id === node.id;

function assigned(node: Syntax, file: GoFile): Node[] {
  const { tree } = file;
  const operator = field(node, 'operator')?.text ?? '=';
  const [targets, values] = [itemsOf(field(node, 'left')), itemsOf(field(node, 'right'))];
  const [left, right] = [targets[0], values[0]];
  if (targets.every(({ text }) => text === '_'))
    return values.map((value) => tree.run(value, expression(value, file)));
  if (operator === '=' || !left || !right) return bind(node, targets, values, file, writing(file));
  const change = { operator, left: placeIn(expression(left, file)), right: expression(right, file) };
  return [tree.run(node, tree.make(node, 'AssignmentExpression', change))];
}

function returned(node: Syntax, file: GoFile): Node {
  const { tree, results } = file;
  const values = partsOf(node).flatMap(itemsOf);
  const [value] = values;
  const bring = (all: readonly Node[]): Node =>
    tree.make(node, 'ReturnStatement', {
      argument: intoResults(node, all.length > 1 ? tree.list(node, all) : (all[0] ?? null), file),
    });
  if (!value) return bring(results.flatMap(({ name }) => (name === null ? [] : [tree.name(node, name)])));
  if (values.length > 1) return bring(values.map((each) => expression(each, file)));
  // `return client.SetNX(…).Result()` brings two values.
  const answer = results.length > 1 ? answerOf(value, file) : null;
  if (answer?.failsOnNil) {
    const kept = (): Node => tree.name(value, `value@${value.startIndex}`);
    return tree.block(node, [
      tree.declare(value, kept(), answer.value),
      bring([kept(), errorOf(value, answer, kept(), file)]),
    ]);
  }
  if (answer) return bring([answer.value, tree.literal(node, null)]);
  return bring([(results[0]?.type === 'error' ? onlyError(value, file) : null) ?? expression(value, file)]);
}

function conditional(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const [condition, consequence] = [field(node, 'condition'), field(node, 'consequence')];
  const [initializer, alternative] = [field(node, 'initializer'), field(node, 'alternative')];
  const otherwise = alternative && tree.block(alternative, statement(alternative, file));
  const test = condition ? expression(condition, file) : tree.literal(node, true);
  const found = tree.when(
    node,
    test,
    consequence ? blockOf(consequence, file) : tree.block(node, []),
    otherwise,
  );
  return initializer ? tree.block(node, [...statement(initializer, file), found]) : found;
}

/** `for range ticker.C { … break }`: nothing else ends it. */
const isRetry = ({ text }: Syntax): boolean =>
  /^for range (?:\S+\.C|time\.Tick\(.*\)) \{[^]*\bbreak\b/.test(text);

function loop(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const [clause] = isRetry(node) ? [] : partsOf(node).filter(({ type }) => type !== 'block');
  const block = field(node, 'body') ?? node;
  const run = (name: string): Node[] => {
    const part = clause && field(clause, name);
    return part ? statement(part, file) : [];
  };
  // `for range ticker.C`: the channel of a ticker is never closed.
  if (/^range (?:[\w.]+\.C|time\.Tick\(.*)$/.test(clause?.text ?? ''))
    return tree.make(node, 'WhileStatement', { test: tree.literal(node, true), body: blockOf(block, file) });
  if (clause?.type === 'range_clause') {
    const [index, value] = itemsOf(field(clause, 'left'));
    const each = value ?? index;
    const left = tree.declare(clause, tree.name(each ?? clause, each?.text ?? '_'), null, 'const');
    const counts = value && index && index.text !== '_';
    const count = (): Node => tree.name(index ?? clause, index?.text ?? '');
    const next = { operator: '++', argument: count(), prefix: false };
    const body = blockOf(
      block,
      file,
      counts ? [tree.run(index, tree.make(index, 'UpdateExpression', next))] : [],
    );
    const right = rangeOf(field(clause, 'right') ?? clause, file);
    const made = tree.make(node, 'ForOfStatement', { left, right, body, await: false });
    return counts ? tree.block(node, [tree.declare(index, count(), tree.literal(index, -1)), made]) : made;
  }
  if (clause?.type !== 'for_clause')
    return tree.make(node, 'WhileStatement', {
      test: clause ? expression(clause, file) : tree.literal(node, true),
      body: blockOf(block, file),
    });
  const condition = field(clause, 'condition');
  const [update] = run('update');
  const made = tree.make(node, 'ForStatement', {
    init: null,
    test: condition && expression(condition, file),
    update: update?.type === 'ExpressionStatement' ? update.expression : null,
    body: blockOf(block, file),
  });
  return tree.block(node, [...run('initializer'), made]);
}

/** `range 3` goes through some numbers, and `range nil` through nothing. */
function rangeOf(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  if (/^\d+$|(?:tries|attempts|count|times)$/i.test(node.text)) return tree.name(node, `up to ${node.text}`);
  return tree.make(node, 'LogicalExpression', {
    left: expression(node, file),
    operator: '??',
    right: tree.list(node, []),
  });
}
