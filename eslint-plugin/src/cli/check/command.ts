/** `lockproof check`: finds, and with `--fix` fixes, the wrong locks of a project. */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { defineCommand } from '../command.ts';
import { Problem } from '../shared/command.ts';
import { canonicalPath, createProject, languageOfFile } from '../../api/index.ts';
import { TEXTS } from '../texts.ts';
import { readEslintConfigs } from './eslint-config.ts';
import { FLAGS, isJsonFormat, readOptions } from './options.ts';
import { printRun } from './output.ts';
import { exitCodeOf } from './result.ts';
import { runCheck, type CheckContext } from './run.ts';
import { sayWritten } from './stopped.ts';
import { shrinkLargeHeap, tuneV8, watchHeap } from './v8.ts';

export const command = defineCommand(FLAGS, async (given) => {
  const { paths, values, terminal } = given;
  const options = readOptions(paths, values, given.texts);
  if (isJsonFormat(options.format)) terminal.reserveForJson();
  const context = { ...given, options };
  // Windows keeps the working folder as it was typed, and all relative paths start there.
  const folder = canonicalPath(process.cwd());
  if (folder !== process.cwd()) process.chdir(folder);
  if (!('lang' in values) && (await asksForChinese(context))) context.texts = TEXTS.zh;
  assertWritable(context);
  tuneV8();
  const stopWatching = watchHeap();
  const run = await runCheck(context).finally(stopWatching);
  if (run.written.length === 0) await printRun(run);
  else
    await run.withSignalsDeferred(
      () => printRun(run),
      () => {
        sayWritten(run.written, run);
      },
    );
  for (const path of run.result.unmatched) terminal.aside(`lockproof: ${run.texts.check.noMatch(path)}`);
  shrinkLargeHeap();
  run.analyzer.project.cache.save();
  return exitCodeOf(run.result, run.options);
});

/** Reads the `language` setting of the working folder. */
async function asksForChinese({ options, texts }: CheckContext): Promise<boolean> {
  const path = resolve('index.js');
  const { configs } = await readEslintConfigs(options.trustsProject ? [path] : [], texts);
  const project = createProject({ root: process.cwd(), configFor: () => configs.get(path) });
  return project.languageFor(path) === 'zh';
}

/** `--output-file src/*.js` would replace the first source file with the report. */
function assertWritable({ options: { report }, texts }: CheckContext): void {
  if (!report || !existsSync(report.path)) return;
  if (languageOfFile(report.path) || statSync(report.path).isDirectory())
    throw new Problem(texts.check.reportOverInput(report.path));
}
