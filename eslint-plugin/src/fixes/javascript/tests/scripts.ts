/** Finds the doubles that would not answer the script which takes the place of a DEL or EXPIRE. */
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { moduleNameOf } from '../../../semantic/resolution/references.ts';
import { openProgram, projectOf, spanOf } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import { defineFact } from '../../../workspace/text-facts.ts';
import { caveatAt, type Caveat, type DraftEdit } from '../../draft/index.ts';
import {
  isAnswering,
  isAssignedAnswering,
  mayImportHelper,
  passesForClient,
  writeAnswering,
  writeGeneratedAnswering,
} from './answering.ts';
import { methodOf, readOf, type ChangedUse } from './change.ts';
import {
  findGeneratedDouble,
  listManualMocksOf,
  listStandIns,
} from '../../../project/description/tests/doubles.ts';
import { isCompleted, listGeneratedVariables } from './generated-variable.ts';
import { hasOwnEval, sendsOwnScript, writeOwnEval } from './own-eval.ts';
import {
  constantReplyOf,
  listSpies,
  setsReply,
  listStubUses,
  membersNamed,
  nodesNamed,
  siblingOf,
  type Member,
} from '../../../project/description/tests/stubs.ts';
import type { Suite } from '../../../project/description/tests/suite.ts';
import { isTestCode } from '../../../project/description/tests/test-files.ts';
import { isListedName } from '../../../project/description/tests/listed-names.ts';
import { describeStub, listWrapperStubs } from './wrapper-stubs.ts';

/** @param scripts all commands that the fix replaces */
export function listScriptDoubts(
  suite: Suite,
  use: ChangedUse,
  scripts: readonly ChangedUse[],
  runs: (call: Node) => boolean,
): Caveat[] {
  const { call, command } = use;
  const stubs = call === command.call ? [] : listWrapperStubs(suite, use, runs);
  if (stubs.length > 0 && !runs(command.call))
    return stubs.flatMap((stub) => describeStub(suite, stub, use, scripts));
  const standIns = listStandIns(suite, command.call, methodOf(use)).filter(
    (member) => !stubs.includes(member),
  );
  const failing = standIns.filter((member) => !answers(member, use) && !repliesAlike(suite, member, use));
  const others = standIns.length + stubs.length === 0 ? listOtherDoubts(suite, use) : [];
  if (stubs.length + failing.length + others.length === 0 || !runs(call) || !runs(command.call)) return [];
  return [
    ...others,
    ...stubs.flatMap((stub) => describeStub(suite, stub, use, scripts)),
    ...failing.map((member) => describeStandIn(member, use, scripts)),
    ...(failing.length > 0 ? listExpectedErrors(suite, use) : []),
  ];
}

/** The runtime's release reports an error of Redis as a warning, unless the application depends on that error. */
const listExpectedErrors = (suite: Suite, use: ChangedUse): Caveat[] =>
  listStubUses(suite, methodOf(use))
    .filter(({ members }) => members.some((member) => member.startsWith('mockRejected')))
    .filter(({ node }) => nodesNamed(suite, 'rejects').some((each) => functionOf(each) === functionOf(node)))
    .map(({ node }) => caveatAt('testExpectsError', node));

/** `answerLockScripts` hands a release script to a double's `del`, also one that its own `eval` has answered so far. */
export const listBypassedEvalUses = (suite: Suite): Caveat[] =>
  membersNamed(suite, 'eval').some((member) => siblingOf(member, 'del') ?? siblingOf(member, 'unlink'))
    ? listStubUses(suite, 'eval').map(({ node }) => caveatAt('testExpectsCall', node))
    : [];

const answers = (member: Member, use: ChangedUse): boolean =>
  !isBesidePipeline(member, use) && (isAnswering(member, use) || hasOwnEval(member, use));

/** True for a client's double whose pipelines are other objects. An `eval` of the client does not reach those. */
const isBesidePipeline = (member: Member, { command }: ChangedUse): boolean =>
  command.queued && !siblingOf(member, 'exec');

/** @param edits those that pass the double to `answerLockScripts` */
function describeDouble(double: Node, use: ChangedUse, edits: readonly DraftEdit[] | null): Caveat {
  const change = !mayImportHelper(double) && sendsOwnScript(use) ? 'doubleLacksEval' : 'doubleLacksScripts';
  return { change, at: spanOf(double), ...(edits && { testUpdate: { change: 'doubleUpdated', edits } }) };
}

