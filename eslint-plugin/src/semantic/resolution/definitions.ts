/** Flow-insensitive points-to analysis across files: what may an expression evaluate to? Declared types stand in for injected values. */
import { tracked } from 'lockproof-engine/caches';
import { distinct } from '../../support/groups.ts';
import { recursive } from '../recursive.ts';
import {
  calledOn,
  calleeName,
  functionOf,
  isClass,
  parentOf,
  propertyValuesOf,
  stringValue,
  unwrap,
} from '../syntax/ast.ts';
import { ancestorsOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import type {
  CallExpression,
  ClassNode,
  FunctionNode,
  Node,
  Program,
  TSESTree,
} from '../../support/types.ts';
import {
  evaluateAnnotation,
  evaluateType,
  refine,
  refineByCast,
  withSubtypes,
} from '../types/declared-types.ts';
import { parametersOf, promiseInto, resultsOf } from '../syntax/functions.ts';
import { importModule, memberOf, requireModule } from './members.ts';
import { findMergedMethods } from './merged-methods.ts';
import { callersOf } from './references.ts';
import { findTypeArgumentOf } from '../types/generic-members.ts';
import { contextualParametersOf, declaredResultsOf } from '../types/signatures.ts';
import { findFile, nodesIn } from '../sources.ts';
import { bindingOf, writesOf } from '../syntax/variables.ts';
import { PROJECT, type Reach } from '../reach.ts';

export type Definition =
  /** The expression or declaration that creates the value. */
  | { readonly kind: 'value'; readonly node: Node }
  | { readonly kind: 'instance'; readonly node: ClassNode }
  /** Made by a constructor function, whose methods are assigned to its prototype. */
  | { readonly kind: 'constructed'; readonly node: TSESTree.FunctionDeclaration }
  | { readonly kind: 'module'; readonly node: Program }
  /** Known only by an interface or a type literal. */
  | { readonly kind: 'shape'; readonly node: TSESTree.TSInterfaceBody | TSESTree.TSTypeLiteral }
  /**
   * From a module out of reach. `member` is an export such as `webcrypto.randomUUID`, empty for the module itself, and null for a
   * value that an export has made. `node` is the call that made it, if any.
   */
  | {
      readonly kind: 'package';
      readonly name: string;
      readonly member: string | null;
      readonly node: Node | null;
    }
  | { readonly kind: 'unknown'; readonly node: Node | null };

export const UNKNOWN: readonly Definition[] = [{ kind: 'unknown', node: null }];

/** `null`, `undefined`, `false` and `''`: what a variable holds instead of a value. */
export const isEmptyValue = (node: Node | null): boolean =>
  node?.type === 'Literal'
    ? node.value === null || node.value === false || node.value === ''
    : node?.type === 'Identifier' && node.name === 'undefined';

export const definitionsOf = recursive(
  (node: Node, reach: Reach = PROJECT): readonly Definition[] => withoutRepeats(evaluateCast(node, reach)),
  [],
  (reach = PROJECT) => reach,
);

/** Tells apart the definitions of one node. */
const idOf = (one: Definition): string =>
  one.kind === 'package' ? `package ${one.name} ${String(one.member)}` : one.kind;

export const isSameDefinition = (one: Definition, other: Definition | undefined): boolean =>
  one.node === other?.node && idOf(one) === idOf(other);

/** Each caller adds its own copies, so a value that many functions pass on would multiply at every step. */
export function withoutRepeats(definitions: readonly Definition[]): readonly Definition[] {
  if (definitions.length < 2) return definitions;
  return [...Map.groupBy(definitions, ({ node }) => node).values()].flatMap((alike) => distinct(alike, idOf));
}

export const valuesOf = (node: Node, reach = PROJECT): Definition[] =>
  definitionsOf(node, reach).filter((one) => !isEmptyValue(one.node));

export const functionsAmong = (definitions: readonly Definition[]): FunctionNode[] =>
  definitions.flatMap(({ node }) => (node && isFunction(node) ? node : []));

/** The function that a callee always names; for a class, its constructor. */
export function targetOf(callee: Node, reach = PROJECT): FunctionNode | null {
  const [node, another] = new Set(valuesOf(callee, reach).map((definition) => definition.node));
  if (!node || another !== undefined) return null;
  if (isClass(node)) return constructorOf(node);
  return isFunction(node) ? node : null;
}

function constructorOf(owner: ClassNode): FunctionNode | null {
  const member = owner.body.body.find((one) => one.type === 'MethodDefinition' && one.kind === 'constructor');
  return member?.type === 'MethodDefinition' && isFunction(member.value) ? member.value : null;
}

function evaluateCast(node: Node, reach: Reach): readonly Definition[] {
  const evaluateOperand = (): readonly Definition[] => evaluate(unwrap(node), reach);
  return node.type === 'TSAsExpression'
    ? refineByCast(evaluateOperand, node.typeAnnotation, reach)
    : evaluateOperand();
}

function evaluate(node: Node, reach: Reach): readonly Definition[] {
  switch (node.type) {
    case 'Identifier':
      return isEmptyValue(node)
        ? [{ kind: 'value', node }]
        : (ownModule(node) ?? evaluateVariable(node, reach));
    case 'ThisExpression':
      return reach.types === 'bound' ? withSubtypes(evaluateThis(node, reach)) : evaluateThis(node, reach);
    case 'Super':
      return evaluateThis(node, reach).flatMap(({ kind, node: self }) => {
        const bases =
          self && isClass(self) && self.superClass ? definitionsOf(self.superClass, reach) : UNKNOWN;
        // In a static method, `super` is the base class itself.
        return kind === 'instance' ? instantiate(bases, reach) : bases;
      });
    case 'MemberExpression':
      return (
        ownModule(node) ??
        evaluateTypeArgument(node.object, propertyName(node), reach) ??
        select(valuesOf(node.object, reach), propertyName(node), reach)
      );
    case 'TSQualifiedName':
      return select(valuesOf(node.left, reach), node.right.name, reach);
    case 'ConditionalExpression':
      return [node.consequent, node.alternate].flatMap((one) => definitionsOf(one, reach));
    case 'LogicalExpression':
      return (node.operator === '&&' ? [node.right] : [node.left, node.right]).flatMap((one) =>
        definitionsOf(one, reach),
      );
    case 'AssignmentExpression':
      // After `store ??= new Cache()`, the result may also be what other code has assigned.
      return [
        ...(reach.types === 'bound' && node.operator !== '=' ? definitionsOf(node.left, reach) : []),
        ...definitionsOf(node.right, reach),
      ];
    case 'ImportExpression':
      return importModule(node.source, reach);
    case 'TSImportType':
      return nodesIn(node)
        .filter(({ type }) => type === 'Literal')
        .slice(0, 1)
        .flatMap((source) =>
          select(importModule(source, reach), node.qualifier && propertyName(node.qualifier), reach),
        );
    case 'TSExternalModuleReference':
      return requireModule(node.expression, reach);
    case 'NewExpression':
      return instantiate(valuesOf(node.callee, reach), reach).flatMap((made) => {
        if (made.kind === 'unknown' || made.kind === 'package') return { ...made, node };
        return reach.types === 'exact' ? made : withConstructorResult(made, reach);
      });
    case 'CallExpression':
      return evaluateCall(node, reach);
    default:
      return [{ kind: 'value', node }];
  }
}

/** One `ok(data)` makes the results of all functions, so only the declared type tells which class the data of one result has. */
function evaluateTypeArgument(object: Node, name: string | null, reach: Reach): readonly Definition[] | null {
  const declared = evaluateType(findTypeArgumentOf(object, name, reach) ?? undefined, reach);
  return declared.length > 0 ? declared : null;
}

/** A constructor may return another object in place of its instance, such as the one client of the process. */
function withConstructorResult(made: Definition, reach: Reach): readonly Definition[] {
  const fn = made.kind === 'instance' ? constructorOf(made.node) : made.node;
  if (!fn || !isFunction(fn)) return [made];
  const returned = resultsOf(fn)
    .flatMap((result) => valuesOf(result, reach))
    .filter(({ kind }) => kind !== 'unknown');
  const endsWithResult = fn.body.type === 'BlockStatement' && fn.body.body.at(-1)?.type === 'ReturnStatement';
  return endsWithResult && returned.length > 0 ? returned : [made, ...returned];
}

/** In CommonJS, a module calls its own exports through `exports` or `module.exports`. */
function ownModule(node: Node): readonly Definition[] | null {
  if (propertyName(node) !== 'exports') return null;
  const root = node.type === 'MemberExpression' ? node.object : node;
  const isGlobal =
    root.type === 'Identifier' && (root === node || root.name === 'module') && !bindingOf(root)?.defs.length;
  const program = isGlobal ? findFile(node)?.sourceCode.ast : undefined;
  return program ? [{ kind: 'module', node: program }] : null;
}

export function select(
  objects: readonly Definition[],
  name: string | null,
  reach: Reach,
): readonly Definition[] {
  if (name !== null) return withoutRepeats(objects.flatMap((object) => memberOf(object, name, reach)));
  // A computed key may select any value of a table such as `{ redis: RedisStore, memory: MemoryStore }`.
  const entries = reach.types === 'bound' ? objects.flatMap(({ node }) => propertyValuesOf(node)) : [];
  return [...UNKNOWN, ...entries.flatMap((entry) => definitionsOf(entry, reach))];
}

function evaluateCall(call: CallExpression, reach: Reach): readonly Definition[] {
  const [first] = call.arguments;
  if (first && calleeName(call) === 'require' && stringValue(first) !== null)
    return requireModule(first, reach);
  if (first && calleeName(call) === 'freeze') return definitionsOf(first, reach);
  const declared = tracked(() => evaluateOpaqueResult(call, reach));
  const unknown: Definition = { kind: 'unknown', node: call };
  return valuesOf(call.callee, reach).flatMap((callee): readonly Definition[] => {
    if (callee.kind === 'value' && isFunction(callee.node))
      return evaluateReturnedClass(call, callee.node, reach) ?? evaluateResult(callee.node, reach);
    if (declared().length > 0) return declared();
    return [callee.kind === 'package' ? { ...callee, member: null, node: call } : unknown];
  });
}

/** A static method that returns `this`, as in `extends Model.for('books')`, yields the class that it is called on, and no other subclass. */
function evaluateReturnedClass(call: CallExpression, fn: FunctionNode, reach: Reach): Definition[] | null {
  const isStatic = fn.parent.type === 'MethodDefinition' && fn.parent.static;
  const receiver = isStatic && reach.types !== 'exact' ? calledOn(call) : null;
  if (!receiver || receiver.type === 'Super') return null;
  const results = resultsOf(fn);
  if (results.length === 0 || results.some((result) => unwrap(result).type !== 'ThisExpression')) return null;
  const classes = valuesOf(receiver, reach);
  return classes.every(({ kind, node }) => kind === 'value' && isClass(node)) ? classes : null;
}

/** The result of a callee whose code is not known, as far as its declaration or its arguments tell. */
function evaluateOpaqueResult(call: CallExpression, reach: Reach): readonly Definition[] {
  const declared = declaredResultsOf(call, reach).flatMap((type) => evaluateType(type, reach));
  const [first] = call.arguments;
  if (declared.length > 0 || !reach.approximates) return declared;
  // `container.get<Gate>('gate')`
  if (call.typeArguments) return evaluateType(call.typeArguments.params[0], reach);
  if (first && isFunction(first)) return calleeName(call) === 'then' ? evaluateResult(first, reach) : [];
  // `container.resolve(Gate)`
  const classes = first?.type === 'Identifier' ? valuesOf(first, reach) : [];
  return classes.flatMap(({ kind, node }) =>
    kind === 'value' && isClass(node) ? { kind: 'instance', node } : [],
  );
}

export const evaluateResult = (fn: FunctionNode, reach: Reach): readonly Definition[] =>
  refine(
    resultsOf(fn).flatMap((one) => definitionsOf(one, reach)),
    fn.returnType,
    reach,
  );

function evaluateThis(node: Node, reach: Reach): readonly Definition[] {
  const scope = ancestorsOf(node).find(
    (one) => one.type === 'PropertyDefinition' || (isFunction(one) && one.type !== 'ArrowFunctionExpression'),
  );
  const [first] = scope && isFunction(scope) ? scope.params : [];
  const declared = first && propertyName(first) === 'this' ? evaluateAnnotation(first, reach) : [];
  if (declared.length > 0) return declared;
  const member = scope?.type === 'PropertyDefinition' ? scope : scope?.parent;
  if (member?.type === 'Property')
    return [findMergedMethods(node, member.parent, reach) ?? { kind: 'value', node: member.parent }];
  const holder =
    member?.type === 'AssignmentExpression' && member.left.type === 'MemberExpression' && member.left.object;
  if (holder && holder.type === 'MemberExpression' && propertyName(holder) === 'prototype')
    return instantiate(definitionsOf(holder.object, reach), reach);
  if (member?.type !== 'MethodDefinition' && member?.type !== 'PropertyDefinition') return UNKNOWN;
  return [{ kind: member.static ? 'value' : 'instance', node: member.parent.parent }];
}

function evaluateVariable(identifier: Node, reach: Reach): readonly Definition[] {
  const variable = bindingOf(identifier);
  const definition = variable?.defs.at(-1);
  if (!variable || !definition) return UNKNOWN;
  const { node, name }: { node: Node; name: Node } = definition;
  const parent = parentOf(node);
  if (parent?.type === 'ImportDeclaration') {
    const module = importModule(parent.source, reach);
    if (node.type === 'ImportNamespaceSpecifier') return module;
    return select(module, node.type === 'ImportSpecifier' ? propertyName(node.imported) : 'default', reach);
  }
  if (node.type === 'TSImportEqualsDeclaration') return definitionsOf(node.moduleReference, reach);
  if (node.type === 'TSTypeParameter') return [{ kind: 'value', node }];
  if (node.type !== 'VariableDeclarator' && 'id' in node && node.id === name)
    return [{ kind: 'value', node }];
  const targets = new Set([name, ...writesOf(variable).map((write) => write.identifier)]);
  return refine(
    [...targets].flatMap((one) => evaluateTarget(one, reach)),
    name.type === 'Identifier' ? name.typeAnnotation : undefined,
    reach,
  );
}

/** The values that are bound or assigned to a pattern. */
function evaluateTarget(target: Node, reach: Reach): readonly Definition[] {
  const parent = parentOf(target);
  const declared = evaluateAnnotation(target, reach);
  if (parent?.type === 'VariableDeclarator' || declared.every(({ kind }) => kind === 'shape'))
    return evaluateBound(target, reach);
  if (reach.types !== 'bound') return declared;
  // The declared type covers what a package hands back, as a container does.
  const passed = evaluateBound(target, reach);
  const known = passed.filter(
    (one) => (one.kind !== 'package' && one.kind !== 'unknown') || isMadeByNew(one),
  );
  return known.length === passed.length ? known : [...known, ...declared];
}

/** True for an instance of a class that is not in the project, such as a Proxy. */
export const isMadeByNew = ({ node }: Definition): boolean => node?.type === 'NewExpression';

function evaluateBound(target: Node, reach: Reach): readonly Definition[] {
  const parent = parentOf(target);
  switch (parent?.type) {
    case 'VariableDeclarator':
      if (parent.init) return definitionsOf(parent.init, reach);
      return /^For[IO]/.test(parent.parent.parent.type) ? UNKNOWN : [];
    case 'AssignmentExpression':
      return parent.operator === '+=' ? UNKNOWN : definitionsOf(parent.right, reach);
    case 'AssignmentPattern':
      return [...evaluateTarget(parent, reach), ...definitionsOf(parent.right, reach)];
    case 'TSParameterProperty':
      return evaluateTarget(parent, reach);
    case 'Property': {
      const pattern = parent.parent;
      const annotation = pattern.type === 'ObjectPattern' ? pattern.typeAnnotation : undefined;
      const init = pattern.parent.type === 'VariableDeclarator' && !annotation ? pattern.parent.init : null;
      return (
        (init && evaluateTypeArgument(init, propertyName(parent), reach)) ??
        select(refine(evaluateTarget(pattern, reach), annotation, reach), propertyName(parent), reach)
      );
    }
    default: {
      const promise = promiseInto(target);
      return promise ? definitionsOf(promise, reach) : evaluateArguments(target, reach);
    }
  }
}

function evaluateArguments(parameter: Node, own: Reach): readonly Definition[] {
  const fn = functionOf(parameter);
  const index = fn ? parametersOf(fn).indexOf(parameter) : -1;
  if (!fn || index < 0) return UNKNOWN;
  const declared = contextualParametersOf(fn, index, own).flatMap((each) =>
    each.type === 'Identifier' ? evaluateAnnotation(each, own) : [],
  );
  if (declared.some(({ kind }) => kind !== 'shape')) return declared;
  const reach = own.callers;
  if (!reach) return [...UNKNOWN, ...declared];
  const { calls, escape } = callersOf(fn, reach.types === 'fallback' ? reach : PROJECT);
  const passed = calls.flatMap(({ arguments: { [index]: argument } }) =>
    argument ? definitionsOf(argument, reach) : UNKNOWN,
  );
  return escape || calls.length === 0 ? [...passed, ...UNKNOWN, ...declared] : passed;
}

/** From classes and types to their values. */
export function instantiate(types: readonly Definition[], reach: Reach): readonly Definition[] {
  return types.flatMap((type): readonly Definition[] => {
    const { node } = type;
    if (type.kind === 'package') return [{ ...type, member: null }];
    if (node && isClass(node)) return [{ kind: 'instance', node }];
    if (node?.type === 'FunctionDeclaration') return [{ kind: 'constructed', node }];
    if (node?.type === 'TSTypeAliasDeclaration') return evaluateType(node.typeAnnotation, reach);
    if (node?.type === 'TSTypeParameter' && node.constraint) return evaluateType(node.constraint, reach);
    return node?.type === 'TSInterfaceDeclaration' ? [{ kind: 'shape', node: node.body }] : UNKNOWN;
  });
}
