/** Rewrites the code around an acquire whose result changes from a yes or no to a token or lease. */
import { contains } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/redis/commands.ts';
import {
  holderOf,
  isCondition,
  outcomeAt,
  readsOfReply,
  widenTest,
  type Test,
} from '../../../semantic/flow/reply-uses.ts';
import { commandAt, isTypeScript, sourceOf } from '../../../semantic/sources.ts';
import { wrapped } from '../../../semantic/syntax/ast.ts';
import { statementStartingWith } from '../../../semantic/syntax/statements.ts';
import { isReassigned, readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node, Variable } from '../../../support/types.ts';
import { decline, tag, type DraftEdit } from '../../draft/index.ts';
import { insertAfter, lines, prepend, replace, replaceRange } from '../text/edits.ts';
import type { TokenPlan } from './plan.ts';

export interface ResultBinding {
  readonly call: CallExpression;
  /** The places that need the result. */
  readonly readers: readonly Node[];
  readonly wanted: [string, ...string[]];
  /** The lines that follow the constant. */
  readonly writeNext?: (name: string) => string[];
}

/** Stores the result in a constant that all readers see, adapts its tests, and returns its name. */
export function bindResult(plan: TokenPlan, { call, readers, wanted, writeNext }: ResultBinding): string {
  const reply = replyNode(call);
  if (reply.type !== 'AwaitExpression') decline('notAwaited', call);
  const test = widenTest(reply);
  const [variable, statement] = [holderOf(test.node), statementStartingWith(test.node)];
  const scope = statement?.parent;
  if (!statement || !scope || !readers.every((reader) => contains(scope, reader)))
    decline('noCommonScope', call);
  const read = commandAt(call) && test.node === wrapped(reply) && readsOfReply(call).find(isUsedAsValue);
  if (read) decline('replyPassedOn', read);
  const name =
    variable && wanted.includes(variable.name) ? variable.name : plan.names.declare(scope, ...wanted);
  const next = writeNext?.(name) ?? [];
  const writeInPlace = (edits: DraftEdit[]): DraftEdit[] =>
    next.length > 0 ? [...edits, insertAfter(statement, lines(...next))] : edits;
  const edits = variable
    ? writeInPlace(rebindFlag(variable, call, name))
    : reply.parent.type === 'ExpressionStatement'
      ? writeInPlace([prepend(reply, `const ${name} = `)])
      : hoist(reply, statement, name, next);
  plan.edits.push(...tag('support', edits));
  return name;
}

/** True unless a command's reply is only tested. A lease has no `'OK'` to put in its place. */
function isUsedAsValue(read: Node): boolean {
  const { node } = widenTest(read);
  return (
    node === wrapped(read) &&
    !isCondition(node) &&
    widenToLogical(node).parent?.type !== 'ExpressionStatement'
  );
}

/** The same truth value as `test` had, as a boolean unless only its truthiness matters. */
function writeTest({ node, isPositive }: Test, name: string): string {
  if (!isPositive) return `!${name}`;
  const chain = widenToLogical(node);
  if (isCondition(node) || chain.parent?.type === 'ExpressionStatement') return name;
  // TypeScript narrows the later operands by `!!name`, but not by `Boolean(name)`.
  return chain === node ? `Boolean(${name})` : `!!${name}`;
}

const widenToLogical = (node: Node): Node =>
  node.parent?.type === 'LogicalExpression' && node.parent.operator !== '??'
    ? widenToLogical(node.parent)
    : node;

/** The call's own text stays in place, so that other edits may change its arguments. */
function hoist(reply: Node, statement: Node, name: string, next: readonly string[]): DraftEdit[] {
  const test = widenTest(reply);
  const head = sourceOf(reply).text.slice(statement.range[0], test.node.range[0]);
  return [
    replaceRange(statement, [statement.range[0], reply.range[0]], `const ${name} = `),
    replaceRange(
      statement,
      [reply.range[1], test.node.range[1]],
      lines(';', ...next, head + writeTest(test, name)),
    ),
  ];
}

/** Turns `const ok = (await acquire()) === 'OK'` into the declaration of the result, and each read of `ok` into a test of that. */
function rebindFlag(variable: Variable, call: CallExpression, name: string): DraftEdit[] {
  const reply = replyNode(call);
  const { node, isPositive } = widenTest(reply);
  if (!isPositive || isReassigned(variable) || node.parent?.type !== 'VariableDeclarator')
    decline('replyPassedOn', node);
  // As a literal, a known outcome keeps the type that TypeScript had narrowed the flag to.
  const writeRead = (test: Test): string => {
    const isValue = !isCondition(test.node) && test.node.parent?.type !== 'LogicalExpression';
    const outcome = isValue ? outcomeAt(test.node, call) : null;
    if (outcome === null) return writeTest(test, name);
    const wouldWiden = isTypeScript(test.node) && test.node.parent?.type === 'Property';
    return `${String(outcome === test.isPositive)}${wouldWiden ? ' as const' : ''}`;
  };
  return [
    replace(node.parent.id, name),
    replaceRange(node, [node.range[0], reply.range[0]], ''),
    replaceRange(node, [reply.range[1], node.range[1]], ''),
    ...readsOf(variable)
      .map((read) => widenTest(read))
      .map((test) => replace(test.node, writeRead(test))),
  ];
}
