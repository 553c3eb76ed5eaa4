/** `lockproof check`: finds, and with `--fix` fixes, the wrong locks of a project. */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { defineCommand, Problem } from '../command.js';
import { loadModel } from '../plugin.js';
import { TEXTS } from '../texts/index.js';
import { writeOutput } from '../write-files.js';
import { readEslintConfigs } from './eslint-config.js';
import { printForAgent } from './formats/agent.js';
import { printForGithub } from './formats/github.js';
import { toJson } from './formats/json.js';
import { printText } from './formats/text.js';
import { FLAGS, readOptions } from './options.js';
import { exitCodeOf } from './result.js';
import { runCheck, type CheckContext, type Run } from './run.js';
import { shrinkLargeHeap, tuneV8, watchHeap } from './v8.js';

const PRINTERS = { text: printText, agent: printForAgent, github: printForGithub };

export const command = defineCommand(FLAGS, async (given) => {
  const { paths, values, terminal } = given;
  const options = readOptions(paths, values, given.texts);
  const context = { ...given, options, model: await loadModel(given.texts, options) };
  // Windows keeps the working folder as it was typed, and all relative paths start there.
  const folder = context.model.canonicalPath(process.cwd());
  if (folder !== process.cwd()) process.chdir(folder);
  if (!('lang' in values) && (await asksForChinese(context))) context.texts = TEXTS.zh;
  assertWritable(context);
  tuneV8();
  const stopWatching = watchHeap();
  const run = await runCheck(context).finally(stopWatching);
  try {
    // The reports come first, because a reader that closes the pipe ends the process.
    await writeReports(run);
  } finally {
    if (terminal.json) terminal.result(toJson(run));
    else await PRINTERS[options.format](run);
  }
  for (const path of run.result.unmatched) terminal.aside(`lockproof: ${run.texts.check.noMatch(path)}`);
  shrinkLargeHeap();
  run.analyzer.project.cache.save();
  return exitCodeOf(run.result, run.options);
});

/** Reads the `language` setting of the working folder. */
async function asksForChinese({ model, options, texts }: CheckContext): Promise<boolean> {
  const path = resolve('index.js');
  const { configs } = await readEslintConfigs(options.trustsProject ? [path] : [], texts);
  const project = model.createProject({ root: process.cwd(), configFor: () => configs.get(path) });
  return project.languageFor(path) === 'zh';
}

/** `--sarif src/*.js` would replace the first source file with the report. */
function assertWritable({ model: { languageOfFile }, options, texts }: CheckContext): void {
  for (const format of ['sarif', 'gitlab'] as const) {
    const path = options[format];
    if (path !== undefined && existsSync(path) && (languageOfFile(path) || statSync(path).isDirectory()))
      throw new Problem(texts.check.reportOverInput(`--${format}`, path));
  }
}

async function writeReports(run: Run): Promise<void> {
  const { sarif, gitlab } = run.options;
  const write = (path: string, report: object): Promise<void> =>
    writeOutput(path, `${JSON.stringify(report, null, 2)}\n`, run);
  if (sarif !== undefined) await write(sarif, (await import('./formats/sarif.js')).toSarif(run));
  if (gitlab !== undefined) await write(gitlab, (await import('./formats/gitlab.js')).toGitlab(run));
}
