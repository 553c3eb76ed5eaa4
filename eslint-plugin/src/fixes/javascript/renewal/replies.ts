/** Rewrites the code that reads the reply of an acquire, so that it reads the lease instead. */
import { contains } from 'lockproof-engine/syntax';
import { functionOf, unwrap } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { isEmptyValue } from '../../../semantic/definitions.js';
import { holderOf, isCondition, widenTest, type Test } from '../../../semantic/reply-uses.js';
import { sourceOf } from '../../../semantic/sources.js';
import { readsOf, writesOf } from '../../../semantic/variables.js';
import type { Node, TSESTree, Variable } from '../../../support/types.js';
import { catchObstacle, decline, Obstacle, type DraftEdit } from '../../plan/draft.js';
import { writeTest } from '../lock/result-binding.js';
import { isPure } from '../text/purity.js';
import {
  firstCommonStatement,
  insertBefore,
  replace,
  replaceRange,
  statementOf,
  statementStartingWith,
  withParentheses,
} from '../text/edits.js';
import type { Names } from '../text/names.js';
import type { Acquire } from './outcome.js';

interface Binding {
  readonly name: string;
  readonly isConstant: boolean;
  readonly edits: readonly DraftEdit[];
}

/** Writes a call, given the code in front of it on its line. */
export type WriteCall = (before: string) => string;

export const asTest = ({ isPositive }: Test, operand: string): string =>
  isPositive ? operand : `!${operand}`;

/** A name needs none of the parentheses that stood around an `await`. */
const replaceTest = (test: Test, name: string): DraftEdit =>
  replaceRange(test.node, withParentheses(test.node), asTest(test, name));

/** Replaces the only parameter of a callback by a pattern. */
export const replaceParameter = (parameter: Node, pattern: string): DraftEdit =>
  replace(parameter, sourceOf(parameter).getTokenAfter(parameter)?.value === '=>' ? `(${pattern})` : pattern);

/**
 * Rewrites each test of a variable for its new value, except within `rewritten`. Declines any other read.
 * @param isBoolean false if the new value is a lease or null
 */
export const retest = (
  variable: Variable,
  name: string,
  rewritten: readonly Node[],
  isBoolean: boolean,
  known: readonly Test[] = [],
): DraftEdit[] =>
  readsOf(variable)
    .filter((read) => !rewritten.some((part) => contains(part, read)))
    .map((read) => {
      const test = known.findLast(({ node }) => contains(node, read)) ?? widenTest(read);
      if (isCondition(test.node)) return replace(test.node, asTest(test, name));
      if (unwrap(test.node) === read) decline('replyPassedOn', read);
      return isBoolean ? replace(test.node, asTest(test, name)) : replace(test.node, writeTest(test, name));
    });

interface Readers {
  /** The code that other edits replace. */
  readonly rewritten: readonly Node[];
  /** Where the lease has to be in scope. */
  readonly places: readonly Node[];
}

/** Stores the lease in a variable that its readers can see. It takes the place of the variable for the reply, if it can. */
export function bindLease(names: Names, acquire: Acquire, write: WriteCall, readers: Readers): Binding {
  const { call, throwsWhenBusy } = acquire;
  // A handler in between would supply replies of the old kind.
  if (call.parent.type !== 'AwaitExpression' || replyNode(call) !== call.parent)
    decline('notPlainAcquire', call);
  const test = widenTest(call.parent);
  const first = firstCommonStatement([call, ...readers.places]) ?? decline('outOfScope', call);
  const statement = statementOf(call) ?? first;
  const name = names.declare(functionOf(call) ?? first, 'lease', 'lockLease');
  const awaited = (target: string): string => `${target} = await ${write(`${target} = await `)}`;
  const isConstant = statement === first;
  const target = isConstant ? `const ${name}` : name;
  const declare = insertBefore(first, `let ${name};`);
  const declared = (...edits: DraftEdit[]): Binding => ({
    name,
    isConstant,
    edits: isConstant ? edits : [declare, ...edits],
  });
  if (throwsWhenBusy && test.node.parent === statement) return declared(replace(test.node, awaited(target)));
  const isBoolean = test.node !== call.parent;
  const variable = holderOf(test.node);
  const inVariable =
    variable &&
    catchObstacle((): Binding => {
      const declarator = findDeclarator(variable, test);
      const edits = retest(variable, name, readers.rewritten, false, acquire.tests);
      if (declarator.init === test.node)
        return declared(...edits, replace(declarator.parent, `${awaited(target)};`));
      const assignment = test.node.parent ?? test.node;
      if (assignment.parent?.type !== 'ExpressionStatement') decline('replyPassedOn', assignment);
      if (!readers.places.every((place) => contains(variable.scope.block, place)))
        decline('outOfScope', declarator);
      edits.push(replace(declarator, name), replaceRange(statement, assignment.range, awaited(name)));
      return { name, isConstant: false, edits };
    });
  if (inVariable instanceof Obstacle && !isBoolean) throw inVariable;
  if (inVariable && !(inVariable instanceof Obstacle)) return inVariable;
  if (!isBoolean && !isCondition(test.node))
    decline(test.node.parent === statement ? 'whenBusy' : 'replyPassedOn', call);
  const isLeading = statementStartingWith(test.node) === statement || isAssignedBy(statement, test.node);
  if (isLeading && (isConstant || !isCondition(test.node))) {
    const read = isCondition(test.node) ? replaceTest(test, name) : replace(test.node, writeTest(test, name));
    return declared(insertBefore(statement, `${awaited(target)};`), read);
  }
  if (!isCondition(test.node)) decline('replyPassedOn', call);
  const assignment = asTest(test, `(${name} = await ${write(`while (!(${name} = await `)})`);
  return { name, isConstant: false, edits: [declare, replace(test.node, assignment)] };
}

const isAssignedBy = (statement: Node, value: Node): boolean =>
  value.parent?.type === 'AssignmentExpression' &&
  value.parent.operator === '=' &&
  value.parent.parent === statement &&
  isPure(value.parent.left);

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
