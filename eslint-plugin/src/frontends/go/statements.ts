/** Lowers Go statements. */
import type { Node } from '../../support/types.ts';
import { lowerSwitch } from './switches.ts';
import { signalExit, assignResults, lowerGoto, lowerSequence, lowerLabelled } from './control-flow.ts';
import { asTarget } from '../tree.ts';
import { lowerReply, errorOf, isErrorName, lowerErrorResult } from './replies.ts';
import { makesContext, openContext } from './contexts.ts';
import { lowerAll, lowerExpression } from './expressions.ts';
import { type GoFile, isContext, itemsOf, statementsIn } from './file.ts';
import { lowerGo, lowerWait } from './goroutines.ts';
import { initialLocalValue, sendOnChannel } from './values.ts';
import { argumentsOf, field, fieldText, lowerJump, childrenOf, type Syntax } from '../syntax.ts';

/** @param before statements to prepend */
export const lowerBlock = (node: Syntax, file: GoFile, before: readonly Node[] = []): Node =>
  file.tree.block(node, [...before, ...lowerSequence(statementsIn(node), file)]);

/** Calls that end the process without running deferred calls. */
const EXITS = /^(?:os\.Exit|.*(?:log|zap).*\.Fatal\w*)$/i;
const PANICS = /^(?:panic|runtime\.Goexit|.*(?:log|zap).*\.Panic\w*)$/i;

/** Calls that panic on a false condition or a non-nil error. */
const ASSERTS = /(?:^|\.)(?:assert(?:True|Error|Nil)?|errIsNil|(?:check|panicIf|panicOn)Err(?:or)?)$/i;

function lowerCallStatement(node: Syntax, call: Syntax, file: GoFile): Node {
  const { tree } = file;
  const path = fieldText(call, 'function');
  const end = (): Node => tree.throws(node, tree.literal(node, call.text));
  if (EXITS.test(path)) return tree.run(node, tree.callGlobal(call, 'process', 'exit'));
  if (PANICS.test(path)) return end();
  const claim = ASSERTS.test(path) ? argumentsOf(call).find((arg) => !isContext(arg, file)) : undefined;
  if (!claim) return tree.run(node, lowerExpression(call, file));
  const value = lowerExpression(claim, file);
  const isError =
    /(?:err(?:or)?|nil)$/i.test(path) || (claim.type === 'identifier' && isErrorName(claim.text));
  return tree.when(node, isError ? value : tree.not(claim, value), end());
}

export function lowerStatement(node: Syntax, file: GoFile): Node[] {
  const { tree } = file;
  const [first] = childrenOf(node);
  switch (node.type) {
    case 'short_var_declaration':
      return bind(node, itemsOf(field(node, 'left')), itemsOf(field(node, 'right')), file, tree.declare);
    case 'var_declaration':
    case 'const_declaration':
      return lowerDeclaration(node, file);
    case 'assignment_statement':
      return lowerAssignment(node, file);
    case 'inc_statement':
    case 'dec_statement': {
      if (!first) return [];
      const operator = node.type === 'inc_statement' ? '++' : '--';
      const argument = asTarget(lowerExpression(first, file));
      return [tree.run(node, tree.update(node, argument, operator))];
    }
    case 'expression_statement':
      return first ? [lowerWait(first, file) ?? lowerCallStatement(node, first, file)] : [];
    case 'receive_statement': {
      const [left, right] = [itemsOf(field(node, 'left')), itemsOf(field(node, 'right'))];
      return left.length > 0
        ? bind(node, left, right, file, tree.declare)
        : right.map((value) => tree.run(value, lowerExpression(value, file)));
    }
    case 'send_statement': {
      const value = lowerExpression(field(node, 'value') ?? node, file);
      return [tree.run(node, sendOnChannel(node, first?.text ?? '', value, tree))];
    }
    case 'go_statement':
      return first ? [lowerGo(node, first, file)] : [];
    case 'return_statement':
      return [...signalExit(node, file), lowerReturn(node, file)];
    case 'if_statement':
      return [lowerIf(node, file)];
    case 'for_statement':
      return [lowerFor(node, file)];
    case 'select_statement':
    case 'expression_switch_statement':
    case 'type_switch_statement':
      return [lowerSwitch(node, file)];
    case 'block':
      return [lowerBlock(node, file)];
    case 'labeled_statement':
      return lowerLabelled(node, file);
    case 'goto_statement':
      return [lowerGoto(node, file)];
    case 'break_statement':
    case 'continue_statement':
      return [lowerJump(node, tree)];
    default:
      return [];
  }
}

