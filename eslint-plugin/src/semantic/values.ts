/** Resolves the value of an expression through variables written once, class fields, constants of objects. */
import type { ClassNode, FunctionNode, Node, SourceCode, TSESTree, Variable } from '../support/types.js';
import { addTo } from '../support/groups.js';
import { once } from '../support/once.js';
import { calledOn, calleeName, classOf, functionOf, isClass, parentOf, propertyInto, unwrap } from './ast.js';
import { bindingOf } from './variables.js';
import { walk } from '../support/walk.js';
import { isFunction, propertyName } from 'lockproof-engine/syntax';

export type Origin =
  | {
      kind: 'value';
      node: Node;
      /** The declaration or the assignment. */ site: Node;
    }
  | { kind: 'parameter'; variable: Variable; fn: FunctionNode; fallback: Node | null }
  | { kind: 'import'; source: string; name: string }
  | { kind: 'unknown' };

type EnumMember = TSESTree.TSEnumMember;

const UNKNOWN: Origin = { kind: 'unknown' };

/** A placeholder that a variable holds until its real assignment. */
const isPlaceholder = (node: Node): boolean =>
  (node.type === 'Literal' && (node.value === null || node.value === '')) ||
  (node.type === 'Identifier' && node.name === 'undefined');

function assignedValue(reference: { identifier: Node; writeExpr?: Node | null }): Node | null {
  const value = reference.writeExpr;
  if (!value) return null;
  const up = parentOf(reference.identifier);
  // A destructured or compound write gives a part of the value, not the value.
  if (up?.type === 'AssignmentExpression' && up.left === reference.identifier && up.operator === '=')
    return value;
  return up?.type === 'VariableDeclarator' && up.id === reference.identifier ? value : null;
}

/** `promise.then((value) => …)`: the value is the promise's result. */
function promiseOf(fn: FunctionNode, parameter: Node): Node | null {
  const call = parentOf(fn);
  if (call?.type !== 'CallExpression' || call.arguments[0] !== fn || fn.params[0] !== parameter) return null;
  return calleeName(call) === 'then' ? calledOn(call) : null;
}

const originOfVariable = once((variable: Variable): Origin => {
  const def = variable.defs[0];
  if (!def || variable.defs.length > 1) return UNKNOWN;
  if (def.type === ('Parameter' as never)) {
    const fn = def.node as unknown as Node;
    if (!isFunction(fn)) return UNKNOWN;
    const name = def.name as Node;
    const promise = promiseOf(fn, name);
    if (promise) return { kind: 'value', node: promise, site: name };
    const up = parentOf(name);
    const fallback = up?.type === 'AssignmentPattern' && up.left === name ? up.right : null;
    return { kind: 'parameter', variable, fn, fallback };
  }
  if (def.type === ('ImportBinding' as never)) return importedBy(def.node);
  if (def.type !== ('Variable' as never)) return UNKNOWN;
  const required = requiredModule(def.node as unknown as TSESTree.VariableDeclarator, variable.name);
  if (required) return required;
  const writes = variable.references.filter((r) => r.isWrite());
  const values: { node: Node; site: Node }[] = [];
  for (const write of writes) {
    const node = assignedValue(write);
    if (!node) return UNKNOWN;
    if (!isPlaceholder(node)) values.push({ node, site: write.identifier });
  }
  return values.length === 1 && values[0] ? { kind: 'value', ...values[0] } : UNKNOWN;
});

/** The origin of an import specifier or of `import x = require('m')`. */
function importedBy(specifier: Node): Origin {
  if (specifier.type === 'TSImportEqualsDeclaration') {
    const reference = specifier.moduleReference as Node;
    const source = reference.type === 'TSExternalModuleReference' ? reference.expression : null;
    return source?.type === 'Literal' ? { kind: 'import', source: source.value, name: '*' } : UNKNOWN;
  }
  const declaration = parentOf(specifier);
  if (declaration?.type !== 'ImportDeclaration') return UNKNOWN;
  const source = declaration.source.value;
  switch (specifier.type) {
    case 'ImportSpecifier':
      return { kind: 'import', source, name: propertyName(specifier.imported) ?? '' };
    case 'ImportDefaultSpecifier':
      return { kind: 'import', source, name: 'default' };
    default:
      return { kind: 'import', source, name: '*' };
  }
}

