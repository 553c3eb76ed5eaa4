/** Rewrites the code around an acquire whose result changes from a yes or no to a token or lease. */
import { replyNode } from '../../../semantic/commands.js';
import { firstCommonStatement, statementOf, statementStartingWith } from '../../../semantic/statements.js';
import type { CallExpression, Node, Variable } from '../../../support/types.js';
import { decline, Obstacle, type DraftEdit } from '../../plan/draft.js';
import { isEmptyValue } from '../../../semantic/definitions.js';
import { activationOf } from '../../../semantic/functions.js';
import { holderOf, isCondition, outcomeAt, widenTest, type Test } from '../../../semantic/reply-uses.js';
import { isTypeScript, sourceOf } from '../../../semantic/sources.js';
import { isReassigned, readsOf } from '../../../semantic/variables.js';
import { contains } from 'lockproof-engine/syntax';
import {
  append,
  insertBefore,
  lines,
  prepend,
  replace,
  replaceRange,
  withParentheses,
} from '../text/edits.js';
import type { TokenPlan } from './plan.js';

export interface ResultBinding {
  readonly calls: readonly CallExpression[];
  /** The places that need the result. */
  readonly readers: readonly Node[];
  readonly wanted: [string, ...string[]];
}

/** Stores the result in a variable that all readers see, adapts its tests, and returns its name. */
export function bindResult(
  plan: TokenPlan,
  first: CallExpression,
  { calls, readers, wanted }: ResultBinding,
): string {
  const test = widenTest(awaitedReply(first));
  const variable = holderOf(test.node);
  const statement = statementStartingWith(test.node);
  const scope: Node | undefined = variable ? variable.scope.block : (statement ?? statementOf(first))?.parent;
  if (!scope || !contains(activationOf(first), scope) || (!variable && calls.length > 1))
    decline('noCommonScope', first);
  // A reader outside the scope, as in `finally`, needs the variable declared further out.
  const outer =
    (variable ?? statement) && readers.every((reader) => contains(scope, reader))
      ? null
      : firstCommonStatement([first, ...readers]);
  const name =
    variable && !outer && wanted.includes(variable.name)
      ? variable.name
      : plan.names.declare(outer?.parent ?? scope, ...wanted);
  if (outer)
    plan.edits.push(
      insertBefore(outer, `let ${name}${isTypeScript(first) ? ': string | null' : ''} = null;`),
    );
  if (variable)
    plan.edits.push(redeclare(variable, name, !!outer), ...rebindVariable(variable, calls, name, readers));
  else if (statement)
    plan.edits.push(...hoist(awaitedReply(first), statement, name, outer ? name : `const ${name}`));
  else plan.edits.push(...assignInPlace(awaitedReply(first), name));
  return name;
}

function awaitedReply(call: CallExpression): Node {
  const reply = replyNode(call);
  return reply.type === 'AwaitExpression' ? reply : decline('notAwaited', call);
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
function hoist(reply: Node, statement: Node, name: string, target: string): DraftEdit[] {
  const test = widenTest(reply);
  if (reply.parent?.type === 'ExpressionStatement') return [prepend(reply, `${target} = `)];
  const head = sourceOf(reply).text.slice(statement.range[0], test.node.range[0]);
  return [
    replaceRange(statement, [statement.range[0], reply.range[0]], `${target} = `),
    replaceRange(statement, [reply.range[1], test.node.range[1]], lines(';', head + writeTest(test, name))),
  ];
}

/** For a test that cannot move, as in `while` or `else if`. */
function assignInPlace(reply: Node, name: string): DraftEdit[] {
  if (!isCondition(reply)) decline('replyPassedOn', reply);
  return withParentheses(reply) === reply.range
    ? [prepend(reply, `(${name} = `), append(reply, ')')]
    : [prepend(reply, `${name} = `)];
}

function redeclare(
  { identifiers: [declared] }: Variable,
  name: string,
  isDeclaredOutside: boolean,
): DraftEdit {
  if (declared?.parent.type !== 'VariableDeclarator') throw new Obstacle('replyPassedOn');
  const { init, parent: declaration } = declared.parent;
  if (isDeclaredOutside)
    return init && declaration.declarations.length === 1
      ? replaceRange(declared, [declaration.range[0], declared.range[1]], name)
      : decline('replyPassedOn', declared);
  return replace(
    declared,
    isTypeScript(declared) && declaration.kind !== 'const'
      ? `${name}: string | null${init ? '' : ' = null'}`
      : name,
  );
}

function rebindVariable(
  variable: Variable,
  calls: readonly CallExpression[],
  name: string,
  readers: readonly Node[],
): DraftEdit[] {
  const tests = calls.map((call) => ({ reply: awaitedReply(call), ...widenTest(awaitedReply(call)) }));
  const stray = tests.find(({ node, isPositive }) => !isPositive || holderOf(node) !== variable);
  if (stray) decline('replyPassedOn', stray.node);
  // `(ok = await acquire()) === true` also reads the assignment.
  const read = tests
    .map(({ node }) => node.parent)
    .find(
      (write) =>
        write?.type === 'AssignmentExpression' &&
        write.parent.type !== 'ExpressionStatement' &&
        !isCondition(write),
    );
  if (read) decline('replyPassedOn', read);
  const writes = variable.references
    .filter((reference) => reference.isWrite())
    .flatMap(({ identifier, writeExpr, init }) => {
      const renamed = init ? [] : [replace(identifier, name)];
      const test = tests.find(({ node }) => node === writeExpr);
      if (test)
        return [
          ...renamed,
          replaceRange(test.node, [test.node.range[0], test.reply.range[0]], ''),
          replaceRange(test.node, [test.reply.range[1], test.node.range[1]], ''),
        ];
      // A flag that is cleared ahead of the release would take the token with it.
      const clearsEarly =
        !init &&
        readers.some(
          (reader) =>
            reader.range[0] > identifier.range[0] &&
            contains(identifier.parent.parent?.parent ?? reader, reader),
        );
      return writeExpr && isEmptyValue(writeExpr) && !clearsEarly
        ? [...renamed, replace(writeExpr, 'null')]
        : decline('replyPassedOn', identifier);
    });
  const reads = readsOf(variable)
    .map((read) => widenTest(read))
    .filter(({ node }) => !readers.includes(node));
  // As a literal, a known outcome keeps the type that TypeScript had narrowed the flag to.
  const writeRead = (test: Test): string => {
    const [call] = calls;
    const isValue = !isCondition(test.node) && test.node.parent?.type !== 'LogicalExpression';
    const outcome = call && isValue && !isReassigned(variable) ? outcomeAt(test.node, call) : null;
    if (outcome === null) return writeTest(test, name);
    const wouldWiden = isTypeScript(test.node) && test.node.parent?.type === 'Property';
    return `${String(outcome === test.isPositive)}${wouldWiden ? ' as const' : ''}`;
  };
  return [...writes, ...reads.map((test) => replace(test.node, writeRead(test)))];
}
