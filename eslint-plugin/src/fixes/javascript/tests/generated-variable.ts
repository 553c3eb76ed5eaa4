/**
 * Completes a double that a library generates from the client's class or type. It has no members to add to, so the fix extends it
 * where a variable receives it.
 *
 *       redis = createStubInstance(Redis);
 *     + answerLockScripts(redis);
 */
import { isClientPackage } from 'lockproof-engine/clients';
import { propertyName } from 'lockproof-engine/syntax';
import { isCallOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { FILE, IMPORTS } from '../../../semantic/reach.ts';
import { nodesIn } from '../../../semantic/sources.ts';
import { statementOf, statementsIn } from '../../../semantic/syntax/statements.ts';
import { bindingOf, writesOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { HELPER } from './answering.ts';
import { AUTOMOCKS } from '../../../project/description/tests/frameworks.ts';
import { callsOwnMethod, isMember, listStubUses } from '../../../project/description/tests/stubs.ts';
import type { Suite } from '../../../project/description/tests/suite.ts';

export interface GeneratedVariable {
  /** The variable, where it receives the double. */
  readonly name: Node;
  readonly statement: Node;
}

/** Each assignment of a generated client to a variable on which the suite configures or asserts a method. */
export function listGeneratedVariables(suite: Suite, method: string): GeneratedVariable[] {
  const variables = listStubUses(suite, method).flatMap(({ node }) => {
    const stub = unwrap(node);
    return (stub.type === 'MemberExpression' ? bindingOf(unwrap(stub.object)) : null) ?? [];
  });
  return [...new Set(variables)].flatMap(writesOf).flatMap(({ identifier: name, writeExpr: value }) => {
    // The next statement has to run right after the assignment. There is none in `beforeEach(() => (redis = …))`.
    const statement = statementOf(name);
    return statement && value && generatesClient(value) ? { name, statement } : [];
  });
}

/** True for `mockDeep<Redis>()`, and for a function of the tests that returns such a mock, as in `stubClass(Redis)`. */
const generatesClient = (value: Node): boolean =>
  [unwrap(value), ...valuesOf(value, IMPORTS).flatMap(({ node }) => node ?? [])].some((made) =>
    isCallOf(made, AUTOMOCKS),
  ) &&
  nodesIn(value)
    .flatMap((node) => (node.type === 'Identifier' ? valuesOf(node, FILE) : []))
    .some((one) => one.kind === 'package' && isClientPackage(one.name));

/** True if another statement of the same block passes the variable to the helper, or gives it an `eval` that calls the method. */
export function isCompleted({ name, statement }: GeneratedVariable, method: string): boolean {
  const answers = (call: CallExpression): boolean =>
    isCallOf(call, [HELPER]) ||
    (qualifiedNameOf(call.callee) === 'Object.assign' &&
      nodesIn(call).some(
        (node) => isMember(node) && propertyName(node) === 'eval' && callsOwnMethod(node, method),
      ));
  return (statementsIn(statement.parent) ?? [])
    .flatMap((one) => (one.type === 'ExpressionStatement' ? one.expression : []))
    .filter((one) => one.type === 'CallExpression')
    .some((call) => answers(call) && call.arguments.some((one) => bindingOf(one) === bindingOf(name)));
}
