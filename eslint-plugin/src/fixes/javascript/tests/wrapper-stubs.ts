/** Finds the stubs of a general wrapper whose call the fix replaces, and says what each of them needs. */
import { commandSpec } from 'lockproof-engine/commands';
import { ancestorsOf, isFunction, propertyName } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import { listMembersFor, listModulesMockedWith } from '../../../project/description/tests/doubles.ts';
import { callsIn, isSkipped } from '../../../project/description/tests/frameworks.ts';
import { standingOf } from '../../../project/description/tests/given-as.ts';
import { isListedName } from '../../../project/description/tests/listed-names.ts';
import {
  expectedArguments,
  isMember,
  listSpies,
  listStubUses,
  nodesNamed,
  siblingOf,
  siblingsOf,
  stubNamesOf,
  type Member,
} from '../../../project/description/tests/stubs.ts';
import type { Suite } from '../../../project/description/tests/suite.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { commandName } from '../../../semantic/redis/commands.ts';
import { targetsOf } from '../../../semantic/resolution/targets.ts';
import { fileOf, sourceOf, textOf } from '../../../semantic/sources.ts';
import { calledOn, calleeName, functionOf } from '../../../semantic/syntax/ast.ts';
import { methodsNamed, ownerOf } from '../../../semantic/types/contracts.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { caveatAt, caveatAtStub, type Caveat } from '../../draft/index.ts';
import { findClientText } from '../command/client.ts';
import { matchOwnRelease } from '../wrapper/own-release.ts';
import { mayDescribe } from './assertions.ts';
import type { ChangedUse } from './change.ts';
import { findForwarder, forwardsAsBefore, writeForwarder } from './forwarder.ts';

/** The members, spies and assertions by which a suite that runs the call takes the place of the wrapper. */
export function listWrapperStubs(suite: Suite, use: ChangedUse, runs: (call: Node) => boolean): Node[] {
  const { call, command } = use;
  const names = stubNamesOf(call);
  const mentions = names.flatMap((name) => nodesNamed(suite, name));
  if (mentions.length === 0 || !runs(call)) return [];
  const members = names.flatMap((name) => listMembersFor(suite, call, name));
  const shown = members.filter((member) => isOfWrapper(suite, member, call));
  const made = [...names.flatMap((name) => listSpies(suite, name)), ...mentions.filter(isListedName)];
  const others = made.filter((node) => !isSkipped(node));
  // Where the wrapper's own code runs, any other double is that of its client.
  if (shown.length > 0 || runs(command.call)) return [...shown, ...others.slice(0, 1)];
  if (members.length + others.length > 0) return [...selectStubs(members, call), ...others.slice(0, 1)];
  // A generated mock gains the new method by itself, but its test may configure or expect the old one.
  const uses = names
    .flatMap((name) => listStubUses(suite, name))
    .filter((one) => !isSkipped(one.node) && mayDescribe(expectedArguments(one), call));
  return [...mentions.filter(isExported), ...uses.map(({ node }) => node)].slice(0, 1);
}

/** True for the name of a function or constant that a manual mock exports. */
const isExported = (node: Node): boolean =>
  node.type === 'Identifier' &&
  !functionOf(node.parent) &&
  (isFunction(node.parent) ||
    node.parent.type === 'VariableDeclarator' ||
    node.parent.type === 'ExportSpecifier') &&
  ancestorsOf(node).some(({ type }) => type === 'ExportNamedDeclaration');

/** True if a double is given as the wrapper, mocks its module, or has one of its methods that no client has. */
function isOfWrapper(suite: Suite, member: Member, call: CallExpression): boolean {
  const wrappers = targetsOf(call).functions;
  const isOwnMethod = (name: string | null): boolean =>
    name !== null &&
    !commandSpec(commandName(name)) &&
    name !== 'constructor' &&
    wrappers.some((fn) => methodsNamed(ownerOf(fn) ?? fn, name).length > 0 && !passesOn(fn, name));
  return (
    standingOf(suite, member, call) === 'receiver' ||
    listModulesMockedWith(suite, member).some((module) =>
      wrappers.some((fn) => fileOf(fn).path === module),
    ) ||
    siblingsOf(member).some((one) => isOwnMethod(propertyName(one)))
  );
}

/** True if the wrapper's file calls a method of this name on another object, which may be its client. */
const passesOn = (wrapper: Node, name: string): boolean =>
  callsIn(sourceOf(wrapper).ast).some(
    (call) => calleeName(call) === name && (calledOn(call)?.type ?? 'ThisExpression') !== 'ThisExpression',
  );

/** A repository may have a `remove` too. Stubs that also have another method which the file calls on the wrapper are preferred. */
function selectStubs(members: Member[], call: CallExpression): Member[] {
  const receiverOf = (each: CallExpression): string => textOf(calledOn(each) ?? each);
  const others = callsIn(sourceOf(call).ast)
    .filter((each) => receiverOf(each) === receiverOf(call) && calleeName(each) !== calleeName(call))
    .flatMap((each) => calleeName(each) ?? []);
  const alike = members.filter((member) => others.some((name) => siblingOf(member, name)));
  return alike.length > 0 ? alike : members;
}

/**
 * Empty for a stub that has all that the fix needs.
 * @param scripts all commands that the fix replaces. Those that call the same new method have to agree on what it does.
 */
export function describeStub(
  suite: Suite,
  stub: Node,
  use: ChangedUse,
  scripts: readonly ChangedUse[],
): Caveat[] {
  const own = isDropped(use.call) ? matchOwnRelease(use) : null;
  const isBypassed = !own && findClientText(use) !== null;
  if (isBypassed || !isMember(stub)) return [caveatAt('testExpectsCall', stub)];
  const name = own?.name ?? `${calleeName(use.call) ?? ''}${OWNER_SUFFIX}`;
  const existing = findForwarder(stub, name);
  if (existing) return forwardsAsBefore(existing, stub, use) ? [] : [caveatAt('testExpectsCall', stub)];
  const agrees = scripts.every(
    ({ call, guard }) =>
      calleeName(call) !== calleeName(use.call) || !guard?.removable === !use.guard?.removable,
  );
  // The old stub may return nothing, which the fixed code would take for a lost lock.
  const readsNewResult = own ? own.returnsOutcome : use.role !== 'release' && isDropped(use.call);
  const edits = agrees && !readsNewResult ? writeForwarder(suite, stub, name, use) : null;
  return edits?.length === 0 ? [] : [{ ...caveatAtStub('stubLacksMethod', stub, edits), name }];
}
