/** Decides whether a suite may run a piece of the application, by climbing from that code to its callers. */
import { ancestorsOf, functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import {
  calleeName,
  classOf,
  functionOf,
  functionsAround,
  isCallOf,
  isWriteTarget,
  parentOf,
  stringValue,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import { select, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { chainedCall, invocationOf } from '../../../semantic/syntax/functions.ts';
import { IMPORTS, WITH_TESTS } from '../../../semantic/reach.ts';
import { callersOf, referencesTo } from '../../../semantic/resolution/references.ts';
import {
  fileOf,
  hasNodeOfType,
  nodesIn,
  projectOf,
  SearchTooLarge,
  sourceOf,
} from '../../../semantic/sources.ts';
import type { CallExpression, ClassNode, FunctionNode, Node } from '../../../support/types.ts';
import { callsIn, isTestCase, precedesAllCases, SETS_REPLY } from './frameworks.ts';
import { listSpies, membersNamed, nodesNamed } from './stubs.ts';
import type { Suite } from './suite.ts';
import { listLoadedByCall } from './test-files.ts';

/** Code with more callers than this counts as run. */
const MAX_FUNCTIONS = 60;

/** @param beside a node of the suite; test cases other than its own are then left out */
export function mayRun(suite: Suite, target: Node, beside?: Node): boolean {
  const ownCase = beside && ancestorsOf(beside).findLast(isTestCase);
  const isInScope = (node: Node): boolean =>
    !isOnlyInspected(node) && (!ownCase || (ancestorsOf(node).findLast(isTestCase) ?? ownCase) === ownCase);
  const [nodes, functions] = [new Set([target]), new Set<FunctionNode>()];
  try {
    for (const node of nodes) {
      if (suite.programs.includes(sourceOf(node).ast)) {
        if (isInScope(node)) return true;
        continue;
      }
      if (!suite.loads(fileOf(node).path) || functionsAround(node).some((fn) => isReplaced(suite, fn)))
        continue;
      if (isBehindOtherRoute(suite, node)) continue;
      const fn = functionsAround(node).at(-1);
      const holder = fn ? null : findWrappingCall(suite, node);
      if (holder) {
        for (const reference of referencesTo(holder)) nodes.add(reference);
        continue;
      }
      if (!fn || functions.size > MAX_FUNCTIONS) return true;
      if (functions.has(fn)) continue;
      functions.add(fn);
      if (
        listAccesses(suite, fn).some(isInScope) ||
        isImportedForEffect(suite, fn) ||
        isImportedWhole(suite, fn)
      )
        return true;
      const { calls, passedOn, possible, unreadable } = callersOf(fn, WITH_TESTS);
      if (unreadable || mayBeCalledByFramework(suite, fn, calls.length > 0)) return true;
      for (const caller of [...calls, ...passedOn, ...possible]) if (!isInType(caller)) nodes.add(caller);
    }
    return false;
  } catch (error) {
    if (error instanceof SearchTooLarge) return true;
    throw error;
  }
}

/** True for the function in `expect(ship).toBeDefined()` and `typeof ship`. */
const isOnlyInspected = ({ parent }: Node): boolean =>
  parent?.type === 'UnaryExpression' ||
  (!!parent && isCallOf(parent, ['expect']) && isCallOf(chainedCall(parent), ['toBeDefined']));

/** True in the handler of `app.post('/orders', …)`, if the suite spells out the path of each request, and never that one. */
function isBehindOtherRoute(suite: Suite, node: Node): boolean {
  const isRequest = (call: Node): call is CallExpression =>
    isCallOf(call, ['delete', 'get', 'patch', 'post', 'put']);
  const route = [node, ...functionsAround(node)].flatMap(({ parent }) => parent ?? []).find(isRequest);
  const path = route?.arguments[0] && !functionOf(route) ? stringValue(route.arguments[0]) : null;
  if (!route || !path?.startsWith('/') || nodesNamed(suite, 'supertest').length === 0) return false;
  const sent = suite.programs.flatMap(callsIn).filter((call) => calleeName(call) === calleeName(route));
  const isUnmentioned = (segment: string): boolean =>
    /^[\w-]+$/.test(segment) && !suite.programs.some((program) => sourceOf(program).text.includes(segment));
  return sent.every(({ arguments: [url] }) => url?.type === 'Literal') && path.split('/').some(isUnmentioned);
}

/** For the function in `const handler = traced(async () => …)`, that call: other files reach the function through its result. */
function findWrappingCall({ programs }: Suite, node: Node): Node | null {
  const { path, project } = fileOf(node);
  const init = ancestorsOf(node).find((each) => each.type === 'VariableDeclarator')?.init;
  const isImported = programs.some((program) => project.mayUse(fileOf(program).path, path));
  return (isFunction(node) || node.parent?.type === 'Property') &&
    init?.type === 'CallExpression' &&
    !isImported &&
    referencesTo(init).length > 0
    ? init
    : null;
}

const isInType = (node: Node): boolean =>
  /^TS(?:\w+Signature|AbstractMethodDefinition)$/.test(node.type) || node.parent?.type === 'TSTypeQuery';

/** Tests get their subject from containers and casts, and call private methods, so an access by name counts as a call. */
const listAccesses = (suite: Suite, fn: FunctionNode): Node[] =>
  nodesNamed({ programs: suite.programs.slice(0, 1) }, functionName(fn) ?? '').filter(
    (node) => node.type === 'MemberExpression' || node.parent?.type === 'ObjectPattern',
  );

/** After `import './worker.js'`, a test does not show how it drives that file. */
const isImportedForEffect = ({ programs }: Suite, fn: FunctionNode): boolean =>
  programs.some((program) =>
    sourceOf(program).ast.body.some(
      (node) =>
        node.type === 'ImportDeclaration' &&
        node.specifiers.length === 0 &&
        projectOf(fn).resolve(fileOf(node).path, node.source.value) === fileOf(fn).path,
    ),
  );

/** A test may give any name to a default export, also by an assignment or through a loader such as `proxyquire`. */
function isImportedWhole({ programs }: Suite, fn: FunctionNode): boolean {
  const { path, project, sourceCode } = fileOf(fn);
  return (
    select([{ kind: 'module', node: sourceCode.ast }], 'default', IMPORTS).some(({ node }) => node === fn) &&
    programs
      .map((program) => fileOf(program).path)
      .some((test) => [...project.importsOf(test), ...listLoadedByCall(project, test)].includes(path))
  );
}

/** Calls that start an application, which then calls its decorated methods and hooks. */
const STARTS_APPLICATION = [
  'createNestApplication',
  'createNestMicroservice',
  'init',
  'inject',
  'listen',
  'supertest',
];

/** A base class calls the methods that a class overrides, and a started application those that it finds by itself. */
function mayBeCalledByFramework(suite: Suite, fn: FunctionNode, hasCallers: boolean): boolean {
  if (!hasCallers && classOf(fn)?.superClass) return true;
  const isDecorated = !!classOf(fn) && hasNodeOfType(fn.parent, 'Decorator');
  return (
    (isDecorated || !hasCallers) &&
    STARTS_APPLICATION.some((name) =>
      nodesNamed(suite, name).some((node) => node.type === 'Literal' || !!invocationOf(node)),
    )
  );
}

/** True if a stub takes the place of a function in every test case. */
function isReplaced(suite: Suite, fn: FunctionNode): boolean {
  const name = functionName(fn);
  if (name === null) return false;
  const members = membersNamed(suite, name);
  const owner = fn.parent.parent?.type === 'ClassBody' ? classOf(fn) : null;
  if (owner && members.length > 0 && !mayInstantiate(suite, owner)) return true;
  const isInFactory = suite.mocks.some(
    ({ module, call }) =>
      module === fileOf(fn).path &&
      precedesAllCases(call) &&
      members.some((member) => ancestorsOf(member).includes(call) && !mentionsOriginal(member, name)),
  );
  if (
    !isInFactory &&
    !listSpies(suite, name).some((spy) => replacesMethod(spy) && isSpyOn(spy, fn) && precedesAllCases(spy))
  )
    return false;
  // A module's own calls of a function bypass the stub of its export.
  return !callersOf(fn).calls.some(
    (call) => call.callee.type === 'Identifier' && fileOf(call) === fileOf(fn),
  );
}

/** True for `unlock: vi.fn(actual.unlock)`. */
const mentionsOriginal = (member: Node, name: string): boolean =>
  nodesIn(member).some((node) => node.type === 'MemberExpression' && propertyName(node) === name);

/** Another object may have a method of the same name. */
function isSpyOn(spy: Node, fn: FunctionNode): boolean {
  const object =
    spy.type === 'CallExpression' ? spy.arguments[0] : spy.type === 'MemberExpression' && spy.object;
  return (
    !!object && select(valuesOf(object, IMPORTS), functionName(fn), IMPORTS).some(({ node }) => node === fn)
  );
}

/** A bare `spyOn` still calls the method. */
const replacesMethod = (spy: Node): boolean =>
  isWriteTarget(spy) || isCallOf(spy, ['stub']) || isCallOf(chainedCall(spy), SETS_REPLY);

/** False if the suite, and the code that it loads, use a class only as a type or as the token of a provider. */
function mayInstantiate(suite: Suite, owner: ClassNode): boolean {
  const named = nodesNamed(suite, owner.id?.name ?? '').filter(({ type }) => type === 'Identifier');
  const isProvided = named.some(isProviderToken);
  const inApplication = referencesTo(owner).filter(
    (node) => suite.loads(fileOf(node).path) && !(isProvided && node.parent?.type === 'ArrayExpression'),
  );
  return [...named, ...inApplication].some((node) => {
    const parent = parentOf(wrapped(node));
    const isLookedUp = isCallOf(parent, ['get', 'Inject', 'inject']);
    return !/^(?:TS|Import)/.test(parent?.type ?? '') && !isProviderToken(node) && !isLookedUp;
  });
}

const isProviderToken = ({ parent }: Node): boolean =>
  (parent?.type === 'Property' && propertyName(parent) === 'provide') ||
  isCallOf(parent, ['overrideProvider']);