/** `const x = require('m')` and `const { x } = require('m')` are imports, too. */
function requiredModule(declarator: TSESTree.VariableDeclarator, name: string): Origin | null {
  if (!declarator.init) return null;
  const init = unwrap(declarator.init);
  const [call, member] =
    init.type === 'MemberExpression' ? [unwrap(init.object), propertyName(init)] : [init, null];
  if (call.type !== 'CallExpression' || call.callee.type !== 'Identifier' || call.callee.name !== 'require')
    return null;
  const argument = call.arguments[0];
  if (argument?.type !== 'Literal' || typeof argument.value !== 'string') return null;
  if (declarator.id.type === 'Identifier')
    return { kind: 'import', source: argument.value, name: member ?? '*' };
  const property = propertyInto(declarator.id, name);
  return property && { kind: 'import', source: argument.value, name: propertyName(property) ?? '' };
}

interface FieldWrite {
  node: Node;
  site: Node;
}
const fieldsOf = once<ClassNode, Map<string, FieldWrite[]>>(() => new Map());

/** The writes to a field: its initialiser, a parameter property, and `this.name = …` anywhere in the class. */
function writesOf(sourceCode: SourceCode, cls: ClassNode, name: string): FieldWrite[] {
  const known = fieldsOf(cls).get(name);
  if (known) return known;
  const writes = [...declarationsOf(cls, name), ...assignmentsTo(sourceCode, cls, name)];
  fieldsOf(cls).set(name, writes);
  return writes;
}

function declarationsOf(cls: ClassNode, name: string): FieldWrite[] {
  return cls.body.body.flatMap((member): FieldWrite[] => {
    if (member.type === 'PropertyDefinition')
      return member.value && propertyName(member) === name ? [{ node: member.value, site: member }] : [];
    if (member.type !== 'MethodDefinition' || member.kind !== 'constructor') return [];
    return member.value.params.flatMap((site) => {
      if (site.type !== 'TSParameterProperty') return [];
      const node = site.parameter.type === 'AssignmentPattern' ? site.parameter.left : site.parameter;
      return propertyName(node) === name ? [{ node, site }] : [];
    });
  });
}

/** Where a text writes `this.name = …`, by name: much cheaper than walking a large class. */
const assignmentsIn = once((sourceCode: SourceCode) => {
  const places = new Map<string, number[]>();
  for (const { 1: name = '', index } of sourceCode.text.matchAll(
    /\bthis\s*\.\s*#?([\p{ID_Continue}$]+)\s*[^\w\s]*=/gu,
  )) {
    addTo(places, name, index);
  }
  return places;
});

function assignmentsTo(sourceCode: SourceCode, cls: ClassNode, name: string): FieldWrite[] {
  const places = assignmentsIn(sourceCode).get(name) ?? [];
  return places.flatMap((index) => {
    if (index < cls.range[0] || index > cls.range[1]) return [];
    const target = sourceCode.getNodeByRangeIndex(index)?.parent;
    const site = target?.parent;
    const writes = site?.type === 'AssignmentExpression' && site.left === target && classOf(site) === cls;
    return writes ? [{ node: site.right, site }] : [];
  });
}

function originOfField(sourceCode: SourceCode, cls: ClassNode, name: string): Origin {
  const writes = writesOf(sourceCode, cls, name).filter((write) => !isPlaceholder(write.node));
  if (writes.length !== 1 || !writes[0]) return UNKNOWN;
  return { kind: 'value', ...writes[0] };
}

/** The value given to a name of an object literal held in a constant, or to a static field or an enum member. */
function originOfMember(sourceCode: SourceCode, node: TSESTree.MemberExpression): Origin {
  const name = propertyName(node);
  const object = unwrap(node.object);
  if (name === null) return UNKNOWN;
  if (object.type === 'ThisExpression') {
    const cls = classOf(node);
    return cls ? originOfField(sourceCode, cls, name) : UNKNOWN;
  }
  if (object.type !== 'Identifier') return UNKNOWN;
  const variable = bindingOf(object);
  const def = variable?.defs[0];
  if (!variable || !def) return UNKNOWN;
  const declared = def.node as unknown as Node;
  if (isClass(declared)) return originOfField(sourceCode, declared, name);
  if ((declared.type as string) === 'TSEnumDeclaration') {
    // Parsers before version 8 have no body here.
    const { body, members: own } = declared as unknown as {
      body?: { members: EnumMember[] };
      members?: EnumMember[];
    };
    const members = body?.members ?? own ?? [];
    const member = members.find((m) => propertyName(m.id as Node) === name);
    return member?.initializer ? { kind: 'value', node: member.initializer, site: member } : UNKNOWN;
  }
  const holder = originOfVariable(variable);
  if (holder.kind !== 'value')
    return holder.kind === 'import' ? { ...holder, name: `${holder.name}.${name}` } : UNKNOWN;
  const literal = unwrap(holder.node);
  if (literal.type !== 'ObjectExpression') return UNKNOWN;
  for (const property of literal.properties) {
    if (property.type === 'Property' && propertyName(property) === name) {
      return { kind: 'value', node: property.value, site: property };
    }
  }
  return UNKNOWN;
}

