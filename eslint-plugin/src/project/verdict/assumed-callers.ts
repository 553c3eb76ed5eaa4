/** An assumption about callers or releases needs a project that has none. One that exists, and that no run has followed, is a gap. */
import { BASES, callStack, isStartedSideBySide, registersExitHook, type BasisName } from 'lockproof-engine';
import { ID_FUNCTIONS } from 'lockproof-engine/generators';
import { ancestorsOf, boundNames, contains, functionName, isFunction } from 'lockproof-engine/syntax';
import type { FileLock } from '../../locks/index.ts';
import { recursive } from '../../semantic/recursive.ts';
import { calleeName, parentOf } from '../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../semantic/effects/built-ins.ts';
import { targetOf } from '../../semantic/resolution/definitions.ts';
import { isOptional, isResult, parametersOf } from '../../semantic/syntax/functions.ts';
import { fileOf, locate, nodesIn } from '../../semantic/sources.ts';
import { mayRunNamesake } from '../../semantic/resolution/targets.ts';
import { bindingOf, readsOf } from '../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../support/types.ts';
import { basename } from '../../workspace/files.ts';
import {
  findRun,
  listFollowedCalls,
  listResolvedReferences,
  listUserFiles,
  nodesOf,
  usesOf,
  type HelperUse,
} from '../helpers/uses.ts';
import type { OpenFile } from '../interfaces.ts';
import type { Gap } from '../records/index.ts';
import { modelOf } from '../cache/source-file.ts';
import { listCallerFiles, locksThrough } from '../helpers/token-callers.ts';
import { findUseOfHandle } from './handle-uses.ts';

/** Finds the code, or the path of the file, that speaks against an assumption. */
type Search = (file: OpenFile, lock: FileLock) => Node | string | undefined;

const SEARCHES: readonly (readonly [assumed: readonly BasisName[], search: Search, gap: BasisName])[] = [
  [['callerReleases'], findUnfollowedHolder, 'holderNotFollowed'],
  [['callerReleases'], findReleaseAtExit, 'releasedAtExit'],
  [['leftToExpire'], findUseOfHandle, 'handleNotFollowed'],
  [['callerToken', 'objectPerRequest'], findUnfollowedFile, 'callerNotFollowed'],
  [['releaseOnly'], findCallWithoutToken, 'releaseNotFollowed'],
  [['singleHolder'], findPool, 'overlapNotFollowed'],
  [['calledOnce'], findUnawaitedUse, 'overlapNotFollowed'],
];

export const listContradictions = (file: OpenFile, lock: FileLock): Gap[] =>
  SEARCHES.flatMap(([assumed, search, kind]) => {
    const basis = lock.bases.find(({ name }) => assumed.includes(name));
    const found = basis && search(file, lock);
    const location = found && locate(lock.acquire?.call ?? basis.site);
    if (!location) return [];
    return {
      ...location,
      kind,
      message: `${BASES[kind][file.settings.language]} (${namePlace(found, file)})`,
    };
  });

/** Such as `refresh(), cache.js`. A stored message cannot name a line, which an edit may move. */
function namePlace(place: Node | string, file: OpenFile): string {
  if (typeof place === 'string') return basename(place);
  const name = ancestorsOf(place).filter(isFunction).map(functionName).findLast(Boolean);
  return `${name ? `${name}(), ` : ''}${basename(locate(place)?.path ?? file.path)}`;
}

/** A helper may leave its token to its callers, as long as the analysis of each caller's file reaches the helper's acquire. */
function findUnfollowedFile(file: OpenFile, lock: FileLock): string | undefined {
  const acquire = lock.acquire?.call;
  if (!acquire) return undefined;
  // A method that is given the token depends on its own callers, and not on those of the factory that returns it.
  const token = lock.commands[0]?.effect.keyState?.value;
  const receiver = ancestorsOf(acquire)
    .filter(isFunction)
    .findLast(({ params }) => token?.kind === 'unknown' && params.flatMap(boundNames).includes(token.name));
  const helper = receiver && functionName(receiver) ? receiver : undefined;
  return listCallerFiles(file, lock, helper).find((path) => !locksThrough(acquire, file, path));
}

/** A worker's loop is assumed to run once in a process. Another file may start it several times. */
function findPool(file: OpenFile, lock: FileLock): string | undefined {
  const { acquire } = lock;
  const loop = acquire && !acquire.pattern?.includes('*') && ancestorsOf(acquire.call).findLast(isFunction);
  if (!loop) return undefined;
  return listCallerFiles(file, lock).find((path) => {
    const program = file.project.parse(path)?.sourceCode.ast;
    return program && isStartedSideBySide(loop, program);
  });
}

/** A use of a function that returns with the lock held, and leaves the work to its caller. */
function findUnfollowedHolder(file: OpenFile, lock: FileLock): Node | undefined {
  if (lock.lifetime !== 'section' || lock.isKept) return undefined;
  const helpers = file.locks().analysis.bases.flatMap((basis) => {
    const isOpen = basis.name === 'callerReleases' && lock.bases.includes(basis);
    return (isOpen ? callStack(basis.keyState.acquire).findLast(({ fn }) => fn)?.fn : null) ?? [];
  });
  const open = new Set(helpers);
  for (const helper of open)
    for (const use of listUnfollowedUses(file, helper)) {
      if (isRetryOf(helper, use)) continue;
      const caller = ancestorsOf(use).find(isFunction);
      // A function that only passes the reply on leaves the lock to its own callers.
      if (caller && isResult(use)) open.add(caller);
      else if (!caller || !acquiresInRun(caller, file)) return use;
    }
  return undefined;
}

