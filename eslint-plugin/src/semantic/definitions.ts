/** Flow-insensitive points-to analysis across files: what may an expression evaluate to? Declared types stand in for injected values. */
import { calleeName, functionOf, isClass, parentOf, stringValue, unwrap } from './ast.js';
import { ancestorsOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import type { CallExpression, ClassNode, FunctionNode, Node, Program, TSESTree } from '../support/types.js';
import { parametersOf, resultsOf } from './functions.js';
import { importModule, memberOf } from './members.js';
import { callersOf } from './references.js';
import { nodesIn } from './sources.js';
import { memoize } from './memoize.js';
import { bindingOf, writesOf } from './variables.js';

export type Definition =
  /** The expression or declaration that creates the value. */
  | { readonly kind: 'value'; readonly node: Node }
  | { readonly kind: 'instance'; readonly node: ClassNode }
  /** Made by a constructor function, whose methods are assigned to its prototype. */
  | { readonly kind: 'constructed'; readonly node: TSESTree.FunctionDeclaration }
  | { readonly kind: 'module'; readonly node: Program }
  /** Known only by an interface or a type literal. */
  | { readonly kind: 'shape'; readonly node: TSESTree.TSInterfaceBody | TSESTree.TSTypeLiteral }
  /** Derived from a package outside the project; `node` is the call that made it, if any. */
  | { readonly kind: 'package'; readonly name: string; readonly node: Node | null }
  | { readonly kind: 'unknown'; readonly node: Node | null };

export const UNKNOWN: readonly Definition[] = [{ kind: 'unknown', node: null }];

/** `null`, `undefined`, `false` and `''`: what a variable holds instead of a value. */
export const isEmptyValue = (node: Node | null): boolean =>
  node?.type === 'Literal'
    ? node.value === null || node.value === false || node.value === ''
    : node?.type === 'Identifier' && node.name === 'undefined';

export const definitionsOf = memoize<Node, readonly Definition[]>(
  (node) => [...new Set(evaluate(unwrap(node)))],
  [],
);

export const valuesOf = (node: Node): Definition[] =>
  definitionsOf(node).filter((one) => !isEmptyValue(one.node));

/** The function that a callee always names; for a class, its constructor. */
export function targetOf(callee: Node): FunctionNode | null {
  const [node, another] = new Set(valuesOf(callee).map((definition) => definition.node));
  if (!node || another !== undefined) return null;
  if (!isClass(node)) return isFunction(node) ? node : null;
  const member = node.body.body.find((one) => one.type === 'MethodDefinition' && one.kind === 'constructor');
  return member?.type === 'MethodDefinition' && isFunction(member.value) ? member.value : null;
}

function evaluate(node: Node): readonly Definition[] {
  switch (node.type) {
    case 'Identifier':
      return isEmptyValue(node) ? [{ kind: 'value', node }] : evaluateVariable(node);
    case 'ThisExpression':
      return evaluateThis(node);
    case 'Super':
      return evaluateThis(node).flatMap((self) =>
        self.kind === 'instance' && self.node.superClass
          ? instantiate(definitionsOf(self.node.superClass))
          : UNKNOWN,
      );
    case 'MemberExpression':
      return select(valuesOf(node.object), propertyName(node));
    case 'TSQualifiedName':
      return select(valuesOf(node.left), node.right.name);
    case 'ConditionalExpression':
      return [node.consequent, node.alternate].flatMap(definitionsOf);
    case 'LogicalExpression':
      return (node.operator === '&&' ? [node.right] : [node.left, node.right]).flatMap(definitionsOf);
    case 'AssignmentExpression':
      return definitionsOf(node.right);
    case 'ImportExpression':
      return importModule(node.source);
    case 'TSImportType':
      return nodesIn(node)
        .filter(({ type }) => type === 'Literal')
        .slice(0, 1)
        .flatMap((source) => select(importModule(source), node.qualifier && propertyName(node.qualifier)));
    case 'TSExternalModuleReference':
      return importModule(node.expression, 'require');
    case 'NewExpression':
      return instantiate(valuesOf(node.callee)).map((made) =>
        made.kind === 'unknown' ? { ...made, node } : made,
      );
    case 'CallExpression':
      return evaluateCall(node);
    default:
      return [{ kind: 'value', node }];
  }
}

export const select = (objects: readonly Definition[], name: string | null): readonly Definition[] =>
  name === null ? UNKNOWN : objects.flatMap((object) => memberOf(object, name));

function evaluateCall(call: CallExpression): readonly Definition[] {
  const [first] = call.arguments;
  if (first && calleeName(call) === 'require' && stringValue(first) !== null)
    return importModule(first, 'require');
  if (first && calleeName(call) === 'freeze') return definitionsOf(first);
  return valuesOf(call.callee).flatMap((callee): readonly Definition[] => {
    if (callee.kind === 'package') return [{ ...callee, node: call }];
    return callee.kind === 'value' && isFunction(callee.node)
      ? evaluateResult(callee.node)
      : [{ kind: 'unknown', node: call }];
  });
}

export const evaluateResult = (fn: FunctionNode): readonly Definition[] =>
  refine(resultsOf(fn).flatMap(definitionsOf), fn.returnType);

function evaluateThis(node: Node): readonly Definition[] {
  const scope = ancestorsOf(node).find(
    (one) => one.type === 'PropertyDefinition' || (isFunction(one) && one.type !== 'ArrowFunctionExpression'),
  );
  const member = scope?.type === 'PropertyDefinition' ? scope : scope?.parent;
  if (member?.type === 'Property') return [{ kind: 'value', node: member.parent }];
  const holder =
    member?.type === 'AssignmentExpression' && member.left.type === 'MemberExpression' && member.left.object;
  if (holder && holder.type === 'MemberExpression' && propertyName(holder) === 'prototype')
    return instantiate(definitionsOf(holder.object));
  if (member?.type !== 'MethodDefinition' && member?.type !== 'PropertyDefinition') return UNKNOWN;
  return [{ kind: member.static ? 'value' : 'instance', node: member.parent.parent }];
}

function evaluateVariable(identifier: Node): readonly Definition[] {
  const variable = bindingOf(identifier);
  const definition = variable?.defs.at(-1);
  if (!variable || !definition) return UNKNOWN;
  const { node, name }: { node: Node; name: Node } = definition;
  const parent = parentOf(node);
  if (parent?.type === 'ImportDeclaration') {
    const module = importModule(parent.source);
    if (node.type === 'ImportNamespaceSpecifier') return module;
    return select(module, node.type === 'ImportSpecifier' ? propertyName(node.imported) : 'default');
  }
  if (node.type === 'TSImportEqualsDeclaration') return definitionsOf(node.moduleReference);
  if (node.type !== 'VariableDeclarator' && 'id' in node && node.id === name)
    return [{ kind: 'value', node }];
  const targets = new Set([name, ...writesOf(variable).map((write) => write.identifier)]);
  return refine(
    [...targets].flatMap(evaluateTarget),
    name.type === 'Identifier' ? name.typeAnnotation : undefined,
  );
}

/** The values that are bound or assigned to a pattern. */
function evaluateTarget(target: Node): readonly Definition[] {
  const parent = parentOf(target);
  const declared =
    target.type === 'Identifier' || target.type === 'ObjectPattern'
      ? evaluateType(target.typeAnnotation?.typeAnnotation)
      : [];
  if (parent?.type !== 'VariableDeclarator' && declared.some(({ kind }) => kind !== 'shape')) return declared;
  switch (parent?.type) {
    case 'VariableDeclarator':
      return parent.init
        ? definitionsOf(parent.init)
        : /^For[IO]/.test(parent.parent.parent.type)
          ? UNKNOWN
          : [];
    case 'AssignmentExpression':
      return parent.operator === '+=' ? UNKNOWN : definitionsOf(parent.right);
    case 'AssignmentPattern':
      return [...evaluateTarget(parent), ...definitionsOf(parent.right)];
    case 'TSParameterProperty':
      return evaluateTarget(parent);
    case 'Property':
      return select(
        refine(
          evaluateTarget(parent.parent),
          parent.parent.type === 'ObjectPattern' ? parent.parent.typeAnnotation : undefined,
        ),
        propertyName(parent),
      );
    default:
      return evaluateArguments(target);
  }
}

/** Each level of callers searches the project again, so the depth is bounded. */
const MAX_CALLER_DEPTH = 2;
let callerDepth = 0;

function evaluateArguments(parameter: Node): readonly Definition[] {
  const fn = functionOf(parameter);
  const index = fn ? parametersOf(fn).indexOf(parameter) : -1;
  if (!fn || index < 0 || callerDepth >= MAX_CALLER_DEPTH) return UNKNOWN;
  callerDepth++;
  try {
    const { calls, escape } = callersOf(fn);
    const passed = calls.flatMap(({ arguments: { [index]: argument } }) =>
      argument ? definitionsOf(argument) : UNKNOWN,
    );
    return escape || calls.length === 0 ? [...passed, ...UNKNOWN] : passed;
  } finally {
    callerDepth--;
  }
}

/** Replaces what is unknown about a value by its declared type. */
export function refine(
  found: readonly Definition[],
  annotation: TSESTree.TSTypeAnnotation | undefined,
): readonly Definition[] {
  const declared = evaluateType(annotation?.typeAnnotation);
  const isComplete =
    found.some(({ node }) => !isEmptyValue(node)) &&
    found.every(({ kind }) => kind === 'value' || kind === 'instance');
  if (declared.length === 0 || isComplete) return found.length > 0 ? found : UNKNOWN;
  return [...found.filter(({ kind }) => kind !== 'unknown'), ...declared];
}

const TRANSPARENT_TYPES = /^(?:Promise|Awaited|Readonly|NonNullable|InstanceType|ReturnType)$/;

function evaluateType(type: Node | undefined): readonly Definition[] {
  return type ? evaluateTypeNode(type).filter(({ kind }) => kind !== 'unknown') : [];
}

const evaluateTypeNode = memoize<Node, readonly Definition[]>((type) => {
  switch (type.type) {
    case 'TSUnionType':
    case 'TSIntersectionType':
      return type.types.flatMap(evaluateType);
    case 'TSTypeLiteral':
      return [{ kind: 'shape', node: type }];
    case 'TSTypeQuery':
      return definitionsOf(type.exprName).flatMap((one) =>
        one.node && isFunction(one.node) ? evaluateResult(one.node) : one,
      );
    case 'TSTypeReference':
      return TRANSPARENT_TYPES.test(propertyName(type.typeName) ?? '')
        ? evaluateType(type.typeArguments?.params[0])
        : instantiate(definitionsOf(type.typeName));
    default:
      return [];
  }
}, []);

/** From classes and types to their values. */
export function instantiate(types: readonly Definition[]): readonly Definition[] {
  return types.flatMap((type): readonly Definition[] => {
    const { node } = type;
    if (type.kind === 'package') return [type];
    if (node && isClass(node)) return [{ kind: 'instance', node }];
    if (node?.type === 'FunctionDeclaration') return [{ kind: 'constructed', node }];
    if (node?.type === 'TSTypeAliasDeclaration') return evaluateType(node.typeAnnotation);
    return node?.type === 'TSInterfaceDeclaration' ? [{ kind: 'shape', node: node.body }] : UNKNOWN;
  });
}