/** The immediate origin of the value of an identifier or a member. */
export function originOf(sourceCode: SourceCode, expression: Node): Origin {
  const node = unwrap(expression);
  if (node.type === 'Identifier') {
    const variable = bindingOf(node);
    return variable ? originOfVariable(variable) : UNKNOWN;
  }
  return node.type === 'MemberExpression' ? originOfMember(sourceCode, node) : UNKNOWN;
}

/** The expression behind names: follows origins while they are plain values. */
export function resolve(sourceCode: SourceCode, expression: Node, depth = 6): Node {
  const node = unwrap(expression);
  if (depth === 0 || (node.type !== 'Identifier' && node.type !== 'MemberExpression')) return node;
  const origin = originOf(sourceCode, node);
  if (origin.kind !== 'value' || origin.node === node) return node;
  return resolve(sourceCode, origin.node, depth - 1);
}

/** The function of this file that a call runs: a declaration, a constant, a method of the same class or object. */
export function calledFunction(sourceCode: SourceCode, callee: Node): FunctionNode | null {
  const node = unwrap(callee);
  if (node.type === 'Identifier') {
    const variable = bindingOf(node);
    const def = variable?.defs[0];
    if (!variable || !def) return null;
    const declared = def.node as unknown as Node;
    if (isFunction(declared) && def.type === ('FunctionName' as never)) return declared;
    return asFunction(resolve(sourceCode, node));
  }
  if (node.type !== 'MemberExpression') return null;
  const name = propertyName(node);
  const object = unwrap(node.object);
  if (name === null) return null;
  if (object.type === 'ThisExpression') {
    const cls = classOf(node);
    if (cls) return methodOf(cls, name);
    return siblingInObject(node, name);
  }
  if (object.type === 'Identifier') {
    const variable = bindingOf(object);
    const declared = variable?.defs[0]?.node as unknown as Node | undefined;
    if (declared && isClass(declared)) return methodOf(declared, name);
    const made = resolve(sourceCode, object);
    if (made.type === 'NewExpression' && made.callee.type === 'Identifier') {
      const cls = bindingOf(made.callee)?.defs[0]?.node as unknown as Node | undefined;
      if (cls && isClass(cls)) return methodOf(cls, name);
    }
    return asFunction(resolve(sourceCode, node));
  }
  return null;
}

function asFunction(node: Node): FunctionNode | null {
  return isFunction(node) ? node : null;
}

/** A method, or a field that holds a function. */
function methodOf(cls: ClassNode, name: string): FunctionNode | null {
  for (const member of cls.body.body) {
    if (member.type !== 'MethodDefinition' && member.type !== 'PropertyDefinition') continue;
    if (propertyName(member) === name && member.value && isFunction(member.value)) return member.value;
  }
  return null;
}

function siblingInObject(node: Node, name: string): FunctionNode | null {
  for (let fn = functionOf(node); fn; fn = functionOf(fn)) {
    const object = parentOf(fn)?.parent;
    if (object?.type !== 'ObjectExpression') continue;
    for (const property of object.properties) {
      if (property.type === 'Property' && propertyName(property) === name && isFunction(property.value)) {
        return property.value;
      }
    }
  }
  return null;
}

/** The expression that a function returns, when there is exactly one. */
export function returnedExpression(sourceCode: SourceCode, fn: FunctionNode): Node | null {
  if (fn.body.type !== 'BlockStatement') return fn.body;
  const returns = returnsOf(sourceCode, fn);
  return returns.length === 1 ? (returns[0]?.argument ?? null) : null;
}

/** The `return` statements of a function itself, not of functions inside it. */
function returnsOf(sourceCode: SourceCode, fn: FunctionNode): TSESTree.ReturnStatement[] {
  const found: TSESTree.ReturnStatement[] = [];
  if (fn.body.type !== 'BlockStatement') return found;
  walk(fn.body, sourceCode.visitorKeys, (node) => {
    if (node.type === 'ReturnStatement') found.push(node);
    return !isFunction(node) && !isClass(node);
  });
  return found;
}
