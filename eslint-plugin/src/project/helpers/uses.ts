/**
 * Answers "who uses this helper?" for the verdict, the baseline, the fixer and the engine. `usesOf` reads only syntax, so the analysis
 * of a file may ask it. `findRun` tells whether a run has followed a use, which takes the analysis of the user's file.
 */
import type { Usage } from 'lockproof-engine';
import { defineScan } from 'lockproof-engine/scans';
import { calledName, childrenOf, functionName, isFunction } from 'lockproof-engine/syntax';
import type { TracedCommand } from '../../locks/index.ts';
import { PROJECT } from '../../semantic/reach.ts';
import { callsByName } from '../../semantic/redis/file.ts';
import { targetOf } from '../../semantic/resolution/definitions.ts';
import { callersOf, findCallers } from '../../semantic/resolution/references.ts';
import { mayRunNamesake } from '../../semantic/resolution/targets.ts';
import {
  fileOf,
  findFile,
  nodesByName,
  nodesIn,
  openProgram,
  spanOf,
  trySearch,
} from '../../semantic/sources.ts';
import { classOf, functionOf, isOfThis } from '../../semantic/syntax/ast.ts';
import { invocationOf, isInvocation } from '../../semantic/syntax/functions.ts';
import { calledAs } from '../../semantic/syntax/place.ts';
import { supertypesOf } from '../../semantic/types/contracts.ts';
import { distinct } from '../../support/groups.ts';
import type { CallExpression, FunctionNode, Node, Span } from '../../support/types.ts';
import { stored } from '../../workspace/stored.ts';
import { modelOf } from '../cache/source-file.ts';
import type { Model } from '../interfaces.ts';
import { listInjectedCalls } from './injected-calls.ts';
import { listFilesNaming } from './naming-files.ts';

/** A call, with the range of the whole call, or another reference. */
export interface HelperUse extends Span {
  /**
   * - `call`: a call that resolves to the helper
   * - `injected`: a call of a parameter or of a registered name that has received it
   * - `namesake`: a call of its name that may run it, such as `ctx.service.lock.take()`
   * - `value`: a place that passes it on
   * - `tableEntry`: its name in a module's object, where a computed key may select it
   */
  readonly kind: 'call' | 'injected' | 'namesake' | 'tableEntry' | 'value';
}

interface HelperUses {
  readonly uses: readonly HelperUse[];
  /** False if a file with the helper's name does not parse, or too many files have it. */
  readonly isComplete: boolean;
  readonly isExported: boolean;
}

/**
 * For a name as common as `run`, a `quick` search reads only the files that also name its module, its class or a lock. Only
 * `withInjected`, which is otherwise quick, follows the helper as a value to its injected calls.
 */
export type Extent = 'exhaustive' | 'quick' | 'withInjected';

/** The uses of a function outside tests. */
export function usesOf(helper: FunctionNode, extent: Extent = 'quick'): HelperUses {
  const file = fileOf(helper);
  const name = calledAs(helper) ?? '';
  const index = name ? listNamed(modelOf(file), file.path, name).indexOf(helper) : -1;
  // An answer is stored under the function's name in the saved file. The verifier also asks about files with a fix in them.
  return index < 0
    ? searchUses(helper, extent)
    : askUses(modelOf(file), file.path, name, String(index), extent);
}

/**
 * The other files that may use a function, under any name.
 * @param onlyCalls leaves out those that are shown not to call it
 */
export function listUserFiles(helper: FunctionNode, { onlyCalls = false } = {}): string[] {
  const { path: home, project } = fileOf(helper);
  const name = calledAs(helper);
  const naming = name ? listFilesNaming(helper, name) : [];
  // Most functions with a lock serve no other file, and so need no search.
  if (naming.length === 0) return [];
  const { uses, isComplete } = usesOf(helper);
  const mayCall = (path: string): boolean =>
    uses.some((use) => use.path === path && (use.kind === 'call' || use.kind === 'namesake')) ||
    (!isComplete && !project.parse(path));
  const resolved = uses.flatMap(({ kind, path }) => (kind === 'namesake' || path === home ? [] : path));
  return [...new Set([...naming, ...resolved])].filter((path) => !onlyCalls || mayCall(path));
}

const askUses = stored(
  'helper uses',
  (model: Model, path: string, name: string, index: string, extent: Extent): HelperUses => {
    const helper = listNamed(model, path, name)[Number(index)];
    return helper ? searchUses(helper, extent) : { uses: [], isComplete: false, isExported: false };
  },
);

const functionsByName = defineScan('functions by name', (program: Node) =>
  Map.groupBy(nodesIn(program).filter(isFunction), calledAs),
);

export function listNamed(model: Model, path: string, name: string | null): readonly FunctionNode[] {
  const file = model.parse(path);
  return file instanceof Error ? [] : (functionsByName(file.sourceCode.ast).get(name) ?? []);
}

