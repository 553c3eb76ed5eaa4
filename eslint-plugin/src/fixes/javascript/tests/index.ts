/**
 * Finds the project's tests that a fix would break. A test counts only if it may run the changed code, and has a double or an
 * assertion that notices the change. If it is shown to run that code, and can be updated, its caveat carries the edits.
 */
import { tracked } from 'lockproof-engine/caches';
import { calleeName } from '../../../semantic/syntax/ast.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { openProgram, projectOf, textOf, type SourceFile } from '../../../semantic/sources.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { constantTextOf } from '../../../semantic/strings/evaluate.ts';
import { distinct } from '../../../support/groups.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { defineFact } from '../../../workspace/text-facts.ts';
import { addCaveats, caveatAt, isDraft, type Candidate, type Caveat } from '../../draft/index.ts';
import { importsRandomToken } from '../text/names.ts';
import { passesForClient } from './answering.ts';
import { listArgumentDoubts, listPassedValueDoubts, listReplyDoubts, listValueDoubts } from './assertions.ts';
import { examineSuites, namesMethod } from './candidates.ts';
import { becomesScript, isScripted, readOf, type ChangedUse, type LockChange } from './change.ts';
import {
  findGeneratedDouble,
  listManualMocksOf,
  listStandIns,
  mocksCrypto,
  providesReceiver,
} from '../../../project/description/tests/doubles.ts';
import { CLIENT_WORD, listModuleMocks } from '../../../project/description/tests/frameworks.ts';
import { isShownToRun, mayRun } from '../../../project/description/tests/runs.ts';
import { listBypassedEvalUses, listScriptDoubts, listUnusedMockDoubts } from './scripts.ts';
import {
  listSpies,
  listStubUses,
  mayReadArgument,
  membersNamed,
  stubNamesOf,
} from '../../../project/description/tests/stubs.ts';
import { hasTests, isTestCode } from '../../../project/description/tests/test-files.ts';
import { findWarningDoubts } from './warnings.ts';

const callsOf = ({ call, command }: ChangedUse): CallExpression[] => [call, command.call];

export function findTestDoubts(change: LockChange): Caveat[] {
  const { uses, changesValue, moved = [] } = change;
  const scripts = uses.filter(becomesScript);
  const acquires = changesValue ? uses.filter(({ role }) => role === 'acquire') : [];
  const callers = moved.map(({ call }) => call);
  const passing = distinct(change.passing ?? [], ({ call }) => call).filter(({ call }) =>
    acquires.every((use) => use.call !== call),
  );
  const passingCalls = passing.map(({ call }) => call);
  const reads = scripts.flatMap((use) => readOf(use) ?? []);
  const tokenMakers = callers.length > 0 ? callers : acquires.map(({ call }) => call);
  const wanted = {
    stubbed: scripts.flatMap(callsOf),
    asserted: [...[...acquires, ...reads].flatMap(callsOf), ...callers, ...passingCalls],
    values: acquires.flatMap(({ value }) => (value && constantTextOf(value)) ?? []),
    targets: callers.length > 0 ? callers : [...[...scripts, ...acquires].flatMap(callsOf), ...passingCalls],
  };
  return examineSuites(wanted, (suite) => {
    const runs = (call: Node, beside?: Node): boolean =>
      (callers.length === 0 || callers.some((caller) => mayRun(suite, caller, beside))) &&
      mayRun(suite, call, beside);
    const doubts = [
      ...scripts.flatMap((use) => listScriptDoubts(suite, use, scripts, tracked(runs))),
      ...scripts.flatMap((use) => listUnusedMockDoubts(use, scripts).filter(() => runs(use.call))),
      ...acquires.flatMap((use) => listValueDoubts(suite, use, runs)),
      ...acquires.flatMap((use) => reads.flatMap((read) => listReplyDoubts(suite, use, read, runs))),
      ...passing.flatMap((passed) => listPassedValueDoubts(suite, passed, passed, runs)),
      ...moved.flatMap((call) => listArgumentDoubts(suite, call)),
      ...suite.mocks
        .filter(
          (mock) =>
            mocksCrypto(mock) && tokenMakers.some((node) => importsRandomToken(node) && mayRun(suite, node)),
        )
        .map(({ call }): Caveat => caveatAt('testMocksCrypto', call)),
    ];
    if (uses.some(isScripted) && doubts.some(({ testUpdate }) => testUpdate?.change === 'doubleUpdated'))
      doubts.push(...listBypassedEvalUses(suite));
    const mayEdit =
      doubts.some(({ testUpdate }) => testUpdate) && wanted.targets.some((call) => isShownToRun(suite, call));
    return mayEdit ? doubts : doubts.map(({ change, at = null, name }) => ({ change, at, name }));
  });
}

