/** Prints a run in the chosen format, and writes its report file. */
import { Terminal } from '../shared/terminal.ts';
import { writeOutput } from '../shared/write-files.ts';
import { printForAgent } from './formats/agent.ts';
import { printForGithub } from './formats/github.ts';
import { toJson } from './formats/json.ts';
import { printText } from './formats/text.ts';
import type { Format } from './options.ts';
import type { Run } from './run.ts';

const asJson =
  (convert: (run: Run) => Promise<object> | object) =>
  async (run: Run): Promise<void> => {
    run.terminal.result(await convert(run));
  };

const PRINTERS: Readonly<Record<Format, (run: Run) => Promise<void> | void>> = {
  text: printText,
  agent: printForAgent,
  github: printForGithub,
  json: asJson(toJson),
  sarif: asJson(async (run) => (await import('./formats/sarif.ts')).toSarif(run)),
  gitlab: asJson(async (run) => (await import('./formats/gitlab.ts')).toGitlab(run)),
};

export async function printRun(run: Run): Promise<void> {
  const { report } = run.options;
  try {
    // The file comes first, because a reader that closes the pipe ends the process.
    if (report) {
      const text = await Terminal.capture((terminal) => PRINTERS[report.format]({ ...run, terminal }));
      await writeOutput(report.path, text, run);
    }
  } finally {
    await PRINTERS[run.options.format](run);
  }
}