function searchUses(helper: FunctionNode, extent: Extent): HelperUses {
  const { path, traits } = fileOf(helper);
  const name = calledAs(helper) ?? '';
  const resolve = () =>
    extent === 'exhaustive' ? findCallers(helper, PROJECT, { isExhaustive: true }) : callersOf(helper);
  const found = traits.language ? null : trySearch(resolve);
  const calls = found ? [...found.calls, ...listCallsInBaseClasses(helper)] : [];
  const unresolved = found?.possible.flatMap((node) => invocationOf(node) ?? []) ?? [];
  const paths = name ? [path, ...listFilesNaming(helper, name)] : [];
  const programs = paths.flatMap((each) => openProgram(helper, each) ?? []);
  // Where the function has escaped, any call of its name may run it. Otherwise, only one of a method that it overrides may.
  const namesakes = programs
    .flatMap((program) => callsByName(program).get(name) ?? [])
    .filter((call) => !calls.includes(call) && !unresolved.includes(call))
    .filter(
      (call) => found?.passedOn.length !== 0 || trySearch(() => mayRunNamesake(call, helper)) !== false,
    );
  const entries = (found ? programs : [])
    .flatMap((program) => nodesByName(program).get(name) ?? [])
    .filter((node) => isTableEntry(node) && targetOf(node) === helper);
  const injected = found && extent === 'withInjected' ? trySearch(() => listInjectedCalls(helper)) : null;
  const describe = (kind: HelperUse['kind'], nodes: readonly Node[]): HelperUse[] =>
    nodes.map((node) => ({ ...spanOf(node), kind }));
  const uses = [
    ...describe('call', calls),
    ...describe('injected', injected ?? []),
    ...describe('namesake', [...unresolved, ...namesakes]),
    ...describe('value', found?.passedOn ?? []),
    ...describe('tableEntry', entries),
  ];
  return {
    uses: distinct(uses, (use) => [use.path, use.range].join()),
    isComplete: found?.unreadable === null,
    isExported: found?.isExported ?? true,
  };
}

function isTableEntry(node: Node): boolean {
  const table = node.type === 'Identifier' ? node.parent.parent : null;
  return (
    table?.type === 'ObjectExpression' && table.parent.type === 'VariableDeclarator' && !functionOf(node)
  );
}

/** A base class's `this.run()` reaches the method that overrides it. */
function listCallsInBaseClasses(fn: FunctionNode) {
  const owner = fn.parent.parent?.type === 'ClassBody' ? classOf(fn) : null;
  return (owner ? supertypesOf(owner) : []).flatMap((type) => callsOnThis(type).get(functionName(fn)) ?? []);
}

const callsOnThis = defineScan('calls on this', (type: Node) =>
  Map.groupBy<string | null, CallExpression>(
    nodesIn(type)
      .filter((node) => node.type === 'CallExpression')
      .filter(({ callee }) => isOfThis(callee)),
    calledName,
  ),
);

/** The innermost node that covers a range. */
export function findNode(root: Node, range: Span['range']): Node {
  // A decorator may stand in front of the `export` whose range should include it.
  const covers = (node: Node): boolean => node.range[0] <= range[0] && range[1] <= node.range[1];
  const leadsThere = (node: Node): boolean =>
    covers(node) ||
    ('decorators' in node && (node.decorators as Node[] | undefined)?.some(covers) === true) ||
    ('declaration' in node && !!node.declaration && leadsThere(node.declaration));
  const child = childrenOf(root).findLast(leadsThere);
  return child ? findNode(child, range) : root;
}

export const nodesOf = (helper: FunctionNode, uses: readonly HelperUse[], only?: HelperUse['kind']): Node[] =>
  uses.flatMap(({ path, range, kind }) => {
    const program = kind === (only ?? kind) && openProgram(helper, path);
    return program ? findNode(program, range) : [];
  });

/** The expressions that are known to call a function or to pass it on. Null if the list is incomplete. */
export function listResolvedReferences(fn: FunctionNode): Node[] | null {
  const [saved, namesake] = listSavedUses(fn);
  const found = findFile(fn) && (saved && !namesake ? saved : usesOf(fn));
  if (!found?.isComplete) return null;
  const calls = nodesOf(fn, found.uses, 'call').filter(isInvocation);
  return [...calls.map(({ callee }) => callee), ...nodesOf(fn, found.uses, 'value')];
}

/** No search finds a function in a file with a fix in it, so its namesakes in the saved file answer for it. */
function listSavedUses(fn: FunctionNode): HelperUses[] {
  const file = findFile(fn);
  const saved = file ? listNamed(modelOf(file), file.path, calledAs(fn) ?? '') : [];
  return (saved.includes(fn) ? [fn] : saved).map((each) => usesOf(each));
}

export const isExported = (fn: FunctionNode): boolean => listSavedUses(fn).some((found) => found.isExported);

export function usageOf(fn: FunctionNode): Usage {
  const [found, file] = [listSavedUses(fn), findFile(fn)];
  const uses = found.flatMap((each) => each.uses).filter(({ kind }) => kind !== 'tableEntry');
  return {
    isUsed: uses.length > 0 || found.some(({ isComplete }) => !isComplete),
    isRunElsewhere: uses.some(({ path }) => path !== file?.path && !!file?.project.isChecked(path)),
  };
}

/** A call through which a run has sent a command. */
interface FollowedCall extends Span {
  /** True if the command's key is a lock, or may be one. */
  readonly isOnLock: boolean;
  /** False if the run has only modelled the call as a command, without entering a function. */
  readonly isEntered: boolean;
}

/** As plain data, this outlives the traces, so the file is not analysed again for another helper. */
export const listFollowedCalls = stored('followed calls', (model: Model, path: string): FollowedCall[] => {
  const file = model.files.mayContainLock(path) ? model.open(path) : null;
  if (!file) return [];
  const { commands, locks, undecided } = file.locks();
  const callsOf = (sent: readonly TracedCommand[], depth = 0): Set<Node> =>
    new Set(sent.flatMap(({ command }) => command.callStack.slice(depth)));
  const onLocks = callsOf([...locks, ...undecided].flatMap((lock) => lock.commands));
  const entered = callsOf(commands, 1);
  return [...callsOf(commands)]
    .filter((call) => call.type === 'CallExpression' && findFile(call)?.sourceCode === file.sourceCode)
    .map((call) => ({ ...spanOf(call), isOnLock: onLocks.has(call), isEntered: entered.has(call) }));
});

export const findRun = (model: Model, { path, range }: Span): FollowedCall | undefined =>
  listFollowedCalls(model, path).find((call) => call.range.join() === range.join());
