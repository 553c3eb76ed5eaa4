/**
 * Holds every draft to the extent of a safe fix. It gives the project's own state only a value that the project gives it when it holds
 * no lock, and it prints nothing new without a race.
 */
import { propertyName } from 'lockproof-engine/syntax';
import { asEmptyValue, listIdleValues } from '../../project/description/sites/idle-values.js';
import { chainOf, isPaired, withCallers, type Site } from '../../project/description/sites/index.js';
import { searchSites } from '../../project/description/sites/origins.js';
import { listPrecautions } from '../../project/description/sites/precautions.js';
import type { OpenFile } from '../../project/interfaces.js';
import { outcomeAt } from '../../semantic/flow/reply-uses.js';
import { fileOf, nodesIn, nodesOfType } from '../../semantic/sources.js';
import { classOf, functionOf, isOfThis } from '../../semantic/syntax/ast.js';
import { bindingOf } from '../../semantic/syntax/variables.js';
import { closureOf } from '../../support/groups.js';
import type { Node, TSESTree } from '../../support/types.js';
import type { FixRequest } from '../request.js';
import type { FileChange } from '../result.js';
import type { Caveat, Draft } from './draft.js';
import { listCallersOf } from './obligations.js';
import { spanBeforeFix, type Verifiers } from './verify.js';

type Subject = Pick<FixRequest, 'file' | 'lock'>;
type Write = TSESTree.AssignmentExpression | TSESTree.UpdateExpression;

export function verifyExtent(
  subject: Subject,
  draft: Draft,
  verifiers: Verifiers,
  files: readonly FileChange[],
): Caveat[] {
  const writes = files.flatMap((change) => listForeignWrites(change, draft, verifiers));
  const { precautions, requests } = listCallsWithoutLock(subject, draft, verifiers);
  const ofRequests = requests.flatMap(({ call }) => verifiers.forNode(call) ?? []);
  const outputs = [
    ...[...new Set([...verifiers.changed, ...ofRequests])].flatMap((one) => one.findNewOutput() ?? []),
    ...precautions.flatMap((site) => (isSilent(site, verifiers) ? [] : site.call)),
  ];
  return [
    ...writes.map((write): Caveat => ({ change: 'writesState', at: spanBeforeFix(write) })),
    ...outputs.map((site): Caveat => ({ change: 'printsWithoutRace', at: spanBeforeFix(site) })),
  ];
}

/** Go, Java and Python have no search for sites. So each file is run that calls an edited helper, directly or through another. */
export function verifyOutputOfCallers(file: OpenFile, verifiers: Verifiers): Caveat[] {
  const [own] = verifiers.changed;
  const listCallers = (path: string): string[] =>
    ((path === file.path ? file : file.open(path))?.locks().commands ?? [])
      .map(({ command }) => command.callStack)
      .filter((calls) => own && calls.some(own.fixed.isInEditedFunction))
      .flatMap((calls) => calls.flatMap(listCallersOf))
      .filter((caller) => !file.project.isTest(caller));
  return closureOf([file.path], listCallers)
    .flatMap((path) => (path === file.path ? [] : (file.open(path) ?? [])))
    .flatMap((caller) => verifiers.forCaller(caller).findNewOutput() ?? [])
    .map((site): Caveat => ({ change: 'printsWithoutRace', at: spanBeforeFix(site) }));
}

const listWrites = (code: Node): Write[] => [
  ...nodesOfType(code, 'AssignmentExpression'),
  ...nodesOfType(code, 'UpdateExpression'),
];

const targetOfWrite = (write: Write): Node => ('left' in write ? write.left : write.argument);

/** Names a variable or a field alike before and after a fix, because the nodes of a fixed program keep their offsets. */
function identify(state: Node): string {
  if (state.type !== 'MemberExpression') {
    const name = bindingOf(state)?.identifiers[0] ?? state;
    return [propertyName(name), name.range[0]].join();
  }
  return [
    isOfThis(state) ? classOf(state)?.body.range[0] : identify(state.object),
    propertyName(state),
  ].join();
}

/**
 * The assignments that a fix adds to a variable or field of the project, with a value that is none of its idle ones. They stand in
 * branches for a lost lock, which no run of the old code has, so the fixed tree is searched for them.
 */
function listForeignWrites({ path, edits }: FileChange, draft: Draft, verifiers: Verifiers): Write[] {
  const trees = verifiers.treesOf(path);
  if (!trees) return [];
  const copies = draft.edits.filter((edit) => edit.isCopy && edit.path === path);
  return listWrites(trees.after).filter((write) => {
    const [start] = write.range;
    // Inserted code has the fractional offsets below its place.
    const edit = edits.find(({ range }) => range[0] - 1 < start && start < range[1]);
    if (!edit || copies.some(({ range }) => Math.ceil(start) === range[0])) return false;
    const target = targetOfWrite(write);
    const isTarget = (node: Node): boolean =>
      node.type === target.type && identify(node) === identify(target);
    const state = nodesIn(trees.before).find(
      (node) => propertyName(node) === propertyName(target) && isTarget(node),
    );
    // An edit may rewrite or move a write of the project, or turn a declaration into one. The runs compare those.
    const isRewritten = (old: Node): boolean =>
      edits.some(({ range }) => range[0] <= old.range[0] && old.range[0] < range[1]) && isTarget(old);
    if (!state || isOwnLocal(target) || listWrites(trees.before).map(targetOfWrite).some(isRewritten))
      return false;
    const value = write.operator === '=' && asEmptyValue(write.right);
    return !value || !listIdleValues(state).includes(value);
  });
}

const isOwnLocal = (target: Node): boolean =>
  bindingOf(target)?.scope.variableScope.block === functionOf(target);

/** The calls of an edited release that may be made without the lock. They have to be run, even in a file that the fix leaves alone. */
function listCallsWithoutLock(
  { file, lock }: Subject,
  { moved }: Draft,
  { changed: [own] }: Verifiers,
): Record<'precautions' | 'requests', Site[]> {
  if (!lock || !own) return { precautions: [], requests: [] };
  const isEdited = (site: Site): boolean =>
    chainOf(site).some(({ call }) => own.fixed.isInEditedFunction(call));
  const all = searchSites(file, lock);
  // The move of one request leaves a blind command to the others.
  const releases = all.filter(({ use }) => use.role === 'release' && (!moved || use.value));
  return {
    precautions: releases.flatMap((release) => listPrecautions(release, { file, all })).filter(isEdited),
    requests: releases
      .flatMap(listDoubtfulSites)
      .filter((site) => isEdited(site) && !file.project.isTest(fileOf(site.call).path)),
  };
}

/** Where the paths to a release meet their acquire. If the search has found none on a path, any of its callers may have one. */
function listDoubtfulSites(site: Site): Site[] {
  if (site.partners.length > 0) return isOnlyReleaseOfHolder(site) ? [] : [site];
  return isPaired(site) ? (site.helper?.callers ?? []).flatMap(listDoubtfulSites) : withCallers(site);
}

/** True if a request gets here only after its acquire has succeeded, and has no other release. */
const isOnlyReleaseOfHolder = (site: Site): boolean =>
  site.partners.every(
    (acquire) =>
      outcomeAt(site.call, acquire.call) === true &&
      acquire.partners.every((other) => other.call === site.call || other.use.role !== 'release'),
  );

function isSilent({ call, inner, use }: Site, verifiers: Verifiers): boolean {
  // Without the key, a check in the client skips the command.
  const first = inner ? call : (use.guard?.read.call ?? call);
  return verifiers.forNode(call)?.followPrecaution(first) === 'silent';
}
