/** Finds what a suite puts in the place of the object that a call is made on. */
import { tracked } from 'lockproof-engine/caches';
import { isClientPackage, libraryOfPackage } from 'lockproof-engine/clients';
import { commandSpec } from 'lockproof-engine/commands';
import {
  ancestorsOf,
  contains,
  functionName,
  isFunction,
  isOfType,
  propertyName,
} from 'lockproof-engine/syntax';
import {
  calledOn,
  classOf,
  functionOf,
  isCallOf,
  rootOf,
  stringValue,
} from '../../../semantic/syntax/ast.ts';
import { commandName } from '../../../semantic/redis/commands.ts';
import { select, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { referencesTo } from '../../../semantic/resolution/references.ts';
import { FILE, IMPORTS } from '../../../semantic/reach.ts';
import { moduleNameOf } from '../../../semantic/resolution/references.ts';
import { fileOf, hasNodeOfType, nodesIn, projectOf, textOf } from '../../../semantic/sources.ts';
import { invocationOf } from '../../../semantic/syntax/functions.ts';
import { listMethods, methodsNamed } from '../../../semantic/types/contracts.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { readsOfName } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { foldersAbove } from '../../../workspace/files.ts';
import { AUTOMOCKS, callsIn, CLIENT_WORD, isSkipped, moduleNamedBy, type ModuleMock } from './frameworks.ts';
import { standingOf } from './given-as.ts';
import { isUse, sharedFactoryOf } from './shared-factories.ts';
import { listSpies, membersNamed, nodesNamed, siblingOf, siblingsOf, type Member } from './stubs.ts';
import type { Suite } from './suite.ts';
import {
  followImports,
  isEntry,
  isUsedByApplication,
  listManualMocks,
  moduleMockedBy,
  packageFolderOf,
} from './test-files.ts';

/** Packages that imitate a client and run no Lua. */
const FAKES_WITHOUT_LUA = ['fakeredis', 'redis-js', 'redis-mock'];

interface Origin {
  /** The files through which the receiver is imported, or in which it is made. */
  readonly files: ReadonlySet<string>;
  /** False if the receiver is injected, so that any module may provide it. */
  readonly isComplete: boolean;
}

const originOf = tracked((call: CallExpression): Origin => {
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
  if ((isComplete && isResolved) || module === fileOf(call).path) return false;
  return libraryOfPackage(module) !== null || CLIENT_WORD.test(moduleNameOf(module));
}

/** The members with a name in the doubles that the suite uses, apart from those of a class that the receiver does not have. */
export const listMembersFor = (suite: Suite, call: CallExpression, name: string): Member[] =>
  membersNamed(suite, name).filter((member) => {
    if (isSkipped(member) || suite.overridden.some((mock) => contains(mock.call, member))) return false;
    const factory = sharedFactoryOf(member);
    if (factory !== null && !nodesNamed(suite, factory).some(isUse)) return false;
    return standingOf(suite, member, call) !== 'other';
  });

/** Those of them that may stand in for a client. */
export const listStandIns = (suite: Suite, call: CallExpression, name: string): Member[] =>
  listMembersFor(suite, call, name)
    .filter(mayBeOfClient)
    .filter((member) => {
      const modules = listModulesMockedWith(suite, member);
      if (!modules.some((module) => providesReceiver(module, call)) && replacesSender(suite, member, call))
        return false;
      if (modules.length === 0 && isOtherBackend(suite, member, call)) return false;
      if (modules.length === 0 || !originOf(call).isComplete) return true;
      return modules.some((module) => providesReceiver(module, call));
    });

/** True in a store that the application ships beside Redis, if the receiver is made elsewhere and the suite does not replace it. */
function isOtherBackend(suite: Suite, member: Member, call: CallExpression): boolean {
  const name = propertyName(calledOn(call) ?? call.callee);
  const { files, isComplete } = originOf(call);
  return (
    isComplete &&
    !files.has(fileOf(member).path) &&
    isUsedByApplication(member) &&
    name !== null &&
    listSpies(suite, name).length === 0 &&
    !nodesNamed(suite, name).some(({ type }) => type === 'Property')
  );
}

/** False for the `del` of `{ list, create, del }`: its object has further methods, but no other command of Redis. */
function mayBeOfClient(member: Member): boolean {
  // The double of a pipeline has the client's commands too.
  if (siblingOf(member, 'exec') && !siblingOf(member, 'multi') && !siblingOf(member, 'pipeline'))
    return false;
  const others = siblingsOf(member).filter((each) => each !== member);
  return (
    others.length === 0 ||
    others.some((each) => commandSpec(commandName(propertyName(each) ?? ''))) ||
    CLIENT_WORD.test(textOf(statementOf(member) ?? member))
  );
}

/**
 * True in a double of the class that makes the call, such as `{ withLock, get, del }`. It stubs the calling method, which no client has,
 * and has nothing that the class lacks. A suite that makes or calls the real one, or a factory that makes it, may still give it that double
 * as its client.
 */
function replacesSender(suite: Suite, member: Member, call: CallExpression): boolean {
  const [owner, receiver] = [classOf(call), calledOn(call)];
  if (!owner?.id || !receiver || isOfType(receiver, 'ThisExpression', 'Super')) return false;
  const method = listMethods(owner).find((one) => contains(one, call));
  const name = method && functionName(method);
  if (!name || commandSpec(commandName(name)) || !siblingOf(member, name)) return false;
  const isMade = (node: Node): boolean =>
    node.type === 'Identifier' && (!!invocationOf(node) || node.parent.type === 'ArrayExpression');
  return (
    siblingsOf(member).every((one) => methodsNamed(owner, propertyName(one)).length > 0) &&
    select(valuesOf(receiver, IMPORTS), name, IMPORTS).every(({ node }) => !node || !isFunction(node)) &&
    !nodesNamed(suite, owner.id.name).some(isMade) &&
    !referencesTo(owner).some((node) => invocationOf(node)?.arguments.length && functionOf(node)) &&
    !nodesNamed(suite, name).some(invocationOf)
  );
}

/** The modules whose mock contains a member, or reads the variable around it. */
export function listModulesMockedWith({ mocks }: Suite, member: Member): string[] {
  const { path, project } = fileOf(member);
  const declarator = ancestorsOf(member).find((node) => node.type === 'VariableDeclarator');
  const places = [member, ...readsOfName(declarator?.id)];
  const manual = listManualMocks(project).includes(path) ? moduleMockedBy(project, path) : null;
  return mocks.flatMap(({ call, module }) =>
    module === manual || places.some((place) => contains(call, place)) ? module : [],
  );
}

/** A double whose methods are not written out: an automatic mock, a proxy, or a package without Lua. */
export function findGeneratedDouble(
  suite: Pick<Suite, 'mocks' | 'programs'>,
  call: CallExpression,
): Node | undefined {
  const project = projectOf(call);
  const manual = listManualMocks(project).map((path) => moduleMockedBy(project, path));
  const mocks = suite.mocks.filter(({ module }) => providesReceiver(module, call));
  const isAutomock = (made: CallExpression): boolean =>
    isCallOf(made, AUTOMOCKS) &&
    moduleNamedBy(made) === null &&
    (isCallOf(made, ['useMocker']) || CLIENT_WORD.test(textOf(made.parent)));
  // A test may inject a proxy that it makes anywhere.
  const injecting = originOf(call).isComplete
    ? []
    : suite.programs.filter((program) => isEntry(project, fileOf(program).path));
  return (
    mocks.find(({ factory, module }) => !factory && !manual.includes(module))?.call ??
    [...mocks.map((mock) => mock.call), ...injecting]
      .flatMap(nodesIn)
      .find((node) => node.type === 'Identifier' && node.name === 'Proxy') ??
    suite.programs.flatMap(callsIn).find(isAutomock) ??
    FAKES_WITHOUT_LUA.flatMap((name) => nodesNamed(suite, name)).find((node) => stringValue(node) !== null)
  );
}

/** The files in `__mocks__` that stand in for a module which provides the receiver. */
export const listManualMocksOf = (call: CallExpression): string[] =>
  listManualMocks(projectOf(call)).filter(
    (path) =>
      foldersAbove(fileOf(call).path).includes(packageFolderOf(projectOf(call), path)) &&
      providesReceiver(moduleMockedBy(projectOf(call), path), call),
  );

/** True for a mock of `crypto` that does not keep the module's other functions. */
export const mocksCrypto = ({ module, call }: ModuleMock): boolean =>
  (module === 'crypto' || module === 'node:crypto') && !hasNodeOfType(call, 'SpreadElement');
