/** The `lockproof` process: clean-up, failed output and exit. */
import { fstatSync, writeFileSync, writeSync } from 'node:fs';
import { convertProcessSignalToExitCode } from 'node:util';
import { EXIT, type Life, type Runner } from './command.ts';
import { tryOrNull } from './errors.ts';
import { setScript } from './invocation.ts';
import { selectLanguage } from './run.ts';
import { Signals } from './signals.ts';
import { Terminal } from './terminal.ts';
import { COMMON_TEXTS, findLanguage, type CommonTexts } from './texts.ts';

/** What a shell shows after SIGPIPE. */
const CLOSED_PIPE_EXIT = 141;
/** The reader has gone, as `| head` does. Sockets and Windows have codes of their own. */
const CLOSED_PIPE_CODES = ['EPIPE', 'ECONNRESET', 'EOF'];

const [, script = '', ...args] = process.argv;
const cleanups: (() => unknown)[] = [];
let isExiting = false;

/** Runs the command line of this process, and ends the process. */
export async function runProcess(run: Runner): Promise<void> {
  setScript(script);
  const life = createLife();
  watchOutput();
  // Project code that a command loads, such as an ESLint configuration, may call `process.exit(0)` or await forever.
  process.on('exit', () => {
    if (isExiting) return;
    printLastError((texts) => texts.endedEarly);
    process.exitCode = EXIT.failed;
  });
  const terminal = new Terminal(args.includes('--json'));
  const code = await run(args, terminal, life);
  await terminal.flush();
  exit(code);
}

async function runCleanups(): Promise<void> {
  for (let cleanup = cleanups.pop(); cleanup; cleanup = cleanups.pop()) {
    try {
      await cleanup();
    } catch {
      // The server may be gone, and with it the state to clean up.
    }
  }
}

/** Mutes output and forces the exit: the user's Redis clients log errors when their server stops, and keep the process alive. */
function exit(code: number): void {
  if (isExiting) return;
  isExiting = true;
  process.stdout.write = process.stderr.write = () => true;
  void runCleanups().finally(() => process.exit(code));
}

/** Bypasses the streams, which may have failed, and cannot be flushed during an exit. */
function printLastError(describe: (texts: CommonTexts) => string): void {
  const texts = COMMON_TEXTS[tryOrNull(() => selectLanguage(args)) ?? findLanguage(process.env)];
  tryOrNull(() => writeSync(process.stderr.fd, `lockproof: ${describe(texts)}\n`));
}

function createLife(): Life {
  /** Set by a command that handles Ctrl-C itself. */
  let onStop: (() => void) | null = null;
  const signals = new Signals((signal) => {
    if (onStop) onStop();
    else exit(convertProcessSignalToExitCode(signal));
  });

  const life: Life = {
    atEnd(cleanup) {
      signals.hold();
      cleanups.push(cleanup);
    },
    untilStopped() {
      signals.hold();
      return new Promise((resolve) => (onStop = resolve));
    },
    async withSignalsDeferred(work, undo = () => undefined) {
      life.atEnd(undo);
      try {
        return await work();
      } finally {
        if (cleanups.includes(undo)) cleanups.splice(cleanups.indexOf(undo), 1);
        await signals.release();
      }
    },
  };
  return life;
}

/** Ends the process if its output cannot be written. */
function watchOutput(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', ({ code = '', message }: NodeJS.ErrnoException) => {
      const isClosed = CLOSED_PIPE_CODES.includes(code);
      if (!isClosed && !isExiting) printLastError((texts) => texts.outputFailed(message));
      exit(isClosed ? CLOSED_PIPE_EXIT : EXIT.failed);
    });
  }
  // Node ignores a short write to a file, so a disk that fills up during the last write would cut the output off without an error.
  // Without `bigint`, the result for a pipe stays in a buffer that Node's module loader reads, which then stops resolving symbolic links.
  if (tryOrNull(() => fstatSync(process.stdout.fd, { bigint: true }).isFile()))
    process.stdout._write = (chunk: Buffer, _encoding, done) => {
      try {
        writeFileSync(process.stdout.fd, chunk);
      } catch (error) {
        done(error as Error);
        return;
      }
      done();
    };
}
