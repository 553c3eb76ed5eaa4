/** The `lockproof` process: signals, clean-up and exit. */
import { writeSync } from 'node:fs';
import { EXIT } from './command.js';
import { run } from './run.js';
import { Terminal } from './terminal.js';
import { textsFor } from './texts/index.js';

/** The shell's convention: 128 plus the signal's number. */
const SIGNAL_EXIT = { SIGINT: 130, SIGTERM: 143, SIGPIPE: 141 } as const;

/** npm forwards Ctrl-C, so one key press arrives twice. A signal after this delay kills the process. */
const DUPLICATE_SIGNAL_MS = 1_000;

const cleanups: (() => unknown)[] = [];
let isExiting = false;
let signalExit: number = SIGNAL_EXIT.SIGINT;
/** Set by a command that handles Ctrl-C itself. */
let onStop: (() => void) | null = null;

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

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => {
    signalExit = SIGNAL_EXIT[signal];
    if (onStop) onStop();
    else exit(signalExit);
    setTimeout(() => process.removeAllListeners(signal), DUPLICATE_SIGNAL_MS);
  });
}
for (const stream of [process.stdout, process.stderr]) {
  // The reader closed the pipe, as `| head` does.
  stream.on('error', () => {
    exit(SIGNAL_EXIT.SIGPIPE);
  });
}

// Project code that a command loads, such as an ESLint configuration, may call `process.exit(0)` or await forever.
process.on('exit', () => {
  if (isExiting) return;
  writeSync(process.stderr.fd, `lockproof: ${textsFor(process.env).endedEarly}\n`);
  process.exitCode = EXIT.failed;
});

const args = process.argv.slice(2);
const terminal = new Terminal(args.includes('--json'));
const code = await run(args, terminal, {
  atEnd: (cleanup) => cleanups.push(cleanup),
  untilStopped: () => new Promise((resolve) => (onStop = resolve)),
});
await terminal.flush();
exit(code === EXIT.interrupted ? signalExit : code);
