/** A proof as text, and as one JSON object. */
import { drawTimeline } from '../../testing/draw.ts';
import type { TimelineProof } from '../../testing/prove.ts';
import type { Output } from '../command.ts';
import { formatCommand, messageOf } from '../shared.ts';
import type { Texts } from '../texts.ts';
import { findCause } from './cause.ts';
import { formatSignatures, type Found } from './functions.ts';
import type { Target } from './target.ts';

/** Prints the functions, the server and the keys that the run uses. */
export function printHeader({ terminal, texts }: Output, module: string, found: Found, target: Target): void {
  const { where, started, prefix } = target;
  const server = where !== null && started ? texts.prove.started(where) : where;
  terminal.sayFirst([
    [texts.prove.functions, `${formatSignatures(found)}  ${terminal.styled('dim', module)}`],
    [texts.server, server ?? texts.prove.inMemory],
    [texts.keys, texts.keysRemoved(prefix)],
  ]);
}

const STYLES = { held: 'green', broken: 'red', 'not applicable': 'dim' } as const;
const MARKS = { held: '✓', broken: '✗', 'not applicable': '–' } as const;

/** Prints a timeline and the step that broke it. */
export function printProof({ terminal, texts: { prove } }: Output, proof: TimelineProof): void {
  const { verdict, timeline } = proof;
  const mark = terminal.styled(STYLES[verdict], `${MARKS[verdict]} ${prove.verdicts[verdict]}`);
  terminal.say(`${mark}  ${terminal.styled('bold', prove.title(timeline))}`);
  if (proof.verdict === 'not applicable') {
    terminal.say(`    ${prove.notApplicable(proof)}\n`);
    return;
  }
  for (const [index, line] of drawTimeline(proof.report, { note: prove.step }).entries()) {
    const broken = index > 1 && proof.report.steps[index - 2]?.ok === false;
    terminal.say(`    ${broken ? terminal.styled('red', line) : line}`);
  }
  if (proof.verdict === 'broken') {
    const { number, sentence } = brokenBy(proof, prove);
    terminal.say(`    ${terminal.styled(['red', 'bold'], `→ ${prove.brokenBy(number, sentence)}`)}`);
    for (const message of messagesOf(proof)) terminal.say(`    ${prove.threw(message)}`);
  }
  terminal.say();
}

type Broken = Extract<TimelineProof, { verdict: 'broken' }>;

function brokenBy({ report }: Broken, { faults }: Texts['prove']): { number: number; sentence: string } {
  const { fault, by, number } = findCause(report.steps);
  const [who, other] = by.step.who === 'B' ? ['B', 'A'] : ['A', 'B'];
  return { number, sentence: faults[fault]({ who, other }) };
}

/** The distinct messages of the errors that the functions threw. */
const messagesOf = ({ errors }: Broken): string[] => [...new Set(errors.map(messageOf))];

export interface Result {
  module: string;
  /** The address of the server, without a password; null in memory. */
  redis: string | null;
  /** Null for a lock without a TTL. */
  ttlMs: number | null;
  proofs: readonly TimelineProof[];
  /** What the functions threw outside of every call. */
  uncaught: readonly unknown[];
}

/** Names the timelines that apply to the lock but could not run; all of them if none ran. */
export function findUnproven(proofs: readonly TimelineProof[]): string[] {
  const skipped = proofs.filter((proof) => proof.verdict === 'not applicable');
  return skipped
    .filter(({ code }) => code === 'no-proxy' || skipped.length === proofs.length)
    .map(({ timeline }) => timeline.name);
}

export function printSummary({ terminal, texts: { prove } }: Output, { proofs, uncaught }: Result): void {
  for (const error of new Set(uncaught.map(messageOf))) {
    terminal.warn(prove.uncaught(error));
  }
  const broken = proofs.filter(({ verdict }) => verdict === 'broken').length;
  const held = proofs.filter(({ verdict }) => verdict === 'held').length;
  const unproven = findUnproven(proofs);
  if (unproven.length > 0) terminal.say(terminal.styled('yellow', prove.incomplete(unproven)));
  else if (broken === 0) terminal.say(terminal.styled('green', prove.held(held)));
  if (broken > 0)
    terminal.say(
      `${terminal.styled('red', prove.broken(broken, held + broken))} ${prove.nextStep(formatCommand('check'))}`,
    );
}

/** Omits the stored values, which may be tokens. */
export function toJson({ module, redis, ttlMs, proofs, uncaught }: Result, { prove }: Texts): object {
  const complete = findUnproven(proofs).length === 0;
  return {
    held: complete && proofs.every(({ verdict }) => verdict !== 'broken'),
    complete,
    module,
    redis,
    ttlMs,
    timelines: proofs.map((proof) => {
      const { verdict, timeline } = proof;
      const head = { name: timeline.name, title: prove.title(timeline), verdict };
      if (proof.verdict === 'not applicable') return { ...head, reason: prove.notApplicable(proof) };
      const steps = proof.report.steps.map(({ step, atMs, observed, ok }) => ({
        ...step,
        atMs: Math.round(atMs),
        observed,
        ok,
      }));
      if (proof.verdict === 'held') return { ...head, steps };
      const { number, sentence } = brokenBy(proof, prove);
      return { ...head, brokenBy: { step: number, sentence }, errors: messagesOf(proof), steps };
    }),
    thrownOutside: uncaught.map(messageOf),
  };
}