function describeStandIn(member: Member, use: ChangedUse, scripts: readonly ChangedUse[]): Caveat {
  if (isBesidePipeline(member, use)) return caveatAt('testExpectsCall', member.parent);
  const caveat = describeDouble(member.parent, use, writeAnswering(member, use));
  // Where the helper cannot be imported, a double gets an `eval` of its own instead.
  const edits = caveat.change === 'doubleLacksEval' && writeOwnEval(member, use, scripts);
  return edits ? { ...caveat, testUpdate: { change: 'doubleHasEval', edits } } : caveat;
}

/** For a suite in which no object or class spells out the replaced method. */
function listOtherDoubts(suite: Suite, use: ChangedUse): Caveat[] {
  const variables = listGeneratedVariables(suite, methodOf(use));
  if (variables.length === 0) return [findOtherDouble(suite, use) ?? []].flat();
  return variables
    .filter((variable) => !isCompleted(variable, methodOf(use)))
    .map((variable) => describeDouble(variable.name, use, writeGeneratedAnswering(variable, use)));
}

function findOtherDouble(suite: Suite, use: ChangedUse): Caveat | undefined {
  const { call } = use.command;
  // The application no longer sends the read of an owner check that the fix removes.
  const droppedReads = use.guard?.removable ? [methodOf(use.guard.read)] : [];
  // A double needs no DEL if its GET never shows the owner, but the script is sent either way.
  const reader = droppedReads
    .flatMap((name) => listStandIns(suite, call, name))
    .find((member) => siblingOf(member, 'set'));
  const double = findGeneratedDouble(suite, call) ?? reader;
  if (double) return describeDouble(double, use, null);
  const [assigned, another] = listSpies(suite, methodOf(use));
  if (assigned && !another && !use.guard && methodOf(use) === 'del' && isAssignedAnswering(assigned))
    return undefined;
  const [spy] = [methodOf(use), ...droppedReads].flatMap((name) => [
    ...listSpies(suite, name),
    // Beside a stand-in for another object, a stub of this name is taken to be that object's.
    ...(membersNamed(suite, name).length > 0 ? [] : listStubUses(suite, name).map(({ node }) => node)),
    ...nodesNamed(suite, name).filter(isListedName),
  ]);
  // The script compares what Redis holds, and not what a stub of the check's read replies.
  const read = readOf(use);
  const found = spy ?? (read && listSpies(suite, methodOf(read)).find(setsReply));
  return found && caveatAt('testExpectsCall', found);
}

/** True if a double keeps no state, its `eval` always succeeds, and no test looks at either command. */
function repliesAlike(suite: Suite, member: Member, use: ChangedUse): boolean {
  const script = siblingOf(member, 'eval')?.value;
  return (
    !!script &&
    !use.guard &&
    passesForClient(member) &&
    constantReplyOf(script) === 1 &&
    [1, undefined].some((reply) => member.value && constantReplyOf(member.value) === reply) &&
    [methodOf(use), 'eval'].every(
      (name) => listStubUses(suite, name).length + listSpies(suite, name).length === 0,
    ) &&
    ['resetAllMocks', 'restoreAllMocks'].every((name) => nodesNamed(suite, name).length === 0)
  );
}

/** A manual mock that no test asks for by name may be applied to any of them by the runner's configuration. */
export function listUnusedMockDoubts(use: ChangedUse, scripts: readonly ChangedUse[]): Caveat[] {
  const { call } = use.command;
  const project = projectOf(call);
  const isNamed = (path: string): boolean =>
    project
      .filesContaining(moduleNameOf(path), MOCKS_MODULE)
      .some((other) => other !== path && isTestCode(project, other));
  const programs = listManualMocksOf(call).flatMap((path) =>
    isNamed(path) ? [] : (openProgram(call, path) ?? []),
  );
  return membersNamed({ programs }, methodOf(use))
    .filter((member) => !answers(member, use))
    .map((member) => describeStandIn(member, use, scripts));
}

const MOCKS_MODULE = defineFact('mocks a module', (text: string) => /\.(?:mock|doMock)\(/.test(text));