/** Builds a declaration or an assignment. */
type Binder = (at: Syntax, target: Node, value: Node | null) => Node;

/** `value, err := client.Get(ctx, key).Result()`, `a, b = b, a`, `x := f()` */
function bind(
  at: Syntax,
  targets: readonly Syntax[],
  values: readonly Syntax[],
  file: GoFile,
  put: Binder,
): Node[] {
  const { tree } = file;
  const [first, second] = targets;
  const [value] = values;
  const target = (each: Syntax): Node =>
    each.type === 'identifier' ? tree.id(each) : asTarget(lowerExpression(each, file));
  const pattern = (): Node =>
    tree.make(at, 'ArrayPattern', {
      elements: targets.map((each) => (each.text === '_' ? null : target(each))),
    });
  if (!first || !value) return targets.map((each) => put(at, target(each), null));
  if (!second) {
    const error = isErrorName(first.text) ? lowerErrorResult(value, file) : null;
    return [put(at, target(first), error ?? lowerExpression(value, file))];
  }
  if (values.length > 1) return [put(at, pattern(), tree.list(at, lowerAll(values, file)))];
  if (makesContext(value)) {
    const { signal, cancel } = openContext(value, file);
    return [signal, put(at, target(first), lowerExpression(value, file)), put(at, target(second), cancel)];
  }
  const reply = lowerReply(value, file);
  // `text, ok := value.(string)`, `value, ok := table[key]`
  const isCommaOk =
    value.type === 'index_expression' ||
    value.type === 'type_assertion_expression' ||
    value.text.startsWith('<-');
  if (reply || isCommaOk) {
    // The second result depends on the first even when that is discarded.
    const name = first.text === '_' ? `value@${value.startIndex}` : null;
    const holder = (): Node => (name === null ? target(first) : tree.name(first, name));
    const made = reply?.value ?? lowerExpression(value, file);
    const kept = name === null ? put(at, holder(), made) : tree.declare(at, holder(), made);
    if (second.text === '_') return [kept];
    const other = reply ? errorOf(value, reply, holder(), file) : tree.compareNull(value, holder(), '!=');
    return [kept, put(at, target(second), other)];
  }
  return [put(at, pattern(), lowerExpression(value, file))];
}

/** @param unset supplies the value of a variable without an initialiser */
export function lowerDeclaration(node: Syntax, file: GoFile, unset = initialLocalValue): Node[] {
  const specs = node.descendantsOfType(['var_spec', 'const_spec']).filter((spec) => isDirect(spec, node));
  return specs.flatMap((spec) =>
    bind(spec, spec.childrenForFieldName('name'), itemsOf(field(spec, 'value')), file, (at, target, value) =>
      file.tree.declare(at, target, value ?? unset(spec, fieldText(spec, 'type'), file.tree)),
    ),
  );
}

const isDirect = ({ parent }: Syntax, node: Syntax): boolean =>
  parent?.id === node.id || parent?.parent?.id === node.id;

function lowerAssignment(node: Syntax, file: GoFile): Node[] {
  const { tree } = file;
  const operator = field(node, 'operator')?.text ?? '=';
  const [targets, values] = [itemsOf(field(node, 'left')), itemsOf(field(node, 'right'))];
  const [left, right] = [targets[0], values[0]];
  if (targets.every(({ text }) => text === '_'))
    return values.map((value) => tree.run(value, lowerExpression(value, file)));
  if (operator === '=' || !left || !right)
    return bind(node, targets, values, file, (at, target, value) =>
      tree.run(at, tree.assign(at, target, value)),
    );
  const target = asTarget(lowerExpression(left, file));
  return [tree.run(node, tree.assign(node, target, lowerExpression(right, file), operator))];
}

