/** Rewrites the code that reads the reply of an acquire, so that it reads the lease instead. */
import { contains } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { holderOf, isCondition, widenTest, type Test } from '../../../semantic/reply-uses.js';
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
import { isEmptyValue } from '../../../semantic/definitions.js';

interface Binding {
  readonly name: string;
  readonly isConstant: boolean;
  readonly edits: readonly DraftEdit[];
}

export type Call = readonly [callee: string, args: Parameters<typeof formatCall>[3]];

export const asTest = ({ isPositive }: Test, operand: string): string =>
  isPositive ? operand : `!${operand}`;

/** The test of a reply that is awaited directly. A handler in between would supply replies of the old kind. */
export function testOfReply(call: CallExpression): Test {
  if (call.parent.type !== 'AwaitExpression' || replyNode(call) !== call.parent)
    decline('answersCallback', call);
  return widenTest(call.parent);
}

/** Each read becomes a test of truthiness, except within `readers`, which are rewritten whole. A boolean may also replace a comparison. */
export const retest = (
  variable: Variable,
  name: string,
  readers: readonly Node[],
  isBoolean = false,
): DraftEdit[] =>
  readsOf(variable)
    .filter((read) => !readers.some((reader) => contains(reader, read)))
    .map((read) => {
      const test = widenTest(read);
      return isCondition(test.node) || (isBoolean && test.node !== read)
        ? replace(test.node, asTest(test, name))
        : decline('replyPassedOn', read);
    });

/**
 * Stores the lease in a variable that its readers can see. It takes the place of the variable for the reply, if there is one.
 * @param write the new call, given the code in front of it on its line
 * @param throwsWhenBusy true if the reply needs no test
 */
export function bindLease(
  names: Names,
  acquire: CallExpression,
  readers: readonly Node[],
  write: (before: string) => string,
  throwsWhenBusy: boolean,
): Binding {
  const test = testOfReply(acquire);
  const variable = holderOf(test.node);
  const isBare = throwsWhenBusy && test.node.parent?.type === 'ExpressionStatement';
  if (!variable && !isBare && !isCondition(test.node)) decline('whenBusy', acquire);
  const first = firstCommonStatement([acquire, ...readers]) ?? decline('outOfScope', acquire);
  const statement = statementOf(acquire) ?? first;
  const name = names.declare(functionOf(acquire) ?? first, 'lease', 'lockLease');
  const awaited = (before: string): string => `await ${write(`${before} = await `)}`;
  const declare = insertBefore(first, `let ${name};`);
  if (isBare) {
    const target = statement === first ? `const ${name}` : name;
    const edit = replace(test.node, `${target} = ${awaited(target)}`);
    return { name, isConstant: statement === first, edits: statement === first ? [edit] : [declare, edit] };
  }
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
  const edits = retest(variable, name, readers);
  if (declarator.init !== test.node) {
    const assignment = test.node.parent ?? test.node;
    if (assignment.parent?.type !== 'ExpressionStatement') decline('replyPassedOn', assignment);
    if (!readers.every((reader) => contains(variable.scope.block, reader))) decline('outOfScope', declarator);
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
export function findDeclarator(variable: Variable, { node, isPositive }: Test): TSESTree.VariableDeclarator {
  const declarator: Node | undefined = variable.defs[0]?.node;
  const other = writesOf(variable).find(
    ({ writeExpr, init }) => writeExpr !== node && !(init && isEmptyValue(writeExpr ?? null)),
  );
  if (other) decline('replyPassedOn', other.identifier);
  const isOwn =
    declarator?.type === 'VariableDeclarator' &&
    declarator.parent.declarations.length === 1 &&
    statementOf(declarator) === declarator.parent &&
    functionOf(declarator) === functionOf(node);
  return isOwn && isPositive ? declarator : decline('replyPassedOn', node);
}
