/** Analyses a file again, and records each decision of the engine with the functions that have made it. */
import { analyze, type AnalysisResult, type Basis, type KeyState, type Trace } from 'lockproof-engine';
import type { OpenFile } from '../../eslint-plugin/src/project/interfaces.ts';
import type { Life } from '../../eslint-plugin/engine/checkers/lifetime/index.ts';
import type { Observer } from '../../eslint-plugin/engine/checkers/result/collector.ts';
import type { ClassifiedKey } from '../../eslint-plugin/engine/classify/index.ts';
import { printCallers } from './print.ts';

interface Decision {
  readonly keyState: KeyState;
  readonly by: string;
}

export interface RecordedReport extends Decision {
  readonly report: Parameters<Observer['onReport']>[1];
  /** The guess that has held it back. */
  readonly guess: Basis | null;
}

export interface Decisions {
  readonly result: AnalysisResult;
  readonly keys: readonly (ClassifiedKey & Life)[];
  readonly reports: readonly RecordedReport[];
  readonly bases: readonly (Basis & Decision)[];
  /** The functions that were the first to ask for each run. */
  readonly askers: ReadonlyMap<Trace, string>;
}

export function recordDecisions(file: OpenFile): Decisions {
  const keys: (ClassifiedKey & Life)[] = [];
  const reports: RecordedReport[] = [];
  const bases: (Basis & Decision)[] = [];
  const askers = new Map<Trace, string>();
  const host = { ...file.host(), onRun: (trace: Trace) => askers.set(trace, printCallers()) };
  const result = analyze(file.facts().sourceCode.ast, host, undefined, {
    onKeys: (all, lifeOf) => keys.push(...all.map((key) => ({ ...key, ...lifeOf(key) }))),
    onReport: (keyState, report, guess) => reports.push({ keyState, report, guess, by: printCallers() }),
    onBasis: (keyState, basis) => bases.push({ ...basis, keyState, by: printCallers() }),
  });
  return { result, keys, reports, bases, askers };
}
