/**
 * Gives the stub of a wrapper the method that the fix calls. It forwards to the old one, so the test's assertions hold.
 *
 *       const store = {
 *         del: vi.fn(),
 *     +   delIfOwner(key: string) {
 *     +     return this.del(key);
 *     +   },
 *       };
 */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import {
  isMember,
  rootCallOf,
  siblingOf,
  siblingsOf,
  type Member,
} from '../../../project/description/tests/stubs.ts';
import type { Suite } from '../../../project/description/tests/suite.ts';
import { isUsedByApplication } from '../../../project/description/tests/test-files.ts';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { fileOf, isTypeScript, nodesOfType, projectOf, textOf } from '../../../semantic/sources.ts';
import {
  calledOn,
  calleeName,
  classOf,
  functionOf,
  isCallOf,
  unwrap,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import { isResult, parametersOf, patternOf } from '../../../semantic/syntax/functions.ts';
import { nextStatement, statementOf } from '../../../semantic/syntax/statements.ts';
import { readsOfName, variableNamed } from '../../../semantic/syntax/variables.ts';
import { supertypesOf } from '../../../semantic/types/contracts.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import { block, indent, insertAfter, lines } from '../text/edits.ts';
import { tokenPositionOf } from '../wrapper/copy.ts';
import { listDeclaredTypes } from '../wrapper/family.ts';
import { addMethod, forwardToMember } from '../wrapper/stub-members.ts';
import { doubleOf, findOwnName } from './answering.ts';
import type { ChangedUse } from './change.ts';

/** The stub's member of that name: in the double itself, or in an `Object.assign` right behind it. */
export function findForwarder(stub: Member, name: string): Member | undefined {
  const [statement, variable] = [statementOf(stub.parent), findOwnName(doubleOf(stub))];
  const isAssigning = (call: CallExpression): boolean =>
    qualifiedNameOf(call.callee) === 'Object.assign' &&
    call.arguments.slice(0, 1).map(textOf).join() === variable;
  const assigned: Node[] = [];
  for (let next = statement && nextStatement(statement); next; next = nextStatement(next))
    if (
      next.type === 'ExpressionStatement' &&
      next.expression.type === 'CallExpression' &&
      isAssigning(next.expression)
    )
      assigned.push(...nodesOfType(next, 'Property'));
  return siblingOf(stub, name) ?? assigned.filter(isMember).find((one) => propertyName(one) === name);
}

/** True if the method uses the old stub, and the stub of the owner check only if the fix removes such a check. */
export function forwardsAsBefore(forwarder: Member, stub: Member, { guard }: ChangedUse): boolean {
  const names = siblingsOf(stub).map(propertyName);
  const used = nodesOfType(forwarder, 'MemberExpression')
    .map(propertyName)
    .filter((name) => names.includes(name));
  const expected = [propertyName(stub), ...(guard?.removable ? [calleeName(guard.read.call)] : [])];
  return new Set(used).symmetricDifference(new Set(expected)).size === 0;
}

/** Null if the stub has to be updated by hand, and empty if it gets a copy of its method, as the application's classes do. */
export function writeForwarder(
  suite: Suite,
  stub: Member,
  name: string,
  use: ChangedUse,
): DraftEdit[] | null {
  const double = doubleOf(stub);
  const isDeclared = supertypesOf(double).some((type) => listDeclaredTypes(use.call).includes(type));
  if (isDeclared && stub.type === 'MethodDefinition' && !classOf(stub)?.superClass && !use.guard)
    return projectOf(stub).isTest(fileOf(stub).path) ? forwardToMember(stub, name, use.call) : [];
  if (isUsedByApplication(stub) || classOf(stub)?.superClass || isEnumerated(double)) return null;
  const mock = suite.mocks.find(
    ({ factory }) => !!factory && functionOf(double) === factory && isResult(double),
  );
  const last = siblingsOf(stub).at(-1) ?? stub;
  // The exports of a module are called without `this`.
  if (mock || !calledOn(use.call)) {
    const self = mock && writeMockedModule(mock.call);
    const code = self && writeMethod(stub, name, use, { self });
    return code ? addMethod(last, code) : null;
  }
  if (takesAnyMember(double) || (isDeclared && !isCast(double))) {
    const declaresThis = isTypeScript(stub) && !isDeclared && hidesOwnType(double);
    const code = writeMethod(stub, name, use, { self: 'this', declaresThis });
    return code ? addMethod(last, code) : null;
  }
  // A type that lists the stubs admits no further member in the literal.
  const [self, statement] = [findOwnName(double), statementOf(double)];
  const type = variableNamed(double, self ?? '')?.identifiers[0]?.typeAnnotation;
  const typeText = [type ?? [], isCast(double) ? wrapped(double) : []].flat().map(textOf).join();
  if (!self || !statement || !(isCast(double) || LISTS_ITS_MEMBERS.test(typeText))) return null;
  const code = writeMethod(stub, name, use, { self, isOptional: /Partial|\?:|Record/.test(typeText) });
  return code ? [insertAfter(statement, lines(`Object.assign(${self}, {`, indent(`${code},`), '});'))] : null;
}

/** A type that does not gain the new method along with the wrapper. */
const LISTS_ITS_MEMBERS = /^:\s*\{|\b(?:Partial|Pick|Record)</;

const isCast = ({ parent }: Node): boolean => parent?.type === 'TSAsExpression';

/** True in a literal that is cast or passed on at once. TypeScript then gives `this` the type that is expected there. */
const hidesOwnType = (double: Node): boolean =>
  double.parent?.type === 'Property'
    ? hidesOwnType(double.parent.parent) || propertyName(double.parent) === 'useValue'
    : isCast(double) || double.parent?.type === 'CallExpression';

/** True if no declared type, of the literal or of one around it, limits its members or gives `this` another type. */
function takesAnyMember(double: Node): boolean {
  if (!isTypeScript(double)) return true;
  const { parent } = double;
  const isOpen = (type: Node | undefined): boolean =>
    !type || /^TS(?:Any|Never|Unknown)Keyword$/.test(type.type);
  if (double.type !== 'ObjectExpression' && double.type !== 'ArrayExpression') return true;
  switch (parent?.type) {
    case 'TSAsExpression':
      return isOpen(parent.typeAnnotation);
    case 'VariableDeclarator':
      return isOpen(parent.id.typeAnnotation?.typeAnnotation);
    case 'AssignmentExpression': {
      const [declared] = variableNamed(parent, textOf(parent.left))?.identifiers ?? [];
      return !!declared && isOpen(declared.typeAnnotation?.typeAnnotation);
    }
    case 'Property':
      return propertyName(parent) === 'useValue' || takesAnyMember(parent.parent);
    case 'CallExpression':
      return isCallOf(parent, ['mockResolvedValue', 'mockReturnValue', 'useValue']) && !calledOnTyped(parent);
    default:
      return isResult(double) && isOpen(functionOf(double)?.returnType?.typeAnnotation);
  }
}

/** `vi.fn()` takes any reply, but `vi.mocked(connect)` only that of its function. */
const calledOnTyped = (call: CallExpression): boolean =>
  calleeName(call) !== 'useValue' && !isCallOf(rootCallOf(call), ['fn']);

/** A test that resets all members of its double in a loop expects each to be a mock. */
function isEnumerated(double: Node): boolean {
  const name = findOwnName(double);
  const [declared] = variableNamed(double, name ?? '')?.identifiers ?? [];
  return readsOfName(declared).some((read) => {
    const { parent } = wrapped(read);
    return parent?.type === 'ForInStatement' || isCallOf(parent, ['entries', 'keys', 'values']);
  });
}

/** An expression for the mock of a module, within its own factory. */
function writeMockedModule(mock: CallExpression): string | null {
  const [first] = mock.arguments;
  if (!first || !isCallOf(mock, ['mock'])) return null;
  const source = textOf(first.type === 'ImportExpression' ? first.source : first);
  if (propertyName(calledOn(mock) ?? mock) !== 'jest') return `(await import(${source}))`;
  return `jest.requireMock${isTypeScript(mock) ? `<typeof import(${source})>` : ''}(${source})`;
}

interface Access {
  /** The expression for the double. */
  readonly self: string;
  /** True if its type may leave a member out. */
  readonly isOptional?: boolean;
  /** True if the method has to declare the type of `this`. */
  readonly declaresThis?: boolean;
}

/** Null unless the call passes just the arguments that come before the token. */
function writeMethod(stub: Member, name: string, { call, guard }: ChangedUse, access: Access): string | null {
  const [wrapper] = targetsOf(call).functions;
  const { length } = call.arguments;
  const isPlain = call.arguments.every(({ type }) => type !== 'ArrayExpression' && type !== 'SpreadElement');
  if (!wrapper || !isPlain || length !== tokenPositionOf(wrapper)) return null;
  const others = parametersOf(wrapper).slice(1, length).map(patternOf);
  const names = ['key', ...others.map((one) => propertyName(one) ?? '')];
  const types = ['string', ...others.map(findPrimitiveType)];
  if (names.includes('') || (isTypeScript(stub) && types.includes(null))) return null;
  const parameters = names.map((one, index) => (isTypeScript(stub) ? `${one}: ${types[index] ?? ''}` : one));
  const reader = guard?.removable ? siblingOf(stub, calleeName(guard.read.call) ?? '') : undefined;
  if (guard?.removable && (!reader || !guard.owner || guard.read.call.arguments.length !== 1)) return null;
  const signatures = [
    ...(reader ? [`${propertyName(reader) ?? ''}(key: string): unknown`] : []),
    `${propertyName(stub) ?? ''}(${parameters.join(', ')}): unknown`,
  ];
  const all = [
    ...(access.declaresThis ? [`this: { ${signatures.join('; ')} }`] : []),
    ...parameters,
    ...(reader ? [isTypeScript(stub) ? 'token: string' : 'token'] : []),
  ];
  return block(
    `${reader || access.self.includes('await') ? 'async ' : ''}${name}(${all.join(', ')})`,
    ...(reader ? [`if ((await ${writeStubCall(reader, ['key'], access)}) !== token) return undefined;`] : []),
    `return ${writeStubCall(stub, names, access)};`,
  );
}

function findPrimitiveType(parameter: Node): string | null {
  const type = parameter.type === 'Identifier' ? parameter.typeAnnotation?.typeAnnotation : undefined;
  return type?.type.endsWith('Keyword') ? textOf(type) : null;
}

/** TypeScript rejects more arguments than the stub's function declares, although an assertion may expect them. */
function writeStubCall(stub: Member, args: readonly string[], access: Access): string {
  const { self, isOptional, declaresThis } = access;
  const method = `${self}.${propertyName(stub) ?? ''}`;
  const value = resolve(stub.value ?? stub);
  const made = rootCallOf(value);
  const fn = (made.type === 'CallExpression' ? made.arguments.map(unwrap) : [value]).find(isFunction);
  const takesAll = !fn || fn.params.length >= args.length || fn.params.at(-1)?.type === 'RestElement';
  return takesAll || self !== 'this' || declaresThis || !isTypeScript(stub)
    ? `${method}${isOptional ? '?.' : ''}(${args.join(', ')})`
    : `Reflect.apply(${method}, this, [${args.join(', ')}])`;
}
