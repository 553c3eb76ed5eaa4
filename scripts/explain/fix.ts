/**
 * Prints each stage of planning the fixes of one line: what is known of the lock, the strategy of each attempt, its form or obstacle,
 * its edits, each kind of edit with its premises, and the verifier's answer.
 * Unless the fix is safe, all of its obstacles and doubts follow.
 *
 *   npm run explain-fix -- FILE:LINE [--eslint] [--brief]
 *
 * With `--eslint`, a fix may edit only the reported file. `--brief` leaves out the stages.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { stringify } from 'yaml';
import { planToApply, withRequest } from '../../eslint-plugin/src/api/plans.ts';
import type { Span } from '../../eslint-plugin/src/support/types.ts';
import { printConcerns } from './concerns.ts';
import { printSpan } from './print.ts';
import { fail, openTarget } from './target.ts';

/** Replaces the offsets of a span by its line, and leaves out what is empty. */
function simplify(_name: unknown, value: unknown): unknown {
  if (value === null || (Array.isArray(value) && value.length === 0)) return undefined;
  if (typeof value !== 'object' || !('path' in value && 'range' in value)) return value;
  const { path, range, ...rest } = value as Span;
  return { place: printSpan({ path, range }), ...rest };
}

function printStage(message: unknown): void {
  const { stage, result } = message as { stage: string; result: unknown };
  process.stdout.write(stringify({ [stage]: result }, simplify, { lineWidth: 0 }));
}

const { session, summary, path, line } = await openTarget('explain-fix');
const reported = summary.findings.filter((finding) => finding.line === line);
if (reported.length === 0) fail(`${path} has no finding on line ${line}.`);

const singleFile = process.argv.includes('--eslint');
for (const finding of reported) {
  console.log(`# ${finding.rule}: ${finding.headline}`);
  if (!process.argv.includes('--brief')) subscribe('lockproof:fix', printStage);
  const fix = await session.run(path, {}, () => planToApply(session, finding, { singleFile }));
  unsubscribe('lockproof:fix', printStage);
  console.log(`# ${fix.kind}: ${(fix.kind === 'declined' ? fix.message : fix.title).en}\n`);
  if (fix.kind === 'safe') continue;
  const concerns = await session.run(path, {}, () => withRequest(session, finding, printConcerns));
  if (concerns instanceof Error) throw concerns;
  if (concerns?.length) console.log(`${concerns.join('\n')}\n`);
}