function lowerReturn(node: Syntax, file: GoFile): Node {
  const { tree, results } = file;
  const values = childrenOf(node).flatMap(itemsOf);
  const [value] = values;
  const returnValues = (all: readonly Node[]): Node =>
    tree.returns(node, assignResults(node, all.length > 1 ? tree.list(node, all) : (all[0] ?? null), file));
  if (!value)
    return returnValues(results.flatMap(({ name }) => (name === null ? [] : [tree.name(node, name)])));
  if (values.length > 1) return returnValues(lowerAll(values, file));
  // `return client.SetNX(…).Result()` returns two values.
  const reply = results.length > 1 ? lowerReply(value, file) : null;
  if (reply?.failsOnNil) {
    const kept = (): Node => tree.name(value, `value@${value.startIndex}`);
    return tree.block(node, [
      tree.declare(value, kept(), reply.value),
      returnValues([kept(), errorOf(value, reply, kept(), file)]),
    ]);
  }
  if (reply) return returnValues([reply.value, tree.literal(node, null)]);
  return returnValues([
    (results[0]?.type === 'error' ? lowerErrorResult(value, file) : null) ?? lowerExpression(value, file),
  ]);
}

function lowerIf(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const [condition, consequence] = [field(node, 'condition'), field(node, 'consequence')];
  const [initializer, alternative] = [field(node, 'initializer'), field(node, 'alternative')];
  const otherwise = alternative && tree.block(alternative, lowerStatement(alternative, file));
  const test = condition ? lowerExpression(condition, file) : tree.literal(node, true);
  const then = consequence ? lowerBlock(consequence, file) : tree.block(node, []);
  const found = tree.when(node, test, then, otherwise);
  return initializer ? tree.block(node, [...lowerStatement(initializer, file), found]) : found;
}

/** A retry loop that only `break` ends: `for range ticker.C { … break }`. */
const isRetry = ({ text }: Syntax): boolean =>
  /^for range (?:\S+\.C|time\.Tick\(.*\)) \{[^]*\bbreak\b/.test(text);

function lowerFor(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  const [clause] = isRetry(node) ? [] : childrenOf(node).filter(({ type }) => type !== 'block');
  const block = field(node, 'body') ?? node;
  const run = (name: string): Node[] => {
    const part = clause && field(clause, name);
    return part ? lowerStatement(part, file) : [];
  };
  // `for range ticker.C`: the channel of a ticker is never closed.
  if (!clause || /^range (?:[\w.]+\.C|time\.Tick\(.*)$/.test(clause.text))
    return tree.loop(node, tree.literal(node, true), lowerBlock(block, file));
  if (clause.type === 'range_clause') {
    const [index, value] = itemsOf(field(clause, 'left'));
    const each = value ?? index;
    const left = tree.name(each ?? clause, each?.text ?? '_');
    const counts = value && index && index.text !== '_';
    const count = (): Node => tree.name(index ?? clause, index?.text ?? '');
    const body = lowerBlock(block, file, counts ? [tree.run(index, tree.update(index, count()))] : []);
    const right = rangeOf(field(clause, 'right') ?? clause, file);
    const made = tree.forOf(node, left, right, body);
    return counts ? tree.block(node, [tree.declare(index, count(), tree.literal(index, -1)), made]) : made;
  }
  if (clause.type !== 'for_clause')
    return tree.loop(node, lowerExpression(clause, file), lowerBlock(block, file));
  const condition = field(clause, 'condition');
  const [update] = run('update');
  const made = tree.make(node, 'ForStatement', {
    init: null,
    test: condition && lowerExpression(condition, file),
    update: update?.type === 'ExpressionStatement' ? update.expression : null,
    body: lowerBlock(block, file),
  });
  return tree.block(node, [...run('initializer'), made]);
}

/** `range 3` iterates over unknown numbers, and `range nil` over nothing. */
function rangeOf(node: Syntax, file: GoFile): Node {
  const { tree } = file;
  if (/^\d+$|(?:tries|attempts|count|times)$/i.test(node.text)) return tree.name(node, `up to ${node.text}`);
  return tree.binary(node, lowerExpression(node, file), '??', tree.list(node, []));
}
