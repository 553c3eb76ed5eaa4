/**
 * A reporter that gives each run a folder below `artifacts/test-runs/`. `cpu.tsv` lists the files by their CPU time. `failures.log`
 * has the name, errors and console output of each test that failed, also if a retry passed.
 */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { SerializedError, UserConsoleLog } from 'vitest';
import type { Plugin } from 'vitest/config';
import type { Reporter, TestCase, TestModule } from 'vitest/node';

const RUNS = join(import.meta.dirname, '../../artifacts/test-runs');

function printError({ message, stack = message, diff, cause }: SerializedError): string {
  const parts = [stack.includes(message) ? null : message, stack, diff];
  if (cause?.message) parts.push(`Caused by: ${printError(cause)}`);
  return parts.filter((part) => typeof part === 'string').join('\n');
}

function printCpuTable(files: readonly TestModule[]): string {
  const rows = files
    .map((file) => {
      const { own = 0, children = 0 } = file.meta().cpuSeconds ?? {};
      const { collectDuration, duration } = file.diagnostic();
      return { file, cpu: own + children, children, elapsed: (collectDuration + duration) / 1000 };
    })
    .sort((a, b) => b.cpu - a.cpu)
    .map(({ file, cpu, children, elapsed }) => [
      ...[cpu, children, elapsed].map((seconds) => seconds.toFixed(2)),
      file.relativeModuleId,
    ]);
  return [['CPU s', 'child s', 'wall s', 'file'], ...rows].map((row) => `${row.join('\t')}\n`).join('');
}

class RunRecorder implements Reporter {
  #folder = '';
  #files: TestModule[] = [];
  /** By the id of the test, suite or file that printed it. */
  readonly #output = new Map<string | undefined, string>();

  onTestRunStart(): void {
    this.#folder = join(RUNS, new Date().toISOString().replaceAll(':', '-'));
    this.#files = [];
    this.#output.clear();
    mkdirSync(this.#folder, { recursive: true });
  }

  onUserConsoleLog({ taskId, content }: UserConsoleLog): void {
    this.#output.set(taskId, (this.#output.get(taskId) ?? '') + content);
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors = [] } = test.result();
    const name = `${test.module.relativeModuleId} > ${test.fullName}`;
    this.#recordErrors(`${state === 'failed' ? 'FAILED' : 'RETRIED'} ${name}`, errors, test.id);
  }

  /** Writes after each file, so that a run which is killed leaves its record too. */
  onTestModuleEnd(file: TestModule): void {
    const title = `FAILED ${file.relativeModuleId}`;
    this.#recordErrors(title, file.errors(), file.id);
    for (const suite of file.children.allSuites())
      this.#recordErrors(`${title} > ${suite.fullName}`, suite.errors(), suite.id);
    this.#files.push(file);
    writeFileSync(join(this.#folder, 'cpu.tsv'), printCpuTable(this.#files));
  }

  onTestRunEnd(_files: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    for (const error of unhandled) {
      const { VITEST_TEST_PATH: path } = error;
      this.#recordErrors(`FAILED with an unhandled error in ${typeof path === 'string' ? path : 'Vitest'}`, [
        error,
      ]);
    }
    console.log(`\nThis run is recorded in ${relative('.', this.#folder)}`);
  }

  #recordErrors(title: string, errors: readonly SerializedError[], id?: string): void {
    if (errors.length === 0) return;
    const entry = [title, ...errors.map(printError), this.#output.get(id) ?? ''].join('\n');
    appendFileSync(join(this.#folder, 'failures.log'), `${stripVTControlCharacters(entry)}\n`);
  }
}

/** A plugin, because `--reporter` would replace a reporter of the configuration. */
export const recordRuns: Plugin = {
  name: 'record-runs',
  configureVitest({ project, vitest }) {
    project.config.setupFiles.unshift(join(import.meta.dirname, 'measure-file.ts'));
    const { reporters } = vitest.config;
    // Each project loads this module anew, so `instanceof` would not find the recorder of another.
    if (!reporters.some(({ constructor }) => constructor.name === RunRecorder.name))
      reporters.push(new RunRecorder());
  },
};
