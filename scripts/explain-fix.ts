/**
 * Prints each stage of planning the fixes of one line: what is known of the lock, the strategy of each attempt, its form or obstacle,
 * its edits, and the verifier's answer.
 *
 *   npm run explain-fix -- FILE:LINE [--eslint]
 *
 * With `--eslint`, a fix may edit only the reported file.
 */
import { subscribe } from 'node:diagnostics_channel';
import { readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { createProject } from 'eslint-plugin-lockproof/project';
import { stringify } from 'yaml';

/** Replaces the offsets of a span by its line, and leaves out what is empty. */
function shorten(_name: unknown, value: unknown): unknown {
  if (value === null || (Array.isArray(value) && value.length === 0)) return undefined;
  if (typeof value !== 'object' || !('path' in value && 'range' in value)) return value;
  const { path, range, ...rest } = value as { path: string; range: [number, number] };
  const line = readFileSync(path, 'utf8').slice(0, range[0]).split('\n').length;
  return { place: `${basename(path)}:${line}`, ...rest };
}

const [, file, line] = /^(.+):(\d+)$/.exec(process.argv[2] ?? '') ?? [];
if (!file) throw new Error('Name the reported line: npm run explain-fix -- FILE:LINE');
const path = resolve(process.env.INIT_CWD ?? '', file);
const project = createProject({ root: dirname(path), preset: 'strict' });
const { findings, outcome } = await project.summarize(path);
if (outcome.status === 'failed') throw new Error(`${file}: ${outcome.message}`);
const reported = findings.filter((finding) => finding.line === Number(line));
if (reported.length === 0) throw new Error(`${file} has no finding on line ${Number(line)}.`);

subscribe('lockproof:fix', (message) => {
  const { stage, result } = message as { stage: string; result: unknown };
  process.stdout.write(stringify({ [stage]: result }, shorten, { lineWidth: 0 }));
});
for (const finding of reported) {
  console.log(`# ${finding.rule}: ${finding.headline}`);
  const fix = await project.planFix(finding, { singleFile: process.argv.includes('--eslint') });
  console.log(`# ${fix.kind}: ${(fix.kind === 'declined' ? fix.message : fix.title).en}\n`);
}
