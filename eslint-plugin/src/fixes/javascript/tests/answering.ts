/**
 * Makes a hand-written double answer the lock scripts with its own methods, so that its tests stay as they are.
 *
 *       const redis = { set: vi.fn(), del: vi.fn() };
 *     + answerLockScripts(redis);
 */
import { ancestorsOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import { calledOn, calleeName, isCallOf, wrapped } from '../../../semantic/syntax/ast.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { resultsOf } from '../../../semantic/syntax/functions.ts';
import { FILE } from '../../../semantic/reach.ts';
import { fileOf, isTypeScript, nodesIn, projectOf, sourceOf, textOf } from '../../../semantic/sources.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { readsOfName, variableNamed } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { isObject } from '../../../workspace/json.ts';
import { manifestsAbove, RUNTIME } from '../../../workspace/manifests.ts';
import { mayImportRuntime } from '../../manifest.ts';
import { unlessDeclined, type DraftEdit } from '../../draft/index.ts';
import { channelOf } from '../command/channel.ts';
import {
  append,
  declareBefore,
  insertAfter,
  insertBefore,
  lines,
  prepend,
  replaceRange,
  stringLiteral,
} from '../text/edits.ts';
import { Names, type Declaration } from '../text/names.ts';
import type { ChangedUse } from './change.ts';
import { callsIn } from '../../../project/description/tests/frameworks.ts';
import type { GeneratedVariable } from './generated-variable.ts';
import { listStubUses, siblingOf, type Member } from '../../../project/description/tests/stubs.ts';
import { isEntry, isUsedByApplication, listSetups } from '../../../project/description/tests/test-files.ts';

export const HELPER = 'answerLockScripts';
const SOURCE = `${RUNTIME}/testing`;

/** For each script, the helper calls the first of these methods that a double has. */
const METHODS = [
  ['del', 'unlink'],
  ['expire', 'pexpire', 'pExpire'],
];

const CHECK_OWNER = ', { checkOwner: true }';

/** The object literal or class. */
export const doubleOf = ({ parent }: Member): Node => (parent.type === 'ClassBody' ? parent.parent : parent);

/** True if only the double's own test file has it, and neither configures nor asserts the calls of a method. */
const isUnobserved = (member: Member, method: string): boolean =>
  isEntry(projectOf(member), fileOf(member).path) &&
  !listSetups(projectOf(member)).some(({ path }) => path === fileOf(member).path) &&
  listStubUses({ programs: [sourceOf(member).ast] }, method).length === 0;

/** True if the helper would make the calls that the application made before the fix, as far as a test can tell. */
function isReplayable(member: Member, use: ChangedUse): boolean {
  const name = propertyName(member) ?? '';
  const family = METHODS.find((methods) => methods.includes(name));
  const called = family?.find((method) => siblingOf(member, method));
  if (!isOwnerCheckReplayable(use)) return false;
  return called === name || (called === 'expire' && [called, name].every((one) => isUnobserved(member, one)));
}

/** False if the fix removes a check other than a comparison of the owner with the reply of a GET. */
export const isOwnerCheckReplayable = ({ guard }: ChangedUse): boolean =>
  !guard?.removable || (!!guard.owner && calleeName(guard.read.command.call) === 'get');

function findHelperCall(member: Member): CallExpression | undefined {
  const double = doubleOf(member);
  const isDouble = (node: Node): boolean =>
    textOf(node) === findHoistedName(double) || valuesOf(node, FILE).some((one) => one.node === double);
  return callsIn(sourceOf(member).ast).find(
    (call) => isCallOf(call, [HELPER]) && call.arguments.some(isDouble),
  );
}

/** False if the runtime would refuse the double as its client. It takes an object with `exec` for a pipeline. */
export const passesForClient = (member: Member): boolean =>
  !!findHelperCall(member) || (!!siblingOf(member, 'eval') && !siblingOf(member, 'exec'));

export function isAnswering(member: Member, use: ChangedUse): boolean {
  const call = findHelperCall(member);
  if (!call || !isReplayable(member, use)) return false;
  const checksOwner = !!call.arguments[1];
  return use.guard?.removable ? checksOwner : !checksOwner || hasStore(member);
}

/** Tests may also import a development dependency. */
export const mayImportHelper = (double: Node): boolean =>
  mayImportRuntime(fileOf(double)) ||
  manifestsAbove(fileOf(double).path).some(
    ({ json }) => isObject(json.devDependencies) && RUNTIME in json.devDependencies,
  );

const mayUpdate = (double: Node): boolean => mayImportHelper(double) && !isUsedByApplication(double);

/** Null if the double has to be updated by hand. */
export function writeAnswering(member: Member, use: ChangedUse): DraftEdit[] | null {
  if (!mayUpdate(member) || findHelperCall(member) || !isReplayable(member, use)) return null;
  const double = doubleOf(member);
  const options = use.guard?.removable || hasStore(member) ? CHECK_OWNER : '';
  const hoisted = findHoistedCall(double);
  // `vi.hoisted` runs before every import, so its result is passed to the helper afterwards.
  const isResult = !!hoisted && calleeName(hoisted) === 'hoisted';
  const name = isResult ? findHoistedName(double) : findOwnName(double);
  const statement = statementOf(isResult ? hoisted : double);
  const helper = hoisted && !isResult ? loadHelperInFactory(hoisted) : importHelper(statement ?? double);
  if (!helper) return null;
  // Only the helper's result has the `eval` that the project's own type of the client gains.
  const needsResult = isTypeScript(double) && widensClientType(use);
  if (name && statement && !needsResult)
    return [...helper.edits, insertAfter(statement, `${helper.name}(${name}${options});`)];
  if (isResult || double.type === 'ClassDeclaration') return null;
  const call = [prepend(double, `${helper.name}(`), append(double, `${options})`)];
  return [...helper.edits, ...dropParentheses(double), ...call];
}

function widensClientType({ command }: ChangedUse): boolean {
  const callee = unlessDeclined(() => channelOf(command, true))?.callee;
  return callee?.kind === 'method' && !!callee.lacking;
}

/** For a variable that holds a generated double, which has every method. Null if it has to be updated by hand. */
export function writeGeneratedAnswering(
  { name, statement }: GeneratedVariable,
  use: ChangedUse,
): DraftEdit[] | null {
  const isPreferred = METHODS.some(([first]) => first === calleeName(use.command.call));
  if (!isPreferred || !isOwnerCheckReplayable(use) || !mayUpdate(name) || findHoistedCall(name)) return null;
  const helper = importHelper(statement);
  const options = use.guard?.removable ? CHECK_OWNER : '';
  return [...helper.edits, insertAfter(statement, `${helper.name}(${textOf(name)}${options});`)];
}

/** The variable that the double's own statement declares or assigns. */
export function findOwnName(double: Node): string | null {
  if (double.type === 'ClassDeclaration') return double.id?.name ?? null;
  const { parent } = wrapped(double);
  const isAssigned = parent?.type === 'AssignmentExpression' && parent.parent === statementOf(parent);
  const target = parent?.type === 'VariableDeclarator' ? parent.id : isAssigned ? parent.left : null;
  return target?.type === 'Identifier' ? target.name : null;
}

/** True if `set` keeps its value in a variable or field that `get` reads. */
export function hasStore(member: Member): boolean {
  const [get, set] = ['get', 'set'].map((name) => {
    const value = siblingOf(member, name)?.value;
    const isMock = value?.type === 'CallExpression' && isCallOf(value, ['fn', 'mockImplementation']);
    return isMock && isUnobserved(member, name) ? value.arguments[0] : value;
  });
  if (!get || !set || !isFunction(get) || !isFunction(set)) return false;
  const objectsIn = (fn: FunctionNode): string[] =>
    nodesIn(fn).flatMap((node) => (node.type === 'MemberExpression' ? textOf(node.object) : []));
  return (
    readsOfName(set.params[1]).length > 0 && objectsIn(get).some((object) => objectsIn(set).includes(object))
  );
}

/** Jest and Vitest move these calls above the imports of their file. */
const findHoistedCall = (double: Node): CallExpression | undefined =>
  ancestorsOf(double)
    .filter((node) => node.type === 'CallExpression')
    .find((call) => isCallOf(call, ['hoisted', 'mock']) && !!calledOn(call));

/** How the file names a double that `vi.hoisted` returns, alone or in an object. */
function findHoistedName(double: Node): string | null {
  const call = findHoistedCall(double);
  const [factory] = call?.arguments ?? [];
  const declarator = call && wrapped(call).parent;
  const [result] = factory && isFunction(factory) ? resultsOf(factory).map((each) => resolve(each)) : [];
  if (!result || declarator?.type !== 'VariableDeclarator') return null;
  const { id } = declarator;
  if (result === double) return id.type === 'Identifier' ? id.name : null;
  const property = (result.type === 'ObjectExpression' ? result.properties : []).find(
    (each) =>
      each.type === 'Property' &&
      each.key.type === 'Identifier' &&
      valuesOf(each.value, FILE).some(({ node }) => node === double),
  );
  const name = property && propertyName(property);
  if (!name || id.type === 'ArrayPattern') return null;
  if (id.type === 'Identifier') return `${id.name}.${name}`;
  const bound = id.properties.find((each) => propertyName(each) === name)?.value;
  return bound?.type === 'Identifier' ? bound.name : null;
}

function importHelper(at: Node): Declaration {
  const names = new Names();
  const name = names.import(at, HELPER, SOURCE);
  const { edits } = names.finish();
  // TypeScript compiles an import to a `require` in its place, and tests often declare their doubles above their imports.
  const first = ancestorsOf(at).at(-2) ?? at;
  const moveUp = (edit: DraftEdit): DraftEdit =>
    edit.range[0] > at.range[0] ? insertBefore(first, lines(edit.text.trim(), '')) : edit;
  return { name, edits: edits.map(moveUp) };
}

/** A factory may run before the imports of its file, so it loads the helper itself. */
function loadHelperInFactory(mock: CallExpression): Declaration | null {
  const [, factory] = mock.arguments;
  if (!factory || !isFunction(factory) || factory.returnType) return null;
  const { body } = factory;
  if (variableNamed(body, HELPER)?.scope.block === factory) return { name: HELPER, edits: [] };
  const source = stringLiteral(mock, SOURCE);
  const isJest = propertyName(calledOn(mock) ?? mock) === 'jest';
  const type = isTypeScript(mock) ? `<typeof import(${source})>` : '';
  const load = isJest ? `jest.requireActual${type}(${source})` : `await import(${source})`;
  const first = body.type === 'BlockStatement' ? (body.body[0] ?? body) : body;
  return {
    name: HELPER,
    edits: [
      ...(isJest || factory.async ? [] : [prepend(factory, 'async ')]),
      ...declareBefore(first, `const { ${HELPER} } = ${load};`),
      ...dropParentheses(first),
    ],
  };
}

/** An object that is an arrow function's body needs its parentheses no more in a call, or behind `return`. */
function dropParentheses(body: Node): DraftEdit[] {
  const [open, close] = [sourceOf(body).getTokenBefore(body), sourceOf(body).getTokenAfter(body)];
  const isWrapped = body.parent?.type === 'ArrowFunctionExpression' && open?.value === '(' && !!close;
  return isWrapped ? [open, close].map(({ range }) => replaceRange(body, range, '')) : [];
}

/** True if the block that assigns a method, as in `this.del = …`, also passes that object to the helper. */
export const isAssignedAnswering = (target: Node): boolean =>
  target.type === 'MemberExpression' &&
  callsIn(statementOf(target)?.parent ?? target).some(
    (call) => isCallOf(call, [HELPER]) && call.arguments.some((one) => textOf(one) === textOf(target.object)),
  );
