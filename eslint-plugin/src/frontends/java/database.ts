/** Spring's declarative and programmatic database transactions. */
import type { Node } from '../../support/types.ts';
import { callInTransaction, inTransaction } from '../database.ts';
import { argumentsOf, childrenOf, field, type Syntax } from '../syntax.ts';
import { lowerExpression } from './expressions.ts';
import { declaredType, type JavaFile } from './file.ts';

const NO_WRITING_TRANSACTION = /readOnly\s*=\s*true|\b(?:NOT_SUPPORTED|NEVER|SUPPORTS)\b/;

const modifiersOf = (declaration: Syntax | undefined): Syntax[] =>
  childrenOf(declaration).find(({ type }) => type === 'modifiers')?.children ?? [];

const findTransactional = (declaration: Syntax | undefined): Syntax | undefined =>
  modifiersOf(declaration).find(({ text }) => /^@(?:[\w.]+\.)?Transactional\b/.test(text));

/** Wraps a method's body if it or its class is `@Transactional`. The proxy does not intercept private or static methods. */
export function applyTransactional(method: Syntax, body: Node[], { tree, owner }: JavaFile): Node[] {
  const own = findTransactional(method);
  const annotation = own ?? findTransactional(owner?.at);
  if (
    !annotation ||
    NO_WRITING_TRANSACTION.test(annotation.text) ||
    modifiersOf(method).some(({ text }) => text === 'private' || text === 'static')
  )
    return body;
  return inTransaction(own ?? field(method, 'name') ?? method, body, tree, {
    implicit: true,
    independent: annotation.text.includes('REQUIRES_NEW'),
  });
}

/** `transactionTemplate.execute(status -> …)`; null for other calls. */
export function lowerTransactionTemplate(call: Syntax, file: JavaFile): Node | null {
  const [receiver, [callback]] = [field(call, 'object'), argumentsOf(call)];
  if (
    !receiver ||
    !callback ||
    !field(call, 'name')?.text.startsWith('execute') ||
    !/^Transaction(?:Template|Operations)$/.test(declaredType(receiver, file))
  )
    return null;
  return callInTransaction(call, lowerExpression(callback, file), file.tree, {
    implicit: true,
    independent: file.tree.text.includes('PROPAGATION_REQUIRES_NEW'),
  });
}
