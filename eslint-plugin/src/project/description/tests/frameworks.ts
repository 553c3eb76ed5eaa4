/** How Jest, Vitest, Sinon and the runners of Node.js and Bun spell tests, mocks and assertions. */
import { tracked } from 'lockproof-engine/caches';
import { ancestorsOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import { recursive } from '../../../semantic/recursive.ts';
import {
  calledOn,
  functionsAround,
  isCallOf,
  propertyValue,
  rootOf,
  unwrap,
} from '../../../semantic/syntax/ast.ts';
import { fileOf, nodesOfType, projectOf } from '../../../semantic/sources.ts';
import { constantTextOf } from '../../../semantic/strings/evaluate.ts';
import type { CallExpression, Node } from '../../../support/types.ts';

/** Heuristic: the name of a client, or of a module or type that provides one. */
export const CLIENT_WORD = /redis|valkey|upstash|\bkv\b/i;

export const callsIn: (root: Node) => readonly CallExpression[] = tracked((root: Node) =>
  nodesOfType(root, 'CallExpression'),
);

const isBlockOf = (node: Node, names: readonly string[]): boolean =>
  node.type === 'CallExpression' &&
  names.includes(propertyName(rootOf(node)) ?? '') &&
  node.arguments.some(isFunction);

const HOOKS = ['before', 'beforeAll', 'beforeEach'];

/** True for `it(…)` and `test(…)`, also behind modifiers such as `each`. */
export const isTestCase = (node: Node): boolean =>
  isBlockOf(node, ['it', 'test']) && !isCallOf(node, [...HOOKS, 'describe']);

/** True for `it.skip(…)`, `xdescribe(…)` and `test('…', { skip: true }, …)`. */
function isSkippedBlock(node: Node): boolean {
  if (node.type !== 'CallExpression') return false;
  if (isBlockOf(node, ['xdescribe', 'xit', 'xtest'])) return true;
  if (!isBlockOf(node, ['describe', 'it', 'suite', 'test'])) return false;
  const isSet = (option: Node | undefined): boolean => option?.type === 'Literal' && !!option.value;
  return (
    nodesOfType(node.callee, 'MemberExpression').some((one) => propertyName(one) === 'skip') ||
    node.arguments.some((one) => isSet(propertyValue(one, 'skip')))
  );
}

/** True in a test case or a hook that is skipped. The body of a skipped `describe` itself still runs. */
export const isSkipped = (node: Node): boolean =>
  ancestorsOf(node).some(isSkippedBlock) &&
  ancestorsOf(node).some((one) => isTestCase(one) || isBlockOf(one, ['xit', 'xtest', ...HOOKS]));

/** True for `expect(…)` and `assert(…)`, and for the calls that are chained to them. */
export const isAssertion = (node: Node): boolean =>
  node.type === 'CallExpression' && ['assert', 'expect'].includes(propertyName(rootOf(node)) ?? '');

/** True if a node runs before every test case of its file. */
export function precedesAllCases(node: Node): boolean {
  const cases = callsIn(fileOf(node).sourceCode.ast).filter(isTestCase);
  return functionsAround(node).every(
    (fn) =>
      isCallOf(fn.parent, HOOKS) ||
      (cases.length > 0 && cases.every((each) => ancestorsOf(each).includes(fn))),
  );
}

/** Calls that take an object and the name of the method to observe or replace. */
export const SPIES = ['spyOn', 'spy', 'stub', 'method', 'replace', 'replaceProperty', 'defineProperty'];

/** Calls that make an object on which every method is a stub. */
export const AUTOMOCKS = [
  'createMock',
  'createMockFromModule',
  'createStubInstance',
  'mock',
  'mockDeep',
  'mockObject',
  'stubInterface',
  'useMocker',
];

/** Methods that give a stub its reply for every call. */
export const SETS_REPLY = [
  'callsFake',
  'mockImplementation',
  'mockResolvedValue',
  'mockReturnValue',
  'resolves',
  'returns',
];

/** Matchers of Jest and Vitest on the arguments of a call, each with the number of its own arguments before those. */
export const ARGUMENT_MATCHERS: ReadonlyMap<string, number> = new Map([
  ['lastCalledWith', 0],
  ['nthCalledWith', 1],
  ['toBeCalledWith', 0],
  ['toHaveBeenCalledExactlyOnceWith', 0],
  ['toHaveBeenCalledWith', 0],
  ['toHaveBeenLastCalledWith', 0],
  ['toHaveBeenNthCalledWith', 1],
]);

/** True for Sinon's matchers on arguments, and for the members under which the frameworks record them. */
export const readsArguments = (member: string): boolean =>
  /^(?:(?:always|never)?[cC]alled\w*With\w*|with\w*Args|args|calls|lastCall)$/.test(member);

/** True for a member that configures a stub or reads its calls. */
export const isStubMember = (member: string): boolean =>
  /^(?:mock|called|notCalled$|callCount$|rejects$|getCall)/.test(member) ||
  SETS_REPLY.includes(member) ||
  readsArguments(member);

export interface ModuleMock {
  readonly call: CallExpression;
  /** The path of a file of the project, or else the specifier. */
  readonly module: string;
  /** Null if the framework makes the mock, or takes it from `__mocks__`. */
  readonly factory: Node | null;
  /** True if some of the module's own code may still run. */
  readonly isPartial: boolean;
}

const MOCKS_MODULE = ['mock', 'doMock', 'setMock', 'unstable_mockModule', 'module', 'registerMock'];
const LOADS_ORIGINAL = ['importActual', 'requireActual', 'unmock', 'doUnmock', 'dontMock'];

/** The module that the first argument of a call names, as `'./a'` or as `import('./a')`. */
export function moduleNamedBy({ arguments: [first] }: CallExpression): string | null {
  const specifier = first ? constantTextOf(first.type === 'ImportExpression' ? first.source : first) : null;
  if (!first || specifier === null) return null;
  return projectOf(first).resolve(fileOf(first).path, specifier) ?? specifier;
}

export const listModuleMocks: (program: Node) => ModuleMock[] = recursive(
  (program: Node): ModuleMock[] =>
    callsIn(program).flatMap((call) => {
      const module = isCallOf(call, MOCKS_MODULE) && calledOn(call) ? moduleNamedBy(call) : null;
      if (module === null) return [];
      const factory = call.arguments[1] ? unwrap(call.arguments[1]) : null;
      // Vitest passes `importOriginal` to a factory, and keeps the original with `{ spy: true }`.
      const keepsOriginal = !!factory && (!isFunction(factory) || factory.params.length > 0);
      return { call, module, factory, isPartial: keepsOriginal || !precedesAllCases(call) };
    }),
  [],
);

/** The modules that a file loads in spite of their mocks. */
export const listOriginals = (program: Node): string[] =>
  callsIn(program).flatMap((call) => (isCallOf(call, LOADS_ORIGINAL) ? (moduleNamedBy(call) ?? []) : []));
