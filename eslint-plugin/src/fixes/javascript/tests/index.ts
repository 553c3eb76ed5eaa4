/**
 * Finds the project's tests that a fix would break. A test counts only if it may run the changed code, and has a double or an
 * assertion that notices the change. Where the test can be updated, its caveat carries the edits.
 */
import { calleeName } from '../../../semantic/ast.js';
import { fileOf, nodesIn, projectOf, spanOf, textOf, type SourceFile } from '../../../semantic/sources.js';
import { once } from '../../../support/once.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { Obstacle, type Candidate, type Caveat } from '../../plan/draft.js';
import { listArgumentDoubts, listValueDoubts } from './assertions.js';
import { becomesScript, type LockChange } from './change.js';
import {
  CLIENT_WORD,
  findGeneratedDouble,
  listManualMocksOf,
  listStandIns,
  providesReceiver,
} from './doubles.js';
import { mayRun } from './runs.js';
import { listScriptDoubts, listUnusedMockDoubts } from './scripts.js';
import { listSpies, listStubUses, mayReadArgument } from './stubs.js';
import { listSuites, type Suite } from './suite.js';
import { testFilesOf } from './test-files.js';

export function findTestDoubts(change: LockChange): Caveat[] {
  const { uses, changesValue, moved = [] } = change;
  const scripts = uses.filter(becomesScript);
  const acquires = changesValue ? uses.filter(({ role }) => role === 'acquire') : [];
  const commands = [...scripts, ...acquires].flatMap(({ call, command }) => [call, command.call]);
  const callers = moved.map(({ call }) => call);
  const suites = listSuitesFor([...commands, ...callers], callers.length > 0 ? callers : commands);
  const doubts = suites.flatMap((suite) => {
    const runs = (call: Node, beside?: Node): boolean =>
      (callers.length === 0 || callers.some((caller) => mayRun(suite, caller, beside))) &&
      mayRun(suite, call, beside);
    return [
      ...scripts.flatMap((use) => listScriptDoubts(suite, use, once(runs))),
      ...acquires.flatMap((use) => listValueDoubts(suite, use, runs)),
      ...moved.flatMap((call) => listArgumentDoubts(suite, call)),
      ...listCryptoDoubts(suite, callers.length > 0 ? callers : acquires.map(({ call }) => call)),
    ];
  });
  return [...doubts, ...scripts.flatMap(listUnusedMockDoubts)];
}

/** For a fix that passes no token: adds a caveat for each test that depends on a command which it replaces or respells. */
export function noteBrokenTests(file: SourceFile, candidate: Candidate): Candidate {
  if (!candidate || candidate instanceof Obstacle) return candidate;
  const edits = candidate.edits.filter(({ path = file.path }) => path === file.path);
  // Code that only moves, or is only indented, sends what it sent before.
  const squeeze = (code: string): string => code.replace(/\s+/g, '');
  const isChanged = (node: Node): boolean =>
    edits.some(
      ({ range, text }) =>
        range[0] < node.range[1] &&
        node.range[0] < range[1] &&
        squeeze(text) !== squeeze(file.sourceCode.text.slice(...range)),
    ) && !edits.some(({ text }) => squeeze(text).includes(squeeze(textOf(node))));
  const calls = file
    .facts()
    .commands.map(({ call }) => call)
    .filter(isChanged);
  const doubts = listSuitesFor(calls, calls).flatMap((suite) =>
    calls.flatMap((call): Caveat | [] => {
      const name = calleeName(call) ?? '';
      const uses = listStubUses(suite, name);
      const node = isChanged(call.callee)
        ? (listStandIns(suite, call, name)[0] ?? listSpies(suite, name)[0] ?? uses[0]?.node)
        : uses.find((use) => mayReadArgument(use, null))?.node;
      return node && mayRun(suite, call) ? { change: 'testExpectsCall', at: spanOf(node) } : [];
    }),
  );
  return doubts.length > 0 ? { ...candidate, caveats: [...(candidate.caveats ?? []), ...doubts] } : candidate;
}

/** True if any test code may replace the client of these commands, or one of their methods. */
export function mayReplaceClient(calls: readonly CallExpression[]): boolean {
  const replaces = (suite: Suite, call: CallExpression, name = calleeName(call) ?? ''): boolean =>
    listStandIns(suite, call, name).length + listSpies(suite, name).length > 0 ||
    suite.mocks.some(({ module }) => providesReceiver(module, call)) ||
    !!findGeneratedDouble(suite, call);
  return (
    calls.some((call) => listManualMocksOf(call).length > 0) ||
    listSuitesFor(calls, []).some((suite) => calls.some((call) => replaces(suite, call)))
  );
}

const NAMES_CLIENT = {
  id: 'client or crypto',
  test: (text: string) => CLIENT_WORD.test(text) || /mock\(['"](?:node:)?crypto/.test(text),
};

/** The suites whose text names a client or one of the calls, and that may load one of the targets. */
function listSuitesFor(calls: readonly CallExpression[], targets: readonly Node[]): Suite[] {
  const [from] = calls;
  if (!from) return [];
  const [project, { all }] = [projectOf(from), testFilesOf(from)];
  if (all.size === 0) return [];
  const names = new Set(calls.flatMap((call) => calleeName(call) ?? []));
  const files = [
    ...[...names].flatMap((name) => project.filesContaining(name)),
    ...project.filesContaining('', NAMES_CLIENT),
  ];
  return listSuites(
    from,
    new Set(files.filter((path) => all.has(path))),
    targets.map((node) => fileOf(node).path),
  );
}

const listCryptoDoubts = (suite: Suite, makers: readonly Node[]): Caveat[] =>
  suite.mocks
    .filter(({ module }) => module === 'crypto' || module === 'node:crypto')
    .filter(({ call }) => !nodesIn(call).some(({ type }) => type === 'SpreadElement'))
    .flatMap(({ call }) =>
      makers.some((node) => mayRun(suite, node)) ? { change: 'testMocksCrypto', at: spanOf(call) } : [],
    );
