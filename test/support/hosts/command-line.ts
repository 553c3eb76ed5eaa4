/** Runs the command line on a user's project, either built in a child process or from source in the test's process. */
import { spawn, type ChildProcess } from 'node:child_process';
import { constants } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { setFlagsFromString } from 'node:v8';
import type { toJson } from '../../../eslint-plugin/src/cli/check/formats/json.ts';
import { run as runInPlugin } from '../../../eslint-plugin/src/cli/run.ts';
import { isPluginCommand, splitArguments } from '../../../eslint-plugin/src/cli/shared/commands.ts';
import { Terminal } from '../../../eslint-plugin/src/cli/shared/terminal.ts';
import { run as runInRuntime } from '../../../runtime/src/cli/run.ts';
import { installRuntime } from '../installed-runtime.ts';
import { projectForTest, root, type Contents } from '../project.ts';
import { V8_FLAGS } from '../v8-flags.ts';

export type CheckJson = ReturnType<typeof toJson>;

const BIN = join(root, 'runtime/bin/lockproof.js');

/** The arguments with which Node runs ESLint. */
export const ESLINT = [...V8_FLAGS, join(root, 'node_modules/eslint/bin/eslint.js')];

export const LINTER = ['eslint', 'eslint-plugin-lockproof'];

/**
 * Makes a project that lasts as long as its test.
 *
 * @param packages their names, as below `node_modules`
 * @param files their texts by their paths
 */
export function project(packages: readonly string[], files: Contents): string {
  // Projects without the linter run their code, and `prove` must share its copy of the runtime with that code.
  const isCopy = packages.includes('lockproof') && packages.includes('eslint-plugin-lockproof');
  const runtime = isCopy ? installRuntime() : undefined;
  const dependencies = packages.includes('lockproof') ? { lockproof: 'file:lockproof.tgz' } : undefined;
  const manifest = JSON.stringify({ type: 'module', dependencies });
  return projectForTest({ 'package.json': manifest, ...files }, { packages, runtime }).folder;
}

export interface Run {
  /** As a shell shows it: 128 plus the number of a signal that has ended the process. */
  code: number | null;
  stdout: string;
  stderr: string;
}

export interface RunOptions {
  cwd?: string;
  env?: Readonly<Record<string, string>>;
  /** A command of `sh` in which `"$@"` stands for the program, to limit or redirect it. */
  shell?: string;
  /** Is called when it begins to print. */
  onOutput?: (child: ChildProcess) => void;
}

/** Runs `lockproof` with these arguments, in English. */
export function lockproof(args: readonly string[], options: RunOptions = {}): Promise<Run> {
  const { cwd = root, env = {}, shell, onOutput } = options;
  // A test that limits the heap needs Node's own defaults for the rest.
  const flags = env.NODE_OPTIONS ? [] : V8_FLAGS;
  return new Promise((resolve, reject) => {
    const [program = '', ...words] = [
      ...(shell ? ['sh', '-c', shell, 'sh'] : []),
      process.execPath,
      ...flags,
      BIN,
      ...args,
    ];
    const child = spawn(program, words, {
      cwd,
      env: { ...process.env, LC_ALL: 'C', ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const run: Run = { code: null, stdout: '', stderr: '' };
    child.stdout.on('data', (chunk: Buffer) => (run.stdout += chunk.toString()));
    child.stdout.once('data', () => onOutput?.(child));
    child.stderr.on('data', (chunk: Buffer) => (run.stderr += chunk.toString()));
    child.once('error', reject);
    child.once('close', (code, signal) => {
      resolve({ ...run, code: signal ? 128 + constants.signals[signal] : code });
    });
  });
}

interface RunHere extends Pick<RunOptions, 'cwd' | 'env'> {
  /** Comes in place of Ctrl-C. */
  stopped?: Promise<void>;
}

/** The same in this process, whose folder and environment it changes meanwhile: one at a time. */
export async function lockproofHere(
  args: readonly string[],
  { cwd = root, env = {}, stopped = new Promise(() => undefined) }: RunHere = {},
): Promise<Run> {
  const [out, aside] = [new Capture(), new Capture()];
  const before = { cwd: process.cwd(), env: process.env };
  const undos: (() => unknown)[] = [];
  process.chdir(cwd);
  process.env = { ...before.env, LC_ALL: 'C', ...env };
  try {
    const run = isPluginCommand(splitArguments(args).name) ? runInPlugin : runInRuntime;
    const code = await run(args, new Terminal(args.includes('--json'), out, aside), {
      atEnd: (undo) => undos.unshift(undo),
      untilStopped: () => stopped,
      withSignalsDeferred: async (work) => work(),
    });
    for (const undo of undos) await undo();
    return { code, stdout: out.text, stderr: aside.text };
  } finally {
    process.chdir(before.cwd);
    process.env = before.env;
    // `check` trades time for memory, which would slow every later test of this process.
    setFlagsFromString('--heap-growing-percent=0');
  }
}

export const check = (cwd: string, ...args: string[]): Promise<Run> =>
  lockproofHere(['check', ...args], { cwd });

/** Adds the exit code, and the files that have findings. */
export async function checkJson(
  cwd: string,
  ...args: string[]
): Promise<CheckJson & Run & { wrongFiles: string[] }> {
  const run = await check(cwd, '--json', ...args);
  if (run.stdout === '') throw new Error(run.stderr);
  const json = JSON.parse(run.stdout) as CheckJson;
  return { ...json, ...run, wrongFiles: [...new Set(json.findings.map(({ file }) => file))] };
}

class Capture extends Writable {
  text = '';

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.text += chunk.toString();
    done();
  }
}
