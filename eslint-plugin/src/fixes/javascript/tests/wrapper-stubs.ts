/**
 * Finds the stubs of a generic wrapper whose call the fix replaces. A test's class that implements the wrapper's interface gets the
 * new method, which calls the old one. Any other stub is named, and has to be updated by hand.
 */
import { propertyName } from 'lockproof-engine/syntax';
import { OWNER_SUFFIX } from 'lockproof-engine/vocabulary';
import { calledOn, calleeName, classOf } from '../../../semantic/syntax/ast.ts';
import { nameOfType } from '../../../semantic/types/contracts.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { fileOf, projectOf, sourceOf, textOf } from '../../../semantic/sources.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { caveatAt, caveatAtStub, type Caveat, type DraftEdit } from '../../draft/index.ts';
import { findClientText } from '../command/client.ts';
import { matchOwnRelease } from '../wrapper/own-release.ts';
import { listDeclaredTypes } from '../wrapper/family.ts';
import type { ChangedUse } from './change.ts';
import { callsIn } from '../../../project/description/tests/frameworks.ts';
import { forwardToMember } from '../wrapper/stub-members.ts';
import {
  callsOwnMethod,
  isListedName,
  isMember,
  listSpies,
  nodesNamed,
  siblingOf,
  stubNamesOf,
  type Member,
} from '../../../project/description/tests/stubs.ts';
import type { Suite } from '../../../project/description/tests/suite.ts';

/** Null if the suite runs the wrapper's own code. Its double of the client then matters instead. */
export function listWrapperDoubts(
  suite: Suite,
  use: ChangedUse,
  runs: (call: Node) => boolean,
): Caveat[] | null {
  const { call, command } = use;
  const names = stubNamesOf(call);
  const spies = names.flatMap((name) => listSpies(suite, name));
  const mentions = names.flatMap((name) => nodesNamed(suite, name));
  const [first] = [...spies, ...mentions];
  const listed = mentions.find(isListedName);
  if (listed && runs(call)) return [caveatAt('testExpectsCall', listed)];
  const declared = mentions.filter(isMember).filter((member) => implementsTypeOf(member, call));
  if (!first || !runs(call) || (spies.length + declared.length === 0 && runs(command.call))) return null;
  const replacement = findReplacement(use);
  const members = runs(command.call) ? declared : selectStubs(mentions.filter(isMember), use);
  const stubs: Node[] = members.length > 0 ? members : spies;
  if (replacement === null || stubs.length === 0) return [caveatAt('testExpectsCall', first)];
  return stubs.flatMap((stub): Caveat | [] => {
    // The fix drops an owner check, which the test may expect.
    const edits = isMember(stub) && !use.guard ? extendStub(stub, replacement, use) : null;
    if (edits?.length === 0) return [];
    const lacksMethod = isMember(stub) && !siblingOf(stub, replacement);
    return {
      ...caveatAtStub(lacksMethod ? 'stubLacksMethod' : 'testExpectsCall', stub, edits),
      name: replacement,
    };
  });
}

/** True in a test's class that implements the wrapper's interface. It is no client, even if the test loads the real wrapper too. */
function implementsTypeOf(member: Member, call: CallExpression): boolean {
  const names = (classOf(member)?.implements ?? []).map(({ expression }) => propertyName(expression));
  return names.length > 0 && listDeclaredTypes(call).some((type) => type && names.includes(nameOfType(type)));
}

/** A repository may have a `remove` too. Stubs that also have another method which the file calls on the wrapper are preferred. */
function selectStubs(members: Member[], { call }: ChangedUse): Member[] {
  const receiverOf = (each: CallExpression): string => textOf(calledOn(each) ?? each);
  const others = callsIn(sourceOf(call).ast)
    .filter((each) => receiverOf(each) === receiverOf(call) && calleeName(each) !== calleeName(call))
    .flatMap((each) => calleeName(each) ?? []);
  const alike = members.filter((member) => others.some((name) => siblingOf(member, name)));
  return alike.length > 0 ? alike : members;
}

/** The wrapper's method that the fix calls instead. Null if the fix goes round the wrapper. */
function findReplacement(use: ChangedUse): string | null {
  const own = isDropped(use.call) ? matchOwnRelease(use) : null;
  return own?.name ?? (findClientText(use) === null ? `${calleeName(use.call) ?? ''}${OWNER_SUFFIX}` : null);
}

/** Empty if the stub has the method already, and null if it has to be updated by hand. */
function extendStub(member: Member, replacement: string, use: ChangedUse): DraftEdit[] | null {
  const name = propertyName(member) ?? '';
  const existing = siblingOf(member, replacement);
  if (existing) return callsOwnMethod(existing, name) ? [] : null;
  if (!implementsTypeOf(member, use.call)) return null;
  // A helper of the tests whose path does not show it to be one gets a copy, as the application's classes do.
  return projectOf(member).isTest(fileOf(member).path) ? forwardToMember(member, replacement, use.call) : [];
}
