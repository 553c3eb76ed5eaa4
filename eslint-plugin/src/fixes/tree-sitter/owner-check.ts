/** Recognises a GET whose reply is compared with an owner in the condition of an `if`. */
import type { Node as Syntax } from 'web-tree-sitter';
import { argumentsOf, childrenOf, closest, contains, field } from '../../frontends/syntax.ts';
import { binderOf, findReferences, targetsOf } from './bindings.ts';
import {
  inSameFunction,
  isInBlock,
  isNull,
  listStatements,
  methodName,
  nextStatement,
  scopeOf,
  statementOf,
  withoutParentheses,
} from './nodes.ts';

export interface OwnerCheck {
  readonly branch: Syntax;
  readonly condition: Syntax;
  /** The expression that the stored value is compared with. */
  readonly owner: Syntax;
  /** True for `if (value != owner) return`. */
  readonly isNegated: boolean;
  /** The statement that stores the reply, unless that is part of the `if`. */
  readonly binding: Syntax | null;
  /** True if the reply and the condition serve no other purpose. */
  readonly isExclusive: boolean;
}

/** Conversions that keep the stored string, with `@` for their operand. */
const CONVERSION =
  /^(?:await @|\(@\)|\(String\) ?@|\w+\.String\(@\)|@\.(?:Val|Result|decode)\((?:["']utf-?8["'])?\))$/i;

function withConversions(node: Syntax): Syntax {
  const outer = [node.parent, node.parent?.parent].find(
    (each) => each && each.type !== 'argument_list' && CONVERSION.test(each.text.replace(node.text, '@')),
  );
  return outer ? withConversions(outer) : node;
}

export function findOwnerCheck(get: Syntax): OwnerCheck | null {
  const reply = withConversions(get);
  const targets = targetsOf(reply).filter(({ text }) => text !== '_');
  if (targets.some(({ type }) => type !== 'identifier')) return null;
  const statement = statementOf(get);
  const references = targets.map((target) => findLaterReferences(target, statement));
  const values = references[0] ?? [reply];
  if (values.some(binderOf)) return null;
  const check = values.map((value) => matchCondition(withConversions(value), targets)).find(Boolean);
  if (!check || !inSameFunction(check.branch, get)) return null;
  const binding = contains(check.branch, get) ? null : statement;
  const isAdjacent = !binding || nextStatement(binding)?.id === check.branch.id;
  const initializer = field(check.branch, 'initializer');
  const isExclusive =
    check.isExclusive &&
    isAdjacent &&
    (!initializer || contains(initializer, get)) &&
    targets.every((target) => !binderOf(target)?.type.startsWith('assignment_')) &&
    references.flat().every((reference) => contains(check.condition, reference));
  return { ...check, binding, isExclusive };
}

function findLaterReferences(target: Syntax, statement: Syntax): Syntax[] {
  const isFunctionScoped = binderOf(target)?.type.startsWith('assignment');
  const block = statement.type === 'if_statement' ? statement : (statement.parent ?? statement);
  const references = findReferences(target.text, isFunctionScoped ? scopeOf(target) : block);
  return references.filter(({ startIndex }) => startIndex > target.startIndex);
}

function matchCondition(value: Syntax, targets: readonly Syntax[]): Omit<OwnerCheck, 'binding'> | null {
  const branch = closest(value, ['if_statement']);
  const written = branch && field(branch, 'condition');
  if (!written || !contains(written, value)) return null;
  const condition = withoutParentheses(written);
  for (const isNegated of [false, true]) {
    const terms = splitTerms(condition, isNegated ? /^(?:\|\||or)$/ : /^(?:&&|and)$/);
    const term = terms.find((each) => contains(each, value));
    const operands = term ? equalityOperands(term, isNegated) : [];
    const owner = operands.some(({ id }) => id === value.id) && operands.find(({ id }) => id !== value.id);
    if (!owner || isNull(owner) || /^b?(["'])\1$/.test(owner.text)) continue;
    const isExclusive = terms.every((each) => each === term || isNullTest(each, targets, isNegated));
    return { branch, condition, owner, isNegated, isExclusive };
  }
  return null;
}

function splitTerms(written: Syntax, operator: RegExp): Syntax[] {
  const node = withoutParentheses(written);
  return operator.test(field(node, 'operator')?.text ?? '')
    ? childrenOf(node).flatMap((side) => splitTerms(side, operator))
    : [node];
}

/** The operands of a test for equality or, if negated, for inequality. */
function equalityOperands(term: Syntax, isNegated: boolean): Syntax[] {
  const operator = (field(term, 'operator') ?? field(term, 'operators'))?.text;
  const operands = childrenOf(term);
  if (operands[0] && (operator === '!' || term.type === 'not_operator'))
    return equalityOperands(withoutParentheses(operands[0]), !isNegated);
  if (operator === (isNegated ? '!=' : '==')) return operands.length === 2 ? operands : [];
  const receiver =
    term.type === 'method_invocation' && methodName(term) === 'equals' ? field(term, 'object') : null;
  return receiver && !isNegated ? [receiver, ...argumentsOf(term)].slice(-2) : [];
}

/** True for a test of the reply or its error that the comparison implies. */
function isNullTest({ text }: Syntax, targets: readonly Syntax[], isNegated: boolean): boolean {
  const [value = '', error = ''] = targets.map((target) => target.text);
  const tests = isNegated
    ? [`not ${value}`, `${value} is None`, `${value} == null`, `${error} != nil`]
    : [value, `${value} is not None`, `${value} != null`, `${error} == nil`];
  return tests.includes(text);
}

/** True if the call runs only after the comparison has succeeded. */
export function isGuardedBy({ branch, isNegated }: OwnerCheck, call: Syntax): boolean {
  const body = field(branch, 'consequence');
  if (!body || !branch.parent || !inSameFunction(branch, call)) return false;
  if (!isNegated) return contains(body, call);
  const exits = /^(?:return|raise|throw|break)_/.test(listStatements(body).at(-1)?.type ?? '');
  return exits && isInBlock(branch) && call.startIndex >= branch.endIndex && contains(branch.parent, call);
}