/** For a fix that passes no token: adds a caveat for each test that depends on a command which it replaces or respells. */
export function noteBrokenTests(file: SourceFile, candidate: Candidate): Candidate {
  if (!isDraft(candidate)) return candidate;
  const edits = candidate.edits.filter(({ path = file.path }) => path === file.path);
  // Code that only moves, or is only indented, sends what it sent before.
  const squeeze = (code: string): string => code.replace(/\s+/g, '');
  const changes = edits.filter(
    ({ range, text }) => squeeze(text) !== squeeze(file.sourceCode.text.slice(...range)),
  );
  const isChanged = (node: Node): boolean =>
    changes.some(({ range }) => range[0] < node.range[1] && node.range[0] < range[1]) &&
    !edits.some(({ text }) => squeeze(text).includes(squeeze(textOf(node))));
  const calls = file.facts().commands.flatMap(({ call }) => (isChanged(call) ? call : []));
  const replaced = calls.filter(({ callee }) => isChanged(callee));
  const doubts = examineSuites({ stubbed: replaced, asserted: calls, targets: calls }, (suite) =>
    calls.flatMap((call): Caveat | [] => {
      const [node] = stubNamesOf(call).flatMap((name) => {
        const uses = listStubUses(suite, name);
        const found = replaced.includes(call)
          ? (listStandIns(suite, call, name)[0] ?? listSpies(suite, name)[0] ?? uses[0]?.node)
          : uses.find((use) => mayReadArgument(use, null))?.node;
        return found ?? [];
      });
      return node && mayRun(suite, call) ? caveatAt('testExpectsCall', node) : [];
    }),
  );
  const isEdited = ({ range: [start, end] }: Node): boolean =>
    edits.some(({ range }) => start <= range[0] && range[0] < end);
  if (candidate.title === 'warnWhenLost')
    for (const call of file.facts().calls)
      if (isDropped(call) && isEdited(statementOf(call) ?? call)) doubts.push(...findWarningDoubts(call));
  return doubts.length > 0 ? addCaveats(candidate, doubts) : candidate;
}

/** For a fix that hands the client of a SET to the runtime: names the doubles that the runtime would refuse. */
export const findClientDoubts = (set: CallExpression, caller: CallExpression): Caveat[] =>
  examineSuites({ stubbed: [set], asserted: [], targets: [caller] }, (suite) =>
    listStandIns(suite, set, calleeName(set) ?? '')
      .filter((member) => !passesForClient(member) && mayRun(suite, caller) && mayRun(suite, set))
      .map(({ parent }) => caveatAt('doubleLacksScripts', parent)),
  );

/** True if any test code may replace the client of these commands, or one of their methods. */
export const mayReplaceClient = (calls: readonly CallExpression[]): boolean =>
  calls.some((call) => {
    const [project, name] = [projectOf(call), calleeName(call) ?? ''];
    if (!hasTests(project)) return false;
    const replaces = (path: string): boolean => {
      const programs = [openProgram(call, path) ?? []].flat();
      return (
        membersNamed({ programs }, name).length > 0 ||
        listSpies({ programs }, name).length + listStubUses({ programs }, name).length > 0 ||
        !!findGeneratedDouble({ programs, mocks: [] }, call) ||
        programs.flatMap(listModuleMocks).some(({ module }) => providesReceiver(module, call))
      );
    };
    if (listManualMocksOf(call).length > 0) return true;
    return [
      ...project.filesContaining(name, namesMethod(name)),
      ...project.filesContaining('', MOCKS_CLIENT),
    ].some((path) => isTestCode(project, path) && replaces(path));
  });

const MOCKS_CLIENT = defineFact(
  'mocks a client',
  (text: string) => /mock|stub|Proxy/i.test(text) && CLIENT_WORD.test(text),
);
