/** Finds what a suite puts in the place of the object that a call is made on. */
import { isClientPackage, libraryOfPackage } from 'lockproof-engine/clients';
import { ancestorsOf, contains } from 'lockproof-engine/syntax';
import { calledOn, rootOf, stringValue } from '../../../semantic/ast.js';
import { valuesOf } from '../../../semantic/definitions.js';
import { FILE, IMPORTS } from '../../../semantic/reach.js';
import { moduleNameOf } from '../../../semantic/references.js';
import { fileOf, nodesIn, projectOf, textOf } from '../../../semantic/sources.js';
import { bindingOf, readsOf } from '../../../semantic/variables.js';
import { once } from '../../../support/once.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { foldersAbove } from '../../../workspace/files.js';
import { AUTOMOCKS, callsIn, isCallOf } from './frameworks.js';
import { isMember, nodesNamed, type Member } from './stubs.js';
import type { Suite } from './suite.js';
import { followImports, moduleMockedBy, packageFolderOf, testFilesOf } from './test-files.js';

/** Heuristic: the name of a client, or of a module or type that provides one. */
export const CLIENT_WORD = /redis|valkey|upstash|\bkv\b/i;

/** Packages that imitate a client and run no Lua. */
const FAKES_WITHOUT_LUA = ['fakeredis', 'redis-js', 'redis-mock'];

interface Origin {
  /** The files through which the receiver is imported, or in which it is made. */
  readonly files: ReadonlySet<string>;
  /** False if the receiver is injected, so that any module may provide it. */
  readonly isComplete: boolean;
}

const originOf = once((call: CallExpression): Origin => {
  const { path, project } = fileOf(call);
  const receiver = calledOn(call) ?? call.callee;
  const local = [receiver, rootOf(receiver)].flatMap((node) => valuesOf(node, FILE));
  const imported = local.flatMap((one) =>
    one.kind === 'package' ? (project.resolve(path, one.name) ?? []) : [],
  );
  const made = valuesOf(receiver, IMPORTS).flatMap(({ node }) => (node ? fileOf(node).path : []));
  const leadsToMaker = (file: string): boolean => project.importsOf(file).some((next) => made.includes(next));
  return {
    files: new Set([
      ...followImports(project, imported, leadsToMaker),
      ...made.filter((file) => file !== path),
    ]),
    isComplete: made.length > 0 && valuesOf(receiver, FILE).every(({ kind }) => kind === 'package'),
  };
});

/** True if the receiver of a call comes from a module, which is a path or a package. */
export function providesReceiver(module: string, call: CallExpression): boolean {
  const { files, isComplete } = originOf(call);
  if (files.has(module) || isClientPackage(module)) return true;
  const isResolved = projectOf(call).files.exists(module);
  return (
    (!isComplete || !isResolved) &&
    module !== fileOf(call).path &&
    (libraryOfPackage(module) !== null || CLIENT_WORD.test(moduleNameOf(module)))
  );
}

/** The members with a name in the objects and classes that may stand in for the receiver. */
export const listStandIns = (suite: Suite, call: CallExpression, name: string): Member[] =>
  nodesNamed(suite, name)
    .filter(isMember)
    .filter((member) => {
      if (suite.overridden.some((mock) => contains(mock.call, member))) return false;
      const modules = listModulesMockedWith(suite, member);
      return (
        modules.length === 0 ||
        !originOf(call).isComplete ||
        modules.some((module) => providesReceiver(module, call))
      );
    });

/** The modules whose mock contains a member, or reads the variable around it. */
function listModulesMockedWith({ mocks }: Suite, member: Member): string[] {
  const { path, project } = fileOf(member);
  const declarator = ancestorsOf(member).find((node) => node.type === 'VariableDeclarator');
  const variable = declarator && bindingOf(declarator.id);
  const places = [member, ...(variable ? readsOf(variable) : [])];
  const manual = testFilesOf(member).manualMocks.includes(path) ? moduleMockedBy(project, path) : null;
  return mocks.flatMap(({ call, module }) =>
    module === manual || places.some((place) => contains(call, place)) ? module : [],
  );
}

/** A double whose methods are not written out: an automatic mock, a proxy, or a package without Lua. */
export function findGeneratedDouble(suite: Suite, call: CallExpression): Node | undefined {
  const project = projectOf(call);
  const manual = testFilesOf(call).manualMocks.map((path) => moduleMockedBy(project, path));
  const mocks = suite.mocks.filter(({ module }) => providesReceiver(module, call));
  const isAutomock = (made: CallExpression): boolean =>
    isCallOf(made, AUTOMOCKS) &&
    !suite.mocks.some((mock) => mock.call === made) &&
    (isCallOf(made, ['useMocker']) || CLIENT_WORD.test(textOf(made.parent)));
  return (
    mocks.find(({ factory, module }) => !factory && !manual.includes(module))?.call ??
    mocks
      .flatMap((mock) => nodesIn(mock.call))
      .find((node) => node.type === 'Identifier' && node.name === 'Proxy') ??
    suite.programs.flatMap(callsIn).find(isAutomock) ??
    FAKES_WITHOUT_LUA.flatMap((name) => nodesNamed(suite, name)).find((node) => stringValue(node) !== null)
  );
}

/** The files in `__mocks__` that stand in for a module which provides the receiver. */
export const listManualMocksOf = (call: CallExpression): string[] =>
  testFilesOf(call).manualMocks.filter(
    (path) =>
      foldersAbove(fileOf(call).path).includes(packageFolderOf(projectOf(call), path)) &&
      providesReceiver(moduleMockedBy(projectOf(call), path), call),
  );
