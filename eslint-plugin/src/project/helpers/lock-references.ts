/**
 * Follows the uses of a helper outwards, through each function that locks on behalf of its callers, whether or not a run does:
 *
 *     withLock(name, work)    ←    Locked(name), which wraps a method in it    ←    @Locked('refund') refund() {}
 *
 * `refund` has its own key and its own work, so the search ends there. Its callers add no lock.
 */
import { hasTrait, linkFile, type Helper } from 'lockproof-engine';
import { ancestorsOf, contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { hasLockWord, isReleaseName } from 'lockproof-engine/vocabulary';
import { findForwardedInput, findOptionalToken } from '../../semantic/redis/optional-token.ts';
import { callersOf, moduleNameOf, referencesTo } from '../../semantic/resolution/references.ts';
import { mayName, mayRunNamesake } from '../../semantic/resolution/targets.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import { fileOf, findFile, nodesIn, spanOf, trySearch } from '../../semantic/sources.ts';
import { evaluateString, keyPatternOf } from '../../semantic/strings/evaluate.ts';
import { findAnnotation } from '../../semantic/syntax/annotations.ts';
import {
  calledOn,
  calleeName,
  classOf,
  functionOf,
  functionsAround,
  isCallback,
  isCallOf,
  isClass,
  propertyValuesOf,
  unwrap,
} from '../../semantic/syntax/ast.ts';
import {
  activationOf,
  asParameter,
  chainedCall,
  invocationOf,
  isInvocation,
  isResult,
  resultsOf,
} from '../../semantic/syntax/functions.ts';
import { argumentFor, inputOf, type Input } from '../../semantic/syntax/inputs.ts';
import { calledAs, placeOf } from '../../semantic/syntax/place.ts';
import { bindingOf } from '../../semantic/syntax/variables.ts';
import { closureOf, getOrInsert } from '../../support/groups.ts';
import type { CallExpression, FunctionNode, Node } from '../../support/types.ts';
import { isScript } from '../../workspace/languages.ts';
import { stored } from '../../workspace/stored.ts';
import { firstFileOf } from '../cache/keys.ts';
import type { Model } from '../interfaces.ts';
import type { Finding, HelperReference } from '../records/index.ts';
import { askExporters, helpersReceivedBy } from './providers.ts';
import { findNode, findRun, listNamed, nodesOf, usesOf, type Extent } from './uses.ts';
import { targetOf } from '../../semantic/resolution/definitions.ts';
import { FILE, IMPORTS } from '../../semantic/reach.ts';
import { listSignatures, subtypesOf } from '../../semantic/types/contracts.ts';
import { QueryBudgetError } from '../../semantic/budget.ts';
import { recoverFrom } from '../../workspace/errors.ts';

export interface LockReference extends HelperReference {
  /** Set if it leads to the finding only by taking the lock around it, as when the finding is a wrapper's call of its work. */
  readonly onlyTakesLock?: true;
}

/**
 * The references whose locks may get two holders through a finding.
 * @param among the files to list them in. Each that has one is analysed, since a run may show that its key is no lock.
 */
export function listLockReferences(
  model: Model,
  { path, range, messageId }: Pick<Finding, 'messageId' | 'path' | 'range'>,
  among: ReadonlySet<string>,
): LockReference[] {
  if (hasTrait(messageId, 'keepsExclusion') || !isSearched(model, path)) return [];
  const all = model.store('fixed', `lock references ${range.join()}`, path, () => {
    const file = model.parse(path);
    if (file instanceof Error) return [];
    const site = findNode(file.sourceCode.ast, range);
    const token = trySearch(() => findOptionalToken(site));
    const { references } = followOutwards(model, [site], token);
    const acquires = token || hasTrait(messageId, 'ofCommand') ? [] : listAcquiresAround(model, site);
    const further = [...followOutwards(model, acquires, null).references].filter(
      ([node]) => !references.has(node),
    );
    return [
      ...describeReferences(model, references),
      ...describeReferences(model, new Map(further)).map((each) => ({
        ...each,
        onlyTakesLock: true as const,
      })),
    ];
  });
  return all.filter((reference) => {
    if (!among.has(reference.path)) return false;
    const run = findRun(model, reference);
    return !run?.isEntered || run.isOnLock;
  });
}

/** The files that may use a named function of a module or one of its helpers, and the names by which a new one would. It takes no run. */
export const findReach = stored('reach of helpers', (model: Model, path: string, name: string) => {
  const file = isSearched(model, path) ? model.parse(path) : null;
  if (!file || file instanceof Error) return { files: [], names: [] };
  const own = listPrescanned(model, file.sourceCode.ast)
    .map(({ node }) => node)
    .filter(isFunction);
  const bodies = [...listNamed(model, path, name || null), ...own].map(({ body }) => body);
  const { references, helpers } = followOutwards(model, bodies, null);
  return {
    files: [...new Set(Array.from(references.keys(), (node) => fileOf(node).path))],
    names: Array.from(helpers, (helper) => calledAs(helper) ?? moduleNameOf(fileOf(helper).path)),
  };
});

/** The acquires of the innermost function around a site that has any. A function without one takes those of its callers in the file. */
function listAcquiresAround(model: Model, site: Node): Node[] {
  const { path, sourceCode } = fileOf(site);
  const acquires = (model.open(path)?.locks().locks ?? [])
    .flatMap(({ commands }) => commands)
    .flatMap(({ command, effect }) => (effect.keyState?.acquire === command ? command.callStack : []))
    .filter((call) => findFile(call)?.path === path)
    .map((call) => findNode(sourceCode.ast, call.range));
  const listOwn = (node: Node): Node[] =>
    functionsAround(node)
      .map((fn) => acquires.filter((call) => contains(fn, call)))
      .find((own) => own.length > 0) ?? [];
  const listCalls = (node: Node): Node[] =>
    listOwn(node).length > 0 ? [] : functionsAround(node).flatMap((fn) => callersOf(fn, FILE).calls);
  return [...new Set(closureOf([site], listCalls).flatMap(listOwn))];
}

const isSearched = (model: Model, path: string): boolean => isScript(path) && model.settingsFor(path).imports;

/** @param token the optional input with which a call escapes the defect */
function followOutwards(model: Model, sites: readonly Node[], token: Input | null) {
  const helpers = new Set<FunctionNode>();
  const references = new Map<Node, FunctionNode>();
  const visit = (site: Node, input: Input | null, isWrapper: boolean): void => {
    for (const fn of functionsAround(site).filter(isCalledByName)) {
      if (onlyReceivesHelper(fn, site)) continue;
      const isReturned = resultsOf(fn).some((result) =>
        isWrapper ? contains(result, site) : wrapsMiddleware(result, site),
      );
      const makesWrapper = isReturned || handsOutFunction(fn) || isNestHook(fn);
      if (helpers.has(fn)) continue;
      const isHelper = makesWrapper || runsGivenWork(fn) || !!roleOf(model, fn);
      const uses = isHelper
        ? listUses(model, fn, 'withInjected').flatMap((each) => [each, ...listUsesOfProduct(fn, each)])
        : listSuppliers(model, fn, site);
      if (isHelper || uses.length > 0) helpers.add(fn);
      for (const use of uses) {
        const takesToken = input?.fn === fn && isInvocation(use);
        const forwarded = takesToken ? findForwardedInput(input, use) : null;
        const lacksToken = !takesToken || argumentFor(input, use) === 'omitted';
        if (lacksToken) references.set(use, fn);
        if (lacksToken || forwarded) visit(use, forwarded, makesWrapper);
      }
    }
  };
  for (const site of sites) visit(site, token, false);
  return { helpers, references };
}

/** True for `retry(step)` and `ship({ take })` around the call of that input. It is not their work, so their callers add no lock. */
function onlyReceivesHelper(fn: FunctionNode, site: Node): boolean {
  const input = isInvocation(site) && site.callee.type === 'Identifier' ? inputOf(site.callee) : null;
  return (
    input?.fn === fn && (input.option === null || listWorkInputs(fn).every(({ option }) => option !== null))
  );
}

function listUses(model: Model, helper: FunctionNode, extent: Extent = 'quick'): Node[] {
  const owner = isNestHook(helper) && classOf(helper);
  if (owner) return (trySearch(() => referencesTo(owner)) ?? []).filter(isAppliedByNest);
  const uses = usesOf(helper, extent).uses.filter(({ kind }) => kind !== 'tableEntry');
  return uses.flatMap((use) =>
    nodesOf(helper, [use])
      .filter((node) =>
        use.kind === 'namesake'
          ? node.type === 'CallExpression' && trySearch(() => isLikelyCallOf(model, helper, node))
          : !contains(helper, node) && node.parent?.type !== 'TSTypeQuery',
      )
      // A run knows `withLock.call(…)` by the whole call.
      .map((node) => (use.kind === 'value' ? (chainedCall(node) ?? node) : node)),
  );
}

/** After `const locked = createWrapper(options)`, `traced(withLock)` or `withLock.bind(locks)`, each use of `locked` takes a lock. */
function listUsesOfProduct(helper: FunctionNode, use: Node): Node[] {
  const call = isInvocation(use) ? use : use.parent;
  if (call?.type !== 'CallExpression' || call.parent.type !== 'VariableDeclarator') return [];
  const takesWork = (made: Node): boolean =>
    isFunction(made) && (handsOutFunction(made) || runsGivenWork(made));
  const lacksArguments =
    calleeName(call) === 'bind' ? call.arguments.length <= helper.params.length : call !== use;
  if (!lacksArguments && !resultsOf(helper).some((result) => takesWork(resolve(result)))) return [];
  return (trySearch(() => referencesTo(call)) ?? []).map((node) => invocationOf(node) ?? node);
}

/**
 * The places that give a function the work which it does within a site, as a method: a subclass for an abstract `this.run()`, and
 * a call with `{ run() { … } }` for `job.run()`.
 */
function listSuppliers(model: Model, fn: FunctionNode, site: Node): Node[] {
  const owner = classOf(fn);
  return nodesIn(site).flatMap((call): Node[] => {
    if (call.type !== 'CallExpression' || call === site) return [];
    if (
      owner &&
      calledOn(call)?.type === 'ThisExpression' &&
      listSignatures(owner, calleeName(call)).length > 0
    )
      return (trySearch(() => subtypesOf(owner)) ?? [])
        .filter(isClass)
        .flatMap(({ superClass }) => superClass ?? []);
    const input = inputOf(call.callee);
    if (input?.fn !== fn) return [];
    return listUses(model, fn)
      .filter(isInvocation)
      .filter((use) => {
        const given = argumentFor(input, use);
        return typeof given !== 'string' && isFunction(resolve(given));
      });
  });
}

/** NestJS calls these methods itself, for each handler that names their class in a decorator. */
const isNestHook = (fn: FunctionNode): boolean => ['canActivate', 'intercept'].includes(calledAs(fn) ?? '');

const isAppliedByNest = (node: Node): boolean =>
  ancestorsOf(node).some((call) => isCallOf(call, ['UseGuards', 'UseInterceptors']));

/** True for `asyncHandler(async (request, response, next) => …)` around a site. */
const wrapsMiddleware = (call: Node, site: Node): boolean =>
  call.type === 'CallExpression' &&
  call.arguments.some(
    (each) =>
      isFunction(each) && (contains(each, site) || site === functionOf(call)?.body) && runsGivenWork(each),
  );

/**
 * Heuristic for a receiver that a framework supplies. `ctx.service.gate.take()` names the helper's module or class. `req.locks.take()`
 * and `ctx.withLock()` name a lock, which is enough if no other module has such a helper. `door.lock()` does neither.
 */
function isLikelyCallOf(model: Model, helper: FunctionNode, call: CallExpression): boolean {
  if (mayRunNamesake(call, helper)) return true;
  if (!mayName(call.callee, helper)) return false;
  const { path } = fileOf(helper);
  const [receiver, name] = [calledOn(call), calleeName(call) ?? ''];
  const field = receiver && bindingOf(receiver)?.identifiers[0]?.parent;
  const written = (
    receiver ? [unwrap(receiver), field?.type === 'Property' ? field : resolve(receiver)] : []
  ).flatMap(
    (node) => propertyName(node.type === 'CallExpression' ? (node.arguments[0] ?? node.callee) : node) ?? [],
  );
  const owners = [moduleNameOf(path), classOf(helper)?.id?.name ?? []].flat().map(lettersOf);
  if (written.some((word) => owners.includes(lettersOf(word)))) return true;
  const namesLock = written.some(hasLockWord) || (hasLockWord(name) && name !== lettersOf(name));
  const methods = model.helpers.exportedBy(path).map((each) => each.name);
  const hasRival = [name, ...(roleOf(model, helper) === 'release' ? methods : [])].some((method) =>
    askExporters(model, firstFileOf(model, path), method).some((other) => other !== path),
  );
  return namesLock && !hasRival;
}

const lettersOf = (name: string): string => name.toLowerCase().replace(/[._-]/g, '');

const isCalledByName = (fn: FunctionNode): boolean =>
  fn.parent.type === 'ExportDefaultDeclaration' ||
  (calledAs(fn) !== null && !isResult(fn) && !replacesMethod(fn));

/** True for the function of `descriptor.value = function () {}`. */
const replacesMethod = ({ parent }: Node): boolean =>
  parent?.type === 'AssignmentExpression' &&
  parent.left.type === 'MemberExpression' &&
  (parent.left.computed || propertyName(parent.left) === 'value') &&
  !!asParameter(parent.left.object);

/** True for a decorator, and for a factory of decorators, middleware or route handlers. */
const handsOutFunction = (fn: FunctionNode): boolean =>
  resultsOf(fn).some((result) => isFunction(resolve(result))) ||
  nodesIn(fn.body).some(
    (node) => replacesMethod(node) && functionOf(node) === fn && isFunction(resolve(node)),
  );

const runsGivenWork = (fn: FunctionNode): boolean => listWorkInputs(fn).length > 0;

/**
 * The inputs that a function calls, or hands to one that does. A handler's `next(error)` and a callback's `done(null, result)` only end
 * its own work.
 */
const listWorkInputs = (fn: FunctionNode, { followsCalls = true } = {}): Input[] =>
  nodesIn(fn.body).flatMap((call) => {
    if (call.type !== 'CallExpression') return [];
    const findOwn = (node: Node | null | undefined): Input | null => {
      const input = node?.type === 'Identifier' ? inputOf(node) : null;
      return input?.fn === fn ? input : null;
    };
    const work = ['apply', 'call'].includes(calleeName(call) ?? '') ? calledOn(call) : call.callee;
    const called = work && (!isCallback(work) || call.arguments.length === 0) && findOwn(work);
    if (called) return called;
    const target = followsCalls && call.arguments.some(findOwn) && targetOf(call.callee, IMPORTS);
    return (target ? listWorkInputs(target, { followsCalls: false }) : []).flatMap(
      ({ index, option }) => (option === null ? findOwn(call.arguments[index]) : null) ?? [],
    );
  });

function listPrescanned(model: Model, node: Node): ReturnType<typeof linkFile>['helpers'] {
  const file = fileOf(node);
  return linkFile(
    { path: file.path, program: file.sourceCode.ast },
    {
      helpersOf(from, specifier) {
        const module = model.workspace.resolver.resolve(from, specifier);
        return module === null ? [] : model.helpers.exportedBy(module);
      },
      helpersReceivedBy: () => helpersReceivedBy(model, file),
      names: file.settings,
      annotationAt: findAnnotation,
    },
  ).helpers;
}

/** The prescan knows a release only in a file that also has an acquire. */
const roleOf = (model: Model, fn: FunctionNode): Helper['role'] | null =>
  listPrescanned(model, fn).find(({ node }) => node === fn)?.role ??
  (isReleaseName(calledAs(fn)) ? 'release' : null);

function describeReferences(model: Model, references: ReadonlyMap<Node, FunctionNode>): HelperReference[] {
  const firstReleases = new Map<Node, Node>();
  return Array.from(references, ([node, helper]) => {
    const { path, lines } = fileOf(node);
    const isRelease = roleOf(model, helper) === 'release';
    return {
      ...lines.locate(path, node.range),
      keyPattern: recoverFrom(QueryBudgetError, null, () => findGivenKey(node)),
      within: placeOf(node).names[0] ?? findDeclaredName(node),
      anchor: spanOf(isRelease ? getOrInsert(firstReleases, activationOf(node), () => node) : node),
    };
  });
}

/** The pattern of the first string that a call passes, as an argument or as an option. */
function findGivenKey(node: Node): string | null {
  const [first] = isInvocation(node) ? node.arguments : [];
  const operands = first ? [first, ...propertyValuesOf(first)] : [];
  return (
    operands.map((each) => keyPatternOf(evaluateString(each))).find((pattern) => /\p{L}/u.test(pattern)) ??
    null
  );
}

/** The decorated method, or the `POST` of `const POST = locked(…)`. */
function findDeclaredName(node: Node): string | null {
  const holder = functionOf(node) ? null : ancestorsOf(node).find((each) => 'key' in each || 'id' in each);
  return holder ? propertyName('id' in holder && holder.id ? holder.id : holder) : null;
}
