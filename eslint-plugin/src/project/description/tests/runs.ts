/** Decides whether a suite is shown to run a piece of the application, or may run it, by climbing from that code to its callers. */
import { ancestorsOf, functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import {
  classOf,
  functionsAround,
  isCallOf,
  isWriteTarget,
  parentOf,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import { select, targetOf, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { chainedCall, invocationOf, isInvocation } from '../../../semantic/syntax/functions.ts';
import { IMPORTS, PROJECT, RECEIVERS, WITH_TESTS } from '../../../semantic/reach.ts';
import { callersOf, referencesTo } from '../../../semantic/resolution/references.ts';
import { fileOf, hasNodeOfType, nodesIn, projectOf, sourceOf, trySearch } from '../../../semantic/sources.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import { signaturesOf } from '../../../semantic/types/contracts.ts';
import type { ClassNode, FunctionNode, Node } from '../../../support/types.ts';
import { callsIn, isSkipped, isTestCase, precedesAllCases, SETS_REPLY } from './frameworks.ts';
import { findControllerRoute, findRegisteredRoute, isNeverRequested, listRequestsFor } from './routes.ts';
import { listSpies, membersNamed, nodesNamed, onlyHandlesStub } from './stubs.ts';
import type { Suite } from './suite.ts';
import { listLoadedByCall } from './test-files.ts';

/** Code with more callers than this counts as run. */
const MAX_FUNCTIONS = 60;

/** @param beside a node of the suite; test cases other than its own are then left out */
export function mayRun(suite: Suite, target: Node, beside?: Node): boolean {
  return trySearch(() => climb(suite, target, { beside, guesses: true })) ?? true;
}

/** True if resolved calls lead from a test case to the code. Only such a test may be edited. */
export function isShownToRun(suite: Suite, target: Node): boolean {
  return trySearch(() => climb(suite, target, { beside: undefined, guesses: false })) ?? false;
}

interface Climb {
  readonly beside: Node | undefined;
  /** Whether a step that cannot be read counts as a call. */
  readonly guesses: boolean;
}

function climb(suite: Suite, target: Node, { beside, guesses }: Climb): boolean {
  const ownCase = beside && ancestorsOf(beside).findLast(isTestCase);
  const isInScope = (node: Node): boolean =>
    !isOnlyInspected(node) &&
    !onlyHandlesStub(node) &&
    !isSkipped(node) &&
    (!ownCase || (ancestorsOf(node).findLast(isTestCase) ?? ownCase) === ownCase);
  const [nodes, functions] = [new Set([target]), new Set<FunctionNode>()];
  for (const node of nodes) {
    if (suite.programs.includes(sourceOf(node).ast)) {
      if (isInScope(node)) return true;
      continue;
    }
    if (!suite.loads(fileOf(node).path) || functionsAround(node).some((fn) => isReplaced(suite, fn)))
      continue;
    const route = findRegisteredRoute(node);
    if (isNeverRequested(suite, route)) continue;
    if (listRequestsFor(suite, route).some(isInScope)) return true;
    const fn = functionsAround(node).at(-1);
    const holder = fn ? null : findWrappingCall(suite, node, guesses);
    if (holder) {
      for (const reference of referencesTo(holder, guesses ? PROJECT : WITH_TESTS)) nodes.add(reference);
      continue;
    }
    if (!fn && (guesses || isInvocation(node))) return true;
    if (functions.size > MAX_FUNCTIONS) return guesses;
    if (!fn || functions.has(fn)) continue;
    functions.add(fn);
    if (listRequestsFor(suite, findControllerRoute(fn)).some(isInScope)) return true;
    if (listAccesses(suite, fn, guesses).some(isInScope)) return true;
    if (guesses && (isImportedForEffect(suite, fn) || isImportedWhole(suite, fn))) return true;
    if (isImportedWhole(suite, fn) && listCallsOf(suite, fn).some(isInScope)) return true;
    const { calls, passedOn, possible, unreadable } = callersOf(fn, WITH_TESTS);
    if (guesses && (unreadable || mayBeCalledByFramework(suite, fn, calls.length > 0))) return true;
    const namesakes = possible.filter((one) => !isInType(one) && refersTo(one, fn, guesses));
    for (const caller of [...calls, ...passedOn, ...namesakes]) if (!isInType(caller)) nodes.add(caller);
  }
  return false;
}

/** True for the function in `expect(ship).toBeDefined()` and `typeof ship`. */
const isOnlyInspected = ({ parent }: Node): boolean =>
  parent?.type === 'UnaryExpression' ||
  (!!parent && isCallOf(parent, ['expect']) && isCallOf(chainedCall(parent), ['toBeDefined']));

/** For the function in `const handler = traced(async () => …)`, that call: other files reach the function through its result. */
function findWrappingCall({ programs }: Suite, node: Node, guesses: boolean): Node | null {
  const { path, project } = fileOf(node);
  const init = ancestorsOf(node).find((each) => each.type === 'VariableDeclarator')?.init;
  const mayBeCalledUnseen = guesses && programs.some((program) => project.mayUse(fileOf(program).path, path));
  return (isFunction(node) || node.parent?.type === 'Property') &&
    init?.type === 'CallExpression' &&
    !mayBeCalledUnseen &&
    (!guesses || referencesTo(init).length > 0)
    ? init
    : null;
}

const isInType = (node: Node): boolean =>
  /^TS(?:\w+Signature|AbstractMethodDefinition)$/.test(node.type) || node.parent?.type === 'TSTypeQuery';

/** Tests get their subject from containers and casts, and call private methods, which the search for callers leaves out. */
const listAccesses = (suite: Suite, fn: FunctionNode, guesses: boolean): Node[] =>
  nodesNamed({ programs: suite.programs.slice(0, 1) }, functionName(fn) ?? '')
    .filter((node) => node.type === 'MemberExpression' || node.parent?.type === 'ObjectPattern')
    .filter((node) => refersTo(node.type === 'Property' ? node.value : node, fn, guesses));

/** @param ifUnknown the answer for an expression that resolves neither to this function nor only to others */
function refersTo(access: Node, fn: FunctionNode, ifUnknown: boolean): boolean {
  const values = valuesOf(access, RECEIVERS);
  if (values.some(({ node }) => node === fn)) return true;
  const isResolved = values.length > 0 && values.every(({ node }) => node && isFunction(node));
  // A variable that is declared with a base class or an interface may hold this function's object.
  const call = invocationOf(access);
  if (call?.type !== 'CallExpression' || !(isResolved || signaturesOf(fn).length > 0)) return ifUnknown;
  const { functions, gap } = targetsOf(call);
  return functions.includes(fn) || (!!gap && !isResolved && ifUnknown);
}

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

/** The search for callers goes by the function's own name, which a default export does not have. */
const listCallsOf = ({ programs }: Suite, fn: FunctionNode): Node[] =>
  programs
    .flatMap(callsIn)
    .filter(({ callee }) => callee.type === 'Identifier' && targetOf(callee, IMPORTS) === fn);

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
  if (isNeverRequested(suite, findControllerRoute(fn))) return false;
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
    // A logger gets the class's name as its context.
    const isNamed = parent?.type === 'MemberExpression' && propertyName(parent) === 'name';
    return !/^(?:TS|Import)/.test(parent?.type ?? '') && !isProviderToken(node) && !isLookedUp && !isNamed;
  });
}

const isProviderToken = ({ parent }: Node): boolean =>
  (parent?.type === 'Property' && propertyName(parent) === 'provide') ||
  isCallOf(parent, ['overrideProvider']);
