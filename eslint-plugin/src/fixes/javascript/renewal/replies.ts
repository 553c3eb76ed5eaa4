/** Rewrites the code that reads the replies of an acquire and a release, so that it reads the lease instead. */
import { contains } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/ast.js';
import { replyNode, type RedisCommand } from '../../../semantic/commands.js';
import { holderOf, isCondition, isDropped, widenTest, type Test } from '../../../semantic/reply-uses.js';
import { textOf } from '../../../semantic/sources.js';
import { readsOf, writesOf } from '../../../semantic/variables.js';
import type { CallExpression, Node, TSESTree, Variable } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import {
  firstCommonStatement,
  formatCall,
  insertBefore,
  replace,
  replaceRange,
  statementOf,
  statementStartingWith,
} from '../text/edits.js';
import type { Names } from '../text/names.js';

interface Binding {
  readonly name: string;
  readonly isConstant: boolean;
  readonly edits: readonly DraftEdit[];
}

type Call = readonly [callee: string, args: Parameters<typeof formatCall>[3]];

const asTest = ({ isPositive }: Test, operand: string): string => (isPositive ? operand : `!${operand}`);

/** The test of a reply that is awaited directly. A handler in between would supply replies of the old kind. */
function testOfReply(call: CallExpression): Test {
  if (call.parent.type !== 'AwaitExpression' || replyNode(call) !== call.parent)
    decline('answersCallback', call);
  return widenTest(call.parent);
}

/** Each read becomes a test of truthiness. */
const retest = (variable: Variable, name: string): DraftEdit[] =>
  readsOf(variable).map((read) => {
    const test = widenTest(read);
    return isCondition(test.node) ? replace(test.node, asTest(test, name)) : decline('replyPassedOn', read);
  });

/** Stores the lease in a variable that the release can see. It takes the place of the variable for the reply, if there is one. */
export function bindLease(
  names: Names,
  acquire: CallExpression,
  release: Node,
  [callee, args]: Call,
): Binding {
  const test = testOfReply(acquire);
  const variable = holderOf(test.node);
  if (!variable && !isCondition(test.node)) decline('whenBusy', acquire);
  const first = firstCommonStatement([acquire, release]) ?? decline('outOfScope', acquire);
  const statement = statementOf(acquire) ?? first;
  const name = names.declare(functionOf(acquire) ?? first, 'lease', 'lockLease');
  const awaited = (before: string): string =>
    `await ${formatCall(statement, `${before} = await `, callee, args)}`;
  const declare = insertBefore(first, `let ${name};`);
  if (!variable) {
    if (
      statement === first &&
      statement.type === 'IfStatement' &&
      statementStartingWith(test.node) === statement
    ) {
      const declaration = insertBefore(statement, `const ${name} = ${awaited(`const ${name}`)};`);
      return { name, isConstant: true, edits: [declaration, replace(test.node, asTest(test, name))] };
    }
    const assignment = asTest(test, `(${name} = ${awaited(`while (!(${name}`)})`);
    return { name, isConstant: false, edits: [declare, replace(test.node, assignment)] };
  }
  const declarator = findDeclarator(variable, test);
  const edits = retest(variable, name);
  if (declarator.init !== test.node) {
    const assignment = test.node.parent ?? test.node;
    if (assignment.parent?.type !== 'ExpressionStatement') decline('replyPassedOn', assignment);
    if (!contains(variable.scope.block, release)) decline('outOfScope', declarator);
    edits.push(
      replace(declarator, name),
      replaceRange(statement, assignment.range, `${name} = ${awaited(name)}`),
    );
    return { name, isConstant: false, edits };
  }
  const isConstant = declarator.parent === first;
  const target = isConstant ? `const ${name}` : name;
  edits.push(...(isConstant ? [] : [declare]), replace(declarator.parent, `${target} = ${awaited(target)};`));
  return { name, isConstant, edits };
}

/** The declaration of a variable that holds nothing but the reply, apart from a first value that means "not acquired". */
function findDeclarator(variable: Variable, { node, isPositive }: Test): TSESTree.VariableDeclarator {
  const declarator: Node | undefined = variable.defs[0]?.node;
  const other = writesOf(variable).find(
    ({ writeExpr, init }) =>
      writeExpr !== node && !(init && writeExpr?.type === 'Literal' && !writeExpr.value),
  );
  if (other) decline('replyPassedOn', other.identifier);
  const isOwn =
    declarator?.type === 'VariableDeclarator' &&
    declarator.parent.declarations.length === 1 &&
    statementOf(declarator) === declarator.parent &&
    functionOf(declarator) === functionOf(node);
  return isOwn && isPositive ? declarator : decline('replyPassedOn', node);
}

/** @param isHeld false if the variable may be empty there */
export function releaseLease({ op, call }: RedisCommand, lease: string, isHeld: boolean): DraftEdit[] {
  const [client, , token] = call.arguments;
  if (op === 'releaseLease' && client && token)
    return [replaceRange(call, [client.range[0], token.range[1]], lease)];
  const dot = isHeld ? '.' : '?.';
  const release = `${lease}${dot}release()`;
  if (isDropped(call)) return [replace(call, release)];
  const test = testOfReply(call);
  const variable = holderOf(test.node);
  if (!variable && !isCondition(test.node)) decline('replyPassedOn', call);
  const outcome = replace(test.node, asTest(test, `(await ${release})${dot}released`));
  if (!variable) return [outcome];
  const { id } = findDeclarator(variable, { ...test, isPositive: true });
  return [
    ...(textOf(id) === variable.name ? [] : [replace(id, variable.name)]),
    outcome,
    ...retest(variable, variable.name),
  ];
}
