/** Variables by name. Shadowing is not resolved: callers require a single definition in the whole scope instead. */
import type { Node as Syntax } from 'web-tree-sitter';
import { childrenOf, contains, field } from '../../frontends/syntax.ts';
import { Obstacle } from '../draft/index.ts';
import type { Dialect, Source } from './dialect.ts';
import { enclosingFunction, scopeOf, statementOf } from './nodes.ts';

const MEMBER_NAMES: Readonly<Record<string, string>> = {
  attribute: 'attribute',
  keyword_argument: 'name',
  method_invocation: 'name',
};

export const listVariables = (scope: Syntax): Syntax[] =>
  scope.descendantsOfType('identifier').filter(({ id, parent }) => {
    const member = MEMBER_NAMES[parent?.type ?? ''];
    return !parent || !member || field(parent, member)?.id !== id;
  });

export const findReferences = (name: string, scope: Syntax): Syntax[] =>
  listVariables(scope).filter(({ text }) => text === name);

const BINDER =
  /^(?:\w*assignment\w*|short_var_declaration|variable_declarator|(?:var|const)_spec|named_expression|(?:enhanced_)?for_statement|for_in_clause|range_clause|resource|\w*parameter(?:_declaration)?)$/;

/** These nodes write every name directly below them. */
const BINDS_CHILDREN =
  /^(?:\w*parameters|typed_parameter|as_pattern_target|update_expression|(?:inc|dec)_statement)$/;

/** The declaration, assignment or parameter that writes this node; null if the node is read. */
export function binderOf(target: Syntax): Syntax | null {
  const { parent } = target;
  if (!parent) return null;
  if (/^(?:expression_list|pattern_list|tuple_pattern)$/.test(parent.type)) return binderOf(parent);
  if (BINDS_CHILDREN.test(parent.type)) return parent;
  const targets = [field(parent, 'left'), ...parent.childrenForFieldName('name')];
  return BINDER.test(parent.type) && targets.some((each) => each?.id === target.id) ? parent : null;
}

export const findDefinitions = (name: string, scope: Syntax): Syntax[] =>
  findReferences(name, scope).filter(binderOf);

/** The definitions of the variables of an expression, within its outermost function. */
export const findOperandDefinitions = (expression: Syntax): Syntax[] =>
  listVariables(expression).flatMap(({ text }) => findDefinitions(text, scopeOf(expression)));

/** The declarations of a name outside any function. */
export const findTopLevel = (name: string, root: Syntax, types: string[]): Syntax[] =>
  root.descendantsOfType(types).filter((each) => !enclosingFunction(each) && declares(each, name));

const declares = (node: Syntax, name: string): boolean =>
  node.childrenForFieldName('name').some(({ text }) => text === name);

/** True if a Python function says `global name`. */
export const isDeclaredGlobal = (name: string, scope: Syntax): boolean =>
  scope.descendantsOfType('global_statement').some((each) => findReferences(name, each).length > 0);

/** The value of an assignment with one target; null for parameters, loops and multiple assignments. */
export function assignedValue(target: Syntax): Syntax | null {
  const binder = binderOf(target);
  if (!binder || !/^(?:assignment\w*|short_var_declaration|variable_declarator|\w+_spec)$/.test(binder.type))
    return null;
  const value = field(binder, 'right') ?? field(binder, 'value');
  if (!value || /,|[-+*/|&]=/.test(binder.text.slice(0, value.startIndex - binder.startIndex))) return null;
  return value.type === 'expression_list' && value.namedChildCount === 1 ? value.firstNamedChild : value;
}

/** The names that a statement binds to the result of an expression. */
export function targetsOf(value: Syntax): Syntax[] {
  const list =
    value.parent?.type === 'expression_list' && value.parent.namedChildCount === 1 ? value.parent : value;
  const binder = list.parent;
  if (!binder || !/^(?:assignment\w*|short_var_declaration|variable_declarator)$/.test(binder.type))
    return [];
  const target = field(binder, 'left') ?? field(binder, 'name');
  if (!target || target.id === list.id) return [];
  return target.type === 'expression_list' ? childrenOf(target) : [target];
}

/** The only definition of a local variable or parameter, if it is in scope at every one of `uses`. */
export function soleDefinition(variable: Syntax, uses: readonly Syntax[]): Syntax | null {
  const [definition, other] = findDefinitions(variable.text, scopeOf(variable));
  const binder = definition && binderOf(definition);
  // A plain assignment in Go or Java writes a field or a package variable.
  if (!binder || other || binder.type.startsWith('assignment_')) return null;
  const statement = statementOf(definition);
  const isHeader = /^(?:if|\w*for|try\w*|\w*switch)_statement$/.test(statement.type);
  const block = isHeader ? statement : statement.parent;
  const scope = binder.type.includes('parameter') ? enclosingFunction(definition) : block;
  if (!scope || isDeclaredGlobal(variable.text, scopeOf(variable))) return null;
  const isInScope = (use: Syntax): boolean => contains(scope, use) && use.startIndex >= definition.endIndex;
  return uses.every(isInScope) ? definition : null;
}

export function freeName(names: readonly string[], scopes: readonly Syntax[]): string {
  const name = names.find((each) => scopes.every((scope) => findReferences(each, scope).length === 0));
  if (name === undefined) throw new Obstacle('nameTaken');
  return name;
}

/** True if no other file can be using the declaration with this name. */
export const isFileLocal = (name: Syntax, { file: { project }, path, visibility }: Dialect): boolean =>
  visibility(name) === 'file' ||
  (project.isIndexComplete() && project.filesContaining(name.text).every((each) => each === path));
/** The other files of the language that contain a name, without tests. */
export const listOtherFiles = (name: string, suffix: string, { file: { project }, path }: Source): string[] =>
  project
    .filesContaining(name)
    .filter((each) => each !== path && each.endsWith(suffix) && !project.isTest(each));