/** True for a call in the helper itself, or in a function that it calls. Only a refused request makes it. */
function isRetryOf(helper: FunctionNode, use: Node): boolean {
  const around = ancestorsOf(use).filter(isFunction);
  const callsBack = (node: Node): boolean =>
    node.type === 'CallExpression' &&
    around.some((fn) => functionName(fn) === calleeName(node) && targetOf(node.callee) === fn);
  return around.includes(helper) || nodesIn(helper).some(callsBack);
}

/** True if a run has taken a lock in this function. A call that it has not made is then a further attempt. */
const acquiresInRun = (fn: Node, file: OpenFile): boolean =>
  (file.open(fileOf(fn).path)?.locks().locks ?? [])
    .flatMap(({ commands }) => commands)
    .some(
      ({ command, effect }) =>
        effect.kind === 'acquire' && command.callStack.some((call) => contains(fn, call)),
    );

/** True for code that only an exit hook leads to. */
const isOnlyAtExit = recursive((node: Node): boolean => {
  if (ancestorsOf(node).some(registersExitHook)) return true;
  const fn = ancestorsOf(node).findLast(isFunction);
  const references = (fn && listResolvedReferences(fn)) ?? [];
  return references.length > 0 && references.every((each) => isOnlyAtExit(each));
}, false);

/** A request that has done its work cannot leave the release to code that runs only when the process ends. */
function findReleaseAtExit(file: OpenFile, { isKept, releases, elsewhere }: FileLock): Node | undefined {
  const mayBe = isKept && elsewhere === null && file.facts().calls.some(registersExitHook);
  return mayBe && releases.every(({ call }) => isOnlyAtExit(call)) ? releases[0]?.call : undefined;
}

/** A call of a release that omits an argument, or makes a new token, cannot pass the token of an acquire. */
function findCallWithoutToken(
  file: OpenFile,
  { releases: [release], elsewhere }: FileLock,
): Node | undefined {
  const helper = release && elsewhere === null && ancestorsOf(release.call).find(isFunction);
  if (!helper) return undefined;
  const sent = nodesIn(release.call).flatMap((node) => (node.type === 'Identifier' ? node.name : []));
  const isNewId = (node: Node): boolean =>
    node.type === 'CallExpression' && ID_FUNCTIONS.has(qualifiedNameOf(node.callee) ?? '');
  const lacksToken = ({ arguments: given }: CallExpression): boolean =>
    parametersOf(helper).some((parameter, index) => {
      const argument = given[index] ?? given.find(({ type }) => type === 'SpreadElement');
      const isSent = parameter.type === 'Identifier' && sent.includes(parameter.name);
      return isSent && (argument ? isNewId(argument) : !isOptional(parameter));
    });
  return listUnfollowedUses(file, helper, (use) => use.type === 'CallExpression' && lacksToken(use))[0];
}

/** A function of the project that is given the callback has to wait for each call of it, or two may overlap. */
function findUnawaitedUse(_: OpenFile, { bases }: FileLock): Node | undefined {
  const call = bases.find(({ name }) => name === 'calledOnce')?.site;
  const runner = call?.type === 'CallExpression' && targetOf(call.callee);
  const parameter = runner && parametersOf(runner)[call.arguments.findIndex(isFunction)];
  const callback = parameter && bindingOf(parameter);
  return (callback ? readsOf(callback) : []).find(
    ({ parent }) => parent?.type === 'CallExpression' && !WAITS.has(parentOf(parent)?.type),
  );
}

const WAITS = new Set<string | undefined>(['AwaitExpression', 'ReturnStatement']);

/**
 * The calls of a function through which no run has sent a command, and the places that pass it on in a file without any command.
 * @param isWanted is asked first, so that a file without such a use needs no analysis
 */
function listUnfollowedUses(
  file: OpenFile,
  helper: FunctionNode,
  isWanted: (use: Node) => boolean = () => true,
): Node[] {
  const name = functionName(helper);
  if (!name || file.language) return [];
  const model = modelOf(file);
  const files = [fileOf(helper).path, ...listUserFiles(helper).filter(model.files.isApplicationCode)];
  const isUnfollowed = (use: HelperUse, node: Node): boolean =>
    node.type === 'CallExpression'
      ? !findRun(model, use) && mayRunNamesake(node, helper)
      : (use.kind === 'tableEntry' || isPassedOn(node)) &&
        listFollowedCalls(model, use.path).length === 0 &&
        !model.helpers.hasHelper(use.path, name);
  return usesOf(helper)
    .uses.filter(({ path }) => files.includes(path))
    .flatMap((use) => nodesOf(helper, [use]).filter((node) => isWanted(node) && isUnfollowed(use, node)));
}

/** True for a name that is an item of a list, or an argument of a function of the project. */
const isPassedOn = ({ type, parent }: Node): boolean =>
  type === 'Identifier' &&
  (parent.type === 'CallExpression' ? !!targetOf(parent.callee) : parent.type === 'ArrayExpression');
