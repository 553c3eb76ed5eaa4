/**
 * `node test/bench/editor-typing.ts [FILE…]`: the server's CPU time per keystroke in a TypeScript file with imports, beside the
 * parse of that file by `@typescript-eslint/parser`. The default is a generated project. Linux only.
 */
import { readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { CancellationTokenSource, DocumentDiagnosticRequest } from 'vscode-languageserver/node';
import { median } from '../../scripts/median.mjs';
import { LanguageServer } from '../extension/support/language-server.ts';
import { createProject } from '../extension/support/project.ts';
import { until } from '../support/until.ts';
import { cpuMsOf, parseMsOf, peakMemoryMbOf, untilIdle } from './editor/cpu.ts';
import { writeServices } from './editor/services.ts';

/** V8 is still compiling both the parser and the analysis during these rounds. */
const WARM_UP = 30;
const ROUNDS = 11;
const BURST_KEYS = 10;
const KEY_INTERVAL_MS = 120;
/** Longer than the pause after which the server analyses a long file. */
const QUIET_MS = 2_000;
const MAX_RATIO = 4;
/** The peak of the whole process, about 390 MB: both threads, the TypeScript parser, and garbage not yet collected. */
const MAX_MEMORY_MB = 450;

/** @param prepare sets up a round, and returns the part to measure */
async function sampleCpuMs(
  pid: number,
  rounds: number,
  prepare: (typed: string) => Promise<() => unknown>,
): Promise<number[]> {
  const samples: number[] = [];
  for (let round = 1; round <= rounds; round++) {
    const act = await prepare('x'.repeat(round));
    const before = cpuMsOf(pid);
    await act();
    samples.push(cpuMsOf(pid) - before);
  }
  return samples;
}

async function measure(path: string) {
  const text = readFileSync(path, 'utf8');
  const parse = parseMsOf(path, WARM_UP, ROUNDS);

  const server = await LanguageServer.start([]);
  const pid = server.process.pid ?? 0;
  const document = await server.open(dirname(path), basename(path), 'typescript', text);
  const other = await server.open(dirname(path), 'one-line.ts', 'typescript', 'export {};');
  const type = (rounds: number, edit: (typed: string) => string): Promise<number[]> =>
    sampleCpuMs(pid, rounds, (typed) =>
      Promise.resolve(() => document.change(edit(typed)).then(() => document.diagnostics())),
    );
  const inCode = (typed: string): string => `${text}\nconst typed${typed} = 1;\n`;
  const keys = await type(WARM_UP + ROUNDS, inCode);
  const code = median(keys.slice(WARM_UP));
  const comment = median(await type(ROUNDS, (typed) => `${text}\n// ${typed}\n`));
  await untilIdle(pid, QUIET_MS);
  const withPause = await sampleCpuMs(pid, ROUNDS, (typed) =>
    Promise.resolve(async () => {
      await document.change(inCode(`z${typed}`));
      await document.diagnostics();
      await untilIdle(pid, QUIET_MS);
      await document.diagnostics();
    }),
  );
  const afterCancel = await sampleCpuMs(pid, ROUNDS, async (typed) => {
    // An edit that looks like lock code is analysed at once, even in a long file.
    await document.change(`${text}\nconst lockKey${typed} = 1;\n`);
    const source = new CancellationTokenSource();
    const params = { textDocument: { uri: document.uri } };
    server.connection
      .sendRequest(DocumentDiagnosticRequest.type, params, source.token)
      .catch(() => undefined);
    const started = cpuMsOf(pid);
    await until('the analysis is under way', () => cpuMsOf(pid) - started > code / 4);
    source.cancel();
    return () => other.diagnostics();
  });
  const beforeBurst = cpuMsOf(pid);
  const pulls: Promise<unknown>[] = [];
  for (let key = 1; key <= BURST_KEYS; key++) {
    await document.change(inCode('y'.repeat(key)));
    pulls.push(document.diagnostics());
    await delay(KEY_INTERVAL_MS);
  }
  await Promise.all(pulls);
  const burst = (cpuMsOf(pid) - beforeBurst) / BURST_KEYS;
  const memory = peakMemoryMbOf(pid);
  await server.stop();

  if (Math.max(code, comment) > MAX_RATIO * parse || memory > MAX_MEMORY_MB) process.exitCode = 1;
  const withRatio = (ms: number): string => `${ms.toFixed(0)} ms, ${(ms / parse).toFixed(1)}×`;
  return {
    file: basename(path),
    lines: text.split('\n').length,
    parse: `${parse.toFixed(0)} ms`,
    'keys 6–10': `${median(keys.slice(5, 10)).toFixed(0)} ms`,
    'warm key in code': withRatio(code),
    [`per key of ${BURST_KEYS}`]: withRatio(burst),
    'key and pause': withRatio(median(withPause)),
    'key in comment': withRatio(comment),
    'other file after cancel': withRatio(median(afterCancel)),
    'peak MB': Math.round(memory),
  };
}

const project = createProject();
try {
  const given = process.argv.slice(2).map((path) => resolve(path));
  const rows = [];
  for (const path of given.length > 0 ? given : [join(project.folder, writeServices(project))])
    rows.push(await measure(path));
  console.table(rows);
  console.log(
    `${process.exitCode ? 'MISSED' : 'met'}: at most ${MAX_RATIO}× the parse and ${MAX_MEMORY_MB} MB`,
  );
} finally {
  project.remove();
}
